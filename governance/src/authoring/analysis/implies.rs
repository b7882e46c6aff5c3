//! Checks whether every set of approvers that satisfies one policy ("strong") also satisfies another ("weak").
//!
//! The check uses the current members and covers every requester: any member who can request the action, and a new
//! member who can't approve yet. It's exact because satisfaction is monotone, so only the maximal sets of approvers
//! that violate a constraint of the weak policy matter. For each set, its members approve at no cost ("free"), and a
//! search finds how many extra approvals the strong policy still needs ([`smallest`]).
//!
//! - `minApprovals` c is violated by all members who aren't eligible for the weak policy, plus c-1 who are.
//! - A required member, team or role is violated by all members who don't meet that requirement.
//! - By König's theorem, `minDistinctTeams` d is violated exactly if x teams and y members with x + y < d cover all of
//!   the approvers' memberships. So for each choice of x teams, members who belong only to those teams are free, and
//!   d-1-x others can approve.
//!
//! The requester matters only if the strong policy allows self-approval and the weak one doesn't. If the strong policy
//! forbids it, the result for a new member holds for every requester. If both allow it, neither depends on the
//! requester. In the remaining case the requester is an extra approver whom the weak policy doesn't count, so each
//! limit above grows by one. If no extra approver that the search found can open the request, each class of possible
//! requesters is tried in turn. Members with the same teams and roles form one class, unless they're required by name.
//!
//! # Complexity
//!
//! The check calls [`find_at_most`] once per constraint that comparing the policies' fields doesn't settle. For
//! distinct teams, it's called once per choice of up to d-1 teams that counting can't rule out. Every search step
//! counts against the caller's [`SearchBudget`]. If no steps are left, the result is [`Implication::Undecided`], so an
//! implication is never reported without proof.

use super::teams::MembersByTeam;
use crate::evaluation::{BoundedSearchResult, SearchBudget, evaluate, find_at_most, smallest_within};
use crate::ids::{MemberId, TeamId};
use crate::organization::action::Action;
use crate::organization::people::Roster;
use crate::policy::approvers::eligible;
use crate::policy::{Approval, Policy};
use std::collections::BTreeSet;
use std::sync::Arc;

type MemberIdSet = BTreeSet<MemberId>;

/// A policy with the precomputed data that comparisons need.
#[derive(Clone, Debug)]
pub(super) struct PreparedPolicy<'a> {
    policy: &'a Policy,
    eligible: Arc<MemberIdSet>,
    /// A small set of approvers that satisfies the policy. `None` if the policy is unsatisfiable.
    pub(super) smallest_approvers: Option<MemberIdSet>,
}

impl<'a> PreparedPolicy<'a> {
    pub(super) fn new(policy: &'a Policy, roster: &Roster, budget: &SearchBudget) -> Self {
        let search = |budget: &SearchBudget| {
            let eligible: MemberIdSet = eligible(policy, None, roster).map(|(member, _)| member.id).collect();
            let easiest = smallest_within(&[policy], &BTreeSet::new(), &eligible, None, roster, budget);
            (Arc::new(eligible), easiest.map(|found| found.members))
        };

        // Many policies ask for the same approvals. A cached search costs its steps again, so that no later result
        // depends on what was cached.
        let question = (policy.template.approval_rules(), budget.is_exhausted());
        let ((eligible, smallest_approvers), steps) = roster.caches().recent.get_or_compute(question, |_| {
            if budget.is_exhausted() { (search(budget), 0) } else { SearchBudget::measure(search) }
        });
        budget.consume(steps);
        Self { policy, eligible, smallest_approvers }
    }

    fn forbids_self_approval(&self) -> bool {
        !self.policy.template.requester_can_approve
    }

    /// Returns the smallest subset of `approvals` that still satisfies the policy.
    pub(super) fn minimize_approvals(
        &self,
        approvals: MemberIdSet,
        roster: &Roster,
        budget: &SearchBudget,
    ) -> MemberIdSet {
        let fewest = smallest_within(&[self.policy], &BTreeSet::new(), &approvals, None, roster, budget);
        fewest.map_or(approvals, |fewest| fewest.members)
    }

    /// Describes the approvals that are still missing.
    pub(super) fn describe_missing(
        &self,
        approvals: &MemberIdSet,
        requester: Option<MemberId>,
        roster: &Roster,
    ) -> String {
        let verdict = evaluate(self.policy, approvals.iter().copied(), requester, roster);
        verdict.describe_missing(self.policy, roster).unwrap_or_default()
    }

    fn is_satisfied(&self, approvals: &MemberIdSet, requester: Option<MemberId>, roster: &Roster) -> bool {
        evaluate(self.policy, approvals.iter().copied(), requester, roster).satisfied
    }
}

/// The result of checking whether one policy implies another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Implication {
    Proven,
    Refuted(Counterexample),
    /// The search budget ran out before a proof or a counterexample was found.
    Undecided,
}

