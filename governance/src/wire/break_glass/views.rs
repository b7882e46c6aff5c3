//! API responses, the request payload and the limits for break-glass sessions.

use super::SessionPurpose;
use crate::Timestamp;
use crate::event::PolicyRef;
use crate::ids::{BreakGlassSessionId, FollowUpId, RequestId};
use crate::organization::action::Action;
use crate::policy::Scope;
use crate::support::sessions::StatedPeriod;
use crate::wire::Ref;
use crate::wire::requests::RequestRef;
use chrono::NaiveDate;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The state of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum SessionState {
    Active,
    /// Expired at the scheduled time.
    Ended,
    /// Ended early.
    Revoked,
}

/// A break-glass session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassSession))]
#[serde(rename_all = "camelCase")]
pub struct SessionView {
    pub id: BreakGlassSessionId,
    pub holder: Ref,
    pub state: SessionState,
    pub reason: String,
    pub actions: Vec<Action>,
    pub scope: Vec<PlaceView>,
    /// A description of the scope, with current names.
    #[serde(rename = "scopeSays")]
    pub scope_description: String,
    /// The holder's API tokens that the session also covers.
    pub tokens: Vec<Ref>,
    /// The request that started this session.
    pub request: RequestId,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub started_at: Timestamp,
    /// The scheduled end.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub ends_at: Timestamp,
    /// The actual end. Absent while the session is active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub ended_at: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revoked_by: Option<Ref>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub revoked_because: String,
    /// The length of the session, in seconds.
    pub seconds: i64,
    /// The number of requests that skipped approvals or freezes.
    pub bypassed: u64,
    /// The bypassed requests, oldest first, with the policies and freezes that each skipped. Absent in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bypasses: Option<Vec<BypassedRequest>>,
    /// All policy versions and freezes that were skipped. Absent if there are none.
    #[serde(default, skip_serializing_if = "SkippedView::is_empty")]
    pub skipped: SkippedView,
    /// The state of the session's review.
    pub debt: Debt,
    /// The review's deadline. Absent while the session is active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub review_due: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub review: Option<ReviewView>,
    /// Whether you can end the session now.
    pub can_revoke: bool,
    /// Whether you can review the session now.
    pub can_review: bool,
    pub url: String,
    /// Present if the session was recorded after an outage. It then starts and ends at the time of recording.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_later: Option<StatedPeriod>,
}

/// The state of a session's review.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassDebt))]
#[serde(rename_all = "kebab-case")]
pub enum Debt {
    /// The session is still active.
    None,
    Owed,
    DueSoon,
    Overdue,
    Reviewed,
}

/// The organization or a resource that a session covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PlaceView {
    pub level: Scope,
    /// Absent for the organization.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<Uuid>,
    pub name: String,
}

/// The review of a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassReviewed))]
#[serde(rename_all = "camelCase")]
pub struct ReviewView {
    pub by: Ref,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// A description of what happened during the session.
    pub account: String,
    pub justified: bool,
    pub follow_ups: Vec<FollowUpView>,
}

/// A follow-up task from a session's review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassFollowUpSeen))]
#[serde(rename_all = "camelCase")]
pub struct FollowUpView {
    pub id: FollowUpId,
    /// A description of the task.
    pub what: String,
    pub owner: Ref,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub due: NaiveDate,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub done_at: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub done_by: Option<Ref>,
    /// Whether the follow-up is still open after its due date.
    pub overdue: bool,
    /// Whether you can mark the follow-up as done.
    pub can_finish: bool,
}

/// The session that bypassed a request, with the approvals and freezes that it skipped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct BypassView {
    pub session: BreakGlassSessionId,
    /// The session's scheduled end. Absent if the session has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub until: Option<Timestamp>,
    /// The policies and freezes skipped when the request was opened, and later when it was claimed.
    pub bypassed: Vec<BypassedView>,
}

impl BypassView {
    /// Describes the bypass, such as "skipped Production deploys (version 3), the freeze of production".
    pub fn sentence(&self) -> String {
        let policies = self.bypassed.iter().flat_map(|bypassed| &bypassed.policies);
        let freezes = self.bypassed.iter().flat_map(|bypassed| &bypassed.freezes);
        crate::event::describe_bypass(policies, freezes)
    }
}

/// The step of a request at which approvals or freezes were skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum BypassStep {
    Opening,
    Claim,
}

/// The policies and freezes that a session skipped at one step of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassBypassed))]
pub struct BypassedView {
    pub step: BypassStep,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The enforced policies, in the versions that applied.
    pub policies: Vec<PolicyRef>,
    /// Descriptions of the freezes, with the environment and the reason: "production is frozen: Quarter end".
    pub freezes: Vec<String>,
}

/// All policies and freezes that a session skipped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassSkipped))]
pub struct SkippedView {
    /// The enforced policies, in the versions that applied.
    pub policies: Vec<PolicyRef>,
    /// Descriptions of the freezes, with the environment and the reason: "production is frozen: Quarter end".
    pub freezes: Vec<String>,
}

impl SkippedView {
    pub fn is_empty(&self) -> bool {
        self.policies.is_empty() && self.freezes.is_empty()
    }

    /// Adds the policies and freezes that aren't listed yet.
    pub fn add(&mut self, policies: Vec<PolicyRef>, freezes: Vec<String>) {
        for policy in policies {
            if !self.policies.contains(&policy) {
                self.policies.push(policy);
            }
        }
        for freeze in freezes {
            if !self.freezes.contains(&freeze) {
                self.freezes.push(freeze);
            }
        }
    }
}

/// A request that skipped approvals or freezes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassBypass))]
pub struct BypassedRequest {
    pub request: RequestRef,
    pub action: Action,
    /// The target's name when the request was opened.
    pub target: String,
    pub bypassed: Vec<BypassedView>,
}

/// The result of starting a session: the active session, or a request that is waiting for approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassStarted))]
#[serde(tag = "outcome", rename_all = "lowercase")]
pub enum Started {
    Active { session: Box<SessionView> },
    Pending { request: RequestId, number: u64 },
}

/// The payload of a request for `break_glass.initiate`. The ids are authoritative, and the names are only shown to approvers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionPayload {
    pub actions: Vec<Action>,
    pub scope: Vec<PlaceView>,
    pub minutes: i64,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tokens: Vec<Ref>,
    /// `None` if the request starts a session.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<SessionPurpose>,
}

/// An organization's limits for break-glass: `GET` and `PUT /break-glass-limits`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassLimits))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LimitsBody {
    /// The shortest session, in minutes: 1 to 1440.
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 1440))]
    pub shortest_minutes: i64,
    /// The longest session, in minutes: 1 to 1440, and at least the shortest.
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 1440))]
    pub longest_minutes: i64,
    /// The minimum time between a member's sessions, in minutes: 0 to 10080.
    #[cfg_attr(feature = "openapi", schema(minimum = 0, maximum = 10080))]
    pub pause_minutes: i64,
    /// Owners are alerted if a member starts more sessions than this in a calendar month: 1 to 100.
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 100))]
    pub sessions_a_month: i64,
    /// The time allowed for reviewing a session after it ends, in days: 1 to 90.
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 90))]
    pub review_days: i64,
    /// Whether an overdue review blocks the holder's next session.
    pub review_blocks: bool,
    /// Whether members must confirm the start of a session with a passkey or a code. Leave out to keep the current
    /// setting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub require_step_up: Option<bool>,
}
