//! Access to JSON objects of unknown shape. Nothing here panics on another shape.

use governance::Digest;
use serde_json::{Map, Value};
use std::collections::{BTreeSet, HashSet};

pub(crate) fn get<'a>(value: &'a Value, path: &[&str]) -> &'a Value {
    path.iter().fold(value, |value, key| &value[key])
}

pub(crate) fn get_mut<'a>(value: &'a mut Value, path: &[&str]) -> Option<&'a mut Value> {
    path.iter().try_fold(value, |value, key| value.get_mut(key))
}

/// Returns the text at `path`, or an empty one.
pub(crate) fn text<'a>(value: &'a Value, path: &[&str]) -> &'a str {
    get(value, path).as_str().unwrap_or_default()
}

pub(crate) fn items<'a>(value: &'a Value, path: &[&str]) -> &'a [Value] {
    get(value, path).as_array().map_or(&[], Vec::as_slice)
}

/// Returns whether the list at `path` in `one` has an item that the list in `other` lacks.
pub(crate) fn has_other_item(one: &Value, other: &Value, path: &[&str]) -> bool {
    let known: HashSet<&Value> = items(other, path).iter().collect();
    items(one, path).iter().any(|item| !known.contains(item))
}

pub(crate) fn items_mut<'a>(value: &'a mut Value, path: &[&str]) -> &'a mut [Value] {
    get_mut(value, path).and_then(Value::as_array_mut).map_or(&mut [], Vec::as_mut_slice)
}

pub(crate) fn remove(value: &mut Value, path: &[&str]) -> Option<Value> {
    let (key, parents) = path.split_last()?;
    get_mut(value, parents)?.as_object_mut()?.remove(*key)
}

pub(crate) fn remove_if_empty(value: &mut Value, path: &[&str]) {
    if get(value, path).as_object().is_some_and(Map::is_empty) {
        remove(value, path);
    }
}

/// Sets the value at `path`. Parents that are missing or aren't objects become objects.
pub(crate) fn set(value: &mut Value, path: &[&str], new: Value) {
    let place = path.iter().fold(value, |value, key| {
        if !value.is_object() {
            *value = Value::Object(Map::new());
        }
        &mut value[*key]
    });
    *place = new;
}

/// Returns `old` and `new` reduced to the paths at which they differ, or `None` if they're equal. A list is one value.
pub(crate) fn difference(old: &Value, new: &Value) -> Option<(Value, Value)> {
    let (Value::Object(old), Value::Object(new)) = (old, new) else {
        return (old != new).then(|| (old.clone(), new.clone()));
    };
    let only_in = |one: &Map<String, Value>, other: &Map<String, Value>| -> Map<String, Value> {
        one.iter()
            .filter(|(key, _)| !other.contains_key(*key))
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect()
    };
    let (mut before, mut after) = (only_in(old, new), only_in(new, old));
    for (key, value) in old {
        if let Some((was, is)) = new.get(key).and_then(|other| difference(value, other)) {
            before.insert(key.clone(), was);
            after.insert(key.clone(), is);
        }
    }
    (!before.is_empty() || !after.is_empty()).then(|| (before.into(), after.into()))
}

/// Hashes a value whatever the order of its keys. Canonical JSON would round large integers.
pub(crate) fn digest(mut value: Value) -> Digest {
    value.sort_all_objects();
    Digest::compute(value.to_string())
}

/// Returns the paths at which two values differ. Positions in lists aren't part of a path.
pub(crate) fn differing_paths(one: &Value, other: &Value) -> Vec<String> {
    let below = |key: &str, path: String| if path.is_empty() { key.to_owned() } else { format!("{key}.{path}") };
    match (one, other) {
        _ if one == other => Vec::new(),
        (Value::Object(_) | Value::Null, Value::Object(_) | Value::Null) => {
            let keys: BTreeSet<&String> =
                [one, other].into_iter().filter_map(Value::as_object).flat_map(Map::keys).collect();
            let paths = |key: &String| {
                Vec::from_iter(differing_paths(&one[key], &other[key]).into_iter().map(|path| below(key, path)))
            };
            Some(Vec::from_iter(keys.into_iter().flat_map(paths)))
                .filter(|paths| !paths.is_empty())
                .unwrap_or_else(|| vec![String::new()])
        }
        (Value::Array(one), Value::Array(other)) if one.len() == other.len() => {
            one.iter().zip(other).flat_map(|(one, other)| differing_paths(one, other)).collect()
        }
        _ => vec![String::new()],
    }
}

/// Stands for a generated value.
pub(crate) const MASK: &str = "*";

pub(crate) fn mask(value: Option<&mut Value>) {
    if let Some(value) = value {
        *value = MASK.into();
    }
}

/// Returns the comma-separated values of an annotation.
pub(crate) fn listed<'a>(object: &'a Value, annotation: &str) -> Vec<&'a str> {
    text(object, &["metadata", "annotations", annotation]).split_terminator(',').map(str::trim).collect()
}
