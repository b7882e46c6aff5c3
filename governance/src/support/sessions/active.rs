//! Finds active break-glass sessions and checks what they cover.
//!
//! If the server's clock jumps back, the time of the newest audit event counts instead. For example, a session ends at
//! 14:00, and at 14:05 the clock jumps back to 13:55. If an event was recorded after 14:00, the session stays ended.
//! Otherwise it can last longer by the jump.

use super::Session;
use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, MemberId};
use crate::organization::action::Action;
use crate::organization::actor::Actor;
use crate::organization::people::{Permission, Roster};
use crate::organization::resources::{Resources, Target};

/// An organization's break-glass sessions whose end isn't recorded yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sessions {
    sessions: Vec<Session>,
    latest_event_at: Option<Timestamp>,
}

impl Sessions {
    /// `latest_event_at` is the latest timestamp of any of the organization's events since the newest session started.
    pub fn new(sessions: impl IntoIterator<Item = Session>, latest_event_at: Option<Timestamp>) -> Self {
        Self { sessions: sessions.into_iter().collect(), latest_event_at }
    }

    /// Returns the time to evaluate sessions at: `now`, but never earlier than the latest recorded event.
    ///
    /// So a clock that jumps back can't revive a session once any event was recorded after its end. A jump back before
    /// the end extends the session by at most the size of the jump. A clock that was ahead ends sessions early, which
    /// fails safe: approvals are required.
    pub fn effective_now(&self, now: Timestamp) -> Timestamp {
        self.latest_event_at.map_or(now, |latest| latest.max(now))
    }

    /// Returns the sessions that are active now.
    pub fn active(&self, now: Timestamp) -> impl Iterator<Item = &Session> {
        let at = self.effective_now(now);
        self.sessions.iter().filter(move |session| session.is_active(at))
    }

    /// Returns the sessions that have ended, although their end isn't recorded yet.
    pub fn ended(&self, now: Timestamp) -> impl Iterator<Item = &Session> {
        let at = self.effective_now(now);
        self.sessions.iter().filter(move |session| session.has_ended(at))
    }

    /// Returns the member's active session.
    pub fn for_holder(&self, holder: MemberId, now: Timestamp) -> Option<&Session> {
        self.active(now).find(|session| session.holder == holder)
    }

    /// Returns the session if it's active and its holder currently has permission to start break-glass.
    pub fn find_usable(&self, id: BreakGlassSessionId, roster: &Roster, now: Timestamp) -> Option<&Session> {
        self.active(now).find(|session| session.id == id && is_holder_authorized(session, roster))
    }

    /// Returns the session that covers this actor's action at all of these targets.
    pub fn covering(
        &self,
        by: &Actor,
        action: Action,
        targets: &[Target],
        resources: &Resources,
        roster: &Roster,
        now: Timestamp,
    ) -> Option<&Session> {
        let Actor::Member { id, token } = by else { return None };
        let covers_token = |session: &Session| token.is_none_or(|token| session.grant.tokens.contains(&token));
        self.active(now).find(|session| {
            session.holder == *id
                && covers_token(session)
                && is_holder_authorized(session, roster)
                && session.grant.covers(action, targets, resources)
        })
    }
}

/// Returns whether the holder is still an active member who can start break-glass. If not, the session bypasses
/// nothing, and [`Session::revoke_if_holder_lost_access`] ends it.
pub fn is_holder_authorized(session: &Session, roster: &Roster) -> bool {
    roster.has_permission(session.holder, Permission::BreakGlassInitiate)
}
