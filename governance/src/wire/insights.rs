//! API types for insights. Durations are in whole seconds.

use super::Ref;
use crate::Timestamp;
use crate::ids::RequestId;
use crate::organization::action::Action;
use crate::reporting::insights::Period;
use chrono::NaiveDate;
use serde::{Deserialize, Serialize};

/// Insights for a period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct InsightsView {
    pub period: Period,
    /// The first day, in the organization's time zone.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub from: NaiveDate,
    /// The last day.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub until: NaiveDate,
    /// Whether older requests are still being counted after an upgrade, so that the numbers can grow.
    pub counting: bool,
    /// The outcomes of requests that needed approval.
    pub ended: EndedView,
    /// The waiting times over the whole period.
    pub waits: WaitsView,
    /// The waiting times by day or week.
    pub steps: Vec<StepView>,
    /// The waiting times by policy, most requests first. At most 50.
    pub policies: Vec<GroupView>,
    /// The waits for each team that was asked, from then until its first answer, or until the request stopped waiting.
    /// `decided` and `decision` cover all those requests, and `firstReview` only the answered ones. At most 50.
    pub teams: Vec<GroupView>,
    /// The waiting times by project. At most 50.
    pub projects: Vec<GroupView>,
    /// Pending requests by age.
    pub pending: Vec<AgeView>,
    /// Members who approved several requests within 10 seconds of their creation. Reading time isn't measured.
    pub quick: Vec<QuickView>,
    /// Members who approved most of each other's requests.
    pub pairs: Vec<PairView>,
    pub break_glass: BreakGlassFigures,
    /// Policies in use that never applied to a request.
    pub unused_policies: Vec<Ref>,
}

/// The number of requests by outcome. Only the first decision counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EndedView {
    pub approved: u64,
    pub rejected: u64,
    /// Cancelled before anyone decided.
    pub cancelled: u64,
    /// Expired before anyone decided.
    pub expired: u64,
}

/// The waiting times of decided requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct WaitsView {
    /// The number of approved and rejected requests.
    pub decided: u64,
    /// The time until the first review. Absent if there was none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_review: Option<LengthView>,
    /// The time until the decision. Absent if there was none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decision: Option<LengthView>,
}

/// The median and the 90th percentile of a waiting time, accurate to within 3 %.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct LengthView {
    pub median_seconds: u64,
    pub p90_seconds: u64,
}

/// The waiting times of one day or week.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct StepView {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub from: NaiveDate,
    /// The last day.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub until: NaiveDate,
    pub waits: WaitsView,
}

/// The waiting times of one policy, team or project.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct GroupView {
    /// The policy, team or project.
    pub of: Ref,
    pub waits: WaitsView,
}

/// The number of pending requests in an age range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct AgeView {
    /// The minimum age.
    pub from_seconds: u64,
    /// The maximum age. Absent for the oldest requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until_seconds: Option<u64>,
    pub count: u64,
}

/// A member who approved several requests within seconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct QuickView {
    pub member: Ref,
    /// Approvals within 10 seconds after the request was created.
    pub quick: u64,
    /// The member's total approvals of other people's requests that ended as approved.
    pub approvals: u64,
}

/// Two members who approved most of each other's requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PairView {
    pub sides: Vec<SideView>,
}

/// One member of a pair who approve each other's requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct SideView {
    pub member: Ref,
    /// The number of this member's requests that were approved.
    pub requests: u64,
    /// The number of those requests that the other member approved.
    pub by_the_other: u64,
}

/// Break-glass sessions that started in the period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct BreakGlassFigures {
    pub sessions: u64,
    /// The total time that the sessions were active.
    pub active_seconds: u64,
    pub longest_seconds: u64,
    /// The number of overdue reviews, including those of earlier sessions.
    pub overdue_reviews: u64,
}

/// A request that counts toward an insights figure. For an expired request, its expiry counts as the decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct DecidedView {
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
    /// The day of the decision, in the organization's time zone.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub decided_on: NaiveDate,
    /// The time until the first review. With `quickApprover`, the time until that member's approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub review_seconds: Option<u64>,
    pub decision_seconds: u64,
}
