//! Converts directory entities to the views that the API and the pages show.

use governance::Timestamp;
use governance::ids::{MemberId, TeamId};
use governance::organization::people::{Member, OrgRole, Roster};
use governance::organization::resources::{Cluster, Environment, Project, Resources};
use governance::support::names::sort_key;
use governance::wire::Ref;
use governance::wire::directory::ProjectView;
use governance::wire::directory::{ClusterView, EnvironmentView, MemberView, OrgRoleView, TeamView};
use std::collections::BTreeMap;

pub(super) fn member_view(member: &Member, roster: &Roster, joined_at: Timestamp) -> MemberView {
    let maker = roster.unconfirmed(member.id.0).filter(|one| !one.awaits_provider).map(|one| one.maker);
    MemberView {
        id: member.id.0,
        name: member.name.clone(),
        email: member.email.clone(),
        active: member.active,
        teams: sort_by_name(member.teams.iter().map(|id| Ref::new(id.0, roster.team_name(*id)))),
        org_roles: sort_by_name(member.roles.iter().map(|id| Ref::new(id.0, roster.role_name(*id)))),
        joined_at,
        counts_as: maker.map(|id| Ref::new(id.0, roster.member_name(id))),
        duplicate_of: roster.duplicate_of(member.id).map(|id| Ref::new(id.0, roster.member_name(id))),
    }
}

pub(super) fn team_view(
    id: TeamId,
    name: &str,
    members: impl IntoIterator<Item = MemberId>,
    roster: &Roster,
) -> TeamView {
    let members = sort_by_name(members.into_iter().map(|id| Ref::new(id.0, roster.member_name(id))));
    TeamView { id: id.0, name: name.to_owned(), members }
}

pub(super) fn role_view(role: &OrgRole, roster: &Roster) -> OrgRoleView {
    OrgRoleView {
        id: role.id.0,
        name: role.name.clone(),
        permissions: role.permissions.iter().copied().collect(),
        built_in: role.built_in,
        holders: roster.count_holders(role.id),
    }
}

pub(super) fn project_view(project: &Project, resources: &Resources) -> ProjectView {
    project_with(project, resources.environments().filter(|environment| environment.project == project.id), resources)
}

pub(super) fn project_views(resources: &Resources) -> Vec<ProjectView> {
    let mut by_project = BTreeMap::<_, Vec<&Environment>>::new();
    for environment in resources.environments() {
        by_project.entry(environment.project).or_default().push(environment);
    }
    resources
        .projects()
        .map(|project| project_with(project, by_project.remove(&project.id).unwrap_or_default(), resources))
        .collect()
}

fn project_with<'a>(
    project: &Project,
    own: impl IntoIterator<Item = &'a Environment>,
    resources: &Resources,
) -> ProjectView {
    let mut environments: Vec<_> = own.into_iter().map(|one| environment_view(one, resources)).collect();
    environments.sort_by_cached_key(|environment| sort_key(&environment.name));
    let aliases = project.aliases.clone();
    ProjectView { id: project.id.0, slug: project.slug.clone(), name: project.name.clone(), environments, aliases }
}

pub(super) fn environment_view(environment: &Environment, resources: &Resources) -> EnvironmentView {
    let project = resources.project(environment.project).map_or("", |project| &project.slug);
    let cluster = environment.cluster.and_then(|id| resources.cluster(id));
    EnvironmentView {
        id: environment.id.0,
        project: Ref::new(environment.project.0, project),
        name: environment.name.clone(),
        cluster: cluster.map(|cluster| Ref::new(cluster.id.0, &cluster.slug)),
        freeze: environment.freeze.clone(),
        aliases: environment.aliases.clone(),
        labels: environment.labels.clone(),
        inherited_labels: resources.inherited_labels(environment),
        counts_as: environment.counts_as.clone(),
    }
}

pub(super) fn cluster_view(cluster: &Cluster) -> ClusterView {
    ClusterView {
        id: cluster.id.0,
        slug: cluster.slug.clone(),
        name: cluster.name.clone(),
        environment: cluster.environment.clone(),
        aliases: cluster.aliases.clone(),
        labels: cluster.labels.clone(),
    }
}

pub(super) fn sort_by_name(refs: impl Iterator<Item = Ref>) -> Vec<Ref> {
    let mut refs: Vec<_> = refs.collect();
    refs.sort_by_cached_key(|one| sort_key(&one.name));
    refs
}
