//! Counts the distinct teams that a set of approvers can represent, using bipartite matching.

use crate::ids::TeamId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// Returns the size of a maximum matching between members and their teams. Uses augmenting paths, because a greedy
/// assignment can undercount.
///
/// `teams_of` holds each approver's teams. Takes at most teams × memberships steps.
pub fn distinct_teams<'a>(teams_of: impl IntoIterator<Item = &'a BTreeSet<TeamId>>) -> usize {
    let mut numbers = BTreeMap::new();
    let mut matching = Matching::default();
    for teams in teams_of {
        let teams = teams.iter().map(|team| {
            let next = numbers.len();
            *numbers.entry(*team).or_insert(next)
        });
        matching.add(&teams.collect());
    }
    matching.size()
}

/// A maximum matching that is built one member at a time. Teams are 0-based indexes.
///
/// Members who can't be matched are discarded. The matching's size is the rank of a transversal matroid, so a member
/// who adds nothing to a set adds nothing to any superset either.
#[derive(Clone, Debug, Default)]
pub struct Matching {
    /// The teams of each matched member.
    teams_of: Vec<Rc<[usize]>>,
    /// The team that each matched member represents.
    matched_team: Vec<usize>,
    /// The member who represents each team. Trailing unmatched teams are left out.
    representatives: Vec<Option<usize>>,
    /// Teams that are known to lead to no augmenting path. Each team is searched in vain at most once.
    dead_ends: Vec<bool>,
}

impl Matching {
    /// Returns the number of represented teams.
    pub fn size(&self) -> usize {
        self.matched_team.len()
    }

    /// Adds a member of these teams. Returns whether the matching grew.
    pub fn add(&mut self, teams: &Rc<[usize]>) -> bool {
        let member = self.size();
        let (found, via) = self.find_augmenting_path(teams);
        let Some(mut team) = found else {
            for team in via.into_keys() {
                ensure_index(&mut self.dead_ends, team, false);
                self.dead_ends[team] = true;
            }
            return false;
        };
        self.teams_of.push(Rc::clone(teams));
        // Augment along the path: each member moves to the next team, and the previous member takes their old one.
        loop {
            let mover = via.get(&team).copied().flatten().unwrap_or(member);
            ensure_index(&mut self.representatives, team, None);
            self.representatives[team] = Some(mover);
            if mover == member {
                self.matched_team.push(team);
                return true;
            }
            team = std::mem::replace(&mut self.matched_team[mover], team);
        }
    }

    /// Whether adding a member of these teams would grow the matching.
    pub fn would_add(&self, teams: &[usize]) -> bool {
        self.find_augmenting_path(teams).0.is_some()
    }

    /// Returns for each of `team_count` teams whether a new member of it would grow the matching. That's true if the
    /// team is unmatched, or if its representative can move to such a team. A member of none of these teams can never
    /// grow the matching.
    pub fn augmentable_teams(&self, team_count: usize) -> Vec<bool> {
        let mut open: Vec<bool> = (0..team_count).map(|team| self.representative(team).is_none()).collect();
        let mut changed = true;
        while changed {
            changed = false;
            for (member, team) in self.matched_team.iter().enumerate() {
                if !open[*team] && self.teams_of[member].iter().any(|team| open[*team]) {
                    open[*team] = true;
                    changed = true;
                }
            }
        }
        open
    }

    fn representative(&self, team: usize) -> Option<usize> {
        self.representatives.get(team).copied().flatten()
    }

    /// Searches for an augmenting path for a new member of `teams`. Returns the unmatched team at its end, if any, and
    /// the member who would take each visited team (`None` for the new member).
    fn find_augmenting_path(&self, teams: &[usize]) -> (Option<usize>, BTreeMap<usize, Option<usize>>) {
        let is_open = |team: &&usize| !self.dead_ends.get(**team).copied().unwrap_or(false);
        let mut stack: Vec<usize> = teams.iter().filter(is_open).copied().collect();
        let mut via: BTreeMap<usize, Option<usize>> = stack.iter().map(|team| (*team, None)).collect();
        while let Some(team) = stack.pop() {
            let Some(holder) = self.representative(team) else { return (Some(team), via) };
            for next in self.teams_of[holder].iter().filter(is_open) {
                if !via.contains_key(next) {
                    via.insert(*next, Some(holder));
                    stack.push(*next);
                }
            }
        }
        (None, via)
    }
}

/// Extends `items` with `filler` so that `index` is valid.
fn ensure_index<T: Clone>(items: &mut Vec<T>, index: usize, filler: T) {
    if items.len() <= index {
        items.resize(index + 1, filler);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    fn teams(ids: &[u128]) -> BTreeSet<TeamId> {
        ids.iter().map(|id| TeamId(Uuid::from_u128(*id))).collect()
    }

    #[test]
    fn member_of_two_teams_represents_the_team_that_is_needed() {
        // A greedy assignment would give team 1 to the first member and leave no team for the second.
        assert_eq!(distinct_teams([&teams(&[1, 2]), &teams(&[1])]), 2);
        assert_eq!(distinct_teams([&teams(&[1, 2]), &teams(&[1]), &teams(&[2])]), 2);
        assert_eq!(distinct_teams([&teams(&[1, 2]), &teams(&[1, 3]), &teams(&[1])]), 3);
    }

    #[test]
    fn member_of_many_teams_represents_only_one() {
        assert_eq!(distinct_teams([&teams(&[1, 2, 3])]), 1);
    }

    #[test]
    fn members_without_a_team_represent_no_team() {
        assert_eq!(distinct_teams([&teams(&[]), &teams(&[])]), 0);
        assert_eq!(distinct_teams([]), 0);
    }

    #[test]
    fn long_augmenting_path_does_not_overflow_the_stack() {
        let chain: Vec<BTreeSet<TeamId>> = (0..2000u128).rev().map(|i| teams(&[i, i + 1])).collect();
        assert_eq!(distinct_teams(chain.iter().chain([&teams(&[0])])), 2001);
    }

    #[test]
    fn team_is_augmentable_if_its_representative_can_move() {
        let mut matching = Matching::default();
        assert!(matching.add(&Rc::from([0, 1])));
        assert_eq!(matching.augmentable_teams(3), [true, true, true]);
        assert!(matching.add(&Rc::from([0])));
        assert_eq!(matching.augmentable_teams(3), [false, false, true]);
        assert!(!matching.would_add(&[0, 1]));
        assert!(matching.would_add(&[1, 2]));
    }
}
