//! Approved access: a request that allows any change of some actions on a cluster, for a limited time
//! (docs/guides/kubernetes.md). It's for tools that can't repeat themselves. With audiences, it gives a person a role in other
//! systems (`role.rs`).

use super::{Admission, Outcome, Request, RequestInput, State};
use crate::Timestamp;
use crate::delivery::credentials::check_audiences;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::gate::{CLUSTER_ACTIONS, Origin};
use crate::ids::{ClusterId, MemberId};
use crate::organization::action::{Action, Definition, Risk};
use crate::organization::people::Permission;
use crate::organization::resources::{ClusterGateMode, ClusterGateSettings, Place, Resources, Target};
use crate::payloads::change_summary::{ChangeCounts, ChangeSummary, PayloadFormat};
use crate::payloads::danger::{Dangers, Doubt};
use crate::payloads::payload::Payload;
use crate::refusal::{Refusal, Violation};
use crate::support::fields::FieldErrors;
use crate::support::list::join_with_conjunction;
use crate::support::state::{ACCESS_ENDED, ACCESS_LOST, ACCESS_STOPPED, says_access_stopped};
use crate::support::visible::one_line;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A request whose payload has this media type asks for access.
pub const ACCESS_MEDIA_TYPE: &str = "application/vnd.countersign.access+json";
pub const MAX_ACCESS_MINUTES: u32 = 60;

const MAX_TEXT_BYTES: usize = 8_000;

/// The payload of a request for access.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Access {
    pub actions: BTreeSet<Action>,
    /// Counts from the claim.
    pub minutes: u32,
    /// The systems that the requester gets tokens for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub audiences: Vec<String>,
}

impl Access {
    /// Reports errors on the fields `access.actions` and `access.minutes`.
    pub fn new(actions: impl IntoIterator<Item = Action>, minutes: u32) -> Result<Self, FieldErrors> {
        Self::with_audiences(actions, minutes, &[])
    }

    /// Like [`Self::new`], and reports `access.audiences`, too. With audiences, an action can be the organization's own.
    pub fn with_audiences(
        actions: impl IntoIterator<Item = Action>,
        minutes: u32,
        audiences: &[String],
    ) -> Result<Self, FieldErrors> {
        let actions = BTreeSet::from_iter(actions);
        let mut errors = FieldErrors::default();
        let is_role = !audiences.is_empty();
        let is_allowed =
            |action: &Action| if is_role { Self::can_be_role(*action) } else { CLUSTER_ACTIONS.contains(action) };
        if actions.is_empty() {
            errors.add("access.actions", t!(access.actions_missing));
        } else if !actions.iter().all(is_allowed) {
            let known = Vec::from_iter(CLUSTER_ACTIONS.iter().map(Action::key)).join(", ");
            errors.add(
                "access.actions",
                if is_role { t!(access.role_invalid, known) } else { t!(access.actions_invalid, known) },
            );
        } else if actions.iter().filter(|action| matches!(action, Action::Custom(_))).count() > 1 {
            errors.add("access.actions", t!(access.several_roles));
        }
        let audiences = check_audiences(audiences).unwrap_or_else(|invalid| {
            for error in invalid.0 {
                errors.add("access.audiences", error.message);
            }
            Vec::new()
        });
        if !(1..=MAX_ACCESS_MINUTES).contains(&minutes) {
            errors.add("access.minutes", t!(access.minutes_invalid, max = MAX_ACCESS_MINUTES));
        }
        errors.or(Self { actions, minutes, audiences })
    }

    /// Returns `None` unless the payload has [`ACCESS_MEDIA_TYPE`].
    pub fn from_payload(payload: &Payload) -> Option<Result<Self, FieldErrors>> {
        let Payload::Text { media_type, text, before } = payload else { return None };
        let read = || {
            let is_plain = text.len() <= MAX_TEXT_BYTES && before.is_none();
            let parsed = is_plain.then(|| serde_json::from_str::<Self>(text).ok()).flatten();
            let Self { actions, minutes, audiences } =
                parsed.ok_or_else(|| FieldErrors::one("payload.text", t!(access.unreadable)))?;
            Self::with_audiences(actions, minutes, &audiences)
        };
        (media_type == ACCESS_MEDIA_TYPE).then(read)
    }

    /// Returns the text of the payload.
    pub fn text(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default()
    }

    /// Returns the action that names the request.
    pub fn main_action(&self) -> Action {
        CLUSTER_ACTIONS.iter().copied().find(|action| self.actions.contains(action)).unwrap_or(Action::TokenIssue)
    }

