//! The approver search: finds a greedy solution, then improves it or proves it minimal by iterative deepening.
//!
//! A need is an unmet quorum requirement, and a peer group is a set of interchangeable candidates. One group dominates
//! another if it serves all of the other's open needs and teams.

use super::bound::StateEstimate;
use super::budget::SearchBudget;
use super::problem::{CoverProblem, NeedKind};
use super::state::SearchState;
use std::collections::BTreeMap;

/// The maximum number of choices that are compared pairwise to prune dominated ones.
const MAX_COMPARED_CHOICES: usize = 128;

/// Returns the smallest solution found, and whether it's proven to be minimal. Returns `None` if there's no solution.
pub(super) fn solve(problem: &CoverProblem, budget: &SearchBudget) -> Option<(SearchState, bool)> {
    let start = SearchState::new(problem);
    let bound = StateEstimate::for_state(problem, &start)?.bound;
    let best = drop_redundant_picks(problem, solve_greedily(problem)?, bound);
    budget.consume(problem.peers.len() * (best.picks.len() + 1));
    let mut search = Search { problem, budget };
    for size in bound..best.picks.len() {
        match search.find_within(size) {
            CoverSearchResult::Solved(state) => return Some((*state, true)),
            CoverSearchResult::NoSolution => {}
            CoverSearchResult::OutOfBudget => return Some((best, false)),
        }
    }
    Some((best, true))
}

/// Searches for a solution with at most `max_size` picks. Faster than [`solve`] at showing that none exists.
pub(super) fn solve_at_most(problem: &CoverProblem, max_size: usize, budget: &SearchBudget) -> CoverSearchResult {
    let start = SearchState::new(problem);
    let Some(estimate) = StateEstimate::for_state(problem, &start).filter(|estimate| estimate.bound <= max_size) else {
        return CoverSearchResult::NoSolution;
    };
    let found = solve_greedily(problem).map(|state| drop_redundant_picks(problem, state, estimate.bound));
    budget.consume(problem.peers.len() * (found.as_ref().map_or(0, |state| state.picks.len()) + 1));
    match found {
        None => CoverSearchResult::NoSolution,
        Some(state) if state.picks.len() <= max_size => CoverSearchResult::Solved(Box::new(state)),
        Some(_) => Search { problem, budget }.find_within(max_size),
    }
}

/// Repeatedly picks the member who serves the most needs, until all are met.
fn solve_greedily(problem: &CoverProblem) -> Option<SearchState> {
    let mut state = SearchState::new(problem);
    while !state.is_solved() {
        if is_single_policy_case(problem, &state) {
            return fill_single_policy(problem, state, usize::MAX);
        }
        let estimate = StateEstimate::for_state(problem, &state)?;
        let max_weight = *estimate.weight.iter().max()?;
        let peers = estimate.weight.iter().position(|weight| *weight == max_weight && max_weight > 0)?;
        state.pick(problem, peers);
    }
    Some(state)
}

fn drop_redundant_picks(problem: &CoverProblem, mut state: SearchState, bound: usize) -> SearchState {
    let mut i = 0;
    while i < state.picks.len() && state.picks.len() > bound {
        let others = state.picks.iter().enumerate().filter(|(at, _)| *at != i).map(|(_, peers)| *peers);
        let fewer = SearchState::from_picks(problem, others);
        if fewer.is_solved() {
            state = fewer;
        } else {
            i += 1;
        }
    }
    state
}

/// Whether the only open needs are the approval count and the distinct teams of a single policy.
fn is_single_policy_case(problem: &CoverProblem, state: &SearchState) -> bool {
    let mut open = state.open_needs().map(|need| &problem.needs[need]);
    let Some(first) = open.next() else { return true };
    !first.kind.is_single_approval() && open.all(|need| !need.kind.is_single_approval() && need.policy == first.policy)
}

/// Meets one policy's approval count and distinct teams with at most `size` picks in total. Needs no backtracking: the
/// team count is the rank of a matroid, so any member who adds a team is as good as another, and also adds an approval.
fn fill_single_policy(problem: &CoverProblem, mut state: SearchState, size: usize) -> Option<SearchState> {
    let mut open: Vec<usize> = state.open_needs().collect();
    open.sort_by_key(|need| problem.needs[*need].kind != NeedKind::Teams);
    for need in open {
        for peers in &problem.needs[need].serving_groups {
            while state.remaining[need] > 0
                && state.available(problem, *peers) > 0
                && (problem.needs[need].kind != NeedKind::Teams || state.would_add_team(problem, *peers, need))
            {
                state.pick(problem, *peers);
            }
        }
    }
    (state.is_solved() && state.picks.len() <= size).then_some(state)
}

pub(super) enum CoverSearchResult {
    Solved(Box<SearchState>),
    NoSolution,
    OutOfBudget,
}

/// A search state and its untried branches.
struct Node {
    state: SearchState,
    choices: Vec<Choice>,
}

/// A branch that picks a member of one peer group. If it fails, the groups that it dominates are excluded too.
struct Choice {
    peers: usize,
    dominated: Vec<usize>,
}

