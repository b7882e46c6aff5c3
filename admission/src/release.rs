//! A Helm release, and the releases that were deployed before it.

use crate::manifest::Manifest;
use governance::Digest;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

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
}

/// Returns the new values of a change that marks a release as superseded.
pub(crate) fn superseded() -> Value {
    json!({ "release": { "status": "superseded" } })
}
