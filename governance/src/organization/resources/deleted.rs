//! Deleted resources, which still decide who must approve a change of policies or the deletion of a project.
//!
//! Facts have them only where those two actions need them, because deleted previews pile up. Lists and lookups by name never find
//! them. But a target that refers to one keeps its names, labels and cluster, so the same policies match it.

use super::{Cluster, Environment, Project, Resources, Target};
use crate::ids::{ClusterId, EnvironmentId, ProjectId};
use crate::organization::action::Action;

impl Resources {
    /// Adds the deleted resources, as they were at their deletion.
    #[must_use]
    pub fn with_deleted(mut self, deleted: Self) -> Self {
        self.0.deleted = Some(deleted);
        self
    }

    /// Whether a decision about this action still needs [`Self::with_deleted`].
    pub fn lacks_deleted_for(&self, action: Action) -> bool {
        matches!(action, Action::EnvironmentPolicyUpdate | Action::ProjectDelete) && self.deleted().is_none()
    }

    /// Whether the target's project, environment and cluster all still exist.
    pub(crate) fn has_target(&self, target: &Target) -> bool {
        target.project.is_none_or(|id| self.project(id).is_some())
            && target.environment.is_none_or(|id| self.environment(id).is_some())
            && target.cluster.is_none_or(|id| self.cluster(id).is_some())
    }

    /// Returns the deleted environments, and then the deleted clusters, each the oldest first.
    pub(crate) fn deleted_targets(&self) -> impl Iterator<Item = Target> {
        let environments = self.deleted().into_iter().flat_map(Self::environments);
        let clusters = self.deleted().into_iter().flat_map(Self::clusters);
        let clusters = clusters.map(|cluster| Target { cluster: Some(cluster.id), ..Target::ORGANIZATION });
        environments.map(Target::for_environment).chain(clusters)
    }

    /// Returns the environments that a project has or had.
    pub(crate) fn environments_ever_in(&self, project: ProjectId) -> impl Iterator<Item = Target> {
        let all = self.environments().map(Target::for_environment).chain(self.deleted_targets());
        all.filter(move |target| target.project == Some(project))
    }

    pub(super) fn deleted(&self) -> Option<&Self> {
        self.0.deleted.as_ref()
    }

    pub(super) fn project_or_deleted(&self, id: ProjectId) -> Option<&Project> {
        self.project(id).or_else(|| self.deleted()?.project(id))
    }

    pub(super) fn environment_or_deleted(&self, id: EnvironmentId) -> Option<&Environment> {
        self.environment(id).or_else(|| self.deleted()?.environment(id))
    }

    pub(super) fn cluster_or_deleted(&self, id: ClusterId) -> Option<&Cluster> {
        self.cluster(id).or_else(|| self.deleted()?.cluster(id))
    }
}
