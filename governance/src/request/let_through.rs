//! Using break-glass on a request that waits (docs/reference/rules.md, section 9).
//!
//! # Checks
//!
//! 1. The caller is logged in without an API token, and has `break_glass.initiate` and the permissions to open the
//!    request. Otherwise 403.
//! 2. The request is still blocked, and isn't under break-glass already. Otherwise 409.
//! 3. The caller's active session covers its action and target. Otherwise 409.
//! 4. No request has run in its place, or the caller sends `allowOlder`. Otherwise 422 `newer-released`.
//! 5. The request has the reason and the ticket that newly added policies require. Otherwise 422.

use super::bypass::approved_state;
use super::{Basis, BypassRecord, Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::break_glass::{Grant, Session};
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::gate::Bypass;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::people::Permission;
use crate::organization::resources::Target;
use crate::policy::PolicyMatch;
use crate::refusal::{Refusal, Violation};

impl Request {
    /// Whether the request waits for something that break-glass skips.
    pub fn can_be_let_through(&self, facts: &Facts, now: Timestamp) -> bool {
        let is_held = match self.state_at(now) {
            StateName::Pending => true,
            StateName::Approved => {
                self.earliest_start(facts, now).must_wait()
                    || !self.added_policies(facts, now).is_empty()
                    || self.is_held_by_restore(facts)
            }
            _ => false,
        };
        is_held && self.session.is_none() && self.action != Action::BreakGlassInitiate
    }

    /// Whether the request opened despite a freeze, and no session has let it through yet. Nothing else can run it.
    pub fn awaits_break_glass(&self) -> bool {
        self.session.is_none() && self.awaited_session.is_some()
    }

    /// Expires an open request, because the session that it awaits has ended early.
    pub fn expire_with_awaited_session(mut self, now: Timestamp) -> Option<Outcome> {
        let state = self.state_at(now);
        if !state.is_open() || self.session.is_some() {
            return None;
        }
        let approved = state == StateName::Approved;
        self.state = State::Expired { at: now, approved, refused: false };
        Some(Outcome::new(self, Actor::System, now, EventDetail::RequestExpired { approved, session_over: true }))
    }

    /// Returns the narrowest grant that covers the request.
    pub fn narrowest_grant(&self) -> Grant {
        let actions = self.actions().into_iter().collect();
        let scope = self.targets().iter().map(Target::narrowest_place).collect();
        Grant { actions, scope, ..Grant::default() }
    }

    /// Whether the session's actions and targets include the request's. The requester doesn't matter.
    pub fn is_within(&self, session: &Session, facts: &Facts) -> bool {
        self.actions().into_iter().all(|action| session.grant.covers(action, &self.targets(), &facts.resources))
    }

    /// Checks that a member has the permissions to open this request, with a session that covers it.
    pub fn check_could_open(&self, member: MemberId, facts: &Facts) -> Result<(), Refusal> {
        for action in self.actions() {
            let is_missing = |needed: &&Permission| {
                action.permission_supplied_by_session() != Some(**needed)
                    && !facts.roster.has_permission(member, **needed)
            };
            if let Some(missing) = action.required_permissions().iter().find(is_missing) {
                return Err(Refusal::MayNot(*missing));
            }
        }
        Ok(())
    }

    /// Approves a request that [can be let through](Self::can_be_let_through) in the name of the session's holder. It
    /// must be [within](Self::is_within) the session, or its claim is refused. If [`Self::ran_since`] names a run,
    /// `allow_older` must confirm that the request replaces it.
    pub fn let_through(
        mut self,
        session: &Session,
        allow_older: bool,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        self.check_could_open(session.holder, facts)?;
        if !self.can_be_let_through(facts, now) {
            return Err(Refusal::Closed(self.state_at(now)));
        }

        // Once the request has a session, nothing holds it, so find these first.
        let added = self.added_policies(facts, now);
        let skipped = self.skipped_waits(facts, now);
        let newly_allowed = self.approve_in_session(session, allow_older, facts, now);
        let violations = self.unbypassable_violations(facts, self.digest, &added);
        if !violations.is_empty() {
            return Err(Refusal::Violations(violations));
        }

        let unsatisfied = self.enforced().zip(self.verdicts(&facts.roster)).filter(|(_, verdict)| !verdict.satisfied);
        let policies: Vec<&PolicyMatch> = unsatisfied.map(|(matched, _)| matched).chain(&added).collect();
        let bypassed = self.bypass_detail(session, &policies, skipped, facts, now);
        self.bypassed.extend(BypassRecord::from_event(&bypassed, now));

        let holder = Actor::member(session.holder);
        let requester = self.requester;
        let mut outcome = Outcome::new(self, holder, now, bypassed).concerning(requester);
        if let Some(newer) = newly_allowed {
            outcome = outcome.and(holder, now, EventDetail::OlderAllowed { newer });
        }
        Ok(outcome.and(Actor::System, now, EventDetail::RequestApproved { basis: Basis::BreakGlass }))
    }

    /// Sets the approved state. Returns the number of the request that supersedes this one, unless someone had already
    /// allowed this one to run despite it.
    fn approve_in_session(
        &mut self,
        session: &Session,
        allow_older: bool,
        facts: &Facts,
        now: Timestamp,
    ) -> Option<u64> {
        let allowed_before = if let State::Approved { despite, .. } = self.state { despite } else { None };
        let newer = self.ran_since.map(|(_, newer)| newer);

        let bypass = Bypass { session: session.clone(), skipped: Vec::new() };
        self.state = approved_state(&bypass, &self.options, facts, now);
        if let State::Approved { despite, .. } = &mut self.state {
            *despite = if allow_older { newer } else { allowed_before };
        }
        self.session = Some(session.id);
        self.wait = None;

        if newer == allowed_before { None } else { newer }
    }

    /// Describes what holds the request now, besides policies that lack approvals.
    pub fn skipped_waits(&self, facts: &Facts, now: Timestamp) -> Vec<String> {
        let targets = self.targets();
        let closed = self.coverage(facts, &targets).earliest_start(Vec::new(), now).reasons;
        let policy = |violation: Violation| violation.policy.unwrap_or_default();
        let promotions = self.promotion_violations(facts, now).into_iter().map(policy);
        let mut skipped: Vec<String> = (closed.iter().map(Violation::skipped_text))
            .chain(promotions.map(|policy| t!(timing.skipped_promotion, policy)))
            .chain(self.cool_off(now).map(|cool_off| t!(timing.skipped_cool_off, policy = policy(cool_off))))
            .chain(self.options.future_start(now).is_some().then(|| t!(timing.skipped_planned_start).to_owned()))
            .chain(self.predecessor().is_some().then(|| t!(timing.skipped_turn).to_owned()))
            .chain(self.skipped_access(facts).into_iter().map(|skipped| skipped.message))
            .chain(self.is_held_by_restore(facts).then(|| t!(timing.skipped_restore).to_owned()))
            .collect();
        if skipped.is_empty() && self.awaits_break_glass() {
            skipped.push(t!(timing.skipped_earlier_freeze).to_owned());
        }
        skipped.dedup();
        skipped
    }
}
