//! Argo CD's Applications. A sync starts when `operation` is set, and ends when the controller removes it.

use crate::application::{LAST_SYNCED, one_or_many, prunable_objects, repeats, revisions, sources};
use crate::change::{Change, Classified, Obstacle, Sync, Tool, object_key};
use crate::create::describe_new_object;
use crate::generated::mask_confirmation;
use crate::json::{digest, get, get_mut, items, remove, remove_if_empty, set, text};
use crate::removals::DEFINITION_KIND;
use crate::review::{Operation, Review};
use crate::secrets::SecretKey;
use crate::sync_history::SyncHistory;
use crate::update;
use governance::organization::resources::ClusterGateSettings;
use governance::{Action, Digest, Timestamp};
use serde_json::{Value, json};

const OPERATION_STATE: &[&str] = &["status", "operationState"];
const REFRESH_ANNOTATIONS: [&str; 2] = ["argocd.argoproj.io/refresh", "argocd.argoproj.io/hydrate"];
const NOTIFIED_ANNOTATION: &str = "notified.notifications.argoproj.io";
const AUTOMATED: &[&str] = &["spec", "syncPolicy", "automated"];
const STARTED_AT: &[&str] = &["status", "operationState", "startedAt"];
pub(crate) const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";
/// The login that `argocd cluster add` creates in another cluster.
pub(crate) const REMOTE_USER: &str = "system:serviceaccount:kube-system:argocd-manager";
pub(crate) const FIELD_MANAGER: &str = "argocd-controller";
pub(crate) const HOOK_ANNOTATIONS: [&str; 2] = ["argocd.argoproj.io/hook", "helm.sh/hook"];
const PHASE: &[&str] = &["status", "operationState", "phase"];

/// The Kubernetes users of Argo CD. Anyone else can write what they like into an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArgoCdAccounts {
    namespace: String,
    server: String,
    controller: String,
    set_controller: String,
    can_be_remote: bool,
}

impl ArgoCdAccounts {
    /// Returns the accounts of a standard installation in the gate's namespace for Argo CD.
    pub fn for_gate(settings: &ClusterGateSettings) -> Self {
        Self {
            namespace: settings.argocd_namespace.clone(),
            set_controller: settings.argocd_account("argocd-applicationset-controller"),
            server: settings.argocd_account("argocd-server"),
            controller: settings.argocd_account("argocd-application-controller"),
            can_be_remote: false,
        }
    }

    /// Says that the review's user is trusted, and so can be the Argo CD of another cluster.
    #[must_use]
    pub fn with_remote(self, can_be_remote: bool) -> Self {
        Self { can_be_remote, ..self }
    }

    /// Returns the key of the Application that a hook names.
    pub fn application_key(&self, name: &str) -> Digest {
        let (namespace, name) = name.split_once('_').unwrap_or((&self.namespace, name));
        object_key("argoproj.io", "applications", namespace, name)
    }

    pub(crate) fn can_write_hooks(&self, review: &Review) -> bool {
        self.can_be_remote || self.is_controller(review)
    }

    pub(crate) fn is_controller(&self, review: &Review) -> bool {
        review.user() == self.controller
    }
}

/// Returns `None` unless the review creates or updates an Application.
pub(crate) fn classify(
    review: &Review,
    change: &Change,
    accounts: &ArgoCdAccounts,
    key: &SecretKey,
    now: Timestamp,
) -> Option<Classified> {
    if !change.is_application() || !matches!(review.operation, Operation::Create | Operation::Update) {
        return None;
    }
    let (mut change, has_tolerances) = (change.clone(), change.has_tolerances);
    for application in [&mut change.old, &mut change.new] {
        for annotation in REFRESH_ANNOTATIONS.into_iter().chain(has_tolerances.then_some(NOTIFIED_ANNOTATION)) {
            remove(application, &["metadata", "annotations", annotation]);
        }
        remove_if_empty(application, &["metadata", "annotations"]);
        hide_local_manifests(application, key);
    }
    let operation = change.new["operation"].clone();
    if let Some(finished) = find_end(review, &change, accounts) {
        return Some(finished);
    }
    let is_controller = accounts.is_controller(review);
    let starts = starts_sync(&change);
    let (whole_old, whole_new) = (change.old.clone(), change.new.clone());
    if starts {
        // Argo CD clears the last sync's state. Another state is a change, because the controller would resume from it.
        let clears_state = get(&change.new, OPERATION_STATE).is_null();
        for application in [&mut change.old, &mut change.new] {
            remove(application, &["operation"]);
            if clears_state {
                remove(application, OPERATION_STATE);
            }
            remove_if_empty(application, &["status"]);
        }
    } else if text(&change.new, PHASE) == "Terminating" && text(&change.old, PHASE) == "Running" {
        // Stopping a sync needs no approval.
        set(&mut change.old, PHASE, "Terminating".into());
    }
    if has_tolerances && stops_automatic_sync(&change) {
        for application in [&mut change.old, &mut change.new] {
            remove(application, AUTOMATED);
            remove_if_empty(application, &AUTOMATED[..2]);
        }
    }
    if change.has_sync_tolerances {
        mask_confirmation(&mut change, now);
    }
    let rest = describe_write(review, change);
    let change = Change { old: whole_old, new: whole_new, ..rest };
    if has_tolerances && !starts && review.user() == accounts.set_controller && waits_for_sync(&change) {
        return Some(Classified::Exempt);
    }
    let is_dry_run = has_tolerances && operation["sync"]["dryRun"] == true;
    if !starts || (change.actions.is_empty() && (is_dry_run || (is_controller && is_self_heal(&change, &operation)))) {
        return Some(change.finish());
    }
    let started_by = operation["initiatedBy"]["username"].as_str().filter(|_| review.user() == accounts.server);
    let action = SyncHistory::new(&change).action(change.has_sync_tolerances);
    Some(describe_sync(change, operation.clone(), started_by, is_controller).with_action(action))
}

