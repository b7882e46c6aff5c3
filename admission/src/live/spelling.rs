//! Writes a live object's values as the manifest does, where Kubernetes reads both the same: `0.5` for `500m`, or nothing
//! for a default.

use super::is_built_in;
use crate::coverage::{are_same, ends_with, is_sole_default, is_surely_omitted};
use crate::json::text;
use crate::manifest::group;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// By API group, the ends of paths and the spellings of their defaults. The gate's own table lacks these kinds.
static DEFAULTS: LazyLock<BTreeMap<&str, BTreeMap<&str, Vec<Value>>>> =
    LazyLock::new(|| serde_json::from_str(include_str!("defaults.json")).expect("defaults.json has this shape"));

pub(super) fn adopt(object: &mut Value, wanted: &Value) {
    let kind = Kind { group: group(wanted), name: text(wanted, &["kind"]), is_built_in: is_built_in(wanted) };
    kind.adopt_at(&[], object, wanted);
}

struct Kind<'a> {
    group: &'a str,
    name: &'a str,
    is_built_in: bool,
}

impl Kind<'_> {
    fn adopt_at(&self, path: &[&str], live: &mut Value, wanted: &Value) {
        match (live, wanted) {
            (Value::Object(live), Value::Object(fields)) => {
                live.retain(|key, value| !wanted[key].is_null() || !self.is_default(&[path, &[key]].concat(), value));
                for (key, own) in fields {
                    let path = [path, &[key]].concat();
                    if let Some(value) = live.get_mut(key) {
                        self.adopt_at(&path, value, own);
                    } else if self.is_omitted(&path, own) {
                        live.insert(key.clone(), own.clone());
                    }
                }
            }
            (Value::Array(live), Value::Array(wanted)) => {
                for (index, item) in live.iter_mut().enumerate() {
                    let mut candidates = wanted.get(index).into_iter().chain(wanted);
                    if let Some(own) = candidates.find(|own| own["name"] == item["name"]) {
                        self.adopt_at(path, item, own);
                    }
                }
            }
            (live, _) if self.is_built_in && are_same(path, live, wanted) => live.clone_from(wanted),
            _ => {}
        }
    }

    fn is_default(&self, path: &[&str], value: &Value) -> bool {
        if self.is_built_in && (value.is_null() || is_sole_default(self.name, path, value)) {
            return true;
        }
        if let Some(fields) = value.as_object().filter(|fields| !fields.is_empty()) {
            return fields.iter().all(|(key, field)| self.is_default(&[path, &[key]].concat(), field));
        }
        let mut listed = DEFAULTS.get(self.group).into_iter().flatten();
        listed.any(|(pattern, spellings)| ends_with(path, pattern) && spellings.contains(value))
    }

    /// A custom resource can keep an empty value and give it a meaning, except in its metadata.
    fn is_omitted(&self, path: &[&str], value: &Value) -> bool {
        let has_known_schema = self.is_built_in || path.starts_with(&["metadata"]);
        has_known_schema && (value.is_null() || is_surely_omitted(path, value))
    }
}
