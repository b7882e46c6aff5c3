//! Nudging the remaining approvers of a stale request.

use super::{Outcome, Request, STALE_AFTER, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail, MemberRef};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::refusal::Refusal;
use crate::support::names::sort_key;
use chrono::TimeDelta;

/// The minimum time between two nudges of a request.
pub const NUDGE_PAUSE: TimeDelta = TimeDelta::hours(4);

/// The maximum number of members that a nudge event lists by name.
const MAX_NAMED_MEMBERS: usize = 20;

impl Request {
    /// Returns [`Request::remaining_approvers`] without the nudging member, sorted by name.
    ///
    /// Fails with [`Refusal::NobodyToNudge`] and an explanation if no one is left.
    pub fn nudge_recipients(&self, by: MemberId, roster: &Roster) -> Result<Vec<MemberId>, Refusal> {
        if let Some((_, newer)) = self.overtaken_by() {
            return Err(Refusal::NobodyToNudge(t!(refusals.overtaken, newer)));
        }
        let pool = self.approver_pool(roster);
        let roster = pool.roster();
        let mut recipients: Vec<MemberId> = self.remaining_approvers(roster).into_iter().collect();
        if recipients == [by] {
            return Err(Refusal::NobodyToNudge(t!(refusals.only_you_can_approve).to_owned()));
        }
        recipients.retain(|id| *id != by);
        if recipients.is_empty() {
            let reasons = self.enforced().flat_map(|matched| {
                pool.feasibility(&matched.policy).reasons.into_iter().map(|reason| {
                    let name = &matched.policy.template.name;
                    format!("{name} {reason}")
                })
            });
            let reasons: Vec<String> = reasons.collect();
            let message = match reasons.as_slice() {
                [] if self.quorum_holds(roster) => t!(refusals.has_all_approvals).to_owned(),
                [] => t!(refusals.everyone_decided).to_owned(),
                reasons => reasons.join("; "),
            };
            return Err(Refusal::NobodyToNudge(message));
        }
        // Each view of a pending request asks, and most requests wait for the same people.
        Ok(roster.caches().recent.get_or_compute(recipients, |recipients| {
            let mut sorted = recipients.clone();
            sorted.sort_by_cached_key(|id| (sort_key(roster.member_name(*id)), *id));
            sorted
        }))
    }

    /// Checks that the request is stale and that the last nudge was long enough ago.
    pub fn check_nudge_timing(&self, now: Timestamp) -> Result<(), Refusal> {
        let waited = now - self.opened_at;
        if !self.is_stale(now) {
            return Err(Refusal::NotStale(STALE_AFTER - waited));
        }
        match self.nudged_at.map(|last| last + NUDGE_PAUSE - now) {
            Some(wait) if wait > TimeDelta::zero() => Err(Refusal::TooSoon(wait)),
            _ => Ok(()),
        }
    }

    pub(super) fn check_can_nudge(&self, facts: &Facts, by: MemberId, now: Timestamp) -> Result<(), Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        self.check_can_manage(by, facts)?;
        if state != StateName::Pending {
            return Err(Refusal::Closed(state));
        }
        if self.awaits_break_glass() {
            return Err(Refusal::NobodyToNudge(t!(refusals.only_break_glass).to_owned()));
        }
        Ok(())
    }

    /// Nudges `recipients`, the result of [`Request::nudge_recipients`]. Only the requester and members with
    /// `requests.manage` can nudge, and not with an API token. The request must be stale, and can be nudged at most
    /// once per [`NUDGE_PAUSE`].
    pub fn nudge(
        mut self,
        facts: &Facts,
        by: MemberId,
        recipients: Result<Vec<MemberId>, Refusal>,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        self.check_can_nudge(facts, by, now)?;
        self.check_nudge_timing(now)?;
        let recipients = recipients?;
        let named = recipients.iter().take(MAX_NAMED_MEMBERS);
        let members = named.map(|id| MemberRef { id: *id, name: facts.roster.member_name(*id).to_owned() }).collect();
        let count = u64::try_from(recipients.len()).unwrap_or(u64::MAX);
        self.nudged_at = Some(now);
        Ok(Outcome::new(self, Actor::member(by), now, EventDetail::RequestNudged { members, count }))
    }
}
