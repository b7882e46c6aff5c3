//! The targets that an event concerns, by which the report selects it.

use crate::ids::Ref;
use crate::organization::resources::{Place, Resources, Target};
use crate::policy::production::{hosted_production, is_production, names_production};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Targets, with their names before the event. Can be empty.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct TargetNames {
    pub projects: Vec<Ref>,
    /// Includes the names that environments and clusters count as, and the production that a whole cluster hosts.
    pub environments: BTreeSet<String>,
    pub clusters: Vec<Ref>,
    /// The full names of the targets that are production. The lists above don't say which environment is whose.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub production: BTreeSet<String>,
}

impl TargetNames {
    pub(super) fn new(targets: &[Target], resources: &Resources) -> Self {
        let named = |id, place: Place| Ref::new(id, place.name(resources));
        let projects = BTreeSet::from_iter(targets.iter().filter_map(|target| target.project));
        let clusters = BTreeSet::from_iter(targets.iter().filter_map(|target| resources.cluster_of(target)));
        let names = targets.iter().flat_map(|target| resources.environment_names(target).all());
        let hosted = targets.iter().flat_map(|target| hosted_production(target, resources));
        let production = targets.iter().filter(|target| is_production(target, resources));
        Self {
            production: production.map(|target| target.narrowest_place().name(resources)).collect(),
            projects: projects.into_iter().map(|id| named(id.0, Place::Project(id))).collect(),
            environments: names.chain(hosted).map(str::to_owned).collect(),
            clusters: clusters.into_iter().map(|id| named(id.0, Place::Cluster(id))).collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub fn is_in_production(&self) -> bool {
        names_production(&self.environments, &self.clusters)
    }
}
