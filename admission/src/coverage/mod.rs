//! Checks whether a change applies exactly one object of an approved manifest or Helm release.

mod additions;
mod compare;
mod defaults;
mod release;
mod run;
mod scalars;

pub(crate) use additions::is_custom;
pub(crate) use defaults::{ends_with, is_sole_default, is_surely_omitted};
pub use run::RunCoverage;
pub(crate) use scalars::are_same;

use crate::change::Change;
use crate::generated::mask_generated_name;
use crate::json::text;
use crate::manifest::{Manifest, group};
use crate::review::Operation;
use compare::Comparison;
use serde_json::Value;
use std::collections::BTreeSet;

/// The relation between a change and a manifest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// The change applies exactly the object at this position.
    Covered(usize),
    /// The manifest lists the object, but the change differs at this path.
    Differs(String),
    Unlisted,
}

impl Manifest {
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
            match Comparison::new(change, free_paths).run(wanted) {
                Ok(_) => return Coverage::Covered(position),
                Err(path) => coverage = Coverage::Differs(path),
            }
        }
        coverage
    }

    /// Returns whether the change is about one of these objects.
    pub fn lists(&self, change: &Change, namespace: &str) -> bool {
        self.find(change, namespace).next().is_some()
    }

    fn find(&self, change: &Change, default_namespace: &str) -> impl Iterator<Item = (usize, &Value)> {
        let target = &change.object;
        self.objects().iter().enumerate().filter(move |(_, object)| {
            let group = group(object);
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
