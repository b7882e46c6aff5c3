//! Break-glass bypasses (docs/reference/rules.md, section 9). A bypassed request is approved at once, with a prominent
//! event, and can be claimed while its session lasts.
//!
//! The first claim after the session ends is recorded prominently, whether or not the approval's expiry was already
//! recorded. Later claims are refused without an event, so that a retrying pipeline or an attacker can't flood the
//! audit log. A request belongs to one session, so this event occurs once per request and session.

use super::{Basis, ClaimDecision, Outcome, Request, State};
use crate::Timestamp;
use crate::break_glass::Session;
use crate::event::{Actor, EventDetail, PolicyRef};
use crate::facts::Facts;
use crate::gate::{Bypass, statements_required};
use crate::ids::ClaimId;
use crate::organization::action::Executor;
use crate::payloads::payload::Digest;
use crate::policy::{Mode, PolicyMatch};
use crate::refusal::{Refusal, Violation};
use crate::timing::options::RequestOptions;

/// The policies and freezes that a break-glass session bypassed when a request was opened or claimed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BypassRecord {
    pub at: Timestamp,
    /// The enforced policies, in the versions that applied. At a claim, only those not bypassed before.
    pub policies: Vec<PolicyRef>,
    /// Descriptions of all else that was skipped, such as "production is frozen: Quarter end". Besides freezes, these are
    /// closed schedules, promotions, cool-offs and missing access. At a claim, only those not bypassed before.
    pub skipped: Vec<String>,
}

impl BypassRecord {
    /// Returns `None` for any event other than a bypass.
    pub fn from_event(detail: &EventDetail, at: Timestamp) -> Option<Self> {
        match detail {
            EventDetail::BreakGlassBypassed { policies, freezes, .. } => {
                Some(Self { at, policies: policies.clone(), skipped: freezes.clone() })
            }
            _ => None,
        }
    }
}

/// Returns the approved state of a bypassed request. The approval expires no later than the session.
pub(super) fn approved_state(bypass: &Bypass, options: &RequestOptions, facts: &Facts, now: Timestamp) -> State {
    let lapses_at = options.limit(now + facts.settings.approval_ttl).min(bypass.session.ends_at);
    State::Approved { at: now, basis: Basis::BreakGlass, lapses_at, despite: None }
}

/// Records what a new request's session has skipped, and approves it.
pub(super) fn approve_new(opened: Outcome, bypass: &Bypass, facts: &Facts, now: Timestamp) -> Outcome {
    let opener = opened.request.opener();
    let event = opened.request.bypass_event(bypass, opened.request.enforced(), facts, now);
    let bypassed = opened.and_bypass(opener, now, event);
    bypassed.and(Actor::System, now, EventDetail::RequestApproved { basis: Basis::BreakGlass })
}

impl Outcome {
    /// Appends the event of a bypass, which the request also remembers.
    fn and_bypass(mut self, by: Actor, now: Timestamp, event: EventDetail) -> Self {
        self.request.bypassed.extend(BypassRecord::from_event(&event, now));
        self.and(by, now, event)
    }
}

