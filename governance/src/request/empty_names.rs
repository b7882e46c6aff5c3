//! Validates target names that were sent empty (docs/reference/rules.md, section 2). An unset variable must not widen a
//! target so that it escapes a policy or a freeze, but some clients send empty fields for names that they don't have.

use crate::facts::Facts;
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Target};
use crate::policy::Mode;
use crate::support::fields::FieldErrors;
use std::iter::once;

/// The names of a target that the caller sent as empty strings.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EmptyNames {
    pub project: bool,
    pub environment: bool,
    pub cluster: bool,
}

impl EmptyNames {
    /// Refuses the request if filling in the empty names could give a target with a policy or a freeze that `target`
    /// lacks. Time conditions are ignored, so that the result doesn't depend on the time.
    pub(crate) fn check(self, action: Action, target: &Target, facts: &Facts) -> Result<(), FieldErrors> {
        let Facts { resources, policies, .. } = facts;
        let protecting = |target: &Target| {
            policies.enforced_at(target, resources).into_iter().filter(|one| one.template.protects(action))
        };
        let narrower = self.completions(*target, resources).filter(|other| other != target);
        for other in narrower.filter(|other| resources.check(action, other).is_ok()) {
            let name = || resources.name(&other);
            let blocked = resources.actions().definition(action).is_some_and(|definition| definition.blocked_by_freeze);
            let schedules = |target: Target| {
                let bound = resources.schedules().iter().filter(move |bound| bound.schedule.covers(action, blocked));
                bound.filter(move |bound| bound.mode_at(&[target], resources) == Some(Mode::Enforce))
            };
            let is_frozen = (other.environment != target.environment && resources.freeze(&other).is_some() && blocked)
                || schedules(other).any(|bound| schedules(*target).all(|own| own.id != bound.id));
            let message = match protecting(&other).find(|policy| protecting(target).all(|own| own.id != policy.id)) {
                Some(policy) => t!(resources.empty_name_skips_policy, policy = policy.template.name, target = name()),
                None if is_frozen => t!(resources.empty_name_skips_freeze, target = name()),
                None => continue,
            };
            let mut errors = FieldErrors::default();
            for (field, was_filled_in) in [
                ("target.project", self.project && other.project != target.project),
                ("target.environment", other.environment != target.environment),
                ("target.cluster", other.cluster != target.cluster),
            ] {
                if was_filled_in {
                    errors.add(field, message.clone());
                }
            }
            return Err(errors);
        }
        Ok(())
    }

    /// Returns every target that could result from filling in the empty names.
    fn completions(self, target: Target, resources: &Resources) -> impl Iterator<Item = Target> {
        let any_project = self.project && target.project.is_none();
        let projects = resources.projects().take_while(move |_| any_project);
        let projects = projects.map(move |project| Target { project: Some(project.id), ..target });
        let environments = (resources.environments().take_while(move |_| self.environment))
            .filter(move |environment| any_project || target.project == Some(environment.project))
            .map(move |environment| Target { cluster: target.cluster, ..Target::for_environment(environment) });
        let without_cluster = once(target).chain(environments).chain(projects);
        let on_clusters = without_cluster.clone().flat_map(move |place| {
            let is_open = self.cluster && resources.cluster_of(&place).is_none();
            let clusters = resources.clusters().take_while(move |_| is_open);
            clusters.map(move |cluster| Target { cluster: Some(cluster.id), ..place })
        });
        without_cluster.chain(on_clusters)
    }
}
