//! Checks whether a policy could be satisfied if all eligible members approved.

use super::MissingRequirement;
use super::matching::Matching;
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::people::{Member, Requesters, Roster};
use crate::policy::Policy;
use crate::policy::approvers::eligible;
use std::collections::BTreeMap;
use std::rc::Rc;

/// The eligible approvers of a policy. They're counted once, so it's cheap to exclude a requester and the owner of
/// their API token.
pub(crate) struct ApproverSupply<'a> {
    policy: &'a Policy,
    roster: &'a Roster,
    eligible: BTreeMap<MemberId, &'a Member>,
    /// The number of eligible members in each relevant team. `role_sizes` is the same for each required role.
    team_sizes: BTreeMap<TeamId, usize>,
    role_sizes: BTreeMap<OrgRoleId, usize>,
    /// The number of distinct teams that the members can represent, capped at one more than the quorum needs.
    distinct_teams: usize,
    /// The members who represent those teams in one maximum matching.
    representatives: Vec<MemberId>,
}

impl<'a> ApproverSupply<'a> {
    pub fn new(policy: &'a Policy, roster: &'a Roster) -> Self {
        let eligible: BTreeMap<MemberId, &Member> =
            eligible(policy, None, roster).map(|(member, _)| (member.id, member)).collect();
        let mut supply = Self {
            policy,
            roster,
            eligible,
            team_sizes: BTreeMap::new(),
            role_sizes: BTreeMap::new(),
            distinct_teams: 0,
            representatives: Vec::new(),
        };
        let quorum = &policy.template.quorum;
        let every_team = quorum.min_distinct_teams > 0;
        for member in supply.eligible.values() {
            for team in member.teams.iter().filter(|team| every_team || quorum.required_team_ids.contains(team)) {
                *supply.team_sizes.entry(*team).or_default() += 1;
            }
            for role in member.roles.intersection(&quorum.required_org_roles) {
                *supply.role_sizes.entry(*role).or_default() += 1;
            }
        }
        if every_team {
            supply.representatives = supply.find_representatives(&[]);
            supply.distinct_teams = supply.representatives.len();
        }
        supply
    }

