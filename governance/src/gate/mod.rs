//! The gate, which decides whether a new request is allowed, pending, bypassed or blocked (docs/rules.md, section 6).

mod freezing;
mod grants;
mod pools;
mod requestable;

pub use freezing::supplied_permission;
pub(crate) use grants::{MissingGrant, Origin};
pub use grants::{access_scope, current_access_scope};
pub use pools::BindingPools;
pub use requestable::Requestable;

use crate::Timestamp;
use crate::action::Action;
use crate::actor::Actor;
use crate::danger::{Assessment, Dangers, NarrowedAssessment};
use crate::facts::Facts;
use crate::finding::Finding;
use crate::ids::MemberId;
use crate::options::RequestOptions;
use crate::policy::{Mode, PolicyMatch, UnknownTrigger, can_ever_apply, resolve_with_period};
use crate::refusal::Violation;
use crate::resources::{BoundSchedule, Target};
use crate::sessions::Session;
use crate::start::{Coverage, longest_cool_off};
use serde::{Deserialize, Serialize};

/// The decision for a new request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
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

impl Gate {
    /// Returns the serialized name.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Allowed => "allowed",
            Self::Pending => "pending",
            Self::Bypassed => "bypassed",
            Self::Blocked => "blocked",
        }
    }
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
        let is_account = facts.roster.service_account(requester).is_some();
        let unknown = JobStarter { is_known: false, is_proved: false, claimed_name: None };
        known_triggers_required(self.enforced().filter(|_| is_account), true, unknown)
    }
}

/// A break-glass session that bypasses enforced policies and freezes.
#[derive(Clone, Debug, PartialEq)]
pub struct Bypass {
    pub session: Session,
    /// The freezes, closed schedules and restrictions that the session bypasses, in addition to the enforced policies.
    pub freezes: Vec<Violation>,
}

/// The short form of [`Proposed::decide`], for one action on one target, without a payload or options.
pub fn decide(facts: &Facts, by: &Actor, action: Action, target: &Target, reason: &str, at: Timestamp) -> GateDecision {
    let (assessment, options) = (Assessment::NO_PAYLOAD, &RequestOptions::default());
    Proposed { by, actions: &[action], targets: &[*target], assessment, reason: Some(reason), options }
        .decide(facts, at)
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

/// Whether one of the policies isn't satisfied by the requester's own approval.
fn needs_second_person(enforced: &[&PolicyMatch], by: &Actor, facts: &Facts) -> bool {
    let Some(requester) = by.member_id() else { return false };
    let pool = crate::evaluation::ApproverPool::for_organization(&facts.roster).requested_by(requester);
    enforced.iter().any(|matched| !pool.evaluate(&matched.policy, [requester.into()]).satisfied)
}

/// Whether a policy, a schedule or a freeze can stop some change at this target of a cluster, now or at another time.
pub fn is_guarded(facts: &Facts, target: &Target) -> bool {
    let directory = &facts.directory;
    let closes = |bound: &BoundSchedule| {
        bound.mode_at(&[*target], directory) == Some(Mode::Enforce)
            && CLUSTER_ACTIONS.iter().any(|action| bound.covers(*action, *target, directory))
    };
    directory.freeze(target).is_some()
        || directory.schedules().iter().any(closes)
        || can_ever_apply(&facts.policies, CLUSTER_ACTIONS, target, directory)
}

/// A request that isn't opened yet, with everything that the gate decides on.
#[derive(Clone, Copy, Debug)]
pub struct Proposed<'a> {
    pub by: &'a Actor,
    /// The policies of all actions apply, and a break-glass session must cover all.
    pub actions: &'a [Action],
    pub targets: &'a [Target],
    pub assessment: Assessment,
    /// `None` if the reason is asked for later. No policy then misses a reason or a ticket.
    pub reason: Option<&'a str>,
    pub options: &'a RequestOptions,
}

