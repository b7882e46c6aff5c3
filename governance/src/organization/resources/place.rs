//! Places: the resources that policies are bound to and break-glass sessions cover.

use super::{Resources, Target};
use crate::ids::{ClusterId, EnvironmentId, ProjectId};
use crate::support::scope::Scope;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The organization, or one of its projects, clusters or environments. A binding attaches a template to one place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(tag = "level", content = "id", rename_all = "lowercase")]
pub enum Place {
    Organization,
    Project(ProjectId),
    Cluster(ClusterId),
    Environment(EnvironmentId),
}

impl Target {
    pub(crate) fn narrowest_place(&self) -> Place {
        let (environment, cluster) = (self.environment.map(Place::Environment), self.cluster.map(Place::Cluster));
        environment.or(cluster).or(self.project.map(Place::Project)).unwrap_or(Place::Organization)
    }

    /// Like [`Place::contains_target`], for a target whose cluster is resolved.
    #[cfg(feature = "report")]
    pub(crate) fn is_within(&self, place: Place) -> bool {
        match place {
            Place::Organization => true,
            Place::Project(id) => self.project == Some(id),
            Place::Cluster(id) => self.cluster == Some(id),
            Place::Environment(id) => self.environment == Some(id),
        }
    }
}

impl Place {
    /// Ignores `id` for the organization.
    pub const fn new(scope: Scope, id: Uuid) -> Self {
        match scope {
            Scope::Organization => Self::Organization,
            Scope::Project => Self::Project(ProjectId(id)),
            Scope::Cluster => Self::Cluster(ClusterId(id)),
            Scope::Environment => Self::Environment(EnvironmentId(id)),
        }
    }

    /// Returns `None` for the organization.
    pub const fn id(self) -> Option<Uuid> {
        match self {
            Self::Organization => None,
            Self::Project(id) => Some(id.0),
            Self::Cluster(id) => Some(id.0),
            Self::Environment(id) => Some(id.0),
        }
    }

    /// Returns every place to which a template of this scope can be bound.
    pub fn all(scope: Scope, resources: &Resources) -> BTreeSet<Self> {
        match scope {
            Scope::Organization => BTreeSet::from([Self::Organization]),
            Scope::Project => resources.projects().map(|project| Self::Project(project.id)).collect(),
            Scope::Cluster => resources.clusters().map(|cluster| Self::Cluster(cluster.id)).collect(),
            Scope::Environment => {
                resources.environments().map(|environment| Self::Environment(environment.id)).collect()
            }
        }
    }

    /// Returns the environments that are in one of these places.
    pub(crate) fn environments_in<'a>(
        places: &BTreeSet<Self>,
        resources: &'a Resources,
    ) -> impl Iterator<Item = &'a super::Environment> {
        resources.environments().filter(|environment| Self::any_contains(places, environment))
    }

    pub(crate) fn any_contains(places: &BTreeSet<Self>, environment: &super::Environment) -> bool {
        places.contains(&Self::Organization)
            || places.contains(&Self::Project(environment.project))
            || places.contains(&Self::Environment(environment.id))
            || environment.cluster.is_some_and(|id| places.contains(&Self::Cluster(id)))
    }

    pub fn exists(&self, resources: &Resources) -> bool {
        match *self {
            Self::Organization => true,
            Self::Project(id) => resources.project(id).is_some(),
            Self::Cluster(id) => resources.cluster(id).is_some(),
            Self::Environment(id) => resources.environment(id).is_some(),
        }
    }

    pub const fn scope(&self) -> Scope {
        match self {
            Self::Organization => Scope::Organization,
            Self::Project(_) => Scope::Project,
            Self::Cluster(_) => Scope::Cluster,
            Self::Environment(_) => Scope::Environment,
        }
    }

    /// Returns the places that contain the target, widest first.
    pub fn for_target(target: &Target, resources: &Resources) -> impl Iterator<Item = Self> + use<> {
        let project = target.project.map(Self::Project);
        let cluster = resources.cluster_of(target).map(Self::Cluster);
        let environment = target.environment.map(Self::Environment);
        [Some(Self::Organization), project, cluster, environment].into_iter().flatten()
    }

    /// Returns whether this place contains the target.
    pub fn contains_target(&self, target: &Target, resources: &Resources) -> bool {
        Self::for_target(target, resources).any(|place| place == *self)
    }

    pub fn target(&self, resources: &Resources) -> Target {
        match *self {
            Self::Organization => Target::ORGANIZATION,
            Self::Project(project) => Target { project: Some(project), ..Target::ORGANIZATION },
            Self::Cluster(cluster) => Target { cluster: Some(cluster), ..Target::ORGANIZATION },
            Self::Environment(id) => Target {
                project: resources.environment(id).map(|environment| environment.project),
                environment: Some(id),
                cluster: None,
            },
        }
    }

    /// Returns the display name, such as "api / production", "eu-1" or "the organization".
    pub fn name(&self, resources: &Resources) -> String {
        resources.name(&self.target(resources))
    }

    /// Returns the display name with its kind: "environment api / production", "cluster eu-1", "the organization".
    pub fn describe(&self, resources: &Resources) -> String {
        self.scope().qualify_name(&self.name(resources))
    }
}
