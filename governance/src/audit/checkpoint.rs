//! Checkpoints: signed statements of the chain hash of an organization's log at a given length.

use super::fault::{Fault, FaultKind};
use super::hash::Hash;
use super::key::{KeyId, PublicKey, Signature, SigningKey};
use super::timestamp_format;
use crate::Timestamp;
use crate::ids::OrganizationId;
use serde::{Deserialize, Serialize};

/// A signed statement that the first `sequence` events of an organization have the chain hash `hash`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Checkpoint {
    pub organization: OrganizationId,
    /// The sequence number of the newest event, which is also the number of events.
    pub sequence: u64,
    /// The chain hash after that event, as 64 hexadecimal digits.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub hash: Hash,
    /// The time of signing, with microsecond precision.
    #[serde(with = "timestamp_format")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The id of the signing key.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub key: KeyId,
    /// The 64-byte signature in Base64.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub signature: Signature,
}

impl Checkpoint {
    /// Creates a signed checkpoint for this position in an organization's log.
    pub fn sign(organization: OrganizationId, sequence: u64, hash: Hash, at: Timestamp, key: &SigningKey) -> Self {
        let signature = key.sign(checkpoint_message(organization, sequence, hash, &at).as_bytes());
        Self { organization, sequence, hash, at, key: key.public().id(), signature }
    }

    /// Returns the message that the signature covers.
    pub fn message(&self) -> String {
        checkpoint_message(self.organization, self.sequence, self.hash, &self.at)
    }

    /// Verifies the signature. Fails with [`FaultKind::UnknownKey`] if the checkpoint names a different key, and with
    /// [`FaultKind::ForgedCheckpoint`] if the signature is invalid.
    pub fn verify(&self, key: &PublicKey) -> Result<(), Fault> {
        let Self { sequence, key: key_id, .. } = self;
        let fault = |kind, description: String| Err(Fault::new(*sequence, kind, description));
        let expected = key.id();
        if *key_id != expected {
            let description = t!(audit.checkpoint_other_key, event = sequence, key = key_id, expected);
            return fault(FaultKind::UnknownKey, description);
        }
        if !key.is_valid_signature(self.message().as_bytes(), &self.signature) {
            let description = t!(audit.checkpoint_not_signed, event = sequence, key = expected);
            return fault(FaultKind::ForgedCheckpoint, description);
        }
        Ok(())
    }
}

fn checkpoint_message(organization: OrganizationId, sequence: u64, hash: Hash, at: &Timestamp) -> String {
    let at = timestamp_format::format_timestamp(at);
    format!("countersign-audit-checkpoint-v1\n{organization}\n{sequence}\n{hash}\n{at}\n")
}
