//! A partial solution of the approver search.

use super::problem::{Kind, Problem};
use crate::evaluation::matching::Matching;
use crate::ids::MemberId;
use std::rc::Rc;

/// The members picked so far, the needs that remain, and the groups that the search has ruled out.
#[derive(Clone, Debug)]
pub(in crate::evaluation) struct State {
    /// For each need, the number of approvals or teams that are still missing.
    pub left: Vec<usize>,
    matchings: Vec<Matching>,
    /// For each peer group, the number of picked members.
    taken: Vec<u32>,
    /// For each peer group, whether further picks from it are ruled out.
    pub barred: Vec<bool>,
    /// The peer group of each pick, in order.
    pub picks: Vec<usize>,
}

impl State {
    /// Creates a state with no picks.
    pub fn start(problem: &Problem) -> Self {
        Self {
            left: problem.needs.iter().map(|need| need.missing).collect(),
            matchings: problem.needs.iter().map(|need| need.matching.clone()).collect(),
            taken: vec![0; problem.peers.len()],
            barred: vec![false; problem.peers.len()],
            picks: Vec::new(),
        }
    }

    pub fn of(problem: &Problem, picks: impl IntoIterator<Item = usize>) -> Self {
        let mut state = Self::start(problem);
        for peers in picks {
            state.pick(problem, peers);
        }
        state
    }

    /// Picks one more member of a peer group.
    pub fn pick(&mut self, problem: &Problem, peers: usize) {
        let Self { left, matchings, .. } = self;
        for need in &problem.peers[peers].serves {
            if left[*need] == 0 {
                continue;
            }
            let serves = match problem.needs[*need].kind {
                Kind::Teams => matchings[*need].add(&Rc::clone(&problem.peers[peers].teams)),
                _ => true,
            };
            left[*need] -= usize::from(serves);
        }
        self.taken[peers] += 1;
        self.picks.push(peers);
    }

    pub fn done(&self) -> bool {
        self.left.iter().all(|left| *left == 0)
    }

    /// Returns the indexes of the unmet needs.
    pub fn open(&self) -> impl Iterator<Item = usize> {
        self.left.iter().enumerate().filter(|(_, left)| **left > 0).map(|(need, _)| need)
    }

    /// Returns how many members of a peer group can still be picked.
    pub fn available(&self, problem: &Problem, peers: usize) -> usize {
        if self.barred[peers] { 0 } else { problem.peers[peers].members.len() - self.taken[peers] as usize }
    }

    /// Returns, for each open need for distinct teams, the teams that can still contribute. Other needs get an empty
    /// list.
    pub fn open_teams(&self, problem: &Problem) -> Vec<Vec<bool>> {
        let teams = |need: usize| problem.needs[need].kind == Kind::Teams && self.left[need] > 0;
        let matchings = self.matchings.iter().enumerate();
        matchings.map(|(need, m)| if teams(need) { m.open(problem.teams) } else { Vec::new() }).collect()
    }

    /// Whether another member of the peer group would add a distinct team to the need.
    pub fn would_stand(&self, problem: &Problem, peers: usize, need: usize) -> bool {
        self.matchings[need].would_add(&problem.peers[peers].teams)
    }

    /// Returns the picked members, taking them from the front of each group.
    pub fn members(&self, problem: &Problem) -> Vec<MemberId> {
        let groups = problem.peers.iter().zip(&self.taken);
        groups.flat_map(|(peers, taken)| peers.members.iter().take(*taken as usize).copied()).collect()
    }

    pub fn taken(&self, peers: usize) -> usize {
        self.taken[peers] as usize
    }
}
