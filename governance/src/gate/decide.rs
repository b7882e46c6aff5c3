//! The gate's decision: find the policies, find what else is in the way, and see whether break-glass skips both.

use super::{Bypass, Gate, GateDecision, MissingGrant, Origin, freezing, statements_required};
use crate::Timestamp;
use crate::evaluation::ApproverPool;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::action::Action;
use crate::organization::actor::Actor;
use crate::organization::resources::Target;
use crate::payloads::danger::Assessment;
use crate::policy::{Mode, PolicyMatch, Resolution, ResolveInput};
use crate::refusal::Violation;
use crate::support::sessions::Session;
use crate::timing::options::RequestOptions;
use crate::timing::start::{Coverage, longest_cool_off};
use std::collections::BTreeSet;

/// A request that isn't opened yet, with everything that the gate decides on.
#[derive(Clone, Copy, Debug)]
pub struct Proposed<'a> {
    pub by: &'a Actor,
    /// The policies of all actions apply, and a break-glass session must cover all.
    pub actions: &'a [Action],
    pub targets: &'a [Target],
    /// The dangers in the payload.
    pub assessment: Assessment,
    /// `None` if the reason is asked for later. No policy then misses a reason or a ticket.
    pub reason: Option<&'a str>,
    pub options: &'a RequestOptions,
}

impl Proposed<'_> {
    /// Decides whether the request is allowed, pending, bypassed or blocked.
    pub fn decide(self, facts: &Facts, at: Timestamp) -> GateDecision {
        self.decide_with(Origin::Caller, None, facts, at)
    }

    /// Like [`Self::decide`], for a change at a cluster's gate. That needs no grant, since Kubernetes has authorized it.
    pub fn decide_at_cluster(self, facts: &Facts, at: Timestamp) -> GateDecision {
        self.decide_with(Origin::ClusterGate, None, facts, at)
    }

    /// See [`ResolveInput::guards`].
    pub(crate) fn decide_with(
        self,
        origin: Origin,
        guards: Option<&BTreeSet<TemplateId>>,
        facts: &Facts,
        at: Timestamp,
    ) -> GateDecision {
        let resolution = self.find_policies(origin, guards, facts, at);
        let enforced: Vec<&PolicyMatch> = resolution.enforced().collect();
        let needs_approval = !enforced.is_empty();

        let freezes = Coverage::new(facts, self.actions, self.targets);
        let start = self.options.future_start(at).unwrap_or(at);
        let obstacles = self.find_obstacles(origin, &enforced, &freezes, facts, start);

        // Break-glass skips approvals and obstacles, but never a required reason or ticket.
        let has_something_to_skip = needs_approval || obstacles.any();
        let missing_statements = self.missing_statements(&enforced);
        let (violations, bypass) = match self.find_session(facts, at) {
            Some(session) if has_something_to_skip => (missing_statements, Some(obstacles.skip_with(session))),
            _ => {
                let mut violations = obstacles.into_violations(missing_statements);
                violations.extend(self.cool_off_past_deadline(&enforced, &freezes, facts, at));
                (violations, None)
            }
        };

        let (gate, bypass) = if !violations.is_empty() {
            (Gate::Blocked, None)
        } else if bypass.is_some() {
            (Gate::Bypassed, bypass)
        } else if needs_approval {
            (Gate::Pending, None)
        } else {
            (Gate::Allowed, None)
        };
        GateDecision {
            gate,
            matched: resolution.matched,
            violations,
            bypass,
            findings: resolution.findings,
            observed_closures: freezes.closures(Mode::Observe, start),
        }
    }

    fn find_policies(
        self,
        origin: Origin,
        guards: Option<&BTreeSet<TemplateId>>,
        facts: &Facts,
        at: Timestamp,
    ) -> Resolution {
        let input = ResolveInput {
            actions: self.actions,
            targets: self.targets,
            at,
            assessment: self.assessment,
            start_period: self.options.start_period(at),
            is_at_gate: origin == Origin::ClusterGate,
            guards,
        };
        facts.policies.resolve(&input, &facts.resources, facts.settings.timezone)
    }

    /// `start` is the time at which the request wants to run.
    fn find_obstacles(
        self,
        origin: Origin,
        enforced: &[&PolicyMatch],
        freezes: &Coverage<'_>,
        facts: &Facts,
        start: Timestamp,
    ) -> Obstacles {
        let action = self.actions.first().copied();
        Obstacles {
            freezes: freezes.earliest_start(Vec::new(), start).reasons,
            missing_grant: action.and_then(|action| MissingGrant::find(origin, self.by, action, self.targets, facts)),
            missing_permission: action.and_then(|action| freezing::skipped_permission(self.by, action, facts)),
            lacks_second_person: origin == Origin::Role && !self.policies_require_second_person(enforced, facts),
        }
    }

    /// Whether one of the policies isn't satisfied by the requester's own approval.
    fn policies_require_second_person(self, enforced: &[&PolicyMatch], facts: &Facts) -> bool {
        let Some(requester) = self.by.member_id() else { return false };
        let pool = ApproverPool::for_organization(&facts.roster).requested_by(requester);
        enforced.iter().any(|matched| !pool.evaluate(&matched.policy, [requester.into()]).satisfied)
    }

    fn missing_statements(self, enforced: &[&PolicyMatch]) -> Vec<Violation> {
        match self.reason {
            Some(reason) => statements_required(enforced, reason, self.options),
            None => Vec::new(),
        }
    }

    /// Returns the actor's break-glass session, if it covers every action on every target.
    fn find_session(self, facts: &Facts, at: Timestamp) -> Option<&Session> {
        // A request that is planned for later is no emergency.
        if self.options.future_start(at).is_some() {
            return None;
        }
        let Facts { sessions, resources, roster, .. } = facts;
        let covering = |action: &Action| sessions.covering(self.by, *action, self.targets, resources, roster, at);
        // One action without a session makes the result `None`.
        self.actions.iter().map(covering).reduce(Option::and).flatten()
    }

    /// A request that must start within 10 minutes can never run if a policy has a cool-off of an hour.
    fn cool_off_past_deadline(
        self,
        enforced: &[&PolicyMatch],
        freezes: &Coverage<'_>,
        facts: &Facts,
        at: Timestamp,
    ) -> Vec<Violation> {
        let (Some(deadline), Some(action)) = (self.options.not_after, self.actions.first()) else { return Vec::new() };
        let Some(cool_off) = longest_cool_off(*action, enforced.iter().copied(), at) else { return Vec::new() };
        let start = freezes.earliest_start(vec![cool_off], at).limited_to(deadline, facts.settings.timezone);
        start.reasons.into_iter().filter(Violation::is_expiring_first).collect()
    }
}

