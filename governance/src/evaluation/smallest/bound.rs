//! Computes a lower bound on the number of approvers that the search still has to pick.

use super::problem::{Kind, Problem};
use super::state::State;

/// An analysis of a search state: which members can serve which needs, and the resulting lower bound.
pub(super) struct Look {
    /// For each peer group, the number of open needs that one of its members would serve. 0 if the group is
    /// unavailable.
    pub weight: Vec<usize>,
    /// For each open need, the number of available members who can serve it.
    pub supply: Vec<usize>,
    /// For each open need for distinct teams, the teams that can still contribute.
    pub teams: Vec<Vec<bool>>,
    /// The minimum number of further picks.
    pub bound: usize,
}

impl Look {
    /// Analyzes `state`. Returns `None` if the available members can't serve the open needs.
    pub fn at(problem: &Problem, state: &State) -> Option<Self> {
        let mut look = Self {
            weight: vec![0; problem.peers.len()],
            supply: vec![0; problem.needs.len()],
            teams: state.open_teams(problem),
            bound: 0,
        };
        // Tally members by the number of needs they serve: over all needs, and over single-approval needs only.
        let (mut all, mut ones) = (Tally::default(), Tally::default());
        for (number, peers) in problem.peers.iter().enumerate() {
            let available = state.available(problem, number);
            if available == 0 {
                continue;
            }
            let (mut weight, mut one) = (0, 0);
            for need in &peers.serves {
                if look.serves(problem, state, number, *need) {
                    look.supply[*need] += available;
                    weight += 1;
                    one += usize::from(problem.needs[*need].kind.is_one());
                }
            }
            look.weight[number] = weight;
            all.add(weight, available);
            ones.add(one, available);
        }
        if state.open().any(|need| look.supply[need] < state.left[need]) {
            return None;
        }
        let largest = state.open().map(|need| state.left[need]).max().unwrap_or(0);
        let single = state.open().filter(|need| problem.needs[*need].kind.is_one()).count();
        let total = state.open().map(|need| state.left[need]).sum();
        look.bound = largest.max(all.fewest(total)).max(ones.fewest(single)).max(look.apart(problem, state));
        Some(look)
    }

    /// Whether a member of the peer group would serve the need, regardless of availability.
    pub fn serves(&self, problem: &Problem, state: &State, peers: usize, need: usize) -> bool {
        state.left[need] > 0
            && (problem.needs[need].kind != Kind::Teams
                || problem.peers[peers].teams.iter().any(|team| self.teams[need][*team]))
    }

    /// Returns a lower bound: the total demand of needs that share no candidate, chosen greedily with the scarcest
    /// first.
    fn apart(&self, problem: &Problem, state: &State) -> usize {
        let mut open: Vec<usize> = state.open().collect();
        open.sort_by_key(|need| (self.supply[*need], usize::MAX - state.left[*need]));
        let mut met = vec![false; problem.peers.len()];
        let mut sum = 0;
        for need in open {
            let servers = || problem.needs[need].servers.iter().filter(|peers| self.weight[**peers] > 0);
            if servers().all(|peers| !met[*peers]) {
                servers().for_each(|peers| met[*peers] = true);
                sum += state.left[need];
            }
        }
        sum
    }
}

/// Member counts, indexed by the number of needs that a member serves.
#[derive(Default)]
struct Tally(Vec<usize>);

impl Tally {
    fn add(&mut self, weight: usize, members: usize) {
        if self.0.len() <= weight {
            self.0.resize(weight + 1, 0);
        }
        self.0[weight] += members;
    }

    /// Returns the minimum number of members whose weights add up to `demand`.
    fn fewest(&self, mut demand: usize) -> usize {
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
