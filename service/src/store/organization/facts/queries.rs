//! Loads an organization's members, resources and policies from the database.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{clusters, environments, member_roles, members, org_roles, projects, team_members, teams};
use crate::store::identity::{makers, service_accounts};
use crate::store::organization::resources::{cluster_from_row, environment_from_row, project_from_row, records_rename};
use crate::store::organization::{actions, delegations, resource_access};
use crate::store::policies::{self, schedules};
use crate::store::requests::co_requesters;
use governance::ids::{MemberId, OrgRoleId, OrganizationId, TeamId};
use governance::organization::people::{CodeHost, Member, OrgRole, Roster, Team};
use governance::organization::resources::Resources;
use governance::policy::{Policy, PolicySet};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Loads the members, service accounts, teams and roles.
pub(super) async fn load_people(tx: &Tx, organization: OrganizationId) -> Result<Roster, Error> {
    let people = members::Entity::find().filter(members::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    let all_teams = teams::Entity::find().filter(teams::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    let roles =
        org_roles::Entity::find().filter(org_roles::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;

    let mut teams_by_member: BTreeMap<Uuid, BTreeSet<TeamId>> = BTreeMap::new();
    let rows = team_members::Entity::find()
        .filter(team_members::Column::TeamId.is_in(all_teams.iter().map(|team| team.id)))
        .all(&**tx)
        .await?;
    for row in rows {
        teams_by_member.entry(row.member_id).or_default().insert(TeamId(row.team_id));
    }
    let mut roles_by_member: BTreeMap<Uuid, BTreeSet<OrgRoleId>> = BTreeMap::new();
    let rows = member_roles::Entity::find()
        .filter(member_roles::Column::RoleId.is_in(roles.iter().map(|role| role.id)))
        .all(&**tx)
        .await?;
    for row in rows {
        roles_by_member.entry(row.member_id).or_default().insert(OrgRoleId(row.role_id));
    }

    let accounts = service_accounts::load_with_permissions(tx, organization, &people).await?;
    let names: Vec<(CodeHost, String, MemberId)> = people.iter().flat_map(code_host_names).collect();
    let duplicates: Vec<_> =
        people.iter().filter_map(|row| Some((MemberId(row.id), MemberId(row.duplicate_of?)))).collect();
    // Service accounts have no login.
    let people = people.into_iter().filter(|row| row.login_id.is_some()).map(|row| Member {
        id: MemberId(row.id),
        name: row.name,
        email: row.email,
        active: row.active,
        teams: teams_by_member.remove(&row.id).unwrap_or_default(),
        roles: roles_by_member.remove(&row.id).unwrap_or_default(),
    });
    let all_teams = all_teams.into_iter().map(|row| Team { id: TeamId(row.id), name: row.name });
    let all_roles = roles.into_iter().map(role_from_row).collect::<Result<Vec<_>, _>>()?;
    Ok(Roster::new(people, all_teams, all_roles).with_pipelines(accounts, names).with_duplicates(duplicates))
}

/// Completes the result of [`load_people`] with makers, co-requesters, grants and active delegations.
pub(super) async fn load_roster(tx: &Tx, organization: OrganizationId, people: Roster) -> Result<Roster, Error> {
    let delegations = delegations::list_unended(tx, organization).await?.into_iter().filter(|unended| unended.started);
    let delegations = delegations.map(|unended| unended.delegation);
    let roster = people.with_unconfirmed(makers::load_unconfirmed(tx, organization).await?);
    let roster = roster.with_co_requesters(co_requesters::load_all(tx, organization).await?);
    Ok(roster.with_access(resource_access::load_all(tx, organization).await?).with_delegations(delegations))
}

fn code_host_names(row: &members::Model) -> impl Iterator<Item = (CodeHost, String, MemberId)> + use<> {
    let names = [(CodeHost::GitHub, row.github_name.clone()), (CodeHost::GitLab, row.gitlab_name.clone())];
    let id = MemberId(row.id);
    names.into_iter().filter_map(move |(host, name)| Some((host, name?, id)))
}

fn role_from_row(row: org_roles::Model) -> Result<OrgRole, Error> {
    let permissions = json::deserialize(&row.permissions)?;
    Ok(OrgRole { id: OrgRoleId(row.id), name: row.name, permissions, built_in: row.built_in })
}

/// Loads the custom actions, the schedules and all resources that aren't deleted.
pub(super) async fn load_resources(tx: &Tx, organization: OrganizationId) -> Result<Resources, Error> {
    let projects = projects::Entity::find()
        .filter(projects::Column::OrganizationId.eq(organization.0))
        .filter(projects::Column::DeletedAt.is_null());
    let environments = environments::Entity::find()
        .filter(environments::Column::OrganizationId.eq(organization.0))
        .filter(environments::Column::DeletedAt.is_null());
    let clusters = clusters::Entity::find()
        .filter(clusters::Column::OrganizationId.eq(organization.0))
        .filter(clusters::Column::DeletedAt.is_null());
    let projects = projects.all(&**tx).await?;
    let environments = environments.all(&**tx).await?;
    let clusters = clusters.all(&**tx).await?;
    let resources = resources_from_rows(projects, environments, clusters)?;

    let resources = resources.with_actions(actions::read(tx, organization).await?);
    let resources = resources.with_restore(crate::store::database::restores::find(tx, organization).await?);
    let current = schedules::current(tx, organization).await?;
    Ok(resources.with_schedules(current.into_iter().map(|version| version.content).collect()))
}

/// Loads the deleted resources, without the rows that only record a former name.
pub(super) async fn load_deleted(tx: &Tx, organization: OrganizationId) -> Result<Resources, Error> {
    let projects = projects::Entity::find()
        .filter(projects::Column::OrganizationId.eq(organization.0))
        .filter(projects::Column::DeletedAt.is_not_null());
    let environments = environments::Entity::find()
        .filter(environments::Column::OrganizationId.eq(organization.0))
        .filter(environments::Column::DeletedAt.is_not_null());
    let clusters = clusters::Entity::find()
        .filter(clusters::Column::OrganizationId.eq(organization.0))
        .filter(clusters::Column::DeletedAt.is_not_null());

    let mut projects = projects.all(&**tx).await?;
    let mut environments = environments.all(&**tx).await?;
    let mut clusters = clusters.all(&**tx).await?;
    projects.retain(|row| !records_rename(row.aliases.as_deref()));
    environments.retain(|row| !records_rename(row.aliases.as_deref()));
    clusters.retain(|row| !records_rename(row.aliases.as_deref()));
    resources_from_rows(projects, environments, clusters)
}

fn resources_from_rows(
    projects: Vec<projects::Model>,
    environments: Vec<environments::Model>,
    clusters: Vec<clusters::Model>,
) -> Result<Resources, Error> {
    let projects: Vec<_> = projects.into_iter().map(project_from_row).collect::<Result<_, _>>()?;
    let environments: Vec<_> = environments.into_iter().map(environment_from_row).collect::<Result<_, _>>()?;
    let clusters: Vec<_> = clusters.into_iter().map(cluster_from_row).collect::<Result<_, _>>()?;
    Ok(Resources::new(projects, environments, clusters))
}

/// Loads the current version of each unarchived policy, the bindings, and the guards.
pub(super) async fn load_policy_set(
    tx: &Tx,
    organization: OrganizationId,
    roster: &Roster,
) -> Result<PolicySet, Error> {
    let live = policies::list(tx, organization, false).await?;
    let guards = live.iter().filter(|stored| stored.guards_itself).map(|stored| stored.id).collect();
    let live = live.into_iter().map(|stored| Policy {
        id: stored.id,
        version: stored.current.version,
        template: stored.current.template,
    });
    let bindings = policies::bindings(tx, organization).await?;
    Ok(PolicySet { policies: live.collect(), bindings, guards }.with_current_guards(roster))
}
