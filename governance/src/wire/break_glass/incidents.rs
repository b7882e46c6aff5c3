//! The API types for adding to a session, and for recording one after an outage.

use super::ScopeBody;
use crate::ids::BreakGlassSessionId;
use crate::support::sessions::StatedPeriod;
use serde::{Deserialize, Serialize};

/// `POST /break-glass-sessions/{id}/additions`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassAddition))]
#[serde(deny_unknown_fields)]
pub struct AdditionBody {
    /// Why the session needs more.
    pub reason: String,
    /// Keys of further actions.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::Action>))]
    pub actions: Vec<String>,
    /// Further targets.
    #[serde(default)]
    pub scope: ScopeBody,
    /// Must be `true`, as for the start of a session.
    pub understood: bool,
}

/// `POST /break-glass-records`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassRecord))]
#[serde(deny_unknown_fields)]
pub struct RecordBody {
    /// What ran, and why it couldn't wait.
    pub reason: String,
    /// Keys of the actions that ran.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::Action>))]
    pub actions: Vec<String>,
    pub scope: ScopeBody,
    /// The time of the first change, such as `2026-12-31T14:30`. Without an offset, it's local to the organization.
    pub from: String,
    /// The time of the last change.
    pub until: String,
}

/// What a request for `break_glass.initiate` does, unless it starts a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SessionPurpose {
    /// Replaces this session's grant by the request's.
    AddsTo {
        session: BreakGlassSessionId,
    },
    RecordedLater {
        stated: StatedPeriod,
    },
}
