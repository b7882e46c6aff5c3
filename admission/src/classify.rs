//! Turns a review into a change with its actions.

use crate::argocd::{self, ArgoCdAccounts};
use crate::change::{Change, Classified, Obstacle, Reuse, Sync, Tool};
use crate::clean::clean;
use crate::create::describe_new_object;
use crate::json::remove;
use crate::memory::Allowance;
use crate::review::{Operation, Review};
use crate::routine::is_routine;
use crate::secrets::SecretKey;
use crate::{helm, update};
use governance::{Action, Timestamp};
use serde_json::{Value, json};

/// What affects how a gate reads reviews.
#[derive(Clone, Copy, Debug)]
pub struct Context<'a> {
    pub secret_key: &'a SecretKey,
    pub argocd: &'a ArgoCdAccounts,
    pub allowance: &'a Allowance,
    pub has_tolerances: bool,
    pub has_release_tolerances: bool,
    pub has_sync_tolerances: bool,
    pub now: Timestamp,
}

pub fn classify(review: &Review, context: Context<'_>) -> Classified {
    if is_exempt(review) || (context.has_tolerances && is_routine(review)) {
        return Classified::Exempt;
    }
    let Context { secret_key: key, has_tolerances, has_release_tolerances, has_sync_tolerances, .. } = context;
    let change = Change::start(review, clean(&review.old_object, key), clean(&review.object, key));
    let change = Change { has_tolerances, has_release_tolerances, has_sync_tolerances, ..change };
    if let Some(hook) = argocd::classify_hook(review, &change, context.argocd) {
        return hook;
    }
    if let Some(classified) = helm::classify(review, &change, key, context.allowance)
        .or_else(|| argocd::classify(review, &change, context.argocd, key, context.now))
    {
        let ends_nothing = review.dry_run && matches!(classified, Classified::Finished { .. });
        return if ends_nothing { Classified::Exempt } else { classified };
    }
    match review.operation {
        Operation::Create => classify_create(review, change),
        Operation::Update => update::describe(change).finish(),
        Operation::Delete => {
            Change { after: deletion_options(&review.options), ..change }.with_action(Action::ResourceDelete)
        }
        Operation::Connect => {
            let after = without(&review.object, &["apiVersion", "kind"]);
            Change { after, reuse: Reuse::Once, is_dry_run: false, ..change }.with_action(Action::CommandExecute)
        }
    }
}

/// Classifies a review from [`Review::parse_outline`]. The change has every action that its content could give it.
pub fn classify_unread(
    review: &Review,
    accounts: &ArgoCdAccounts,
    has_tolerances: bool,
    obstacle: Obstacle,
) -> Classified {
    if is_exempt(review) {
        return Classified::Exempt;
    }
    let mut change = Change::start(review, review.old_object.clone(), review.object.clone());
    change.obstacle = Some(obstacle);
    // Of a trusted user's other writes, the cluster sends only hooks.
    let is_write = matches!(review.operation, Operation::Create | Operation::Update);
    if has_tolerances && is_write && accounts.can_write_hooks(review) && !change.is_application() {
        return Change { tool: Some(Tool::SyncHook { application: String::new() }), ..change }
            .with_action(Action::ClusterSync);
    }
    match review.operation {
        Operation::Delete => return change.with_action(Action::ResourceDelete),
        Operation::Connect => return Change { is_dry_run: false, ..change }.with_action(Action::CommandExecute),
        Operation::Create if change.object.subresource.is_empty() && !helm::is_release(&change) => {}
        Operation::Create | Operation::Update => {
            change.actions.extend([Action::ClusterScale, Action::ClusterRestart, Action::ResourceDelete]);
        }
    }
    match (review.resource.group.as_str(), review.resource.resource.as_str()) {
        ("", "pods") => change.actions.extend([Action::CommandExecute]),
        ("", "secrets") => change.actions.extend([Action::TokenIssue, Action::ClusterRollback]),
        ("", "serviceaccounts") | ("certificates.k8s.io", _) => change.actions.extend([Action::TokenIssue]),
        ("argoproj.io", "applications") => {
            if let Some(finished) = argocd::find_end(review, &change, accounts) {
                return if review.dry_run { Classified::Exempt } else { finished };
            }
            if argocd::starts_sync(&change) {
                change.actions.extend([Action::ClusterSync, Action::ClusterRollback]);
                change.tool = Some(Tool::ArgoCd(Sync::default()));
            }
        }
        _ => {}
    }
    change.is_dry_run &= change.object.subresource != "token";
    change.with_action(Action::ManifestApply)
}

/// Whether the review only records or asks something. Denying these would break `kubectl auth can-i` and `whoami`.
fn is_exempt(review: &Review) -> bool {
    matches!(
        (review.resource.group.as_str(), review.resource.resource.as_str()),
        ("" | "events.k8s.io", "events")
            | ("coordination.k8s.io", "leases")
            | ("authentication.k8s.io" | "authorization.k8s.io", _)
    )
}

fn classify_create(review: &Review, change: Change) -> Classified {
    match change.object.subresource.as_str() {
        "token" if change.is("", "serviceaccounts") => {
            let (after, obstacle) =
                (json!({ "spec": change.new["spec"] }), review.dry_run.then_some(Obstacle::TokenDryRun));
            Change { after, obstacle, reuse: Reuse::Once, is_dry_run: false, ..change }.with_action(Action::TokenIssue)
        }
        "eviction" if change.is("", "pods") => {
            // `kubectl drain --dry-run=server` marks its dry run only here.
            let options = &change.new["deleteOptions"];
            let is_dry_run = review.dry_run || options["dryRun"] == json!(["All"]);
            let after = deletion_options(options);
            Change { after, is_dry_run, reuse: Reuse::WhilePermitted, ..change }.with_action(Action::ResourceDelete)
        }
        _ => describe_new_object(review, change).finish(),
    }
}

/// Returns the options that a deletion's digest covers. Preconditions can only prevent the deletion.
fn deletion_options(options: &Value) -> Value {
    without(options, &["apiVersion", "kind", "dryRun", "preconditions"])
}

/// Returns the options without `keys`. Missing options are empty ones.
fn without(options: &Value, keys: &[&str]) -> Value {
    let mut options = if options.is_null() { json!({}) } else { options.clone() };
    for key in keys {
        remove(&mut options, &[key]);
    }
    options
}
