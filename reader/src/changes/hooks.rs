//! Recognizes the hooks of Argo CD and Helm, whose names often change between releases.
//!
//! A renamed hook Job counts as changed, and not as removed and added, if its phases stay the same. Only words with
//! digits, and `alpha`, `beta`, `rc` or `snapshot`, can differ between the two names.

use std::collections::BTreeMap;

use super::Goal;
use super::documents::Groups;
use super::tree::Node;

pub(super) const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";
pub(super) const ARGOCD_HOOK: &str = "argocd.argoproj.io/hook";
pub(super) const HELM_HOOK: &str = "helm.sh/hook";

/// The first line with which a current version says that it's a Helm release. Helm deletes no earlier hook of another name.
pub const HELM_COMMENT: &str = "# Applied by Helm";

const PRE_RELEASES: [&str; 4] = ["alpha", "beta", "rc", "snapshot"];

/// Returns a name without the words that have a digit or name a pre-release: `migrate` for `migrate-1.2.0-rc-1`. Many
/// charts name a hook after its version.
pub fn without_version(name: &str) -> String {
    let is_version = |word: &str| word.bytes().any(|byte| byte.is_ascii_digit()) || PRE_RELEASES.contains(&word);
    let words = name.split('-').filter(|word| !is_version(word));
    Vec::from_iter(words).join("-")
}

/// Returns the annotations of the hook Jobs that can get a new name without being removed.
pub(super) fn renamable_hooks(goal: Goal, before: Option<&str>) -> &'static [&'static str] {
    // Only the first line counts, because a chart can write any other.
    let first_line = before.and_then(|before| before.lines().next());
    match (goal, first_line) {
        (Goal::Comparison, _) => &[ARGOCD_HOOK, HELM_HOOK],
        (_, Some(HELM_COMMENT)) => &[HELM_HOOK],
        _ => &[],
    }
}

/// Moves a hook Job into the group of its successor, whose name differs only in its version. Several such Jobs are paired in
/// the order of their names, if their number stays the same.
pub(super) fn pair_renamed_jobs(groups: &mut Groups<'_, '_>, hook_keys: &[&str]) {
    let mut unmatched: BTreeMap<_, [Vec<_>; 2]> = BTreeMap::new();
    for (&identity, [olds, news]) in &*groups {
        let Some(("Job", namespace, name)) = identity else { continue };
        let (side, job) = match (&olds[..], &news[..]) {
            (&[job], []) => (0, job),
            ([], &[job]) => (1, job),
            _ => continue,
        };
        let phases = Vec::from_iter(hook_keys.iter().map(|key| annotation(job, key)));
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

pub(super) fn annotation<'n>(object: &'n Node<'_>, key: &str) -> Option<&'n str> {
    object.get("metadata")?.get("annotations")?.text_of(key)
}
