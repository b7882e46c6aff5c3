//! Approving, rejecting and retracting an approval (docs/rules.md, section 7).

use super::open::approved_state;
use super::{Basis, Outcome, Request, Review, State, StateName, Verdict};
use crate::Timestamp;
use crate::event::{Actor, Happening, MemberRef};
use crate::factor::Confirmation;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::policy::Approval;
use crate::refusal::Refusal;

impl Request {
    /// Records a review that a member submits in person, for themselves or as a delegate. One rejection rejects the
    /// request. An approval that completes every quorum approves it.
    ///
    /// Refuses in this order:
    /// 1. The request is cancelled (not found).
    /// 2. The reviewer isn't eligible, or the delegation isn't active.
    /// 3. The reviewer has already reviewed, or is a delegate for a member who already has a review.
    /// 4. The request is no longer pending.
    /// 5. An approval counts only for stages that aren't open yet.
    /// 6. The request is superseded, and an approval doesn't give the superseding request's number in `newer`.
    /// 7. A policy requires approvals to be confirmed, and the reviewer didn't confirm this one.
    pub fn review_with_options(
        mut self,
        facts: &Facts,
        reviewer: impl Into<Approval>,
        verdict: Verdict,
        comment: &str,
        newer: Option<u64>,
        confirmation: Option<Confirmation>,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        let reviewer: Approval = reviewer.into();
        let (by, on_behalf_of, roster) = (reviewer.by, reviewer.on_behalf_of(), &facts.roster);
        // The roster can be slightly stale, but the end of a delegation must take effect at once.
        let is_delegation_active = |of| {
            let delegation = roster.delegation_of(of).filter(|delegation| delegation.to == by);
            delegation.is_some_and(|delegation| delegation.is_active_at(facts.settings.timezone, now))
        };
        let is_authorized = on_behalf_of.is_none_or(is_delegation_active);
        if !is_authorized || self.eligibility(reviewer, roster).is_err() {
            return Err(Refusal::NotEligible);
        }
        if !self.is_undecided(reviewer) || self.reviews.iter().any(|review| review.by == by) {
            return Err(Refusal::AlreadyReviewed);
        }
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }
        if verdict == Verdict::Approve {
            self.check_turn(reviewer, roster)?;
        }
        if let Some((id, by)) = self.superseded_by.filter(|(_, by)| verdict == Verdict::Approve && newer != Some(*by)) {
            return Err(Refusal::Superseded { by, id });
        }
        let must_confirm = verdict == Verdict::Approve && self.requires_step_up();
        let confirmed = must_confirm.then(|| Confirmation::require(confirmation, now)).transpose()?;
        let comment = comment.trim().to_owned();
        self.reviews.push(Review {
            by,
            on_behalf_of,
            verdict,
            comment: comment.clone(),
            at: now,
            confirmed,
            via: None,
        });
        let actor = Actor::member(by);
        let on_behalf_of = on_behalf_of.map(|id| MemberRef { id, name: roster.member_name(id).to_owned() });
        let reviewed = Happening::RequestReviewed { verdict, comment, on_behalf_of, confirmed, via: None };
        if verdict == Verdict::Reject {
            self.state = State::Rejected { at: now, by };
            return Ok(Outcome::new(self, actor, now, reviewed).and(actor, now, Happening::RequestRejected));
        }
        let outcome = Outcome::new(self, actor, now, reviewed);
        Ok(match outcome.request.clone().approve_if_quorum_holds(facts, now) {
            Some(next) => outcome.then(next),
            None => outcome,
        })
    }

    /// Retracts the member's approval of a pending request. It stays in the timeline, and the member can review again.
    pub fn retract(mut self, by: MemberId, now: Timestamp) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        let own = |review: &Review| review.by == by && review.verdict == Verdict::Approve;
        if !self.reviews.iter().any(own) {
            return Err(Refusal::NothingToRetract);
        }
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }
        self.reviews.retain(|review| !own(review));
        Ok(Outcome::new(self, Actor::member(by), now, Happening::ReviewRetracted))
    }

    /// Approves a pending request if its quorums hold under the current roster, for example after a membership change
    /// made an earlier approval count. Returns `None` if nothing changes. Skips a superseded request, which only a
    /// reviewer who acknowledges the newer one can approve.
    pub fn reconsider(self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        if self.superseded_by.is_some() { None } else { self.approve_if_quorum_holds(facts, now) }
    }

    fn approve_if_quorum_holds(mut self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        if self.state_at(now) != StateName::Pending || !self.quorum_holds(&facts.roster) {
            return None;
        }
        let basis = if self.enforced().next().is_some() { Basis::Quorum } else { Basis::NoPolicy };
        self.state = approved_state(basis, &self.options, facts, now);
        // The last approver has confirmed that they want this request despite the newer one.
        self.ran_since = None;
        let happening = Happening::RequestApproved { basis };
        Some(Outcome::new(self, Actor::System, now, happening))
    }
}
