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
//! The check calls [`few_enough`] once per constraint that comparing the policies' fields doesn't settle. For distinct
//! teams, it's called once per choice of up to d-1 teams that counting can't rule out. All work is charged to the
//! caller's [`Looks`]. If that budget runs out, the result is [`Implication::Undecided`], so an implication is never
//! reported without proof.

use super::teams::Teams;
use crate::action::Action;
use crate::evaluation::{Few, Looks, evaluate, few_enough, smallest_within};
use crate::ids::{MemberId, TeamId};
use crate::people::Roster;
use crate::policy::approvers::eligible;
use crate::policy::{Approval, Policy};
use std::collections::BTreeSet;

type Members = BTreeSet<MemberId>;

/// A policy with the precomputed data that comparisons need.
#[derive(Clone, Debug)]
pub(super) struct Side<'a> {
    policy: &'a Policy,
    eligible: Members,
    /// A small set of approvers that satisfies the policy. `None` if the policy is unsatisfiable.
    pub(super) easiest: Option<Members>,
}

impl<'a> Side<'a> {
    pub(super) fn new(policy: &'a Policy, roster: &Roster, looks: &Looks) -> Self {
        let eligible: Members = eligible(policy, None, roster).map(|(member, _)| member.id).collect();
        let easiest = smallest_within(&[policy], &BTreeSet::new(), &eligible, None, roster, looks);
        Self { policy, eligible, easiest: easiest.map(|found| found.members) }
    }

    fn bars_the_requester(&self) -> bool {
        !self.policy.template.requester_can_approve
    }

    /// Returns the smallest subset of `approvals` that still satisfies the policy.
    pub(super) fn fewest_of(&self, approvals: Members, roster: &Roster, looks: &Looks) -> Members {
        let fewest = smallest_within(&[self.policy], &BTreeSet::new(), &approvals, None, roster, looks);
        fewest.map_or(approvals, |fewest| fewest.members)
    }

    /// Describes the approvals that are still missing.
    pub(super) fn missing(&self, approvals: &Members, requester: Option<MemberId>, roster: &Roster) -> String {
        let verdict = evaluate(self.policy, approvals.iter().copied(), requester, roster);
        verdict.needs(self.policy, roster).unwrap_or_default()
    }

    fn satisfied(&self, approvals: &Members, requester: Option<MemberId>, roster: &Roster) -> bool {
        evaluate(self.policy, approvals.iter().copied(), requester, roster).satisfied
    }
}

/// The result of checking whether one policy implies another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Implied {
    Always,
    Unless(Counterexample),
    /// The search budget ran out before a proof or a counterexample was found.
    Undecided,
}

/// Approvals that satisfy the strong policy and not the weak one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Counterexample {
    pub(super) approvals: Members,
    /// The required requester. `None` means anyone except the approvers.
    pub(super) requester: Option<MemberId>,
}

/// Whether satisfying `strong` always satisfies `weak` on a request for this action.
pub(super) fn implies(strong: &Side, weak: &Side, action: Action, roster: &Roster, looks: &Looks) -> Implied {
    let Some(easiest) = &strong.easiest else { return Implied::Always };
    let mut search = Search { strong, weak, action, roster, looks, lenient: 0, undecided: false };
    if !strong.bars_the_requester() && weak.bars_the_requester() {
        search.lenient = usize::from(strong.eligible.iter().any(|id| search.may_ask(*id)));
    }
    let found = search.refuted_by(easiest).or_else(|| search.refutation());
    match found {
        Some(counterexample) => Implied::Unless(counterexample),
        None if search.undecided => Implied::Undecided,
        None => Implied::Always,
    }
}

struct Search<'s, 'a> {
    strong: &'s Side<'a>,
    weak: &'s Side<'a>,
    action: Action,
    roster: &'s Roster,
    looks: &'s Looks,
    /// The number of extra approvals that the requester can add. 1 if only the strong policy allows self-approval and
    /// one of its eligible approvers can open the request, otherwise 0.
    lenient: usize,
    undecided: bool,
}

impl Search<'_, '_> {
    fn may_ask(&self, id: MemberId) -> bool {
        self.roster.may_ask_for(id, self.action)
    }

    /// Tests whether one set that satisfies the strong policy is a counterexample. This fast path settles most pairs.
    fn refuted_by(&self, approvals: &Members) -> Option<Counterexample> {
        let anyone = std::iter::once(None);
        let one_of_them = approvals.iter().copied().filter(|id| self.lenient > 0 && self.may_ask(*id)).map(Some);
        self.looks.take(approvals.len());
        let mut requesters = anyone.chain(one_of_them);
        let requester = requesters.find(|requester| !self.weak.satisfied(approvals, *requester, self.roster))?;
        Some(Counterexample { approvals: approvals.clone(), requester })
    }

