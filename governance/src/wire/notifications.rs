//! API types for notifications, alerts and notification settings.

use super::Ref;
use super::events::EventView;
use crate::event::{NotificationKind, QuietHours};
use crate::ids::{EventId, NotificationId, RequestId};
use crate::support::fields::FieldErrors;
use crate::timing::zone::Tz;
use crate::{Action, StateName, Timestamp};
use serde::{Deserialize, Serialize};

/// A notification about a request. Each request has at most one of each kind. New activity makes it unread again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct NotificationView {
    pub id: NotificationId,
    pub kind: NotificationKind,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// A summary, such as "El requested your approval" or "Approved by Bo. No action needed".
    pub sentence: String,
    /// Accompanying text, such as a comment or the detail of a result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The member who acted. Absent if Countersign itself acted, or no one did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<Ref>,
    pub request: NotifiedRequest,
    /// The time when the notification was read. Absent if it's unread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub read_at: Option<Timestamp>,
    /// The time when the notification stopped needing your attention. From then on it counts as read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub handled_at: Option<Timestamp>,
}

/// The request of a notification, in its current state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct NotifiedRequest {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// The phrase that precedes the target's name in a headline: `Deploy`, `Run command on`.
    #[serde(default)]
    pub verb: String,
    /// The target's name.
    pub target: String,
    pub state: StateName,
    /// The time when the request expires.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub expires_at: Option<Timestamp>,
    pub url: String,
}

/// An alert. Members can't turn alerts off.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct AlertView {
    pub event: EventView,
    /// The time when the alert was read. Absent if it's unread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub read_at: Option<Timestamp>,
}

/// The alerts to mark as read, either by event id or up to a sequence number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AlertsReadBody {
    #[serde(default)]
    pub events: Vec<EventId>,
    /// Marks all alerts up to this sequence number. Later ones stay unread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<i64>,
}

/// The notifications to mark as read, either by id or all of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReadBody {
    #[serde(default)]
    pub ids: Vec<NotificationId>,
    #[serde(default)]
    pub all: bool,
    /// With `all`, marks only notifications up to this time. Later ones stay unread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub until: Option<Timestamp>,
}

/// The number of unread notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Unread {
    pub unread: u64,
}

/// Notification settings of a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NotificationPreferences {
    /// The kinds of notifications that you get.
    pub kinds: Vec<NotificationKind>,
    /// The kinds that are also emailed, if the server sends emails. Leave out for all of `kinds`. Kinds that aren't in
    /// `kinds` are ignored.
    #[serde(default = "every_kind")]
    pub email: Vec<NotificationKind>,
    /// The hours in which you get no emails or Slack messages, except alerts. Leave out for any hour.
    #[serde(default, rename = "quietHours", skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietHoursBody>,
}

impl NotificationPreferences {
    /// Removes the kinds from `email` that aren't in `kinds`.
    #[must_use]
    pub fn effective(mut self) -> Self {
        self.email.retain(|kind| self.kinds.contains(kind));
        self
    }
}

fn every_kind() -> Vec<NotificationKind> {
    NotificationKind::ALL.to_vec()
}

impl Default for NotificationPreferences {
    /// Enables all notifications and emails, at any hour.
    fn default() -> Self {
        Self { kinds: every_kind(), email: every_kind(), quiet_hours: None }
    }
}

/// The hours of each day without emails and Slack messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct QuietHoursBody {
    /// The first hour, 0 to 23.
    pub from: u8,
    /// The end hour, 0 to 23. If it isn't later than `from`, it's on the next day.
    pub to: u8,
    /// The time zone, such as `Europe/Berlin`.
    pub timezone: String,
}

impl QuietHoursBody {
    /// Validates the hours and the time zone. Errors are reported on the fields under `quietHours`.
    pub fn check(&self) -> Result<QuietHours, FieldErrors> {
        let zone = self.timezone.parse::<Tz>();
        let zone = zone.map_err(|unknown| FieldErrors::one("quietHours.timezone", unknown.to_string()))?;
        QuietHours::new("quietHours", self.from, self.to, zone)
    }
}

impl From<&QuietHours> for QuietHoursBody {
    fn from(hours: &QuietHours) -> Self {
        Self { from: hours.from(), to: hours.to(), timezone: hours.zone().name().to_owned() }
    }
}
