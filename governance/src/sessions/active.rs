//! Finds active break-glass sessions and checks what they cover.

use super::Session;
use crate::Timestamp;
use crate::action::Action;
use crate::actor::Actor;
use crate::ids::{BreakGlassSessionId, MemberId};
use crate::people::{Permission, Roster};
use crate::resources::{Directory, Target};

/// An organization's break-glass sessions whose end isn't recorded yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sessions {
    sessions: Vec<Session>,
    seen: Option<Timestamp>,
}

impl Sessions {
    /// `latest_event_at` is the latest timestamp of any of the organization's events since the newest session started.
    pub fn new(sessions: impl IntoIterator<Item = Session>, seen: Option<Timestamp>) -> Self {
        Self { sessions: sessions.into_iter().collect(), seen }
    }

    /// Returns the time to evaluate sessions at: `now`, but never earlier than the latest recorded event.
    ///
    /// So a clock that jumps back can't revive a session once any event was recorded after its end. A jump back before
    /// the end extends the session by at most the size of the jump. A clock that was ahead ends sessions early, which
    /// fails safe: approvals are required.
    pub fn instant(&self, now: Timestamp) -> Timestamp {
        self.seen.map_or(now, |seen| seen.max(now))
    }

    /// Returns the sessions that are active now.
    pub fn active(&self, now: Timestamp) -> impl Iterator<Item = &Session> {
        let at = self.instant(now);
        self.sessions.iter().filter(move |session| session.active(at))
    }

    /// Returns the sessions that have ended, although their end isn't recorded yet.
    pub fn over(&self, now: Timestamp) -> impl Iterator<Item = &Session> {
        let at = self.instant(now);
        self.sessions.iter().filter(move |session| session.over(at))
    }

    /// Returns the member's active session.
    pub fn of(&self, holder: MemberId, now: Timestamp) -> Option<&Session> {
        self.active(now).find(|session| session.holder == holder)
    }

    /// Returns the session if it's active and its holder still has permission to start break-glass. As everywhere, the
    /// current permissions count.
    pub fn in_force(&self, id: BreakGlassSessionId, roster: &Roster, now: Timestamp) -> Option<&Session> {
        self.active(now).find(|session| session.id == id && may_hold(session, roster))
    }

    /// Returns the session that covers this actor's action at all of these targets.
    pub fn covering(
        &self,
        by: &Actor,
        action: Action,
        targets: &[Target],
        directory: &Directory,
        roster: &Roster,
        now: Timestamp,
    ) -> Option<&Session> {
        let Actor::Member { id, token } = by else { return None };
        let named = |session: &Session| token.is_none_or(|token| session.grant.tokens.contains(&token));
        self.active(now).find(|session| {
            session.holder == *id
                && named(session)
                && may_hold(session, roster)
                && session.grant.covers(action, targets, directory)
        })
    }
}

/// Returns whether the holder is still an active member who can start break-glass. If not, the session bypasses
/// nothing, and the change that caused this ends it ([`Session::lose_holder`]).
pub fn may_hold(session: &Session, roster: &Roster) -> bool {
    roster.may(session.holder, Permission::BreakGlassInitiate)
}
