//! Helm's release Secret. Its creation is the one change to ask about: it holds the whole manifest, and denying it
//! leaves no trace. Denying a later object would fail the release, and denying the Secret's updates would leave it stuck.

use crate::change::{Change, Classified, Obstacle, Tool};
use crate::classify::describe_new_object;
use crate::json::text;
use crate::manifest::Manifest;
use crate::review::{Operation, Review};
use crate::secrets::SecretKey;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use governance::Action;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::io::Read;

pub(crate) const RELEASE_PREFIX: &str = "sh.helm.release.v1.";

/// A Secret holds at most 1 MiB, and a release with its chart compresses about ten times.
const MAX_RELEASE_BYTES: u64 = 32 << 20;

/// A release as approvers see it: without its chart and values, and with the values of its Secrets hidden.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Release {
    pub name: String,
    pub namespace: String,
    pub objects: Manifest,
    pub hooks: Manifest,
    pub is_uninstall: bool,
}

impl Release {
    /// Returns whether Helm makes this change to carry out the release. See [`Manifest::covers`] for `free_paths`.
    pub fn covers(&self, change: &Change, free_paths: &[String]) -> bool {
        if change.operation != Operation::Delete {
            let covers = |manifest: &Manifest| manifest.covers(change, &self.namespace, free_paths);
            return covers(&self.hooks) || (!self.is_uninstall && covers(&self.objects));
        }
        let owner = |key| text(&change.old, &["metadata", "annotations", key]);
        let is_owned = owner("meta.helm.sh/release-name") == self.name
            && owner("meta.helm.sh/release-namespace") == self.namespace;
        let is_listed = self.objects.lists(change, &self.namespace);
        // Helm leaves these alone. ReplicaSets inherit the annotations of their Deployment.
        let is_kept =
            owner("helm.sh/resource-policy") == "keep" || !change.old["metadata"]["ownerReferences"].is_null();
        // An upgrade deletes only the objects that it drops.
        let is_removed = if self.is_uninstall { is_listed } else { is_owned && !is_listed };
        self.hooks.lists(change, &self.namespace) || (is_removed && !is_kept)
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
                "superseded" => Some(Classified::Exempt),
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
    revision.parse::<u64>().ok().filter(|_| secret["metadata"]["namespace"] == namespace)?;
    // Helm trims a hook's last line break, and the API server's reader adds it again.
    let hooks: Vec<String> =
        hooks.into_iter().flatten().map(|hook| format!("{}\n", hook.manifest.trim_end_matches('\n'))).collect();
    let (objects, hooks) = (Manifest::parse(&manifest, key).ok()?, Manifest::parse(&hooks.join("---\n"), key).ok()?);
    Some((Release { name, namespace, objects, hooks, is_uninstall: false }, info.status))
}
