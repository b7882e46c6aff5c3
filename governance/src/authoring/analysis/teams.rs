//! Enumerates combinations of teams, and finds the members who belong only to the chosen teams.

use crate::evaluation::SearchBudget;
use crate::ids::{MemberId, TeamId};
use crate::organization::people::Member;
use std::collections::{BTreeMap, BTreeSet};

/// Members grouped by team.
pub(super) struct MembersByTeam<'a> {
    /// Sorted by size, largest first, so that each team's size is an upper bound for the teams after it.
    teams: Vec<(TeamId, Vec<&'a Member>)>,
    pub(super) teamless: Vec<MemberId>,
}

impl<'a> MembersByTeam<'a> {
    pub(super) fn from_members(members: impl Iterator<Item = &'a Member>) -> Self {
        let (mut teams, mut teamless) = (BTreeMap::<TeamId, Vec<&Member>>::new(), Vec::new());
        for member in members {
            if member.teams.is_empty() {
                teamless.push(member.id);
            }
            for team in &member.teams {
                teams.entry(*team).or_default().push(member);
            }
        }
        let mut teams: Vec<_> = teams.into_iter().collect();
        teams.sort_by_key(|(_, members)| std::cmp::Reverse(members.len()));
        Self { teams, teamless }
    }

    /// Returns the number of teams that have members.
    pub(super) fn count(&self) -> usize {
        self.teams.len()
    }

    /// Returns the total number of memberships in the teams at these indexes.
    pub(super) fn memberships(&self, chosen: &[usize]) -> usize {
        chosen.iter().map(|index| self.teams[*index].1.len()).sum()
    }

    /// Enumerates every combination of `size` teams.
    pub(super) fn combinations(&self, size: usize) -> TeamCombinations {
        let sizes: Vec<usize> = self.teams.iter().map(|(_, members)| members.len()).collect();
        TeamCombinations { next_indexes: (size <= sizes.len()).then(|| (0..size).collect()), sizes }
    }

    /// Returns the members who belong only to the chosen teams, excluding members without a team. Returns `None` if a
    /// smaller combination yields the same members.
    pub(super) fn members_only_in(&self, chosen: &[usize]) -> Option<BTreeSet<MemberId>> {
        let teams: BTreeSet<TeamId> = chosen.iter().map(|index| self.teams[*index].0).collect();
        let members = chosen.iter().flat_map(|index| &self.teams[*index].1);
        let freed: Vec<&Member> = members.copied().filter(|member| member.teams.is_subset(&teams)).collect();
        let needed: BTreeSet<TeamId> = freed.iter().flat_map(|member| member.teams.iter().copied()).collect();
        (needed == teams).then(|| freed.into_iter().map(|member| member.id).collect())
    }
}

/// An enumeration of team combinations, each given as a list of team indexes.
pub(super) struct TeamCombinations {
    /// The team sizes, in descending order.
    sizes: Vec<usize>,
    /// The next combination as ascending indexes, or `None` after the last one.
    next_indexes: Option<Vec<usize>>,
}

impl TeamCombinations {
    /// Returns the next combination with at least `min_memberships` memberships in total. Returns `None` at the end, or
    /// when `budget` has no search steps left.
    pub(super) fn next(&mut self, min_memberships: usize, budget: &SearchBudget) -> Option<Vec<usize>> {
        while let Some(indexes) = self.next_indexes.take().filter(|_| !budget.is_exhausted()) {
            budget.consume(indexes.len() + 1);
            let is_large_enough = indexes.iter().map(|index| self.sizes[*index]).sum::<usize>() >= min_memberships;
            self.next_indexes = self.successor(indexes.clone(), is_large_enough);
            if is_large_enough {
                return Some(indexes);
            }
        }
        None
    }

    /// Returns the combination after `indexes`. If `indexes` is too small, skips the combinations that differ only in
    /// its trailing run of consecutive indexes. Teams are sorted by descending size, so those are too small as well.
    fn successor(&self, mut indexes: Vec<usize>, is_large_enough: bool) -> Option<Vec<usize>> {
        let size = indexes.len();
        let mut at = size;
        if !is_large_enough {
            at = size.saturating_sub(1);
            while at > 0 && indexes[at - 1] + 1 == indexes[at] {
                at -= 1;
            }
        }
        while at > 0 {
            at -= 1;
            let next = indexes[at] + 1;
            if next + (size - at) <= self.sizes.len() {
                for (step, index) in indexes[at..].iter_mut().enumerate() {
                    *index = next + step;
                }
                return Some(indexes);
            }
        }
        None
    }
}
