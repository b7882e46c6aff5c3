//! Finds the actions in an update. The review holds the old and the new object, but not the command or its patch.

use crate::change::{Change, Reuse, Tool};
use crate::generated;
use crate::json::{MASK, difference, get, has_other_item, items, items_mut, remove, remove_if_empty, set, text};
use chrono::DateTime;
use governance::Action;
use serde_json::Value;

const REPLICAS: &[&str] = &["spec", "replicas"];
const RESTARTED_AT: &[&str] = &["spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt"];
const CONDITIONS: &[&str] = &["status", "conditions"];

/// Fills in the change's actions, `before` and `after`. It has no actions if nothing changes.
pub(crate) fn describe(mut change: Change) -> Change {
    let (mut old, mut new) = (change.old.clone(), generated::mask_values(&change, ""));
    let is_approval =
        change.is("certificates.k8s.io", "certificatesigningrequests") && change.object.subresource == "approval";
    if is_approval {
        [&mut old, &mut new].into_iter().for_each(remove_condition_times);
    }
    let replicas = take_replicas(&change, &mut old, &mut new);
    let restart = take_restart(&mut old, &mut new);
    if let Some((before, after)) = difference(&old, &new) {
        (change.before, change.after) = (before, after);
        add_actions(&mut change, is_approval);
    }
    if let Some(replicas) = replicas {
        // Without the old number, so that an autoscaler doesn't void the approval.
        set(&mut change.after, REPLICAS, replicas);
        change.actions.insert(Action::ClusterScale);
    }
    if let Some(last_restart) = restart {
        // The old time makes an approval good for one restart. The new time differs at each try.
        set(&mut change.before, RESTARTED_AT, last_restart);
        set(&mut change.after, RESTARTED_AT, MASK.into());
        change.actions.insert(Action::ClusterRestart);
    }
    change
}

pub(crate) fn is_token_secret(change: &Change) -> bool {
    change.is("", "secrets") && change.new["type"] == "kubernetes.io/service-account-token"
}

/// Adds the actions for the changed paths other than replicas and the time of a restart.
fn add_actions(change: &mut Change, is_approval: bool) {
    let action = if change.is("", "pods") && change.object.subresource == "ephemeralcontainers" {
        let added =
            items(&change.new, &["spec", "ephemeralContainers"]).last().map_or("", |last| text(last, &["name"]));
        change.tool = Some(Tool::Debug { pod: change.object.name.clone(), container: added.to_owned() });
        change.reuse = Reuse::Once;
        Action::CommandExecute
    } else if is_approval && items(&change.after, CONDITIONS).iter().any(|condition| condition["type"] == "Approved") {
        // The specification can't change, but approvers must see whom the certificate is for.
        set(&mut change.after, &["spec"], change.new["spec"].clone());
        Action::TokenIssue
    } else if only_releases_deletion(change) {
        Action::ResourceDelete
    } else {
        Action::ManifestApply
    };
    change.actions.insert(action);
    if removes_finalizer(change) || adds_owner(change) {
        change.actions.insert(Action::ResourceDelete);
    }
    if is_token_secret(change) {
        change.actions.insert(Action::TokenIssue);
    }
}

/// Whether the update lets a pending deletion go on. No review of a deletion follows.
fn removes_finalizer(change: &Change) -> bool {
    let is_removed = |parent| has_other_item(&change.old, &change.new, &[parent, "finalizers"]);
    let is_deleted = !change.old["metadata"]["deletionTimestamp"].is_null();
    is_deleted && (is_removed("metadata") || (change.is("", "namespaces") && is_removed("spec")))
}

fn only_releases_deletion(change: &Change) -> bool {
    let rest = |object: &Value| {
        let mut object = object.clone();
        remove(&mut object, &["metadata", "finalizers"]);
        if change.is("", "namespaces") {
            remove(&mut object, &["spec", "finalizers"]);
        }
        object
    };
    removes_finalizer(change) && rest(&change.old) == rest(&change.new)
}

/// Whether the object gets a new owner. The garbage collector, which is trusted, deletes it if that owner is gone.
fn adds_owner(change: &Change) -> bool {
    has_other_item(&change.new, &change.old, &["metadata", "ownerReferences"])
}

/// If the number of replicas changes, removes it from both objects and returns the new one.
fn take_replicas(change: &Change, old: &mut Value, new: &mut Value) -> Option<Value> {
    // A Scale object leaves out 0.
    let is_scale = change.object.subresource == "scale";
    let count = |object: &Value| get(object, REPLICAS).as_u64().or(is_scale.then_some(0));
    let replicas = count(new).filter(|replicas| count(old) != Some(*replicas))?;
    for object in [old, new] {
        remove(object, REPLICAS);
    }
    Some(replicas.into())
}

/// If the pod template gets a new time of restart, removes it from both objects and returns the old one.
fn take_restart(old: &mut Value, new: &mut Value) -> Option<Value> {
    let last_restart = get(old, RESTARTED_AT).clone();
    if last_restart == *get(new, RESTARTED_AT) || DateTime::parse_from_rfc3339(text(new, RESTARTED_AT)).is_err() {
        return None;
    }
    for object in [old, new] {
        remove(object, RESTARTED_AT);
        remove_if_empty(object, &RESTARTED_AT[..4]);
    }
    Some(last_restart)
}

fn remove_condition_times(request: &mut Value) {
    for condition in items_mut(request, CONDITIONS) {
        remove(condition, &["lastUpdateTime"]);
        remove(condition, &["lastTransitionTime"]);
    }
}
