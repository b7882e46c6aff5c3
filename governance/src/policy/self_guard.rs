//! Policies that guard themselves (docs/reference/rules.md, section 12).
//!
//! A request that would lift a guard needs that policy's approvals, whatever its actions and conditions are.

use super::{Conditions, Mode, Policy, PolicyMatch, PolicySet, Template};
use crate::ids::{ProjectId, TemplateId};
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Target};
use std::collections::BTreeSet;

impl PolicySet {
    /// Returns the guards that an action on a target can lift. For a change of policies, those are all that are there.
    pub(crate) fn guards_at(&self, action: Action, target: &Target, resources: &Resources) -> BTreeSet<TemplateId> {
        let lifted = match (action, target.project) {
            _ if self.guards.is_empty() => Vec::new(),
            (Action::EnvironmentPolicyUpdate, _) => {
                self.enforced_at(target, resources).into_iter().map(|policy| policy.id).collect()
            }
            (Action::ProjectDelete, Some(project)) => self.lifted_by_deleting(project, resources),
            _ => Vec::new(),
        };
        lifted.into_iter().filter(|id| self.guards.contains(id)).collect()
    }

    /// A project's bindings end with it, and its clusters lose the policies of its environments.
    fn lifted_by_deleting(&self, project: ProjectId, resources: &Resources) -> Vec<TemplateId> {
        let enforced = self.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
        let ended = enforced.filter(|binding| binding.place.target(resources).project == Some(project));

        let own = resources.environments().filter(|environment| environment.project == project);
        let after = own.fold(resources.clone(), |all, environment| all.without_environment(environment.id));
        let of_clusters = self.lost_by_clusters(resources, &after).into_iter().map(|(policy, _)| policy.id);

        ended.map(|binding| binding.policy).chain(of_clusters).collect()
    }

    /// Returns a guard as the request that lifts it stores it: who approves and how, without its other conditions.
    pub(super) fn match_as_guard(&self, policy: &Policy) -> PolicyMatch {
        let template = Template {
            // Otherwise someone could start the change with a token, and then approve it.
            conditions: Conditions {
                unknown_trigger: policy.template.conditions.unknown_trigger,
                ..Conditions::default()
            },
            wait_minutes: None,
            require_success_in: None,
            ..policy.template.clone()
        };
        PolicyMatch {
            policy: Policy { template, ..*policy },
            bindings: self.enforced_bindings_of(policy.id).cloned().collect(),
            mode: Mode::Enforce,
            is_guard: true,
        }
    }
}
