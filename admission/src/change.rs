//! What a review would do to a cluster.

use crate::json::digest;
use crate::release::Release;
use crate::review::{Operation, Review};
use governance::{Action, Digest};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq)]
pub enum Classified {
    /// Passes unasked, like an event, a lease or an update that changes nothing.
    Exempt,
    /// Passes unasked, and reports the end of a Helm release or an Argo CD sync, whose object this is.
    Finished {
        object: ObjectRef,
        succeeded: bool,
        release: Option<Box<Release>>,
    },
    Change(Box<Change>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ObjectRef {
    pub group: String,
    pub resource: String,
    pub subresource: String,
    /// Empty for an object of the whole cluster. A namespace is in itself.
    pub namespace: String,
    /// Ends with `*` in place of a random suffix.
    pub name: String,
    /// Tells the object from a later one of the same name. Empty if the review has no stored object.
    pub uid: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// The change must satisfy the policies of each action. Never empty.
    pub actions: BTreeSet<Action>,
    pub operation: Operation,
    pub object: ObjectRef,
    pub kind: String,
    /// The old values that the digest covers, or null. Approvers see only this and `after`.
    pub before: Value,
    /// The new values or the options that the digest covers.
    pub after: Value,
    pub reuse: Reuse,
    /// Whether the API server stores and runs nothing.
    pub is_dry_run: bool,
    /// Why no approval can cover the change. It still passes if nothing protects it.
    pub obstacle: Option<Obstacle>,
    pub tool: Option<Tool>,
    /// Whether the gate's tolerances apply to the change.
    pub(crate) has_tolerances: bool,
    pub(crate) has_release_tolerances: bool,
    pub(crate) has_sync_tolerances: bool,
    /// The whole cleaned objects with their generated values, for comparing with a manifest.
    pub(crate) old: Value,
    pub(crate) new: Value,
    /// The `uid` that a new object gets. It differs between tries.
    pub(crate) new_uid: String,
}

/// How often an approved change can pass. One command can send several reviews.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reuse {
    /// Each call has its own effect: a token, a generated name or a connection.
    Once,
    /// The API server repeats it after a conflict. A second write would find other old values, or fail.
    Briefly,
    /// `kubectl drain` repeats an eviction for as long as a disruption budget refuses it.
    WhilePermitted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The API server returns a working token, although the request is a dry run.
    TokenDryRun,
    /// A sync names no revision or a branch, or moves to a newer one on a retry.
    UnpinnedRevision,
    /// A sync brings its own manifests (`argocd app sync --local`), which can hold Secrets.
    LocalManifests,
    /// A Helm release is too large, isn't valid, or doesn't belong to its Secret.
    UnreadableRelease,
    /// A sync goes to a cluster that Countersign doesn't know, so its policies can't be found.
    UnknownDestination,
    /// The objects need more memory than the server has.
    TooLarge,
    /// Other work held the memory that the objects need.
    Busy,
}

impl Obstacle {
    /// Whether break-glass lets the change pass. The others have no effect or no target that it could record.
    pub const fn yields_to_break_glass(self) -> bool {
        !matches!(self, Self::TokenDryRun | Self::UnknownDestination) && !self.is_unread()
    }

    /// Whether the change's objects weren't read.
    pub(crate) const fn is_unread(self) -> bool {
        matches!(self, Self::TooLarge | Self::Busy)
    }

    /// Says why the change is denied, and what to do.
    pub const fn message(self) -> &'static str {
        match self {
            Self::TokenDryRun => t!(obstacles.token_dry_run),
            Self::UnpinnedRevision => t!(obstacles.unpinned_revision),
            Self::LocalManifests => t!(obstacles.local_manifests),
            Self::UnreadableRelease => t!(obstacles.unreadable_release),
            Self::UnknownDestination => t!(obstacles.unknown_destination),
            Self::TooLarge => t!(obstacles.too_large),
            Self::Busy => t!(obstacles.busy),
        }
    }
}

