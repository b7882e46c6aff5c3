//! What the doors show of the audit log's hash chain.

use crate::Timestamp;
use crate::audit::{Checkpoint, Fault, PublicKey};
use serde::{Deserialize, Serialize};

/// The key with which checkpoints are verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct AuditKeyView {
    /// The first 16 hexadecimal digits of the SHA-256 of its 32 bytes.
    pub id: String,
    /// PEM, as `countersign audit verify` and `openssl` read it.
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
    /// Something was changed.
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
    /// New events are verified up to this one.
    pub verified: u64,
    /// When new events were last verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub checked_at: Option<Timestamp>,
    /// The whole log is also verified again and again, from the first event on. The current round has verified it up to
    /// this event. 0 if a new round starts.
    pub swept: u64,
    /// When the last round was complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub swept_at: Option<Timestamp>,
    /// The newest checkpoint, as a witness for `countersign audit verify --witness`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checkpoint: Option<Checkpoint>,
    /// The id of the signing key. Absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// Why nothing is signed now. The log is still verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unsigned: Option<String>,
    /// The first fault.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<Fault>,
    /// When it was found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub found_at: Option<Timestamp>,
    /// What to do about it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
}

impl VerificationView {
    /// What the last look at a log without a fault covered, in a sentence.
    pub fn says(&self) -> String {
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
