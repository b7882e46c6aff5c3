//! Argo CD lists no hooks among the live objects. A hook that stays in the cluster is read from there, because someone can
//! have edited or deleted it. Any other hook is compared with its manifest from the last sync.

use super::identity;
use crate::application::{revisions, sources};
use crate::argocd::HOOK_ANNOTATIONS;
use crate::json::{items, listed, remove, set, text};
use crate::sync_command::revision_flags;
use reader::without_version;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const FINALIZERS: &[&str] = &["metadata", "finalizers"];
const DELETED_ON_SUCCESS: [(&str, &str); 2] =
    [("argocd.argoproj.io/hook-delete-policy", "HookSucceeded"), ("helm.sh/hook-delete-policy", "hook-succeeded")];

/// The phases that a successful sync doesn't run.
const SKIPPED_PHASES: &str = "Skip SyncFail PreDelete PostDelete pre-delete post-delete pre-rollback post-rollback test test-success test-failure";

/// Returns the flags with which `argocd app get-resource` prints this object, if it's a hook that stays in the cluster.
pub fn hook_flags(object: &Value) -> Option<[String; 3]> {
    let kind = format!("--kind={}", text(object, &["kind"]));
    let name = format!("--resource-name={}", text(object, &["metadata", "name"]));
    (is_hook(object) && !is_transient(object)).then(|| [kind, name, "--output=yaml".to_owned()])
}

/// Picks the hook from that output, which has its namesakes in other namespaces, too. `None` if `live` has it already.
pub fn find_hook(printed: Vec<Value>, hook: &Value, live: &[Value]) -> Option<Value> {
    let key = identity(hook);
    let is_same = |object: &Value| identity(object) == key;
    if live.iter().any(is_same) {
        return None;
    }
    printed.into_iter().find(is_same).map(without_finalizer)
}

/// Returns the flags with which `argocd app manifests` renders the last successful sync. `None` if the sources have changed
/// since, because it would use the new parameters, or if the last operation left out the hooks.
pub fn last_sync_flags(application: &Value) -> Option<Vec<String>> {
    let sync = &application["status"]["operationState"]["operation"]["sync"];
    if !sync["syncStrategy"]["apply"].is_null() {
        return None;
    }
    let spec = &application["spec"];
    let last = items(application, &["status", "history"]).last()?;
    let flags = (1..).zip(revisions(last)).flat_map(|(position, revision)| revision_flags(spec, position, revision));
    let flags = Vec::from_iter(flags);
    let has_same_sources = sources(last, &Value::Null) == sources(&Value::Null, spec);
    (has_same_sources && !flags.is_empty() && !revisions(last).contains(&"")).then_some(flags)
}

/// Returns the transient hooks in `synced` that `live` lacks. One counts as new if `rendered` runs it in other phases, keeps
/// it, or changes the version in its name, which destroys nothing.
pub fn earlier_hooks(mut synced: Vec<Value>, rendered: &[Value], live: &[Value]) -> Vec<Value> {
    let earlier = BTreeSet::from_iter(synced.iter().map(identity));
    let present = BTreeSet::from_iter(live.iter().map(identity));
    let added = Vec::from_iter(rendered.iter().filter(|new| !earlier.contains(&identity(new))));
    let rendered = BTreeMap::from_iter(rendered.iter().map(|object| (identity(object), object)));
    synced.retain(|old| is_hook(old) && is_transient(old) && !present.contains(&identity(old)));
    let dropped = Vec::from_iter(synced.iter().filter(|old| !rendered.contains_key(&identity(old))));
    let stem = |hook: &Value| without_version(text(hook, &["metadata", "name"]));
    let is_compared = |old: &&Value| {
        let runs_alike = |new: &Value| new["kind"] == old["kind"] && phases(new) == phases(old) && is_transient(new);
        let count_alike =
            |hooks: &[&Value]| hooks.iter().filter(|hook| runs_alike(hook) && stem(hook) == stem(old)).count();
        match rendered.get(&identity(old)) {
            Some(new) => runs_alike(new),
            None => count_alike(&dropped) > count_alike(&added),
        }
    };
    synced.iter().filter(is_compared).cloned().collect()
}

/// Argo CD holds each hook with a finalizer while a sync runs.
fn without_finalizer(mut hook: Value) -> Value {
    let mut finalizers = items(&hook, FINALIZERS).to_vec();
    finalizers.retain(|name| name != "argocd.argoproj.io/hook-finalizer");
    if finalizers.is_empty() {
        remove(&mut hook, FINALIZERS);
    } else {
        set(&mut hook, FINALIZERS, finalizers.into());
    }
    hook
}

pub(super) fn is_hook(object: &Value) -> bool {
    !phases(object).concat().is_empty()
}

/// Whether a hook leaves nothing in effect that the next sync replaces.
fn is_transient(hook: &Value) -> bool {
    let runs_anew = matches!(text(hook, &["kind"]), "Job" | "Pod") || hook["metadata"]["name"].is_null();
    let is_deleted = DELETED_ON_SUCCESS.iter().any(|(key, policy)| listed(hook, key).contains(policy));
    let is_skipped =
        phases(hook).concat().iter().all(|phase| SKIPPED_PHASES.split(' ').any(|skipped| skipped == *phase));
    runs_anew || is_deleted || is_skipped
}

fn phases(object: &Value) -> [Vec<&str>; 2] {
    HOOK_ANNOTATIONS.map(|key| listed(object, key))
}
