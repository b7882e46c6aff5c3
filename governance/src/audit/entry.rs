//! The hashed fields of an event, and their canonical encoding. An event's "content" is its subject and detail.

use super::hash::{Hash, salted_hash};
use super::key::SigningKey;
use super::seal::{Erasure, RetainedHash, Seal};
use super::timestamp_format;
use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, ClusterId, EnvironmentId, EventId, MemberId, OrganizationId, ProjectId};
use crate::ids::{RequestId, TokenId};
use crate::organization::resources::Target;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::Value;

/// An event as it's hashed into the chain. The JSON includes every field, with `null` for missing values.
// INVARIANT: the fields are in alphabetical order, as the canonical form requires.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SealedEntry {
    /// The member who acted, or `None` if Countersign itself did.
    pub actor: Option<MemberId>,
    /// Serialized with microsecond precision.
    #[serde(serialize_with = "timestamp_format::serialize")]
    pub at: Timestamp,
    /// Data specific to the event kind, or `null` if there is none.
    pub detail: Value,
    pub id: EventId,
    /// The stable key of the event kind, such as `request.opened`.
    pub kind: String,
    pub organization: OrganizationId,
    pub prominent: bool,
    pub request: Option<RequestId>,
    /// Starts at 1 in each organization and has no gaps.
    pub sequence: u64,
    pub session: Option<BreakGlassSessionId>,
    /// A human-readable description of the event's subject.
    pub subject: String,
    /// The affected resources.
    #[serde(serialize_with = "serialize_target")]
    pub target: Option<Target>,
    /// The API token that was used.
    pub token: Option<TokenId>,
    /// Determines the entry's format version, and how the digest covers its content.
    #[serde(skip)]
    pub seal: Seal,
}

impl SealedEntry {
    /// Returns the entry in RFC 8785 canonical form. Version 1 of the entry format hashes these bytes.
    pub fn canonical(&self) -> Vec<u8> {
        to_canonical_json(self, self.sequence <= MAX_SAFE_INTEGER && is_canonical(&self.detail))
    }

    /// Returns the digest that is linked into the chain.
    pub fn digest(&self) -> Hash {
        match self.seal {
            Seal::Plain => Hash::sha256(self.canonical()),
            Seal::Salted(salt) => self.digest_v2(salted_hash(salt, &self.canonical_content())),
            Seal::Erased(Erasure { left, .. }) => self.original_digest(left),
        }
    }

    /// Replaces the event's content and signs the replacement.
    ///
    /// A version 1 event also gets `new_id`. It has no salt, so only the secrecy of its old id prevents testing guessed
    /// content against the retained digest.
    #[must_use]
    pub fn erased(mut self, subject: String, detail: Value, new_id: EventId, key: &SigningKey) -> Self {
        let retained = match self.seal {
            Seal::Plain => RetainedHash::Digest(self.digest()),
            Seal::Salted(salt) => RetainedHash::Words(salted_hash(salt, &self.canonical_content())),
            Seal::Erased(Erasure { left: retained, .. }) => retained,
        };
        if self.seal == Seal::Plain {
            self.id = new_id;
        }
        self.subject = subject;
        self.detail = detail;
        self.sign_erasure(retained, key)
    }

    fn sign_erasure(mut self, retained: RetainedHash, key: &SigningKey) -> Self {
        let signature = key.sign(self.erasure_message(retained).as_bytes());
        self.seal = Seal::Erased(Erasure { left: retained, key: key.public().id(), signature });
        self
    }

    /// Returns the message signed for an erasure. It covers the original digest and the event after erasure.
    pub(super) fn erasure_message(&self, retained: RetainedHash) -> String {
        let Self { organization, sequence, .. } = self;
        let current_hash = Hash::sha256(match retained {
            RetainedHash::Digest(_) => self.canonical(),
            RetainedHash::Words(_) => self.export_json_v2(),
        });
        let digest = self.original_digest(retained);
        format!("countersign-audit-erasure-v1\n{organization}\n{sequence}\n{digest}\n{current_hash}\n")
    }

    /// Returns the event's JSON for an export, without the salt, erasure record and chain hash.
    pub(super) fn export_json(&self) -> Vec<u8> {
        match self.seal {
            Seal::Plain | Seal::Erased(Erasure { left: RetainedHash::Digest(_), .. }) => self.canonical(),
            Seal::Salted(_) | Seal::Erased(Erasure { left: RetainedHash::Words(_), .. }) => self.export_json_v2(),
        }
    }

