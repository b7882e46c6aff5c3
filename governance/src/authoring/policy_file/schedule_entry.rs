//! A schedule as a policy file has it.

use crate::organization::resources::BoundSchedule;
use crate::timing::schedule::{ScheduleBody, WindowBody};
use serde::{Deserialize, Serialize};

/// A schedule in a policy file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ScheduleEntry {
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
    /// Limits the binding to the organization to what has or counts as one of these names. Omit to keep the limit, and
    /// write `[]` for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environments: Option<Vec<String>>,
    pub windows: Vec<WindowBody>,
}

impl From<&BoundSchedule> for ScheduleEntry {
    fn from(bound: &BoundSchedule) -> Self {
        let ScheduleBody { name, description, timezone, actions, except_actions, windows } = (&bound.schedule).into();
        let environments = (!bound.environments.is_empty()).then(|| bound.environments.clone());
        Self { name, description, timezone, actions, except_actions, windows, environments }
    }
}

impl ScheduleEntry {
    pub(super) fn body(&self) -> ScheduleBody {
        let Self { name, description, timezone, actions, except_actions, windows, environments: _ } = self.clone();
        ScheduleBody { name, description, timezone, actions, except_actions, windows }
    }
}
