//! Removes the bookkeeping from an object, which differs between two tries of one command.

use crate::json::{remove, remove_if_empty};
use crate::secrets::{SecretKey, holds_secrets};
use serde_json::Value;

const BOOKKEEPING_FIELDS: [&str; 5] = ["uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"];
pub(crate) const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
const BOOKKEEPING_ANNOTATIONS: [&str; 2] = [LAST_APPLIED, "deprecated.daemonset.template.generation"];

/// Returns the object without its bookkeeping. If it's a Secret, keyed hashes replace its values.
pub(crate) fn clean(object: &Value, key: &SecretKey) -> Value {
    let mut object = object.clone();
    remove_bookkeeping(&mut object);
    if holds_secrets(&object) {
        key.hide_values(&mut object);
    }
    object
}

pub(crate) fn remove_bookkeeping(object: &mut Value) {
    for field in BOOKKEEPING_FIELDS {
        remove(object, &["metadata", field]);
    }
    for annotation in BOOKKEEPING_ANNOTATIONS {
        remove(object, &["metadata", "annotations", annotation]);
    }
    remove_if_empty(object, &["metadata", "annotations"]);
    remove_if_empty(object, &["metadata", "labels"]);
}
