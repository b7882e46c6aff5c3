//! What is hashed of one event, and in which bytes.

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

/// One event as the chain sees it. Every member stands in the JSON, `null` where there is nothing.
// INVARIANT: the fields stand in the order of their names, which is that of the canonical form.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SealedEntry {
    /// Who did it; absent where Countersign itself acted.
    pub actor: Option<MemberId>,
    /// To the microsecond; what is finer is left away.
    #[serde(serialize_with = "instant::serialize")]
    pub at: Timestamp,
    /// The kind's detail; `null` where the kind has none.
    pub detail: Value,
    pub id: EventId,
    /// The kind's stable key: `request.opened`.
    pub kind: String,
    pub organization: OrganizationId,
    pub prominent: bool,
    pub request: Option<RequestId>,
    /// Counts from 1 in each organization, without a gap.
    pub sequence: u64,
    pub session: Option<BreakGlassSessionId>,
    /// What it is about, in words.
    pub subject: String,
    /// The resources concerned.
    #[serde(serialize_with = "whole")]
    pub target: Option<Target>,
    /// The API token that was used.
    pub token: Option<TokenId>,
    /// Its version, and how the digest covers the detail and the subject.
    #[serde(skip)]
    pub seal: Seal,
}

impl SealedEntry {
    /// The entry in RFC 8785 canonical form: what is hashed of version 1.
    pub fn canonical(&self) -> Vec<u8> {
        written(self, self.sequence <= EXACT && plain(&self.detail))
    }

    /// What the chain hashes of it.
    pub fn digest(&self) -> Hash {
        match self.seal {
            Seal::Plain => Hash::of(self.canonical()),
            Seal::Salted(salt) => self.bound(salted(salt, &self.words())),
            Seal::Erased(Erasure { left, .. }) => self.recorded(left),
        }
    }

    /// The same event with other words in place of the recorded ones, signed. Of version 1, it gets the new id, too: without
    /// a salt, only the id keeps others from comparing guessed words with the digest that is left.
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

    /// The bytes that are signed where words were erased: the digest that stays, and the event as it is shown now.
    pub(super) fn statement(&self, left: Left) -> String {
        let Self { organization, sequence, .. } = self;
        let shown = Hash::of(match left {
            Left::Digest(_) => self.canonical(),
            Left::Words(_) => self.apart(),
        });
        let digest = self.recorded(left);
        format!("countersign-audit-erasure-v1\n{organization}\n{sequence}\n{digest}\n{shown}\n")
    }

    /// The event as exports show it, without what proves it.
    pub(super) fn shown(&self) -> Vec<u8> {
        match self.seal {
            Seal::Plain | Seal::Erased(Erasure { left: Left::Digest(_), .. }) => self.canonical(),
            Seal::Salted(_) | Seal::Erased(Erasure { left: Left::Words(_), .. }) => self.apart(),
        }
    }

    /// The digest that an event had before its words were erased.
    fn recorded(&self, left: Left) -> Hash {
        match left {
            Left::Digest(digest) => digest,
            Left::Words(words) => self.bound(words),
        }
    }

    /// The digest of version 2: over everything but the words, and the hash of these.
    fn bound(&self, words: Hash) -> Hash {
        let mut bytes = self.outline();
        bytes.pop();
        bytes.extend_from_slice(format!(",\"words\":\"{words}\"}}").as_bytes());
        Hash::of(bytes)
    }

    /// Version 2 without its words, in canonical form.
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

    /// The words, in canonical form.
    fn words(&self) -> Vec<u8> {
        written(&Words { detail: &self.detail, subject: &self.subject }, plain(&self.detail))
    }

    /// Version 2 with its words behind everything else, so that the bytes of both are found in a line as they are hashed.
    fn apart(&self) -> Vec<u8> {
        let (mut bytes, words) = (self.outline(), self.words());
        bytes.pop();
        bytes.push(b',');
        bytes.extend_from_slice(words.strip_prefix(b"{").unwrap_or_default());
        bytes
    }
}

/// What version 2 hashes of an event besides its words.
// INVARIANT: the fields stand in the order of their names, and all of them before `words`.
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

/// The words of an event.
#[derive(Serialize)]
struct Words<'a> {
    detail: &'a Value,
    subject: &'a str,
}

/// A value in canonical form; `plain` where it already is as it's written.
fn written(value: &impl Serialize, plain: bool) -> Vec<u8> {
    let bytes = if plain { serde_json::to_vec(value) } else { serde_json_canonicalizer::to_vec(value) };
    // Writing fails only for values that JSON cannot hold, and an entry has none.
    bytes.unwrap_or_default()
}

/// The largest whole number up to which every one has a double of its own: 2^53 - 1.
pub const EXACT: u64 = (1 << 53) - 1;

/// Whether a value that is written as it stands is in canonical form already: members in order, no
/// number that the canonical form spells in another way. It is by far the faster way, and so are
/// nearly all events.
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

/// A target with all its members, in the order of their names.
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