struct Search<'a> {
    problem: &'a CoverProblem,
    budget: &'a SearchBudget,
}

impl Search<'_> {
    /// Searches depth-first for a solution with at most `size` picks.
    fn find_within(&mut self, size: usize) -> CoverSearchResult {
        let mut path: Vec<Node> = Vec::new();
        let mut next = Some(SearchState::new(self.problem));
        loop {
            if let Some(state) = next.take() {
                if self.budget.is_exhausted() {
                    return CoverSearchResult::OutOfBudget;
                }
                self.budget.consume(self.problem.peers.len().max(1));
                if is_single_policy_case(self.problem, &state) {
                    if let Some(state) = fill_single_policy(self.problem, state, size) {
                        return CoverSearchResult::Solved(Box::new(state));
                    }
                } else if let Some(estimate) = self.estimate_if_feasible(&state, size) {
                    let choices = self.choices(&state, &estimate);
                    path.push(Node { state, choices });
                }
            }

            let Some(node) = path.last_mut() else { return CoverSearchResult::NoSolution };
            let Some(choice) = node.choices.pop() else {
                path.pop();
                continue;
            };
            let mut state = node.state.clone();
            state.pick(self.problem, choice.peers);
            next = Some(state);

            // Later branches can skip the groups that this choice dominates. Any solution with one of those groups also
            // works with this choice instead, so this branch would find it.
            for peers in choice.dominated {
                node.state.excluded[peers] = true;
            }
            let rest = &node.state;
            self.budget.consume(self.problem.peers.len().max(1));
            if estimate_if_feasible(self.problem, rest, size).is_none() {
                node.choices.clear();
            }
        }
    }

    fn estimate_if_feasible(&self, state: &SearchState, size: usize) -> Option<StateEstimate> {
        estimate_if_feasible(self.problem, state, size)
    }

    /// Returns the branches for the need with the fewest candidates, with the best one last. Groups that serve the same
    /// open needs form one branch, and dominated groups form none.
    fn choices(&mut self, state: &SearchState, estimate: &StateEstimate) -> Vec<Choice> {
        let problem = self.problem;
        let order = |kind: NeedKind| match kind {
            NeedKind::Teams => 1,
            NeedKind::Count => 2,
            _ => 0,
        };
        let need = state.open_needs().min_by_key(|need| (order(problem.needs[*need].kind), estimate.supply[*need]));
        let Some(need) = need else { return Vec::new() };
        let mut by_coverage: BTreeMap<Vec<usize>, Vec<usize>> = BTreeMap::new();
        for peers in &problem.needs[need].serving_groups {
            if estimate.weight[*peers] > 0 && estimate.serves(problem, state, *peers, need) {
                by_coverage.entry(coverage_keys(problem, state, estimate, *peers)).or_default().push(*peers);
            }
        }
        let groups: Vec<(Vec<usize>, Vec<usize>)> = by_coverage.into_iter().collect();
        let mut choices: Vec<Choice> = Vec::new();
        if groups.len() > MAX_COMPARED_CHOICES {
            choices.extend(groups.into_iter().map(|(_, peers)| Choice { peers: peers[0], dominated: peers }));
        } else {
            self.budget.consume(groups.len() * groups.len());
            for (i, (best, peers)) in groups.iter().enumerate() {
                let covered = |a: &[usize], b: &[usize]| a.iter().all(|item| b.binary_search(item).is_ok());
                if groups.iter().enumerate().any(|(j, (other, _))| j != i && covered(best, other)) {
                    continue;
                }
                let dominated = groups.iter().filter(|(other, _)| covered(other, best));
                let dominated = dominated.flat_map(|(_, peers)| peers.iter().copied()).collect();
                choices.push(Choice { peers: peers[0], dominated });
            }
        }
        choices.sort_by_key(|choice| (estimate.weight[choice.peers], usize::MAX - choice.peers));
        choices
    }
}

/// Returns the state's estimate if its lower bound still allows a solution with at most `size` picks.
fn estimate_if_feasible(problem: &CoverProblem, state: &SearchState, size: usize) -> Option<StateEstimate> {
    StateEstimate::for_state(problem, state).filter(|estimate| state.picks.len() + estimate.bound <= size)
}

/// Returns sorted keys for everything that a member of the group would cover: open needs, and each team that can
/// contribute to a need for distinct teams.
fn coverage_keys(problem: &CoverProblem, state: &SearchState, estimate: &StateEstimate, peers: usize) -> Vec<usize> {
    let needs = problem.needs.len();
    let open = problem.peers[peers].serves.iter().filter(|need| estimate.serves(problem, state, peers, **need));
    let mut all: Vec<usize> = open.clone().copied().collect();
    for need in open.filter(|need| problem.needs[**need].kind == NeedKind::Teams) {
        let teams = problem.peers[peers].teams.iter().filter(|team| estimate.teams[*need][**team]);
        all.extend(teams.map(|team| needs + need * problem.team_count + team));
    }
    all.sort_unstable();
    all
}
