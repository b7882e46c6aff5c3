//! Changes that passed the gate for an object of a Helm release. Helm restores every field that its chart sets, so the
//! next upgrade can undo them, although its manifest doesn't change there.

use crate::change::Change;
use crate::coverage::are_same;
use crate::json::{digest, get, remove, text};
use crate::release::{Release, ReleaseHistory};
use crate::review::Operation;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The changed fields of one object, with null for removed ones, or null for a deleted object. A list of named items
/// is a map by name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Hotfix(Value);

fn key(kind: &str, namespace: &str, name: &str) -> String {
    digest(json!(["hotfix", kind, namespace, name])).to_string()
}

impl Change {
    /// Returns the key of the object's [`Hotfix`], if the object can belong to a release. A Scale doesn't say.
    pub fn hotfix_key(&self) -> Option<String> {
        let is_owned = |object| !text(object, &["metadata", "annotations", "meta.helm.sh/release-name"]).is_empty();
        let is_released = match self.object.subresource.as_str() {
            "" => (is_owned(&self.old) || is_owned(&self.new)) && self.old["metadata"]["ownerReferences"].is_null(),
            subresource => subresource == "scale",
        };
        is_released.then(|| key(self.object_kind(), &self.object.namespace, &self.object.name))
    }
}

impl Hotfix {
    pub fn add(&mut self, change: &Change) {
        let fields = |object: &Value| {
            if change.object.subresource == "scale" {
                return json!({ "spec": { "replicas": get(object, &["spec", "replicas"]).as_u64().unwrap_or_default() } });
            }
            let mut object = by_name(object);
            remove(&mut object, &["status"]);
            object
        };
        match change.operation {
            Operation::Delete => self.0 = Value::Null,
            _ => record(&mut self.0, &fields(&change.old), &fields(&change.new)),
        }
    }
}

fn by_name(value: &Value) -> Value {
    match value {
        Value::Object(fields) => fields.iter().map(|(key, child)| (key.clone(), by_name(child))).collect(),
        Value::Array(items) if !items.is_empty() && items.iter().all(|item| item["name"].is_string()) => {
            items.iter().map(|item| (text(item, &["name"]), by_name(item))).collect()
        }
        _ => value.clone(),
    }
}

fn record(patch: &mut Value, old: &Value, new: &Value) {
    let Value::Object(fields) = new else { return *patch = new.clone() };
    if !patch.is_object() {
        *patch = json!({});
    }
    let keys: BTreeSet<&String> = fields.keys().chain(old.as_object().into_iter().flat_map(Map::keys)).collect();
    for key in keys.into_iter().filter(|key| old[key] != new[key]) {
        record(&mut patch[key], &old[key], &new[key]);
    }
}

impl Release {
    /// Returns the key of each object's [`Hotfix`], in their order.
    pub fn hotfix_keys(&self) -> Vec<String> {
        let of = |object| key(text(object, &["kind"]), self.namespace_of(object), text(object, &["metadata", "name"]));
        self.objects.objects().iter().map(of).collect()
    }

    pub(crate) fn find_undone(
        &self,
        history: &ReleaseHistory,
        hotfixes: &BTreeMap<String, Hotfix>,
    ) -> BTreeMap<usize, Value> {
        if self.is_uninstall || self.revision == 1 || hotfixes.is_empty() {
            return BTreeMap::new();
        }
        let pairs = history.replaced_by(self).unwrap_or(self).objects.pair_with(&self.objects);
        let undone = |((released, wanted), key): ((Option<&Value>, Option<&Value>), String)| {
            let (Hotfix(patch), mut current) = (hotfixes.get(&key)?, released?.clone());
            if patch.is_null() {
                return Some(Value::Null);
            }
            apply(&mut Vec::new(), &mut current, patch, &by_name(wanted?)).then_some(current)
        };
        pairs
            .into_iter()
            .zip(self.hotfix_keys())
            .map(undone)
            .enumerate()
            .filter_map(|(at, object)| Some((at, object?)))
            .collect()
    }
}

/// Writes those fields of the patch into `current` that the release sets to another value. Returns whether there are any.
fn apply<'a>(path: &mut Vec<&'a str>, current: &mut Value, patch: &'a Value, wanted: &Value) -> bool {
    let mut differs = false;
    for (key, value) in patch.as_object().into_iter().flatten().filter(|(key, _)| !wanted[key].is_null()) {
        path.push(key);
        let is_other = !value.is_object() && !are_same(path, value, &wanted[key]);
        differs |= match &mut *current {
            Value::Array(items) if value.is_null() => items.extract_if(.., |item| item["name"] == *key).count() > 0,
            Value::Array(items) => {
                let item = items.iter_mut().find(|item| item["name"] == *key);
                item.is_some_and(|item| apply(path, item, value, &wanted[key]))
            }
            Value::Object(fields) if value.is_null() => fields.remove(key).is_some(),
            Value::Object(fields) if is_other => {
                fields.insert(key.clone(), value.clone());
                true
            }
            Value::Object(fields) => fields.get_mut(key).is_some_and(|child| apply(path, child, value, &wanted[key])),
            _ => false,
        };
        path.pop();
    }
    differs
}
