//! Claiming an approved request exactly once, and reporting its result (docs/reference/rules.md, section 8).

use super::open::pending_state;
use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::delivery::execution::GiveUpReason;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::ids::{ClaimId, MemberId};
use crate::organization::action::Action;
use crate::payloads::payload::Digest;
use crate::policy::{Conditions, PolicyMatch};
use crate::refusal::{Refusal, Violation};

/// The result of an attempt to claim a request.
#[derive(Clone, Debug, PartialEq)]
pub struct ClaimDecision {
    /// The outcome to record, whether the claim succeeded or was refused.
    pub outcome: Outcome,
    /// The claim's id, or all violations that block the claim.
    pub answer: Result<ClaimId, Refusal>,
}

/// The reason why a request is someone else's to claim.
#[derive(Clone, Debug, PartialEq)]
pub enum WrongClaimant {
    /// Only its requester can start timed access.
    OthersAccess,
    /// A cluster's gate claims its own request, when the command runs again.
    ClusterGate,
    /// Countersign claims it for an executor.
    Executor { refusal: Refusal },
}

/// The result of checking an approved request again at claim time.
struct ClaimCheck {
    /// All violations that block the claim.
    violations: Vec<Violation>,
    /// The subset of `violations` that sets the request back to pending.
    lost_quorums: Vec<Violation>,
}

impl Request {
    /// Returns the violations that would block a claim now, without claiming. Empty if a claim would succeed, or if the
    /// request isn't approved.
    pub fn claim_violations(&self, facts: &Facts, now: Timestamp) -> Vec<Violation> {
        let approved = self.state_at(now) == StateName::Approved;
        if approved { self.check_claim(facts, self.digest, now).violations } else { Vec::new() }
    }

    /// Claims the request for execution by its requester or a member with `requests.manage`.
    ///
    /// Checks everything again: the state, the caller's payload digest, waits, the stored policy versions against the
    /// current roster, and newly matching policies. If a quorum no longer holds, the request returns to pending with a
    /// new deadline. For a bypassed request, its break-glass session is checked instead.
    ///
    /// Returns `Err` if there is nothing to record: a permission is missing, the request isn't approved, or a claim
    /// after the session's end was already refused.
    pub fn claim(
        self,
        facts: &Facts,
        by: Actor,
        claim: ClaimId,
        digest: Digest,
        now: Timestamp,
    ) -> Result<ClaimDecision, Refusal> {
        if let Some(member) = by.member_id() {
            self.check_can_manage(member, facts)?;
        }

        // A request that break-glass has approved stands and falls with its session. The first claim after that session
        // is recorded, even if the approval has already expired.
        let is_bypassed = self.session.is_some();
        let is_unclaimed = matches!(self.state, State::Approved { .. } | State::Expired { approved: true, .. });
        let session = self.active_bypass_session(facts, now);
        if is_bypassed && is_unclaimed && session.is_none() {
            return self.claim_after_session(facts, by, digest, now);
        }

        match self.state_at(now) {
            StateName::Approved => {}
            StateName::Executing | StateName::Succeeded | StateName::Failed => return Err(Refusal::AlreadyClaimed),
            state => return Err(Refusal::NotApproved(state)),
        }
        if let Some(session) = session {
            return Ok(self.claim_bypassed(session, facts, by, claim, digest, now));
        }

        let ClaimCheck { violations, lost_quorums } = self.check_claim(facts, digest, now);
        if violations.is_empty() {
            return Ok(ClaimDecision { outcome: Outcome::claimed(self, by, claim, digest, now), answer: Ok(claim) });
        }

        // If an approver has left, others can approve it again.
        let ClaimDecision { outcome, answer } = self.refuse_claim(by, violations, now);
        let outcome = outcome.then_try(|request| request.revert_to_pending(lost_quorums, facts, now));
        Ok(ClaimDecision { outcome, answer })
    }

    /// Checks that the request isn't reserved for someone else's claim. `executor` is the name of the executor that
    /// runs it, if one does.
    pub fn check_claimant(
        &self,
        member: MemberId,
        executor: Option<String>,
        facts: &Facts,
    ) -> Result<(), WrongClaimant> {
        if self.is_access() && !self.is_requested_by(member) {
            return Err(WrongClaimant::OthersAccess);
        }
        if !self.is_access() && self.admission.is_some() {
            return Err(WrongClaimant::ClusterGate);
        }
        let Some(executor) = executor else { return Ok(()) };
        // Only those who could otherwise claim it learn of its executor.
        let refusal = self.check_can_manage(member, facts).err().unwrap_or(Refusal::ExecutorInCharge(executor));
        Err(WrongClaimant::Executor { refusal })
    }

    /// Sets an approved request back to pending if its approvals no longer suffice, so that people can approve it again
    /// before someone tries to claim it. Returns `None` if they still suffice, or if the request needed none.
    pub fn reopen(self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        let rests_on_approvals = self.state_at(now) == StateName::Approved && self.session.is_none();
        let lost = if rests_on_approvals { self.lost_quorums(facts) } else { Vec::new() };
        self.revert_to_pending(lost, facts, now)
    }

    fn revert_to_pending(mut self, lost: Vec<Violation>, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        if lost.is_empty() {
            return None;
        }
        self.state = pending_state(&self.options, facts, now);
        self.wait = None;
        self.reopened_at = Some(now);
        Some(Outcome::new(self, Actor::System, now, EventDetail::RequestReopened { violations: lost }))
    }

    /// Claims the request as Countersign for an executor. `executor` is its display name, such as "project api".
    pub fn claim_for_executor(
        self,
        facts: &Facts,
        executor: &str,
        claim: ClaimId,
        digest: Digest,
        now: Timestamp,
    ) -> Result<ClaimDecision, Refusal> {
        let mut decision = self.claim(facts, Actor::System, claim, digest, now)?;
        decision.outcome.set_executor(executor);
        Ok(decision)
    }

