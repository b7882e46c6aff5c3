//! Checks whether one policy can stand in for another that no longer applies.

use super::compare::compare_within;
use crate::Timestamp;
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::organization::resources::Resources;
use crate::policy::Template;

/// The targets at which two policies are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reach {
    /// One target, whose name and labels match both policies.
    MatchingTarget,
    /// Every target that a resource can ever have.
    #[cfg_attr(not(feature = "report"), allow(dead_code, reason = "only the report compares without a target"))]
    AnyTarget,
}

/// Whether `kept` requires at least as much as `lost`, whatever their scopes. Returns `false` if that can't be decided.
pub(crate) fn asks_as_much(
    kept: &Template,
    lost: &Template,
    reach: Reach,
    facts: &Facts,
    now: Timestamp,
    budget: &SearchBudget,
) -> bool {
    // No list has the actions that are defined later.
    if lost.actions.is_empty() && !kept.actions.is_empty() {
        return false;
    }
    let [lost, kept] = [lost, kept].map(|template| {
        let mut template = Template { scope: lost.scope, ..template.clone() };
        if reach == Reach::MatchingTarget {
            (template.conditions.environments, template.conditions.labels) = Default::default();
        }
        template
    });
    let resources = Resources::default().with_actions(facts.resources.actions().clone());
    !compare_within(&lost, &kept, &[], &Facts { resources, ..facts.clone() }, now, budget).change().can_weaken()
}