/// What stops a request besides its policies. Break-glass can skip all of it.
struct Obstacles {
    /// Freezes by hand, and schedules that are closed.
    freezes: Vec<Violation>,
    /// The target is restricted to other people.
    missing_grant: Option<MissingGrant>,
    /// The actor lacks a permission that a session supplies. Without a session, opening has already refused that.
    missing_permission: Option<Violation>,
    /// The request is for a role in another system, such as AWS. That takes a second person, but no policy asks for one.
    lacks_second_person: bool,
}

impl Obstacles {
    fn any(&self) -> bool {
        !self.freezes.is_empty()
            || self.missing_grant.is_some()
            || self.missing_permission.is_some()
            || self.lacks_second_person
    }

    fn skip_with(self, session: &Session) -> Bypass {
        let mut skipped = self.freezes;
        skipped.extend(self.missing_grant.map(MissingGrant::skipped));
        skipped.extend(self.missing_permission);
        if self.lacks_second_person {
            skipped.push(Violation::no_other_approver(t!(credentials.skipped_other_approver)));
        }
        // Despite its name, `freezes` takes every obstacle.
        Bypass { session: session.clone(), skipped }
    }

    /// Returns all that blocks a request without break-glass. A missing permission never gets this far.
    fn into_violations(self, missing_statements: Vec<Violation>) -> Vec<Violation> {
        // Nothing else matters to someone who can't request here.
        if let Some(missing) = self.missing_grant {
            return vec![missing.refusal()];
        }

        let mut violations = missing_statements;
        violations.extend(self.freezes);
        if self.lacks_second_person {
            violations.push(Violation::no_other_approver(t!(credentials.needs_other_approver)));
        }
        violations
    }
}