/// Returns `None` unless Argo CD makes an object a hook. It lists no hook before it has run, so the sync
/// didn't count its namespace.
pub(crate) fn classify_hook(review: &Review, change: &Change, accounts: &ArgoCdAccounts) -> Option<Classified> {
    let events = |object: &Value| {
        let lists = HOOK_ANNOTATIONS.map(|key| object["metadata"]["annotations"][key].as_str());
        lists.into_iter().flatten().next().map(str::to_lowercase)
    };
    // `change` has only hashes of a Secret's annotations.
    let tracking_id = text(&review.object, &["metadata", "annotations", TRACKING_ID]);
    // Kubernetes copies annotations to dependent objects, whose kind the ID then doesn't name.
    let is_from_argocd = || {
        accounts.is_controller(review)
            || review.user() == REMOTE_USER
            || review.options["fieldManager"] == FIELD_MANAGER
            || tracking_id.contains(&format!("/{}:", review.kind.kind))
    };
    let is_asked = change.has_tolerances && !review.dry_run && accounts.can_write_hooks(review) && !starts_sync(change);
    let was_hook = events(&change.old).is_some();
    let events = events(&review.object)?;
    if !is_asked || was_hook || !is_from_argocd() {
        return None;
    }
    if events.split(',').all(|event| event.trim().ends_with("delete")) {
        return Some(Change { tool: Some(Tool::DeletionHook), ..describe_write(review, change.clone()) }.finish());
    }
    let application = match tracking_id.split_once(':') {
        Some((name, _)) => name,
        None => text(&change.new, &["metadata", "labels", "app.kubernetes.io/instance"]),
    };
    let tool = Some(Tool::SyncHook { application: application.to_owned() });
    Some(Change { tool, ..change.clone() }.with_action(Action::ClusterSync))
}

fn describe_write(review: &Review, change: Change) -> Change {
    match review.operation {
        Operation::Create => describe_new_object(review, change),
        _ => update::describe(change),
    }
}

fn stops_automatic_sync(change: &Change) -> bool {
    let is_on = |application: &Value| {
        let automated = get(application, AUTOMATED);
        automated.is_object() && automated["enabled"] != false
    };
    is_on(&change.old) && !is_on(&change.new)
}

/// Whether an edit takes effect only through a sync that the gate is asked about. Healing would follow a new destination or
/// sync policy, and apply what Argo CD was told to ignore.
fn waits_for_sync(change: &Change) -> bool {
    let keeps = |path: &[&str]| get(&change.old, path) == get(&change.new, path);
    match change.operation {
        Operation::Create => {
            items(&change.new, &["status", "history"]).is_empty() && !has_result(&change.new["status"]["sync"])
        }
        _ => {
            ["destination", "ignoreDifferences", "syncPolicy"].into_iter().all(|key| keeps(&["spec", key]))
                && keeps(&["status"])
                && change.actions.iter().eq([&Action::ManifestApply])
        }
    }
}

/// Returns the end of a sync, if the controller removes an Application's operation.
pub(crate) fn find_end(review: &Review, change: &Change, accounts: &ArgoCdAccounts) -> Option<Classified> {
    let is_removed = change.new["operation"].is_null() && !change.old["operation"].is_null();
    (is_removed && accounts.is_controller(review)).then(|| Classified::Finished {
        release: None,
        object: change.object.clone(),
        succeeded: text(&change.new, PHASE) == "Succeeded",
    })
}

pub(crate) fn starts_sync(change: &Change) -> bool {
    !change.new["operation"].is_null() && change.new["operation"] != change.old["operation"]
}

