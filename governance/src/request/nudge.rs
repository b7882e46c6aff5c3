//! Nudging those who can still finish a request that waits for too long.

use super::{Outcome, Request, STALE_AFTER, StateName};
use crate::Timestamp;
use crate::evaluation::feasibility;
use crate::event::{Actor, Happening, MemberRef};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::names::sort_key;
use crate::people::Roster;
use crate::refusal::Refusal;
use chrono::TimeDelta;

/// How long the next nudge has to wait.
pub const NUDGE_PAUSE: TimeDelta = TimeDelta::hours(4);

/// How many members the event of a nudge names.
const NAMED: usize = 20;

impl Request {
    /// Whom a nudge by a member reminds, by name: [`Request::finishers`], but for the member.
    ///
    /// Refused with [`Refusal::NobodyToNudge`] where there is nobody, which says why.
    pub fn nudged(&self, by: MemberId, roster: &Roster) -> Result<Vec<MemberId>, Refusal> {
        let mut all: Vec<MemberId> = self.finishers(roster).into_iter().collect();
        if all == [by] {
            return Err(Refusal::NobodyToNudge(t!(refusals.only_you_can_approve).to_owned()));
        }
        all.retain(|id| *id != by);
        if all.is_empty() {
            let reasons = self.enforced().flat_map(|matched| {
                feasibility(&matched.policy, self.requesters(), roster).reasons.into_iter().map(|reason| {
                    let name = &matched.policy.template.name;
                    format!("{name} {reason}")
                })
            });
            let reasons: Vec<String> = reasons.collect();
            let says = match reasons.as_slice() {
                [] if self.quorum_holds(roster) => t!(refusals.has_all_approvals).to_owned(),
                [] => t!(refusals.everyone_decided).to_owned(),
                reasons => reasons.join("; "),
            };
            return Err(Refusal::NobodyToNudge(says));
        }
        all.sort_by_cached_key(|id| (sort_key(roster.member_name(*id)), *id));
        Ok(all)
    }

    /// Whether the rules on time let it be nudged at an instant.
    pub fn nudge_due(&self, now: Timestamp) -> Result<(), Refusal> {
        let waited = now - self.opened_at;
        if !self.stale(now) {
            return Err(Refusal::NotStale(STALE_AFTER - waited));
        }
        match self.nudged_at.map(|last| last + NUDGE_PAUSE - now) {
            Some(wait) if wait > TimeDelta::zero() => Err(Refusal::TooSoon(wait)),
            _ => Ok(()),
        }
    }

    /// Nudges `whom`, which is what [`Request::nudged`] gives: by the requester, or by a member with
    /// `requests.manage`, in person. Only a stale request can be nudged, and at most once within
    /// [`NUDGE_PAUSE`].
    pub fn nudge(
        mut self,
        facts: &Facts,
        by: MemberId,
        whom: Result<Vec<MemberId>, Refusal>,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        self.acts_for(by, facts)?;
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }
        self.nudge_due(now)?;
        let whom = whom?;
        let named = whom.iter().take(NAMED);
        let members = named.map(|id| MemberRef { id: *id, name: facts.roster.member_name(*id).to_owned() }).collect();
        let count = u64::try_from(whom.len()).unwrap_or(u64::MAX);
        self.nudged_at = Some(now);
        Ok(Outcome::new(self, Actor::member(by), now, Happening::RequestNudged { members, count }))
    }
}
