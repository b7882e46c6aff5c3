//! The approvers that a request waits for, and on whose behalf they can review it (docs/reference/rules.md, sections 5
//! and 7).

use super::{Request, Review, Verdict};
use crate::Timestamp;
use crate::evaluation::{ApprovalNeedCheck, can_contribute, open_stage, possible_contributors};
use crate::ids::MemberId;
use crate::organization::people::{Requesters, Roster};
use crate::policy::approvers::{Eligibility, IneligibilityReason};
use crate::policy::{Approval, Policy};
use crate::refusal::Refusal;
use std::collections::BTreeSet;

impl Request {
    /// Returns the lowest stage with an unsatisfied policy, if a later stage waits for it.
    pub fn open_stage(&self, roster: &Roster) -> Option<u32> {
        self.open_stage_after(self.reviews.len(), roster)
    }

    /// Like [`Self::open_stage`], after only the first `count` reviews.
    fn open_stage_after(&self, count: usize, roster: &Roster) -> Option<u32> {
        let pool = self.approver_pool(roster);
        let approvals = self.reviews[..count].iter().filter(|review| review.verdict == Verdict::Approve);
        open_stage(&self.enforced_policies(), approvals.map(Review::attribution), pool.requesters(), pool.roster())
    }

    /// Returns the enforced policies whose stage is open.
    fn asked_policies(&self, roster: &Roster) -> Vec<&Policy> {
        let stage = self.open_stage(roster);
        self.enforced_policies().into_iter().filter(|policy| policy.is_asked_in(stage)).collect()
    }

    /// Returns since when a policy's approvers have been asked, or `None` if its stage isn't open.
    pub(crate) fn asked_since(&self, policy: &Policy, roster: &Roster) -> Option<Timestamp> {
        let is_asked = |count: &usize| {
            policy.template.stage.is_none() || policy.is_asked_in(self.open_stage_after(*count, roster))
        };
        let opening_review = self.reviews[..(0..=self.reviews.len()).find(is_asked)?].last();
        Some(opening_review.map_or(self.pending_since(), |review| review.at.max(self.pending_since())))
    }

    /// Refuses an approval that counts only for stages that aren't open yet.
    pub fn check_turn(&self, approval: Approval, roster: &Roster) -> Result<(), Refusal> {
        let pool = self.approver_pool(roster);
        let Some(stage) = self.open_stage(pool.roster()) else { return Ok(()) };
        let counts = |policy: &&Policy| {
            !policy.template.quorum.asks_for_nothing()
                && policy.is_asked_in(Some(stage))
                && pool.eligibility(policy, approval).is_eligible()
        };
        if self.enforced_policies().iter().any(counts) { Ok(()) } else { Err(Refusal::NotYourTurn(stage)) }
    }

    /// Returns the members whose approval can still help to satisfy the policies of open stages, and their delegates.
    /// Costs one call of [`possible_contributors`], plus one of [`can_contribute`] for each of these members' delegations.
    pub fn remaining_approvers(&self, roster: &Roster) -> BTreeSet<MemberId> {
        let pool = self.approver_pool(roster);
        let roster = pool.roster();
        let policies = self.asked_policies(roster);
        let requester = pool.requesters();
        let approved: BTreeSet<Approval> = self.approvals().collect();
        let mut all = self.compute_cached(&policies, roster, possible_contributors);
        let delegated =
            roster.delegations().iter().map(|delegation| Approval { of: delegation.from, by: delegation.to });
        let helps = |approval: &Approval| {
            let free = all.contains(&approval.of) && self.is_undecided(*approval);
            free && can_contribute(&policies, &approved, *approval, requester, roster)
        };
        let delegates: Vec<MemberId> = delegated.filter(helps).map(|approval| approval.by).collect();
        all.extend(delegates);
        all
    }