    /// Whether the action can stand for a role. A release can't, because access is no deployment.
    pub fn can_be_role(action: Action) -> bool {
        CLUSTER_ACTIONS.contains(&action) || matches!(action, Action::Custom(_))
    }

    /// Whether the access gives its requester tokens for other systems.
    pub const fn is_role(&self) -> bool {
        !self.audiences.is_empty()
    }

    /// Whether a request for this action can carry the access. An own action must name it, because it's the role.
    pub fn can_be_named_by(&self, action: Action) -> bool {
        self.actions.contains(&action)
            && self.actions.iter().all(|other| *other == action || CLUSTER_ACTIONS.contains(other))
    }

    /// Whether a cluster's gate lets the changes of this access pass, at a target from [`Self::place`].
    pub fn passes_gate(&self, target: Target, resources: &Resources) -> bool {
        !self.is_role()
            || (self.has_cluster_action() && Self::locate(target, resources).is_ok_and(|found| found == target))
    }

    /// Like [`Self::locate`], but a role needs no gate.
    pub fn place(&self, target: Target, resources: &Resources) -> Result<Target, FieldErrors> {
        let is_at_gate =
            self.has_cluster_action() && Self::has_gate_target(target) && !gates_at(target, resources).is_empty();
        if !self.is_role() || is_at_gate { Self::locate(target, resources) } else { Ok(target) }
    }

    const fn has_gate_target(target: Target) -> bool {
        target.environment.is_some() || (target.cluster.is_some() && target.project.is_none())
    }

    fn has_cluster_action(&self) -> bool {
        self.actions.iter().any(|action| CLUSTER_ACTIONS.contains(action))
    }

    /// Returns the target with the cluster whose gate grants the access. An environment needs to name it only if several
    /// gates map namespaces to it.
    pub fn locate(target: Target, resources: &Resources) -> Result<Target, FieldErrors> {
        let refuse = |message: String| Err(FieldErrors::one("target", message));
        if !Self::has_gate_target(target) {
            return refuse(t!(access.needs_target).to_owned());
        }
        match gates_at(target, resources)[..] {
            [(id, gate)] if gate.has_tolerances => Ok(Target { cluster: Some(id), ..target }),
            [(id, _)] => refuse(t!(access.needs_tolerances, cluster = Place::Cluster(id).name(resources))),
            [] => refuse(t!(access.no_gate, target = one_line(&resources.name(&target), 200))),
            _ => refuse(t!(access.several_gates).to_owned()),
        }
    }

    /// Says what the access allows. Its changes are unknown, so every `changes` condition holds.
    pub fn summary(&self, resources: &Resources) -> ChangeSummary {
        let names = Vec::from_iter(self.actions.iter().map(|action| resources.actions().name(*action).to_string()));
        let actions = join_with_conjunction(&names, t!(dangers.and));
        let (headline, note) = if self.is_role() {
            let audiences = self.audiences.join(", ");
            (t!(access.role_headline, count = self.minutes, actions, audiences), t!(access.role_note))
        } else {
            (t!(access.headline, count = self.minutes, actions), t!(access.note))
        };
        ChangeSummary {
            format: PayloadFormat::Values,
            headline,
            counts: ChangeCounts::default(),
            dangers: Dangers::NONE,
            doubt: Some(Doubt::Unreadable),
            notes: vec![note.to_owned()],
            lines: Vec::new(),
            more: 0,
        }
    }

    /// Opens the request, whose target is from [`Self::place`]. It needs the policies of the actions and of
    /// `token.issue`, and on a whole cluster those of all its environments.
    pub fn open(&self, mut input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        if let Target { cluster: Some(cluster), environment: None, .. } = input.target {
            input.touches = Some(facts.resources.gate_targets(cluster)).filter(|all| all.len() > 1).unwrap_or_default();
        }
        let others = self.actions.iter().copied().chain([Action::TokenIssue]).filter(|other| *other != input.action);
        let admission = Admission { other_actions: BTreeSet::from_iter(others).into_iter().collect() };
        let assessment = self.summary(&facts.resources).assessment();
        if self.is_role() && input.token.is_some() {
            return Err(Refusal::Violations(vec![Violation::not_the_opener(t!(credentials.needs_session))]));
        }
        let origin = if self.is_role() { Origin::Role } else { Origin::Caller };
        let input = RequestInput { assessment: Some(assessment), admission: Some(admission), ..input };
        let outcome = Request::open_from(origin, input, facts, now)?;
        // Every list and message takes a request's headline from its definition.
        let mut definition = Definition::clone(&outcome.request.definition);
        definition.verb = match self.is_role() {
            true => t!(access.role_verb, count = self.minutes, role = definition.name).into(),
            false => t!(access.verb, count = self.minutes).into(),
        };
        definition.name = t!(access.name).into();
        let keys = Vec::from_iter(self.actions.iter().map(Action::key)).join(", ");
        definition.description = t!(access.description, count = self.minutes, actions = keys).into();
        definition.risk = Risk::Critical;
        definition.replaces_older = false;
        Ok(outcome.with_definition(definition))
    }
}

