//! A snapshot of one organization's state, which is the input to every decision.

use crate::organization::people::Roster;
use crate::organization::resources::Resources;
use crate::policy::PolicySet;
use crate::support::sessions::{Limits, Sessions};
use crate::support::shared::Shared;
use crate::timing::zone::Tz;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// The handling of older pending requests with the same action and target.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::EnumString, strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Superseding {
    /// Older requests stay open. Approving one needs a confirmation.
    #[default]
    Mark,
    /// Older requests are cancelled.
    Cancel,
}

impl Superseding {
    pub const ALL: [Self; 2] = [Self::Mark, Self::Cancel];
}

/// An organization's settings that decisions depend on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The default time zone for policy conditions.
    pub timezone: Tz,
    /// The time that a request can wait for its approvals (default 7 days).
    pub request_ttl: TimeDelta,
    /// The time that an approved request can wait for its claim (default 24 hours).
    pub approval_ttl: TimeDelta,
    pub superseding: Superseding,
    /// The limits for starting break-glass sessions.
    pub break_glass: Limits,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            timezone: Tz::UTC,
            request_ttl: TimeDelta::days(7),
            approval_ttl: TimeDelta::hours(24),
            superseding: Superseding::default(),
            break_glass: Limits::default(),
        }
    }
}

/// A snapshot of one organization, read in one transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    pub settings: Settings,
    /// The people: members, teams and roles.
    pub roster: Roster,
    /// The places and actions: projects, environments and clusters, with their freezes and schedules.
    pub resources: Resources,
    /// The current versions of all unarchived policies, and their bindings.
    pub policies: Shared<PolicySet>,
    /// The break-glass sessions whose end isn't recorded yet.
    pub sessions: Sessions,
}

impl Facts {
    /// Returns the facts that an analysis of policies reads. Sessions have the time of the newest event, so with them no
    /// two snapshots of a busy organization would be equal.
    #[must_use]
    pub fn without_sessions(&self) -> Self {
        Self { sessions: Sessions::default(), ..self.clone() }
    }
}
