//! Shared fixtures and test helpers, built on [`governance::samples`].

use governance::authoring::simulation::dry_run;
use governance::event::{Actor, EventKind};
use governance::ids::{BindingId, EnvironmentId, MemberId, TeamId};
use governance::organization::people::Member;
use governance::organization::resources::{Environment, Freeze};
use governance::policy::Approvers;
use governance::policy::Quorum;
use governance::request::ReviewInput;
use governance::request::{Outcome, Verdict};
use governance::samples::{BO, PRODUCTION, binding, facts_with, noon, policy, request_input, resources};
use governance::wire::simulations::{Scenario, SimulationView};
use governance::{
    Action, Binding, Confirmation, Factor, Facts, Mode, Permission, Place, Policy, Refusal, Request, Resources, Roster,
    Scope, StateName, Target, Timestamp, Violation,
};

pub fn timestamp(text: &str) -> Timestamp {
    text.parse().unwrap()
}

pub fn approvals(count: u32) -> Quorum {
    Quorum { min_approvals: count, ..Quorum::default() }
}

/// Returns an organization-scoped policy named "Gate" that requires `count` approvals.
pub fn policy_needing(count: u32) -> Policy {
    policy(1, "Gate", Scope::Organization, approvals(count))
}

/// Returns [`policy_needing`] with `change` applied.
pub fn custom_policy(count: u32, change: impl FnOnce(&mut Policy)) -> Policy {
    let mut policy = policy_needing(count);
    change(&mut policy);
    policy
}

pub fn only_approvers(users: &[MemberId]) -> Option<Approvers> {
    Some(Approvers { users: users.iter().copied().collect(), ..Approvers::default() })
}

/// Returns the sample facts with these policies bound to the organization.
pub fn org_facts(policies: impl IntoIterator<Item = Policy>) -> Facts {
    facts_with(policies.into_iter().map(|policy| (policy, Place::Organization)))
}

/// Binds `policy` to `place`, and adds the policy to `facts` if it's missing.
pub fn bind(facts: &mut Facts, number: u128, policy: &Policy, place: Place, mode: Mode) -> BindingId {
    let bound = Binding { mode, ..binding(number, policy, place) };
    if facts.policies.policy(policy.id).is_none() {
        facts.policies.policies.push(policy.clone());
    }
    facts.policies.bindings.push(bound.clone());
    bound.id
}

pub fn change_member(facts: &mut Facts, id: MemberId, change: impl FnOnce(&mut Member)) {
    let mut members: Vec<Member> = facts.roster.members().cloned().collect();
    change(members.iter_mut().find(|member| member.id == id).unwrap());
    facts.roster = Roster::new(members, facts.roster.teams().cloned(), facts.roster.roles().cloned());
}

pub fn deactivate(facts: &mut Facts, id: MemberId) {
    change_member(facts, id, |member| member.active = false);
}

pub fn leave_team(facts: &mut Facts, id: MemberId, team: TeamId) {
    change_member(facts, id, |member| assert!(member.teams.remove(&team)));
}

pub fn change_environments(facts: &mut Facts, change: impl FnOnce(&mut Vec<Environment>)) {
    let mut environments: Vec<Environment> = facts.resources.environments().cloned().collect();
    change(&mut environments);
    facts.resources =
        Resources::new(facts.resources.projects().cloned(), environments, facts.resources.clusters().cloned());
}

pub fn freeze(facts: &mut Facts, id: EnvironmentId, reason: &str) {
    let freeze = Freeze { at: noon(), by: BO, reason: reason.to_owned() };
    change_environments(facts, |all| {
        all.iter_mut().find(|environment| environment.id == id).unwrap().freeze = Some(freeze);
    });
}

/// Opens El's request to deploy to production, at noon.
pub fn open_request(facts: &Facts) -> Request {
    Request::open(request_input(), facts, noon()).unwrap().request
}

/// Returns [`open_request`] after these members have approved it at noon.
pub fn approved_by(facts: &Facts, members: &[MemberId]) -> Request {
    members.iter().fold(open_request(facts), |request, member| approve(request, facts, *member).unwrap().request)
}

/// Approves the request at noon, confirmed with a passkey and without a comment.
pub fn approve(request: Request, facts: &Facts, by: MemberId) -> Result<Outcome, Refusal> {
    let confirmation = Some(Confirmation { by: Factor::Passkey, at: noon() });
    request.review(ReviewInput::new(by, Verdict::Approve).with_confirmation(confirmation), facts, noon())
}

pub fn event_kinds(outcome: &Outcome) -> Vec<EventKind> {
    outcome.events().iter().map(|event| event.detail.kind()).collect()
}

pub fn violation_codes(violations: &[Violation]) -> Vec<&str> {
    violations.iter().map(|violation| violation.code.as_str()).collect()
}

pub fn violations(refusal: Refusal) -> Vec<Violation> {
    match refusal {
        Refusal::Violations(violations) => violations,
        other => panic!("{other}"),
    }
}

/// Returns the names of the policies that match `action` on `target` at noon.
pub fn matched_names(facts: &Facts, action: Action, target: &Target) -> Vec<String> {
    let decision = governance::samples::decide(facts, &Actor::System, action, target, "because", noon());
    decision.matched.into_iter().map(|matched| matched.policy.template.name).collect()
}

/// Returns the request's state at noon.
pub fn state(request: &Request) -> StateName {
    request.state_at(noon())
}

pub const IN_PRODUCTION: Place = Place::Environment(PRODUCTION);

/// Gives these members an extra role (id 39) with these permissions.
pub fn grant(facts: &mut Facts, members: &[MemberId], permissions: &[Permission]) {
    let role = governance::OrgRole {
        id: governance::ids::OrgRoleId(uuid::Uuid::from_u128(39)),
        name: "extra".to_owned(),
        permissions: permissions.iter().copied().collect(),
        built_in: false,
    };
    let holders = facts.roster.members().cloned().map(|mut member| {
        if members.contains(&member.id) {
            member.roles.insert(role.id);
        }
        member
    });
    let roles = facts.roster.roles().cloned().chain([role.clone()]);
    facts.roster = Roster::new(holders.collect::<Vec<_>>(), facts.roster.teams().cloned(), roles.collect::<Vec<_>>());
}

/// Returns the sample resources in which each cluster has `label` as the environment name for policy conditions.
pub fn resources_with_cluster_environment(label: Option<&str>) -> Resources {
    let resources = resources();
    let clusters = resources.clusters().cloned().map(|mut cluster| {
        cluster.environment = label.map(str::to_owned);
        cluster
    });
    Resources::new(resources.projects().cloned(), resources.environments().cloned(), clusters.collect::<Vec<_>>())
}

pub fn simulation_view(scenario: &Scenario, facts: &Facts) -> SimulationView {
    SimulationView::from_dry_run(dry_run(&scenario.input, &scenario.reviews, facts, scenario.at), scenario, facts)
}
