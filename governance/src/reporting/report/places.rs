//! The positions, names and labels of environments and clusters, as far as the log has them.

use crate::audit::SealedEntry;
use crate::authoring::changes::safeguards::ProtectedTarget;
use crate::event::EventKind as K;
use crate::ids::EnvironmentId;
use crate::organization::labels::Labels;
use crate::organization::resources::{Place, Target};
use std::collections::{BTreeMap, BTreeSet};

/// Their target has an environment's project and its current cluster.
const LOCATING_KINDS: [K; 6] = [
    K::EnvironmentCreated,
    K::EnvironmentChanged,
    K::EnvironmentLabelled,
    K::BindingCreated,
    K::BindingChanged,
    K::BindingRemoved,
];

#[derive(Clone, Debug, Default)]
pub(super) struct Places {
    environments: BTreeMap<EnvironmentId, Target>,
    attributes: BTreeMap<Place, Attributes>,
}

#[derive(Clone, Debug)]
pub(super) struct Attributes {
    pub environment_name: Option<String>,
    pub counts_as: Option<String>,
    pub labels: Labels,
}

impl Places {
    pub fn read(&mut self, entry: &SealedEntry, kind: K) {
        if let Some(target @ Target { environment: Some(id), .. }) = entry.target
            && LOCATING_KINDS.contains(&kind)
        {
            self.environments.insert(id, target);
        }
    }

    pub fn set_attributes(&mut self, place: Place, attributes: Attributes) {
        self.attributes.insert(place, attributes);
    }

    /// Returns a place's target, with the cluster that hosts it.
    pub fn target(&self, place: Place) -> Target {
        let nowhere = Target::ORGANIZATION;
        match place {
            Place::Organization => nowhere,
            Place::Project(id) => Target { project: Some(id), ..nowhere },
            Place::Cluster(id) => Target { cluster: Some(id), ..nowhere },
            Place::Environment(id) => {
                self.environments.get(&id).copied().unwrap_or(Target { environment: Some(id), ..nowhere })
            }
        }
    }

    /// Returns what conditions compare at an environment or a cluster. `None` if the log lacks some of that.
    pub fn describe(&self, place: Place) -> Option<ProtectedTarget> {
        let (target, own) = (self.target(place), self.attributes.get(&place)?);
        let cluster_labels = match target.cluster {
            Some(id) => self.attributes.get(&Place::Cluster(id))?.labels.clone(),
            None => Labels::new(),
        };
        Some(ProtectedTarget {
            target,
            environment_name: own.environment_name.clone(),
            counts_as: own.counts_as.clone(),
            labels: own.labels.clone(),
            cluster_labels,
            safeguards: BTreeSet::new(),
        })
    }
}