    /// Returns the event's digest from before its content was erased.
    fn original_digest(&self, retained: RetainedHash) -> Hash {
        match retained {
            RetainedHash::Digest(digest) => digest,
            RetainedHash::Words(content_hash) => self.digest_v2(content_hash),
        }
    }

    /// Computes the version 2 digest from the metadata and the salted hash of the content.
    fn digest_v2(&self, content_hash: Hash) -> Hash {
        let mut bytes = self.canonical_metadata();
        bytes.pop();
        bytes.extend_from_slice(format!(",\"words\":\"{content_hash}\"}}").as_bytes());
        Hash::sha256(bytes)
    }

    /// Returns the version 2 metadata in canonical form.
    fn canonical_metadata(&self) -> Vec<u8> {
        let Self { actor, at, id, kind, organization, prominent, request, sequence, session, target, token, .. } = self;
        let metadata = EntryMetadata {
            actor: *actor,
            at: *at,
            id: *id,
            kind,
            organization: *organization,
            prominent: *prominent,
            request: *request,
            sequence: *sequence,
            session: *session,
            target: *target,
            token: *token,
            version: 2,
        };
        to_canonical_json(&metadata, *sequence <= MAX_SAFE_INTEGER)
    }

    /// Returns the subject and detail in canonical form.
    fn canonical_content(&self) -> Vec<u8> {
        to_canonical_json(&EntryContent { detail: &self.detail, subject: &self.subject }, is_canonical(&self.detail))
    }

    /// Returns version 2 JSON with the content after the metadata, so that an export line contains the exact hashed
    /// bytes of both.
    fn export_json_v2(&self) -> Vec<u8> {
        let mut bytes = self.canonical_metadata();
        let content = self.canonical_content();
        bytes.pop();
        bytes.push(b',');
        bytes.extend_from_slice(content.strip_prefix(b"{").unwrap_or_default());
        bytes
    }
}

/// The fields that version 2 hashes in addition to the content.
// INVARIANT: the fields are in alphabetical order, and sort before `words`, the JSON key of the content's salted hash.
#[derive(Serialize)]
struct EntryMetadata<'a> {
    actor: Option<MemberId>,
    #[serde(serialize_with = "timestamp_format::serialize")]
    at: Timestamp,
    id: EventId,
    kind: &'a str,
    organization: OrganizationId,
    prominent: bool,
    request: Option<RequestId>,
    sequence: u64,
    session: Option<BreakGlassSessionId>,
    #[serde(serialize_with = "serialize_target")]
    target: Option<Target>,
    token: Option<TokenId>,
    version: u8,
}

/// The erasable part of an event.
#[derive(Serialize)]
struct EntryContent<'a> {
    detail: &'a Value,
    subject: &'a str,
}

/// Serializes a value in canonical form. Skips the canonicalizer if `is_already_canonical` is true.
fn to_canonical_json(value: &impl Serialize, is_already_canonical: bool) -> Vec<u8> {
    let bytes = if is_already_canonical { serde_json::to_vec(value) } else { serde_json_canonicalizer::to_vec(value) };
    // Serialization fails only for values that JSON can't represent, and an entry has none.
    bytes.unwrap_or_default()
}

/// The largest integer up to which an `f64` distinguishes all integers: 2^53 - 1.
pub const MAX_SAFE_INTEGER: u64 = (1 << 53) - 1;

/// Whether plain serialization already yields the canonical form: keys are sorted ASCII, and numbers are safe integers.
/// Nearly all events qualify, and plain serialization is much faster.
fn is_canonical(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(_) | Value::String(_) => true,
        Value::Number(number) => number.as_i64().is_some_and(|number| number.unsigned_abs() <= MAX_SAFE_INTEGER),
        Value::Array(items) => items.iter().all(is_canonical),
        Value::Object(members) => {
            members.keys().all(|name| name.is_ascii())
                && members.keys().is_sorted()
                && members.values().all(is_canonical)
        }
    }
}

/// A target that serializes all its fields, in alphabetical order.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CanonicalTarget {
    cluster: Option<ClusterId>,
    environment: Option<EnvironmentId>,
    project: Option<ProjectId>,
}

impl From<CanonicalTarget> for Target {
    fn from(target: CanonicalTarget) -> Self {
        Self { project: target.project, environment: target.environment, cluster: target.cluster }
    }
}

fn serialize_target<S: Serializer>(target: &Option<Target>, serializer: S) -> Result<S::Ok, S::Error> {
    let to_canonical = |target: Target| CanonicalTarget {
        cluster: target.cluster,
        environment: target.environment,
        project: target.project,
    };
    target.map(to_canonical).serialize(serializer)
}
