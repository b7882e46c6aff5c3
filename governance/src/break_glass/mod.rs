//! Break-glass: time-limited, highly visible sessions that bypass approvals and freezes (docs/reference/rules.md,
//! section 9).
//!
//! A session is requested like any protected action (`break_glass.initiate`), so it can require approval. Its clock
//! starts when it becomes active. It covers only the listed actions and resources, for requests that its holder opens
//! directly or with a listed token. It ends permanently when it expires, when it's revoked, or when its holder is no
//! longer allowed to hold it ([`is_holder_authorized`]). Someone else must review every ended session.
//!
//! INVARIANT: expiry depends only on the time ([`Sessions::effective_now`]), never on a worker having recorded it.

mod addition;
mod end;
mod limits;
mod recorded;
mod review;
mod start;

pub use crate::support::sessions::{
    Grant, Limits, OwedReview, ReviewUrgency, Session, SessionEnd, SessionHistory, Sessions, is_holder_authorized,
};
pub use review::{FollowUp, SessionReviewReport};
pub use start::NewSession;

use crate::Timestamp;
use crate::event::{Actor, Event, EventDetail};
use crate::ids::MemberId;

/// Returns the member that an event concerns: the holder for a session's end or review, or a follow-up's owner.
const fn affected_member(session: &Session, detail: &EventDetail) -> Option<MemberId> {
    match detail {
        EventDetail::BreakGlassRevoked { .. }
        | EventDetail::BreakGlassExpired { .. }
        | EventDetail::BreakGlassReviewed { .. } => Some(session.holder),
        EventDetail::FollowUpAsked { owner, .. } | EventDetail::FollowUpOverdue { owner, .. } => Some(owner.id),
        _ => None,
    }
}

/// A session's new state, with the events that led to it.
///
/// INVARIANT: there is at least one event, so every change is audited.
#[derive(Clone, Debug, PartialEq)]
pub struct SessionTransition {
    pub session: Session,
    events: Vec<Event>,
}

impl SessionTransition {
    fn new(session: Session, holder: &str, actor: Actor, at: Timestamp, detail: EventDetail) -> Self {
        Self { session, events: Vec::new() }.with_event(holder, actor, at, detail)
    }

    fn with_event(mut self, holder: &str, actor: Actor, at: Timestamp, detail: EventDetail) -> Self {
        self.events.push(Event {
            at,
            actor,
            request: None,
            session: Some(self.session.id),
            target: None,
            subject: Session::subject(holder),
            concerns: affected_member(&self.session, &detail),
            detail,
        });
        self
    }

    /// Returns the events in chronological order.
    pub fn events(&self) -> &[Event] {
        &self.events
    }
}
