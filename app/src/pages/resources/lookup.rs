//! Looks up a resource of any kind.

use governance::ids::{ClusterId, EnvironmentId, OrganizationId, ProjectId};
use governance::organization::labels::Labels;
use governance::organization::resources::Freeze;
use governance::policy::production::means_production;
use governance::wire::Ref;
use governance::wire::directory::EnvironmentView;
use governance::{Place, Scope};
use service::{Caller, Error, System, directory};
use uuid::Uuid;

use crate::AppError;
use crate::components::policies::scope::{resource_path, scope_icon};
use crate::components::resources::RelatedResource;
use crate::components::resources::cluster_label;
use crate::components::settings::format_labels;

/// A resource, with its related resources.
pub(super) struct ResourceDetails {
    pub(super) kind: Scope,
    pub(super) id: Uuid,
    /// The display name, such as "api / production".
    pub(super) name: String,
    /// A project's own name. Its `name` here is the slug.
    pub(super) project_name: Option<String>,
    pub(super) place: Place,
    pub(super) is_production: bool,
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
    let found = match kind {
        Scope::Organization if OrganizationId(id) == caller.organization => {
            let settings = "/settings/organization".to_owned();
            ResourceDetails {
                kind,
                id,
                name: directory::organization::show(system, caller).await?.name,
                project_name: None,
                place: Place::Organization,
                is_production: false,
                attributes: vec![],
                related: vec![],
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
                project_name: Some(project.name),
                place: Place::Project(ProjectId(id)),
                is_production: false,
                attributes: vec![],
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
            let counts_as = environment.counts_as.clone();
            let project = environment.project.clone();
            let name = format!("{} / {}", project.name, environment.name);
            let mut attributes = Vec::from_iter(counts_as.clone().map(|name| (t!(environments.counts_as), name)));
            attributes.push((t!(resources.labels), format_labels(&environment.labels, &environment.inherited_labels)));
            let hosts = environment.cluster.iter().map(|cluster| resource_link(Scope::Cluster, cluster)).collect();
            ResourceDetails {
                kind,
                id,
                name,
                project_name: None,
                place: Place::Environment(EnvironmentId(id)),
                is_production: means_production(&environment.name)
                    || counts_as.as_deref().is_some_and(means_production),
                attributes,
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
            let name = cluster_label(&cluster);
            let is_production = directory::production::has_cluster(system, caller, ClusterId(id)).await?;
            let environment = cluster.environment.unwrap_or_else(|| t!(resources.none).to_owned());
            let labels = format_labels(&cluster.labels, &Labels::new());
            ResourceDetails {
                kind,
                id,
                name,
                project_name: None,
                place: Place::Cluster(ClusterId(id)),
                is_production,
                attributes: vec![(t!(resources.counts_as_environment), environment), (t!(resources.labels), labels)],
                related: vec![(t!(resources.environments), hosted.map(qualified_environment_link).collect())],
                freeze: None,
                settings_path: format!("/settings/clusters/{id}"),
            }
        }
    };
    Ok(found)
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
