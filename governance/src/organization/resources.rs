//! Projects, environments and clusters, and the targets that refer to them.

mod cluster_gate;
mod deleted;
mod edits;
mod environment_names;
mod gate_json;
mod labels;
mod lookup;
mod place;
mod schedules;

pub use crate::support::scope::Scope;
pub use cluster_gate::{
    ClusterGateMode, ClusterGateSettings, GATE_TOLERANCES, MEMBER_USER_PREFIX, RELEASE_TOLERANCES, SYNC_TOLERANCES,
};
pub(crate) use environment_names::EnvironmentNames;
pub(crate) use lookup::MAX_SUGGESTED_BYTES;
pub use place::Place;
pub use schedules::{BoundSchedule, ScheduleBinding};

use crate::Timestamp;
use crate::delivery::restore::Restore;
use crate::ids::{ClusterId, EnvironmentId, MemberId, ProjectId};
use crate::organization::action::{Action, Actions, Definition};
use crate::organization::labels::Labels;
use crate::support::fields::FieldErrors;
use crate::support::shared::Shared;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Project {
    pub id: ProjectId,
    /// The identifier used in URLs and pipelines. Unique in the organization.
    pub slug: String,
    pub name: String,
    /// Other names, as pipelines and other systems write them.
    pub aliases: Vec<String>,
}

/// The time, author and reason of an environment's freeze.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Freeze {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    pub by: MemberId,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Environment {
    pub id: EnvironmentId,
    pub project: ProjectId,
    /// Unique in the project. Policy conditions match on this name.
    pub name: String,
    /// The cluster that hosts the environment.
    pub cluster: Option<ClusterId>,
    #[serde(skip)]
    pub freeze: Option<Freeze>,
    /// Other names, as pipelines and other systems write them.
    pub aliases: Vec<String>,
    /// Its own labels, without those of its cluster.
    pub labels: Labels,
    /// A second name that conditions, schedules and filters match.
    pub counts_as: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Cluster {
    pub id: ClusterId,
    /// The identifier used in URLs and pipelines. Unique in the organization.
    pub slug: String,
    pub name: String,
    /// The environment name that conditions use for targets that name only this cluster.
    pub environment: Option<String>,
    /// Other names, as pipelines and other systems write them.
    pub aliases: Vec<String>,
    pub labels: Labels,
    /// `None` if the gate was never set up.
    #[serde(skip)]
    pub gate: Option<ClusterGateSettings>,
}

/// The resource that an action applies to, or the organization if all fields are empty. An environment always comes
/// with its project.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Target {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<ProjectId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<EnvironmentId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterId>,
}

impl Target {
    /// The organization as a whole.
    pub const ORGANIZATION: Self = Self { project: None, environment: None, cluster: None };

    pub const fn for_environment(environment: &Environment) -> Self {
        Self { project: Some(environment.project), environment: Some(environment.id), cluster: None }
    }
}

/// A snapshot of one organization's resources. Clones share the data.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Resources(Shared<Snapshot>);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Snapshot {
    projects: BTreeMap<ProjectId, Project>,
    environments: BTreeMap<EnvironmentId, Environment>,
    clusters: BTreeMap<ClusterId, Cluster>,
    /// The actions that can be requested.
    actions: Actions,
    schedules: Shared<Vec<BoundSchedule>>,
    restore: Option<Restore>,
    /// `None` unless they were loaded.
    deleted: Option<Resources>,
}

impl Resources {
    pub fn new(
        projects: impl IntoIterator<Item = Project>,
        environments: impl IntoIterator<Item = Environment>,
        clusters: impl IntoIterator<Item = Cluster>,
    ) -> Self {
        let snapshot = Snapshot {
            projects: projects.into_iter().map(|project| (project.id, project)).collect(),
            environments: environments.into_iter().map(|environment| (environment.id, environment)).collect(),
            clusters: clusters.into_iter().map(|cluster| (cluster.id, cluster)).collect(),
            ..Snapshot::default()
        };
        Self(Shared::from(snapshot))
    }

