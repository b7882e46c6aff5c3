//! API types for audit log events.

use super::Ref;
use super::requests::{RequestRef, ResourceRef};
use crate::Timestamp;
use crate::authoring::policy_file::Planned;
use crate::delivery::credentials::IssuedCredentials;
use crate::delivery::pipelines::JobLink;
use crate::event::{EventDetail, EventKind, name_actions};
use crate::ids::{BreakGlassSessionId, MemberId};
use crate::organization::action::{Action, Actions};
use crate::organization::people::Roster;
use crate::organization::resources::Target;
use crate::policy::{Scope, Template, describe_place};
use crate::reporting::evidence::{self, ArrangedApproval, PassedCounts, RecordedLater, TargetNames, Uncovered};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// An event in the audit log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct EventView {
    pub id: Uuid,
    /// Counts from 1 in each organization, without a gap.
    pub sequence: i64,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// Absent if Countersign itself acted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<Ref>,
    /// The name of the API token that was used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// Absent if the event can't be read, because a later release wrote it or someone altered it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<EventKind>,
    /// The subject of the event, such as "#42 release.deploy to api / production" or "team SRE".
    pub subject: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<RequestRef>,
    /// The break-glass session that the event belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<SessionRef>,
    /// The affected resource, which might have been deleted since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<ResourceRef>,
    /// The actor's action, such as "approved".
    pub sentence: String,
    /// The text that someone wrote with the event, such as a comment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// Whether the event is highlighted in the audit log.
    pub prominent: bool,
    /// Details. The fields depend on the kind.
    pub detail: serde_json::Value,
    /// The hash chain's hash after this event: 64 hexadecimal digits (docs/reference/audit-format.md).
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub hash: String,
}

impl EventView {
    /// The placeholder sentence for an event that can't be read. Such events are highlighted.
    pub const UNREADABLE: &str = t!(events.unreadable);

    /// Returns the name of the actor: a member, the executor that reported a result, or Countersign itself.
    pub fn actor_name(&self) -> String {
        match &self.actor {
            Some(actor) => actor.name.clone(),
            None => self.detail().map_or_else(|| "Countersign".to_owned(), |detail| detail.system_actor_name()),
        }
    }

    /// Returns the actor and the action on one line, such as "Ana started break-glass for release.deploy".
    pub fn headline(&self) -> String {
        format!("{} {}", self.actor_name(), self.sentence)
    }

    /// Parses the event's kind and details. Returns `None` if they can't be read.
    pub fn detail(&self) -> Option<EventDetail> {
        EventDetail::from_detail(self.kind?, &self.detail).ok()
    }

    /// Returns the description of the policy change that the event records.
    pub fn policy_change(&self) -> Option<Planned> {
        self.evidence("summary")
    }

    /// Returns the policy changes that an opened request asks for. Empty before 0.8.0, and if they needed no approval.
    pub fn proposed_changes(&self) -> Vec<Planned> {
        self.evidence("proposed").unwrap_or_default()
    }

    /// Makes a binding's sentence say "production of api" instead of "api". `template` is the policy at that time.
    pub fn add_environments_to_place(&mut self, template: &Template) {
        let Some(mut detail) = self.detail() else { return };
        if let EventDetail::BindingCreated { place, .. }
        | EventDetail::BindingChanged { place, .. }
        | EventDetail::BindingRemoved { place, .. } = &mut detail
        {
            let environments = Vec::from_iter(template.conditions.environments.iter().cloned());
            let resources = if template.scope == Scope::Organization { Vec::new() } else { vec![place.clone()] };
            *place = describe_place(&environments, &resources);
            self.sentence = detail.sentence();
        }
    }

    /// Adds the evidence that readers need to the sentence: the requester of a waiting request that a bypass let through,
    /// arranged approvals, lost policies, issued tokens and the counts of access. The event has only people's IDs, so that erasing them needn't
    /// change it.
    #[must_use]
    pub fn with_requester_name(mut self, roster: &Roster, actions: &Actions) -> Self {
        if let Some(id) = self.evidence::<MemberId>("letThroughFor") {
            self.sentence = t!(timing.event_let_through, requester = roster.member_name(id), skipped = self.sentence);
        }
        if let Some(sentence) = self.session_sentence(actions) {
            self.sentence = sentence;
        }
        for arranged in self.arranged_approvals() {
            self.sentence = format!("{}. {}", self.sentence, arranged.describe(roster, self.at));
        }
        if let Some(uncovered) = self.evidence::<Vec<Uncovered>>("uncovered") {
            self.sentence = Uncovered::add_to(&self.sentence, &uncovered);
        }
        if let Some(issued) = self.evidence::<IssuedCredentials>("credentials") {
            self.sentence = format!("{}. {}", self.sentence, issued.describe());
        }
        if let Some(JobLink { host, url }) = self.evidence("job") {
            if self.kind == Some(EventKind::RequestResumed) {
                self.sentence = t!(reruns.event, host = host.title());
            }
            self.text = Some(url);
        }
        if let Some(passed) = self.evidence::<PassedCounts>("passed") {
            self.sentence = format!("{}. {}", self.sentence.trim_end_matches('.'), passed.describe());
        }
        self
    }