/// Approvals that satisfy the strong policy and not the weak one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Counterexample {
    pub(super) approvals: MemberIdSet,
    /// The member who must be the requester for this counterexample to hold. `None` means anyone except the approvers.
    pub(super) requester: Option<MemberId>,
}

/// Whether satisfying `strong` always satisfies `weak` on a request for this action.
pub(super) fn implies(
    strong: &PreparedPolicy,
    weak: &PreparedPolicy,
    action: Action,
    roster: &Roster,
    budget: &SearchBudget,
) -> Implication {
    let Some(smallest) = &strong.smallest_approvers else { return Implication::Proven };
    let mut search = CounterexampleSearch { strong, weak, action, roster, budget, self_approvals: 0, undecided: false };
    if !strong.forbids_self_approval() && weak.forbids_self_approval() {
        search.self_approvals = usize::from(strong.eligible.iter().any(|id| search.can_request(*id)));
    }
    let found = search.try_counterexample(smallest).or_else(|| search.find_counterexample());
    match found {
        Some(counterexample) => Implication::Refuted(counterexample),
        None if search.undecided => Implication::Undecided,
        None => Implication::Proven,
    }
}

struct CounterexampleSearch<'s, 'a> {
    strong: &'s PreparedPolicy<'a>,
    weak: &'s PreparedPolicy<'a>,
    action: Action,
    roster: &'s Roster,
    budget: &'s SearchBudget,
    /// The number of extra approvals that the requester can add. 1 if only the strong policy allows self-approval and
    /// one of its eligible approvers can open the request, otherwise 0.
    self_approvals: usize,
    undecided: bool,
}

impl CounterexampleSearch<'_, '_> {
    fn can_request(&self, id: MemberId) -> bool {
        self.roster.can_request(id, self.action)
    }

    /// Tests whether one set that satisfies the strong policy is a counterexample. This fast path settles most pairs.
    fn try_counterexample(&self, approvals: &MemberIdSet) -> Option<Counterexample> {
        let anyone = std::iter::once(None);
        let self_approvers =
            approvals.iter().copied().filter(|id| self.self_approvals > 0 && self.can_request(*id)).map(Some);
        self.budget.consume(approvals.len());
        let mut requesters = anyone.chain(self_approvers);
        let requester = requesters.find(|requester| !self.weak.is_satisfied(approvals, *requester, self.roster))?;
        Some(Counterexample { approvals: approvals.clone(), requester })
    }

    /// Tries to violate each constraint of the weak policy that the strong policy's fields don't already guarantee.
    fn find_counterexample(&mut self) -> Option<Counterexample> {
        let (strong, weak) = (&self.strong.policy.template.quorum, &self.weak.policy.template.quorum);
        let is_eligible_subset = self.strong.eligible.is_subset(&self.weak.eligible);
        let self_approvals = self.self_approvals;
        let no_self_approval = self_approvals == 0;

        let count = weak.min_approvals as usize;
        if count > 0 && !(is_eligible_subset && strong.min_approvals as usize >= count + self_approvals) {
            let ineligible_for_weak = self.strong.eligible.difference(&self.weak.eligible).copied().collect();
            if let found @ Some(_) = self.counterexample_with_extra_approvers(ineligible_for_weak, count - 1) {
                return found;
            }
        }
        let users = weak.required_user_ids.iter();
        let users = users.filter(|id| !(no_self_approval && strong.required_user_ids.contains(id))).copied();
        let teams = weak.required_team_ids.iter();
        let teams = teams.filter(|id| !(no_self_approval && strong.required_team_ids.contains(id))).copied();
        let roles = weak.required_org_roles.iter();
        let roles = roles.filter(|id| !(no_self_approval && strong.required_org_roles.contains(id))).copied();
        let without = |holds: &dyn Fn(MemberId) -> bool| -> MemberIdSet {
            self.strong.eligible.iter().copied().filter(|id| !holds(*id)).collect()
        };
        let in_team = |id: MemberId, team: TeamId| self.roster.member(id).is_some_and(|m| m.teams.contains(&team));
        let largest: Vec<MemberIdSet> = users
            .map(|user| without(&|id| id == user))
            .chain(teams.map(|team| without(&|id| in_team(id, team))))
            .chain(roles.map(|role| without(&|id| self.roster.member(id).is_some_and(|m| m.roles.contains(&role)))))
            .collect();
        for free in largest {
            if self.undecided {
                return None;
            }
            if let found @ Some(_) = self.counterexample_with_extra_approvers(free, 0) {
                return found;
            }
        }
        let min_teams = weak.min_distinct_teams as usize;
        if min_teams > 0
            && !self.undecided
            && !(is_eligible_subset && strong.min_distinct_teams as usize >= min_teams + self_approvals)
        {
            return self.counterexample_with_too_few_teams(min_teams);
        }
        None
    }

