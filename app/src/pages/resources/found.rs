//! Looks up a resource of any kind, with the scopes that contain it.

use governance::Scope;
use governance::ids::{ClusterId, EnvironmentId, OrganizationId, ProjectId};
use governance::labels::Labels;
use governance::resources::Freeze;
use governance::wire::Ref;
use governance::wire::directory::EnvironmentView;
use service::{Caller, Error, System, directory};
use uuid::Uuid;

use crate::Refused;
use crate::components::policies::scope::{glyph, resource_path};
use crate::components::resources::Sight;
use crate::components::settings::labels_in_words;

/// A resource, with the scopes that contain it and its related resources.
pub(super) struct Found {
    pub(super) kind: Scope,
    pub(super) id: Uuid,
    /// The display name, such as "api / production".
    pub(super) name: String,
    /// The scopes whose policies apply, widest first, as (scope, id, name). The organization has no id.
    pub(super) places: Vec<(Scope, Option<Uuid>, String)>,
    /// Labels and values to show as plain text.
    pub(super) plain: Vec<(&'static str, String)>,
    /// Links to related resources, grouped under labels.
    pub(super) related: Vec<(&'static str, Vec<Sight>)>,
    pub(super) freeze: Option<Freeze>,
    /// The path of the resource's settings page.
    pub(super) settings: String,
}

/// Loads the resource of this kind and id from the caller's organization.
pub(super) async fn find(system: &System, caller: &Caller, kind: Scope, id: Uuid) -> Result<Found, Refused> {
    let organization = directory::organization::show(system, caller).await?.name;
    let widest = (Scope::Organization, None, organization.clone());
    let found = match kind {
        Scope::Organization if OrganizationId(id) == caller.organization => {
            let settings = "/settings/organization".to_owned();
            Found {
                kind,
                id,
                name: organization,
                places: vec![widest],
                plain: vec![],
                related: projects(system, caller).await?,
                freeze: None,
                settings,
            }
        }
        Scope::Organization => return Err(Error::NotFound(t!(resources.organization)).into()),
        Scope::Project => {
            let project = directory::projects::show(system, caller, ProjectId(id)).await?;
            Found {
                kind,
                id,
                name: project.slug.clone(),
                places: vec![widest, (kind, Some(id), project.slug.clone())],
                plain: vec![(t!(resources.name), project.name)],
                related: vec![(t!(resources.environments), project.environments.iter().map(of_environment).collect())],
                freeze: None,
                settings: format!("/settings/projects/{id}"),
            }
        }
        Scope::Environment => {
            let environment = directory::environments::show(system, caller, EnvironmentId(id)).await?;
            let project = environment.project.clone();
            let name = format!("{} / {}", project.name, environment.name);
            let mut places = vec![widest, of(Scope::Project, &project), (kind, Some(id), name.clone())];
            places.extend(environment.cluster.as_ref().map(|cluster| of(Scope::Cluster, cluster)));
            let frozen = if environment.freeze.is_some() { t!(resources.yes) } else { t!(resources.no) };
            let hosts = environment.cluster.iter().map(|cluster| sight(Scope::Cluster, cluster)).collect();
            Found {
                kind,
                id,
                name,
                places,
                plain: vec![
                    (t!(resources.frozen), frozen.to_owned()),
                    (t!(resources.labels), labels_in_words(&environment.labels, &environment.inherited_labels)),
                ],
                related: vec![
                    (t!(resources.project), vec![sight(Scope::Project, &project)]),
                    (t!(resources.hosted_by), hosts),
                ],
                freeze: environment.freeze,
                settings: format!("/settings/environments/{id}"),
            }
        }
        Scope::Cluster => {
            let cluster = directory::clusters::show(system, caller, ClusterId(id)).await?;
            let all = directory::environments::list(system, caller).await?;
            let hosted = all.iter().filter(|one| one.cluster.as_ref().is_some_and(|host| host.id == id));
            let environment = cluster.environment.unwrap_or_else(|| t!(resources.none).to_owned());
            let labels = labels_in_words(&cluster.labels, &Labels::new());
            Found {
                kind,
                id,
                name: cluster.slug.clone(),
                places: vec![widest, (kind, Some(id), cluster.slug)],
                plain: vec![
                    (t!(resources.name), cluster.name),
                    (t!(resources.counts_as_environment), environment),
                    (t!(resources.labels), labels),
                ],
                related: vec![(t!(resources.environments), hosted.map(in_full).collect())],
                freeze: None,
                settings: format!("/settings/clusters/{id}"),
            }
        }
    };
    Ok(found)
}

async fn projects(system: &System, caller: &Caller) -> Result<Vec<(&'static str, Vec<Sight>)>, Refused> {
    let projects = directory::projects::list(system, caller).await?;
    let clusters = directory::clusters::list(system, caller).await?;
    Ok(vec![
        (
            t!(resources.projects),
            projects.into_iter().map(|it| sight(Scope::Project, &Ref::new(it.id, it.slug))).collect(),
        ),
        (
            t!(resources.clusters),
            clusters.into_iter().map(|it| sight(Scope::Cluster, &Ref::new(it.id, it.slug))).collect(),
        ),
    ])
}

fn of(scope: Scope, place: &Ref) -> (Scope, Option<Uuid>, String) {
    (scope, Some(place.id), place.name.clone())
}

fn sight(scope: Scope, place: &Ref) -> Sight {
    Sight { name: place.name.clone(), href: resource_path(scope, place.id), glyph: glyph(scope), frozen: false }
}

fn of_environment(environment: &EnvironmentView) -> Sight {
    let place = Ref::new(environment.id, environment.name.clone());
    Sight { frozen: environment.freeze.is_some(), ..sight(Scope::Environment, &place) }
}

fn in_full(environment: &EnvironmentView) -> Sight {
    Sight { name: format!("{} / {}", environment.project.name, environment.name), ..of_environment(environment) }
}
