//! The approvers that a request waits for, and on whose behalf they can review it (docs/rules.md, sections 5 and 7).

use super::{Request, Review, StateName};
use crate::evaluation::{Needed, takes_part, taking_part};
use crate::ids::MemberId;
use crate::people::{Requesters, Roster};
use crate::policy::approvers::{Bar, Eligibility};
use crate::policy::{Approval, Policy};
use std::collections::BTreeSet;

impl Request {
    /// Returns the members whose approval can still help to satisfy the policies, and the delegates who can approve for
    /// them. Costs one call of [`taking_part`], plus one of [`takes_part`] for each of these members' delegations.
    pub fn finishers(&self, roster: &Roster) -> BTreeSet<MemberId> {
        let (policies, requester) = (self.gates(), self.requesters());
        let approved: BTreeSet<Approval> = self.approvals().collect();
        let mut all = self.recall(roster, taking_part);
        let delegated =
            roster.delegations().iter().map(|delegation| Approval { of: delegation.from, by: delegation.to });
        let helps = |approval: &Approval| {
            let free = all.contains(&approval.of) && self.is_free(*approval);
            free && takes_part(&policies, &approved, *approval, requester, roster)
        };
        let delegates: Vec<MemberId> = delegated.filter(helps).map(|approval| approval.by).collect();
        all.extend(delegates);
        all
    }

    /// Runs `work`, a computation that scans all members, and caches the result in the roster, because pipelines and
    /// open pages poll the same request. The result's type identifies the computation in the cache.
    pub(super) fn recall<A: Clone + Send + 'static>(
        &self,
        roster: &Roster,
        work: fn(&[&Policy], &BTreeSet<Approval>, Requesters, &Roster) -> A,
    ) -> A {
        let policies = self.gates();
        let question =
            (self.requesters(), self.approvals().collect(), Vec::from_iter(policies.iter().copied().cloned()));
        roster
            .memos()
            .recent
            .recall(question, |(requesters, approved, _)| work(&policies, approved, *requesters, roster))
    }

    /// Returns [`Request::remaining_approvers`] while the request is pending, and no one otherwise.
    pub fn waits_for(&self, roster: &Roster) -> BTreeSet<MemberId> {
        if self.state.name() == StateName::Pending { self.finishers(roster) } else { BTreeSet::new() }
    }

    /// Returns whether the request is pending and the member's approval, in their own name or as a delegate, would
    /// bring it closer to being approved ([`Needed`]). A member's inbox and its count are based on this check.
    pub fn needs(&self, member: MemberId, roster: &Roster) -> bool {
        let mut names = Approval::each_by(member, roster).filter(|name| self.is_free(*name));
        self.state.name() == StateName::Pending && names.any(|name| self.needs_approval(name, roster))
    }

    fn needs_approval(&self, approval: Approval, roster: &Roster) -> bool {
        Needed::new(approval, roster).by(&self.gates(), &self.approvals().collect(), self.requesters())
    }

    /// Checks whether a member is eligible to review, in their own name or on behalf of the member in the [`Approval`].
    /// Being eligible for one enforced policy is enough, because an approval counts for every policy that it's eligible
    /// for.
    pub fn eligibility(&self, name: impl Into<Approval>, roster: &Roster) -> Result<(), Bar> {
        let name: Approval = name.into();
        let mut bar = Bar::NotNamed;
        for matched in self.enforced() {
            match name.eligibility(&matched.policy, self.requesters(), roster) {
                Eligibility::Eligible(_) => return Ok(()),
                // "Is the requester" and "is inactive" are more informative reasons than "isn't named".
                Eligibility::NotEligible(next) if bar == Bar::NotNamed => bar = next,
                Eligibility::NotEligible(_) => {}
            }
        }
        Err(bar)
    }

    /// Returns the names in which a member is eligible to review: their own, and those of members who delegated to them
    /// and haven't decided yet. The first entry is the default. It's the member's own name, unless only someone else's
    /// approval would help.
    pub fn names(&self, member: MemberId, roster: &Roster) -> Vec<Approval> {
        let free = Approval::each_by(member, roster).filter(|name| self.is_free(*name));
        let mut names: Vec<Approval> = free.filter(|name| self.eligibility(*name, roster).is_ok()).collect();
        if names.len() > 1 {
            names.sort_by_cached_key(|name| !self.needs_approval(*name, roster));
        }
        names
    }

    /// Returns whether someone can still decide in this name.
    pub(super) fn is_free(&self, name: Approval) -> bool {
        name.is_free(self.reviews.iter().map(Review::name))
    }
}