    /// Returns a counterexample if `free` plus at most `max_extra` other members satisfy the strong policy. A requester
    /// who can self-approve doesn't count toward `max_extra`.
    fn counterexample_with_extra_approvers(&mut self, free: MemberIdSet, max_extra: usize) -> Option<Counterexample> {
        let limit = max_extra + self.self_approvals;
        if self.min_extra_approvals(&free) > limit {
            return None;
        }
        let others: MemberIdSet = self.strong.eligible.difference(&free).copied().collect();
        let counterexample = |free: &MemberIdSet, extra: MemberIdSet, requester| {
            Some(Counterexample { approvals: free.union(&extra).copied().collect(), requester })
        };
        let extra = self.find_extra_approvers(&free, &others, limit)?;
        if extra.len() <= max_extra {
            return counterexample(&free, extra, None);
        }
        if let requester @ Some(_) = extra.iter().copied().find(|id| self.can_request(*id)) {
            return counterexample(&free, extra, requester);
        }
        if let Some(extra) = self.find_extra_approvers(&free, &others, max_extra) {
            return counterexample(&free, extra, None);
        }
        let roster = self.roster;
        let mut tried_classes = BTreeSet::new();
        for requester in others.iter().copied().filter(|id| roster.can_request(*id, self.action)).collect::<Vec<_>>() {
            let named = self.strong.policy.template.quorum.required_user_ids.contains(&requester);
            let class = roster.member(requester).map(|member| (&member.teams, &member.roles));
            if self.undecided || !tried_classes.insert((class, named.then_some(requester))) {
                continue;
            }
            let with_requester: MemberIdSet = free.iter().copied().chain([requester]).collect();
            if let Some(extra) = self.find_extra_approvers(&with_requester, &others, max_extra) {
                return counterexample(&with_requester, extra, Some(requester));
            }
        }
        None
    }

    /// Finds at most `max_extra` members of `others` who satisfy the strong policy together with `free`.
    fn find_extra_approvers(
        &mut self,
        free: &MemberIdSet,
        others: &MemberIdSet,
        max_extra: usize,
    ) -> Option<MemberIdSet> {
        let free: BTreeSet<Approval> = free.iter().copied().map(Approval::from).collect();
        match find_at_most(&[self.strong.policy], &free, others, max_extra, None, self.roster, self.budget) {
            BoundedSearchResult::Enough(extra) => Some(extra),
            BoundedSearchResult::TooFew => None,
            BoundedSearchResult::Unknown => {
                self.undecided = true;
                None
            }
        }
    }

    /// Returns a cheap lower bound on the approvals that the strong policy needs in addition to `free`.
    fn min_extra_approvals(&self, free: &MemberIdSet) -> usize {
        let quorum = &self.strong.policy.template.quorum;
        let users = quorum.required_user_ids.difference(free).count();
        let lacks = |holds: &dyn Fn(&MemberId) -> bool| usize::from(!free.iter().any(holds));
        let member = |id: &MemberId| self.roster.member(*id);
        let teams = quorum.required_team_ids.iter();
        let teams = teams.map(|team| lacks(&|id| member(id).is_some_and(|member| member.teams.contains(team))));
        let roles = quorum.required_org_roles.iter();
        let roles = roles.map(|role| lacks(&|id| member(id).is_some_and(|member| member.roles.contains(role))));
        let count = (quorum.min_approvals as usize).saturating_sub(free.len());
        count.max(users).max(teams.chain(roles).max().unwrap_or(0))
    }

    /// Searches for approvers who satisfy the strong policy but represent fewer than `min_teams` distinct teams.
    fn counterexample_with_too_few_teams(&mut self, min_teams: usize) -> Option<Counterexample> {
        let shared = self.strong.eligible.intersection(&self.weak.eligible);
        let teams = MembersByTeam::from_members(shared.filter_map(|id| self.roster.member(*id)));
        let uncounted = self.strong.eligible.difference(&self.weak.eligible).copied();
        let always_free: MemberIdSet = uncounted.chain(teams.teamless.iter().copied()).collect();
        let min_approvals = self.strong.policy.template.quorum.min_approvals as usize;
        for size in 0..min_teams.min(teams.count() + 1) {
            let max_extra = min_teams - 1 - size;
            let mut combinations = teams.combinations(size);
            // The chosen teams must free at least this many members, or the strong policy can't get enough approvals.
            let min_freed = min_approvals.saturating_sub(max_extra + self.self_approvals + always_free.len());
            while let Some(chosen) = combinations.next(min_freed, self.budget) {
                self.budget.consume(teams.memberships(&chosen));
                let freed = teams.members_only_in(&chosen);
                if let Some(freed) = freed.filter(|freed| freed.len() >= min_freed) {
                    let free: MemberIdSet = freed.union(&always_free).copied().collect();
                    if let found @ Some(_) = self.counterexample_with_extra_approvers(free, max_extra) {
                        return found;
                    }
                }
                // If one search ran out of budget, the next would too.
                if self.undecided {
                    return None;
                }
            }
            if self.budget.is_exhausted() {
                self.undecided = true;
                return None;
            }
        }
        None
    }
}
