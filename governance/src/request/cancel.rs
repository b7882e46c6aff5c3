//! Cancelling a request (docs/rules.md, section 7).

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, Happening};
use crate::facts::Facts;
use crate::refusal::Refusal;

impl Request {
    /// Cancels a pending or approved request. Only the requester and members with `requests.manage` can cancel.
    pub fn cancel(mut self, facts: &Facts, by: Actor, comment: &str, now: Timestamp) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        // The system actor never cancels a request.
        let member = by.member_id().ok_or(Refusal::RequestNotFound)?;
        self.check_can_manage(member, facts)?;
        if !matches!(state, StateName::Pending | StateName::Approved) {
            return Err(Refusal::Closed(state));
        }
        self.state = State::Cancelled { at: now, by: member };
        let happening = Happening::RequestCancelled { comment: comment.trim().to_owned() };
        Ok(Outcome::new(self, by, now, happening))
    }
}
