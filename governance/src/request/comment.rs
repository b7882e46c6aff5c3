//! Comments and change requests, which don't decide a request.

use super::{Outcome, Request, StateName};
use crate::Timestamp;
use crate::event::{Actor, Happening};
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

    /// Adds a comment marked as a change request. Its author must be able to approve, at least as a delegate. The
    /// request stays pending, and the author can still approve or reject it. The caller must check that the text isn't
    /// empty.
    ///
    /// Refuses in this order: the request is cancelled (not found), the member isn't eligible, the request is no longer
    /// pending.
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
        let commented = Happening::RequestCommented { comment: comment.trim().to_owned(), changes_requested };
        Outcome::new(self, Actor::member(by), now, commented)
    }
}
