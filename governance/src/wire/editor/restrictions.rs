//! The resources, grants and bindings that decide where a draft applies and who approves, as the policy editor gets them.

use crate::facts::Facts;
use crate::ids::{ClusterId, EnvironmentId, ProjectId};
use crate::organization::grants::{Resource, ResourceAccess};
use crate::organization::labels::Labels;
use crate::organization::resources::{Cluster, Environment, Place, Project, Resources};
use crate::policy::Binding;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Restrictions {
    resources: Vec<ResourceFact>,
    pub access: Vec<(Resource, ResourceAccess)>,
    pub bindings: Vec<Binding>,
}

/// A project, an environment or a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct ResourceFact {
    name: String,
    project: Option<ProjectId>,
    environment: Option<EnvironmentId>,
    cluster: Option<ClusterId>,
    counts_as: Option<String>,
    labels: Labels,
}

impl Restrictions {
    pub fn new(Facts { roster, resources, policies, .. }: &Facts) -> Self {
        let fact = |place: Place, name: &str, counts_as: Option<&str>| {
            let target = resources.resolve_cluster(place.target(resources));
            ResourceFact {
                name: name.to_owned(),
                project: target.project,
                environment: target.environment,
                cluster: target.cluster,
                counts_as: counts_as.map(str::to_owned),
                labels: resources.labels(place).clone(),
            }
        };
        let projects = resources.projects().map(|one| fact(Place::Project(one.id), &one.slug, None));
        let environments = resources
            .environments()
            .map(|one| fact(Place::Environment(one.id), &one.name, resources.counts_as(one.id)));
        let clusters =
            resources.clusters().map(|one| fact(Place::Cluster(one.id), &one.slug, one.environment.as_deref()));
        Self {
            resources: projects.chain(environments).chain(clusters).collect(),
            access: roster.all_access().clone().into_iter().collect(),
            bindings: policies.bindings.clone(),
        }
    }

    pub fn resources(&self) -> Resources {
        self.resources.iter().cloned().fold(Resources::default(), add_resource)
    }
}

fn add_resource(resources: Resources, fact: ResourceFact) -> Resources {
    let ResourceFact { name, project, environment, cluster, counts_as, labels } = fact;
    let aliases = Vec::new();
    match (project, environment, cluster) {
        (Some(project), Some(id), _) => resources.with_environment(Environment {
            id,
            project,
            name,
            cluster,
            freeze: None,
            aliases,
            labels,
            counts_as,
        }),
        (Some(id), None, _) => resources.with_project(Project { id, slug: name, name: String::new(), aliases }),
        (None, _, Some(id)) => resources.with_cluster(Cluster {
            id,
            slug: name,
            name: String::new(),
            environment: counts_as,
            aliases,
            labels,
            gate: None,
        }),
        (None, _, None) => resources,
    }
}
