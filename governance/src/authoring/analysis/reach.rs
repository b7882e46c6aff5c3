//! The actions that a policy effectively protects, given its bindings and conditions.

use super::condition_terms::ConditionTerms;
use super::targets::distinct_targets;
use crate::organization::action::Action;
use crate::organization::resources::Resources;
use crate::policy::{Place, Template};
use std::collections::BTreeSet;

/// Returns the actions for which a request can match the policy, if it's bound to the resources `places`. A binding to
/// the organization also covers resources that don't exist yet.
pub fn protected_actions(template: &Template, places: &BTreeSet<Place>, resources: &Resources) -> BTreeSet<Action> {
    let possible = resources.actions().all().filter(|definition| template.can_apply_to(definition));
    let possible = possible.map(|definition| definition.action);
    if places.contains(&Place::Organization) {
        return possible.collect();
    }
    let terms = ConditionTerms::from_conditions([&template.conditions]);
    let mut covered = distinct_targets(resources, places, &terms);
    covered.retain(|target| {
        Place::for_target(target, resources).any(|place| places.contains(&place))
            && template.conditions.matches_target(target, resources)
    });
    possible.filter(|action| covered.iter().any(|target| resources.can_act_on(*action, target))).collect()
}
