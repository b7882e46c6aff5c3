//! Holds the approvals from before a [restore](crate::delivery::restore) until a person confirms them.

use super::{Outcome, Request, State};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::Permission;
use crate::refusal::Refusal;

impl Request {
    /// Whether the request is approved, and rests on something from before the last restore. A restore ends all
    /// break-glass sessions, so a request under one was let through since.
    pub fn is_held_by_restore(&self, facts: &Facts) -> bool {
        let (State::Approved { at, .. }, Some(restore)) = (&self.state, facts.resources.restore()) else {
            return false;
        };
        let is_earlier = *at <= restore.at || self.reviews.iter().any(|review| review.at <= restore.at);
        is_earlier && self.session.is_none() && !restore.confirmed.contains(&self.number)
    }

    /// Checks that a member can confirm the request. Confirming can renew an approval that was used, so a requester can
    /// do it only if no one had to approve.
    pub fn check_can_confirm(&self, by: MemberId, facts: &Facts) -> Result<(), Refusal> {
        let roster = &facts.roster;
        if !roster.has_permission(by, Permission::RequestsManage) {
            return Err(Refusal::MayNot(Permission::RequestsManage));
        }
        let makers = roster.unconfirmed_secret(self.secret).into_iter().flat_map(|secret| secret.makers());
        let mut requesters = self.barred_requesters(roster).iter().chain(makers);
        let is_requester = requesters.any(|member| roster.is_one_person(member, by));
        let needed_others = self.reviews.iter().any(|review| review.by != by);
        if is_requester && needed_others { Err(Refusal::NotEligible) } else { Ok(()) }
    }

    /// Records that a member lets a held request run. The caller adds it to the restore's confirmed requests.
    pub fn confirm_after_restore(self, by: MemberId, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        self.check_can_confirm(by, facts)?;
        Ok(Outcome::new(self, Actor::member(by), now, EventDetail::RequestResumed))
    }
}
