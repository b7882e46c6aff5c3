//! Approving, rejecting and retracting an approval (docs/reference/rules.md, section 7).
//!
//! # Order of checks
//!
//! The first check that fails is the answer.
//!
//! 1. The request exists in the organization, and wasn't cancelled. Otherwise 404 `request not found`.
//! 2. A policy that applies lets the member approve, in their own name or as a delegate. Otherwise 403
//!    `you are not an eligible approver for this request`.
//! 3. The member hasn't reviewed it. For a delegate, no one has decided for the absent member either. Otherwise 409
//!    `already reviewed`.
//! 4. The request is still pending. Otherwise 409 with its state.
//! 5. The member isn't one person with a requester or an earlier reviewer, through something unconfirmed. Otherwise 403
//!    `same-person`.
//! 6. To approve: a policy that lets the member approve is in an open stage, or has none. Otherwise 409
//!    `not-your-turn`.
//! 7. To approve: no newer request supersedes it, or the member confirms the older one. Otherwise 409 with the newer
//!    request.
//! 8. To approve, if a policy has `requireStepUp`: the member has confirmed who they are. Otherwise 403
//!    `step-up-required`.

use super::open::approved_state;
use super::{Basis, Outcome, Request, Review, State, StateName, Verdict};
use crate::Timestamp;
use crate::event::{Actor, EventDetail, MemberRef};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::factor::{Confirmation, Factor};
use crate::organization::people::Roster;
use crate::policy::Approval;
use crate::refusal::Refusal;

/// The input to [`Request::review`].
#[derive(Clone, Copy, Debug)]
pub struct ReviewInput<'a> {
    /// The member who submits the review, and the one for whom it counts. They differ only for a delegate.
    pub reviewer: Approval,
    pub verdict: Verdict,
    pub comment: &'a str,
    /// The number of the newer request that supersedes this one, if the reviewer approves this one anyway.
    pub despite_newer: Option<u64>,
    /// The reviewer's last use of a passkey or a code.
    pub confirmation: Option<Confirmation>,
}

impl<'a> ReviewInput<'a> {
    pub fn new(reviewer: impl Into<Approval>, verdict: Verdict) -> Self {
        Self { reviewer: reviewer.into(), verdict, comment: "", despite_newer: None, confirmation: None }
    }

    #[must_use]
    pub const fn with_comment(self, comment: &'a str) -> Self {
        Self { comment, ..self }
    }

    #[must_use]
    pub const fn despite_newer(self, number: Option<u64>) -> Self {
        Self { despite_newer: number, ..self }
    }

    #[must_use]
    pub const fn with_confirmation(self, confirmation: Option<Confirmation>) -> Self {
        Self { confirmation, ..self }
    }
}

impl Request {
    /// Records a review that a member submits in person, for themselves or as a delegate. One rejection rejects the
    /// request. An approval that completes every quorum approves it.
    pub fn review(self, input: ReviewInput<'_>, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        let confirmed = self.check_review(&input, facts, now)?;
        Ok(self.record_review(&input, confirmed, facts, now))
    }

    /// Whether the member can review the request now, in their own name or as a delegate.
    pub fn awaits_review_by(&self, member: MemberId, facts: &Facts, now: Timestamp) -> bool {
        let can_review = |reviewer: Approval| {
            self.check_can_review(reviewer, facts, now).is_ok() && self.check_turn(reviewer, &facts.roster).is_ok()
        };
        self.review_options(member, &facts.roster).into_iter().any(can_review)
    }

    /// Returns the confirmation that the review needs, if any.
    pub(crate) fn check_review(
        &self,
        input: &ReviewInput<'_>,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<Option<Factor>, Refusal> {
        // Clients rely on the order of these refusals.
        self.check_can_review(input.reviewer, facts, now)?;
        if input.verdict == Verdict::Reject {
            return Ok(None);
        }
        self.check_turn(input.reviewer, &facts.roster)?;
        self.check_not_superseded(input.despite_newer)?;
        self.requires_step_up().then(|| Confirmation::require(input.confirmation, now)).transpose()
    }

    /// Adds a review that has passed [`Self::check_review`].
    pub(crate) fn record_review(
        mut self,
        input: &ReviewInput<'_>,
        confirmed: Option<Factor>,
        facts: &Facts,
        now: Timestamp,
    ) -> Outcome {
        let by = input.reviewer.by;
        let review = Review {
            by,
            on_behalf_of: input.reviewer.on_behalf_of(),
            verdict: input.verdict,
            comment: input.comment.trim().to_owned(),
            at: now,
            confirmed,
            via: None,
        };
        let reviewed = review.to_event(&facts.roster);
        self.reviews.push(review);

        let actor = Actor::member(by);
        match input.verdict {
            Verdict::Reject => {
                self.state = State::Rejected { at: now, by };
                Outcome::new(self, actor, now, reviewed).and(actor, now, EventDetail::RequestRejected)
            }
            Verdict::Approve => {
                Outcome::new(self, actor, now, reviewed).then_try(|request| request.approve_if_quorum_holds(facts, now))
            }
        }
    }

    fn check_can_review(&self, reviewer: Approval, facts: &Facts, now: Timestamp) -> Result<(), Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        if lacks_delegation(reviewer, facts, now) || self.eligibility(reviewer, &facts.roster).is_err() {
            return Err(Refusal::NotEligible);
        }
        // A delegate has one review, too, however many members they stand in for.
        let has_submitted_one = self.reviews.iter().any(|review| review.by == reviewer.by);
        if has_submitted_one || !self.is_undecided(reviewer) {
            return Err(Refusal::AlreadyReviewed);
        }
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }
        self.check_second_person(reviewer, &facts.roster)
    }

    /// An approval of a superseded request must name the newer one, which shows that the reviewer has seen it.
    fn check_not_superseded(&self, despite_newer: Option<u64>) -> Result<(), Refusal> {
        match self.superseded_by {
            Some((id, number)) if despite_newer != Some(number) => Err(Refusal::Superseded { by: number, id }),
            _ => Ok(()),
        }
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
        Ok(Outcome::new(self, Actor::member(by), now, EventDetail::ReviewRetracted))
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
        // `ran_since` names a newer request that has run. It supersedes this one, so the last approver has confirmed that
        // they want this one anyway.
        self.ran_since = None;
        let detail = EventDetail::RequestApproved { basis };
        Some(Outcome::new(self, Actor::System, now, detail))
    }
}

impl Review {
    fn to_event(&self, roster: &Roster) -> EventDetail {
        EventDetail::RequestReviewed {
            verdict: self.verdict,
            comment: self.comment.clone(),
            on_behalf_of: self.on_behalf_of.map(|id| MemberRef { id, name: roster.member_name(id).to_owned() }),
            confirmed: self.confirmed,
            via: self.via,
        }
    }
}

/// The roster can be slightly stale, but the end of a delegation must take effect at once.
fn lacks_delegation(reviewer: Approval, facts: &Facts, now: Timestamp) -> bool {
    let Some(absent) = reviewer.on_behalf_of() else { return false };
    let Some(delegation) = facts.roster.delegation_of(absent) else { return true };
    delegation.to != reviewer.by || !delegation.is_active_at(facts.settings.timezone, now)
}