impl Proposed<'_> {
    /// Decides whether the request is allowed, pending, bypassed or blocked.
    ///
    /// A break-glass session bypasses only approvals and freezes, so its holder must still give a reason if a policy
    /// requires one. A request that needs no approval and hits no freeze doesn't count as bypassed.
    ///
    /// A planned request must start in open time. Break-glass doesn't cover it, because it isn't an emergency.
    pub fn decide(self, facts: &Facts, at: Timestamp) -> GateDecision {
        self.decide_with(Origin::Caller, Dangers::NONE, facts, at)
    }

    /// Like [`Self::decide`], for a change at a cluster's gate. That needs no grant, since Kubernetes has authorized it.
    pub fn decide_at_cluster(self, facts: &Facts, at: Timestamp) -> GateDecision {
        self.decide_with(Origin::ClusterGate, Dangers::NONE, facts, at)
    }

    /// `ruled_out` has the dangers that the assessment's doubt can't concern.
    pub(crate) fn decide_with(self, origin: Origin, ruled_out: Dangers, facts: &Facts, at: Timestamp) -> GateDecision {
        let Self { by, actions, targets, assessment, reason, options } = self;
        let (directory, zone, period) = (&facts.directory, facts.settings.timezone, options.start_period(at));
        let assessment = NarrowedAssessment { assessment, ruled_out };
        let resolution =
            resolve_with_period(&facts.policies, actions, targets, assessment, directory, zone, at, period);
        let enforced: Vec<&PolicyMatch> = resolution.enforced().collect();
        let mut violations = reason.map(|reason| statements_required(&enforced, reason, options)).unwrap_or_default();
        let (coverage, planned) = (Coverage::new(facts, actions, targets), options.future_start(at));
        let freezes = coverage.earliest_start(Vec::new(), planned.unwrap_or(at)).reasons;
        let gated = !enforced.is_empty();
        let covering = |action: &Action| facts.sessions.covering(by, *action, targets, directory, &facts.roster, at);
        let session = actions.iter().map(covering).reduce(Option::and).flatten();
        let missing_grant = actions.first().and_then(|action| MissingGrant::find(origin, by, *action, targets, facts));
        let missing_permission = actions.first().and_then(|action| freezing::skipped_permission(by, *action, facts));
        let is_unreviewed = origin == Origin::Role && !needs_second_person(&enforced, by, facts);
        let skips_something =
            gated || !freezes.is_empty() || missing_grant.is_some() || missing_permission.is_some() || is_unreviewed;
        let bypass = match session.filter(|_| planned.is_none() && skips_something) {
            Some(session) => {
                let freezes = freezes
                    .into_iter()
                    .chain(missing_grant.map(MissingGrant::skipped))
                    .chain(missing_permission)
                    .chain(is_unreviewed.then(|| Violation::no_other_approver(t!(credentials.skipped_other_approver))))
                    .collect();
                Some(Bypass { session: session.clone(), freezes })
            }
            // Nothing else matters to someone who can't request here.
            None if missing_grant.is_some() => {
                violations = Vec::from_iter(missing_grant.map(MissingGrant::refusal));
                None
            }
            None => {
                violations.extend(freezes);
                violations
                    .extend(is_unreviewed.then(|| Violation::no_other_approver(t!(credentials.needs_other_approver))));
                None
            }
        };
        if let (None, Some(deadline), Some(action)) = (&bypass, options.not_after, actions.first())
            && let Some(cool_off) = longest_cool_off(*action, enforced.iter().copied(), at)
        {
            let start = coverage.earliest_start(vec![cool_off], at).limited_to(deadline, zone);
            violations.extend(start.reasons.into_iter().filter(Violation::is_expiring_first));
        }
        let gate = match (&bypass, gated) {
            _ if !violations.is_empty() => Gate::Blocked,
            (Some(_), _) => Gate::Bypassed,
            (None, true) => Gate::Pending,
            (None, false) => Gate::Allowed,
        };
        GateDecision {
            gate,
            matched: resolution.matched,
            violations,
            bypass: bypass.filter(|_| gate == Gate::Bypassed),
            findings: resolution.findings,
            observed_closures: coverage.closures(Mode::Observe, planned.unwrap_or(at)),
        }
    }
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
    let JobStarter { is_known, is_proved, claimed_name: told } = starter;
    let violation = |matched: &'a PolicyMatch| {
        let policy = &matched.policy;
        let setting = policy.template.conditions.unknown_trigger;
        if setting == Some(UnknownTrigger::BlockUnproved) && !is_proved {
            return Some(Violation::unproved_trigger(policy));
        }
        let blocks = setting.map_or(by_service_account, |setting| setting != UnknownTrigger::Allow);
        (blocks && !is_known).then(|| Violation::unknown_trigger(policy, told))
    };
    enforced.filter_map(violation).collect()
}

pub use crate::deprecated::gate::*;
