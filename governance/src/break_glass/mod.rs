//! Break-glass: time-limited, highly visible sessions that bypass approvals and freezes (docs/rules.md, section 9).
//!
//! A session is requested like any protected action (`break_glass.initiate`), so it can require approval. Its clock
//! starts when it becomes active. It covers only the listed actions and places, for requests that its holder opens
//! directly or with a listed token. It ends permanently when it expires, when it's revoked, or when its holder is no
//! longer allowed to hold it ([`may_hold`]). Someone else must review every ended session.
//!
//! INVARIANT: expiry depends only on the time ([`Sessions::instant`]), never on a worker having recorded it.

mod end;
mod limits;
mod review;
mod start;

pub use crate::sessions::{End, Grant, Limits, Owed, Past, Session, Sessions, Standing, may_hold};
pub use review::{Account, FollowUp};
pub use start::NewSession;

use crate::Timestamp;
use crate::event::{Actor, Event, Happening};
use crate::ids::MemberId;

/// Returns the member that a session event is personally about.
const fn concerned(session: &Session, happening: &Happening) -> Option<MemberId> {
    match happening {
        Happening::BreakGlassRevoked { .. }
        | Happening::BreakGlassExpired { .. }
        | Happening::BreakGlassReviewed { .. } => Some(session.holder),
        Happening::FollowUpAsked { owner, .. } | Happening::FollowUpOverdue { owner, .. } => Some(owner.id),
        _ => None,
    }
}

/// A session's new state, with the events that led to it.
///
/// INVARIANT: there is at least one event, so every change is audited.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    pub session: Session,
    events: Vec<Event>,
}

impl Step {
    fn new(session: Session, holder: &str, actor: Actor, at: Timestamp, happening: Happening) -> Self {
        Self { session, events: Vec::new() }.and(holder, actor, at, happening)
    }

    fn and(mut self, holder: &str, actor: Actor, at: Timestamp, happening: Happening) -> Self {
        self.events.push(Event {
            at,
            actor,
            request: None,
            session: Some(self.session.id),
            target: None,
            subject: Session::subject(holder),
            concerns: concerned(&self.session, &happening),
            happening,
        });
        self
    }

    /// Returns the events in chronological order.
    pub fn events(&self) -> &[Event] {
        &self.events
    }
}
