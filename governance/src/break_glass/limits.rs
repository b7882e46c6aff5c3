//! Checks an organization's break-glass limits before a session starts.

use super::{Limits, OwedReview, SessionHistory, Sessions};
use crate::Timestamp;
use crate::ids::MemberId;
use crate::organization::factor::Confirmation;
use crate::refusal::Refusal;
use chrono::TimeDelta;

impl Limits {
    /// Checks that the limits allow a member to start a session now.
    ///
    /// Fails with [`Refusal::SessionActive`] if they have an active session, [`Refusal::SessionPause`] if their last
    /// one ended too recently, and [`Refusal::ReviewsOwed`] if an overdue review blocks them.
    pub fn check(
        &self,
        holder: MemberId,
        sessions: &Sessions,
        past: &SessionHistory,
        now: Timestamp,
    ) -> Result<(), Refusal> {
        let at = sessions.effective_now(now);
        if let Some(active) = sessions.for_holder(holder, now) {
            return Err(Refusal::SessionActive(active.ends_at - at));
        }
        if let Some(remaining) = past
            .last_end
            .filter(|end| *end <= at)
            .map(|end| end + self.pause - at)
            .filter(|remaining| *remaining > TimeDelta::zero())
        {
            return Err(Refusal::SessionPause(remaining));
        }
        self.check_reviews(past, at)
    }

    /// Fails with [`Refusal::ReviewsOwed`] if an overdue review blocks a new session, or an addition to one.
    pub fn check_reviews(&self, past: &SessionHistory, at: Timestamp) -> Result<(), Refusal> {
        let overdue: Vec<OwedReview> = past.owed.iter().filter(|owed| owed.is_overdue(at)).cloned().collect();
        if self.review_blocks && !overdue.is_empty() {
            return Err(Refusal::ReviewsOwed(overdue));
        }
        Ok(())
    }

    /// Fails with [`Refusal::StepUpRequired`] if the limits require step-up and there is no valid confirmation.
    pub fn check_step_up(&self, confirmation: Option<Confirmation>, now: Timestamp) -> Result<(), Refusal> {
        if self.require_step_up { Confirmation::require(confirmation, now).map(drop) } else { Ok(()) }
    }
}
