//! Looks up a resource of any kind, with the scopes that contain it.

use governance::Scope;
use governance::ids::{ClusterId, EnvironmentId, OrganizationId, ProjectId};
use governance::labels::Labels;
use governance::resources::Freeze;
use governance::wire::Ref;
use governance::wire::directory::EnvironmentView;
use service::{Caller, Error, System, directory};
use uuid::Uuid;

use crate::AppError;
use crate::components::policies::scope::{resource_path, scope_icon};
use crate::components::resources::RelatedResource;
use crate::components::settings::format_labels;

/// A resource, with the scopes that contain it and its related resources.
pub(super) struct ResourceDetails {
    pub(super) kind: Scope,
    pub(super) id: Uuid,
    /// The display name, such as "api / production".
    pub(super) name: String,
    /// The scopes whose policies apply, widest first, as (scope, id, name). The organization has no id.
    pub(super) scopes: Vec<(Scope, Option<Uuid>, String)>,
    /// Labels and values to show as plain text.
    pub(super) attributes: Vec<(&'static str, String)>,
    /// Links to related resources, grouped under labels.
    pub(super) related: Vec<(&'static str, Vec<RelatedResource>)>,
    pub(super) freeze: Option<Freeze>,
    /// The path of the resource's settings page.
    pub(super) settings_path: String,
}

/// Loads the resource of this kind and id from the caller's organization.
pub(super) async fn find_resource(
    system: &System,
    caller: &Caller,
    kind: Scope,
    id: Uuid,
) -> Result<ResourceDetails, AppError> {
    let organization = directory::organization::show(system, caller).await?.name;
    let widest = (Scope::Organization, None, organization.clone());
    let found = match kind {
        Scope::Organization if OrganizationId(id) == caller.organization => {
            let settings = "/settings/organization".to_owned();
            ResourceDetails {
                kind,
                id,
                name: organization,
                scopes: vec![widest],
                attributes: vec![],
                related: project_and_cluster_links(system, caller).await?,
                freeze: None,
                settings_path: settings,
            }
        }
        Scope::Organization => return Err(Error::NotFound(t!(resources.organization)).into()),
        Scope::Project => {
            let project = directory::projects::show(system, caller, ProjectId(id)).await?;
            ResourceDetails {
                kind,
                id,
                name: project.slug.clone(),
                scopes: vec![widest, (kind, Some(id), project.slug.clone())],
                attributes: vec![(t!(resources.name), project.name)],
                related: vec![(
                    t!(resources.environments),
                    project.environments.iter().map(environment_link).collect(),
                )],
                freeze: None,
                settings_path: format!("/settings/projects/{id}"),
            }
        }
        Scope::Environment => {
            let environment = directory::environments::show(system, caller, EnvironmentId(id)).await?;
            let project = environment.project.clone();
            let name = format!("{} / {}", project.name, environment.name);
            let mut places = vec![widest, scope_entry(Scope::Project, &project), (kind, Some(id), name.clone())];
            places.extend(environment.cluster.as_ref().map(|cluster| scope_entry(Scope::Cluster, cluster)));
            let frozen = if environment.freeze.is_some() { t!(resources.yes) } else { t!(resources.no) };
            let hosts = environment.cluster.iter().map(|cluster| resource_link(Scope::Cluster, cluster)).collect();
            ResourceDetails {
                kind,
                id,
                name,
                scopes: places,
                attributes: vec![
                    (t!(resources.frozen), frozen.to_owned()),
                    (t!(resources.labels), format_labels(&environment.labels, &environment.inherited_labels)),
                ],
                related: vec![
                    (t!(resources.project), vec![resource_link(Scope::Project, &project)]),
                    (t!(resources.hosted_by), hosts),
                ],
                freeze: environment.freeze,
                settings_path: format!("/settings/environments/{id}"),
            }
        }
        Scope::Cluster => {
            let cluster = directory::clusters::show(system, caller, ClusterId(id)).await?;
            let all = directory::environments::list(system, caller).await?;
            let hosted = all.iter().filter(|one| one.cluster.as_ref().is_some_and(|host| host.id == id));
            let environment = cluster.environment.unwrap_or_else(|| t!(resources.none).to_owned());
            let labels = format_labels(&cluster.labels, &Labels::new());
            ResourceDetails {
                kind,
                id,
                name: cluster.slug.clone(),
                scopes: vec![widest, (kind, Some(id), cluster.slug)],
                attributes: vec![
                    (t!(resources.name), cluster.name),
                    (t!(resources.counts_as_environment), environment),
                    (t!(resources.labels), labels),
                ],
                related: vec![(t!(resources.environments), hosted.map(qualified_environment_link).collect())],
                freeze: None,
                settings_path: format!("/settings/clusters/{id}"),
            }
        }
    };
    Ok(found)
}

async fn project_and_cluster_links(
    system: &System,
    caller: &Caller,
) -> Result<Vec<(&'static str, Vec<RelatedResource>)>, AppError> {
    let projects = directory::projects::list(system, caller).await?;
    let clusters = directory::clusters::list(system, caller).await?;
    Ok(vec![
        (
            t!(resources.projects),
            projects.into_iter().map(|it| resource_link(Scope::Project, &Ref::new(it.id, it.slug))).collect(),
        ),
        (
            t!(resources.clusters),
            clusters.into_iter().map(|it| resource_link(Scope::Cluster, &Ref::new(it.id, it.slug))).collect(),
        ),
    ])
}

fn scope_entry(scope: Scope, place: &Ref) -> (Scope, Option<Uuid>, String) {
    (scope, Some(place.id), place.name.clone())
}

fn resource_link(scope: Scope, place: &Ref) -> RelatedResource {
    RelatedResource {
        name: place.name.clone(),
        href: resource_path(scope, place.id),
        glyph: scope_icon(scope),
        frozen: false,
    }
}

fn environment_link(environment: &EnvironmentView) -> RelatedResource {
    let place = Ref::new(environment.id, environment.name.clone());
    RelatedResource { frozen: environment.freeze.is_some(), ..resource_link(Scope::Environment, &place) }
}

fn qualified_environment_link(environment: &EnvironmentView) -> RelatedResource {
    RelatedResource {
        name: format!("{} / {}", environment.project.name, environment.name),
        ..environment_link(environment)
    }
}
