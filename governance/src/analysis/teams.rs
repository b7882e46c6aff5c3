//! Enumerates combinations of teams, and finds the members who belong only to the chosen teams.

use crate::evaluation::Looks;
use crate::ids::{MemberId, TeamId};
use crate::people::Member;
use std::collections::{BTreeMap, BTreeSet};

/// Members grouped by team.
pub(super) struct Teams<'a> {
    /// Sorted by size, largest first, so that each team's size is an upper bound for the teams after it.
    teams: Vec<(TeamId, Vec<&'a Member>)>,
    pub(super) teamless: Vec<MemberId>,
}

impl<'a> Teams<'a> {
    pub(super) fn of(members: impl Iterator<Item = &'a Member>) -> Self {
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
        chosen.iter().map(|place| self.teams[*place].1.len()).sum()
    }

    /// Enumerates every combination of `size` teams.
    pub(super) fn choose(&self, size: usize) -> Chooser {
        let sizes: Vec<usize> = self.teams.iter().map(|(_, members)| members.len()).collect();
        Chooser { places: (size <= sizes.len()).then(|| (0..size).collect()), sizes }
    }

    /// Returns the members who belong only to the chosen teams, excluding members without a team. Returns `None` if a
    /// smaller combination yields the same members.
    pub(super) fn within(&self, chosen: &[usize]) -> Option<BTreeSet<MemberId>> {
        let teams: BTreeSet<TeamId> = chosen.iter().map(|place| self.teams[*place].0).collect();
        let members = chosen.iter().flat_map(|place| &self.teams[*place].1);
        let freed: Vec<&Member> = members.copied().filter(|member| member.teams.is_subset(&teams)).collect();
        let needed: BTreeSet<TeamId> = freed.iter().flat_map(|member| member.teams.iter().copied()).collect();
        (needed == teams).then(|| freed.into_iter().map(|member| member.id).collect())
    }
}

/// An enumeration of team combinations, each given as a list of team indexes.
pub(super) struct Chooser {
    /// The team sizes, in descending order.
    sizes: Vec<usize>,
    /// The next combination as ascending indexes, or `None` after the last one.
    places: Option<Vec<usize>>,
}

impl Chooser {
    /// Returns the next combination with at least `min_memberships` memberships in total. Returns `None` at the end, or
    /// when the budget runs out.
    pub(super) fn next(&mut self, least: usize, looks: &Looks) -> Option<Vec<usize>> {
        while let Some(places) = self.places.take().filter(|_| !looks.spent()) {
            looks.take(places.len() + 1);
            let enough = places.iter().map(|place| self.sizes[*place]).sum::<usize>() >= least;
            self.places = self.after(places.clone(), enough);
            if enough {
                return Some(places);
            }
        }
        None
    }

    /// Returns the combination after `indexes`. If `indexes` is too small, skips the combinations that differ only in
    /// its trailing run of consecutive indexes. Teams are sorted by descending size, so those are too small as well.
    fn after(&self, mut places: Vec<usize>, enough: bool) -> Option<Vec<usize>> {
        let size = places.len();
        let mut at = size;
        if !enough {
            at = size.saturating_sub(1);
            while at > 0 && places[at - 1] + 1 == places[at] {
                at -= 1;
            }
        }
        while at > 0 {
            at -= 1;
            let next = places[at] + 1;
            if next + (size - at) <= self.sizes.len() {
                for (step, place) in places[at..].iter_mut().enumerate() {
                    *place = next + step;
                }
                return Some(places);
            }
        }
        None
    }
}
