//! The hashed fields of an event, and their canonical encoding. An event's "content" is its subject and detail.

use super::hash::{Hash, salted};
use super::instant;
use super::key::SigningKey;
use super::seal::{Erasure, Left, Seal};
use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, ClusterId, EnvironmentId, EventId, MemberId, OrganizationId, ProjectId};
use crate::ids::{RequestId, TokenId};
use crate::resources::Target;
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
    #[serde(serialize_with = "instant::serialize")]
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
    #[serde(serialize_with = "whole")]
    pub target: Option<Target>,
    /// The API token that was used.
    pub token: Option<TokenId>,
    /// Determines the entry's format version, and how the digest covers its content.
    #[serde(skip)]
    pub seal: Seal,
}

impl SealedEntry {
    /// Returns the entry in RFC 8785 canonical form. Version 1 hashes these bytes.
    pub fn canonical(&self) -> Vec<u8> {
        written(self, self.sequence <= EXACT && plain(&self.detail))
    }

    /// Returns the digest that is linked into the chain.
    pub fn digest(&self) -> Hash {
        match self.seal {
            Seal::Plain => Hash::of(self.canonical()),
            Seal::Salted(salt) => self.bound(salted(salt, &self.words())),
            Seal::Erased(Erasure { left, .. }) => self.recorded(left),
        }
    }

    /// Replaces the event's content and signs the replacement.
    ///
    /// A version 1 event also gets `new_id`. It has no salt, so only the secrecy of its old id prevents testing guessed
    /// content against the retained digest.
    #[must_use]
    pub fn erased(mut self, subject: String, detail: Value, new_id: EventId, key: &SigningKey) -> Self {
        let left = match self.seal {
            Seal::Plain => Left::Digest(self.digest()),
            Seal::Salted(salt) => Left::Words(salted(salt, &self.words())),
            Seal::Erased(Erasure { left, .. }) => left,
        };
        if self.seal == Seal::Plain {
            self.id = new_id;
        }
        (self.subject, self.detail) = (subject, detail);
        self.signed(left, key)
    }

    fn signed(mut self, left: Left, key: &SigningKey) -> Self {
        let signature = key.sign(self.statement(left).as_bytes());
        self.seal = Seal::Erased(Erasure { left, key: key.public().id(), signature });
        self
    }

    /// Returns the message signed for an erasure. It covers the original digest and the event after erasure.
    pub(super) fn statement(&self, left: Left) -> String {
        let Self { organization, sequence, .. } = self;
        let shown = Hash::of(match left {
            Left::Digest(_) => self.canonical(),
            Left::Words(_) => self.apart(),
        });
        let digest = self.recorded(left);
        format!("countersign-audit-erasure-v1\n{organization}\n{sequence}\n{digest}\n{shown}\n")
    }

    /// Returns the event's JSON for an export, without the salt, erasure record and chain hash.
    pub(super) fn shown(&self) -> Vec<u8> {
        match self.seal {
            Seal::Plain | Seal::Erased(Erasure { left: Left::Digest(_), .. }) => self.canonical(),
            Seal::Salted(_) | Seal::Erased(Erasure { left: Left::Words(_), .. }) => self.apart(),
        }
    }

    /// Returns the event's digest from before its content was erased.
    fn recorded(&self, left: Left) -> Hash {
        match left {
            Left::Digest(digest) => digest,
            Left::Words(words) => self.bound(words),
        }
    }

    /// Computes the version 2 digest from the metadata and the salted hash of the content.
    fn bound(&self, words: Hash) -> Hash {
        let mut bytes = self.outline();
        bytes.pop();
        bytes.extend_from_slice(format!(",\"words\":\"{words}\"}}").as_bytes());
        Hash::of(bytes)
    }

    /// Returns the version 2 metadata in canonical form.
    fn outline(&self) -> Vec<u8> {
        let Self { actor, at, id, kind, organization, prominent, request, sequence, session, target, token, .. } = self;
        let outline = Outline {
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
        written(&outline, *sequence <= EXACT)
    }

    /// Returns the subject and detail in canonical form.
    fn words(&self) -> Vec<u8> {
        written(&Words { detail: &self.detail, subject: &self.subject }, plain(&self.detail))
    }

    /// Returns version 2 JSON with the content after the metadata, so that an export line contains the exact hashed
    /// bytes of both.
    fn apart(&self) -> Vec<u8> {
        let (mut bytes, words) = (self.outline(), self.words());
        bytes.pop();
        bytes.push(b',');
        bytes.extend_from_slice(words.strip_prefix(b"{").unwrap_or_default());
        bytes
    }
}

/// The fields that version 2 hashes in addition to the content.
// INVARIANT: the fields are in alphabetical order, and all of them sort before `words`.
#[derive(Serialize)]
struct Outline<'a> {
    actor: Option<MemberId>,
    #[serde(serialize_with = "instant::serialize")]
    at: Timestamp,
    id: EventId,
    kind: &'a str,
    organization: OrganizationId,
    prominent: bool,
    request: Option<RequestId>,
    sequence: u64,
    session: Option<BreakGlassSessionId>,
    #[serde(serialize_with = "whole")]
    target: Option<Target>,
    token: Option<TokenId>,
    version: u8,
}

/// The erasable part of an event.
#[derive(Serialize)]
struct Words<'a> {
    detail: &'a Value,
    subject: &'a str,
}

/// Serializes a value in canonical form. Skips the canonicalizer if `is_already_canonical` is true.
fn written(value: &impl Serialize, plain: bool) -> Vec<u8> {
    let bytes = if plain { serde_json::to_vec(value) } else { serde_json_canonicalizer::to_vec(value) };
    // Serialization fails only for values that JSON can't represent, and an entry has none.
    bytes.unwrap_or_default()
}

/// The largest integer up to which an `f64` distinguishes all integers: 2^53 - 1.
pub const EXACT: u64 = (1 << 53) - 1;

/// Whether plain serialization already yields the canonical form: keys are sorted ASCII, and numbers are safe integers.
/// Nearly all events qualify, and plain serialization is much faster.
fn plain(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(_) | Value::String(_) => true,
        Value::Number(number) => number.as_i64().is_some_and(|number| number.unsigned_abs() <= EXACT),
        Value::Array(items) => items.iter().all(plain),
        Value::Object(members) => {
            members.keys().all(|name| name.is_ascii()) && members.keys().is_sorted() && members.values().all(plain)
        }
    }
}

/// A target that serializes all its fields, in alphabetical order.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WholeTarget {
    cluster: Option<ClusterId>,
    environment: Option<EnvironmentId>,
    project: Option<ProjectId>,
}

impl From<WholeTarget> for Target {
    fn from(target: WholeTarget) -> Self {
        Self { project: target.project, environment: target.environment, cluster: target.cluster }
    }
}

fn whole<S: Serializer>(target: &Option<Target>, serializer: S) -> Result<S::Ok, S::Error> {
    let whole = |target: Target| WholeTarget {
        cluster: target.cluster,
        environment: target.environment,
        project: target.project,
    };
    target.map(whole).serialize(serializer)
}
