//! Checks whether a policy version applies to a past request.

use super::PastRequest;
use crate::facts::Facts;
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::policy::{Place, Template};
use crate::request::targets;

/// A template, and the resources at which the replay assumes it's enforced.
#[derive(Clone, Copy, Debug)]
pub struct Coverage<'a> {
    pub template: &'a Template,
    pub places: &'a [Place],
    pub facts: &'a Facts,
}

impl Coverage<'_> {
    /// Returns whether the template applies to the request, or `None` if all of the request's targets were deleted.
    ///
    /// Checks the resource, action, environment, labels and time like [`crate::policy::resolve`], without explanations.
    /// The `changes` condition is left to [`super::Replay::add_request`].
    pub fn applies_to_request(&self, past: &PastRequest) -> Option<bool> {
        let targets = targets(past.target, &past.touches);
        let known: Vec<&Target> = targets.iter().filter(|target| self.facts.resources.has_target(target)).collect();
        (!known.is_empty()).then(|| known.iter().any(|target| self.applies_to_target(past, target)))
    }

    fn applies_to_target(&self, past: &PastRequest, target: &Target) -> bool {
        let Self { template, places, facts } = self;
        let covers = |(action, target): (Action, Target)| {
            template.protects(action)
                && places.iter().any(|place| place.contains_target(&target, &facts.resources))
                && template.conditions.matches_target(&target, &facts.resources)
        };
        let implied = facts.policies.implied_by(past.action, target, past.is_at_gate, &facts.resources);
        (covers((past.action, *target)) || implied.into_iter().any(covers))
            && template.conditions.matches_time(past.opened_at, facts.settings.timezone)
            && template.conditions.matches_schedule(past.opened_at, &facts.resources)
    }
}
