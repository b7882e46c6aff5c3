//! The actions that deleting a project implies (docs/reference/rules.md, section 3).
//!
//! This only decides which policies apply. The request's target stays the project, so freezes, schedules, access and
//! break-glass sessions see nothing else.

use super::{Mode, Place, PolicySet};
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Target};
use std::collections::BTreeSet;

impl PolicySet {
    /// Returns the further actions and targets whose policies a request must satisfy. Only deleting a project has any.
    ///
    /// It acts on each environment that the project has or had. It also changes policies wherever it ends an enforced
    /// binding of a policy or a schedule.
    pub(crate) fn implied_by(&self, action: Action, target: &Target, resources: &Resources) -> Vec<(Action, Target)> {
        let (Action::ProjectDelete, Place::Project(project)) = (action, target.narrowest_place()) else {
            return Vec::new();
        };
        let environments = Vec::from_iter(resources.environments_ever_in(project));

        let enforced = self.enforced_places(resources);
        let ends_binding_at = |within: &&Target| {
            enforced.contains(&Place::Project(project)) || enforced.contains(&within.narrowest_place())
        };
        let unbound = environments.iter().chain([target]).filter(ends_binding_at);

        let deletions = environments.iter().map(|environment| (Action::ProjectDelete, *environment));
        deletions.chain(unbound.map(|within| (Action::EnvironmentPolicyUpdate, *within))).collect()
    }

    /// Returns the places at which a policy or a schedule is bound and enforced.
    fn enforced_places(&self, resources: &Resources) -> BTreeSet<Place> {
        let of_policies = self.bindings.iter().map(|binding| (binding.place, binding.mode));
        let of_schedules = resources.schedules().iter().flat_map(|bound| &bound.bindings);
        let all = of_policies.chain(of_schedules.map(|binding| (binding.place, binding.mode)));
        all.filter(|(_, mode)| *mode == Mode::Enforce).map(|(place, _)| place).collect()
    }
}

impl Resources {
    /// Whether a request for the action can name this target, or acts on it by deleting its project.
    pub(crate) fn can_act_on(&self, action: Action, target: &Target) -> bool {
        let is_environment = target.environment.is_some() && target.cluster.is_none();
        (action == Action::ProjectDelete && is_environment) || self.check(action, target).is_ok()
    }
}