fn describe_sync(mut change: Change, mut operation: Value, started_by: Option<&str>, is_automatic: bool) -> Change {
    let spec = change.new["spec"].clone();
    change.obstacle = if !operation["sync"]["manifests"].is_null() {
        Some(Obstacle::LocalManifests)
    } else {
        (operation["retry"]["refresh"] == true || !is_pinned(&operation["sync"], &spec))
            .then_some(Obstacle::UnpinnedRevision)
    };
    let started_by = started_by.map(str::to_owned);
    // A chart keeps its version when its values change.
    let revision = Some(digest(json!([revisions(&operation["sync"]), sources(&operation["sync"], &spec)])));
    let was_compared = was_compared(&change);
    let was_denied = revisions(&change.old["status"]["sync"]) == revisions(&operation["sync"])
        && items(&change.old, &["status", "conditions"]).iter().any(|condition| condition["type"] == "SyncError");
    let is_premature = is_automatic && !was_compared && !was_denied;
    change.tool = Some(Tool::ArgoCd(Sync { started_by, revision, was_compared, is_automatic, is_premature }));
    let history = items(&change.old, &["status", "history"]);
    // The last sync makes an approval good for one more. A dry run has a start, too, but no entry in the history.
    let (path, last): (&[&str], _) = match change.has_tolerances {
        true => (&["status", "lastDeployedAt"], history.last().map_or(&Value::Null, |entry| &entry["deployedAt"])),
        false => (STARTED_AT, get(&change.old, STARTED_AT)),
    };
    set(&mut change.before, path, last.clone());
    remove(&mut operation, &["initiatedBy"]);
    set(&mut change.after, &["operation"], operation);
    set(&mut change.after, &["spec"], spec);
    change
}

/// Returns the namespaces that a change of an Application reaches besides its destination's, which is only a default. An
/// empty one stands for the whole cluster. `None` if they can be any.
pub(crate) fn further_namespaces(change: &Change) -> Option<Vec<&str>> {
    let (old, new) = (&change.old["status"], &change.new["status"]);
    // A forged list would hide namespaces from a later sync.
    let is_forged = match change.operation {
        Operation::Create => has_result(&new["sync"]),
        Operation::Update => ["resources", "sync"].iter().any(|key| old[key] != new[key]),
        _ => false,
    };
    if is_forged || (starts_sync(change) && !was_compared(change)) {
        return None;
    }
    // Other edits take effect through a later sync.
    let reaches_objects = starts_sync(change) || change.operation == Operation::Delete;
    let objects = items(old, &["resources"]).iter().chain(last_hooks(change)).filter(|_| reaches_objects);
    // A definition takes its custom resources with it, in every namespace.
    let is_deleted = |object: &Value| change.operation == Operation::Delete || object["requiresPruning"] == true;
    if objects.clone().any(|object| object["kind"] == DEFINITION_KIND && is_deleted(object)) {
        return None;
    }
    let key = |object: &Value| if object["kind"] == "Namespace" { "name" } else { "namespace" };
    Some(objects.map(|object| text(object, &[key(object)])).collect())
}

/// Returns the hooks that the last sync ran, or tried to.
pub(crate) fn last_hooks(change: &Change) -> impl Iterator<Item = &Value> + Clone {
    items(&change.old, LAST_SYNCED).iter().filter(|object| !text(object, &["hookType"]).is_empty())
}

fn has_result(comparison: &Value) -> bool {
    matches!(text(comparison, &["status"]), "Synced" | "OutOfSync")
}

/// Whether the status lists the objects of exactly the revisions and sources that the sync applies.
pub(crate) fn was_compared(change: &Change) -> bool {
    let (compared, sync, spec) = (&change.old["status"]["sync"], &change.new["operation"]["sync"], &change.new["spec"]);
    has_result(compared)
        && is_pinned(sync, spec)
        && sync["manifests"].is_null()
        && revisions(compared) == revisions(sync)
        && one_or_many(&compared["comparedTo"], "source", "sources") == sources(sync, spec)
        && compared["comparedTo"]["destination"] == spec["destination"]
}

/// Whether the controller only restores the revision that it last synced, or one at which the Application was in sync.
fn is_self_heal(change: &Change, operation: &Value) -> bool {
    let last = items(&change.old, &["status", "history"]).last();
    (is_partial_heal(operation) && last.is_some_and(repeats(&operation["sync"], &change.new["spec"])))
        || uncompared_parts(change).is_some_and(|parts| parts.is_empty())
}

/// Only healing that counts its attempts is limited to the objects that have drifted.
fn is_partial_heal(operation: &Value) -> bool {
    operation["sync"]["autoHealAttemptsCount"].as_u64().is_some_and(|attempts| attempts > 0)
}

