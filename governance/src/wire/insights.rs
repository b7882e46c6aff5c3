//! Insights as the doors show them. Lengths of time are whole seconds.

use super::Ref;
use crate::Timestamp;
use crate::action::Action;
use crate::ids::RequestId;
use crate::insights::Period;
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
    /// Whether requests from earlier releases are still being counted, so that the numbers can grow.
    pub counting: bool,
    /// How requests that needed approval ended.
    pub ended: EndedView,
    pub waits: WaitsView,
    /// The same by day or week.
    pub steps: Vec<StepView>,
    /// By policy, most requests first. At most 50.
    pub policies: Vec<GroupView>,
    /// By team of the reviewers. At most 50.
    pub teams: Vec<GroupView>,
    /// By project. At most 50.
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

/// How long decided requests waited.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct WaitsView {
    /// The number of approved and rejected requests.
    pub decided: u64,
    /// Until the first review. Absent if there was none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_review: Option<LengthView>,
    /// Until the decision. Absent if there was none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decision: Option<LengthView>,
}

/// The median and the 90th percentile, off by at most 3 %.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct LengthView {
    pub median_seconds: u64,
    pub p90_seconds: u64,
}

/// A day or a week.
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

/// The requests of one policy, team or project.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct GroupView {
    pub of: Ref,
    pub waits: WaitsView,
}

/// Pending requests of about the same age.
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
    /// All their approvals of other people's requests that ended as approved.
    pub approvals: u64,
}

/// Two members who approved most of each other's requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PairView {
    pub sides: Vec<SideView>,
}

/// One of two members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct SideView {
    pub member: Ref,
    /// How many of their requests were approved.
    pub requests: u64,
    /// How many of these the other member approved.
    pub by_the_other: u64,
}

/// Break-glass sessions that started in the period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct BreakGlassFigures {
    pub sessions: u64,
    /// The total time that they were active.
    pub active_seconds: u64,
    pub longest_seconds: u64,
    /// Overdue reviews, also of earlier sessions.
    pub overdue_reviews: u64,
}

/// A request behind a figure. For an expired request, its expiry counts as the decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct DecidedView {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// What the action does, to precede the name of the target: `Deploy`, `Run command on`.
    #[serde(default)]
    pub verb: String,
    /// The target in words, as it was when the request was opened.
    pub target: String,
    pub requester: Ref,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The day of the decision, in the organization's time zone.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub decided_on: NaiveDate,
    /// Until the first review. With `quickApprover`, until that member's approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub review_seconds: Option<u64>,
    pub decision_seconds: u64,
}
