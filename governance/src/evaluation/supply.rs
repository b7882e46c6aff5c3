//! Checks whether a policy could be satisfied if all eligible members approved.

use super::Missing;
use super::matching::Matching;
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::people::{Member, Requesters, Roster};
use crate::policy::Policy;
use crate::policy::approvers::eligible;
use std::collections::BTreeMap;
use std::rc::Rc;

/// The eligible approvers of a policy. They're counted once, so it's cheap to exclude a requester and the owner of
/// their API token.
pub(crate) struct Supply<'a> {
    policy: &'a Policy,
    roster: &'a Roster,
    eligible: BTreeMap<MemberId, &'a Member>,
    /// The number of eligible members in each relevant team, and below in each required role.
    in_teams: BTreeMap<TeamId, usize>,
    in_roles: BTreeMap<OrgRoleId, usize>,
    /// The number of distinct teams that the members can represent, capped at one more than the quorum needs.
    stand_for: usize,
    /// The members who represent those teams in one maximum matching.
    standing: Vec<MemberId>,
}

impl<'a> Supply<'a> {
    pub fn new(policy: &'a Policy, roster: &'a Roster) -> Self {
        let eligible: BTreeMap<MemberId, &Member> =
            eligible(policy, None, roster).map(|(member, _)| (member.id, member)).collect();
        let mut supply = Self {
            policy,
            roster,
            eligible,
            in_teams: BTreeMap::new(),
            in_roles: BTreeMap::new(),
            stand_for: 0,
            standing: Vec::new(),
        };
        let quorum = &policy.template.quorum;
        let every_team = quorum.min_distinct_teams > 0;
        for member in supply.eligible.values() {
            for team in member.teams.iter().filter(|team| every_team || quorum.required_team_ids.contains(team)) {
                *supply.in_teams.entry(*team).or_default() += 1;
            }
            for role in member.roles.intersection(&quorum.required_org_roles) {
                *supply.in_roles.entry(*role).or_default() += 1;
            }
        }
        if every_team {
            supply.standing = supply.stand(&[]);
            supply.stand_for = supply.standing.len();
        }
        supply
    }

    /// Returns the eligible members who can't approve because they count as the requester.
    fn left_out(&self, requester: Requesters) -> Vec<&'a Member> {
        let bars = !self.policy.template.requester_can_approve;
        let requester = self.roster.counted_requesters(requester);
        requester.iter().filter(|_| bars).filter_map(|id| self.eligible.get(&id)).copied().collect()
    }

    /// Whether a request by this member leaves the pool unchanged.
    pub fn leaves_nobody_out(&self, requester: MemberId) -> bool {
        self.left_out(requester.into()).is_empty()
    }

    /// Explains why the whole pool can't satisfy the policy for a request by `requester`. Empty if it can.
    pub fn reasons(&self, requester: impl Into<Requesters>) -> Vec<String> {
        let out = self.left_out(requester.into());
        self.missing(&out).into_iter().map(|missing| self.reason(missing, &out)).collect()
    }

    /// Returns the requirements that stay unmet if everyone except `excluded` approves.
    fn missing(&self, out: &[&Member]) -> Vec<Missing> {
        let quorum = &self.policy.template.quorum;
        let mut missing = Vec::new();
        let (have, need) = (self.count(out), quorum.min_approvals as usize);
        if have < need {
            missing.push(Missing::Approvals(need - have));
        }
        let need = quorum.min_distinct_teams as usize;
        let have = self.stand_for_without(out, need);
        if have < need {
            missing.push(Missing::DistinctTeams(need - have, have));
        }
        let users = quorum.required_user_ids.iter().filter(|id| is_among(**id, out) || !self.eligible.contains_key(id));
        missing.extend(users.map(|id| Missing::User(*id)));
        let teams = quorum.required_team_ids.iter().filter(|id| self.in_team(**id, out) == 0);
        missing.extend(teams.map(|id| Missing::Team(*id)));
        let holders = |id: &OrgRoleId| {
            let out = out.iter().filter(|out| out.roles.contains(id)).count();
            self.in_roles.get(id).copied().unwrap_or(0) - out
        };
        missing.extend(quorum.required_org_roles.iter().filter(|id| holders(id) == 0).map(|id| Missing::Role(*id)));
        missing
    }

    fn count(&self, out: &[&Member]) -> usize {
        self.eligible.len() - out.len()
    }

    fn in_team(&self, id: TeamId, out: &[&Member]) -> usize {
        let out = out.iter().filter(|out| out.teams.contains(&id)).count();
        self.in_teams.get(&id).copied().unwrap_or(0) - out
    }

    /// Returns how many distinct teams can be represented without `excluded`, as far as it matters for `need`.
    /// Recomputes the matching only if a representative is excluded and there aren't enough spare teams.
    fn stand_for_without(&self, out: &[&Member], need: usize) -> usize {
        let missed = self.stand_for < need + out.len() && out.iter().any(|out| self.standing.contains(&out.id));
        if missed { self.stand(out).len() } else { self.stand_for }
    }

    /// Returns the members who represent a team in a maximum matching.
    fn stand(&self, out: &[&Member]) -> Vec<MemberId> {
        let numbers: BTreeMap<TeamId, usize> =
            self.in_teams.keys().enumerate().map(|(number, team)| (*team, number)).collect();
        let mut matching = Matching::default();
        let others = self.eligible.values().filter(|member| !is_among(member.id, out));
        let stands = |member: &&&Member| {
            let teams: Rc<[usize]> = member.teams.iter().filter_map(|team| numbers.get(team)).copied().collect();
            matching.add(&teams)
        };
        // With one spare team, any single member can be excluded.
        let enough = self.policy.template.quorum.min_distinct_teams as usize + 1;
        others.filter(stands).take(enough).map(|member| member.id).collect()
    }

    fn reason(&self, missing: Missing, out: &[&Member]) -> String {
        let roster = self.roster;
        match missing {
            Missing::Approvals(count) => match self.count(out) {
                0 => t!(evaluation.no_approvers, count),
                only => t!(evaluation.few_approvers, count = count + only, available = only),
            },
            Missing::DistinctTeams(count, have) => {
                let teams = self.in_teams.keys().filter(|team| self.in_team(**team, out) > 0).count();
                let why = match (teams, have) {
                    (0, _) => t!(evaluation.no_team_has_approvers).to_owned(),
                    (1, 1) => t!(evaluation.one_team_has_approvers).to_owned(),
                    (teams, have) if teams == have => t!(evaluation.few_teams_have_approvers, count = have),
                    // There are enough teams, but each member can represent only one.
                    (_, have) => t!(evaluation.approvers_share_teams, count = have),
                };
                t!(evaluation.few_teams, count = count + have, why)
            }
            Missing::User(id) if is_among(id, out) => {
                t!(evaluation.needs_requester, name = roster.member_name(id))
            }
            Missing::User(id) if roster.duplicate_of(id).is_some() => {
                t!(evaluation.needs_duplicate, name = roster.member_name(id))
            }
            Missing::User(id) => t!(evaluation.needs_deactivated, name = roster.member_name(id)),
            Missing::Team(id) => t!(evaluation.needs_team_member, team = roster.team_name(id)),
            Missing::Role(id) => t!(evaluation.needs_role_holder, role = roster.role_name(id)),
        }
    }
}

fn is_among(id: MemberId, members: &[&Member]) -> bool {
    members.iter().any(|member| member.id == id)
}
