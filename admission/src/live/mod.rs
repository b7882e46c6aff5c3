//! Turns an Application's live objects into the current version of its manifests, so that the two differ only in what a
//! sync changes. If it's unclear whether a sync changes a field, the difference stays.

mod hooks;
mod managed;
mod spelling;

pub use hooks::{earlier_hooks, last_sync_flags};

use crate::clean::remove_bookkeeping;
use crate::coverage::is_custom;
use crate::json::{items, remove, text};
use managed::Writers;
use serde_json::Value;
use std::collections::BTreeMap;

const SYNC_OPTIONS: &[&str] = &["metadata", "annotations", "argocd.argoproj.io/sync-options"];
const REPLACE: &str = "Replace=true";

/// Returns the objects in the order of `rendered`, so that the two texts line up. Removed ones come last.
pub fn current_version(mut live: Vec<Value>, rendered: &[Value], application: &Value) -> Vec<Value> {
    let positions = BTreeMap::from_iter(rendered.iter().map(identity).zip(0..));
    let position = |object: &Value| positions.get(&identity(object)).copied().unwrap_or(usize::MAX);
    live.sort_by_cached_key(|object| (position(object), identity(object)));
    let replaces_all = items(application, &["spec", "syncPolicy", "syncOptions"]).contains(&REPLACE.into());
    for object in &mut live {
        let wanted = rendered.get(position(object));
        if wanted == Some(object) {
            continue;
        }
        let writers = Writers::read(object);
        remove_bookkeeping(object);
        remove(object, &["status"]);
        let Some(wanted) = wanted else { continue };
        // A sync that replaces an object also removes the fields that others have set.
        let is_replaced = replaces_all || [wanted, object].iter().any(|one| text(one, SYNC_OPTIONS).contains(REPLACE));
        if let Some(writers) = writers.filter(|_| !is_replaced) {
            writers.remove_untouched(object, wanted);
        }
        spelling::adopt(object, wanted);
    }
    live
}

fn identity(object: &Value) -> [String; 3] {
    let name = if object["metadata"]["name"].is_null() { "generateName" } else { "name" };
    [&["kind"][..], &["metadata", "namespace"], &["metadata", name]].map(|path| text(object, path).to_owned())
}

fn is_built_in(object: &Value) -> bool {
    text(object, &["apiVersion"]).split_once('/').is_none_or(|(group, _)| !is_custom(group))
}
