//! The finite set of requests on which policies are compared: times (moments) × targets × actions.
//!
//! Whether a policy matches depends only on a request's action, the resources that contain its target (places), the
//! target's environment name and labels, and the local weekday and hour. A few thousand points therefore represent
//! every request in a year, and can be searched exhaustively. Every point is a valid request, or one environment of a
//! project that is being deleted.
//!
//! The conditions `changes` and `during` aren't dimensions. Every point stands for a request that meets any such
//! condition. `compare` and `findings` compare these conditions separately.
//!
//! An organization can have hundreds of custom actions. An action's valid targets depend only on its target kinds, so
//! actions with the same kinds are processed as a group where possible.

use super::condition_terms::ConditionTerms;
use super::coverage::Coverage;
use super::moments::distinct_moments;
use super::targets::distinct_targets;
use crate::Timestamp;
use crate::organization::action::{Action, Definition};
use crate::organization::people::Permission;
use crate::organization::resources::{Resources, Scope, Target};
use crate::policy::{Conditions, Place, Template};
use crate::timing::zone::Tz;
use fixedbitset::FixedBitSet;
use std::collections::{BTreeMap, BTreeSet};

/// A point in the request space. It represents all requests that the analyzed policies can't distinguish from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    pub at: Timestamp,
    pub target: Target,
    pub action: Action,
}

/// A request space with enough points to distinguish a given set of policies.
#[derive(Clone, Debug)]
pub struct Space<'a> {
    pub(super) resources: &'a Resources,
    pub(super) organization_zone: Tz,
    pub(super) moments: Vec<Timestamp>,
    pub(super) targets: Vec<Target>,
    /// In the order of the organization's catalogue.
    pub(super) actions: Vec<Action>,
    pub(super) action_groups: Vec<ActionGroup>,
    /// The actions, grouped by the permissions needed to request them.
    pub(super) actions_by_permissions: BTreeMap<&'static [Permission], FixedBitSet>,
    pub(super) targets_by_place: BTreeMap<Place, FixedBitSet>,
}

/// Actions that have the same target kinds, and the targets that are valid for them.
#[derive(Clone, Debug)]
pub(super) struct ActionGroup {
    pub actions: FixedBitSet,
    pub targets: FixedBitSet,
}

/// Deleting a project has a group of its own, because it also acts on environments.
fn group_key(definition: &Definition) -> (&[Scope], bool) {
    (&definition.targets, definition.action == Action::ProjectDelete)
}

impl<'a> Space<'a> {
    /// Builds the space for these templates and places. It spans one year from `now`, and every target in those
    /// places that an action can act on.
    pub fn new<'t>(
        templates: impl Iterator<Item = &'t Template> + Clone,
        places: &BTreeSet<Place>,
        resources: &'a Resources,
        organization_zone: Tz,
        now: Timestamp,
    ) -> Self {
        let timed = |conditions: &&Conditions| conditions.limits_time();
        let conditions = templates.map(|template| &template.conditions);
        let zones = conditions.clone().filter(timed).map(|conditions| conditions.zone(organization_zone));
        let zones: BTreeMap<&str, Tz> = zones.map(|zone| (zone.name(), zone)).collect();
        let zones: Vec<Tz> = zones.into_values().collect();
        let targets = distinct_targets(resources, places, &ConditionTerms::from_conditions(conditions));
        let targets_where =
            |predicate: &dyn Fn(&Target) -> bool| bits_where(targets.len(), |target| predicate(&targets[target]));
        let known: Vec<&Definition> = resources.actions().all().collect();
        let actions =
            |predicate: &dyn Fn(&Definition) -> bool| bits_where(known.len(), |action| predicate(known[action]));
        // One action represents each group.
        let kinds: BTreeMap<_, Action> =
            known.iter().map(|definition| (group_key(definition), definition.action)).collect();
        let group = |(key, action): (_, Action)| ActionGroup {
            actions: actions(&|definition| group_key(definition) == key),
            targets: targets_where(&|target| resources.can_act_on(action, target)),
        };
        let needs: BTreeSet<&'static [Permission]> =
            known.iter().map(|definition| definition.action.required_permissions()).collect();
        let actions_needing = |needs: &'static [Permission]| {
            (needs, actions(&|definition| definition.action.required_permissions() == needs))
        };
        let no_targets = |place: &Place| (*place, FixedBitSet::with_capacity(targets.len()));
        let mut targets_by_place = BTreeMap::from_iter(places.iter().map(no_targets));
        for (index, target) in targets.iter().enumerate() {
            for place in Place::for_target(target, resources) {
                targets_by_place.entry(place).and_modify(|bits| bits.insert(index));
            }
        }
        Self {
            resources,
            organization_zone,
            moments: distinct_moments(&zones, now),
            actions: known.iter().map(|definition| definition.action).collect(),
            action_groups: kinds.into_iter().map(group).collect(),
            actions_by_permissions: needs.into_iter().map(actions_needing).collect(),
            targets_by_place,
            targets,
        }
    }

    /// Returns the points in a coverage, ordered by action, then target, then moment.
    pub fn cells(&self, coverage: &Coverage) -> impl Iterator<Item = Cell> {
        coverage.actions.ones().flat_map(move |action| {
            let kind = self.action_groups.iter().find(|kind| kind.actions.contains(action));
            let targets = kind.map_or_else(Vec::new, |kind| coverage.targets.intersection(&kind.targets).collect());
            let moments = coverage.moments.ones().collect::<Vec<_>>();
            let pairs =
                targets.into_iter().flat_map(move |target| moments.clone().into_iter().map(move |at| (target, at)));
            pairs.map(move |(target, at)| self.cell(action, target, at))
        })
    }

    /// Returns the point with these action, target and moment indexes.
    pub(super) fn cell(&self, action: usize, target: usize, at: usize) -> Cell {
        Cell { at: self.moments[at], target: self.targets[target], action: self.actions[action] }
    }
}

/// Returns the indexes below `length` for which `predicate` holds.
pub(super) fn bits_where(length: usize, predicate: impl Fn(usize) -> bool) -> FixedBitSet {
    let mut bits = FixedBitSet::with_capacity(length);
    bits.extend((0..length).filter(|index| predicate(*index)));
    bits
}
