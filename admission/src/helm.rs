//! Helm's release Secret. Its creation is the one change to ask about: it holds the whole manifest, and denying it
//! leaves no trace. Denying a later object would fail the release, and denying the Secret's updates would leave it stuck.

use crate::change::{Change, Classified, Obstacle, Tool};
use crate::classify::describe_new_object;
use crate::json::text;
use crate::manifest::{Coverage, Manifest};
use crate::review::{Operation, Review};
use crate::secrets::SecretKey;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use governance::{Action, Digest};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::Read;

pub(crate) const RELEASE_PREFIX: &str = "sh.helm.release.v1.";

/// A Secret holds at most 1 MiB, and a release with its chart compresses about ten times.
const MAX_RELEASE_BYTES: u64 = 32 << 20;

/// A release as approvers see it: without its chart and values, and with the values of its Secrets hidden.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Release {
    pub name: String,
    pub namespace: String,
    pub revision: u64,
    pub objects: Manifest,
    pub hooks: Manifest,
    pub is_uninstall: bool,
}

/// The number of earlier releases that a rollback can return to. Helm keeps ten by default.
const MAX_EARLIER_RELEASES: usize = 50;

/// The releases of one name that were deployed under a permit. A review holds only the new release.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ReleaseHistory {
    last: Option<Release>,
    /// The digests of the deployed manifests, newest first.
    deployed: Vec<Digest>,
}

impl ReleaseHistory {
    pub fn record(&mut self, release: Release) {
        self.deployed.insert(0, release.content_digest());
        self.deployed.truncate(MAX_EARLIER_RELEASES);
        self.last = Some(release);
    }

    /// Returns the release that `next` replaces, unless one that failed or passed unasked came in between.
    pub(crate) fn replaced_by(&self, next: &Release) -> Option<&Release> {
        self.last.as_ref().filter(|last| last.revision.checked_add(1) == Some(next.revision))
    }

    pub(crate) fn has_deployed(&self, release: &Release) -> bool {
        self.deployed.contains(&release.content_digest())
    }
}

impl Release {
    fn content_digest(&self) -> Digest {
        let mut content = json!([self.objects, self.hooks]);
        content.sort_all_objects();
        Digest::compute(content.to_string())
    }

    /// Identifies the release across its revisions.
    pub fn key(&self) -> Digest {
        Digest::compute(json!([self.namespace, self.name]).to_string())
    }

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
        [&self.objects, &self.hooks].into_iter().find_map(|manifest| {
            match manifest.coverage(change, &self.namespace, free_paths) {
                Coverage::Differs(path) => Some(path),
                Coverage::Covered(_) | Coverage::Unlisted => None,
            }
        })
    }

    /// Returns the keys under which a change that the release covers is used up. A hook can run before and after the
    /// objects, so it has two. Deleting a hook isn't counted, and has none.
    pub fn usage_keys(&self, change: &Change) -> Vec<Digest> {
        let count = match self.hooks.lists(change, &self.namespace) {
            _ if self.deletes_hook(change) => 0,
            true => 2,
            false => 1,
        };
        let key = |run: u8| Digest::compute(json!([change.operation, change.object.key(), run]).to_string());
        (0..count).map(key).collect()
    }

    /// A hook can have the name of any object, so only one that is a hook itself can be deleted or replaced.
    fn is_stored_hook(&self, change: &Change) -> bool {
        !change.old["metadata"]["annotations"]["helm.sh/hook"].is_null() && self.hooks.lists(change, &self.namespace)
    }

    fn deletes_hook(&self, change: &Change) -> bool {
        change.operation == Operation::Delete && self.is_stored_hook(change)
    }

    /// Whether the change retires a Secret of this release: it marks one as superseded, or an uninstall deletes one.
    fn retires_record(&self, change: &Change) -> bool {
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
        if self.retires_record(change) {
            return true;
        }
        let owner = |key| text(&change.old, &["metadata", "annotations", key]);
        let is_owned = owner("meta.helm.sh/release-name") == self.name
            && owner("meta.helm.sh/release-namespace") == self.namespace;
        if change.operation != Operation::Delete {
            // Approvers see an object of another owner as added, although it would be replaced.
            let is_new = change.operation == Operation::Create;
            let covers = |manifest: &Manifest| manifest.covers(change, &self.namespace, free_paths);
            return ((is_new || self.is_stored_hook(change)) && covers(&self.hooks))
                || ((is_new || is_owned) && !self.is_uninstall && covers(&self.objects));
        }
        let is_listed = self.objects.lists(change, &self.namespace);
        // Helm leaves these alone. ReplicaSets inherit the annotations of their Deployment.
        let is_kept =
            owner("helm.sh/resource-policy") == "keep" || !change.old["metadata"]["ownerReferences"].is_null();
        // An upgrade deletes only the objects that it drops.
        let is_removed = is_owned && is_listed == self.is_uninstall;
        self.is_stored_hook(change) || (is_removed && !is_kept)
    }
}

