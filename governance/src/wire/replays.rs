//! API types for replaying a policy against past requests.

use super::Ref;
use super::policies::PlaceBody;
use crate::Timestamp;
use crate::authoring::replay::{DecisionTimes, Difference, ReplayTally};
use crate::ids::RequestId;
use crate::organization::action::Action;
use crate::policy::PolicyBody;
use serde::{Deserialize, Serialize};

pub const DEFAULT_REPLAY_DAYS: u32 = 30;

pub const MAX_REPLAY_DAYS: u32 = 365;

/// The maximum number of resources on which a replay can assume that a policy is enforced.
pub const MAX_REPLAY_PLACES: usize = 1000;

/// `POST /approval-policies/{id}/replay`. Set a version or a draft. Defaults to the current version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ReplayBody {
    /// The number of days to look back: 1 to 365. Defaults to 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 365))]
    pub days: Option<u32>,
    /// A saved version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// A draft, instead of a saved version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub policy: Option<PolicyBody>,
    /// Whether to include bindings in the mode `observe`.
    pub observed: bool,
    /// The organization or resources on which to assume that the policy is enforced, instead of its bindings. At most
    /// 1000. Required if the policy's scope differs from the level of its bindings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub places: Option<Vec<PlaceBody>>,
}

/// `POST /replays`. Replays a new, unsaved policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct DraftReplayBody {
    /// The number of days to look back: 1 to 365. Defaults to 30.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 365))]
    pub days: Option<u32>,
    pub policy: PolicyBody,
    /// The resources on which to assume that the policy is enforced. At most 1000. Leave out for all in its scope.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub places: Option<Vec<PlaceBody>>,
}

/// The effect that a policy would have had on recent requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ReplayView {
    pub days: u32,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub since: Timestamp,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub until: Timestamp,
    /// The policy's name in the version that was replayed.
    pub name: String,
    /// The version. Absent for a draft.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// The organization or resources on which the policy was assumed to be enforced, such as "api / production".
    pub places: Vec<String>,
    /// The number of bindings in the mode `observe` that were left out.
    pub observed: usize,
    /// The number of requests opened in the period.
    pub requests: u64,
    /// The number of requests that were left out, because their target was deleted.
    pub gone: u64,
    /// The number of requests that needed approval for this policy at the time.
    pub gated_then: u64,
    /// The number of requests that would have needed approval for the replayed version.
    pub gated_now: u64,
    /// The number of those that meet a `changes` condition only because a danger can't be ruled out.
    #[serde(default)]
    pub in_doubt: u64,
    /// The number of requests that the replayed version covers, but that skipped approvals under break-glass. They
    /// count in neither `gatedThen` nor `gatedNow`.
    #[serde(default)]
    pub bypassed: u64,
    /// The affected requests, grouped by the kind of difference.
    pub differences: Vec<ReplayGroup>,
    /// The estimated waiting times. Absent if there is nothing to compare with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting: Option<WaitingView>,
}

/// Requests with the same difference.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReplayGroup {
    pub difference: Difference,
    /// An explanation of the difference.
    #[serde(rename = "says")]
    pub description: String,
    pub count: u64,
    /// The change in the number of approvals, if that is the only difference and the same for all requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_approvals: Option<i64>,
    /// The newest requests of the group.
    pub requests: Vec<ReplayedRequest>,
}

/// A request that the policy would have affected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ReplayedRequest {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// The phrase that precedes the target's name in a headline: `Deploy`, `Run command on`.
    #[serde(default)]
    pub verb: String,
    /// The target's name when the request was opened.
    pub target: String,
    pub requester: Ref,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// Additional members who could have approved.
    pub gained: Vec<Ref>,
    /// Members who could approve at the time, but couldn't under the replayed version.
    pub lost: Vec<Ref>,
    /// Whether the quorum would have been different.
    pub quorum: bool,
}

/// The estimated waiting times of requests that would newly need approval, based on past decisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct WaitingView {
    /// The number of past decisions behind the estimate, at most 1000.
    pub decisions: u64,
    pub median_seconds: i64,
    pub p90_seconds: i64,
    /// The median wait, multiplied by the number of requests that would newly need approval.
    pub total_median_seconds: i64,
    pub total_p90_seconds: i64,
}

impl WaitingView {
    /// Estimates the waiting times of the replayed requests that would newly need approval.
    pub fn estimate(times: &DecisionTimes, tally: &ReplayTally) -> Self {
        let (median, p90) = times.estimate_total_wait(tally.count(Difference::NewlyGated));
        Self {
            decisions: times.decisions as u64,
            median_seconds: times.median.num_seconds(),
            p90_seconds: times.p90.num_seconds(),
            total_median_seconds: median.num_seconds(),
            total_p90_seconds: p90.num_seconds(),
        }
    }
}

impl ReplayView {
    pub fn count(&self, difference: Difference) -> u64 {
        self.differences.iter().find(|group| group.difference == difference).map_or(0, |group| group.count)
    }
}
