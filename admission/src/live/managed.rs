//! Leaves out the fields that a sync doesn't touch, such as defaults and other controllers' annotations.
//!
//! Where a sync merges a value, it touches only what the commit has and what Argo CD last applied. Any other value stays
//! whole, because a sync can replace it. So a variable that someone added to a container is left out, and a rule that they
//! added to a NetworkPolicy stays.

use super::is_built_in;
use crate::argocd::FIELD_MANAGER;
use crate::clean::LAST_APPLIED;
use crate::json::{items, remove_if_empty, text};
use serde_json::{Map, Value, json};

/// Lists of built-in kinds that client-side and server-side apply both merge, and the field that identifies an item.
const MERGED_LISTS: [(&str, &str); 6] = [
    ("containers", "name"),
    ("initContainers", "name"),
    ("env", "name"),
    ("volumeMounts", "mountPath"),
    ("ports", "port"),
    ("webhooks", "name"),
];

/// Changes nothing if the object doesn't say what Argo CD has applied.
pub(super) fn remove_untouched(object: &mut Value, wanted: &Value, is_client_side: bool) {
    let last_applied = text(object, &["metadata", "annotations", LAST_APPLIED]);
    let mut applied = Vec::from_iter(serde_json::from_str(last_applied).ok());
    // An apply writes this map itself, so the next one doesn't remove it.
    applied.iter_mut().for_each(|last| remove_if_empty(last, &["metadata", "annotations"]));
    let mut managed = Vec::new();
    for manager in items(object, &["metadata", "managedFields"]) {
        let fields = shape(&manager["fieldsV1"]);
        if manager["manager"] == FIELD_MANAGER && manager["operation"] == "Apply" {
            applied.push(fields.clone());
        }
        managed.push(fields);
    }
    if applied.is_empty() {
        return;
    }
    // Only server-side apply replaces this map, to which Argo Rollouts adds a label.
    if is_client_side && object["kind"] == "Service" {
        managed.push(json!({ "spec": { "selector": {} } }));
    }
    let merged_lists = if is_built_in(object) { &MERGED_LISTS[..] } else { &[] };
    let field = Field { wanted: vec![wanted], applied: Vec::from_iter(&applied), managed: Vec::from_iter(&managed) };
    field.trim_map(object, merged_lists);
}

/// The values at one path of an object in the commit, in the last apply and in `managedFields`.
struct Field<'a> {
    wanted: Vec<&'a Value>,
    applied: Vec<&'a Value>,
    managed: Vec<&'a Value>,
}

impl<'a> Field<'a> {
    fn trim_map(&self, value: &mut Value, merged_lists: &[(&str, &str)]) {
        let Some(fields) = value.as_object_mut() else { return };
        if !self.is_merged_as(Value::is_object) {
            return;
        }
        fields.retain(|name, value| {
            let field = self.descend(|parent| parent.get(name));
            match (value, merged_lists.iter().find(|(list, _)| list == name)) {
                (Value::Array(list), Some((_, key))) => field.trim_list(list, key, merged_lists),
                (value, _) => field.trim_map(value, merged_lists),
            }
            field.is_touched()
        });
    }

    fn trim_list(&self, list: &mut Vec<Value>, key: &str, merged_lists: &[(&str, &str)]) {
        if !self.is_merged_as(Value::is_array) {
            return;
        }
        list.retain_mut(|item| {
            let Some(id) = item.get(key) else { return true };
            let field = self.descend(|parent| items(parent, &[]).iter().filter(|other| other[key] == *id));
            field.trim_map(item, merged_lists);
            field.is_touched()
        });
    }

    /// A value that the commit drops is removed with all its parts. `managedFields` lists no parts of an atomic value.
    fn is_merged_as(&self, has_type: fn(&Value) -> bool) -> bool {
        self.wanted.iter().copied().any(has_type) && self.managed.iter().copied().any(has_type)
    }

    const fn is_touched(&self) -> bool {
        !self.wanted.is_empty() || !self.applied.is_empty()
    }

    fn descend<I: IntoIterator<Item = &'a Value>>(&self, select: impl Fn(&'a Value) -> I) -> Self {
        let children = |parents: &[&'a Value]| parents.iter().copied().flat_map(&select).collect();
        Self { wanted: children(&self.wanted), applied: children(&self.applied), managed: children(&self.managed) }
    }
}

/// Gives `managedFields` the shape of its object. There, `f:` starts a field's name and `k:` a list item's key. A value
/// without parts becomes `true`.
fn shape(fields: &Value) -> Value {
    let mut named = Map::new();
    let mut keyed = Vec::new();
    for (key, inner) in fields.as_object().into_iter().flatten() {
        if let Some(name) = key.strip_prefix("f:") {
            named.insert(name.to_owned(), shape(inner));
        } else if let Some(Ok(Value::Object(item_key))) = key.strip_prefix("k:").map(serde_json::from_str) {
            let mut item = shape(inner).as_object().cloned().unwrap_or_default();
            item.extend(item_key);
            keyed.push(item);
        }
    }
    match (named.is_empty(), keyed.is_empty()) {
        (false, _) => named.into(),
        (_, false) => keyed.into(),
        _ => true.into(),
    }
}
