//! A request's quorum as it stood when the request was claimed or ended.

use crate::evaluation::ApproverPool;
use crate::facts::Facts;
use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::organization::grants::Insiders;
use crate::organization::people::{Member, OrgRole, Permission, Roster, Team};
use crate::policy::{Approval, Place, Policy, Template};
use crate::request::Request;
use crate::support::list::join_with_conjunction;
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A policy that is open to everyone would otherwise store all members with each request.
const MAX_NAMED_APPROVERS: usize = 20;

/// The part of an organization that a request's policies and reviews refer to. It's stored as JSON. It lacks people's
/// names, so that erasing a person needn't change it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct QuorumSnapshot {
    members: Vec<Membership>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    duplicates: Vec<(MemberId, MemberId)>,
    teams: BTreeMap<TeamId, String>,
    /// Each role's name, and whether it has `requests.review`.
    roles: BTreeMap<OrgRoleId, (String, bool)>,
    #[serde(default, skip_serializing_if = "Insiders::is_everyone")]
    pub(crate) insiders: Insiders,
    /// Empty if an earlier release closed the request.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    eligible: BTreeMap<TemplateId, EligibleApprovers>,
    pub(crate) places: Vec<(Place, String)>,
    pub(crate) zone: Tz,
}

/// The members who could approve for one policy, including those who did.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct EligibleApprovers {
    /// The first [`MAX_NAMED_APPROVERS`] of them.
    members: Vec<MemberId>,
    /// How many there were in all.
    count: usize,
}