impl ObjectRef {
    /// Identifies the object across the calls of one command, during which it can be created.
    pub fn key(&self) -> Digest {
        object_key(&self.group, &self.resource, &self.namespace, &self.name)
    }
}

pub(crate) fn object_key(group: &str, resource: &str, namespace: &str, name: &str) -> Digest {
    Digest::compute(json!([group, resource, namespace, name]).to_string())
}

/// A tool whose one change leads to further calls.
#[derive(Clone, Debug, PartialEq)]
pub enum Tool {
    Helm(Release),
    ArgoCd(Sync),
    /// Argo CD writes a hook of this Application, which is named as `name` or `namespace_name`.
    SyncHook {
        application: String,
    },
    /// The controller writes a hook for an Application's deletion. No sync covers it, so it needs its own approval.
    DeletionHook,
    /// `kubectl debug` attaches to this container next.
    Debug {
        pod: String,
        container: String,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sync {
    /// The person who started it in Argo CD. `None` unless Argo CD's server names one.
    pub started_by: Option<String>,
    /// A digest of the revisions and sources that it applies.
    pub revision: Option<Digest>,
    /// Whether Argo CD has listed the objects of these revisions.
    pub was_compared: bool,
    pub is_automatic: bool,
    /// Whether it's the first try of an automatic sync, which the controller sends before it stores that list.
    pub is_premature: bool,
}

impl Change {
    /// Starts a change without actions. `old` and `new` are the cleaned objects.
    pub(crate) fn start(review: &Review, old: Value, new: Value) -> Self {
        let stored = |field| review.old_object["metadata"][field].as_str().unwrap_or_default().to_owned();
        let object = ObjectRef {
            group: review.resource.group.clone(),
            resource: review.resource.resource.clone(),
            subresource: review.sub_resource.clone(),
            namespace: if review.namespace.is_empty() { stored("namespace") } else { review.namespace.clone() },
            name: if review.name.is_empty() { stored("name") } else { review.name.clone() },
            uid: stored("uid"),
        };
        Self {
            actions: BTreeSet::new(),
            operation: review.operation,
            object,
            kind: review.kind.kind.clone(),
            before: Value::Null,
            after: Value::Null,
            reuse: Reuse::Briefly,
            is_dry_run: review.dry_run,
            obstacle: None,
            tool: None,
            has_tolerances: false,
            has_release_tolerances: false,
            has_sync_tolerances: false,
            old,
            new,
            new_uid: review.object["metadata"]["uid"].as_str().unwrap_or_default().to_owned(),
        }
    }

    pub fn digest(&self) -> Digest {
        digest(json!([self.operation, self.object, self.before, self.after]))
    }

    /// Returns the key of the attach that `kubectl debug` sends after this change.
    pub fn follow_up(&self) -> Option<Digest> {
        let Some(Tool::Debug { pod, container }) = &self.tool else { return None };
        Some(attach_key(&self.object.namespace, pod, container))
    }

    /// Returns the keys under which a permit can list this change: its digest, and for an attach [`Self::follow_up`].
    pub fn keys(&self) -> Vec<Digest> {
        let ObjectRef { namespace, name, subresource, .. } = &self.object;
        let is_attach = self.is("", "pods") && subresource == "attach";
        let container = self.after["container"].as_str().filter(|_| is_attach);
        [self.digest()].into_iter().chain(container.map(|container| attach_key(namespace, name, container))).collect()
    }

    pub fn is_application(&self) -> bool {
        self.is("argoproj.io", "applications")
    }

    pub(crate) fn is(&self, group: &str, resource: &str) -> bool {
        self.object.group == group && self.object.resource == resource
    }

    /// Adds `action`, and finishes the change.
    pub(crate) fn with_action(mut self, action: Action) -> Classified {
        self.actions.insert(action);
        self.finish()
    }

    pub(crate) fn finish(self) -> Classified {
        if self.actions.is_empty() { Classified::Exempt } else { Classified::Change(Box::new(self)) }
    }
}

fn attach_key(namespace: &str, pod: &str, container: &str) -> Digest {
    Digest::compute(json!(["attach", namespace, pod, container]).to_string())
}
