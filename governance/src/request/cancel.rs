//! Cancelling a request (docs/rules.md, section 7).

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, Happening};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::policy::Approval;
use crate::refusal::Refusal;

impl Request {
    /// Cancels a pending or approved request. The requester and members with `requests.manage` can cancel, and during
    /// a cool-off everyone who can approve it, in person.
    pub fn cancel(mut self, facts: &Facts, by: Actor, comment: &str, now: Timestamp) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        // The system actor never cancels a request.
        let member = by.member_id().ok_or(Refusal::RequestNotFound)?;
        if by.token_id().is_some() || !self.can_stop_in_cool_off(member, facts, now) {
            self.check_can_manage(member, facts)?;
        }
        if !matches!(state, StateName::Pending | StateName::Approved) {
            return Err(Refusal::Closed(state));
        }
        self.state = State::Cancelled { at: now, by: member };
        let happening = Happening::RequestCancelled { comment: comment.trim().to_owned() };
        Ok(Outcome::new(self, by, now, happening))
    }

    /// Whether the request is in its cool-off, and the member is one of its approvers.
    pub fn can_stop_in_cool_off(&self, member: MemberId, facts: &Facts, now: Timestamp) -> bool {
        let is_cooling =
            self.state_at(now) == StateName::Approved && self.session.is_none() && self.cool_off(now).is_some();
        is_cooling
            && Approval::available_to(member, &facts.roster).any(|name| self.eligibility(name, &facts.roster).is_ok())
    }
}
