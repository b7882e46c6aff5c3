//! Changes to policies and custom actions: the resources they affect, how they're applied, and the problems they would
//! cause.

pub(crate) mod actions;
mod apply;
mod touches;
mod warnings;

pub use apply::{Applied, Obstacle, Step};
pub use warnings::PolicyWarning;

use crate::action::{Actions, CustomAction};
use crate::facts::Facts;
use crate::policy::{Change, ChangeSet};

impl ChangeSet {
    /// Returns a copy with the current policies and actions in place of the new versions, for showing a diff. Returns
    /// `None` if no change replaces anything.
    pub fn before(&self, facts: &Facts) -> Option<Self> {
        let replaces = |change: &Change| matches!(change, Change::Save { .. } | Change::ChangeAction { .. });
        let now = |change: &Change| match change {
            Change::Save { policy, base, template } => {
                let known = facts.policies.policy(*policy).map_or(template, |known| &known.template);
                Change::Save { policy: *policy, base: *base, template: known.clone() }
            }
            Change::ChangeAction { action, base } => {
                let known = facts.directory.actions().own(action.definition.action).unwrap_or(action);
                Change::ChangeAction { action: known.clone(), base: *base }
            }
            other => other.clone(),
        };
        self.changes.iter().any(replaces).then(|| Self { changes: self.changes.iter().map(now).collect() })
    }

    /// Returns the organization's actions after these changes, even if other changes in the set can't be applied.
    pub(crate) fn actions_after(&self, before: &Actions) -> Actions {
        self.changes.iter().fold(before.clone(), |actions, change| {
            let archived = |archived, known: &CustomAction| CustomAction { archived, ..known.clone() };
            let after = match change {
                Change::CreateAction { action } | Change::ChangeAction { action, .. } => Some(action.clone()),
                Change::ArchiveAction { action } => actions.own(*action).map(|known| archived(true, known)),
                Change::RestoreAction { action } => actions.own(*action).map(|known| archived(false, known)),
                _ => None,
            };
            match after {
                Some(after) => actions.with(after),
                None => actions,
            }
        })
    }
}
