//! Changes to policies and custom actions: the resources they affect, how they're applied, and their warnings.

pub(crate) mod actions;
mod affected_targets;
mod apply;
pub(crate) mod cluster_gate;
mod gaps;
mod guards;
mod payload;
pub(crate) mod resources;
pub(crate) mod safeguards;
pub(crate) mod schedules;
mod warnings;

pub use apply::{AppliedChanges, ChangeError, ChangeStep};
pub use gaps::{BindingOption, binding_options, open_as_production, protected_as_production};
pub use warnings::PolicyWarning;

use crate::facts::Facts;
use crate::organization::action::{Actions, CustomAction};
use crate::policy::{Change, ChangeSet};

impl ChangeSet {
    /// Returns a copy with the current policies and actions in place of the new versions, for showing a diff. Returns
    /// `None` if no change replaces anything.
    pub fn with_current_versions(&self, facts: &Facts) -> Option<Self> {
        let replaces = |change: &Change| {
            matches!(change, Change::Save { .. } | Change::ChangeAction { .. } | Change::SetGate { .. })
                || matches!(change, Change::SaveSchedule { next } if next.version > 1)
                || matches!(change, Change::Resource(change) if change.undone(facts) != *change)
        };
        let with_current = |change: &Change| match change {
            Change::Save { policy, base, template } => {
                let current = facts.policies.policy(*policy).map_or(template, |current| &current.template);
                Change::Save { policy: *policy, base: *base, template: current.clone() }
            }
            Change::ChangeAction { action, base } => {
                let current = facts.resources.actions().custom_for(action.definition.action).unwrap_or(action);
                Change::ChangeAction { action: current.clone(), base: *base }
            }
            Change::SetGate { cluster, base, .. } => {
                let settings = facts.resources.gate(*cluster).cloned().unwrap_or_default();
                Change::SetGate { cluster: *cluster, base: *base, settings }
            }
            Change::SaveSchedule { next } => {
                Change::SaveSchedule { next: facts.resources.schedule(next.id).unwrap_or(next).clone() }
            }
            Change::Resource(change) => Change::Resource(change.undone(facts)),
            other => other.clone(),
        };
        self.changes.iter().any(replaces).then(|| Self { changes: self.changes.iter().map(with_current).collect() })
    }

    /// Returns the organization's actions after these changes, even if other changes in the set can't be applied.
    pub(crate) fn actions_after(&self, before: &Actions) -> Actions {
        self.changes.iter().fold(before.clone(), |actions, change| {
            let archived = |archived, existing: &CustomAction| CustomAction { archived, ..existing.clone() };
            let after = match change {
                Change::CreateAction { action } | Change::ChangeAction { action, .. } => Some(action.clone()),
                Change::ArchiveAction { action } => {
                    actions.custom_for(*action).map(|existing| archived(true, existing))
                }
                Change::RestoreAction { action } => {
                    actions.custom_for(*action).map(|existing| archived(false, existing))
                }
                _ => None,
            };
            match after {
                Some(after) => actions.with(after),
                None => actions,
            }
        })
    }
}
