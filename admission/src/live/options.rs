//! Reads the sync options of an Application and its objects, which change what a sync does to an object.

use super::hooks::is_hook;
use crate::application::{LAST_SYNCED, NEVER_PRUNED, manifest_key, status_key};
use crate::json::{get, get_mut, items, listed, remove, text};
use crate::manifest::group;
use serde_json::Value;

/// A sync that replaces an object also removes the fields that others have set.
pub(super) fn can_replace(application: &Value, live: &Value, wanted: &Value) -> bool {
    let options = list(application, &[live, wanted]);
    is_hook(wanted) || options.contains(&"Replace=true") || options.contains(&"Force=true")
}

pub(super) fn is_client_side(application: &Value, wanted: &Value) -> bool {
    !list(application, &[wanted]).contains(&"ServerSideApply=true")
}

/// The gate expects approvers to see an object removed until a sync has declined to prune it.
pub(super) fn is_never_pruned(application: &Value, live: &Value) -> bool {
    let prune = list(application, &[live]).into_iter().find_map(|option| option.strip_prefix("Prune="));
    let keys = [manifest_key(live, namespace(application, live)), manifest_key(live, "")];
    let is_declined = |result: &Value| result["message"] == NEVER_PRUNED && keys.contains(&status_key(result));
    prune == Some("false") && items(application, LAST_SYNCED).iter().any(is_declined)
}

/// Takes the commit's values for the fields in `ignoreDifferences`, such as an autoscaler's replicas.
pub(super) fn adopt_ignored(application: &Value, live: &mut Value, wanted: &Value) {
    if !list(application, &[]).contains(&"RespectIgnoreDifferences=true") {
        return;
    }
    let rules = items(application, &["spec", "ignoreDifferences"]).iter();
    for path in rules.filter(|rule| is_for(rule, application, wanted)).flat_map(paths) {
        let path = Vec::from_iter(path.iter().map(String::as_str));
        let own = get(wanted, &path);
        if own.is_null() {
            remove(live, &path);
        } else if let Some(value) = get_mut(live, &path) {
            value.clone_from(own);
        }
    }
}

fn is_for(rule: &Value, application: &Value, object: &Value) -> bool {
    let names = |field: &str, own: &str, wildcard: &str| [own, wildcard].contains(&text(rule, &[field]));
    // Only the Application's status says whether a kind has namespaces.
    let namespace = namespace(application, object);
    let mut resources = items(application, &["status", "resources"]).iter();
    let is_namespaced = resources.any(|listed| status_key(listed) == manifest_key(object, namespace));
    names("group", group(object), "*")
        && names("kind", text(object, &["kind"]), "*")
        && names("name", text(object, &["metadata", "name"]), "")
        && names("namespace", if is_namespaced { namespace } else { "" }, "")
}

/// Reads `/spec/replicas` and `.spec.replicas`. A path through a list, or with a filter, then finds no field.
fn paths(rule: &Value) -> impl Iterator<Item = Vec<String>> {
    let split = |field: &str, separator: char| {
        let listed = items(rule, &[field]).iter().filter_map(move |path| path.as_str()?.strip_prefix(separator));
        listed.map(move |path| path.split(separator).map(|key| key.replace("~1", "/")).collect())
    };
    split("jsonPointers", '/').chain(split("jqPathExpressions", '.'))
}

/// The objects' options come first, because they override the Application's.
fn list<'a>(application: &'a Value, objects: &[&'a Value]) -> Vec<&'a str> {
    let own = objects.iter().flat_map(|object| listed(object, "argocd.argoproj.io/sync-options"));
    let shared = items(application, &["spec", "syncPolicy", "syncOptions"]).iter().filter_map(Value::as_str);
    own.chain(shared).collect()
}

fn namespace<'a>(application: &'a Value, object: &'a Value) -> &'a str {
    object["metadata"]["namespace"].as_str().unwrap_or_else(|| text(application, &["spec", "destination", "namespace"]))
}