impl Request {
    /// Builds the event that records a bypass of these obstacles and policies, with their promotions and cool-offs.
    fn bypass_event<'a>(
        &self,
        bypass: &Bypass,
        policies: impl Iterator<Item = &'a PolicyMatch>,
        facts: &Facts,
        now: Timestamp,
    ) -> EventDetail {
        let Bypass { session, skipped } = bypass;
        let policies: Vec<&PolicyMatch> = policies.collect();
        let mut skipped: Vec<String> = skipped.iter().map(Violation::skipped_text).collect();
        for template in policies.iter().map(|matched| &matched.policy.template) {
            let policy = &template.name;
            if template.require_success_in.is_some() && self.action.executor() == Executor::Caller {
                skipped.push(t!(timing.skipped_promotion, policy));
            }
            if template.cool_off().is_some() {
                skipped.push(t!(timing.skipped_cool_off, policy));
            }
        }
        self.bypass_detail(session, &policies, skipped, facts, now)
    }

    /// Builds the same event from a complete list of what was `skipped`.
    pub(super) fn bypass_detail(
        &self,
        session: &Session,
        policies: &[&PolicyMatch],
        skipped: Vec<String>,
        facts: &Facts,
        now: Timestamp,
    ) -> EventDetail {
        EventDetail::BreakGlassBypassed {
            session: session.id,
            justification: session.reason.clone(),
            action: self.action,
            target: self.target_name.clone(),
            policies: policies.iter().map(|matched| PolicyRef::from(&matched.policy)).collect(),
            freezes: skipped,
            seconds_left: (session.ends_at - facts.sessions.effective_now(now)).num_seconds(),
        }
    }

    /// Returns the session that currently bypasses the request's policies. Returns `None` if there never was one, if it
    /// has ended, or if it no longer covers the request, for example because the environment moved to another cluster.
    pub(super) fn active_bypass_session<'a>(&self, facts: &'a Facts, now: Timestamp) -> Option<&'a Session> {
        facts.sessions.find_usable(self.session?, &facts.roster, now).filter(|session| self.is_within(session, facts))
    }

    /// Returns a session that didn't cover this API token's request, but whose holder can still approve it by hand, with
    /// [`Self::let_through`]. The holder is the requester or the token's owner. Returns `None` for a person's own request.
    pub fn session_without_token<'a>(&self, facts: &'a Facts, now: Timestamp) -> Option<&'a Session> {
        self.token?;
        let mut sessions = self.requesters().iter().filter_map(|member| facts.sessions.for_holder(member, now));
        sessions.find(|session| self.is_within(session, facts) && self.can_be_let_through(facts, now))
    }

    /// Claims a bypassed request during its session. Policies and freezes added since the request was opened are
    /// bypassed too, and recorded in an event.
    pub(super) fn claim_bypassed(
        self,
        session: &Session,
        facts: &Facts,
        by: Actor,
        claim: ClaimId,
        digest: Digest,
        now: Timestamp,
    ) -> ClaimDecision {
        let added = self.added_policies(facts, now);
        let violations = self.unbypassable_violations(facts, digest, &added);
        if !violations.is_empty() {
            return self.refuse_claim(by, violations, now);
        }

        let newly_bypassed = self.find_new_bypass(session, added, facts, now);
        let mut outcome = Outcome::claimed(self, by, claim, digest, now);
        if let Some(event) = newly_bypassed {
            outcome = outcome.and_bypass(by, now, event);
        }
        ClaimDecision { outcome, answer: Ok(claim) }
    }

    /// Returns the event for the policies and freezes that no earlier bypass of this request has named, if there are any.
    fn find_new_bypass(
        &self,
        session: &Session,
        mut added: Vec<PolicyMatch>,
        facts: &Facts,
        now: Timestamp,
    ) -> Option<EventDetail> {
        let named_policies = Vec::from_iter(self.bypassed.iter().flat_map(|earlier| &earlier.policies));
        added.retain(|matched| named_policies.iter().all(|policy| policy.id != matched.policy.id));

        let targets = self.targets();
        let coverage = self.coverage(facts, &targets);
        let first_bypass_at = self.bypassed.first().map_or(self.opened_at, |first| first.at);
        let is_new =
            |closed: &Violation| !self.bypassed.iter().any(|earlier| earlier.skipped.contains(&closed.skipped_text()));
        let mut obstacles = coverage.freezes_since(first_bypass_at);
        obstacles.extend(coverage.closures(Mode::Enforce, now).into_iter().filter(is_new));
        obstacles.extend(self.skipped_access(facts).into_iter().filter(is_new));

        if added.is_empty() && obstacles.is_empty() {
            return None;
        }
        Some(self.bypass_event(&Bypass { session: session.clone(), skipped: obstacles }, added.iter(), facts, now))
    }

    /// Returns the violations that no session can bypass. `added` holds the policies that began to apply after the
    /// request was opened.
    pub(super) fn unbypassable_violations(
        &self,
        facts: &Facts,
        digest: Digest,
        added: &[PolicyMatch],
    ) -> Vec<Violation> {
        let mut violations = self.payload_and_target_violations(facts, digest);
        // A policy that requires a reason or a ticket also requires one for a bypass.
        violations.extend(statements_required(&added.iter().collect::<Vec<_>>(), &self.reason, &self.options));
        if self.ran_since.is_some() {
            violations.extend(self.outdated_violation());
        }
        violations.extend(self.holder_violation(facts));
        violations
    }

    /// Returns the violations that block a bypassed request after its session has ended.
    pub(super) fn violations_after_session(&self, facts: &Facts, digest: Digest) -> Vec<Violation> {
        let mut violations = vec![Violation::session_over()];
        violations.extend(self.payload_and_target_violations(facts, digest));
        violations
    }

    /// Refuses the claim of a bypassed request after its session has ended, and expires the approval. Returns `Err`,
    /// with nothing to record, if such a claim was already recorded.
    pub(super) fn claim_after_session(
        self,
        facts: &Facts,
        by: Actor,
        digest: Digest,
        now: Timestamp,
    ) -> Result<ClaimDecision, Refusal> {
        let violations = self.violations_after_session(facts, digest);
        if let State::Expired { refused: true, .. } = self.state {
            return Err(Refusal::Violations(violations));
        }

        let ClaimDecision { outcome, answer } = self.refuse_claim(by, violations, now);
        let mut outcome = outcome.then_try(|request| request.expire_with_session(now));
        if let State::Expired { refused, .. } = &mut outcome.request.state {
            *refused = true;
        }
        Ok(ClaimDecision { outcome, answer })
    }

    /// Expires the approval because its break-glass session has ended. Returns `None` if the request isn't currently
    /// approved by a session.
    pub fn expire_with_session(mut self, now: Timestamp) -> Option<Outcome> {
        let State::Approved { basis: Basis::BreakGlass, lapses_at, .. } = self.state else { return None };
        // The approval might have expired earlier without being recorded.
        self.state = State::Expired { at: now.min(lapses_at), approved: true, refused: false };
        let expired = EventDetail::RequestExpired { approved: true, session_over: true };
        Some(Outcome::new(self, Actor::System, now, expired))
    }

    pub(super) fn refuse_claim(self, by: Actor, violations: Vec<Violation>, now: Timestamp) -> ClaimDecision {
        let refused = EventDetail::ClaimRefused { violations: violations.clone(), executor: None };
        ClaimDecision { outcome: Outcome::new(self, by, now, refused), answer: Err(Refusal::Violations(violations)) }
    }
}
