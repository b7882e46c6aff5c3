//! Ending a break-glass session by revocation or expiry.

use super::{End, Session, Step, may_hold};
use crate::Timestamp;
use crate::event::{Actor, Happening};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::people::{Permission, Roster};
use crate::refusal::Refusal;

impl End {
    fn at(at: Timestamp, revoked: Option<(MemberId, String)>, facts: &Facts) -> Self {
        Self { at, revoked, review_due: at + facts.settings.break_glass.review_due }
    }
}

impl Session {
    /// Checks that a member can end the session early: the holder can, as can anyone with `break_glass.revoke`. `at`
    /// must come from [`super::Sessions::instant`]. Fails with [`Refusal::SessionOver`] if the session has already
    /// ended.
    pub fn revocable(&self, by: MemberId, roster: &Roster, at: Timestamp) -> Result<(), Refusal> {
        let own = by == self.holder && roster.active(by).is_some();
        if !own && !roster.may(by, Permission::BreakGlassRevoke) {
            return Err(Refusal::MayNot(Permission::BreakGlassRevoke));
        }
        if self.over(at) { Err(Refusal::SessionOver) } else { Ok(()) }
    }

    /// Ends the session early, if [`Session::check_can_revoke`] allows it.
    pub fn revoke(mut self, by: MemberId, because: &str, facts: &Facts, at: Timestamp) -> Result<Step, Refusal> {
        self.revocable(by, &facts.roster, at)?;
        let because = because.trim().to_owned();
        self.end = Some(End::at(at, Some((by, because.clone())), facts));
        let happening = Happening::BreakGlassRevoked { because, seconds: self.length().num_seconds() };
        let holder = facts.roster.member_name(self.holder).to_owned();
        Ok(Step::new(self, &holder, Actor::member(by), at, happening))
    }

    /// Ends the session if its holder was deactivated or lost the permission ([`may_hold`]), so that it doesn't resume
    /// when their access is restored. `by` is the actor who made that change. Returns `None` if the holder still
    /// qualifies or the session has already ended.
    pub fn lose_holder(mut self, by: Actor, facts: &Facts, at: Timestamp) -> Option<Step> {
        let roster = &facts.roster;
        if self.over(at) || may_hold(&self, roster) {
            return None;
        }
        let holder = roster.member_name(self.holder).to_owned();
        // Erasure matches this exact text in stored events, so it must stay hard-coded.
        let because = match roster.active(self.holder) {
            None => format!("{holder} was deactivated"),
            Some(_) => format!("{holder} lost the permission {}", Permission::BreakGlassInitiate.key()),
        };
        self.end = Some(End::at(at, by.member_id().map(|by| (by, because.clone())), facts));
        let happening = Happening::BreakGlassRevoked { because, seconds: self.length().num_seconds() };
        Some(Step::new(self, &holder, by, at, happening))
    }

    /// Records the session's expiry. The end time is `ends_at`, even if this is called later. Returns `None` if the
    /// session hasn't expired or its end is already recorded.
    pub fn expire(mut self, facts: &Facts, at: Timestamp) -> Option<Step> {
        if self.end.is_some() || at < self.ends_at {
            return None;
        }
        self.end = Some(End::at(self.ends_at, None, facts));
        let happening = Happening::BreakGlassExpired { seconds: self.length().num_seconds() };
        let holder = facts.roster.member_name(self.holder).to_owned();
        Some(Step::new(self, &holder, Actor::System, at, happening))
    }
}
