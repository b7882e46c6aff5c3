//! The input of the approver search: unmet quorum requirements, and the candidates who can meet them.

use super::super::matching::Matching;
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::people::{Member, Requesters, Roster};
use crate::policy::{Approval, Policy};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The type of a quorum requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::evaluation) enum NeedKind {
    /// A number of approvals.
    Count,
    /// A number of distinct teams, each represented by a different approver.
    Teams,
    /// One approval from the given member.
    User(MemberId),
    /// One approval from a member of the team.
    Team(TeamId),
    /// One approval by a holder of the role.
    Role(OrgRoleId),
}

impl NeedKind {
    /// Whether a single approval from a specific set of members meets the need.
    pub const fn is_single_approval(self) -> bool {
        matches!(self, Self::User(_) | Self::Team(_) | Self::Role(_))
    }
}

/// A requirement of a policy that isn't met yet.
#[derive(Debug)]
pub(in crate::evaluation) struct Need {
    pub kind: NeedKind,
    /// The policy's index in the list of policies.
    pub policy: usize,
    /// The number of approvals or teams that are missing before the search starts.
    pub missing: usize,
    /// The indexes of the peer groups that can serve this need.
    pub serving_groups: Vec<usize>,
    /// For [`NeedKind::Teams`], the assignment of existing approvers to teams.
    pub matching: Matching,
}

/// Interchangeable candidates, who serve the same needs through the same teams.
#[derive(Debug)]
pub(in crate::evaluation) struct PeerGroup {
    pub members: Vec<MemberId>,
    /// The indexes of the needs that the group can serve, in ascending order.
    pub serves: Vec<usize>,
    /// The indexes of the group's teams. Empty if no policy needs distinct teams.
    pub teams: Rc<[usize]>,
}

/// The unmet needs of all policies, and the candidates for them.
#[derive(Debug)]
pub(in crate::evaluation) struct CoverProblem {
    pub needs: Vec<Need>,
    /// Sorted by the number of needs served, so the least versatile members are picked first when anyone would do.
    pub peers: Vec<PeerGroup>,
    pub team_count: usize,
}

impl CoverProblem {
    /// Collects the needs of `policies` that `approved` leaves unmet, and groups the `candidates` who can serve them. A
    /// member who already gave an approval can't give another.
    pub fn new(
        policies: &[&Policy],
        approved: &BTreeSet<Approval>,
        candidates: impl IntoIterator<Item = impl Into<Approval>>,
        requester: impl Into<Requesters>,
        roster: &Roster,
    ) -> Self {
        let requester = requester.into();
        let mut teams = TeamIndexes::default();
        let mut needs = Vec::new();
        // For each policy, the members whose approvals already count.
        let mut counted_by_policy = Vec::new();
        for (number, policy) in policies.iter().enumerate() {
            let counts = |approval: &&Approval| approval.eligibility(policy, requester, roster).is_eligible();
            let members: BTreeSet<MemberId> = approved.iter().filter(counts).map(|approval| approval.of).collect();
            let counted: Vec<&Member> = members.iter().filter_map(|id| roster.active(*id)).collect();
            add_open_needs(policy, number, &counted, &mut teams, &mut needs);
            counted_by_policy.push(members);
        }

        let teams_matter = needs.iter().any(|need| need.kind == NeedKind::Teams);
        let mut groups = BTreeMap::<_, Vec<MemberId>>::new();
        let acted: BTreeSet<MemberId> = approved.iter().map(|approval| approval.by).collect();
        for approval in candidates.into_iter().map(Into::<Approval>::into) {
            if acted.contains(&approval.by) {
                continue;
            }
            let Some(member) = roster.active(approval.of) else { continue };
            let counts = |policy: usize| {
                !counted_by_policy[policy].contains(&approval.of)
                    && approval.eligibility(policies[policy], requester, roster).is_eligible()
            };
            let serves = needs_served_by(member, &needs, counts);
            if serves.is_empty() {
                continue;
            }
            let member_teams = if teams_matter { teams.for_member(member) } else { Rc::from([]) };
            groups.entry((serves, member_teams)).or_default().push(member.id);
        }
        let mut peers: Vec<PeerGroup> =
            groups.into_iter().map(|((serves, teams), members)| PeerGroup { members, serves, teams }).collect();
        peers.sort_by_key(|peers| (peers.serves.len(), peers.members.first().copied()));
        for (number, peers) in peers.iter().enumerate() {
            for need in &peers.serves {
                needs[*need].serving_groups.push(number);
            }
        }
        Self { needs, peers, team_count: teams.0.len() }
    }
}

/// Appends the needs of `policy` that the approvals of `counted` leave unmet.
fn add_open_needs(
    policy: &Policy,
    policy_index: usize,
    counted: &[&Member],
    teams: &mut TeamIndexes,
    needs: &mut Vec<Need>,
) {
    let quorum = &policy.template.quorum;
    let mut add = |kind, missing, matching| {
        if missing > 0 {
            needs.push(Need { kind, policy: policy_index, missing, serving_groups: Vec::new(), matching });
        }
    };
    for id in &quorum.required_user_ids {
        let open = !counted.iter().any(|member| member.id == *id);
        add(NeedKind::User(*id), usize::from(open), Matching::default());
    }
    for id in &quorum.required_team_ids {
        let open = !counted.iter().any(|member| member.teams.contains(id));
        add(NeedKind::Team(*id), usize::from(open), Matching::default());
    }
    for id in &quorum.required_org_roles {
        let open = !counted.iter().any(|member| member.roles.contains(id));
        add(NeedKind::Role(*id), usize::from(open), Matching::default());
    }
    if quorum.min_distinct_teams > 0 {
        let mut matching = Matching::default();
        for member in counted {
            matching.add(&teams.for_member(member));
        }
        add(NeedKind::Teams, (quorum.min_distinct_teams as usize).saturating_sub(matching.size()), matching);
    }
    add(NeedKind::Count, (quorum.min_approvals as usize).saturating_sub(counted.len()), Matching::default());
}

/// Returns the needs that the member's approval could serve. `counts` checks eligibility for a policy index.
fn needs_served_by(member: &Member, needs: &[Need], counts: impl Fn(usize) -> bool) -> Vec<usize> {
    // Needs are ordered by policy, so eligibility is checked once per policy.
    let mut last_checked: Option<(usize, bool)> = None;
    let mut serves = Vec::new();
    for (number, need) in needs.iter().enumerate() {
        let eligible = match last_checked {
            Some((policy, eligible)) if policy == need.policy => eligible,
            _ => counts(need.policy),
        };
        last_checked = Some((need.policy, eligible));
        let helps = match need.kind {
            NeedKind::Count => true,
            NeedKind::Teams => !member.teams.is_empty(),
            NeedKind::User(id) => member.id == id,
            NeedKind::Team(id) => member.teams.contains(&id),
            NeedKind::Role(id) => member.roles.contains(&id),
        };
        if eligible && helps {
            serves.push(number);
        }
    }
    serves
}

/// Assigns consecutive indexes to teams, in the order in which they're first seen.
#[derive(Default)]
struct TeamIndexes(BTreeMap<TeamId, usize>);

impl TeamIndexes {
    fn for_member(&mut self, member: &Member) -> Rc<[usize]> {
        let numbers = member.teams.iter().map(|team| {
            let next = self.0.len();
            *self.0.entry(*team).or_insert(next)
        });
        numbers.collect()
    }
}
