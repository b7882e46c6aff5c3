//! Reads the revisions, sources and objects of an Application in Argo CD.

use crate::change::Change;
use crate::json::{items, text};
use crate::manifest::group;
use serde_json::Value;
use std::collections::BTreeMap;

pub(crate) const LAST_SYNCED: &[&str] = &["status", "operationState", "syncResult", "resources"];

/// The result that Argo CD gives an object with the option `Prune=false`.
pub(crate) const NEVER_PRUNED: &str = "ignored (no prune)";

/// An object's group, kind, namespace and name.
pub(crate) type Key<'a> = (&'a str, &'a str, &'a str, &'a str);

/// Returns a test for whether an entry of the history has the revisions and the sources of this sync.
pub(crate) fn repeats<'a>(sync: &'a Value, spec: &'a Value) -> impl Fn(&Value) -> bool + 'a {
    let (synced, sources) = (revisions(sync), sources(sync, spec));
    move |entry| synced == revisions(entry) && sources == one_or_many(entry, "source", "sources")
}

pub(crate) fn sources<'a>(sync: &'a Value, spec: &'a Value) -> &'a [Value] {
    match one_or_many(sync, "source", "sources") {
        [] => one_or_many(spec, "source", "sources"),
        own => own,
    }
}

/// Returns the revision of each source of a sync or of an entry of the history.
pub(crate) fn revisions(sync: &Value) -> Vec<&str> {
    one_or_many(sync, "revision", "revisions").iter().map(|revision| revision.as_str().unwrap_or_default()).collect()
}

pub(crate) fn one_or_many<'a>(parent: &'a Value, one: &str, many: &str) -> &'a [Value] {
    match (items(parent, &[many]), parent.get(one)) {
        ([], Some(one)) => std::slice::from_ref(one),
        (many, _) => many,
    }
}

/// Returns the Application's objects that a sync deletes if its commit lacks them.
///
/// An object that a later commit adds is listed as out of sync, although no sync has created it. It's left out if
/// `can_rule_out` says that the last sync would have listed it otherwise.
pub(crate) fn prunable_objects(change: &Change, can_rule_out: bool) -> impl Iterator<Item = &Value> {
    let last_results = BTreeMap::from_iter(items(&change.old, LAST_SYNCED).iter().map(|one| (status_key(one), one)));
    items(&change.old, &["status", "resources"]).iter().filter(move |object| {
        let last = last_results.get(&status_key(object));
        let was_created = last.is_some_and(|result| result["status"] != "Pruned");
        let looks_new = object["status"] == "OutOfSync" && object["requiresPruning"] != true && !was_created;
        let is_missing = object["health"]["status"] == "Missing" || (can_rule_out && looks_new);
        let is_protected = last.is_some_and(|result| result["message"] == NEVER_PRUNED);
        object["hook"] != true && !is_missing && !is_protected
    })
}

/// Returns the key that the Application's status has for this manifest, if its object is in `namespace`.
pub(crate) fn manifest_key<'a>(object: &'a Value, namespace: &'a str) -> Key<'a> {
    (group(object), text(object, &["kind"]), namespace, text(object, &["metadata", "name"]))
}

pub(crate) fn status_key(object: &Value) -> Key<'_> {
    (text(object, &["group"]), text(object, &["kind"]), text(object, &["namespace"]), text(object, &["name"]))
}
