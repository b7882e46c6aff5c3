//! Schedules: windows that deny or allow, once or repeated, in a time zone (docs/reference/timing.md, "Schedules").
//!
//! Windows are kept as local times and compared with the local clock. So an hour that the clocks skip never comes, and
//! an hour that they repeat counts both times.

mod body;
mod describe;
mod periods;
mod repeat;
mod window;

pub use body::{MAX_WINDOWS, ScheduleBody};
pub use periods::{HORIZON, Period, next_opening};
pub(crate) use periods::{first_second, split_at_clock_changes};
pub use repeat::Repeat;
pub use window::{Window, WindowBody, WindowKind, format_local};

use crate::organization::action::Action;
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The content of a schedule. [`ScheduleBody`] is its input format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Schedule {
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    pub timezone: Tz,
    pub windows: Vec<Window>,
    /// The actions that wait while the schedule is closed. Empty means those that a freeze blocks.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub actions: BTreeSet<Action>,
    /// The actions left out of that default.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub except_actions: BTreeSet<Action>,
}

impl Schedule {
    /// Whether the schedule lists or excludes an action by name.
    pub fn mentions(&self, action: Action) -> bool {
        self.actions.contains(&action) || self.except_actions.contains(&action)
    }

    pub(crate) fn has_open_hours(&self) -> bool {
        self.windows.iter().any(|window| window.kind == WindowKind::Allow)
    }

    /// Whether an action waits while the schedule is closed.
    pub fn covers(&self, action: Action, blocked_by_freeze: bool) -> bool {
        if self.actions.is_empty() {
            blocked_by_freeze && !self.except_actions.contains(&action)
        } else {
            self.actions.contains(&action)
        }
    }
}
