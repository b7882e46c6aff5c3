//! Knows when Argo CD and Helm delete an object with data, in order to create it again.
//!
//! An object that can contain data counts as replaced, with the danger `destroy`, in these cases:
//!
//! | annotation | counts as replaced |
//! |---|---|
//! | `argocd.argoproj.io/hook` with a phase of a sync | In every payload |
//! | `helm.sh/hook` for an upgrade or a rollback | In every payload, except for a CRD or with only `hook-failed` |
//! | `helm.sh/hook` for an install or an upgrade | In every payload of Argo CD |
//! | Either annotation, with any value | When it's added or changed, or the object gains `hook-succeeded` |
//! | The sync option `Force=true` | When the object changes |
//! | `Force=true` and `Replace=true` | In every payload, but never for a namespace or a CRD |
//!
//! `hook-failed` and `hook-succeeded` are Helm's delete policies. In Argo CD, `hook-failed` is no exception, because a
//! failed sync deletes the hook.

use super::dangers::ObjectKind;
use super::hooks::{ARGOCD_HOOK, HELM_HOOK, TRACKING_ID, annotation};
use super::known::{self, Effect};
use super::model::{ChangeAction, ObjectChange};
use super::tree::Node;
use super::yaml;
use governance::payloads::danger::{Danger, Dangers};

const SYNC_OPTIONS: &str = "argocd.argoproj.io/sync-options";
const HELM_DELETE_POLICY: &str = "helm.sh/hook-delete-policy";
const DEFINITION: &str = "CustomResourceDefinition";

const SYNC_PHASES: &[&str] = &["PreSync", "Sync", "PostSync", "SyncFail"];
const INSTALL_PHASES: &[&str] = &["pre-install", "post-install"];
const UPGRADE_PHASES: &[&str] = &["pre-upgrade", "post-upgrade"];
const ROLLBACK_PHASES: &[&str] = &["pre-rollback", "post-rollback"];

/// The line with which a payload says that Argo CD applies it. It can add a danger, but never removes one.
pub const SYNC_COMMENT: &str = "# Applied by argocd app sync";

/// Whether deleting a Kubernetes object can delete data that its manifest can't restore. An unreadable one can.
pub fn can_hold_data(manifest: &str) -> bool {
    yaml::parse(manifest).complete.first().is_none_or(holds_data)
}

fn holds_data(object: &Node<'_>) -> bool {
    let kind = object.text_of("kind").unwrap_or_default();
    let is_storage = matches!(kind, "PersistentVolumeClaim" | "PersistentVolume" | "Namespace" | DEFINITION);
    if is_storage || object.get("spec").is_some_and(owns_data) {
        return true;
    }
    match object.text_of("apiVersion").and_then(|version| version.split_once('/')) {
        Some((group, _)) => group.contains('.') && !is_stateless(kind, group),
        // This is the core group, or a part of a diff that doesn't show the group.
        None => !kind.is_empty() && !ObjectKind::from_kubernetes(kind).is_known,
    }
}

/// A StatefulSet can delete its claims, and an ExternalSecret can have the only copy of a key that it generated.
fn owns_data(spec: &Node<'_>) -> bool {
    let mut is_found = false;
    spec.for_each(&mut |node| {
        is_found |= node.text_of("whenDeleted") == Some("Delete") || node.get("generatorRef").is_some()
    });
    is_found
}

fn is_stateless(kind: &str, group: &str) -> bool {
    known::of_object(&format!("{kind}.{group}")).any(|effect| effect == Effect::Stateless)
}

/// The output of `argocd app manifests` lacks [`SYNC_COMMENT`], but most of its objects have a tracking ID.
pub(super) fn is_tracked(object: &Node<'_>) -> bool {
    annotation(object, TRACKING_ID).is_some()
}