    /// Tries to violate each constraint of the weak policy that the strong policy's fields don't already guarantee.
    fn refutation(&mut self) -> Option<Counterexample> {
        let (strong, weak) = (&self.strong.policy.template.quorum, &self.weak.policy.template.quorum);
        let inside = self.strong.eligible.is_subset(&self.weak.eligible);
        let lenient = self.lenient;
        let strict = lenient == 0;

        let count = weak.min_approvals as usize;
        if count > 0 && !(inside && strong.min_approvals as usize >= count + lenient) {
            let outside = self.strong.eligible.difference(&self.weak.eligible).copied().collect();
            if let found @ Some(_) = self.broken(outside, count - 1) {
                return found;
            }
        }
        let users = weak.required_user_ids.iter();
        let users = users.filter(|id| !(strict && strong.required_user_ids.contains(id))).copied();
        let teams = weak.required_team_ids.iter();
        let teams = teams.filter(|id| !(strict && strong.required_team_ids.contains(id))).copied();
        let roles = weak.required_org_roles.iter();
        let roles = roles.filter(|id| !(strict && strong.required_org_roles.contains(id))).copied();
        let without = |holds: &dyn Fn(MemberId) -> bool| -> Members {
            self.strong.eligible.iter().copied().filter(|id| !holds(*id)).collect()
        };
        let in_team = |id: MemberId, team: TeamId| self.roster.member(id).is_some_and(|m| m.teams.contains(&team));
        let largest: Vec<Members> = users
            .map(|user| without(&|id| id == user))
            .chain(teams.map(|team| without(&|id| in_team(id, team))))
            .chain(roles.map(|role| without(&|id| self.roster.member(id).is_some_and(|m| m.roles.contains(&role)))))
            .collect();
        for free in largest {
            if self.undecided {
                return None;
            }
            if let found @ Some(_) = self.broken(free, 0) {
                return found;
            }
        }
        let different = weak.min_distinct_teams as usize;
        if different > 0 && !self.undecided && !(inside && strong.min_distinct_teams as usize >= different + lenient) {
            return self.too_few_teams(different);
        }
        None
    }

    /// Returns a counterexample if `free` plus at most `max_extra` other members satisfy the strong policy. A requester
    /// who can self-approve doesn't count toward `max_extra`.
    fn broken(&mut self, free: Members, most: usize) -> Option<Counterexample> {
        let budget = most + self.lenient;
        if self.needs_at_least(&free) > budget {
            return None;
        }
        let others: Members = self.strong.eligible.difference(&free).copied().collect();
        let found = |free: &Members, paid: Members, requester| {
            Some(Counterexample { approvals: free.union(&paid).copied().collect(), requester })
        };
        let paid = self.enough(&free, &others, budget)?;
        if paid.len() <= most {
            return found(&free, paid, None);
        }
        if let requester @ Some(_) = paid.iter().copied().find(|id| self.may_ask(*id)) {
            return found(&free, paid, requester);
        }
        if let Some(paid) = self.enough(&free, &others, most) {
            return found(&free, paid, None);
        }
        let roster = self.roster;
        let mut kinds = BTreeSet::new();
        for requester in others.iter().copied().filter(|id| roster.may_ask_for(*id, self.action)).collect::<Vec<_>>() {
            let named = self.strong.policy.template.quorum.required_user_ids.contains(&requester);
            let kind = roster.member(requester).map(|member| (&member.teams, &member.roles));
            if self.undecided || !kinds.insert((kind, named.then_some(requester))) {
                continue;
            }
            let with: Members = free.iter().copied().chain([requester]).collect();
            if let Some(paid) = self.enough(&with, &others, most) {
                return found(&with, paid, Some(requester));
            }
        }
        None
    }

    /// Finds at most `max_extra` members of `others` who satisfy the strong policy together with `free`.
    fn enough(&mut self, free: &Members, others: &Members, most: usize) -> Option<Members> {
        let free: BTreeSet<Approval> = free.iter().copied().map(Approval::from).collect();
        match few_enough(&[self.strong.policy], &free, others, most, None, self.roster, self.looks) {
            Few::Enough(paid) => Some(paid),
            Few::TooFew => None,
            Few::Unknown => {
                self.undecided = true;
                None
            }
        }
    }

    /// Returns a cheap lower bound on the approvals that the strong policy needs in addition to `free`.
    fn needs_at_least(&self, free: &Members) -> usize {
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
    fn too_few_teams(&mut self, different: usize) -> Option<Counterexample> {
        let shared = self.strong.eligible.intersection(&self.weak.eligible);
        let teams = Teams::of(shared.filter_map(|id| self.roster.member(*id)));
        let uncounted = self.strong.eligible.difference(&self.weak.eligible).copied();
        let always: Members = uncounted.chain(teams.teamless.iter().copied()).collect();
        let wanted = self.strong.policy.template.quorum.min_approvals as usize;
        for size in 0..different.min(teams.count() + 1) {
            let most = different - 1 - size;
            let mut chooser = teams.choose(size);
            // With fewer free members, the strong policy can't reach its number of approvals.
            let least = wanted.saturating_sub(most + self.lenient + always.len());
            while let Some(chosen) = chooser.next(least, self.looks) {
                self.looks.take(teams.memberships(&chosen));
                let freed = teams.within(&chosen);
                if let Some(freed) = freed.filter(|freed| freed.len() >= least) {
                    let free: Members = freed.union(&always).copied().collect();
                    if let found @ Some(_) = self.broken(free, most) {
                        return found;
                    }
                }
                // If one search ran out of budget, the next would too.
                if self.undecided {
                    return None;
                }
            }
            if self.looks.spent() {
                self.undecided = true;
                return None;
            }
        }
        None
    }
}
