//! How an event's digest covers its words, and what is left of words that were erased.

use super::hash::Hash;
use super::key::{KeyId, Signature};
use serde::{Deserialize, Serialize};

/// How the digest of an event covers its words: its subject and its detail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Seal {
    /// Version 1: as they are.
    #[default]
    Plain,
    /// Version 2: through their hash with this salt, 32 random bytes.
    Salted(Hash),
    /// Others replace the recorded ones.
    Erased(Erasure),
}

/// What is left of erased words, signed together with what replaces them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Members", into = "Members")]
pub struct Erasure {
    pub left: Left,
    /// The id of the key that signed it.
    pub key: KeyId,
    pub signature: Signature,
}

/// The hash that keeps the chain whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Left {
    /// Of an event of version 1, the digest of all of it.
    Digest(Hash),
    /// Of an event of version 2, the salted hash of its words. Everything else is still covered as it was recorded.
    Words(Hash),
}

/// An erasure as it is written.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Members {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    digest: Option<Hash>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    words: Option<Hash>,
    key: KeyId,
    signature: Signature,
}

impl From<Erasure> for Members {
    fn from(Erasure { left, key, signature }: Erasure) -> Self {
        let (digest, words) = match left {
            Left::Digest(digest) => (Some(digest), None),
            Left::Words(words) => (None, Some(words)),
        };
        Self { digest, words, key, signature }
    }
}

impl TryFrom<Members> for Erasure {
    type Error = &'static str;
    fn try_from(Members { digest, words, key, signature }: Members) -> Result<Self, Self::Error> {
        let left = match (digest, words) {
            (Some(digest), None) => Left::Digest(digest),
            (None, Some(words)) => Left::Words(words),
            _ => return Err(t!(audit.erasure_invalid)),
        };
        Ok(Self { left, key, signature })
    }
}
