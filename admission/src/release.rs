//! A Helm release, and the releases that were deployed before it.

use crate::json::{MASK, digest, mask, text};
use crate::manifest::{Difference, Manifest};
use governance::payloads::danger::Assessment;
use governance::{Action, Digest};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// A release as approvers see it: without its chart and values, and with the values of its Secrets hidden.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Release {
    pub name: String,
    pub namespace: String,
    pub revision: u64,
    pub objects: Manifest,
    pub hooks: Manifest,
    pub is_uninstall: bool,
    /// The names of the new Secrets, whose values can differ between tries.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) generated: BTreeSet<String>,
    /// The objects whose later changes the release undoes, by position, as those changes left them. Null if deleted.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) undone: BTreeMap<usize, Value>,
    /// The objects that approvers saw it delete. It can delete no others.
    #[serde(default, skip_serializing_if = "Manifest::is_empty")]
    pub(crate) dropped: Manifest,
    /// The positions of the workloads whose number of replicas it removes.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) unscaled: BTreeSet<usize>,
    /// Set if the payload of a pipeline covers the release. That request has an action and dangers of its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub terms: Option<Terms>,
    /// Whether the release takes back one that failed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_way_back: bool,
}

/// The actions and dangers for which a release was let through.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Terms {
    pub actions: Vec<Action>,
    pub assessment: Assessment,
}

/// The number of earlier releases that a rollback can return to. Helm keeps ten by default.
const MAX_EARLIER_RELEASES: usize = 50;

/// The releases of one name that were deployed under a permit or in test mode. A review holds only the new release.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ReleaseHistory {
    last: Option<Release>,
    /// The digests of the deployed manifests, newest first.
    deployed: Vec<Digest>,
    /// The newest revision, if all since `last` have failed. Helm still compares the next one with `last`.
    #[serde(default)]
    failed_revision: Option<u64>,
    /// The objects that this failed revision adds to `last`.
    #[serde(default, skip_serializing_if = "Manifest::is_empty")]
    left: Manifest,
}

impl ReleaseHistory {
    pub fn record(&mut self, release: Release) {
        if release.is_unknown_way_back() {
            return;
        }
        let Release { name, namespace, revision, objects, hooks, .. } = release;
        let release = Release { name, namespace, revision, objects, hooks, ..Release::default() };
        self.deployed.insert(0, release.content_digest());
        self.deployed.truncate(MAX_EARLIER_RELEASES);
        (self.last, self.failed_revision, self.left) = (Some(release), None, Manifest::default());
    }

    pub fn record_failure(&mut self, release: &Release) {
        if let Some(last) = self.replaced_by(release).filter(|_| !release.is_uninstall) {
            self.left = release.objects.dropped_by(&last.objects);
            self.failed_revision = Some(release.revision);
        }
    }

    pub(crate) const fn left_by_failure(&self) -> &Manifest {
        &self.left
    }

    pub(crate) const fn has_failed_since(&self) -> bool {
        self.failed_revision.is_some()
    }

    /// Returns the release that `next` replaces, unless one that passed unasked came in between.
    pub(crate) fn replaced_by(&self, next: &Release) -> Option<&Release> {
        self.last
            .as_ref()
            .filter(|last| self.failed_revision.unwrap_or(last.revision).checked_add(1) == Some(next.revision))
    }

    pub(crate) fn has_deployed(&self, release: &Release) -> bool {
        self.deployed.contains(&release.content_digest())
    }
}

impl Release {
    fn content_digest(&self) -> Digest {
        digest(json!([self.objects, self.hooks]))
    }

    pub(crate) fn is_unknown_way_back(&self) -> bool {
        self.is_way_back && self.objects.objects().is_empty()
    }

    /// Finds the Secrets that the replaced release lacks. If that is unknown, none is taken for new.
    pub(crate) fn find_generated(&self, history: &ReleaseHistory) -> BTreeSet<String> {
        let secrets = |release: &Self| -> BTreeSet<String> {
            let all = release.all_objects().filter(|object| object["kind"] == "Secret");
            all.map(|secret| text(secret, &["metadata", "name"]).to_owned()).collect()
        };
        match history.replaced_by(self) {
            _ if self.is_uninstall => BTreeSet::new(),
            Some(current) => &secrets(self) - &secrets(current),
            None if self.revision == 1 => secrets(self),
            None => BTreeSet::new(),
        }
    }