    /// Asks Countersign to retry a blocked claim of an approved request for its executor.
    pub fn resume(self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Outcome, Refusal> {
        if let Some(member) = by.member_id() {
            self.check_can_manage(member, facts)?;
        }
        let state = self.state_at(now);
        if state != StateName::Approved {
            return Err(Refusal::NotApproved(state));
        }
        Ok(Outcome::new(self, by, now, EventDetail::RequestResumed))
    }

    /// Records the result of the execution that `claim` started. `result` holds the detail of a success or a failure.
    pub fn report(
        mut self,
        facts: &Facts,
        by: Actor,
        claim: ClaimId,
        result: Result<String, String>,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        if let Some(member) = by.member_id() {
            self.check_can_manage(member, facts)?;
        }
        if self.state.claim() != Some(claim) {
            return Err(Refusal::ClaimNotFound);
        }
        if !matches!(self.state, State::Executing { .. }) {
            return Err(Refusal::Closed(self.state.name()));
        }
        let ended = match result {
            Ok(detail) => {
                self.state = State::Succeeded { at: now, claim, detail: detail.clone() };
                EventDetail::RequestSucceeded { detail, executor: None }
            }
            Err(detail) => {
                self.state = State::Failed { at: now, claim, detail: detail.clone() };
                EventDetail::RequestFailed { detail, executor: None, given_up: None }
            }
        };
        Ok(Outcome::new(self, by, now, ended))
    }

    /// Records the result that an executor reported. `executor` is its display name, such as "project api".
    pub fn report_for_executor(
        self,
        facts: &Facts,
        executor: &str,
        claim: ClaimId,
        result: Result<String, String>,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let mut outcome = self.report(facts, Actor::System, claim, result, now)?;
        outcome.set_executor(executor);
        Ok(outcome)
    }

    /// Marks the execution as failed without a report from its executor.
    pub fn give_up_on_executor(
        self,
        facts: &Facts,
        executor: &str,
        claim: ClaimId,
        reason: GiveUpReason,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let mut outcome = self.report_for_executor(facts, executor, claim, Err(reason.message()), now)?;
        outcome.mark_given_up(reason);
        Ok(outcome)
    }

    /// Checks an approved request again. For a bypassed one, it returns what `claim_bypassed` or `claim_after_session`
    /// would refuse, so that [`Self::claim_violations`] can show it.
    fn check_claim(&self, facts: &Facts, digest: Digest, now: Timestamp) -> ClaimCheck {
        if self.session.is_none() {
            let lost = self.lost_quorums(facts);
            let mut violations = self.non_quorum_violations(facts, digest, now);
            violations.extend(lost.iter().cloned());
            return ClaimCheck { violations, lost_quorums: lost };
        }
        let violations = match self.active_bypass_session(facts, now) {
            Some(_) => self.unbypassable_violations(facts, digest, &self.added_policies(facts, now)),
            None => self.violations_after_session(facts, digest),
        };
        ClaimCheck { violations, lost_quorums: Vec::new() }
    }

    fn lost_quorums(&self, facts: &Facts) -> Vec<Violation> {
        let pool = self.approver_pool(&facts.roster);
        let roster = pool.roster();
        let verdicts = self.verdicts(roster);
        let lost = self.enforced().zip(&verdicts).filter_map(|(matched, verdict)| {
            let needs = verdict.describe_missing(&matched.policy, roster)?;
            Some(Violation::quorum_lost(&matched.policy, &needs))
        });
        lost.collect()
    }

    /// Returns violations if the payload differs from the approved one or the target was deleted.
    pub(super) fn payload_and_target_violations(&self, facts: &Facts, digest: Digest) -> Vec<Violation> {
        let mut violations = Vec::new();
        if digest != self.digest {
            violations.push(Violation::payload_mismatch());
        }
        // A change of policies only affects its target. If it needs that target, applying it fails.
        if self.action != Action::EnvironmentPolicyUpdate && !facts.resources.has_target(&self.target) {
            violations.push(Violation::target_gone());
        }
        violations
    }

    fn non_quorum_violations(&self, facts: &Facts, digest: Digest, now: Timestamp) -> Vec<Violation> {
        let mut violations = self.payload_and_target_violations(facts, digest);
        let start = self.earliest_start(facts, now);

        // A new policy stops the request if it applies at the start. Without a known start, its hours can't be judged.
        let mut added = self.added_policies(facts, start.at.unwrap_or(now));
        if start.at.is_none() {
            let depends_on_time = |conditions: &Conditions| conditions.limits_time() || conditions.during.is_some();
            added.retain(|matched| !depends_on_time(&matched.policy.template.conditions));
        }

        violations.extend(start.reasons);
        violations.extend(added.iter().map(|matched| Violation::policy_added(&matched.policy)));
        violations.extend(self.outdated_violation());
        violations.extend(self.access_violation(facts));
        violations.extend(self.holder_violation(facts));
        violations.extend(self.is_held_by_restore(facts).then(Violation::restored));
        violations
    }

    /// Returns the enforced policies that apply now but didn't when the request was opened.
    pub(super) fn added_policies(&self, facts: &Facts, now: Timestamp) -> Vec<PolicyMatch> {
        let current = self.current_policies(facts, now, None);
        let was_enforced = |matched: &PolicyMatch| self.enforced().any(|frozen| frozen.policy.id == matched.policy.id);
        current.into_iter().filter(|matched| matched.enforced() && !was_enforced(matched)).collect()
    }
}
