//! Writes a live object's values as the manifest does, where Kubernetes reads both the same: `0.5` for `500m`.

use super::is_built_in;
use crate::coverage::{are_same, is_sole_default, is_surely_omitted};
use crate::json::text;
use serde_json::Value;

pub(super) fn adopt(object: &mut Value, wanted: &Value) {
    if is_built_in(wanted) {
        adopt_at(text(wanted, &["kind"]), &[], object, wanted);
    }
}

fn adopt_at(kind: &str, path: &[&str], live: &mut Value, wanted: &Value) {
    match (live, wanted) {
        (Value::Object(live), Value::Object(wanted)) => {
            live.retain(|key, value| {
                let is_filled_in = value.is_null() || is_sole_default(kind, &[path, &[key]].concat(), value);
                !is_filled_in || wanted.get(key).is_some_and(|own| !own.is_null())
            });
            for (key, own) in wanted {
                let path = [path, &[key]].concat();
                if let Some(value) = live.get_mut(key) {
                    adopt_at(kind, &path, value, own);
                } else if own.is_null() || is_surely_omitted(&path, own) {
                    live.insert(key.clone(), own.clone());
                }
            }
        }
        (Value::Array(live), Value::Array(wanted)) => {
            for (index, item) in live.iter_mut().enumerate() {
                let mut candidates = wanted.get(index).into_iter().chain(wanted);
                if let Some(own) = candidates.find(|own| own["name"] == item["name"]) {
                    adopt_at(kind, path, item, own);
                }
            }
        }
        (live, _) if are_same(path, live, wanted) => live.clone_from(wanted),
        _ => {}
    }
}
