//! Cancelling a change of policies that can no longer be applied (docs/reference/rules.md, section 12).

use super::{Outcome, Request, State};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::organization::action::Action;

impl Request {
    /// Cancels an open change of policies, because something that `by` did has made it impossible. If that was no member,
    /// the state names the requester.
    pub fn cancel_as_impossible(mut self, reason: &str, by: Actor, now: Timestamp) -> Option<Outcome> {
        if self.action != Action::EnvironmentPolicyUpdate || !self.state_at(now).is_open() {
            return None;
        }
        self.state = State::Cancelled { at: now, by: by.member_id().unwrap_or(self.requester) };
        let comment = t!(requests.impossible_change_comment, reason);
        Some(Outcome::new(self, by, now, EventDetail::RequestCancelled { comment }))
    }
}
