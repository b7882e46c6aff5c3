//! Works out where a sync lands and what it prunes, from a payload that is its commit's rendering.
//!
//! Argo CD compares only the newest commit with the cluster. An approved one can be older, so its objects come from the
//! payload, and the Application's status only says what is in the cluster.

use crate::application::{Key, manifest_key, prunable_objects, status_key};
use crate::argocd::was_compared;
use crate::change::Change;
use crate::json::{items, text};
use crate::manifest::Manifest;
use crate::proposal::{find_destination, namespace_of};
use crate::removals::DEFINITION_KIND;
use crate::sync_notes::object_name;
use governance::ids::ClusterId;
use governance::{Resources, Target};
use serde_json::Value;
use std::collections::BTreeSet;

#[derive(Clone, Debug)]
pub struct SyncPlan<'a> {
    change: &'a Change,
    payload: &'a Manifest,
    /// The entries of the Application's status that the sync deletes.
    pruned: Vec<&'a Value>,
}

impl<'a> SyncPlan<'a> {
    /// `has_before` says whether the pipeline has sent the objects that are in the cluster.
    pub fn new(change: &'a Change, payload: &'a Manifest, has_before: bool) -> Self {
        let mut pruned = Vec::new();
        if change.new["operation"]["sync"]["prune"] == true {
            let kept = keys(payload, default_namespace(change));
            let listed = prunable_objects(change, has_before || was_last_sync_complete(change));
            pruned.extend(listed.filter(|object| !kept.contains(&status_key(object))));
        }
        Self { change, payload, pruned }
    }

    pub const fn prunes(&self) -> bool {
        !self.pruned.is_empty()
    }

    /// Returns the name of a pruned object that isn't in `before`, so that approvers didn't see it removed.
    pub fn find_unseen_removal(&self, before: &Manifest) -> Option<String> {
        let seen = keys(before, default_namespace(self.change));
        self.pruned.iter().copied().find(|object| !seen.contains(&status_key(object))).map(object_name)
    }

    /// Returns `None` if the Application's destination is unknown. `cluster` is the one whose gate was asked.
    pub fn targets(&self, cluster: ClusterId, resources: &Resources) -> Option<BTreeSet<Target>> {
        let destination = &self.change.new["spec"]["destination"];
        find_destination(destination, self.namespaces().as_deref(), cluster, resources)
    }

    /// Returns `None` if the sync can reach any namespace.
    fn namespaces(&self) -> Option<Vec<&str>> {
        // A definition takes its custom resources with it, in every namespace.
        if self.pruned.iter().any(|object| object["kind"] == DEFINITION_KIND) {
            return None;
        }
        let default = default_namespace(self.change);
        let mut found = Vec::from_iter(self.payload.objects().iter().map(|object| namespace_of(object, default)));
        // A kind such as `ClusterClass` only looks as if it had no namespace.
        let named = self.payload.objects().iter().map(|object| text(object, &["metadata", "namespace"]));
        found.extend(named.filter(|namespace| !namespace.is_empty()));
        let compared = if was_compared(self.change) { items(&self.change.old, &["status", "resources"]) } else { &[] };
        let field = |object: &Value| if object["kind"] == "Namespace" { "name" } else { "namespace" };
        found.extend(self.pruned.iter().copied().chain(compared).map(|object| text(object, &[field(object)])));
        Some(found)
    }
}

fn default_namespace(change: &Change) -> &str {
    text(&change.new, &["spec", "destination", "namespace"])
}

/// Whether the last sync has a result for each of the Application's objects.
fn was_last_sync_complete(change: &Change) -> bool {
    let state = &change.old["status"]["operationState"];
    let sync = &state["operation"]["sync"];
    state["phase"] == "Succeeded"
        && items(sync, &["resources"]).is_empty()
        && !items(sync, &["syncOptions"]).contains(&"ApplyOutOfSyncOnly=true".into())
}

/// A manifest doesn't say which kinds have no namespace, so each object is listed with and without one.
fn keys<'a>(manifest: &'a Manifest, default_namespace: &'a str) -> BTreeSet<Key<'a>> {
    let mut found = BTreeSet::new();
    for object in manifest.objects() {
        let own = text(object, &["metadata", "namespace"]);
        for namespace in [if own.is_empty() { default_namespace } else { own }, ""] {
            found.insert(manifest_key(object, namespace));
        }
    }
    found
}
