//! Turns an Application's live objects into the current version of its manifests, so that the two differ only in what a
//! sync changes. If it's unclear whether a sync changes a field, the difference stays.
//!
//! # What `countersign run --argocd --live` shows
//!
//! - Fields that a sync doesn't touch are left out. With `RespectIgnoreDifferences=true`, that includes plain paths in
//!   the Application's `ignoreDifferences`, such as `/spec/replicas`. With `Replace=true` or `Force=true`, untouched
//!   fields show as changes.
//! - An object with `Prune=false` shows as removed unless the last sync has declined to prune it.
//! - A sync can replace a list, so what others added to one shows as removed. The exceptions are containers, their
//!   variables and mounts, a Service's ports, and webhooks.
//! - A hook that stays in the cluster, such as a Role, is compared with its live object. If Argo CD can't show that
//!   object, the hook counts as added. A hook that contains data counts as replaced either way.
//! - Jobs, Pods, and hooks that a successful sync deletes or skips are compared with the last successful sync. They
//!   show as added if their name has a new version, and after a change of sources or a sync with `--strategy apply`.

mod hooks;
mod managed;
mod options;
mod spelling;

pub use hooks::{earlier_hooks, find_hook, hook_flags, last_sync_flags};

use crate::clean::remove_bookkeeping;
use crate::coverage::is_custom;
use crate::json::{remove, text};
use crate::manifest::group;
use serde_json::Value;
use std::collections::BTreeMap;

/// Returns the objects in the order of `rendered`, so that the two texts line up. Removed ones come last.
pub fn current_version(mut live: Vec<Value>, rendered: &[Value], application: &Value) -> Vec<Value> {
    let positions = BTreeMap::from_iter(rendered.iter().map(identity).zip(0..));
    let position = |object: &Value| positions.get(&identity(object)).copied();
    live.retain(|object| position(object).is_some() || !options::is_never_pruned(application, object));
    live.sort_by_cached_key(|object| (position(object).unwrap_or(rendered.len()), identity(object)));
    for object in &mut live {
        match position(object) {
            Some(position) => align(object, &rendered[position], application),
            None => remove_generated(object),
        }
    }
    live
}

fn align(object: &mut Value, wanted: &Value, application: &Value) {
    // An earlier hook is a manifest itself, and must keep fields such as `status: {}`.
    if object == wanted {
        return;
    }
    if !options::can_replace(application, object, wanted) {
        managed::remove_untouched(object, wanted, options::is_client_side(application, wanted));
        options::adopt_ignored(application, object, wanted);
    }
    remove_generated(object);
    spelling::adopt(object, wanted);
}

fn remove_generated(object: &mut Value) {
    remove_bookkeeping(object);
    remove(object, &["status"]);
}

fn identity(object: &Value) -> [String; 4] {
    let metadata = &object["metadata"];
    let name = if metadata["name"].is_null() { "generateName" } else { "name" };
    [text(object, &["kind"]), group(object), text(metadata, &["namespace"]), text(metadata, &[name])].map(str::to_owned)
}

fn is_built_in(object: &Value) -> bool {
    !is_custom(group(object))
}
