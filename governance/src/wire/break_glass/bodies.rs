//! Request bodies for starting, revoking and reviewing break-glass sessions.

use super::ScopeBody;
use chrono::NaiveDate;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// `POST /break-glass-sessions`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassStart))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StartBody {
    /// The reason for the session. Shown with every event of the session.
    pub reason: String,
    /// Keys of actions, such as `release.deploy`.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::organization::action::Action>))]
    pub actions: Vec<String>,
    pub scope: ScopeBody,
    /// The length of the session, within the organization's limits.
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 1440))]
    pub minutes: i64,
    /// Your API tokens whose requests the session also covers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tokens: Vec<Uuid>,
    /// Must be `true`, to confirm you understand that everything is logged, a security alert is raised, and someone
    /// else reviews the session.
    pub understood: bool,
}

/// `POST /requests/{id}/bypass`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassUse))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LetThroughBody {
    /// Lets the request through although a newer one has changed its target since it was opened.
    #[serde(default)]
    pub allow_older: bool,
}

/// `POST /break-glass-sessions/{id}/revocation`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassRevocation))]
#[serde(deny_unknown_fields)]
pub struct RevokeBody {
    #[serde(default)]
    pub reason: String,
}

/// `POST /break-glass-sessions/{id}/review`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassReview))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReviewBody {
    /// A description of what happened during the session.
    pub account: String,
    /// Whether the session was justified.
    pub justified: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub follow_ups: Vec<FollowUpBody>,
}

/// A follow-up task from a session's review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassFollowUp))]
#[serde(deny_unknown_fields)]
pub struct FollowUpBody {
    /// A description of the task.
    pub what: String,
    /// The responsible member, by id, email address or name.
    pub owner: String,
    /// The due date, such as `2026-12-24`.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    #[serde(deserialize_with = "crate::timing::written::deserialize_day")]
    pub due: NaiveDate,
}
