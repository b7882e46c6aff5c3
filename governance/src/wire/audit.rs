//! API types for verifying the audit log's hash chain.

use crate::Timestamp;
use crate::audit::{Checkpoint, Fault, PublicKey};
use serde::{Deserialize, Serialize};

/// The public key that verifies checkpoints.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct AuditKeyView {
    /// The first 16 hexadecimal digits of the SHA-256 of the key's 32 bytes.
    pub id: String,
    /// The key in PEM format, for `countersign audit verify` and `openssl`.
    pub public_key: String,
}

impl From<PublicKey> for AuditKeyView {
    fn from(key: PublicKey) -> Self {
        Self { id: key.id().to_string(), public_key: key.to_string() }
    }
}

/// Whether a log is intact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum VerificationStatus {
    /// Not verified yet.
    Unverified,
    /// Everything that was verified is intact.
    Intact,
    /// The log was altered.
    Broken,
}

/// The server's own verification of its log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct VerificationView {
    pub status: VerificationStatus,
    /// The number of events.
    pub count: u64,
    /// The sequence number of the newest event that was verified.
    pub verified: u64,
    /// The time when new events were last verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub checked_at: Option<Timestamp>,
    /// The sequence number that the current sweep has reached, or 0 at the start of a sweep. Sweeps repeatedly verify
    /// the whole log from the first event.
    pub swept: u64,
    /// The time when the last sweep finished.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub swept_at: Option<Timestamp>,
    /// The newest checkpoint, as a witness for `countersign audit verify --witness`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checkpoint: Option<Checkpoint>,
    /// The id of the signing key. Absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The reason why checkpoints aren't being signed, if they aren't. The log is still verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unsigned: Option<String>,
    /// The first fault found in the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<Fault>,
    /// The time when the fault was found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub found_at: Option<Timestamp>,
    /// Advice on how to handle the fault.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
}

impl VerificationView {
    /// Describes in one sentence how much of an intact log the last verification covered.
    pub fn summary(&self) -> String {
        let Self { verified, swept, swept_at, checked_at, .. } = self;
        match checked_at {
            None => t!(audit.not_verified).to_owned(),
            Some(_) if *swept == 0 && swept_at == checked_at => {
                t!(audit.verified, verified)
            }
            Some(_) => t!(audit.verified_in_part, swept, verified),
        }
    }
}
