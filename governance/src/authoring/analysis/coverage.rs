//! Computes a policy's coverage: the requests that it matches, as sets of times (moments), targets and actions.
//!
//! A policy matches if the target is within a resource that it's bound to (a [`Place`]), it protects the action, and
//! its conditions hold. Each test depends on only one of the three sets, so the coverage is their Cartesian product.
//! The sets come from the evaluator's own functions ([`Place::for_target`], [`Template::protects`],
//! [`crate::policy::Conditions::environment_keys`], `matches_time` and [`crate::policy::RequiredLabels::matches`]). A
//! property test checks the product against [`crate::policy::resolve`].

use super::space::{ActionGroup, Cell, Space, bits_where};
use crate::organization::people::Permission;
use crate::organization::resources::Target;
use crate::policy::{Place, Template};
use crate::support::names::key;
use fixedbitset::FixedBitSet;
use std::collections::BTreeMap;

/// The requests that a policy matches, given the resources that it's bound to.
#[derive(Clone, Debug)]
pub struct Coverage {
    pub(super) moments: FixedBitSet,
    /// The targets that are within a bound resource, and whose environment name and labels meet the conditions.
    pub(super) targets: FixedBitSet,
    pub(super) actions: FixedBitSet,
}

impl Coverage {
    pub(super) fn intersection(&self, other: &Self) -> Self {
        Self {
            moments: &self.moments & &other.moments,
            targets: &self.targets & &other.targets,
            actions: &self.actions & &other.actions,
        }
    }
}

impl Space<'_> {
    /// Returns the coverage of a template bound at `places`. The space must have been built with these places.
    pub fn coverage<'p>(&self, template: &Template, places: impl IntoIterator<Item = &'p Place>) -> Coverage {
        let conditions = &template.conditions;
        let mut in_places = FixedBitSet::with_capacity(self.targets.len());
        for place in places.into_iter().filter_map(|place| self.targets_by_place.get(place)) {
            in_places |= place;
        }

        // Test each distinct environment name only once, because many targets share one.
        let required_names = conditions.environment_keys();
        let mut matches_by_name = BTreeMap::new();
        let mut has_name = |target: &Target| {
            let names = self.resources.environment_names(target);
            *matches_by_name.entry(names).or_insert_with(|| names.all().any(|name| required_names.contains(&key(name))))
        };
        let required = &conditions.labels;
        let labelled = |target: &Target| required.is_empty() || required.matches(&self.resources.labels_at(target));
        let mut targets = FixedBitSet::with_capacity(self.targets.len());
        for index in in_places.ones() {
            let target = &self.targets[index];
            targets.set(index, (required_names.is_empty() || has_name(target)) && labelled(target));
        }

        Coverage {
            moments: bits_where(self.moments.len(), |at| {
                conditions.matches_time(self.moments[at], self.organization_zone)
            }),
            targets,
            actions: bits_where(self.actions.len(), |action| template.protects(self.actions[action])),
        }
    }

    /// Returns the first request in the coverage, or `None` if the coverage is empty.
    pub fn first(&self, coverage: &Coverage) -> Option<Cell> {
        self.first_with_actions(&coverage.actions, coverage)
    }

    fn first_with_actions(&self, actions: &FixedBitSet, coverage: &Coverage) -> Option<Cell> {
        let at = coverage.moments.minimum()?;
        let first_in_group = |group: &ActionGroup| {
            Some(((actions & &group.actions).minimum()?, (&group.targets & &coverage.targets).minimum()?))
        };
        let (action, target) = self.action_groups.iter().filter_map(first_in_group).min()?;
        Some(self.cell(action, target, at))
    }

    /// Returns a request that is in `coverage` but not in `other`.
    pub fn first_outside(&self, coverage: &Coverage, other: &Coverage) -> Option<Cell> {
        let at = coverage.moments.minimum()?;
        let uncovered_moment = first_missing(&coverage.moments, &other.moments);
        let first_in_group = |group: &ActionGroup| {
            let actions = &coverage.actions & &group.actions;
            let targets = &coverage.targets & &group.targets;
            let target = targets.minimum()?;
            let unprotected = first_missing(&actions, &other.actions).map(|action| (action, target, at));
            let protected = (&actions & &other.actions).minimum().and_then(|action| {
                let uncovered_target = first_missing(&targets, &other.targets).map(|target| (action, target, at));
                uncovered_target.or_else(|| Some((action, target, uncovered_moment?)))
            });
            unprotected.into_iter().chain(protected).min()
        };
        let (action, target, at) = self.action_groups.iter().filter_map(first_in_group).min()?;
        Some(self.cell(action, target, at))
    }

    /// Returns one request from the coverage for each minimal set of permissions needed to open it. Larger sets are
    /// skipped, because a member who has them can also open the requests that need a subset.
    pub(super) fn first_per_permission_set(&self, coverage: &Coverage) -> Vec<Cell> {
        let candidates = self.actions_by_permissions.iter().filter_map(|(needs, actions)| {
            let cell = self.first_with_actions(&(&coverage.actions & actions), coverage)?;
            Some((*needs, cell))
        });
        let candidates: Vec<(&[Permission], Cell)> = candidates.collect();
        let has_proper_subset = |needs: &[Permission], other: &[Permission]| {
            other.len() < needs.len() && other.iter().all(|needed| needs.contains(needed))
        };
        let is_minimal = |needs: &[Permission]| !candidates.iter().any(|(other, _)| has_proper_subset(needs, other));
        candidates.iter().filter(|(needs, _)| is_minimal(needs)).map(|(_, cell)| *cell).collect()
    }
}

/// Returns the smallest index that only `bits` has. Unlike `difference`, this compares whole words.
fn first_missing(bits: &FixedBitSet, other: &FixedBitSet) -> Option<usize> {
    (&(bits ^ other) & bits).minimum()
}
