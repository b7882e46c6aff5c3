//! Approved YAML, and whether a change applies exactly one of its objects.

mod compare;
mod defaults;
mod scalars;

use crate::change::Change;
use crate::clean::clean;
use crate::generated::mask_generated_name;
use crate::json::{items, text};
use crate::review::Operation;
use crate::secrets::SecretKey;
use compare::Comparison;
use governance::wire::requests::MAX_PAYLOAD_BYTES;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The limit on a manifest's memory, once aliases are expanded.
const MAX_EXPANDED_BYTES: usize = 32 << 20;

/// Kubernetes objects, with the values of Secrets hidden.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Manifest(Vec<Value>);

/// The relation between a change and a manifest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// The change applies exactly the object at this position.
    Covered(usize),
    /// The manifest lists the object, but the change differs at this path.
    Differs(String),
    Unlisted,
}

/// Says where a manifest is invalid. It never quotes the manifest, which can hold Secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ManifestError {
    #[error("the manifest is larger than {MAX_PAYLOAD_BYTES} bytes")]
    TooLarge,
    #[error("the manifest isn't valid YAML or JSON at line {0}")]
    Syntax(usize),
    #[error("document {0} isn't a Kubernetes object")]
    NotAnObject(usize),
}

impl Manifest {
    /// Reads YAML documents or JSON, as `kubectl apply` takes them.
    pub fn parse(yaml: &str, key: &SecretKey) -> Result<Self, ManifestError> {
        if yaml.len() > MAX_PAYLOAD_BYTES {
            return Err(ManifestError::TooLarge);
        }
        let mut objects = Vec::new();
        let documents = governance::yaml::parse_as_json(yaml, MAX_EXPANDED_BYTES)
            .map_err(|problem| ManifestError::Syntax(problem.line))?;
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

    /// Returns whether the change creates or updates one of these objects, and does nothing else: each of the new
    /// object's fields is in the manifest, unchanged, or a known default, and none of the manifest's is missing.
    ///
    /// `namespace` is that of objects that name none. Fields at `free_paths`, such as `spec.template.spec.priority`, can
    /// be added with any value. They're for the defaults of custom resources and mutating webhooks.
    pub fn covers(&self, change: &Change, namespace: &str, free_paths: &BTreeSet<String>) -> bool {
        matches!(self.coverage(change, namespace, free_paths), Coverage::Covered(_))
    }

    /// Like [`Self::covers`], but says which object covers the change, or where it differs.
    pub fn coverage(&self, change: &Change, namespace: &str, free_paths: &BTreeSet<String>) -> Coverage {
        let is_write = matches!(change.operation, Operation::Create | Operation::Update);
        let mut coverage = Coverage::Unlisted;
        for (position, wanted) in self.find(change, namespace).filter(|_| is_write) {
            match Comparison::new(change, free_paths).find_difference(wanted) {
                None => return Coverage::Covered(position),
                Some(path) => coverage = Coverage::Differs(path),
            }
        }
        coverage
    }

    pub(crate) fn objects(&self) -> &[Value] {
        &self.0
    }

    /// Pairs the objects of this manifest with their versions in `newer`, in its order. Dropped objects come last.
    pub(crate) fn pair_with<'a>(&'a self, newer: &'a Self) -> Vec<(Option<&'a Value>, Option<&'a Value>)> {
        let identity = |object: &'a Value| {
            (text(object, &["kind"]), text(object, &["metadata", "namespace"]), text(object, &["metadata", "name"]))
        };
        let mut old: BTreeMap<_, &Value> = self.0.iter().map(|object| (identity(object), object)).collect();
        let kept: Vec<_> = newer.0.iter().map(|new| (old.remove(&identity(new)), Some(new))).collect();
        kept.into_iter().chain(old.into_values().map(|dropped| (Some(dropped), None))).collect()
    }

    /// Returns whether the change is about one of these objects.
    pub fn lists(&self, change: &Change, namespace: &str) -> bool {
        self.find(change, namespace).next().is_some()
    }

    fn find(&self, change: &Change, default_namespace: &str) -> impl Iterator<Item = (usize, &Value)> {
        let target = &change.object;
        self.0.iter().enumerate().filter(move |(_, object)| {
            let group = text(object, &["apiVersion"]).split_once('/').map_or("", |(group, _)| group);
            let namespace = Some(text(object, &["metadata", "namespace"])).filter(|name| !name.is_empty());
            let is_cluster_wide = target.namespace.is_empty() || change.is("", "namespaces");
            let has_name = match text(object, &["metadata", "name"]) {
                // The comparison checks `generateName`.
                "" => change.operation == Operation::Create && mask_generated_name(&change.new).is_some(),
                name => name == target.name || name == text(&change.new, &["metadata", "name"]),
            };
            target.subresource.is_empty()
                && (group, text(object, &["kind"])) == (&target.group, &change.kind)
                && (is_cluster_wide || namespace.unwrap_or(default_namespace) == target.namespace)
                && has_name
        })
    }
}
