//! Argo CD lists no hooks among the live objects. For Jobs and Pods, which run anew each time, those of the last sync stand
//! in. Any other hook counts as new, because someone can have edited it in the cluster.

use super::identity;
use crate::application::{revisions, sources};
use crate::json::items;
use crate::sync_command::revision_flags;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const HOOK_ANNOTATIONS: [&str; 2] = ["argocd.argoproj.io/hook", "helm.sh/hook"];

/// Returns the flags with which `argocd app manifests` renders what was last synced. `None` if the sources have changed
/// since, because it would use the new parameters, or if the last sync didn't run all its hooks.
pub fn last_sync_flags(application: &Value) -> Option<Vec<String>> {
    let state = &application["status"]["operationState"];
    if state["phase"] != "Succeeded" || !state["operation"]["sync"]["syncStrategy"]["apply"].is_null() {
        return None;
    }
    let spec = &application["spec"];
    let last = items(application, &["status", "history"]).last()?;
    let flags = (1..).zip(revisions(last)).flat_map(|(position, revision)| revision_flags(spec, position, revision));
    let flags = Vec::from_iter(flags);
    let has_same_sources = sources(last, &Value::Null) == sources(&Value::Null, spec);
    (has_same_sources && !flags.is_empty() && !revisions(last).contains(&"")).then_some(flags)
}

/// Returns the hooks in `synced` that `live` lacks. One that `rendered` has for other phases counts as new, because Argo CD
/// never runs some, such as `test`.
pub fn earlier_hooks(mut synced: Vec<Value>, rendered: &[Value], live: &[Value]) -> Vec<Value> {
    let new_phases = BTreeMap::from_iter(rendered.iter().map(|object| (identity(object), phases(object))));
    let present = BTreeSet::from_iter(live.iter().map(identity));
    synced.retain(|object| {
        let key = identity(object);
        let old = phases(object);
        let runs_anew = old.is_some() && matches!(object["kind"].as_str(), Some("Job" | "Pod"));
        runs_anew && !present.contains(&key) && new_phases.get(&key).is_none_or(|new| *new == old)
    });
    synced
}

fn phases(object: &Value) -> Option<&str> {
    HOOK_ANNOTATIONS.iter().find_map(|key| object["metadata"]["annotations"][key].as_str())
}
