//! Computes a lower bound on the number of approvers that the search still has to pick. A need is an unmet quorum
//! requirement, and a peer group is a set of interchangeable candidates.

use super::problem::{CoverProblem, NeedKind};
use super::state::SearchState;

/// An analysis of a search state: which members can serve which needs, and the resulting lower bound.
pub(super) struct StateEstimate {
    /// For each peer group, the number of open needs that one of its members would serve, or 0 if none is available.
    pub weight: Vec<usize>,
    /// For each open need, the number of available members who can serve it.
    pub supply: Vec<usize>,
    /// For each open need for distinct teams, the teams that can still contribute.
    pub teams: Vec<Vec<bool>>,
    /// The minimum number of further picks.
    pub bound: usize,
}

impl StateEstimate {
    /// Analyzes `state`. Returns `None` if the available members can't serve the open needs.
    pub fn for_state(problem: &CoverProblem, state: &SearchState) -> Option<Self> {
        let mut estimate = Self {
            weight: vec![0; problem.peers.len()],
            supply: vec![0; problem.needs.len()],
            teams: state.open_teams(problem),
            bound: 0,
        };

        // Tally members by the number of needs they serve: over all needs, and over single-approval needs only.
        let mut all = WeightHistogram::default();
        let mut single_needs = WeightHistogram::default();
        for (number, peers) in problem.peers.iter().enumerate() {
            let available = state.available(problem, number);
            if available == 0 {
                continue;
            }
            let mut weight = 0;
            let mut single_weight = 0;
            for need in &peers.serves {
                if estimate.serves(problem, state, number, *need) {
                    estimate.supply[*need] += available;
                    weight += 1;
                    single_weight += usize::from(problem.needs[*need].kind.is_single_approval());
                }
            }
            estimate.weight[number] = weight;
            all.add(weight, available);
            single_needs.add(single_weight, available);
        }
        if state.open_needs().any(|need| estimate.supply[need] < state.remaining[need]) {
            return None;
        }

        let largest = state.open_needs().map(|need| state.remaining[need]).max().unwrap_or(0);
        let single = state.open_needs().filter(|need| problem.needs[*need].kind.is_single_approval()).count();
        let total = state.open_needs().map(|need| state.remaining[need]).sum();
        estimate.bound = largest
            .max(all.min_members_for(total))
            .max(single_needs.min_members_for(single))
            .max(estimate.disjoint_needs_bound(problem, state));
        Some(estimate)
    }

    /// Whether a member of the peer group would serve the need, regardless of availability.
    pub fn serves(&self, problem: &CoverProblem, state: &SearchState, peers: usize, need: usize) -> bool {
        state.remaining[need] > 0
            && (problem.needs[need].kind != NeedKind::Teams
                || problem.peers[peers].teams.iter().any(|team| self.teams[need][*team]))
    }

    /// Returns a lower bound: the approvals missing for needs that share no candidate. Picks the scarcest needs first.
    fn disjoint_needs_bound(&self, problem: &CoverProblem, state: &SearchState) -> usize {
        let mut open: Vec<usize> = state.open_needs().collect();
        open.sort_by_key(|need| (self.supply[*need], usize::MAX - state.remaining[*need]));
        let mut used = vec![false; problem.peers.len()];
        let mut sum = 0;
        for need in open {
            let servers = || problem.needs[need].serving_groups.iter().filter(|peers| self.weight[**peers] > 0);
            if servers().all(|peers| !used[*peers]) {
                for peers in servers() {
                    used[*peers] = true;
                }
                sum += state.remaining[need];
            }
        }
        sum
    }
}

/// Member counts, indexed by the number of needs that a member serves.
#[derive(Default)]
struct WeightHistogram(Vec<usize>);

impl WeightHistogram {
    fn add(&mut self, weight: usize, members: usize) {
        if self.0.len() <= weight {
            self.0.resize(weight + 1, 0);
        }
        self.0[weight] += members;
    }

    /// Returns the minimum number of members whose counts of served needs add up to `demand`.
    fn min_members_for(&self, mut demand: usize) -> usize {
        let mut members = 0;
        for (weight, count) in self.0.iter().enumerate().skip(1).rev() {
            let needed = demand.div_ceil(weight);
            if needed <= *count {
                return members + needed;
            }
            members += count;
            demand -= weight * count;
        }
        members
    }
}
