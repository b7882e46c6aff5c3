//! Checks whether one policy can stand in for another that no longer applies.

use super::compare::compare_within;
use super::restricted::{admits_outsiders, insiders_at, narrow};
use super::targets::targets_in;
use crate::Timestamp;
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::grants::Insiders;
use crate::organization::resources::{Place, Resources, Target};
use crate::policy::{Policy, Template};
use std::collections::BTreeMap;

/// The targets at which two policies are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reach {
    /// One target, whose name and labels match both policies.
    MatchingTarget,
    /// Every target that a resource can ever have.
    #[cfg_attr(not(feature = "report"), allow(dead_code, reason = "only the report compares without a target"))]
    AnyTarget,
}

/// Judges replacements at single targets, and caches the comparisons. Both the rating of a change and the advice to
/// archive a policy come from here, so they agree.
pub(crate) struct Replacements<'a> {
    facts: &'a Facts,
    now: Timestamp,
    /// Whether the first policy replaces the second, where access is restricted to these people.
    compared: BTreeMap<(TemplateId, TemplateId, Insiders), bool>,
}

impl<'a> Replacements<'a> {
    pub fn new(facts: &'a Facts, now: Timestamp) -> Self {
        Self { facts, now, compared: BTreeMap::new() }
    }

    /// Whether `kept` requires at least as much as `lost` at a target that both cover.
    pub fn can_replace(&mut self, kept: &Policy, lost: &Policy, target: Target, budget: &SearchBudget) -> bool {
        let mut groups = vec![Insiders::default()];
        if admits_outsiders(&kept.template, &lost.template, self.facts) {
            groups.extend(insiders_at(&lost.template, target, self.facts));
        }

        groups.into_iter().all(|insiders| {
            *self.compared.entry((kept.id, lost.id, insiders.clone())).or_insert_with(|| {
                let facts = narrow(self.facts, insiders);
                asks_as_much(&kept.template, &lost.template, Reach::MatchingTarget, &facts, self.now, budget)
            })
        })
    }
}

/// Returns the environments and clusters within a resource at which requests can meet a policy.
pub(crate) fn protected_targets(
    template: &Template,
    place: Place,
    resources: &Resources,
) -> impl Iterator<Item = Target> {
    targets_in(place, resources).into_iter().filter(|target| can_apply(template, target, resources))
}

/// Whether requests at the target can meet the policy. Those for a cluster never meet one for deployments.
fn can_apply(template: &Template, target: &Target, resources: &Resources) -> bool {
    template.conditions.matches_target(target, resources)
        && (target.environment.is_some() || template.protects_clusters(resources))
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
