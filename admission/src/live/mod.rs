//! Turns an Application's live objects into the current version of its manifests, so that the two differ only in what a
//! sync changes. If it's unclear whether a sync changes a field, the difference stays.

mod hooks;
mod managed;
mod spelling;

pub use hooks::{earlier_hooks, find_hook, hook_flags, last_sync_flags};

use crate::clean::remove_bookkeeping;
use crate::coverage::is_custom;
use crate::json::{items, remove, text};
use serde_json::Value;
use std::collections::BTreeMap;

const SYNC_OPTIONS: &[&str] = &["metadata", "annotations", "argocd.argoproj.io/sync-options"];
const REPLACING_OPTIONS: [&str; 2] = ["Replace=true", "Force=true"];

/// Returns the objects in the order of `rendered`, so that the two texts line up. Removed ones come last.
pub fn current_version(mut live: Vec<Value>, rendered: &[Value], application: &Value) -> Vec<Value> {
    let positions = BTreeMap::from_iter(rendered.iter().map(identity).zip(0..));
    let position = |object: &Value| positions.get(&identity(object)).copied().unwrap_or(usize::MAX);
    live.sort_by_cached_key(|object| (position(object), identity(object)));
    for object in &mut live {
        let wanted = rendered.get(position(object));
        if wanted == Some(object) {
            continue;
        }
        if let Some(wanted) = wanted
            && !can_be_replaced(object, wanted, application)
        {
            managed::remove_untouched(object, wanted);
        }
        remove_bookkeeping(object);
        remove(object, &["status"]);
        if let Some(wanted) = wanted {
            spelling::adopt(object, wanted);
        }
    }
    live
}

/// A sync that replaces an object also removes the fields that others have set.
fn can_be_replaced(object: &Value, wanted: &Value, application: &Value) -> bool {
    let shared = items(application, &["spec", "syncPolicy", "syncOptions"]).iter().filter_map(Value::as_str);
    let mut options = shared.chain([text(object, SYNC_OPTIONS), text(wanted, SYNC_OPTIONS)]);
    hooks::is_hook(wanted) || options.any(|list| REPLACING_OPTIONS.iter().any(|option| list.contains(option)))
}

fn identity(object: &Value) -> [String; 4] {
    let metadata = &object["metadata"];
    let name = if metadata["name"].is_null() { "generateName" } else { "name" };
    [text(object, &["kind"]), group(object), text(metadata, &["namespace"]), text(metadata, &[name])].map(str::to_owned)
}

fn group(object: &Value) -> &str {
    text(object, &["apiVersion"]).split_once('/').map_or("", |(group, _)| group)
}

fn is_built_in(object: &Value) -> bool {
    !is_custom(group(object))
}