    /// Runs `work`, a computation that scans all members, and caches the result in the roster, because pipelines and
    /// open pages poll the same request. The result's type identifies the computation in the cache.
    pub(super) fn compute_cached<A: Clone + Send + 'static>(
        &self,
        policies: &[&Policy],
        roster: &Roster,
        work: fn(&[&Policy], &BTreeSet<Approval>, Requesters, &Roster) -> A,
    ) -> A {
        let pool = self.approver_pool(roster);
        let roster = pool.roster();
        let key = (pool.requesters(), self.approvals().collect(), Vec::from_iter(policies.iter().copied().cloned()));
        roster
            .caches()
            .recent
            .get_or_compute(key, |(requesters, approved, _)| work(policies, approved, *requesters, roster))
    }

    /// Returns [`Request::remaining_approvers`] while the request is pending and not overtaken, and no one otherwise.
    pub fn awaited_approvers(&self, roster: &Roster) -> BTreeSet<MemberId> {
        if self.awaits_decision() { self.remaining_approvers(roster) } else { BTreeSet::new() }
    }

    /// Returns whether the request is pending and the member's approval, their own or as a delegate, would bring it
    /// closer to being approved ([`ApprovalNeedCheck`]). A member's inbox and its count are based on this check.
    pub fn needs_member(&self, member: MemberId, roster: &Roster) -> bool {
        self.needed_approval(member, roster).is_some()
    }

    /// Returns the first of the member's approvals that [`Self::needs_member`] finds.
    pub(crate) fn needed_approval(&self, member: MemberId, roster: &Roster) -> Option<Approval> {
        if !self.awaits_decision() {
            return None;
        }
        let mut names = Approval::available_to(member, roster).filter(|name| self.is_undecided(*name));
        names.find(|name| self.needs_approval(*name, roster))
    }

    fn needs_approval(&self, approval: Approval, roster: &Roster) -> bool {
        let pool = self.approver_pool(roster);
        ApprovalNeedCheck::new(approval, pool.roster()).is_needed_by(
            &self.enforced_policies(),
            &self.approvals().collect(),
            pool.requesters(),
        )
    }

    /// Checks whether a member is eligible to review, for themselves or as a delegate. Being eligible for one policy
    /// that requires approvals is enough, because an approval counts for every policy that it's eligible for.
    pub fn eligibility(&self, reviewer: impl Into<Approval>, roster: &Roster) -> Result<(), IneligibilityReason> {
        let pool = self.approver_pool(roster);
        let reviewer: Approval = reviewer.into();
        let mut bar = IneligibilityReason::NotNamed;
        for policy in self.reviewing_policies() {
            match pool.eligibility(policy, reviewer) {
                Eligibility::Eligible(_) => return Ok(()),
                // "Is the requester" and "is inactive" are more informative reasons than "isn't named".
                Eligibility::NotEligible(next) if bar == IneligibilityReason::NotNamed => bar = next,
                Eligibility::NotEligible(_) => {}
            }
        }
        Err(bar)
    }

    /// Returns the approvals that a member is eligible to give: their own, and one for each delegator without a review.
    /// The first entry is the default. It's the member's own approval, unless only a delegator's would help.
    pub fn review_options(&self, member: MemberId, roster: &Roster) -> Vec<Approval> {
        let free = Approval::available_to(member, roster).filter(|name| self.is_undecided(*name));
        let mut names: Vec<Approval> = free.filter(|name| self.eligibility(*name, roster).is_ok()).collect();
        if names.len() > 1 {
            names.sort_by_cached_key(|name| {
                let is_one_person = self.check_second_person(*name, roster).is_err();
                (is_one_person, !self.needs_approval(*name, roster), self.check_turn(*name, roster).is_err())
            });
        }
        names
    }

    /// Returns the reasons why too few members can approve for a policy. Empty if enough can.
    pub(crate) fn obstacles_to(&self, policy: &Policy, roster: &Roster) -> Vec<String> {
        let pool = self.approver_pool(roster);
        let roster = pool.roster();
        let reasons = pool.feasibility(policy).reasons;
        let spent = self.spent_delegates(policy, &self.approvals().collect::<Vec<_>>(), roster);
        let describe = |Approval { of, by }| {
            t!(timing.stuck_by_delegate, delegate = roster.member_name(by), delegator = roster.member_name(of))
        };
        if reasons.is_empty() { spent.into_iter().map(describe).collect() } else { reasons }
    }

    /// Returns a warning for each way in which the member, as a delegate, could leave a policy without enough approvers.
    pub fn delegate_warnings(&self, member: MemberId, roster: &Roster) -> Vec<String> {
        let warning = |option: Approval| {
            let approvals: Vec<Approval> = self.approvals().chain([option]).collect();
            let is_stuck = |policy: &&Policy| self.spent_delegates(policy, &approvals, roster).contains(&option);
            let policy = self.reviewing_policies().find(is_stuck)?;
            Some(t!(
                timing.would_block_policy,
                delegator = roster.member_name(option.of),
                policy = policy.template.name
            ))
        };
        self.review_options(member, roster)
            .into_iter()
            .filter(|option| option.is_delegated())
            .filter_map(warning)
            .collect()
    }

    /// Returns the approvals for others that were given by the policy's own approvers, if it can't be satisfied without
    /// them. Everyone reviews once.
    fn spent_delegates(&self, policy: &Policy, approvals: &[Approval], roster: &Roster) -> Vec<Approval> {
        let pool = self.approver_pool(roster);
        let is_approver = |given: &Approval| pool.eligibility(policy, Approval::from(given.by)).is_eligible();
        let spent: Vec<Approval> =
            approvals.iter().copied().filter(|given| given.is_delegated() && is_approver(given)).collect();
        if spent.is_empty() {
            return spent;
        }
        let own = pool.eligible(policy).map(|(member, _)| Approval::from(member.id));
        let delegated =
            pool.roster().delegations().iter().map(|delegation| Approval { of: delegation.from, by: delegation.to });
        let possible = own.chain(delegated).filter(|next| approvals.iter().all(|given| given.by != next.by));
        let can_be_satisfied = pool.evaluate(policy, possible.chain(approvals.iter().copied())).satisfied;
        if can_be_satisfied { Vec::new() } else { spent }
    }

    /// Returns whether the approval can still be given. A delegate can't review for a member who already has a review.
    pub(super) fn is_undecided(&self, approval: Approval) -> bool {
        approval.is_available(self.reviews.iter().map(Review::attribution))
    }
}