/// Returns the gates that reach the target.
fn gates_at(target: Target, resources: &Resources) -> Vec<(ClusterId, &ClusterGateSettings)> {
    let reaches = |(id, gate): &(ClusterId, &ClusterGateSettings)| {
        gate.mode != ClusterGateMode::Off
            && target.cluster.is_none_or(|named| named == *id)
            && target.environment.is_none_or(|wanted| gate.namespaces.values().any(|mapped| *mapped == wanted))
    };
    let gates = resources.clusters().filter_map(|cluster| Some((cluster.id, resources.gate(cluster.id)?)));
    gates.filter(reaches).collect()
}

impl Request {
    /// Whether the request is for [`Access`]. The other requests of a gate have a built-in action's own definition.
    pub fn is_access(&self) -> bool {
        self.admission.is_some() && Definition::for_built_in(self.action).is_none_or(|own| *own != *self.definition)
    }

    /// Whether someone other than its requester has ended this access. Only the stored text tells that from a failed
    /// command.
    pub(crate) fn is_stopped_access(&self) -> bool {
        self.is_access() && matches!(&self.state, State::Failed { detail, .. } if says_access_stopped(detail))
    }

    /// Returns the target's name for the audit log. That of access also says what it allows.
    pub(crate) fn logged_target(&self) -> String {
        match self.is_access() {
            true => format!("{} ({})", self.target_name, self.definition.description),
            false => self.target_name.clone(),
        }
    }

    /// Whether this access is running, and the member can end it: its requester, an approver or a manager.
    pub fn can_end_access(&self, member: MemberId, facts: &Facts) -> bool {
        let pool = self.approver_pool(&facts.roster);
        let names = |policy| pool.eligible(policy).any(|(one, _)| one.id == member);
        let has_approved = || self.reviews.iter().any(|review| review.by == member);
        self.is_access()
            && matches!(self.state, State::Executing { .. })
            && (self.check_can_manage(member, facts).is_ok()
                || has_approved()
                || self.enforced().any(|matched| names(&matched.policy)))
    }

    /// Returns a violation if this is access, and its holder is inactive or lacks `requests.open`. A job's access has
    /// two holders: its starter, and the account that opened the request.
    pub(super) fn holder_violation(&self, facts: &Facts) -> Option<Violation> {
        let mut holders = self.opened_by.into_iter().chain([self.requester]);
        let has_right = holders.all(|holder| facts.roster.has_permission(holder, Permission::RequestsOpen));
        (!has_right && self.is_access()).then(Violation::holder_lost_right)
    }

    /// Ends running access whose holder is inactive or lacks `requests.open`, so that it doesn't resume when they get
    /// that back. `by` made the change. Returns `None` if the access goes on.
    pub fn end_access_if_holder_lost_right(mut self, facts: &Facts, by: Actor, now: Timestamp) -> Option<Outcome> {
        let State::Executing { claim, .. } = self.state else { return None };
        self.holder_violation(facts)?;
        let detail = ACCESS_LOST.to_owned();
        self.state = State::Failed { at: now, claim, detail: detail.clone() };
        Some(Outcome::new(self, by, now, EventDetail::RequestFailed { detail, executor: None, given_up: None }))
    }

    /// Ends running access before its time. If someone else stops it, the request has failed.
    pub fn end_access(mut self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Outcome, Refusal> {
        if !self.is_access() {
            return Err(Refusal::RequestNotFound);
        }
        let member = by.member_id().ok_or(Refusal::RequestNotFound)?;
        let State::Executing { claim, .. } = self.state else { return Err(Refusal::Closed(self.state_at(now))) };
        if !self.can_end_access(member, facts) {
            return Err(Refusal::MayNot(Permission::RequestsManage));
        }

        let ended = if self.is_requested_by(member) {
            let detail = ACCESS_ENDED.to_owned();
            self.state = State::Succeeded { at: now, claim, detail: detail.clone() };
            EventDetail::RequestSucceeded { detail, executor: None }
        } else {
            let detail = ACCESS_STOPPED.to_owned();
            self.state = State::Failed { at: now, claim, detail: detail.clone() };
            EventDetail::RequestFailed { detail, executor: None, given_up: None }
        };
        Ok(Outcome::new(self, by, now, ended))
    }
}
