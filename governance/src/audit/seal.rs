//! Seals, which define how an event's content is hashed, and erasure records, which keep the chain valid after erasure.

use super::hash::Hash;
use super::key::{KeyId, Signature};
use serde::{Deserialize, Serialize};

/// The way an event's digest covers its content (subject and detail).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Seal {
    /// Version 1: the content is hashed directly.
    #[default]
    Plain,
    /// Version 2: the digest covers a hash of the content, salted with these 32 random bytes.
    Salted(Hash),
    /// The original content was erased and replaced.
    Erased(Erasure),
}

/// The record of an erasure: the retained hash, signed together with the replacement content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "ErasureJson", into = "ErasureJson")]
pub struct Erasure {
    /// The hash that is retained from the original event.
    pub left: RetainedHash,
    /// The id of the signing key.
    pub key: KeyId,
    pub signature: Signature,
}

/// The hash retained from an erased event, which keeps the chain verifiable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RetainedHash {
    /// Version 1: the digest of the whole original event.
    Digest(Hash),
    /// Version 2: the salted hash of the original content. The digest still covers all other fields.
    Words(Hash),
}

/// The JSON form of an [`Erasure`]. Exactly one of `digest` and `words` is set.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ErasureJson {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    digest: Option<Hash>,
    /// The salted hash of the original subject and detail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    words: Option<Hash>,
    key: KeyId,
    signature: Signature,
}

impl From<Erasure> for ErasureJson {
    fn from(Erasure { left, key, signature }: Erasure) -> Self {
        let (digest, words) = match left {
            RetainedHash::Digest(digest) => (Some(digest), None),
            RetainedHash::Words(words) => (None, Some(words)),
        };
        Self { digest, words, key, signature }
    }
}

impl TryFrom<ErasureJson> for Erasure {
    type Error = &'static str;
    fn try_from(ErasureJson { digest, words, key, signature }: ErasureJson) -> Result<Self, Self::Error> {
        let left = match (digest, words) {
            (Some(digest), None) => RetainedHash::Digest(digest),
            (None, Some(words)) => RetainedHash::Words(words),
            _ => return Err(t!(audit.erasure_invalid)),
        };
        Ok(Self { left, key, signature })
    }
}
