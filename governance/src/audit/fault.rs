//! Integrity errors in an audit log.

use serde::{Deserialize, Serialize};
use std::fmt;

/// The first fault in a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[error("{description}")]
pub struct Fault {
    /// The number of the first affected event.
    pub sequence: u64,
    pub kind: FaultKind,
    /// A human-readable message, without a final period.
    #[serde(rename = "says")]
    pub description: String,
}

impl Fault {
    pub(super) fn new(sequence: u64, kind: FaultKind, message: impl Into<String>) -> Self {
        Self { sequence, kind, description: message.into() }
    }

    /// Creates the fault for a log that lacks all events from `missing` onward. `reason` follows a colon in the
    /// message.
    pub(super) fn truncated(missing: u64, reason: impl fmt::Display) -> Self {
        Self::new(missing, FaultKind::Cut, t!(audit.first_missing, event = missing, why = reason))
    }
}

/// The kind of integrity error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub enum FaultKind {
    /// An event, or its stored hash, was changed.
    Edited,
    /// Events were deleted.
    Missing,
    /// An event was inserted.
    Inserted,
    /// The order of events was changed.
    Reordered,
    /// The log is truncated: its last events are missing.
    Cut,
    /// A checkpoint that isn't signed with the key that it names.
    ForgedCheckpoint,
    /// An event's subject or detail was replaced without a valid signature from the named key.
    ForgedErasure,
    /// A checkpoint or an erasure signed with a key that isn't one of the given keys.
    UnknownKey,
    /// The log was rewritten: it doesn't match the signed hash.
    CheckpointMismatch,
    /// An event or checkpoint belongs to another organization.
    Foreign,
    /// A line or event can't be parsed.
    Unreadable,
}

impl FaultKind {
    /// Returns advice on how to investigate the fault.
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Edited | Self::ForgedErasure => t!(audit.advice_edited),
            Self::Missing => t!(audit.advice_missing),
            Self::Inserted => t!(audit.advice_inserted),
            Self::Reordered => t!(audit.advice_reordered),
            Self::Cut => {
                t!(audit.advice_cut)
            }
            Self::ForgedCheckpoint => {
                t!(audit.advice_forged_checkpoint)
            }
            Self::UnknownKey => {
                t!(audit.advice_unknown_key)
            }
            Self::CheckpointMismatch => t!(audit.advice_checkpoint_mismatch),
            Self::Foreign => {
                t!(audit.advice_foreign)
            }
            Self::Unreadable => t!(audit.advice_unreadable),
        }
    }
}

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.into_str())
    }
}

/// Formats a range of sequence numbers: "#5", "#5 to #9".
pub fn format_range(first: u64, last: u64) -> String {
    if first == last { format!("#{first}") } else { t!(audit.range, first, last) }
}
