//! The states of a request, review verdicts, and the basis of an approval.

use crate::Timestamp;
use crate::ids::{ClaimId, MemberId};
use crate::organization::actor::Actor;
use serde::{Deserialize, Serialize};

/// The result of access that its requester ended. Stored results are compared with it, so never reword it.
pub(crate) const ACCESS_ENDED: &str = "The requester ended the access.";

/// The result of access that someone else ended. Stored results are compared with it, so never reword it.
pub(crate) const ACCESS_STOPPED: &str = "The access was stopped before its time.";

/// The result of access whose holder lost the right to it. Stored results are compared with it, so never reword it.
pub(crate) const ACCESS_LOST: &str = "The access ended, because its holder was deactivated or can't open requests.";

/// Whether this result says that access ended before its time, and not by its holder's choice.
pub(crate) fn says_access_stopped(detail: &str) -> bool {
    detail == ACCESS_STOPPED || detail == ACCESS_LOST
}

/// A reviewer's decision: approve or reject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::EnumString)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub enum Verdict {
    Approve,
    Reject,
}

/// The reason why a request is approved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Basis {
    /// All policies are satisfied.
    Quorum,
    /// No enforced policy applies.
    NoPolicy,
    /// A break-glass session skipped the policies.
    BreakGlass,
}

/// The state of a request, with the time and actor of the last transition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase", rename_all_fields = "camelCase")]
pub enum State {
    Pending {
        expires_at: Timestamp,
    },
    Approved {
        at: Timestamp,
        basis: Basis,
        /// The deadline for claiming the request.
        lapses_at: Timestamp,
        /// The number of a newer request that already ran, if someone allowed this one to be claimed anyway.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        despite: Option<u64>,
    },
    Executing {
        at: Timestamp,
        by: Actor,
        claim: ClaimId,
    },
    Succeeded {
        at: Timestamp,
        claim: ClaimId,
        detail: String,
    },
    Failed {
        at: Timestamp,
        claim: ClaimId,
        detail: String,
    },
    Rejected {
        at: Timestamp,
        by: MemberId,
    },
    Cancelled {
        at: Timestamp,
        by: MemberId,
    },
    Expired {
        at: Timestamp,
        /// Whether the request was approved, but not claimed, when it expired.
        approved: bool,
        /// Whether the audit log already has a claim refused because the break-glass session ended.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        refused: bool,
    },
}

impl State {
    pub const fn name(&self) -> StateName {
        match self {
            Self::Pending { .. } => StateName::Pending,
            Self::Approved { .. } => StateName::Approved,
            Self::Executing { .. } => StateName::Executing,
            Self::Succeeded { .. } => StateName::Succeeded,
            Self::Failed { .. } => StateName::Failed,
            Self::Rejected { .. } => StateName::Rejected,
            Self::Cancelled { .. } => StateName::Cancelled,
            Self::Expired { .. } => StateName::Expired,
        }
    }

    /// Returns when the request expires in this state, if it can expire.
    pub const fn deadline(&self) -> Option<Timestamp> {
        match self {
            Self::Pending { expires_at } => Some(*expires_at),
            Self::Approved { lapses_at, .. } => Some(*lapses_at),
            _ => None,
        }
    }

    /// Returns the state's name at `now`, which is expired once the deadline is reached.
    pub fn name_at(&self, now: Timestamp) -> StateName {
        match self.deadline() {
            Some(deadline) if now >= deadline => StateName::Expired,
            _ => self.name(),
        }
    }

    pub const fn claim(&self) -> Option<ClaimId> {
        match self {
            Self::Executing { claim, .. } | Self::Succeeded { claim, .. } | Self::Failed { claim, .. } => Some(*claim),
            _ => None,
        }
    }
}

/// The state of a request.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum StateName {
    Pending,
    Approved,
    Executing,
    Succeeded,
    Failed,
    Rejected,
    Cancelled,
    Expired,
}

impl StateName {
    /// All states, in life cycle order.
    pub const ALL: [Self; 8] = [
        Self::Pending,
        Self::Approved,
        Self::Executing,
        Self::Succeeded,
        Self::Failed,
        Self::Rejected,
        Self::Cancelled,
        Self::Expired,
    ];

    /// Returns a phrase to follow the request's name in a sentence, such as "has failed".
    pub const fn phrase(self) -> &'static str {
        match self {
            Self::Pending => t!(requests.is_pending),
            Self::Approved => t!(requests.is_approved),
            Self::Executing => t!(requests.is_running),
            Self::Succeeded => t!(requests.has_succeeded),
            Self::Failed => t!(requests.has_failed),
            Self::Rejected => t!(requests.was_rejected),
            Self::Cancelled => t!(requests.was_cancelled),
            Self::Expired => t!(requests.has_expired),
        }
    }

    /// Returns whether the request was neither claimed nor has ended, so that its quorum is still read live.
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Pending | Self::Approved)
    }

    /// Returns whether the state can no longer change.
    pub const fn is_final(self) -> bool {
        !matches!(self, Self::Pending | Self::Approved | Self::Executing)
    }
}

/// The chat app in which a review was submitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum ReviewChannel {
    Slack,
}
