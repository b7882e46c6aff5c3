//! Decides which of the members that a request waits for are interrupted for it (docs/guides/notifications.md, "Requests").

use super::Request;
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::policy::{Approval, PolicyMatch};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The reason why a pending request asks no one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unasked {
    TooFewApprovers,
    /// Everyone who can approve has turned the notification off.
    Muted,
    AwaitsBreakGlass,
}

impl Unasked {
    /// Returns the notification for the requester.
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::TooFewApprovers => t!(notifications.unasked_too_few),
            Self::Muted => t!(notifications.unasked_muted),
            Self::AwaitsBreakGlass => t!(notifications.unasked_break_glass),
        }
    }
}

impl Request {
    /// Says why the request asks no one, if its requester needs to hear that. `asked` has its [`Self::asked_approvers`].
    pub fn why_unasked(
        &self,
        asked: &BTreeSet<MemberId>,
        muted: &BTreeSet<MemberId>,
        facts: &Facts,
        now: Timestamp,
    ) -> Option<Unasked> {
        if !self.awaits_decision() || !asked.is_subset(muted) || facts.roster.active(self.requester).is_none() {
            return None;
        }
        if self.awaits_break_glass() {
            // The session's holder already knows.
            return (self.awaited_holder(facts, now) != Some(self.requester)).then_some(Unasked::AwaitsBreakGlass);
        }
        Some(if asked.is_empty() { Unasked::TooFewApprovers } else { Unasked::Muted })
    }

    /// Returns the [awaited approvers](Self::awaited_approvers) who are asked. See [`Self::retain_asked`].
    pub fn asked_approvers(&self, facts: &Facts, muted: &BTreeSet<MemberId>) -> BTreeSet<MemberId> {
        let mut members = self.awaited_approvers(&facts.roster);
        self.retain_asked(&mut members, facts, muted);
        members
    }

    /// Removes the absent members whose delegate is asked in their place, and everyone if only break-glass can run the
    /// request. `muted` has the members who get no notification when a request needs them.
    pub fn retain_asked(&self, members: &mut BTreeSet<MemberId>, facts: &Facts, muted: &BTreeSet<MemberId>) {
        if self.awaits_break_glass() {
            members.clear();
        }
        for delegation in facts.roster.delegations() {
            let is_delegate_asked = members.contains(&delegation.to) && !muted.contains(&delegation.to);
            let approval = Approval { of: delegation.from, by: delegation.to };
            if is_delegate_asked && members.contains(&delegation.from) && self.can_stand_in(approval, &facts.roster) {
                members.remove(&delegation.from);
            }
        }
    }

    /// Returns the holder of the session that the request waits for. No one else can run it, so they hear of it.
    pub fn awaited_holder(&self, facts: &Facts, now: Timestamp) -> Option<MemberId> {
        let awaited = self.awaited_session?;
        let holder = facts.sessions.find_usable(awaited, &facts.roster, now)?.holder;
        self.awaits_break_glass().then_some(holder)
    }

    /// Whether the delegate can give this approval, and the members who are present can then complete the request. If a
    /// policy needs both Priya and her delegate Daniel, they can't, because he reviews only once.
    fn can_stand_in(&self, approval: Approval, roster: &Roster) -> bool {
        if !self.is_undecided(approval) || self.eligibility(approval, roster).is_err() {
            return false;
        }
        let pool = self.approver_pool(roster);
        let is_present = |member: MemberId| roster.delegations().iter().all(|delegation| delegation.from != member);
        let is_free = |other: &Approval| other.by != approval.by && is_present(other.by) && self.is_undecided(*other);
        let can_be_satisfied = |matched: &PolicyMatch| {
            let others = pool.eligible(&matched.policy).map(|(member, _)| Approval::from(member.id)).filter(is_free);
            pool.evaluate(&matched.policy, self.approvals().chain([approval]).chain(others)).satisfied
        };
        self.enforced().all(can_be_satisfied)
    }
}