    /// Sets the actions that can be requested.
    #[must_use]
    pub fn with_actions(mut self, actions: Actions) -> Self {
        self.0.actions = actions;
        self
    }

    pub fn actions(&self) -> &Actions {
        &self.0.actions
    }

    /// Sets the organization's last restore from a backup.
    #[must_use]
    pub fn with_restore(mut self, restore: Option<Restore>) -> Self {
        self.0.restore = restore;
        self
    }

    pub fn restore(&self) -> Option<&Restore> {
        self.0.restore.as_ref()
    }

    /// Returns the other names of a resource.
    pub fn aliases(&self, place: Place) -> &[String] {
        let aliases = match place {
            Place::Organization => None,
            Place::Project(id) => self.project(id).map(|project| &project.aliases),
            Place::Environment(id) => self.environment(id).map(|environment| &environment.aliases),
            Place::Cluster(id) => self.cluster(id).map(|cluster| &cluster.aliases),
        };
        aliases.map_or(&[], Vec::as_slice)
    }

    #[must_use]
    pub fn with_project(mut self, project: Project) -> Self {
        self.0.projects.insert(project.id, project);
        self
    }

    #[must_use]
    pub fn with_environment(mut self, environment: Environment) -> Self {
        self.0.environments.insert(environment.id, environment);
        self
    }

    #[must_use]
    pub fn without_environment(mut self, id: EnvironmentId) -> Self {
        self.0.environments.remove(&id);
        self
    }

    #[must_use]
    pub fn with_cluster(mut self, cluster: Cluster) -> Self {
        self.0.clusters.insert(cluster.id, cluster);
        self
    }

    pub fn projects(&self) -> impl Iterator<Item = &Project> + Clone {
        self.0.projects.values()
    }

    pub fn environments(&self) -> impl Iterator<Item = &Environment> + Clone {
        self.0.environments.values()
    }

    pub fn clusters(&self) -> impl Iterator<Item = &Cluster> + Clone {
        self.0.clusters.values()
    }

    pub fn project(&self, id: ProjectId) -> Option<&Project> {
        self.0.projects.get(&id)
    }

    pub fn environment(&self, id: EnvironmentId) -> Option<&Environment> {
        self.0.environments.get(&id)
    }

    pub fn cluster(&self, id: ClusterId) -> Option<&Cluster> {
        self.0.clusters.get(&id)
    }

    /// Returns the cluster that the target names, or else the cluster that hosts its environment.
    pub fn cluster_of(&self, target: &Target) -> Option<ClusterId> {
        target.cluster.or_else(|| self.environment_or_deleted(target.environment?)?.cluster)
    }

    /// Returns whether the target redundantly names the cluster that hosts its environment.
    pub fn names_host(&self, target: &Target) -> bool {
        target.cluster.is_some() && target.cluster == self.cluster_of(&Target { cluster: None, ..*target })
    }

    /// Returns the target with its cluster filled in, as events store it.
    #[must_use]
    pub fn resolve_cluster(&self, target: Target) -> Target {
        Target { cluster: self.cluster_of(&target), ..target }
    }

    /// Returns the environment's own name, or the cluster's environment name if the target has no environment. To compare
    /// a name, use [`Self::has_environment_name`].
    pub fn environment_name(&self, target: &Target) -> Option<&str> {
        match target.environment {
            Some(id) => self.environment_or_deleted(id).map(|environment| environment.name.as_str()),
            None => self.cluster_or_deleted(self.cluster_of(target)?)?.environment.as_deref(),
        }
    }

    /// Returns the target's environment and its freeze, if it's frozen. An action's [`Definition`] says whether a
    /// freeze blocks it.
    pub fn freeze(&self, target: &Target) -> Option<(&Environment, &Freeze)> {
        let environment = self.environment(target.environment?)?;
        Some((environment, environment.freeze.as_ref()?))
    }

