//! Sample data for tests, documentation and component snapshots: a company with four teams, a project `api` with
//! staging and production, and a cluster that hosts production.

use crate::break_glass::Sessions;
use crate::event::Actor;
use crate::gate::{GateDecision, Proposed};
use crate::ids::{BindingId, ClusterId, EnvironmentId, MemberId, OrgRoleId, ProjectId, RequestId, TeamId, TemplateId};
use crate::organization::people::{Member, OrgRole, Permission, Roster, Team};
use crate::organization::resources::{Cluster, Environment, Project, Resources, Target};
use crate::payloads::danger::Assessment;
use crate::policy::draft::QuorumBody;
use crate::policy::{Binding, Conditions, Mode, Place, Policy, PolicyBody, PolicySet, Quorum, Scope, Template};
use crate::request::RequestInput;
use crate::timing::options::RequestOptions;
use crate::{Action, Facts, Settings, Timestamp};
use std::collections::BTreeSet;
use uuid::Uuid;

const fn id(number: u128) -> Uuid {
    Uuid::from_u128(number)
}

/// A member of SRE, and a tech lead.
pub const ANA: MemberId = MemberId(id(1));
/// A member of SRE and platform.
pub const BO: MemberId = MemberId(id(2));
/// A member of platform.
pub const CY: MemberId = MemberId(id(3));
/// A member of security.
pub const DI: MemberId = MemberId(id(4));
/// A member without a team, who opens most requests.
pub const EL: MemberId = MemberId(id(5));
pub const SRE: TeamId = TeamId(id(21));
pub const PLATFORM: TeamId = TeamId(id(22));
pub const SECURITY: TeamId = TeamId(id(23));
/// A team without members.
pub const DATA: TeamId = TeamId(id(24));
/// The role that can open and review requests.
pub const MEMBER: OrgRoleId = OrgRoleId(id(31));
/// A role without permissions, held by Ana.
pub const TECH_LEAD: OrgRoleId = OrgRoleId(id(32));
/// The role with all permissions, held by Di.
pub const OWNER: OrgRoleId = OrgRoleId(id(33));
pub const API: ProjectId = ProjectId(id(41));
pub const STAGING: EnvironmentId = EnvironmentId(id(51));
pub const PRODUCTION: EnvironmentId = EnvironmentId(id(52));
pub const EU_1: ClusterId = ClusterId(id(61));

/// Returns noon UTC on a fixed Wednesday.
pub fn noon() -> Timestamp {
    "2026-01-07T12:00:00Z".parse().unwrap_or_default()
}

/// Returns all sample members, teams and roles.
pub fn roster() -> Roster {
    let member = |id: MemberId, name: &str, teams: &[TeamId], roles: &[OrgRoleId]| Member {
        id,
        name: name.to_owned(),
        email: format!("{}@example.com", name.to_lowercase()),
        active: true,
        teams: teams.iter().copied().collect(),
        roles: roles.iter().copied().collect(),
    };
    let team = |id: TeamId, name: &str| Team { id, name: name.to_owned() };
    let role = |id: OrgRoleId, name: &str, permissions: &[Permission]| OrgRole {
        id,
        name: name.to_owned(),
        permissions: permissions.iter().copied().collect(),
        built_in: false,
    };
    Roster::new(
        [
            member(ANA, "Ana", &[SRE], &[MEMBER, TECH_LEAD]),
            member(BO, "Bo", &[SRE, PLATFORM], &[MEMBER]),
            member(CY, "Cy", &[PLATFORM], &[MEMBER]),
            member(DI, "Di", &[SECURITY], &[OWNER]),
            member(EL, "El", &[], &[MEMBER]),
        ],
        [team(SRE, "SRE"), team(PLATFORM, "platform"), team(SECURITY, "security"), team(DATA, "data")],
        [
            role(MEMBER, "member", &[Permission::RequestsOpen, Permission::RequestsReview]),
            role(TECH_LEAD, "tech-lead", &[]),
            role(OWNER, "owner", Permission::ALL),
        ],
    )
}

