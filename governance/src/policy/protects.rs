//! Determines which actions a template protects, and describes "every action" with its exceptions.

use super::Template;
use crate::organization::action::{Action, Actions, Definition};
use crate::support::scope::Scope;
use std::borrow::Cow;
use std::collections::BTreeSet;

/// The actions that recover from an unsatisfiable policy: changing policies and starting break-glass. "Every action"
/// excludes them unless someone protects them on purpose.
pub const RECOVERY_ACTIONS: [Action; 2] = [Action::EnvironmentPolicyUpdate, Action::BreakGlassInitiate];

impl Template {
    pub fn protects(&self, action: Action) -> bool {
        if self.actions.is_empty() { !self.except_actions.contains(&action) } else { self.actions.contains(&action) }
    }

    /// Whether the policy could apply to any request for the action. Projects and the organization have no environment
    /// or labels, and bindings to clusters and environments don't cover them. But deleting a project acts on its
    /// environments.
    pub fn can_apply_to(&self, definition: &Definition) -> bool {
        let reaches = |kind: &Scope| match kind {
            Scope::Environment | Scope::Cluster => true,
            Scope::Project | Scope::Organization => {
                !self.conditions.limits_targets() && (self.scope == Scope::Organization || self.scope == *kind)
            }
        };
        let action = definition.action;
        self.protects(action) && (action == Action::ProjectDelete || definition.targets.iter().any(reaches))
    }

    /// Whether the policy can't apply to any of the organization's actions.
    pub fn can_never_apply(&self, actions: &Actions) -> bool {
        !actions.all().any(|definition| self.can_apply_to(definition))
    }
}

/// Returns "every action", or a phrase such as "every action except starting break-glass and changing policies".
pub fn every_action(except: &BTreeSet<Action>, actions: &Actions) -> String {
    t!(policy.every_action_except, exceptions = exceptions_suffix(except, actions))
}

/// Returns a suffix such as " except starting break-glass and changing policies". Empty if there are no exceptions.
pub(super) fn exceptions_suffix(except: &BTreeSet<Action>, actions: &Actions) -> String {
    // Reverse the order so that the phrase names starting break-glass first, then changing policies.
    let left_out: Vec<Cow<str>> = except.iter().rev().map(|action| action_phrase(*action, actions)).collect();
    match left_out.as_slice() {
        [] => String::new(),
        [one] => t!(policy.except_one, action = one),
        [most @ .., last] => t!(policy.except_many, actions = most.join(", "), last),
    }
}

/// Like [`every_action`], with the exceptions given as action keys. Invalid keys are ignored.
pub fn every_action_but(keys: &[String], actions: &Actions) -> String {
    every_action(&keys.iter().filter_map(|key| key.trim().to_ascii_lowercase().parse().ok()).collect(), actions)
}

fn action_phrase(action: Action, actions: &Actions) -> Cow<'static, str> {
    actions.definition(action).map_or_else(|| action.to_string().into(), Definition::except_phrase)
}