    /// Returns the eligible members who can't approve because they count as the requester.
    fn excluded_members(&self, requester: Requesters) -> Vec<&'a Member> {
        if self.policy.template.requester_can_approve {
            return Vec::new();
        }
        let requester = self.roster.counted_requesters(requester);
        requester.iter().filter_map(|id| self.eligible.get(&id)).copied().collect()
    }

    /// Whether a request by this member leaves the pool unchanged.
    pub fn excludes_no_one(&self, requester: MemberId) -> bool {
        self.excluded_members(requester.into()).is_empty()
    }

    /// Whether the policy can be satisfied without any one member, and so for every single requester.
    pub fn can_spare_anyone(&self) -> bool {
        let quorum = &self.policy.template.quorum;
        let has_spare = |size: Option<&usize>| size.is_some_and(|size| *size > 1);
        self.eligible.len() > quorum.min_approvals as usize
            && (quorum.min_distinct_teams == 0 || self.distinct_teams > quorum.min_distinct_teams as usize)
            && quorum.required_user_ids.is_empty()
            && quorum.required_team_ids.iter().all(|id| has_spare(self.team_sizes.get(id)))
            && quorum.required_org_roles.iter().all(|id| has_spare(self.role_sizes.get(id)))
    }

    /// Explains why the whole pool can't satisfy the policy for a request by `requester`. Empty if it can.
    pub fn reasons(&self, requester: impl Into<Requesters>) -> Vec<String> {
        let excluded = self.excluded_members(requester.into());
        self.missing(&excluded).into_iter().map(|missing| self.describe_missing(missing, &excluded)).collect()
    }

    /// Returns the requirements that stay unmet if everyone except `excluded` approves.
    fn missing(&self, excluded: &[&Member]) -> Vec<MissingRequirement> {
        let quorum = &self.policy.template.quorum;
        let mut missing = Vec::new();
        let have = self.count_without(excluded);
        let need = quorum.min_approvals as usize;
        if have < need {
            missing.push(MissingRequirement::Approvals(need - have));
        }
        let need = quorum.min_distinct_teams as usize;
        let have = self.distinct_teams_without(excluded, need);
        if have < need {
            missing.push(MissingRequirement::DistinctTeams(need - have, have));
        }
        let users =
            quorum.required_user_ids.iter().filter(|id| is_among(**id, excluded) || !self.eligible.contains_key(id));
        missing.extend(users.map(|id| MissingRequirement::User(*id)));
        let teams = quorum.required_team_ids.iter().filter(|id| self.team_size_without(**id, excluded) == 0);
        missing.extend(teams.map(|id| MissingRequirement::Team(*id)));
        let holders = |id: &OrgRoleId| {
            let excluded = excluded.iter().filter(|excluded| excluded.roles.contains(id)).count();
            self.role_sizes.get(id).copied().unwrap_or(0) - excluded
        };
        missing.extend(
            quorum.required_org_roles.iter().filter(|id| holders(id) == 0).map(|id| MissingRequirement::Role(*id)),
        );
        missing
    }

    fn count_without(&self, excluded: &[&Member]) -> usize {
        self.eligible.len() - excluded.len()
    }

    fn team_size_without(&self, id: TeamId, excluded: &[&Member]) -> usize {
        let excluded = excluded.iter().filter(|excluded| excluded.teams.contains(&id)).count();
        self.team_sizes.get(&id).copied().unwrap_or(0) - excluded
    }

    /// Returns how many distinct teams can be represented without `excluded`, as far as it matters for `need`.
    /// Recomputes the matching only if a representative is excluded and there aren't enough spare teams.
    fn distinct_teams_without(&self, excluded: &[&Member], need: usize) -> usize {
        let must_recompute = self.distinct_teams < need + excluded.len()
            && excluded.iter().any(|excluded| self.representatives.contains(&excluded.id));
        if must_recompute { self.find_representatives(excluded).len() } else { self.distinct_teams }
    }

    /// Returns the members who represent a team in a maximum matching.
    fn find_representatives(&self, excluded: &[&Member]) -> Vec<MemberId> {
        let numbers: BTreeMap<TeamId, usize> =
            self.team_sizes.keys().enumerate().map(|(number, team)| (*team, number)).collect();
        let mut matching = Matching::default();
        let others = self.eligible.values().filter(|member| !is_among(member.id, excluded));
        let adds_team = |member: &&&Member| {
            let teams: Rc<[usize]> = member.teams.iter().filter_map(|team| numbers.get(team)).copied().collect();
            matching.add(&teams)
        };
        // With one spare team, any single member can be excluded.
        let enough = self.policy.template.quorum.min_distinct_teams as usize + 1;
        others.filter(adds_team).take(enough).map(|member| member.id).collect()
    }

    fn describe_missing(&self, missing: MissingRequirement, excluded: &[&Member]) -> String {
        let roster = self.roster;
        match missing {
            MissingRequirement::Approvals(count) => match self.count_without(excluded) {
                0 => t!(evaluation.no_approvers, count),
                only => t!(evaluation.few_approvers, count = count + only, available = only),
            },
            MissingRequirement::DistinctTeams(count, have) => {
                let teams = self.team_sizes.keys().filter(|team| self.team_size_without(**team, excluded) > 0).count();
                let why = match (teams, have) {
                    (0, _) => t!(evaluation.no_team_has_approvers).to_owned(),
                    (1, 1) => t!(evaluation.one_team_has_approvers).to_owned(),
                    (teams, have) if teams == have => t!(evaluation.few_teams_have_approvers, count = have),
                    // There are enough teams, but each member can represent only one.
                    (_, have) => t!(evaluation.approvers_share_teams, count = have),
                };
                t!(evaluation.few_teams, count = count + have, why)
            }
            MissingRequirement::User(id) if is_among(id, excluded) => {
                t!(evaluation.needs_requester, name = roster.member_name(id))
            }
            MissingRequirement::User(id) if roster.duplicate_of(id).is_some() => {
                t!(evaluation.needs_duplicate, name = roster.member_name(id))
            }
            MissingRequirement::User(id) => t!(evaluation.needs_deactivated, name = roster.member_name(id)),
            MissingRequirement::Team(id) => t!(evaluation.needs_team_member, team = roster.team_name(id)),
            MissingRequirement::Role(id) => t!(evaluation.needs_role_holder, role = roster.role_name(id)),
        }
    }
}

fn is_among(id: MemberId, members: &[&Member]) -> bool {
    members.iter().any(|member| member.id == id)
}
