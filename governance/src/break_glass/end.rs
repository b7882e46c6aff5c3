//! Ending a break-glass session by revocation or expiry.

use super::{Session, SessionEnd, SessionTransition, is_holder_authorized};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::{Permission, Roster};
use crate::refusal::Refusal;

impl SessionEnd {
    fn new(at: Timestamp, revoked: Option<(MemberId, String)>, facts: &Facts) -> Self {
        Self { at, revoked, review_due: at + facts.settings.break_glass.review_due }
    }
}

impl Session {
    /// Checks that a member can end the session early: the holder can, as can anyone with `break_glass.revoke`. `at`
    /// must come from [`super::Sessions::effective_now`]. Fails with [`Refusal::SessionOver`] if the session has already
    /// ended.
    pub fn check_can_revoke(&self, by: MemberId, roster: &Roster, at: Timestamp) -> Result<(), Refusal> {
        let is_holder = by == self.holder && roster.active(by).is_some();
        if !is_holder && !roster.has_permission(by, Permission::BreakGlassRevoke) {
            return Err(Refusal::MayNot(Permission::BreakGlassRevoke));
        }
        if self.has_ended(at) { Err(Refusal::SessionOver) } else { Ok(()) }
    }

    /// Ends the session early, if [`Session::check_can_revoke`] allows it.
    pub fn revoke(
        mut self,
        by: MemberId,
        because: &str,
        facts: &Facts,
        at: Timestamp,
    ) -> Result<SessionTransition, Refusal> {
        self.check_can_revoke(by, &facts.roster, at)?;
        let because = because.trim().to_owned();
        self.end = Some(SessionEnd::new(at, Some((by, because.clone())), facts));
        let detail = EventDetail::BreakGlassRevoked { because, seconds: self.length().num_seconds() };
        let holder = facts.roster.member_name(self.holder).to_owned();
        Ok(SessionTransition::new(self, &holder, Actor::member(by), at, detail))
    }

    /// Ends the session if its holder was deactivated or lost the permission ([`is_holder_authorized`]), so that it
    /// doesn't resume when their access is restored. `by` is the actor who made that change. Returns `None` if the
    /// holder still qualifies or the session has already ended.
    pub fn revoke_if_holder_lost_access(
        mut self,
        by: Actor,
        facts: &Facts,
        at: Timestamp,
    ) -> Option<SessionTransition> {
        let roster = &facts.roster;
        if self.has_ended(at) || is_holder_authorized(&self, roster) {
            return None;
        }
        let holder = roster.member_name(self.holder).to_owned();
        // Erasing a member's name searches stored events for this exact text, so the text must stay hard-coded.
        let because = match roster.active(self.holder) {
            None => format!("{holder} was deactivated"),
            Some(_) => format!("{holder} lost the permission {}", Permission::BreakGlassInitiate.key()),
        };
        self.end = Some(SessionEnd::new(at, by.member_id().map(|by| (by, because.clone())), facts));
        let detail = EventDetail::BreakGlassRevoked { because, seconds: self.length().num_seconds() };
        Some(SessionTransition::new(self, &holder, by, at, detail))
    }

    /// Ends a session from before a restore at `restored_at`, because someone might have ended it after the backup.
    /// Returns `None` for any other session.
    pub fn end_after_restore(
        mut self,
        restored_at: Timestamp,
        facts: &Facts,
        at: Timestamp,
    ) -> Option<SessionTransition> {
        if self.has_ended(at) || self.started_at > restored_at {
            return None;
        }
        self.end = Some(SessionEnd::new(at, None, facts));
        let because = t!(events.ended_by_restore).to_owned();
        let detail = EventDetail::BreakGlassRevoked { because, seconds: self.length().num_seconds() };
        let holder = facts.roster.member_name(self.holder).to_owned();
        Some(SessionTransition::new(self, &holder, Actor::System, at, detail))
    }

    /// Records the session's expiry. The end time is `ends_at`, even if this is called later. Returns `None` if the
    /// session hasn't expired or its end is already recorded.
    pub fn expire(mut self, facts: &Facts, at: Timestamp) -> Option<SessionTransition> {
        if self.end.is_some() || at < self.ends_at {
            return None;
        }
        self.end = Some(SessionEnd::new(self.ends_at, None, facts));
        let detail = EventDetail::BreakGlassExpired { seconds: self.length().num_seconds() };
        let holder = facts.roster.member_name(self.holder).to_owned();
        Some(SessionTransition::new(self, &holder, Actor::System, at, detail))
    }
}