impl EligibleApprovers {
    /// Cached, because a change to many policies needs them all, and most have the same approvers.
    fn new(policy: &Policy, pool: &ApproverPool) -> Self {
        let question = (policy.template.approval_rules(), pool.requesters());
        pool.roster().caches().recent.get_or_compute(question, |_| {
            let mut all = pool.eligible(policy).map(|(member, _)| member.id);
            let members = Vec::from_iter(all.by_ref().take(MAX_NAMED_APPROVERS));
            Self { count: members.len() + all.count(), members }
        })
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Membership {
    id: MemberId,
    active: bool,
    teams: BTreeSet<TeamId>,
    roles: BTreeSet<OrgRoleId>,
}

impl QuorumSnapshot {
    /// Stands for the approvers of an approved request that ended before 0.4.0.
    pub const NOT_RECORDED: &str = t!(evidence.met_when_approved);

    pub fn new(request: &Request, facts: &Facts) -> Self {
        let roster = &facts.roster;
        let approvers: BTreeSet<MemberId> =
            request.approvals().flat_map(|approval| [approval.by, approval.of]).collect();
        let members = || approvers.iter().filter_map(|id| roster.member(*id));
        let templates = || request.matched.iter().map(|matched| &matched.policy.template);
        let insiders = roster.insiders_of(&request.access_scope());
        let named_teams = templates().flat_map(Template::named_teams).chain(insiders.0.iter().flatten());
        let teams = members().flat_map(|member| &member.teams).chain(named_teams);
        let roles = members().flat_map(|member| &member.roles).chain(templates().flat_map(Template::named_roles));
        let role =
            |role: &OrgRole| (role.id, (role.name.clone(), role.permissions.contains(&Permission::RequestsReview)));
        let membership = |Member { id, active, teams, roles, .. }| Membership { id, active, teams, roles };
        let people = approvers.iter().copied().chain(request.barred_requesters(roster).iter());
        let bindings = request.matched.iter().flat_map(|matched| &matched.bindings);

        let pool = request.approver_pool(roster);
        let eligible = |policy: &Policy| (policy.id, EligibleApprovers::new(policy, &pool));
        let enforced = request.enforced().map(|matched| &matched.policy);

        Self {
            eligible: enforced.filter(|policy| !policy.template.quorum.asks_for_nothing()).map(eligible).collect(),
            members: members().cloned().map(membership).collect(),
            duplicates: people.filter_map(|id| Some((id, roster.duplicate_of(id)?))).collect(),
            teams: teams.filter_map(|id| Some((*id, roster.team(*id)?.name.clone()))).collect(),
            roles: roles.filter_map(|id| roster.role(*id)).map(role).collect(),
            places: bindings.map(|binding| (binding.place, binding.place.name(&facts.resources))).collect(),
            zone: facts.settings.timezone,
            insiders: insiders.clone(),
        }
    }

    /// Rebuilds the roster of that time, with the people's names of `today`.
    pub(crate) fn roster(&self, request: &Request, today: &Roster) -> Roster {
        let named = request.matched.iter().flat_map(|matched| matched.policy.template.named_users());
        let named = named.map(|id| Membership { id: *id, active: false, teams: [].into(), roles: [].into() });
        let member = |Membership { id, active, teams, roles }| Member {
            id,
            name: today.member_name(id).to_owned(),
            email: String::new(),
            active,
            teams,
            roles,
        };
        let teams = self.teams.clone().into_iter().map(|(id, name)| Team { id, name });
        let roles = self.roles.clone().into_iter().map(|(id, (name, can_review))| {
            let permissions = can_review.then_some(Permission::RequestsReview).into_iter().collect();
            OrgRole { id, name, permissions, built_in: false }
        });
        // Those who approved come last, and replace the entries that only carry a name.
        Roster::new(named.chain(self.members.clone()).map(member), teams, roles)
            .with_duplicates(self.duplicates.clone())
            .with_co_requesters(today.co_requester(request.id).map(|member| (request.id, member)))
            .narrowed_to(self.insiders.clone())
    }

    /// Says who could approve for a policy, with the names of `today`: "Ana, Bo or Cy could approve."
    pub(crate) fn describe_eligible(&self, policy: TemplateId, today: &Roster) -> Option<String> {
        let EligibleApprovers { members, count } = self.eligible.get(&policy)?;
        let mut names = Vec::from_iter(members.iter().map(|id| today.member_name(*id).to_owned()));
        if *count > names.len() {
            names.push(t!(evidence.further_approvers, count = count - names.len()));
        }
        if names.is_empty() {
            return Some(t!(evidence.no_one_could_approve).to_owned());
        }
        Some(t!(evidence.could_approve, names = join_with_conjunction(&names, t!(policy.or))))
    }

    /// Describes those whose approvals counted, in the order of their reviews: "Priya (SRE at the time)".
    pub fn approvers(&self, request: &Request, today: &Roster) -> Vec<String> {
        let roster = &self.roster(request, today);
        let policies: Vec<&Policy> = request.enforced().map(|matched| &matched.policy).collect();
        let counted: Vec<Approval> =
            policies.iter().flat_map(|policy| request.counted_approvals(policy, roster)).collect();
        let describe = |approval| Approver::new(approval, &policies, roster).describe(|id| roster.member_name(id));
        request.approvals().filter(|approval| counted.contains(approval)).map(describe).collect()
    }
}

/// An approval, with the names of the teams and roles by which it counted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Approver {
    pub approval: Approval,
    groups: String,
}

impl Approver {
    /// Takes the member's teams and roles that the policies depend on. Without any, takes all teams, or else all roles.
    pub fn new(approval: Approval, policies: &[&Policy], roster: &Roster) -> Self {
        let (member, templates) = (roster.member(approval.of), || policies.iter().map(|policy| &policy.template));
        let teams = || member.into_iter().flat_map(|member| &member.teams);
        let roles = || member.into_iter().flat_map(|member| &member.roles);
        let (team_name, role_name) = (|id: &TeamId| roster.team_name(*id), |id: &OrgRoleId| roster.role_name(*id));
        let counts_teams = templates().any(|template| template.quorum.min_distinct_teams > 0);
        let named_teams =
            teams().filter(|id| counts_teams || templates().flat_map(Template::named_teams).any(|named| named == *id));
        let named_roles = roles().filter(|id| templates().flat_map(Template::named_roles).any(|named| named == *id));
        let choices: [Vec<&str>; 3] = [
            named_teams.map(team_name).chain(named_roles.map(role_name)).collect(),
            teams().map(team_name).collect(),
            roles().map(role_name).collect(),
        ];
        Self { approval, groups: choices.into_iter().find(|names| !names.is_empty()).unwrap_or_default().join(", ") }
    }

    /// Returns "Priya", or "Aiko for Priya".
    pub fn name<N: std::fmt::Display>(&self, name_of: impl Fn(MemberId) -> N) -> String {
        let by = name_of(self.approval.by);
        match self.approval.on_behalf_of() {
            Some(of) => t!(policy.approval_for, delegate = by, approver = name_of(of)),
            None => by.to_string(),
        }
    }

    pub fn describe<N: std::fmt::Display>(&self, name_of: impl Fn(MemberId) -> N) -> String {
        let name = self.name(name_of);
        if self.groups.is_empty() { name } else { t!(evidence.at_the_time, name, groups = self.groups) }
    }
}