/// Returns the sample project, its environments and the cluster.
pub fn resources() -> Resources {
    let environment = |id, name: &str, cluster| Environment {
        id,
        project: API,
        name: name.to_owned(),
        cluster,
        freeze: None,
        aliases: Vec::new(),
        labels: Default::default(),
        counts_as: None,
    };
    Resources::new(
        [Project { id: API, slug: "api".into(), name: "API".into(), aliases: Vec::new() }],
        [environment(STAGING, "staging", None), environment(PRODUCTION, "production", Some(EU_1))],
        [Cluster {
            id: EU_1,
            slug: "eu-1".into(),
            name: "Europe 1".into(),
            environment: Some("production".into()),
            aliases: Vec::new(),
            labels: Default::default(),
            gate: None,
        }],
    )
}

/// Builds a policy that requires this quorum for every action at all times.
pub fn policy(number: u128, name: &str, scope: Scope, quorum: Quorum) -> Policy {
    Policy {
        id: TemplateId(id(100 + number)),
        version: 1,
        template: Template {
            name: name.to_owned(),
            description: String::new(),
            scope,
            actions: BTreeSet::new(),
            except_actions: BTreeSet::new(),
            approvers: None,
            quorum,
            conditions: Conditions::default(),
            requester_can_approve: false,
            require_step_up: false,
            allow_delegates: false,
            allow_chat_approval: false,
            reminders: None,
            stage: None,
            wait_minutes: None,
            require_success_in: None,
        },
    }
}

/// Builds an enforced binding.
pub fn binding(number: u128, policy: &Policy, place: Place) -> Binding {
    Binding { id: BindingId(id(200 + number)), policy: policy.id, place, mode: Mode::Enforce }
}

/// Returns the production policy: two approvals from two teams, including one from SRE and one from a tech lead.
pub fn production_gate() -> Policy {
    let quorum = Quorum {
        min_approvals: 2,
        min_distinct_teams: 2,
        required_user_ids: BTreeSet::new(),
        required_team_ids: BTreeSet::from([SRE]),
        required_org_roles: BTreeSet::from([TECH_LEAD]),
    };
    policy(1, "Production Deploy Gate", Scope::Environment, quorum)
}

/// Returns the production policy as it's written in a form or a file.
pub fn production_gate_body() -> PolicyBody {
    PolicyBody {
        name: "Production Deploy Gate".into(),
        description: "Two people from two teams approve each production deployment.".into(),
        scope: "environment".into(),
        actions: vec!["release.deploy".into()],
        quorum: QuorumBody {
            min_approvals: 2,
            min_distinct_teams: 2,
            required_user_ids: Vec::new(),
            required_team_ids: vec!["SRE".into()],
            required_org_roles: vec!["tech-lead".into()],
        },
        conditions: Default::default(),
        ..PolicyBody::default()
    }
}

/// Returns the sample facts with each policy bound to its place.
pub fn facts_with(policies: impl IntoIterator<Item = (Policy, Place)>) -> Facts {
    let mut set = PolicySet::default();
    for (number, (policy, place)) in policies.into_iter().enumerate() {
        set.bindings.push(binding(number as u128, &policy, place));
        set.policies.push(policy);
    }
    Facts {
        settings: Settings::default(),
        roster: roster(),
        resources: resources(),
        policies: set.into(),
        sessions: Sessions::default(),
    }
}

/// Returns the sample facts with the production policy enforced.
pub fn facts() -> Facts {
    facts_with([(production_gate(), Place::Environment(PRODUCTION))])
}

/// The `production` environment of the project `api`.
pub const TO_PRODUCTION: Target = Target { project: Some(API), environment: Some(PRODUCTION), cluster: None };

/// Returns El's request to deploy a release to production.
pub fn request_input() -> RequestInput {
    let input = RequestInput::new(RequestId(id(301)), 42, Action::ReleaseDeploy, TO_PRODUCTION, EL);
    RequestInput { reason: "Fix checkout".into(), ..input }
}

/// Decides on one action on one target, without a payload or options.
pub fn decide(facts: &Facts, by: &Actor, action: Action, target: &Target, reason: &str, at: Timestamp) -> GateDecision {
    let proposed = Proposed {
        by,
        actions: &[action],
        targets: &[*target],
        assessment: Assessment::NO_PAYLOAD,
        reason: Some(reason),
        options: &RequestOptions::default(),
    };
    proposed.decide(facts, at)
}
