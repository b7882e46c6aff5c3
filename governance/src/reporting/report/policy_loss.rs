//! Judges a lost policy at its place: does an enforced policy at or above that place ask at least as much?
//!
//! One such policy replaces the lost one, whatever its `scope`. For example, an equal policy on the project `api` or on
//! the organization replaces one on `api / production`. If the comparison can't decide which policy requires more, the
//! loss stays.
//!
//! - If the policy was lost at an environment, the two are compared for that environment's current name and labels.
//! - If it was lost at a project, a cluster or the organization, they're also compared for any environment that could
//!   be added later. So a policy that is limited to `production` doesn't replace one for all of `api`, even if `api`
//!   has no other environment yet.

use super::history::{History, PolicyVersion};
use super::namespaces::matches_conditions;
use crate::Timestamp;
use crate::authoring::analysis::replacement::{Reach, asks_as_much};
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::action::{Actions, CustomAction};
use crate::organization::resources::Resources;
use crate::policy::{Place, Policy, Scope, Template};
use crate::reporting::evidence::Uncovered;
use std::collections::BTreeMap;

/// The limit on each comparison of two policies. Beyond it, a loss stays, and the server's verdict on a version decides.
pub(super) const MAX_COMPARISON_STEPS: usize = 200_000;

/// A version of a policy that a place no longer has.
#[derive(Clone, Debug)]
pub(super) struct LostPolicy {
    version: PolicyVersion,
    pub place: Place,
    /// Whether the policy is still bound, and only the place's name, labels or cluster changed.
    is_still_bound: bool,
}

impl LostPolicy {
    /// Returns `None` if the log lacks the policy's rules.
    pub fn current(id: TemplateId, place: Place, history: &History) -> Option<Self> {
        Some(Self { version: (id, history.current_policy(id)?.version), place, is_still_bound: false })
    }

    pub const fn from_uncovered(Uncovered { policy, place }: &Uncovered) -> Self {
        Self { version: (policy.id, policy.version), place: *place, is_still_bound: true }
    }
}

/// Compares each pair of versions once, with the members of that moment.
#[derive(Clone, Debug, Default)]
pub(super) struct Replacements(BTreeMap<(PolicyVersion, PolicyVersion, Reach), bool>);

impl Replacements {
    /// Whether another policy replaces the lost one, or that one matches its place again. Its own later versions
    /// and bindings are followed in `protection`.
    pub fn is_replaced(&mut self, lost: &LostPolicy, history: &History, now: Timestamp) -> bool {
        let Some(old) = history.policies.get(&lost.version) else { return false };
        // A binding to anything wider than an environment also covered the targets that come later.
        let is_one_target = lost.is_still_bound || lost.place.scope() == Scope::Environment;
        let attributes = if is_one_target { history.places.describe(lost.place) } else { None };
        let reach = if attributes.is_some() { Reach::MatchingTarget } else { Reach::AnyTarget };
        let target = history.places.target(lost.place);
        let applies = |kept: &&Policy| {
            (kept.id != old.id || (lost.is_still_bound && attributes.is_some()))
                && history.enforced_places(kept.id).any(|place| target.is_within(place))
                && attributes.as_ref().is_none_or(|at| matches_conditions(at, &kept.template) == Some(true))
        };
        history.enforced_policies().filter_map(|id| history.current_policy(id)).filter(applies).any(|kept| {
            *self.0.entry(((kept.id, kept.version), lost.version, reach)).or_insert_with(|| {
                let roster = history.roster(history.members.keys().copied(), &[old, kept]);
                let resources = Resources::default().with_actions(named_actions([&old.template, &kept.template]));
                let (facts, budget) =
                    (Facts { roster, resources, ..Facts::default() }, SearchBudget::new(MAX_COMPARISON_STEPS));
                asks_as_much(&kept.template, &old.template, reach, &facts, now, &budget)
            })
        })
    }
}

/// Returns the built-in actions and the custom ones that the templates name. The log lacks their definitions.
pub(super) fn named_actions(templates: [&Template; 2]) -> Actions {
    let named = templates.into_iter().flat_map(|template| template.actions.iter().chain(&template.except_actions));
    let definitions = named.map(|action| Actions::default().definition_or_placeholder(*action));
    Actions::new(definitions.map(|definition| CustomAction { definition, payload_schema: None, archived: false }))
}
