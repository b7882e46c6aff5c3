//! Suggests approvers who could complete a request, as slots to fill: "Ana, one of SRE, and one tech-lead".

use super::smallest::{CoverProblem, NeedKind, SearchState, solve};
use crate::ids::MemberId;
use crate::organization::people::{Requesters, Roster};
use crate::policy::{Approval, Policy};
use crate::support::names::sort_key;
use std::collections::BTreeSet;

/// A smallest set of members whose approvals would satisfy all policies, with their possible substitutes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApproverSuggestion {
    /// The suggested members. Empty if all policies are already satisfied.
    pub members: Vec<MemberId>,
    /// The suggestion as slots, each with the members who could fill it.
    pub slots: Vec<ApproverSlot>,
    /// Whether the set is proven to be the smallest (see [`super::SmallestApproverSet`]).
    pub proven: bool,
}

/// One position, or several equivalent positions, in a suggested set of approvers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApproverSlot {
    /// The number of approvals needed for this slot.
    pub count: usize,
    /// The candidates. Any `count` of them complete the request, if the other slots are filled as suggested.
    pub from: Vec<MemberId>,
    /// Whether the chosen members must represent `count` distinct teams.
    pub different_teams: bool,
    /// A description such as "Ana", "Ana or Bo", "one of Ana, Bo or Cy", "one of SRE", "one tech-lead" or "any 2 of
    /// Ana, Bo and 14 others".
    pub description: String,
}

impl ApproverSuggestion {
    /// Describes all slots: "Ana, one of SRE, and one tech-lead". Empty if there are none. If someone could
    /// fill several slots, it adds that they can't fill more than one.
    pub fn describe(&self) -> String {
        let mut parts: Vec<&str> = self.slots.iter().map(|slot| slot.description.as_str()).collect();
        let Some(last) = parts.pop() else { return String::new() };
        let is_list = |part: &str| {
            [t!(evaluation.spaced_and), t!(evaluation.spaced_or), ","].iter().any(|joint| part.contains(joint))
        };
        let slots = match parts.as_slice() {
            [] => last.to_owned(),
            [first] if !is_list(first) && !is_list(last) => t!(evaluation.two_parts, first, last),
            _ => t!(evaluation.many_parts, parts = parts.join(", "), last),
        };
        let mut seen = BTreeSet::new();
        if self.slots.iter().flat_map(|slot| &slot.from).all(|candidate| seen.insert(candidate)) {
            return slots;
        }
        t!(evaluation.different_people, slots, people = self.members.len())
    }
}

/// Finds the smallest set of active members whose approvals, added to `approved`, satisfy all `policies` on a request
/// by `requester`. Returns `None` if there is no such set. See [`super::smallest`] for the complexity.
pub fn suggest_approvers(
    policies: &[&Policy],
    approved: &BTreeSet<Approval>,
    requester: impl Into<Requesters>,
    roster: &Roster,
) -> Option<ApproverSuggestion> {
    let everyone = roster.members().map(|member| member.id);
    let problem = CoverProblem::new(policies, approved, everyone, requester, roster);
    let (state, proven) = solve(&problem)?;
    let by_name = |id: &MemberId| (sort_key(roster.member_name(*id)), *id);
    let mut members = state.members(&problem);
    members.sort_by_cached_key(by_name);
    let proposed = members.iter().copied().collect();
    let slots = SlotBuilder { problem: &problem, approved, roster, state, proposed }.slots();
    Some(ApproverSuggestion { members, slots, proven })
}

struct SlotBuilder<'a> {
    problem: &'a CoverProblem,
    approved: &'a BTreeSet<Approval>,
    roster: &'a Roster,
    /// The search state with all suggested members picked.
    state: SearchState,
    proposed: BTreeSet<MemberId>,
}

