//! The gate, which decides whether a new request is allowed, pending, bypassed or blocked (docs/reference/rules.md,
//! section 6).

mod decide;
mod freezing;
mod grants;
mod pools;
mod requestable;

pub use decide::Proposed;
pub use freezing::supplied_permission;
pub(crate) use grants::{MissingGrant, Origin};
pub use grants::{access_scope, current_access_scope};
pub use pools::BindingPools;
pub use requestable::Requestable;

use crate::authoring::finding::Finding;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::resources::{BoundSchedule, Target};
use crate::policy::{Mode, PolicyMatch, UnknownTrigger, can_ever_apply};
use crate::refusal::Violation;
use crate::support::sessions::Session;
use crate::timing::options::RequestOptions;
use serde::{Deserialize, Serialize};

/// The decision for a new request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Gate {
    /// No enforced policy applies.
    Allowed,
    /// The request needs approval.
    Pending,
    /// A break-glass session skips approvals.
    Bypassed,
    /// Violations block the request. It isn't opened.
    Blocked,
}

/// The gate's decision, with its reasons.
#[derive(Clone, Debug)]
pub struct GateDecision {
    pub gate: Gate,
    /// The policies that apply, enforced and observed.
    pub matched: Vec<PolicyMatch>,
    /// All violations, if the request is blocked.
    pub violations: Vec<Violation>,
    /// The break-glass session that lets the request through, if it's bypassed.
    pub bypass: Option<Bypass>,
    /// The reasons why each policy did or didn't match.
    pub findings: Vec<Finding>,
    /// The closed schedules that would block the request if they weren't only observed.
    pub observed_closures: Vec<Violation>,
}

impl GateDecision {
    /// Returns the policies that require approval.
    pub fn enforced(&self) -> impl Iterator<Item = &PolicyMatch> {
        self.matched.iter().filter(|matched| matched.enforced())
    }

    /// Lets a request open although it would have to wait, because break-glass can let it through.
    pub(crate) fn excuse_waits(&mut self) {
        self.violations.retain(|violation| !violation.is_wait() && !violation.is_expiring_first());
        if self.gate == Gate::Blocked && self.violations.is_empty() {
            self.gate = if self.enforced().next().is_some() { Gate::Pending } else { Gate::Allowed };
        }
    }

    /// For a change that a cluster reports, returns a violation for each policy that blocks it because `requester` is a
    /// service account. A cluster never says who started the account's job.
    pub fn unattended_violations(&self, requester: MemberId, facts: &Facts) -> Vec<Violation> {
        if facts.roster.service_account(requester).is_none() {
            return Vec::new();
        }
        let unknown = JobStarter { is_known: false, is_proved: false, claimed_name: None };
        known_triggers_required(self.enforced(), true, unknown)
    }
}

/// A break-glass session that bypasses enforced policies and freezes.
#[derive(Clone, Debug, PartialEq)]
pub struct Bypass {
    pub session: Session,
    /// The freezes, closed schedules and restrictions that the session bypasses, in addition to the enforced policies.
    pub skipped: Vec<Violation>,
}

/// The actions that a cluster's gate reads changes as, in the order in which they name a request that holds several.
pub const CLUSTER_ACTIONS: &[Action] = &[
    Action::CommandExecute,
    Action::ResourceDelete,
    Action::ClusterRollback,
    Action::ClusterSync,
    Action::ManifestApply,
    Action::TokenIssue,
    Action::ClusterRestart,
    Action::ClusterScale,
];

/// Whether a policy, a schedule or a freeze can stop some change at this target of a cluster, now or at another time.
pub fn is_guarded(facts: &Facts, target: &Target) -> bool {
    let resources = &facts.resources;
    let closes = |bound: &BoundSchedule| {
        bound.mode_at(&[*target], resources) == Some(Mode::Enforce)
            && CLUSTER_ACTIONS.iter().any(|action| bound.covers(*action, *target, resources))
    };
    resources.freeze(target).is_some()
        || resources.schedules().iter().any(closes)
        || can_ever_apply(&facts.policies, CLUSTER_ACTIONS, target, resources)
}

/// Returns a violation for each reason and each ticket that a policy requires and the request lacks.
pub(crate) fn statements_required(enforced: &[&PolicyMatch], reason: &str, options: &RequestOptions) -> Vec<Violation> {
    let mut violations = Vec::new();
    for PolicyMatch { policy, .. } in enforced {
        let conditions = &policy.template.conditions;
        if conditions.require_reason && reason.trim().is_empty() {
            violations.push(Violation::reason_required(policy));
        }
        let unmet = conditions.require_ticket.as_ref().filter(|rule| options.ticket_for(rule, reason).is_none());
        violations.extend(unmet.map(|rule| Violation::ticket_required(policy, rule)));
    }
    violations
}

/// The available information about who started the job that opens a request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct JobStarter<'a> {
    /// Whether the starter is a known member.
    pub is_known: bool,
    /// Whether an ID token identifies the starter.
    pub is_proved: bool,
    /// The name that the caller gave.
    pub claimed_name: Option<&'a str>,
}

/// Returns a violation for each policy that blocks the job because its starter is unknown or unverified.
pub(crate) fn known_triggers_required<'a>(
    enforced: impl Iterator<Item = &'a PolicyMatch>,
    by_service_account: bool,
    starter: JobStarter<'_>,
) -> Vec<Violation> {
    let JobStarter { is_known, is_proved, claimed_name } = starter;
    let violation = |matched: &'a PolicyMatch| {
        let policy = &matched.policy;
        let setting = policy.template.conditions.unknown_trigger;
        if setting == Some(UnknownTrigger::BlockUnproved) && !is_proved {
            return Some(Violation::unproved_trigger(policy));
        }
        let blocks = setting.map_or(by_service_account, |setting| setting != UnknownTrigger::Allow);
        (blocks && !is_known).then(|| Violation::unknown_trigger(policy, claimed_name))
    };
    enforced.filter_map(violation).collect()
}
