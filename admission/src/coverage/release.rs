//! The changes that an approved Helm release covers.

use super::compare::Comparison;
use crate::change::Change;
use crate::json::{listed, text};
use crate::release::{Release, superseded};
use crate::review::{Operation, RELEASE_PREFIX};
use governance::{Action, Digest, Payload};
use reader::{ChangeAction, can_hold_data, read_changes};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The two manifests of a release.
#[derive(Clone, Copy)]
enum ReleasePart {
    Objects,
    Hooks,
}

impl Release {
    /// Returns the actions whose policies must have approved the release, for a change that it covers. `requested`
    /// starts with the request's own action, under which Helm also scales, restarts and deletes its hooks.
    ///
    /// Returns `None` for a deletion that the request didn't announce.
    pub fn required_actions(&self, change: &Change, requested: &[Action]) -> Option<Vec<Action>> {
        let own = *requested.first()?;
        let required = |action: &Action| match *action {
            Action::ManifestApply | Action::ClusterScale | Action::ClusterRestart => Some(own),
            Action::ResourceDelete if self.deletes_hook(change) => Some(own),
            Action::ResourceDelete => requested.contains(action).then_some(*action),
            other => Some(other),
        };
        change.actions.iter().map(required).collect()
    }

    /// Returns the path at which a change differs from the release's object of the same name.
    pub fn difference(&self, change: &Change, free_paths: &BTreeSet<String>) -> Option<String> {
        if change.operation == Operation::Delete {
            return None;
        }
        let parts = [ReleasePart::Objects, ReleasePart::Hooks];
        parts.into_iter().filter_map(|part| self.compare(part, change, free_paths)).find_map(Result::err)
    }

    /// Returns the result of [`Comparison::run`], or `None` if the manifest doesn't list the object.
    fn compare(
        &self,
        part: ReleasePart,
        change: &Change,
        free_paths: &BTreeSet<String>,
    ) -> Option<Result<Vec<String>, String>> {
        let manifest = match part {
            ReleasePart::Objects => &self.objects,
            ReleasePart::Hooks => &self.hooks,
        };
        let listed = manifest.find(change, &self.namespace);
        let run = |wanted: &Value| Comparison::new(change, free_paths).tolerating().run(wanted);
        let compare = |(position, wanted): (usize, &Value)| {
            // The number stays if another manager, such as an autoscaler, has set it.
            let with_default = || match part {
                ReleasePart::Objects => self.with_default_replicas(position),
                ReleasePart::Hooks => None,
            };
            run(wanted).or_else(|path| with_default().as_ref().map_or(Err(path), run))
        };
        listed.map(compare).reduce(Result::or)
    }

    /// Returns the keys under which a change that the release covers is used up. A hook can run before and after the
    /// objects, so it has two. Deleting a hook isn't counted, and has none.
    pub fn usage_keys(&self, change: &Change) -> Vec<Digest> {
        let count = match self.hooks.lists(change, &self.namespace) {
            _ if self.deletes_hook(change) => 0,
            true => 2,
            false => 1,
        };
        let release = (self.revision, self.is_uninstall);
        let key = |run: u8| Digest::compute(json!([release, change.operation, change.object.key(), run]).to_string());
        (0..count).map(key).collect()
    }

    /// A hook can have the name of any object, so only one that is a hook itself can be deleted or replaced.
    fn is_stored_hook(&self, change: &Change) -> bool {
        !change.old["metadata"]["annotations"]["helm.sh/hook"].is_null() && self.hooks.lists(change, &self.namespace)
    }

    fn deletes_hook(&self, change: &Change) -> bool {
        change.operation == Operation::Delete && self.is_stored_hook(change)
    }

