//! Knows how Argo CD and Helm treat hooks, and when they delete an object in order to create it again.

use std::collections::BTreeMap;

use super::documents::Groups;
use super::tree::Node;

pub(super) const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";
const ARGOCD_HOOK: &str = "argocd.argoproj.io/hook";
const HELM_HOOK: &str = "helm.sh/hook";
const DELETE_POLICIES: [&str; 2] = ["argocd.argoproj.io/hook-delete-policy", "helm.sh/hook-delete-policy"];

/// The phases that Argo CD runs in each sync. It can't tell an installation from an upgrade.
const SYNC_PHASES: [&str; 7] =
    ["PreSync", "Sync", "PostSync", "pre-install", "pre-upgrade", "post-install", "post-upgrade"];

/// Returns a name without the words that have a digit: `migrate` for `migrate-1.2.0`. Many charts name a hook after its
/// version.
pub fn without_version(name: &str) -> String {
    let words = name.split('-').filter(|word| !word.bytes().any(|byte| byte.is_ascii_digit()));
    Vec::from_iter(words).join("-")
}

/// Moves a hook Job into the group of its successor, whose name differs only in its version. Several such Jobs are paired in
/// the order of their names, if their number stays the same.
pub(super) fn pair_renamed_jobs(groups: &mut Groups<'_, '_>) {
    let mut unmatched: BTreeMap<_, [Vec<_>; 2]> = BTreeMap::new();
    for (&identity, [olds, news]) in &*groups {
        let Some(("Job", namespace, name)) = identity else { continue };
        let (side, job) = match (&olds[..], &news[..]) {
            (&[job], []) => (0, job),
            ([], &[job]) => (1, job),
            _ => continue,
        };
        let phases = [ARGOCD_HOOK, HELM_HOOK].map(|key| annotation(job, key));
        if phases.iter().any(Option::is_some) && !is_test_hook(job) {
            unmatched.entry((namespace, without_version(name), phases)).or_default()[side].push(identity);
        }
    }
    for [dropped, added] in unmatched.into_values().filter(|[dropped, added]| dropped.len() == added.len()) {
        for (old, new) in dropped.into_iter().zip(added) {
            let [olds, _] = groups.remove(&old).unwrap_or_default();
            groups.entry(new).or_default()[0] = olds;
        }
    }
}

/// Whether the object is a pod or a job that only `helm test` runs. Its name is often random.
pub(super) fn is_test_hook(object: &Node<'_>) -> bool {
    let hook = annotation(object, HELM_HOOK);
    matches!(object.text_of("kind"), Some("Pod" | "Job"))
        && matches!(hook, Some("test" | "test-success" | "test-failure"))
}

/// Whether Argo CD applies the new objects. One of them can't always tell, because a CRD gets no tracking ID.
pub(super) fn are_synced(groups: &Groups<'_, '_>) -> bool {
    let mut objects = groups.values().flat_map(|[_, news]| news);
    objects.any(|object| annotation(object, TRACKING_ID).is_some())
}

/// Whether a change can make Argo CD or Helm delete an object that holds data, in order to create it again.
pub(super) fn can_be_recreated(old: &Node<'_>, new: &Node<'_>) -> bool {
    let has_new_phases = |key| annotation(new, key).is_some_and(|phases| annotation(old, key) != Some(phases));
    let becomes_hook = has_new_phases(ARGOCD_HOOK) || has_new_phases(HELM_HOOK);
    (holds_data(new) && becomes_hook) || is_forced_volume(old) || is_forced_volume(new)
}

/// Whether each sync of Argo CD deletes this object and its data, even if nothing has changed.
pub(super) fn is_always_recreated(object: &Node<'_>, is_synced: bool) -> bool {
    let is_in_sync = |key| listed(object, key).any(|phase| SYNC_PHASES.contains(&phase));
    let runs = is_in_sync(ARGOCD_HOOK) || (is_synced && is_in_sync(HELM_HOOK));
    // Without a policy, a hook is deleted before it runs again.
    let policies = Vec::from_iter(DELETE_POLICIES.into_iter().flat_map(|key| listed(object, key)));
    let is_kept = !policies.is_empty() && policies.iter().all(|policy| matches!(*policy, "HookFailed" | "hook-failed"));
    let is_replaced = is_forced_volume(object) && has_sync_option(object, "Replace=true");
    (holds_data(object) && runs && !is_kept) || is_replaced
}

fn holds_data(object: &Node<'_>) -> bool {
    is_volume(object) || matches!(object.text_of("kind"), Some("Namespace" | "CustomResourceDefinition"))
}

fn is_volume(object: &Node<'_>) -> bool {
    matches!(object.text_of("kind"), Some("PersistentVolumeClaim" | "PersistentVolume"))
}

fn is_forced_volume(object: &Node<'_>) -> bool {
    is_volume(object) && has_sync_option(object, "Force=true")
}

fn has_sync_option(object: &Node<'_>, option: &str) -> bool {
    listed(object, "argocd.argoproj.io/sync-options").any(|own| own == option)
}

/// Returns the comma-separated values of an annotation.
fn listed<'n>(object: &'n Node<'_>, key: &str) -> impl Iterator<Item = &'n str> {
    annotation(object, key).unwrap_or_default().split_terminator(',').map(str::trim)
}

fn annotation<'n>(object: &'n Node<'_>, key: &str) -> Option<&'n str> {
    object.get("metadata")?.get("annotations")?.text_of(key)
}
