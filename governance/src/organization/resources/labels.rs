//! The labels of environments and clusters, and their inheritance.

use super::{Environment, Place, Resources, Target};
use crate::organization::labels::{EffectiveLabels, Labels};
use crate::support::names;

impl Resources {
    /// Replaces all labels of an environment or a cluster.
    #[must_use]
    pub fn with_labels(mut self, place: Place, labels: Labels) -> Self {
        let own = match place {
            Place::Organization | Place::Project(_) => None,
            Place::Environment(id) => self.0.environments.get_mut(&id).map(|environment| &mut environment.labels),
            Place::Cluster(id) => self.0.clusters.get_mut(&id).map(|cluster| &mut cluster.labels),
        };
        if let Some(own) = own {
            *own = labels;
        }
        self
    }

    /// Returns an environment's or a cluster's own labels.
    pub fn labels(&self, place: Place) -> &Labels {
        static NONE: Labels = Labels::new();
        let own = match place {
            Place::Organization | Place::Project(_) => None,
            Place::Environment(id) => self.environment_or_deleted(id).map(|environment| &environment.labels),
            Place::Cluster(id) => self.cluster_or_deleted(id).map(|cluster| &cluster.labels),
        };
        own.unwrap_or(&NONE)
    }

    /// Returns the labels that an environment inherits from its cluster, except for keys that it sets itself.
    pub fn inherited_labels(&self, environment: &Environment) -> Labels {
        let own = &environment.labels;
        let of_cluster = environment.cluster.map(|id| self.labels(Place::Cluster(id)));
        let inherited = of_cluster.into_iter().flatten();
        let inherited = inherited.filter(|(key, _)| !own.keys().any(|other| names::same(other, key)));
        inherited.map(|(key, value)| (key.clone(), value.clone())).collect()
    }

    /// Returns an environment's or a cluster's labels, including inherited ones.
    pub fn all_labels(&self, place: Place) -> Labels {
        let environment = match place {
            Place::Environment(id) => self.environment(id),
            _ => None,
        };
        let mut labels = environment.map(|environment| self.inherited_labels(environment)).unwrap_or_default();
        labels.extend(self.labels(place).clone());
        labels
    }

    /// Returns the labels that conditions see for a target. The environment's labels override the cluster's.
    pub fn labels_at(&self, target: &Target) -> EffectiveLabels<'_> {
        let cluster = self.cluster_of(target).map(Place::Cluster);
        let environment = target.environment.map(Place::Environment);
        EffectiveLabels::merged([cluster, environment].into_iter().flatten().map(|place| self.labels(place)))
    }
}