    /// Whether the change gives up a hook's data, although approvers didn't see that hook replaced. An uninstall leaves hooks
    /// behind, and the next install deletes them. Its manifests can't show whether any exist.
    pub fn loses_hook_data(&self, change: &Change) -> bool {
        let is_approved_uninstall = self.is_uninstall && !self.is_way_back;
        if is_approved_uninstall || !self.is_stored_hook(change) || !can_hold_data(&change.old.to_string()) {
            return false;
        }
        let is_given_up = change.operation == Operation::Delete || is_temporary(&change.new);
        let mut listed = self.hooks.find(change, &self.namespace);
        is_given_up && !is_temporary(&change.old) && !listed.any(|(_, hook)| reads_as_replaced(hook))
    }

    /// Whether the change retires a Secret of this release: it marks one as superseded, or an uninstall deletes one.
    pub fn retires_record(&self, change: &Change) -> bool {
        let revision = change.object.name.strip_prefix(&format!("{RELEASE_PREFIX}{}.v", self.name));
        let is_own = revision.is_some_and(|revision| revision.parse::<u64>().is_ok());
        let retires = match change.operation {
            Operation::Delete => self.is_uninstall,
            _ => change.after == superseded(),
        };
        change.is("", "secrets") && change.object.namespace == self.namespace && is_own && retires
    }

    /// Returns whether Helm makes this change to carry out the release. See [`Manifest::covers`] for `free_paths`.
    pub fn covers(&self, change: &Change, free_paths: &BTreeSet<String>) -> bool {
        self.tolerated_paths(change, free_paths).is_some()
    }

    /// Returns the paths that the cluster has added or dropped, or `None` unless the release covers the change.
    pub fn tolerated_paths(&self, change: &Change, free_paths: &BTreeSet<String>) -> Option<Vec<String>> {
        if self.retires_record(change) {
            return Some(Vec::new());
        } else if self.is_unknown_way_back() || self.loses_hook_data(change) {
            return None;
        }
        let is_owned = self.owns(change);
        if change.operation != Operation::Delete {
            // Approvers see an object of another owner as added, although it would be replaced.
            let is_new = change.operation == Operation::Create;
            let parts = [
                (is_new || self.is_stored_hook(change), ReleasePart::Hooks),
                ((is_new || is_owned) && !self.is_uninstall, ReleasePart::Objects),
            ];
            let mut usable = parts.into_iter().filter(|(is_usable, _)| *is_usable);
            return usable.find_map(|(_, part)| self.compare(part, change, free_paths)?.ok());
        }
        let is_removed = self.can_delete(change) && self.deleted().lists(change, &self.namespace);
        (self.is_stored_hook(change) || is_removed).then(Vec::new)
    }

    /// Whether Helm deletes this object for an upgrade or a rollback, although approvers didn't see that.
    pub fn deletes_unseen(&self, change: &Change) -> bool {
        !self.is_uninstall && self.can_delete(change) && !self.dropped.lists(change, &self.namespace)
    }

    fn owns(&self, change: &Change) -> bool {
        let annotation = |key| text(&change.old, &["metadata", "annotations", key]);
        annotation("meta.helm.sh/release-name") == self.name
            && annotation("meta.helm.sh/release-namespace") == self.namespace
    }

    /// Whether the change is a deletion that Helm can make for this release.
    fn can_delete(&self, change: &Change) -> bool {
        // Helm leaves these alone. ReplicaSets inherit the annotations of their Deployment.
        let is_kept = text(&change.old, &["metadata", "annotations", "helm.sh/resource-policy"]) == "keep"
            || !change.old["metadata"]["ownerReferences"].is_null();
        let is_wanted = !self.is_uninstall && self.objects.lists(change, &self.namespace);
        change.operation == Operation::Delete && self.owns(change) && !is_kept && !is_wanted
    }
}

/// Whether Helm deletes this hook as soon as it has run.
fn is_temporary(hook: &Value) -> bool {
    listed(hook, "helm.sh/hook-delete-policy").iter().any(|policy| policy.eq_ignore_ascii_case("hook-succeeded"))
}

fn reads_as_replaced(hook: &Value) -> bool {
    let payload = Payload::Json { json: hook.clone().into(), before: None };
    read_changes(&payload).objects.iter().any(|object| object.action == ChangeAction::Replace)
}
