//! The input format for schedules in forms, REST bodies and files.

use super::{Schedule, WindowBody};
use crate::organization::action::{Action, Actions};
use crate::support::fields::{FieldErrors, optional_text, required_line};
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub const MAX_WINDOWS: usize = 200;

/// A repeated window is checked day by day, so it costs more than a single one.
const MAX_REPEATED_WINDOWS: usize = 50;

/// The definition of a schedule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ScheduleBody {
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The time zone of the windows, such as `Europe/Berlin`. Defaults to the one that the organization has now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timezone: Option<String>,
    /// The keys of the actions that wait while the schedule is closed. Leave empty for those that a freeze blocks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<String>,
    /// Keys of actions that don't wait, if `actions` is empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except_actions: Vec<String>,
    pub windows: Vec<WindowBody>,
}

impl ScheduleBody {
    /// Validates all fields. Errors of windows have paths such as `windows[2].end`.
    pub fn check(&self, known_actions: &Actions, organization_zone: Tz) -> Result<Schedule, FieldErrors> {
        let mut errors = FieldErrors::default();
        let name = required_line(&mut errors, "name", &self.name, 120);
        let description = optional_text(&mut errors, "description", &self.description, 2000);
        let timezone = self.zone(organization_zone).map_err(|found| errors.0.extend(found.0)).unwrap_or_default();
        let actions = find_actions(&mut errors, "actions", &self.actions, known_actions);
        let except_actions = find_actions(&mut errors, "exceptActions", &self.except_actions, known_actions);
        if !actions.is_empty() && !except_actions.is_empty() {
            errors.add("exceptActions", t!(policy_errors.except_with_actions));
        }
        if actions.contains(&Action::EnvironmentPolicyUpdate) || actions.contains(&Action::BreakGlassInitiate) {
            errors.add("actions", t!(schedules.recovery_actions));
        }
        let repeated = self.windows.iter().filter(|window| window.repeat.is_some()).count();
        if self.windows.is_empty() {
            errors.add("windows", t!(schedules.no_windows));
        } else if self.windows.len() > MAX_WINDOWS || repeated > MAX_REPEATED_WINDOWS {
            errors.add("windows", t!(schedules.too_many_windows, most = MAX_WINDOWS, repeated = MAX_REPEATED_WINDOWS));
            return Err(errors);
        }
        let mut windows = Vec::new();
        for (index, window) in self.windows.iter().enumerate() {
            match window.check(timezone) {
                Ok(window) => windows.push(window),
                Err(found) => errors.add_under(&format!("windows[{index}]"), found),
            }
        }
        errors.or(Schedule { name, description, timezone, windows, actions, except_actions })
    }

    /// Returns the time zone of the windows.
    pub fn zone(&self, organization_zone: Tz) -> Result<Tz, FieldErrors> {
        let named = self.timezone.as_deref().filter(|name| !name.trim().is_empty());
        named.map_or(Ok(organization_zone), str::parse).map_err(|why| FieldErrors::one("timezone", why.to_string()))
    }
}

fn find_actions(errors: &mut FieldErrors, field: &str, keys: &[String], known: &Actions) -> BTreeSet<Action> {
    keys.iter().filter_map(|key| known.find(key).map_err(|why| errors.add(field, why.to_string())).ok()).collect()
}

impl From<&Schedule> for ScheduleBody {
    fn from(schedule: &Schedule) -> Self {
        let keys = |actions: &BTreeSet<Action>| actions.iter().map(Action::to_string).collect();
        Self {
            name: schedule.name.clone(),
            description: schedule.description.clone(),
            timezone: Some(schedule.timezone.name().to_owned()),
            actions: keys(&schedule.actions),
            except_actions: keys(&schedule.except_actions),
            windows: schedule.windows.iter().cloned().map(WindowBody::from).collect(),
        }
    }
}