impl SlotBuilder<'_> {
    /// Builds the slots, sorted by their number of candidates, fewest first.
    fn slots(&self) -> Vec<ApproverSlot> {
        let mut groups: Vec<usize> = self.state.picks.clone();
        groups.sort_unstable();
        groups.dedup();
        let mut slots = Vec::new();
        // Picked members who meet the same requirements can sometimes be merged into one slot.
        while let Some(first) = groups.first() {
            let serves = &self.problem.peers[*first].serves;
            let (same, others): (Vec<usize>, Vec<usize>) =
                groups.iter().partition(|peers| self.problem.peers[**peers].serves == *serves);
            groups = others;
            let single_slots: Vec<ApproverSlot> = same.iter().flat_map(|peers| self.slots_for_group(*peers)).collect();
            match self.merged_slot(&same, &single_slots) {
                Some(slot) => slots.push(slot),
                None => slots.extend(single_slots),
            }
        }
        slots.sort_by(|a, b| (a.from.len(), &a.description).cmp(&(b.from.len(), &b.description)));
        slots
    }

    /// Builds one slot for each member picked from the group of interchangeable candidates at index `peers`.
    fn slots_for_group(&self, peers: usize) -> Vec<ApproverSlot> {
        let mut picks = self.state.picks.clone();
        picks.remove(picks.iter().position(|pick| *pick == peers).unwrap_or_default());
        let others = SearchState::from_picks(self.problem, picks);
        let open: Vec<usize> = others.open_needs().collect();
        let substitutes = self.substitutes_for(&others, &open);
        let picked = self.problem.peers[peers].members.iter().take(self.state.picked_count(peers));
        picked
            .map(|picked| {
                let from = substitutes.iter().chain([picked]).copied().collect();
                // Check whether the candidates are exactly the members of a required team or role.
                let team_or_role = open.iter().find_map(|need| {
                    let kind = self.problem.needs[*need].kind;
                    let all = self.members_of(&self.problem.needs[*need].serving_groups);
                    let all = all.filter(|id| id == picked || !self.proposed.contains(id));
                    (kind.is_single_approval() && all.collect::<BTreeSet<_>>() == from).then_some(kind)
                });
                self.build_slot(1, from, false, team_or_role)
            })
            .collect()
    }

    /// Merges the picks from `groups`, which serve the same needs, into one slot if all candidates are interchangeable.
    /// `single_slots` are the picks' individual slots.
    fn merged_slot(&self, groups: &[usize], single_slots: &[ApproverSlot]) -> Option<ApproverSlot> {
        let count = single_slots.len();
        let serves = &self.problem.peers[*groups.first()?].serves;
        let rest = SearchState::from_picks(
            self.problem,
            self.state.picks.iter().copied().filter(|pick| !groups.contains(pick)),
        );
        let open: Vec<usize> = rest.open_needs().filter(|need| serves.contains(need)).collect();
        let mut from: BTreeSet<MemberId> = self.substitutes_for(&rest, &open);
        from.extend(single_slots.iter().flat_map(|slot| &slot.from).filter(|id| self.proposed.contains(id)));
        let teams = open.iter().filter(|need| self.problem.needs[**need].kind == NeedKind::Teams);
        let different_teams = teams.clone().next().is_some();
        if different_teams && (teams.clone().any(|need| rest.remaining[*need] != count) || self.teams_overlap(&from)) {
            return None;
        }
        // The merged slot must include every candidate of the individual slots.
        let covers_all = single_slots.iter().flat_map(|slot| &slot.from).all(|id| from.contains(id));
        (count > 1 && covers_all && from.len() > count).then(|| self.build_slot(count, from, different_teams, None))
    }

    /// Whether a candidate shares a team with another existing or suggested approver. If so, "from different teams"
    /// wouldn't fully describe the requirement.
    fn teams_overlap(&self, from: &BTreeSet<MemberId>) -> bool {
        let others = self.approved.iter().map(|approval| &approval.of).chain(self.proposed.difference(from));
        let teams = |id: &MemberId| self.roster.active(*id).into_iter().flat_map(|member| &member.teams);
        let taken: BTreeSet<_> = others.flat_map(teams).collect();
        from.iter().flat_map(teams).any(|team| taken.contains(team))
    }

    /// Returns the members who aren't suggested but serve all of `needs`, given the picks in `state`.
    fn substitutes_for(&self, state: &SearchState, needs: &[usize]) -> BTreeSet<MemberId> {
        let teams = state.open_teams(self.problem);
        let serves = |peers: &usize| {
            let peers = &self.problem.peers[*peers];
            needs.iter().all(|need| {
                peers.serves.binary_search(need).is_ok()
                    && (self.problem.needs[*need].kind != NeedKind::Teams
                        || peers.teams.iter().any(|team| teams[*need][*team]))
            })
        };
        let groups: Vec<usize> = (0..self.problem.peers.len()).filter(serves).collect();
        self.members_of(&groups).filter(|id| !self.proposed.contains(id)).collect()
    }

    fn members_of(&self, groups: &[usize]) -> impl Iterator<Item = MemberId> {
        groups.iter().flat_map(|peers| self.problem.peers[*peers].members.iter().copied())
    }

    fn build_slot(
        &self,
        count: usize,
        from: BTreeSet<MemberId>,
        different_teams: bool,
        team_or_role: Option<NeedKind>,
    ) -> ApproverSlot {
        let mut from: Vec<MemberId> = from.into_iter().collect();
        from.sort_by_cached_key(|id| (sort_key(self.roster.member_name(*id)), *id));
        let name = |id: &MemberId| self.roster.member_name(*id);
        let description = match (from.as_slice(), team_or_role) {
            ([one], _) => name(one).to_owned(),
            ([one, two], _) if count == 1 => t!(evaluation.one_or_other, first = name(one), second = name(two)),
            ([one, two, three], _) if count == 1 => {
                t!(evaluation.one_of_three, first = name(one), second = name(two), third = name(three))
            }
            (_, Some(NeedKind::Team(team))) => t!(evaluation.one_of_team, team = self.roster.team_name(team)),
            (_, Some(NeedKind::Role(role))) => t!(evaluation.one_with_role, role = self.roster.role_name(role)),
            ([one, two, rest @ ..], _) if count == 1 => {
                t!(evaluation.one_of_many, first = name(one), second = name(two), count = rest.len())
            }
            (all, _) => {
                let different = if different_teams { t!(evaluation.from_different_teams) } else { "" };
                let names = match all {
                    [one, two, three] => {
                        t!(evaluation.three_names, first = name(one), second = name(two), third = name(three))
                    }
                    [one, two, rest @ ..] => {
                        t!(evaluation.many_names, first = name(one), second = name(two), count = rest.len())
                    }
                    few => few.iter().map(name).collect::<Vec<_>>().join(t!(evaluation.spaced_and)),
                };
                t!(evaluation.any_of, count, names, teams = different)
            }
        };
        ApproverSlot { count, from, different_teams, description }
    }
}
