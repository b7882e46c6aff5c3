//! Request deadlines (docs/reference/rules.md, section 7). A request counts as expired from its deadline on, even if no
//! background job has recorded the expiry yet.

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;

impl Request {
    /// Returns the state at `now`, which is expired once the deadline is reached.
    pub fn state_at(&self, now: Timestamp) -> StateName {
        self.state.name_at(now)
    }

    /// Records the expiry, or returns `None` before the deadline. Dates the state at the deadline, the event at `now`.
    pub fn expire(mut self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        let deadline = self.state.deadline().filter(|deadline| now >= *deadline)?;
        let approved = self.state.name() == StateName::Approved;
        // A break-glass approval can also expire while its session is still active.
        let session_over = approved && self.session.is_some() && self.active_bypass_session(facts, deadline).is_none();
        self.state = State::Expired { at: deadline, approved, refused: false };
        Some(Outcome::new(self, Actor::System, now, EventDetail::RequestExpired { approved, session_over }))
    }
}