    /// Returns the target's display name, such as "api / production", "eu-1" or "the organization".
    pub fn name(&self, target: &Target) -> String {
        let mut parts = Vec::new();
        if let Some(project) = target.project {
            let project = self.project_or_deleted(project);
            parts.push(project.map_or(t!(resources.deleted_project), |project| project.slug.as_str()));
        }
        if let Some(environment) = target.environment {
            let environment = self.environment_or_deleted(environment);
            parts.push(environment.map_or(t!(resources.deleted_environment), |e| e.name.as_str()));
        }
        let mut name = parts.join(" / ");
        if let Some(cluster) = target.cluster {
            let cluster = self.cluster_or_deleted(cluster);
            let cluster = cluster.map_or(t!(resources.deleted_cluster), |cluster| cluster.slug.as_str());
            name = if name.is_empty() { cluster.to_owned() } else { t!(resources.on_cluster, target = name, cluster) };
        }
        if name.is_empty() { t!(resources.organization).to_owned() } else { name }
    }

    /// Checks that the target is of a kind that the action accepts, and that its parts are consistent. Errors are
    /// reported on the fields `target.project`, `target.environment` and `target.cluster`.
    pub fn check(&self, action: Action, target: &Target) -> Result<(), FieldErrors> {
        let mut errors = FieldErrors::default();
        match self.actions().definition(action) {
            Some(definition) => self.check_kind(definition, target, &mut errors),
            None => {
                errors.add("action", self.actions().find(action.key()).err().map(|e| e.to_string()).unwrap_or_default())
            }
        }
        let environment = target.environment.and_then(|id| self.environment(id));
        if environment.is_some_and(|environment| target.project != Some(environment.project)) {
            errors.add("target.environment", t!(resources.environment_of_other_project));
        }
        let hosting = environment.and_then(|environment| environment.cluster);
        if let (Some(named), Some(hosting)) = (target.cluster, hosting)
            && named != hosting
        {
            let hosting = self.cluster(hosting).map_or(t!(resources.another_cluster), |cluster| &cluster.slug);
            errors.add("target.cluster", t!(resources.environment_on_other_cluster, cluster = hosting));
        }
        errors.or(())
    }

    /// Adds errors if the target isn't of a kind that the action accepts.
    fn check_kind(&self, definition: &Definition, target: &Target, errors: &mut FieldErrors) {
        let name = &definition.name;
        let [kind] = *definition.targets else {
            if !definition.targets.iter().any(|kind| self.matches_kind(*kind, target)) {
                let kinds: Vec<&str> = definition.targets.iter().map(|kind| kind.into_str()).collect();
                errors.add("target", t!(resources.needs_one_of, action = name, targets = kinds.join(", ")));
            }
            return;
        };
        match kind {
            Scope::Environment if target.environment.is_none() => {
                if target.project.is_none() {
                    errors.add("target.project", t!(resources.needs_project_and_environment, action = name));
                } else {
                    errors.add("target.environment", t!(resources.needs_environment, action = name));
                }
            }
            Scope::Project => {
                if target.project.is_none() {
                    errors.add("target.project", t!(resources.needs_project, action = name));
                } else if target.environment.is_some() {
                    errors.add("target.environment", t!(resources.applies_to_project, action = name));
                }
                if target.cluster.is_some() {
                    errors.add("target.cluster", t!(resources.applies_to_project, action = name));
                }
            }
            Scope::Cluster if self.cluster_of(target).is_none() => {
                errors.add("target.cluster", t!(resources.needs_cluster, action = name));
            }
            Scope::Organization if *target != Target::ORGANIZATION => {
                errors.add("target", t!(resources.applies_to_organization, action = name));
            }
            _ => {}
        }
    }

    /// Returns whether the target is valid for an action that accepts only this kind of target.
    fn matches_kind(&self, kind: Scope, target: &Target) -> bool {
        match kind {
            Scope::Organization => *target == Target::ORGANIZATION,
            Scope::Project => target.project.is_some() && target.environment.is_none() && target.cluster.is_none(),
            Scope::Cluster => self.cluster_of(target).is_some(),
            Scope::Environment => target.environment.is_some(),
        }
    }
}
