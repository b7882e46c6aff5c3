//! Turns a review into a change with its actions.

use crate::change::{Change, Classified, Context, Obstacle, Reuse, Tool};
use crate::clean::clean;
use crate::json::{get, items, remove, set, text};
use crate::review::{Operation, Review};
use crate::{argocd, generated, helm, update};
use governance::Action;
use serde_json::{Value, json};

pub fn classify(review: &Review, context: Context<'_>) -> Classified {
    if is_exempt(review) {
        return Classified::Exempt;
    }
    let key = context.secret_key;
    let change = Change::start(review, clean(&review.old_object, key), clean(&review.object, key));
    if let Some(classified) =
        helm::classify(review, &change, key).or_else(|| argocd::classify(review, &change, context))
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

pub(crate) fn describe_new_object(review: &Review, mut change: Change) -> Change {
    change.after = generated::mask_values(&change, text(&review.object, &["metadata", "uid"]));
    let debugger = generated::mask_node_debugger_name(&change.new).filter(|_| change.is("", "pods"));
    if debugger.is_some() {
        // It's `manifest.apply` as well, because anyone can give any pod such a name.
        change.actions.insert(Action::CommandExecute);
        let container = items(&change.new, &["spec", "containers"]).first().map_or("", |first| text(first, &["name"]));
        change.tool = Some(Tool::Debug { pod: change.object.name.clone(), container: container.to_owned() });
    }
    if let Some(name) = debugger.or_else(|| generated::mask_generated_name(&change.new)) {
        set(&mut change.after, &["metadata", "name"], name.as_str().into());
        (change.object.name, change.reuse) = (name, Reuse::Once);
    }
    let is_token = update::is_token_secret(&change);
    if is_token {
        change.actions.insert(Action::TokenIssue);
    }
    if !is_token || !get(&change.new, &["data"]).is_null() {
        change.actions.insert(Action::ManifestApply);
    }
    change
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
