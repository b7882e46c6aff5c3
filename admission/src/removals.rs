//! What a Helm release removes. A review holds only the new release, so this comes from the one before it.

use crate::json::{set, text};
use crate::manifest::{Manifest, identity, label};
use crate::release::{Release, ReleaseHistory};
use governance::payloads::change_summary::defaults_to_one_replica;
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(crate) const DEFINITION_KIND: &str = "CustomResourceDefinition";

impl Manifest {
    /// Whether `next` lacks one of these objects that has a hook's annotation.
    pub fn has_hook_dropped_by(&self, next: &Self) -> bool {
        self.pair_with(next).into_iter().any(|(old, new)| old.is_some_and(is_hook) && new.is_none())
    }

    /// Returns the objects that `newer` lacks, each with only the fields that identify it.
    pub(crate) fn dropped_by(&self, newer: &Self) -> Self {
        let identify = |object: &Value| {
            let metadata = &object["metadata"];
            let mut identity = json!({ "apiVersion": object["apiVersion"], "kind": object["kind"] });
            for key in ["name", "namespace"].into_iter().filter(|key| metadata[key].is_string()) {
                set(&mut identity, &["metadata", key], metadata[key].clone());
            }
            identity
        };
        let pairs = self.pair_with(newer).into_iter();
        pairs.filter_map(|(old, new)| old.filter(|_| new.is_none())).map(identify).collect()
    }
}

impl Release {
    /// Finds the objects that Helm will delete. If the replaced release is unknown, so are they. Only a rollback
    /// deletes what a failed release has left.
    pub(crate) fn find_dropped(&self, history: &ReleaseHistory, is_rollback: bool) -> Manifest {
        let Some(current) = history.replaced_by(self).filter(|_| !self.is_uninstall) else {
            return Manifest::default();
        };
        let earlier = [Some(&current.objects), is_rollback.then(|| history.left_by_failure())];
        earlier.into_iter().flatten().flat_map(|objects| objects.dropped_by(&self.objects).into_objects()).collect()
    }

    /// Finds the objects that Helm deletes on the way from `before` to `payload`. It leaves a dropped hook in the cluster.
    pub(crate) fn find_dropped_between(&self, before: &Manifest, payload: &Manifest) -> Manifest {
        let ordinary = before.objects().iter().filter(|object| !is_hook(object));
        // Helm ignores the annotation inside a List. Only its own record shows that.
        let deletable = BTreeSet::from_iter(ordinary.chain(self.dropped.objects()).map(identity));
        let dropped = before.dropped_by(payload).into_objects();
        dropped.into_iter().filter(|object| deletable.contains(&identity(object))).collect()
    }

    /// Finds the workloads that have a number of replicas in `earlier`, and none here.
    pub(crate) fn find_unscaled(&self, earlier: &Manifest) -> BTreeSet<usize> {
        let has_number = |object: &Value| !object["spec"]["replicas"].is_null();
        let is_unscaled = |old: &Value, new: &Value| {
            defaults_to_one_replica(text(new, &["kind"])) && has_number(old) && !has_number(new)
        };
        let pairs = earlier.pair_with(&self.objects).into_iter().enumerate();
        pairs.filter_map(|(position, (old, new))| is_unscaled(old?, new?).then_some(position)).collect()
    }

    /// Returns the object at this position with one replica, if the release removes their number.
    pub(crate) fn with_default_replicas(&self, position: usize) -> Option<Value> {
        let mut object = self.objects.objects().get(position).filter(|_| self.unscaled.contains(&position))?.clone();
        set(&mut object, &["spec", "replicas"], 1.into());
        Some(object)
    }

    /// Returns the name of an object that becomes a hook. Helm deletes it, although a payload still lists it.
    pub fn find_object_turned_hook(&self, payload: &Manifest) -> Option<String> {
        let mut listed = self.dropped.pair_with(payload).into_iter().filter_map(|(old, new)| old.and(new));
        listed.find(|object| is_hook(object)).map(label)
    }

    /// Returns the objects that approvers saw removed.
    pub(crate) const fn deleted(&self) -> &Manifest {
        if self.is_uninstall { &self.objects } else { &self.dropped }
    }

    /// Whether the release deletes a CRD, and with it the custom resources in every namespace.
    pub(crate) fn deletes_definition(&self) -> bool {
        self.deleted().objects().iter().any(|object| object["kind"] == DEFINITION_KIND)
    }
}

fn is_hook(object: &Value) -> bool {
    object["metadata"]["annotations"]["helm.sh/hook"].is_string()
}
