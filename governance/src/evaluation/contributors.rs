//! Finds the members whose approval can still help satisfy a request's policies.

use super::smallest::{CoverProblem, SearchState};
use crate::ids::MemberId;
use crate::organization::people::{Requesters, Roster};
use crate::policy::{Approval, Policy};
use std::collections::BTreeSet;
use std::iter::repeat_n;

/// Returns the active members whose approval can contribute. A member contributes if some set of approvals, added to
/// `approved`, satisfies all `policies` with them but not without them. The result is empty if the policies are already
/// satisfied or can't be.
///
/// Every returned member can contribute, but the result can be incomplete. With approval or team counts, this is a
/// covering problem like [`super::smallest`], and it's solved greedily. A member who contributes only in a rare
/// combination of overlapping policies can be missed.
///
/// Interchangeable members are checked as a group. For each unmet requirement (a need) that a group can serve, the
/// check uses as few other members as possible. That visits groups × needs × missing approvals × log(groups) states.
pub fn possible_contributors(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> BTreeSet<MemberId> {
    let problem = CoverProblem::new(policies, approved, roster.members().map(|member| member.id), requester, roster);
    let Some(all) = useful_group_sizes(&problem) else { return BTreeSet::new() };
    let groups = (0..problem.peers.len()).filter(|group| group_can_contribute(&problem, &all, *group));
    groups.flat_map(|group| problem.peers[group].members.iter().copied()).collect()
}

/// Whether one approval can contribute, as defined by [`possible_contributors`]. A delegate who gives the approval
/// can't also give their own. Checks only the group of that member.
pub fn can_contribute(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    approval: impl Into<Approval>,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> bool {
    let approval: Approval = approval.into();
    let all = roster.members().map(|member| Approval::from(member.id));
    let all = all.map(|own| if own.of == approval.of { approval } else { own });
    let all = all.filter(|other| *other == approval || other.by != approval.by);
    let problem = CoverProblem::new(policies, approved, all, requester, roster);
    let Some(group) = problem.peers.iter().position(|peers| peers.members.contains(&approval.of)) else { return false };
    useful_group_sizes(&problem).is_some_and(|all| group_can_contribute(&problem, &all, group))
}

/// A fast path for [`can_contribute`]. Returns `Some(true)` if the approval alone satisfies everything, `Some(false)`
/// if it meets no open need, and `None` if the answer depends on other members.
pub(super) fn can_contribute_alone(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    approval: Approval,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> Option<bool> {
    let problem = CoverProblem::new(policies, approved, [approval], requester, roster);
    if problem.peers.is_empty() {
        return Some(false);
    }
    meets_all_needs(&problem, &[1]).then_some(true)
}

/// Returns how many members of each group can be useful, or `None` if all groups together can't satisfy the policies.
fn useful_group_sizes(problem: &CoverProblem) -> Option<Vec<usize>> {
    let total_missing: usize = problem.needs.iter().map(|need| need.missing).sum();
    // A group never needs more members than the total number of missing approvals.
    let all: Vec<usize> = problem.peers.iter().map(|peers| peers.members.len().min(total_missing)).collect();
    meets_all_needs(problem, &all).then_some(all)
}

fn group_can_contribute(problem: &CoverProblem, all: &[usize], group: usize) -> bool {
    problem.peers[group].serves.iter().any(|need| can_be_essential(problem, all.to_vec(), group, *need))
}

/// Whether a member of `group` can be essential for `need`: all needs are met with them, but not without them. `counts`
/// holds the number of approvers per group, and must meet all needs.
fn can_be_essential(problem: &CoverProblem, mut counts: Vec<usize>, group: usize, need: usize) -> bool {
    let mut servers = problem.needs[need].serving_groups.as_slice();
    let min_count = |server: usize| usize::from(server == group);
    let without = |counts: &[usize], removed: &[usize]| {
        let mut counts = counts.to_vec();
        for server in removed {
            counts[*server] = min_count(*server);
        }
        counts
    };
    if problem.needs[need].kind.is_single_approval() {
        // One approval meets this need, so remove all other members who could give it.
        return meets_all_needs(problem, &without(&counts, servers));
    }
    // Reduce each group in turn to its minimum. Most groups can be removed entirely, so binary search for the next
    // required one.
    loop {
        let removed =
            first_true(0, servers.len(), |removed| !meets_all_needs(problem, &without(&counts, &servers[..=removed])));
        counts = without(&counts, &servers[..removed]);
        let Some((required_group, others)) = servers[removed..].split_first() else { break };
        let fewest = first_true(min_count(*required_group) + 1, counts[*required_group], |count| {
            let mut counts = counts.clone();
            counts[*required_group] = count;
            meets_all_needs(problem, &counts)
        });
        counts[*required_group] = fewest;
        servers = others;
    }
    counts[group] -= 1;
    !meets_all_needs(problem, &counts)
}

/// Binary searches `low..high` for the first number for which the monotonic `predicate` is true. Returns `high` if
/// there is none.
fn first_true(mut low: usize, mut high: usize, predicate: impl Fn(usize) -> bool) -> usize {
    while low < high {
        let middle = usize::midpoint(low, high);
        if predicate(middle) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    low
}

/// Whether `counts` approvers from each group meet all needs. Stops early, because the first few are often enough.
fn meets_all_needs(problem: &CoverProblem, counts: &[usize]) -> bool {
    let mut state = SearchState::new(problem);
    let mut picks = counts.iter().enumerate().flat_map(|(group, count)| repeat_n(group, *count));
    state.is_solved()
        || picks.any(|group| {
            state.pick(problem, group);
            state.is_solved()
        })
}
