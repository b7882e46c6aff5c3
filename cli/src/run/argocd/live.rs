//! Reduces live objects to the fields that a sync can change: those that the commit sets, and those that the last sync
//! set. Defaults and other controllers' fields stay in the cluster, so approvers mustn't see them as removed.

use serde_json::{Map, Value, json};

const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
const SYNC_OPTIONS: &str = "argocd.argoproj.io/sync-options";
const BOOKKEEPING_FIELDS: [&str; 5] = ["uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"];

/// Returns the objects in the commit's order, so that the two texts line up. Removed ones come last.
pub(super) fn managed_parts(mut live: Vec<Value>, rendered: &[Value], application: &Value) -> Vec<Value> {
    let position = |object: &Value| rendered.iter().position(|other| identity(other) == identity(object));
    live.sort_by_cached_key(|object| (position(object).unwrap_or(usize::MAX), json!(identity(object)).to_string()));
    let name = json!({ "apiVersion": "", "kind": "", "metadata": { "name": "", "namespace": "" } });
    for object in &mut live {
        let wanted = position(object).map_or(&name, |index| &rendered[index]);
        let applied = applied_fields(object);
        remove_bookkeeping(object);
        // A sync that replaces an object also removes the fields that others have set.
        let options = [&application["spec"]["syncPolicy"]["syncOptions"], sync_options(wanted), sync_options(object)];
        let is_replaced = options.iter().any(|options| options.to_string().contains("Replace=true"));
        if !is_replaced && !applied.is_empty() {
            keep_fields(object, &Vec::from_iter(applied.iter().chain([wanted, &name])));
        }
    }
    live
}

fn identity(object: &Value) -> [&Value; 3] {
    [&object["kind"], &object["metadata"]["namespace"], &object["metadata"]["name"]]
}

fn sync_options(object: &Value) -> &Value {
    &object["metadata"]["annotations"][SYNC_OPTIONS]
}

/// Returns the fields that were applied, on the client or on the server, each in the shape of an object.
fn applied_fields(object: &Value) -> Vec<Value> {
    let metadata = &object["metadata"];
    let on_client = metadata["annotations"][LAST_APPLIED].as_str().and_then(|text| serde_json::from_str(text).ok());
    let managers = metadata["managedFields"].as_array().into_iter().flatten();
    let on_server =
        managers.filter(|manager| manager["operation"] == "Apply").map(|manager| shape(&manager["fieldsV1"]));
    on_server.chain(on_client).collect()
}

/// Converts `managedFields`, where `f:` starts a field's name and `k:` a list item's key. A leaf stands for its whole value.
fn shape(fields: &Value) -> Value {
    let mut named = Map::new();
    let mut items = Vec::new();
    for (key, inner) in fields.as_object().into_iter().flatten() {
        if let Some(name) = key.strip_prefix("f:") {
            named.insert(name.to_owned(), shape(inner));
        } else if let Some(Ok(Value::Object(item_key))) = key.strip_prefix("k:").map(serde_json::from_str) {
            let mut item = shape(inner);
            if let Some(fields) = item.as_object_mut() {
                fields.extend(item_key);
            }
            items.push(item);
        }
    }
    match (named.is_empty(), items.is_empty()) {
        (false, _) => named.into(),
        (_, false) => items.into(),
        _ => true.into(),
    }
}

fn remove_bookkeeping(object: &mut Value) {
    for (parent, keys) in
        [("", &["status"][..]), ("/metadata", &BOOKKEEPING_FIELDS), ("/metadata/annotations", &[LAST_APPLIED])]
    {
        if let Some(fields) = object.pointer_mut(parent).and_then(Value::as_object_mut) {
            fields.retain(|key, _| !keys.contains(&key.as_str()));
        }
    }
}

/// Removes the fields that none of the `shapes` has. Keeps every item of a list, because a sync can replace the list.
fn keep_fields(value: &mut Value, shapes: &[&Value]) {
    match value {
        _ if shapes.is_empty() => {}
        Value::Object(fields) if shapes.iter().all(|shape| shape.is_object()) => fields.retain(|key, field| {
            let inner = Vec::from_iter(shapes.iter().filter_map(|shape| shape.get(key)));
            keep_fields(field, &inner);
            !inner.is_empty()
        }),
        Value::Array(items) if shapes.iter().all(|shape| shape.is_array()) => {
            for item in items {
                let listed = shapes.iter().filter_map(|shape| shape.as_array()).flatten();
                let inner = Vec::from_iter(listed.filter(|shape| can_be_same(shape, item)));
                keep_fields(item, &inner);
            }
        }
        _ => {}
    }
}

/// Items without a name can't be told apart, so each keeps the fields of all.
fn can_be_same(shape: &Value, item: &Value) -> bool {
    !shape["name"].is_string() || shape["name"] == item["name"]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod(containers: Value) -> Value {
        json!({ "kind": "Pod", "metadata": { "name": "api" }, "spec": { "containers": containers } })
    }

    fn live_pod() -> Value {
        let mut live = pod(json!([
            { "name": "app", "image": "by-hand", "imagePullPolicy": "Always", "args": ["old"] },
            { "name": "injected", "tty": true },
        ]));
        live["metadata"]["uid"] = "1".into();
        live["status"] = json!({ "phase": "Running" });
        live
    }

    fn reduce(live: Value, application: &Value) -> Value {
        managed_parts(vec![live], &[pod(json!([{ "name": "app", "image": "new" }]))], application).remove(0)
    }

    #[test]
    fn drift_and_removed_fields_stay_and_defaults_go() {
        let mut on_client = live_pod();
        let applied = pod(json!([{ "name": "app", "args": ["old"] }]));
        on_client["metadata"]["annotations"] = json!({ LAST_APPLIED: applied.to_string() });
        let mut on_server = live_pod();
        let container = |field: &str| json!({ "f:spec": { "f:containers": { r#"k:{"name":"app"}"#: { ".": {}, "f:name": {}, field: {} } } } });
        on_server["metadata"]["managedFields"] = json!([
            { "operation": "Apply", "fieldsV1": container("f:args") },
            { "operation": "Update", "fieldsV1": container("f:imagePullPolicy") },
        ]);
        let expected =
            pod(json!([{ "name": "app", "image": "by-hand", "args": ["old"] }, { "name": "injected", "tty": true }]));
        assert_eq!(reduce(on_client, &Value::Null), expected);
        assert_eq!(reduce(on_server, &Value::Null), expected);
    }

    #[test]
    fn object_that_is_replaced_or_was_never_applied_keeps_its_fields() {
        let whole = pod(live_pod()["spec"]["containers"].take());
        assert_eq!(reduce(live_pod(), &Value::Null), whole);
        let mut applied = live_pod();
        applied["metadata"]["annotations"] = json!({ LAST_APPLIED: "{}" });
        let replacing = json!({ "spec": { "syncPolicy": { "syncOptions": ["Replace=true"] } } });
        assert_eq!(reduce(applied, &replacing)["spec"], whole["spec"]);
    }
}
