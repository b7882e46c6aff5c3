//! The further actions that a request implies (docs/reference/rules.md, section 3).
//!
//! This only decides which policies apply. The request keeps its target, so freezes, schedules, access and break-glass
//! sessions see nothing else.

use super::{Mode, Place, PolicySet};
use crate::ids::ProjectId;
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Scope, Target};
use std::collections::BTreeSet;

impl PolicySet {
    /// Returns the further actions and targets whose policies a request must satisfy.
    ///
    /// An action on a whole cluster acts on each environment there, unless it's a change that the cluster's gate has
    /// seen. That names the environments of its namespaces itself, as a change of policies names all that it affects.
    pub(crate) fn implied_by(
        &self,
        action: Action,
        target: &Target,
        is_at_gate: bool,
        resources: &Resources,
    ) -> Vec<(Action, Target)> {
        if let (Action::ProjectDelete, Place::Project(project)) = (action, target.narrowest_place()) {
            return self.implied_by_deleting(project, resources);
        }
        let Some(cluster) = target.cluster.filter(|_| !is_at_gate && action != Action::EnvironmentPolicyUpdate) else {
            return Vec::new();
        };

        // Naming an environment that isn't on the cluster narrows nothing down.
        let hosted = Vec::from_iter(resources.environments_on(cluster));
        let is_narrowed = hosted.iter().any(|one| one.environment == target.environment);
        let acts_on_cluster = resources.actions().definition_or_placeholder(action).targets.contains(&Scope::Cluster);
        if is_narrowed || !acts_on_cluster { Vec::new() } else { hosted.into_iter().map(|one| (action, one)).collect() }
    }

    /// Deleting a project acts on each environment that it has or had. It also changes policies wherever it ends an
    /// enforced binding of a policy or a schedule.
    fn implied_by_deleting(&self, project: ProjectId, resources: &Resources) -> Vec<(Action, Target)> {
        let target = &Place::Project(project).target(resources);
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
