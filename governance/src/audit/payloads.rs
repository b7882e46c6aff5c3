//! The signature of a payload export, which is created before the payloads are purged.

use super::hash::Hash;
use super::key::{KeyId, Signature, SigningKey};
use crate::ids::OrganizationId;
use serde::Serialize;

/// The last line of a payload export.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct SignedPayloads {
    /// The hash of all preceding lines, including their newlines.
    pub sha256: Hash,
    pub key: KeyId,
    pub signature: Signature,
}

impl SignedPayloads {
    /// Signs the hash of an organization's payload export.
    pub fn sign(organization: OrganizationId, sha256: Hash, key: &SigningKey) -> Self {
        let message = format!("countersign-payloads-v1\n{organization}\n{sha256}\n");
        Self { sha256, key: key.public().id(), signature: key.sign(message.as_bytes()) }
    }
}
