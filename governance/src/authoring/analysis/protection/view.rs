//! The result of the analysis, as pages, REST and the command show it.

use crate::Timestamp;
use crate::ids::{Ref, TemplateId};
use crate::policy::Mode;
use crate::timing::start::EarliestStart;
use serde::{Deserialize, Serialize};

/// Whether a request needs the approval of someone other than its requester.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum ApprovalNeed {
    Never,
    /// Only at some times, or for some kinds of change.
    Sometimes,
    Always,
}

/// The protection of one action on one target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Protection {
    pub needs_approval: ApprovalNeed,
    /// A few words for a table: "2 approvals", "No approval Mon–Fri", "Test mode", "Unprotected".
    pub label: String,
    /// The fewest approvals of a request that needs someone else's. 0 if none does.
    pub approvals: usize,
    /// What all such requests need, in words: "2 approvals, including 1 from SRE".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requires: Option<String>,
    /// Who approves, in words: "Payments", "SRE and any reviewer". Absent if anyone who can review does, or no one has to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approvers: Option<String>,
    /// The parts of `approvers`, as the seats of a request name them. Only for web pages.
    #[serde(skip)]
    pub seats: Vec<String>,
    /// Present unless `needsApproval` is `always`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<Gap>,
    /// One sentence for each enforced policy that no one can satisfy.
    pub unsatisfiable: Vec<String>,
    /// The policies that can apply, by name.
    pub policies: Vec<BoundPolicy>,
    /// Present while a freeze or a closed schedule refuses the action.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub frozen: Option<EarliestStart>,
}

/// The requests that need no one else's approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Gap {
    /// When, or why.
    #[serde(rename = "says")]
    pub description: String,
    /// The first time at which a change without danger is such a request.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub example_at: Timestamp,
    /// Present if that request needs an approval, which this member can give to their own request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub self_approver: Option<Ref>,
}

/// A policy that is bound where a target is, protects the action, and matches the target's name and labels.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BoundPolicy {
    pub id: TemplateId,
    pub name: String,
    pub mode: Mode,
}