/// Returns the annotation that lets a release delete this object's data, even if nothing has changed. Both tools delete by
/// name, so that also holds for an object that looks new.
pub(super) fn find_cause(old: Option<&Node<'_>>, new: &Node<'_>, is_synced: bool) -> Option<&'static str> {
    let causes = [
        (ARGOCD_HOOK, has_any(new, ARGOCD_HOOK, SYNC_PHASES)),
        (HELM_HOOK, is_deleted_as_helm_hook(new, is_synced)),
        (SYNC_OPTIONS, is_forced(new) && has_any(new, SYNC_OPTIONS, &["Replace=true"])),
    ];
    let (cause, _) = causes.into_iter().find(|(_, applies)| *applies)?;
    let has_data = old.is_some_and(holds_data) || holds_data(new);
    (has_data && !gets_new_name(new)).then_some(cause)
}

/// Returns the annotation that lets this change delete the object's data.
pub(super) fn find_cause_in_change(old: &Node<'_>, new: &Node<'_>) -> Option<&'static str> {
    let has_new_phases = |key| annotation(new, key).is_some_and(|phases| annotation(old, key) != Some(phases));
    let is_temporary = |hook: &Node<'_>| has_any(hook, HELM_DELETE_POLICY, &["hook-succeeded"]);
    let causes = [
        (ARGOCD_HOOK, has_new_phases(ARGOCD_HOOK)),
        (HELM_HOOK, has_new_phases(HELM_HOOK)),
        (HELM_DELETE_POLICY, is_temporary(new) && !is_temporary(old)),
        (SYNC_OPTIONS, is_forced(old) || is_forced(new)),
    ];
    let (cause, _) = causes.into_iter().find(|(_, applies)| *applies)?;
    (holds_data(old) || holds_data(new)).then_some(cause)
}

/// Call this after comparing the object's fields.
pub(super) fn mark_replaced(object: &mut ObjectChange, cause: &str) {
    // Without an old version, every field would read as a change.
    if matches!(object.action, ChangeAction::Create | ChangeAction::Apply) {
        object.fields.retain(|field| !field.dangers.is_empty());
        object.field_counts.remove(&Dangers::NONE);
    }
    object.action = ChangeAction::Replace;
    object.dangers |= Danger::Destroy.into();
    object.forced_by = vec![cause.to_owned()];
}

fn is_deleted_as_helm_hook(object: &Node<'_>, is_synced: bool) -> bool {
    let runs_in = |phases| has_any(object, HELM_HOOK, phases);
    // Argo CD can't tell an installation from an upgrade. With `hook-failed`, it deletes a hook if any part of a sync fails.
    let in_sync = is_synced && (runs_in(INSTALL_PHASES) || runs_in(UPGRADE_PHASES));
    // Any payload can be that of an upgrade, which rolls back if it fails.
    let in_upgrade = (runs_in(UPGRADE_PHASES) || runs_in(ROLLBACK_PHASES)) && can_helm_delete(object);
    in_sync || in_upgrade
}

/// Helm never deletes a CRD as a hook. It ignores `helm.sh/resource-policy` on other hooks.
fn can_helm_delete(hook: &Node<'_>) -> bool {
    let has_default_policy = annotation(hook, HELM_DELETE_POLICY).is_none_or(str::is_empty);
    let has_deleting_policy = has_any(hook, HELM_DELETE_POLICY, &["before-hook-creation", "hook-succeeded"]);
    hook.text_of("kind") != Some(DEFINITION) && (has_default_policy || has_deleting_policy)
}

fn gets_new_name(object: &Node<'_>) -> bool {
    let has = |key| object.get("metadata").is_some_and(|metadata| metadata.get(key).is_some());
    has("generateName") && !has("name")
}

/// With `Replace=true`, Argo CD updates a namespace or a CRD in place.
fn is_forced(object: &Node<'_>) -> bool {
    let contains_others = matches!(object.text_of("kind"), Some("Namespace" | DEFINITION));
    let is_updated = contains_others && has_any(object, SYNC_OPTIONS, &["Replace=true"]);
    !is_updated && has_any(object, SYNC_OPTIONS, &["Force=true"])
}

/// Whether a comma-separated annotation has one of these values. Helm ignores their case.
fn has_any(object: &Node<'_>, key: &str, values: &[&str]) -> bool {
    let mut listed = annotation(object, key).unwrap_or_default().split(',');
    listed.any(|own| values.iter().any(|value| own.trim().eq_ignore_ascii_case(value)))
}
