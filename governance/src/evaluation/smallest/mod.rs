//! Finds the smallest set of members whose approvals satisfy all remaining policies at once.
//!
//! A policy needs a number of approvals, a number of distinct teams (the rank of a transversal matroid), and at least
//! one approval from certain sets: a required member, a required team or the holders of a required role. An approval
//! counts for every policy for which the approver is eligible, so all policies are solved together.
//!
//! # Complexity
//!
//! With one policy and no required teams or roles, a set of size max(approvals, teams) is found directly in members ×
//! memberships steps. Required teams and roles turn this into the minimum hitting set problem, which is NP-hard in
//! their number. Overlapping policies turn it into a covering problem.
//!
//! The hard cases use iterative deepening from a lower bound. The search branches on the requirement with the fewest
//! candidates, and groups interchangeable members. It visits at most (those candidates) ^ (size of the answer) nodes,
//! and in practice only a handful. When the [`SearchBudget`] runs out, it returns the best set so far with `proven` set
//! to false. That set satisfies the policies, but might not be the smallest.

mod bound;
mod budget;
mod problem;
mod search;
mod state;

pub(super) use problem::{CoverProblem, NeedKind};
pub(super) use state::SearchState;

pub use budget::SearchBudget;

use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::policy::{Approval, Policy};
use std::collections::BTreeSet;

/// A set of members whose approvals would satisfy the remaining policies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SmallestApproverSet {
    pub members: BTreeSet<MemberId>,
    /// Whether the set is proven to be minimal. False only if the search ran out of budget.
    pub proven: bool,
}

/// Returns the smallest subset of `candidates` whose approvals, added to `approved`, satisfy all `policies`, or `None`
/// if no subset does.
///
/// `requester` is `None` if the search isn't for a specific request. Members who already approved are skipped.
pub fn smallest(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    candidates: &BTreeSet<MemberId>,
    requester: Option<MemberId>,
    roster: &Roster,
) -> Option<SmallestApproverSet> {
    smallest_within(policies, approved, candidates, requester, roster, &SearchBudget::default())
}

/// Like [`smallest`], with a budget that other searches share. An exhausted budget still yields a set, but without
/// proof that it's the smallest.
pub fn smallest_within(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    candidates: &BTreeSet<MemberId>,
    requester: Option<MemberId>,
    roster: &Roster,
    budget: &SearchBudget,
) -> Option<SmallestApproverSet> {
    budget.consume(candidates.len());
    let problem = CoverProblem::new(policies, approved, candidates.iter().copied(), requester, roster);
    let (state, proven) = search::solve(&problem, budget)?;
    Some(SmallestApproverSet { members: state.members(&problem).into_iter().collect(), proven })
}

/// The result of a search for an approver set of limited size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BoundedSearchResult {
    /// These members satisfy the policies.
    Enough(BTreeSet<MemberId>),
    /// No set within the size limit satisfies the policies.
    TooFew,
    /// The search ran out of budget.
    Unknown,
}

/// Searches for at most `max_size` candidates who satisfy the policies. The other arguments are as for
/// [`smallest_within`].
pub fn find_at_most(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    candidates: &BTreeSet<MemberId>,
    max_size: usize,
    requester: Option<MemberId>,
    roster: &Roster,
    budget: &SearchBudget,
) -> BoundedSearchResult {
    if budget.is_exhausted() {
        return BoundedSearchResult::Unknown;
    }
    budget.consume(candidates.len());
    let problem = CoverProblem::new(policies, approved, candidates.iter().copied(), requester, roster);
    match search::solve_at_most(&problem, max_size, budget) {
        search::CoverSearchResult::Solved(state) => {
            BoundedSearchResult::Enough(state.members(&problem).into_iter().collect())
        }
        search::CoverSearchResult::NoSolution => BoundedSearchResult::TooFew,
        search::CoverSearchResult::OutOfBudget => BoundedSearchResult::Unknown,
    }
}

/// Solves a prepared problem with the default budget. Returns the final state, and whether it's proven to be minimal.
pub(super) fn solve(problem: &CoverProblem) -> Option<(SearchState, bool)> {
    search::solve(problem, &SearchBudget::default())
}