/// Whether an Application that was synced before had no difference from what this sync applies.
fn was_in_sync(change: &Change) -> bool {
    let compared = &change.old["status"]["sync"];
    !items(&change.old, &["status", "history"]).is_empty()
        && compared["status"] == "Synced"
        && was_compared(change)
        && compared["comparedTo"]["ignoreDifferences"] == change.new["spec"]["ignoreDifferences"]
}

/// A part of a commit that a sync applies, though it didn't count for the Application's being in sync.
pub(crate) enum Uncompared {
    /// The fields that the Application ignores. Whatever its options, a deleted object comes back with them.
    IgnoredFields,
    /// The fields that `argocd-cm` ignores, which no review shows, unless the sync keeps their live values.
    GloballyIgnoredFields,
    /// The removal of an object with the compare option `IgnoreExtraneous`.
    Pruning,
    Hooks,
}

/// Returns what a sync could apply without approval. `None` unless the Application was in sync at its revision. Keep
/// `RESTORES` in `configuration.rs` the same.
pub(crate) fn uncompared_parts(change: &Change) -> Option<Vec<Uncompared>> {
    if !change.has_tolerances || !was_in_sync(change) {
        return None;
    }
    let operation = &change.new["operation"];
    let respects = items(operation, &["sync", "syncOptions"]).contains(&"RespectIgnoreDifferences=true".into());
    let lists_hook = items(&change.old, &["status", "resources"]).iter().any(|one| one["hook"] == true);
    let has_hooks = lists_hook || last_hooks(change).next().is_some();
    let parts = [
        match items(&change.new, &["spec", "ignoreDifferences"]) {
            [] => (!respects).then_some(Uncompared::GloballyIgnoredFields),
            _ => Some(Uncompared::IgnoredFields),
        },
        (extraneous_objects(change).next().is_some() && operation["sync"]["prune"] == true)
            .then_some(Uncompared::Pruning),
        (has_hooks && !is_partial_heal(operation)).then_some(Uncompared::Hooks),
    ];
    Some(parts.into_iter().flatten().collect())
}

/// Returns the objects that are no longer in the source. Argo CD marks hooks that have run in the same way.
pub(crate) fn extraneous_objects(change: &Change) -> impl Iterator<Item = &Value> {
    let objects = items(&change.old, &["status", "resources"]).iter();
    objects.filter(|one| one["requiresPruning"] == true && one["hook"] != true)
}

/// Returns the objects that a sync deletes, as far as Argo CD has compared its revisions.
pub(crate) fn pruned_objects(change: &Change) -> Vec<&Value> {
    let sync = &change.new["operation"]["sync"];
    if sync["prune"] != true || !was_compared(change) {
        return Vec::new();
    }
    // A sync without a list covers all objects.
    let chosen = items(sync, &["resources"]);
    let is_same = |one: &Value, other: &Value| one["kind"] == other["kind"] && one["name"] == other["name"];
    let is_chosen = |object: &&Value| chosen.is_empty() || chosen.iter().any(|one| is_same(one, object));
    prunable_objects(change, false).filter(|object| object["requiresPruning"] == true).filter(is_chosen).collect()
}

/// Whether each source has a revision that can't move: a commit, an image's digest, or one version of a chart.
fn is_pinned(sync: &Value, spec: &Value) -> bool {
    let sources = sources(sync, spec);
    let is_fixed = |(source, revision): (&Value, &&str)| match text(source, &["chart"]) {
        "" => is_hash(revision.strip_prefix("sha256:").unwrap_or(revision)),
        _ => is_exact_version(revision),
    };
    let revisions = revisions(sync);
    // An operation with one revision leaves the other sources of the specification at their branches.
    let expected = sources.len().max(items(spec, &["sources"]).len());
    expected > 0 && [revisions.len(), sources.len()] == [expected; 2] && sources.iter().zip(&revisions).all(is_fixed)
}

pub(crate) fn is_hash(revision: &str) -> bool {
    matches!(revision.len(), 40 | 64) && revision.bytes().all(|digit| digit.is_ascii_hexdigit())
}

/// Whether the text is a version such as `1.2.3-rc.1`, and not a range such as `1.2.x`.
fn is_exact_version(text: &str) -> bool {
    let numbers = text.strip_prefix('v').unwrap_or(text).split(['-', '+']).next().unwrap_or_default();
    let is_plain = text.bytes().all(|letter| letter.is_ascii_alphanumeric() || b".-+".contains(&letter));
    is_plain && numbers.split('.').count() == 3 && numbers.split('.').all(|number| number.parse::<u64>().is_ok())
}

fn hide_local_manifests(application: &mut Value, key: &SecretKey) {
    let path = ["status", "operationState", "operation", "sync", "manifests"];
    for path in [&path[..], &path[2..]] {
        if let Some(manifests) = get_mut(application, path) {
            *manifests = key.hash("manifests", manifests.to_string().as_bytes());
        }
    }
}
