//! Cancelling a request (docs/reference/rules.md, section 7).

use super::{Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::policy::{Approval, Policy};
use crate::refusal::Refusal;
use std::collections::BTreeSet;

impl Request {
    /// Cancels a pending or approved request. The requester and members with `requests.manage` can cancel, and so can
    /// those who [can stop it](Self::can_stop), in person.
    pub fn cancel(mut self, facts: &Facts, by: Actor, comment: &str, now: Timestamp) -> Result<Outcome, Refusal> {
        let state = self.state_at(now);
        if state == StateName::Cancelled {
            return Err(Refusal::RequestNotFound);
        }
        // The system actor cancels only through `cancel_for`.
        let member = by.member_id().ok_or(Refusal::RequestNotFound)?;
        if by.token_id().is_some() || !self.can_stop(member, facts, now) {
            self.check_can_manage(member, facts)?;
        }
        if !matches!(state, StateName::Pending | StateName::Approved) {
            return Err(Refusal::Closed(state));
        }
        self.state = State::Cancelled { at: now, by: member };
        let detail = EventDetail::RequestCancelled { comment: comment.trim().to_owned() };
        Ok(Outcome::new(self, by, now, detail))
    }

    /// Whether the request is approved and unclaimed, and the member is one of its approvers. The approvers of a policy
    /// that requires no approvals count only during its cool-off.
    pub fn can_stop(&self, member: MemberId, facts: &Facts, now: Timestamp) -> bool {
        if self.state_at(now) != StateName::Approved || self.session.is_some() {
            return false;
        }
        let is_cooling = self.cool_off(now).is_some();
        let has_a_say = |policy: &&Policy| {
            !policy.template.quorum.asks_for_nothing() || (is_cooling && policy.template.cool_off().is_some())
        };
        let pool = self.approver_pool(&facts.roster);
        let names = |policy: &Policy| {
            let mut options = Approval::available_to(member, pool.roster());
            options.any(|option| pool.eligibility(policy, option).is_eligible())
        };
        self.enforced_policies().into_iter().filter(has_a_say).any(names)
    }

    /// Returns the members who can stop a cool-off that is running, although its policy asked them for no approval.
    pub(crate) fn cool_off_watchers(&self, roster: &Roster, now: Timestamp) -> BTreeSet<MemberId> {
        if self.cool_off(now).is_none() {
            return BTreeSet::new();
        }
        let pool = self.approver_pool(roster);
        let is_silent =
            |policy: &&Policy| policy.template.quorum.asks_for_nothing() && policy.template.cool_off().is_some();
        let policies = self.enforced_policies().into_iter().filter(is_silent);
        policies.flat_map(|policy| pool.eligible(policy)).map(|(member, _)| member.id).collect()
    }
}
