//! Comments, including those that ask the requester for changes. They don't decide a request.

use super::{Outcome, Request, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::refusal::Refusal;

impl Request {
    /// Adds a comment to the timeline, in any state except cancelled. The caller must check that the text isn't empty.
    pub fn comment(self, by: MemberId, comment: &str, now: Timestamp) -> Result<Outcome, Refusal> {
        if self.state.name() == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        Ok(self.record_comment(by, comment, false, now))
    }

    /// Adds a comment that asks for changes. Its author must be able to approve, at least as a delegate, and can still
    /// approve or reject the request, which stays pending. The caller must check that the text isn't empty.
    ///
    /// Refuses in this order: the request is cancelled (not found), the member isn't eligible, it's no longer pending.
    pub fn request_changes(
        self,
        facts: &Facts,
        by: MemberId,
        comment: &str,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        if self.review_options(by, &facts.roster).is_empty() {
            return Err(Refusal::NotEligible);
        }
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }
        Ok(self.record_comment(by, comment, true, now))
    }

    fn record_comment(self, by: MemberId, comment: &str, changes_requested: bool, now: Timestamp) -> Outcome {
        let commented = EventDetail::RequestCommented { comment: comment.trim().to_owned(), changes_requested };
        Outcome::new(self, Actor::member(by), now, commented)
    }
}
