//! The part of the request space that a bound template matches.
//!
//! A template matches if the target is within one of its places, it protects the action, and its conditions hold. Each
//! test depends on one axis only, so the coverage is the Cartesian product of one set per axis. The sets are computed
//! with the evaluator's own functions ([`Place::holds`], [`Template::protects`],
//! [`crate::policy::Conditions::environment_keys`], `hold_at` and [`crate::policy::RequiredLabels::hold`]). A property
//! test checks the product against [`crate::policy::resolve`].

use super::bits::Bits;
use super::space::{Cell, Kind, Space};
use crate::names::key;
use crate::people::Permission;
use crate::policy::{Place, Template};
use crate::resources::Target;
use std::collections::{BTreeMap, BTreeSet};

/// The requests that a template matches when it's bound at a set of places.
#[derive(Clone, Debug)]
pub struct Coverage {
    pub(super) moments: Bits,
    /// The targets within one of the places whose environment name and labels meet the conditions.
    pub(super) targets: Bits,
    pub(super) actions: Bits,
}

impl Coverage {
    pub(super) fn and(&self, other: &Self) -> Self {
        Self {
            moments: self.moments.and(&other.moments),
            targets: self.targets.and(&other.targets),
            actions: self.actions.and(&other.actions),
        }
    }
}

impl Space<'_> {
    /// Returns the coverage of a template bound at `places`. The space must have been built with these places.
    pub fn coverage<'p>(&self, template: &Template, places: impl IntoIterator<Item = &'p Place>) -> Coverage {
        let conditions = &template.conditions;
        let nowhere = Bits::none(self.targets.len());
        let standing = places.into_iter().filter_map(|place| self.stands.get(place));
        let standing = standing.fold(nowhere, |all, place| all.or(place));
        // Test each distinct environment name only once, because many targets share one.
        let names = self.targets.iter().map(|target| self.directory.environment_name(target)).collect::<Vec<_>>();
        let distinct: BTreeSet<Option<&str>> = names.iter().copied().collect();
        let wanted = conditions.environment_keys();
        let fits = |name: Option<&str>| wanted.is_empty() || name.is_some_and(|name| wanted.contains(&key(name)));
        let holds: BTreeMap<_, _> = distinct.into_iter().map(|name| (name, fits(name))).collect();
        let required = &conditions.labels;
        let labelled = |target: &Target| required.is_empty() || required.hold(&self.directory.labels_at(target));
        let suits = Bits::of(self.targets.len(), |target| holds[&names[target]] && labelled(&self.targets[target]));
        Coverage {
            moments: Bits::of(self.moments.len(), |at| conditions.hold_at(self.moments[at], self.organization_zone)),
            targets: standing.and(&suits),
            actions: Bits::of(self.actions.len(), |action| template.protects(self.actions[action])),
        }
    }

    /// Returns the first request in the coverage, or `None` if the coverage is empty.
    pub fn first(&self, coverage: &Coverage) -> Option<Cell> {
        self.first_of(&coverage.actions, coverage)
    }

    fn first_of(&self, actions: &Bits, coverage: &Coverage) -> Option<Cell> {
        let at = coverage.moments.first()?;
        let of_kind =
            |kind: &Kind| Some((actions.and(&kind.actions).first()?, kind.targets.and(&coverage.targets).first()?));
        let (action, target) = self.kinds.iter().filter_map(of_kind).min()?;
        Some(self.cell(action, target, at))
    }

    /// Returns a request that is in `coverage` but not in `other`.
    pub fn first_outside(&self, one: &Coverage, other: &Coverage) -> Option<Cell> {
        let at = one.moments.first()?;
        let untimely = one.moments.without(&other.moments).first();
        let of_kind = |kind: &Kind| {
            let (actions, targets) = (one.actions.and(&kind.actions), one.targets.and(&kind.targets));
            let target = targets.first()?;
            let unprotected = actions.without(&other.actions).first().map(|action| (action, target, at));
            let protected = actions.and(&other.actions).first().and_then(|action| {
                let elsewhere = targets.without(&other.targets).first().map(|target| (action, target, at));
                elsewhere.or_else(|| Some((action, target, untimely?)))
            });
            unprotected.into_iter().chain(protected).min()
        };
        let (action, target, at) = self.kinds.iter().filter_map(of_kind).min()?;
        Some(self.cell(action, target, at))
    }

    /// Returns one request from the coverage for each minimal set of permissions needed to open it. Larger sets are
    /// skipped, because a member who has them can also open the requests that need a subset.
    pub(super) fn first_for_each_asker(&self, coverage: &Coverage) -> Vec<Cell> {
        let found = self.askers.iter().filter_map(|(needs, actions)| {
            let cell = self.first_of(&coverage.actions.and(actions), coverage)?;
            Some((*needs, cell))
        });
        let found: Vec<(&[Permission], Cell)> = found.collect();
        let fewer = |needs: &[Permission], other: &[Permission]| {
            other.len() < needs.len() && other.iter().all(|needed| needs.contains(needed))
        };
        let least = |needs: &[Permission]| !found.iter().any(|(other, _)| fewer(needs, other));
        found.iter().filter(|(needs, _)| least(needs)).map(|(_, cell)| *cell).collect()
    }
}