    /// Returns the release as its digest covers it.
    pub(crate) fn masked(&self) -> Self {
        let mut masked = self.clone();
        let all = masked.objects.objects_mut().iter_mut().chain(masked.hooks.objects_mut());
        for object in all.filter(|_| !self.generated.is_empty()) {
            let is_generated =
                object["kind"] == "Secret" && self.generated.contains(text(object, &["metadata", "name"]));
            match object.get_mut("data").and_then(Value::as_object_mut).filter(|_| is_generated) {
                Some(values) => values.values_mut().for_each(|value| *value = MASK.into()),
                None => mask_derived(object),
            }
        }
        masked
    }

    /// Returns where another try of this revision differs.
    pub fn difference_from(&self, other: &Self) -> Option<Difference> {
        if (self.key(), self.revision, self.is_uninstall) != (other.key(), other.revision, other.is_uninstall) {
            return None;
        }
        let (one, other) = (self.masked(), other.masked());
        let changed_since = || {
            let (position, _) = other.undone.iter().find(|(at, object)| one.undone.get(at) != Some(object))?;
            Some(Difference::new(other.objects.objects().get(*position)?, None))
        };
        one.objects
            .first_difference(&other.objects)
            .or_else(|| one.hooks.first_difference(&other.hooks))
            .or_else(changed_since)
    }

    /// Returns the release that `next` can run as, if it takes back this failed one: the rollback that follows, or the
    /// uninstall of a first revision. If the replaced release is unknown, the rollback covers no object.
    pub fn way_back(&self, next: &Self, is_rollback: bool, history: &ReleaseHistory) -> Option<Self> {
        if self.is_way_back || self.is_uninstall || self.key() != next.key() {
            return None;
        }
        let back = Self { is_way_back: true, terms: self.terms.clone(), ..next.clone() };
        if next.is_uninstall {
            let is_same = [self.revision, next.revision] == [1, 1] && self.content_digest() == next.content_digest();
            return is_same.then_some(back);
        }
        let follows = is_rollback && self.revision > 1 && self.revision.checked_add(1) == Some(next.revision);
        match history.replaced_by(next).filter(|_| follows) {
            Some(last) if last.content_digest() == next.content_digest() => Some(back),
            // After several failures, Helm can go back to one of those.
            Some(last) if last.revision.checked_add(1) == Some(self.revision) => None,
            _ => follows.then(|| Self { objects: Manifest::default(), hooks: Manifest::default(), ..back }),
        }
    }

    /// Returns the Kubernetes users that the hooks' pods run as, if the release brings these accounts itself.
    pub fn hook_users(&self) -> BTreeSet<String> {
        let user = |object: &Value, name: &str| format!("system:serviceaccount:{}:{name}", self.namespace_of(object));
        let accounts = self.all_objects().filter(|object| object["kind"] == "ServiceAccount");
        let own: BTreeSet<String> =
            accounts.map(|account| user(account, text(account, &["metadata", "name"]))).collect();
        let paths: [&[&str]; 2] =
            [&["spec", "serviceAccountName"], &["spec", "template", "spec", "serviceAccountName"]];
        let used = self.hooks.objects().iter().flat_map(|hook| paths.map(|path| user(hook, text(hook, path))));
        used.filter(|user| own.contains(user) && !user.ends_with(":default")).collect()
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

/// Masks the checksums and certificates that charts derive from their Secrets.
fn mask_derived(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(mask_derived),
        Value::Object(fields) => fields.iter_mut().for_each(|(key, child)| match (key.as_str(), child) {
            ("clientConfig", child) => mask(child.get_mut("caBundle")),
            ("annotations", Value::Object(annotations)) => {
                let is_checksum = |text: &str| text.len() >= 32 && text.bytes().all(|digit| digit.is_ascii_hexdigit());
                let named = annotations.iter_mut().filter(|(key, _)| key.contains("checksum"));
                named.for_each(|(_, value)| mask(Some(value).filter(|value| value.as_str().is_some_and(is_checksum))));
            }
            (_, child) => mask_derived(child),
        }),
        _ => {}
    }
}
