//! Leaves out the fields that a sync doesn't touch, such as defaults and other controllers' annotations.

use super::is_built_in;
use crate::json::{items, remove_if_empty, text};
use serde_json::{Map, Value};

const LAST_APPLIED: &[&str] = &["metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"];
const ARGOCD_MANAGER: &str = "argocd-controller";

/// The fields of an object by who wrote them. Each set has the shape of the object, and a leaf stands for a whole value.
pub(super) struct Writers {
    applied: Vec<Value>,
    others: Vec<Value>,
}

impl Writers {
    /// Returns `None` if the object doesn't say what Argo CD has applied.
    pub fn read(object: &Value) -> Option<Self> {
        let managers = items(object, &["metadata", "managedFields"]);
        let mut applied = Vec::from_iter(serde_json::from_str(text(object, LAST_APPLIED)).ok());
        // An apply writes this map itself, so the next one doesn't remove it.
        applied.iter_mut().for_each(|last| remove_if_empty(last, &["metadata", "annotations"]));
        let mut others = Vec::new();
        for manager in managers {
            if manager["manager"] != ARGOCD_MANAGER {
                others.push(shape(&manager["fieldsV1"]));
            } else if manager["operation"] == "Apply" {
                applied.push(shape(&manager["fieldsV1"]));
            } else if is_built_in(object) {
                // This also has what webhooks added. In a custom resource, that can't be told from defaults.
                others.extend(atomic_lists(&shape(&manager["fieldsV1"]), object));
            }
        }
        (!applied.is_empty() && !managers.is_empty()).then_some(Self { applied, others })
    }

    pub fn remove_untouched(&self, object: &mut Value, wanted: &Value) {
        let touched = Vec::from_iter(self.applied.iter().chain([wanted]));
        keep_fields(object, &[wanted], &touched, &Vec::from_iter(&self.others));
    }
}

/// Converts `managedFields`, where `f:` starts a field's name and `k:` a list item's key.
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

/// Returns the part of a shape that stands for lists which Kubernetes replaces as a whole.
fn atomic_lists(shape: &Value, value: &Value) -> Option<Value> {
    let Some(fields) = shape.as_object() else { return (value.is_array() && !shape.is_array()).then(|| shape.clone()) };
    Some(fields.iter().filter_map(|(key, inner)| Some((key.clone(), atomic_lists(inner, &value[key])?))).collect())
}

/// Removes the fields that aren't `touched`. A sync can replace a list as a whole, so in a list, those of `others` stay too.
fn keep_fields(value: &mut Value, wanted: &[&Value], touched: &[&Value], others: &[&Value]) {
    let shapes = [touched, others].concat();
    match value {
        // A field that the commit drops takes along all that is in it, whoever wrote that.
        _ if wanted.is_empty() => {}
        Value::Object(fields) if shapes.iter().all(|shape| shape.is_object()) => fields.retain(|key, field| {
            let inner = children(touched, key);
            keep_fields(field, &children(wanted, key), &inner, &children(others, key));
            !inner.is_empty()
        }),
        Value::Array(items) if shapes.iter().all(|shape| shape.is_array()) => {
            for item in items {
                let own = same_items(wanted, item);
                let inner = same_items(&shapes, item);
                keep_fields(item, &own, &inner, &[]);
            }
        }
        _ => {}
    }
}

fn children<'a>(shapes: &[&'a Value], key: &str) -> Vec<&'a Value> {
    shapes.iter().filter_map(|shape| shape.get(key)).collect()
}

/// Items without a name can't be told apart, so each stands for all.
fn same_items<'a>(lists: &[&'a Value], item: &Value) -> Vec<&'a Value> {
    let listed = lists.iter().filter_map(|list| list.as_array()).flatten();
    listed.filter(|shape| !shape["name"].is_string() || shape["name"] == item["name"]).collect()
}
