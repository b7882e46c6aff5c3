//! The Kubernetes objects of approved YAML.

use crate::clean::clean;
use crate::json::{differing_paths, items, text};
use crate::memory::{parsed_bytes, yaml_bytes};
use crate::secrets::SecretKey;
use governance::support::visible::one_line;
use governance::wire::requests::MAX_PAYLOAD_BYTES;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::cell::Cell;
use std::collections::BTreeMap;

/// Kubernetes objects, with the values of Secrets hidden.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Manifest(Vec<Value>);

/// Says where a manifest is invalid. It never quotes the manifest, which can hold Secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ManifestError {
    #[error("the manifest is larger than {MAX_PAYLOAD_BYTES} bytes")]
    TooLarge,
    #[error("the manifest has too many values")]
    TooManyValues,
    #[error("the manifest isn't valid YAML or JSON at line {0}")]
    Syntax(usize),
    #[error("document {0} isn't a Kubernetes object")]
    NotAnObject(usize),
}

/// The place at which a try differs from what was approved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// A name such as "Deployment checkout".
    pub object: String,
    /// `None` if the object is there only once, or differs only in what it was before.
    pub path: Option<String>,
}

impl Difference {
    pub(crate) fn new(object: &Value, path: Option<String>) -> Self {
        Self { object: label(object), path: path.map(|path| one_line(&path, 200)) }
    }
}

pub(crate) fn label(object: &Value) -> String {
    one_line(&format!("{} {}", text(object, &["kind"]), text(object, &["metadata", "name"])), 200)
}

impl FromIterator<Value> for Manifest {
    fn from_iter<I: IntoIterator<Item = Value>>(objects: I) -> Self {
        Self(Vec::from_iter(objects))
    }
}

impl Manifest {
    /// Reads YAML documents or JSON, as `kubectl apply` takes them. The work stays within `max_bytes` of memory, and
    /// the result within a sixth of that, because it's copied.
    pub fn parse(yaml: &str, key: &SecretKey, max_bytes: usize) -> Result<Self, ManifestError> {
        if yaml.len() > MAX_PAYLOAD_BYTES {
            return Err(ManifestError::TooLarge);
        } else if yaml_bytes(yaml) > max_bytes {
            return Err(ManifestError::TooManyValues);
        }
        let (mut objects, budget) = (Vec::new(), Cell::new(max_bytes / 6));
        let documents =
            governance::support::yaml::parse_as_json_within(yaml, &budget).map_err(|problem| match budget.get() {
                0 => ManifestError::TooManyValues,
                _ => ManifestError::Syntax(problem.line),
            })?;
        for (number, document) in (1..).zip(documents) {
            let listed = match text(&document, &["kind"]) {
                kind if kind.ends_with("List") && document["items"].is_array() => items(&document, &["items"]),
                _ => std::slice::from_ref(&document),
            };
            for object in listed {
                // Otherwise a Secret could stand where its values aren't hidden.
                if text(object, &["kind"]).is_empty() || object["items"].is_array() {
                    return Err(ManifestError::NotAnObject(number));
                }
                objects.push(clean(object, key));
            }
        }
        Ok(Self(objects))
    }

    /// Estimates the memory that the manifest takes.
    pub fn bytes(&self) -> usize {
        parsed_bytes(&serde_json::to_vec(&self.0).unwrap_or_default())
    }

    /// Returns the number of objects.
    pub const fn count(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn objects(&self) -> &[Value] {
        &self.0
    }

    pub(crate) fn into_objects(self) -> Vec<Value> {
        self.0
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn objects_mut(&mut self) -> &mut [Value] {
        &mut self.0
    }

    pub(crate) fn first_difference(&self, other: &Self) -> Option<Difference> {
        self.pair_with(other).into_iter().find_map(|pair| match pair {
            (Some(one), Some(other)) => {
                Some(Difference::new(other, Some(differing_paths(one, other).into_iter().next()?)))
            }
            (one, other) => Some(Difference::new(one.or(other)?, None)),
        })
    }

    /// Returns where the first object of `tried` differs from the one of its name here, or `None` if there is none.
    pub fn difference_from(&self, tried: &Self) -> Option<Difference> {
        let (approved, tried) = *self.pair_with(tried).first()?;
        Some(Difference::new(tried?, differing_paths(approved?, tried?).into_iter().next()))
    }

    /// Pairs the objects of this manifest with their versions in `newer`, in its order. Dropped objects come last.
    pub(crate) fn pair_with<'a>(&'a self, newer: &'a Self) -> Vec<(Option<&'a Value>, Option<&'a Value>)> {
        let mut old: BTreeMap<_, &Value> = self.0.iter().map(|object| (identity(object), object)).collect();
        let kept: Vec<_> = newer.0.iter().map(|new| (old.remove(&identity(new)), Some(new))).collect();
        kept.into_iter().chain(old.into_values().map(|dropped| (Some(dropped), None))).collect()
    }
}

/// Returns an object's kind, namespace and name, as its manifest states them.
pub(crate) fn identity(object: &Value) -> (&str, &str, &str) {
    (text(object, &["kind"]), text(object, &["metadata", "namespace"]), text(object, &["metadata", "name"]))
}

/// Returns an object's API group, which is empty for the core group.
pub(crate) fn group(object: &Value) -> &str {
    text(object, &["apiVersion"]).split_once('/').map_or("", |(group, _)| group)
}
