//! A partial solution of the approver search.

use super::problem::{CoverProblem, NeedKind};
use crate::evaluation::matching::Matching;
use crate::ids::MemberId;
use std::rc::Rc;

/// The members picked so far, the unmet requirements (needs), and the ruled-out groups of interchangeable members.
#[derive(Clone, Debug)]
pub(in crate::evaluation) struct SearchState {
    /// For each need, the number of approvals or teams that are still missing.
    pub remaining: Vec<usize>,
    matchings: Vec<Matching>,
    /// For each peer group, the number of picked members.
    picked_counts: Vec<u32>,
    /// For each peer group, whether further picks from it are ruled out.
    pub excluded: Vec<bool>,
    /// The peer group of each pick, in order.
    pub picks: Vec<usize>,
}

impl SearchState {
    pub fn new(problem: &CoverProblem) -> Self {
        Self {
            remaining: problem.needs.iter().map(|need| need.missing).collect(),
            matchings: problem.needs.iter().map(|need| need.matching.clone()).collect(),
            picked_counts: vec![0; problem.peers.len()],
            excluded: vec![false; problem.peers.len()],
            picks: Vec::new(),
        }
    }

    pub fn from_picks(problem: &CoverProblem, picks: impl IntoIterator<Item = usize>) -> Self {
        let mut state = Self::new(problem);
        for peers in picks {
            state.pick(problem, peers);
        }
        state
    }

    /// Picks one more member of a peer group.
    pub fn pick(&mut self, problem: &CoverProblem, peers: usize) {
        let Self { remaining: left, matchings, .. } = self;
        for need in &problem.peers[peers].serves {
            if left[*need] == 0 {
                continue;
            }
            let serves = match problem.needs[*need].kind {
                NeedKind::Teams => matchings[*need].add(&Rc::clone(&problem.peers[peers].teams)),
                _ => true,
            };
            left[*need] -= usize::from(serves);
        }
        self.picked_counts[peers] += 1;
        self.picks.push(peers);
    }

    pub fn is_solved(&self) -> bool {
        self.remaining.iter().all(|left| *left == 0)
    }

    /// Returns the indexes of the unmet needs.
    pub fn open_needs(&self) -> impl Iterator<Item = usize> {
        self.remaining.iter().enumerate().filter(|(_, left)| **left > 0).map(|(need, _)| need)
    }

    /// Returns how many members of a peer group can still be picked.
    pub fn available(&self, problem: &CoverProblem, peers: usize) -> usize {
        if self.excluded[peers] { 0 } else { problem.peers[peers].members.len() - self.picked_counts[peers] as usize }
    }

    /// Returns the teams that can still contribute to each need. Empty unless the need is for more distinct teams.
    pub fn open_teams(&self, problem: &CoverProblem) -> Vec<Vec<bool>> {
        let teams = |need: usize| problem.needs[need].kind == NeedKind::Teams && self.remaining[need] > 0;
        let matchings = self.matchings.iter().enumerate();
        matchings
            .map(|(need, m)| if teams(need) { m.augmentable_teams(problem.team_count) } else { Vec::new() })
            .collect()
    }

    /// Whether another member of the peer group would add a distinct team to the need.
    pub fn would_add_team(&self, problem: &CoverProblem, peers: usize, need: usize) -> bool {
        self.matchings[need].would_add(&problem.peers[peers].teams)
    }

    /// Returns the picked members, taking them from the front of each group.
    pub fn members(&self, problem: &CoverProblem) -> Vec<MemberId> {
        let groups = problem.peers.iter().zip(&self.picked_counts);
        groups.flat_map(|(peers, taken)| peers.members.iter().take(*taken as usize).copied()).collect()
    }

    pub fn picked_count(&self, peers: usize) -> usize {
        self.picked_counts[peers] as usize
    }
}