    /// Returns the title of an alert or a message about this event. `None` if the event can't be read.
    pub fn title(&self) -> Option<&'static str> {
        if self.evidence::<RecordedLater>("recordedLater").is_some() {
            return Some(t!(evidence.recorded_title));
        }
        if self.evidence("addsToSession") == Some(true) {
            return Some(t!(evidence.addition_title));
        }
        self.finding_title().or(self.kind.map(EventKind::title))
    }

    /// Describes an addition to a break-glass session, or one that was recorded later. They share their kinds with a start.
    fn session_sentence(&self, known: &Actions) -> Option<String> {
        let recorded = self.evidence::<RecordedLater>("recordedLater");
        if recorded.is_none() && self.evidence("addsToSession") != Some(true) {
            return None;
        }
        let EventDetail::BreakGlassStarted { scope, actions, .. } = self.detail()? else {
            return Some(t!(evidence.recorded_needs_review).to_owned());
        };
        let actions = name_actions(actions.into_iter(), known);
        let Some(RecordedLater { period, .. }) = recorded else { return Some(t!(evidence.added, actions, scope)) };
        let [from, until] = [period.from, period.until].map(|at| at.format("%-d %b %Y, %H:%M UTC").to_string());
        Some(t!(evidence.recorded, actions, scope, from, until))
    }

    /// Returns the title of an alert that is about an arranged approval, a loss or a refused token, and not about the event's request.
    pub fn finding_title(&self) -> Option<&'static str> {
        if !self.arranged_approvals().is_empty() {
            return Some(t!(evidence.arranged_title));
        }
        if self.evidence("codeHostToken") == Some(evidence::TokenChange::Refused) {
            return Some(t!(reruns.token_refused_title));
        }
        self.evidence::<TargetNames>("loss")?.is_in_production().then_some(t!(evidence.loss_title))
    }

    pub fn arranged_approvals(&self) -> Vec<ArrangedApproval> {
        self.evidence("arranged").unwrap_or_default()
    }

    fn evidence<T: DeserializeOwned>(&self, member: &str) -> Option<T> {
        T::deserialize(self.detail.get(evidence::FIELD)?.get(member)?).ok()
    }

    /// Like [`Self::headline`], for an event whose subject isn't shown.
    pub fn headline_with_subject(&self) -> String {
        format!("{} {}", self.actor_name(), self.sentence_with_subject())
    }

    /// Returns the sentence with the name of what it changed: "bound Releases to api".
    pub fn sentence_with_subject(&self) -> String {
        let Some((kind, name)) = self.subject.split_once(' ') else { return self.sentence.clone() };
        // The subject has a resource's new name, which would garble the sentence of a rename.
        let is_edit = self.kind.is_some_and(EventKind::is_resource_edit);
        match self.sentence.split_once(&format!("the {kind}")) {
            Some((start, rest)) if !is_edit => format!("{start}{name}{rest}"),
            _ => format!("{} ({name})", self.sentence),
        }
    }

    /// Returns the subject, with a request's action in words: "#55 Roll back api / production". The signed event has
    /// the action's key.
    pub fn readable_subject(&self, actions: &Actions) -> String {
        let in_words = || {
            let (number, action, target) = evidence::parse_subject(&self.subject).filter(|_| self.request.is_some())?;
            request_title(number, action, target, actions)
        };
        in_words().unwrap_or_else(|| self.subject.clone())
    }
}

/// Whether a logged target is that of a request for access.
pub(crate) fn names_access(target: &str) -> bool {
    target.contains(&format!(" ({} ", t!(access.mark)))
}

/// Names a request by its action's verb and its logged target. `None` for an unknown action, and for a start of break-glass.
pub(crate) fn request_title(number: u64, action: Action, target: &str, actions: &Actions) -> Option<String> {
    if names_access(target) {
        return Some(t!(access.subject, number, target));
    }
    if action == Action::BreakGlassInitiate {
        return None;
    }
    let definition = actions.definition(action)?;
    Some(format!("#{number} {} {target}", definition.verb))
}

/// A break-glass session's id and holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SessionRef {
    pub id: BreakGlassSessionId,
    pub holder: Ref,
}

impl ResourceRef {
    /// Returns the target's most specific resource, or `None` for the organization.
    pub fn narrowest(target: &Target) -> Option<Self> {
        let project = target.project.map(|id| Self { kind: Scope::Project, id: id.0 });
        let environment = target.environment.map(|id| Self { kind: Scope::Environment, id: id.0 });
        let cluster = target.cluster.map(|id| Self { kind: Scope::Cluster, id: id.0 });
        environment.or(project).or(cluster)
    }
}
