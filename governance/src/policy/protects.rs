//! Which actions a template protects, and every action in words.

use super::Template;
use crate::action::{Action, Actions, Definition};
use crate::scope::Scope;
use std::borrow::Cow;
use std::collections::BTreeSet;

/// The ways out of a gate that nobody can satisfy: changing policies and starting break-glass. "Every action" leaves
/// them out unless somebody protects them on purpose.
pub const WAYS_OUT: [Action; 2] = [Action::EnvironmentPolicyUpdate, Action::BreakGlassInitiate];

impl Template {
    /// Whether it protects an action.
    pub fn protects(&self, action: Action) -> bool {
        if self.actions.is_empty() { !self.except_actions.contains(&action) } else { self.actions.contains(&action) }
    }

    /// Whether any request for the action could fall under it. Projects and the organization have no environment and no labels,
    /// and bindings to clusters and environments don't cover them.
    pub fn can_apply_to(&self, definition: &Definition) -> bool {
        let reaches = |kind: &Scope| match kind {
            Scope::Environment | Scope::Cluster => true,
            Scope::Project | Scope::Organization => {
                !self.conditions.limits_targets() && (self.scope == Scope::Organization || self.scope == *kind)
            }
        };
        self.protects(definition.action) && definition.targets.iter().any(reaches)
    }

    /// Whether it can apply to none of the organization's actions.
    pub fn can_never_apply(&self, actions: &Actions) -> bool {
        !actions.all().any(|definition| self.can_apply_to(definition))
    }
}

/// "every action", or "every action except starting break-glass and changing policies".
pub fn every_action(except: &BTreeSet<Action>, actions: &Actions) -> String {
    t!(policy.every_action_except, exceptions = but_for(except, actions))
}

/// " except starting break-glass and changing policies"; nothing where nothing is left out.
pub(super) fn but_for(except: &BTreeSet<Action>, actions: &Actions) -> String {
    // The ways out are the last of their categories, and starting break-glass is read first.
    let left_out: Vec<Cow<str>> = except.iter().rev().map(|action| doing(*action, actions)).collect();
    match left_out.as_slice() {
        [] => String::new(),
        [one] => t!(policy.except_one, action = one),
        [most @ .., last] => t!(policy.except_many, actions = most.join(", "), last),
    }
}

/// The same for the keys of actions, as they are written. What is no key is left out.
pub fn every_action_but(keys: &[String], actions: &Actions) -> String {
    every_action(&keys.iter().filter_map(|key| key.trim().to_ascii_lowercase().parse().ok()).collect(), actions)
}

fn doing(action: Action, actions: &Actions) -> Cow<'static, str> {
    actions.definition(action).map_or_else(|| action.to_string().into(), Definition::doing)
}