/// Returns `None` unless the review is one that Helm causes. Others are treated like those of any Secret.
pub(crate) fn classify(review: &Review, change: &Change, key: &SecretKey) -> Option<Classified> {
    if !change.is("", "secrets") || !change.object.name.starts_with(RELEASE_PREFIX) {
        return None;
    }
    let read = |secret| read_release(secret, key);
    match review.operation {
        Operation::Create => {
            let Some((release, status)) = read(&review.object) else {
                let change = describe_new_object(review, change.clone());
                return Some(Change { obstacle: Some(Obstacle::UnreadableRelease), ..change }.finish());
            };
            let action = if status == "pending-rollback" { Action::ClusterRollback } else { Action::ManifestApply };
            Some(ask_about(change, release, action))
        }
        Operation::Update => {
            let ((old, old_status), (new, status)) = (read(&review.old_object)?, read(&review.object)?);
            let finished = |succeeded| Classified::Finished { object: change.object.clone(), succeeded };
            let is_pending = old_status.starts_with("pending-");
            match status.as_str() {
                _ if old != new => None,
                _ if status == old_status => Some(Classified::Exempt),
                // Anyone can delete a superseded release, so only the release that replaces it can mark it.
                "superseded" => {
                    let before = json!({ "release": { "status": old_status } });
                    Some(Change { before, after: superseded(), ..change.clone() }.with_action(Action::ManifestApply))
                }
                "uninstalling" => {
                    Some(ask_about(change, Release { is_uninstall: true, ..new }, Action::ResourceDelete))
                }
                "deployed" | "failed" if is_pending => Some(finished(status == "deployed")),
                "uninstalled" if old_status == "uninstalling" => Some(finished(true)),
                _ => None,
            }
        }
        // Helm trims its history before it creates the new revision.
        Operation::Delete => match read(&review.old_object)?.1.as_str() {
            "superseded" | "failed" | "uninstalled" => Some(Classified::Exempt),
            "uninstalling" => Some(Classified::Finished { object: change.object.clone(), succeeded: true }),
            _ => None,
        },
        Operation::Connect => None,
    }
}

fn superseded() -> Value {
    json!({ "release": { "status": "superseded" } })
}

fn ask_about(change: &Change, release: Release, action: Action) -> Classified {
    let after = json!({ "action": action, "release": release });
    Change { after, tool: Some(Tool::Helm(release)), ..change.clone() }.with_action(action)
}

/// Returns a Secret's release and its status.
fn read_release(secret: &Value, key: &SecretKey) -> Option<(Release, String)> {
    #[derive(Deserialize)]
    struct Stored {
        name: String,
        namespace: String,
        info: Info,
        #[serde(default)]
        manifest: String,
        hooks: Option<Vec<Hook>>,
    }
    #[derive(Deserialize)]
    struct Info {
        status: String,
    }
    #[derive(Deserialize)]
    struct Hook {
        manifest: String,
        #[serde(default)]
        events: Vec<String>,
    }
    // Further entries would pass unseen.
    secret["data"].as_object().filter(|data| data.len() == 1 && secret["type"] == "helm.sh/release.v1")?;
    // With an owner that doesn't exist, the garbage collector would delete the release.
    if !secret["metadata"]["ownerReferences"].is_null() {
        return None;
    }
    let compressed = STANDARD.decode(STANDARD.decode(text(secret, &["data", "release"])).ok()?).ok()?;
    let mut bytes = Vec::new();
    GzDecoder::new(compressed.as_slice()).take(MAX_RELEASE_BYTES).read_to_end(&mut bytes).ok()?;
    let Stored { name, namespace, info, manifest, hooks } = serde_json::from_slice(&bytes).ok()?;
    // Otherwise someone could store a release in their own namespace that speaks for another's objects.
    let revision = text(secret, &["metadata", "name"]).strip_prefix(&format!("{RELEASE_PREFIX}{name}.v"))?;
    let revision = revision.parse::<u64>().ok().filter(|_| secret["metadata"]["namespace"] == namespace)?;
    // Only `helm test` runs a test, and many charts give theirs random names.
    let hooks = hooks.into_iter().flatten().filter(|hook| hook.events.iter().any(|event| event != "test"));
    // Helm trims a hook's last line break, and the API server's reader adds it again.
    let hooks: Vec<String> = hooks.map(|hook| format!("{}\n", hook.manifest.trim_end_matches('\n'))).collect();
    let (objects, hooks) = (Manifest::parse(&manifest, key).ok()?, Manifest::parse(&hooks.join("---\n"), key).ok()?);
    Some((Release { name, namespace, revision, objects, hooks, is_uninstall: false }, info.status))
}
