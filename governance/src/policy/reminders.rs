//! Reminders and escalations for requests that wait a long time for a policy.
//!
//! They only affect who is notified. An escalation never makes anyone eligible to approve.

use crate::ids::TeamId;
use crate::organization::people::Roster;
use crate::support::fields::FieldErrors;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// A template's reminder and escalation settings. At least one of the two is set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Reminders {
    /// The number of hours after which the remaining approvers are notified again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remind_after: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub escalation: Option<Escalation>,
}

/// The settings for notifying a team about a request that has waited too long.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Escalation {
    /// The delay in hours.
    pub after: u32,
    /// The team to notify.
    pub to: TeamId,
}

/// A reminder or an escalation. Each happens at most once per request and policy version.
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
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Stage {
    /// Sends another notification to everyone who can still approve.
    Reminder,
    /// Notifies a team.
    Escalation,
}

impl Reminders {
    /// Returns each stage with its delay since the request became pending.
    pub fn stages(&self) -> impl Iterator<Item = (Stage, TimeDelta)> + use<> {
        let reminder = self.remind_after.map(|hours| (Stage::Reminder, hours));
        let escalation = self.escalation.map(|escalation| (Stage::Escalation, escalation.after));
        reminder.into_iter().chain(escalation).map(|(stage, hours)| (stage, TimeDelta::hours(hours.into())))
    }

    /// Describes the settings: "after 4 hours approvers are reminded, after 24 hours SRE is notified".
    pub fn sentence(&self, roster: &Roster) -> String {
        let reminder = self.remind_after.map(|after| t!(policy.reminder_after, hours = format_hours(after)));
        let escalation = self.escalation.map(|Escalation { after, to }| {
            t!(policy.escalation_after, hours = format_hours(after), team = roster.team_name(to))
        });
        reminder.into_iter().chain(escalation).collect::<Vec<_>>().join(", ")
    }
}

pub(super) fn format_hours(hours: u32) -> String {
    t!(policy.hours, count = hours)
}

/// The reminder settings of a policy. Set a reminder, an escalation, or both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct RemindersBody {
    /// The hours until everyone who can still approve is notified again, once. From 1 to 168.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remind_after_hours: Option<i64>,
    /// The hours until the team is notified, once. From 1 to 336, and more than `remindAfterHours`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub escalate_after_hours: Option<i64>,
    /// The team to notify, by ID or name. Escalation doesn't change who can approve.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub escalate_to: Option<String>,
}

/// The longest delay of a reminder: one week.
const MAX_REMINDER_HOURS: i64 = 168;

/// The longest delay of an escalation: two weeks.
const MAX_ESCALATION_HOURS: i64 = 336;

impl RemindersBody {
    /// Validates the settings, and adds an error for each invalid field.
    pub(super) fn check(&self, errors: &mut FieldErrors, roster: &Roster) -> Option<Reminders> {
        const REMIND_FIELD: &str = "reminders.remindAfterHours";
        const ESCALATE_FIELD: &str = "reminders.escalateAfterHours";
        const TEAM_FIELD: &str = "reminders.escalateTo";
        let remind_after =
            self.remind_after_hours.and_then(|after| validate_hours(errors, REMIND_FIELD, after, MAX_REMINDER_HOURS));
        let after = self
            .escalate_after_hours
            .and_then(|after| validate_hours(errors, ESCALATE_FIELD, after, MAX_ESCALATION_HOURS));
        // Check the order only if both numbers are valid.
        if let (Some(first), Some(then)) = (remind_after, after)
            && then <= first
        {
            errors.add(ESCALATE_FIELD, t!(policy_errors.escalation_too_early));
        }
        let named = self.escalate_to.as_deref().map(str::trim).filter(|team| !team.is_empty());
        let to = named.and_then(|text| {
            let team = roster.find_team(text);
            if team.is_none() {
                errors.add(TEAM_FIELD, roster.team_lookup_error(text));
            }
            team.map(|team| team.id)
        });
        match (self.escalate_after_hours, named) {
            (Some(_), None) => errors.add(TEAM_FIELD, t!(policy_errors.escalation_team_required)),
            (None, Some(_)) => errors.add(ESCALATE_FIELD, t!(policy_errors.escalation_hours_required)),
            (None, None) if self.remind_after_hours.is_none() => {
                errors.add(REMIND_FIELD, t!(policy_errors.reminder_required));
            }
            _ => {}
        }
        let escalation = after.zip(to).map(|(after, to)| Escalation { after, to });
        Some(Reminders { remind_after, escalation })
    }
}

impl From<&Reminders> for RemindersBody {
    fn from(reminders: &Reminders) -> Self {
        Self {
            remind_after_hours: reminders.remind_after.map(Into::into),
            escalate_after_hours: reminders.escalation.map(|escalation| escalation.after.into()),
            escalate_to: reminders.escalation.map(|escalation| escalation.to.to_string()),
        }
    }
}

/// Returns `value` if it's between 1 and the maximum, and adds an error otherwise.
fn validate_hours(errors: &mut FieldErrors, field: &str, value: i64, most: i64) -> Option<u32> {
    let hours = u32::try_from(value).ok().filter(|_| (1..=most).contains(&value));
    if hours.is_none() {
        errors.add(field, t!(policy_errors.hours_out_of_range, most));
    }
    hours
}
