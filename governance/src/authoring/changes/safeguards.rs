//! The safeguards of a target. Comparing those of two targets rates a namespace's move between them.

use crate::Timestamp;
use crate::authoring::analysis::Change;
use crate::facts::Facts;
use crate::ids::{ClusterId, EnvironmentId, ScheduleId, TemplateId};
use crate::organization::grants::{Grantee, Resource, ResourceAccess};
use crate::organization::labels::Labels;
use crate::organization::resources::{BoundSchedule, Place, Target};
use crate::policy::Mode;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Safeguard {
    Policy(TemplateId),
    Schedule(ScheduleId),
    Freeze,
    /// Access is restricted to these requesters.
    Requesters(BTreeSet<Grantee>),
}

/// The target of a cluster's namespace, with the attributes that a policy's conditions compare.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ProtectedTarget {
    pub target: Target,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environment_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<String>,
    /// The environment's own labels.
    pub labels: Labels,
    #[serde(default)]
    pub cluster_labels: Labels,
    pub safeguards: BTreeSet<Safeguard>,
}

impl Safeguard {
    pub fn for_access(access: &ResourceAccess, target: &Target) -> Option<Self> {
        access.is_restricted().then(|| Self::Requesters(access.requesters(target.environment).collect()))
    }
}

impl ProtectedTarget {
    /// `environment` is `None` for a namespace that isn't mapped.
    pub fn new(cluster: ClusterId, environment: Option<EnvironmentId>, facts: &Facts, now: Timestamp) -> Self {
        let Facts { resources, policies, roster, .. } = facts;
        let target = resources.mapped_target(cluster, environment);
        let blocks = |bound: &&BoundSchedule| {
            bound.mode_at(&[target], resources) == Some(Mode::Enforce) && bound.schedule.can_block(now)
        };
        let access = target.project.and_then(|id| roster.all_access().get(&Resource::Project(id)));
        let enforced = policies.enforced_at(&target, resources).into_iter();
        let safeguards = (enforced.map(|policy| Safeguard::Policy(policy.id)))
            .chain(resources.schedules().iter().filter(blocks).map(|bound| Safeguard::Schedule(bound.id)))
            .chain(resources.freeze(&target).map(|_| Safeguard::Freeze))
            .chain(access.and_then(|access| Safeguard::for_access(access, &target)));
        let labels = |place| resources.labels(place).clone();
        Self {
            target,
            environment_name: resources.environment_name(&target).map(str::to_owned),
            counts_as: resources.environment_names(&target).counts_as.map(str::to_owned),
            labels: target.environment.map(Place::Environment).map(labels).unwrap_or_default(),
            cluster_labels: labels(Place::Cluster(cluster)),
            safeguards: safeguards.collect(),
        }
    }

    pub fn has(&self, wanted: &Safeguard) -> bool {
        let Safeguard::Requesters(allowed) = wanted else { return self.safeguards.contains(wanted) };
        self.safeguards.iter().any(|own| matches!(own, Safeguard::Requesters(own) if own.is_subset(allowed)))
    }

    pub fn has_all_of(&self, other: &Self) -> bool {
        other.safeguards.iter().all(|one| self.has(one))
    }

    /// Rates a namespace's move from this target to another. Returns `None` if it's safe.
    pub fn rate_move(&self, to: &Self) -> Option<Change> {
        if !to.has_all_of(self) {
            return Some(Change::Weaker);
        }
        // Leaving an environment for no gain is suspect, because its policies can be unbound only for now.
        (self.target.environment.is_some() && self.has_all_of(to)).then_some(Change::Undecided)
    }
}
