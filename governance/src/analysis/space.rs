//! The finite request space in which policies are compared: moments × targets × actions.
//!
//! Whether a policy matches depends only on a request's action, its target's places, environment name and labels, and
//! the local weekday and hour. A few thousand points therefore represent every request in a year, and can be searched
//! exhaustively. Every point is a valid request.
//!
//! An organization can have hundreds of custom actions. An action's valid targets depend only on its target kinds, so
//! actions with the same kinds are processed as a group where possible.

use super::bits::Bits;
use super::coverage::Coverage;
use super::mentioned::Mentioned;
use super::moments::moments;
use super::targets::targets;
use crate::Timestamp;
use crate::action::{Action, Definition};
use crate::people::Permission;
use crate::policy::{Conditions, Place, Template};
use crate::resources::{Directory, Scope, Target};
use crate::zone::Tz;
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
    pub(super) directory: &'a Directory,
    pub(super) organization_zone: Tz,
    pub(super) moments: Vec<Timestamp>,
    pub(super) targets: Vec<Target>,
    /// In the order of the organization's catalogue.
    pub(super) actions: Vec<Action>,
    pub(super) kinds: Vec<Kind>,
    /// The actions, grouped by the permissions needed to request them.
    pub(super) askers: BTreeMap<&'static [Permission], Bits>,
    pub(super) stands: BTreeMap<Place, Bits>,
}

/// Actions that have the same target kinds, and the targets that are valid for them.
#[derive(Clone, Debug)]
pub(super) struct Kind {
    pub actions: Bits,
    pub targets: Bits,
}

impl<'a> Space<'a> {
    /// Builds the space for these templates and places. It spans one year from `now`, and every target that
    /// [`Directory::check`] accepts for an action.
    pub fn new<'t>(
        templates: impl Iterator<Item = &'t Template> + Clone,
        places: &BTreeSet<Place>,
        directory: &'a Directory,
        organization_zone: Tz,
        now: Timestamp,
    ) -> Self {
        let timed = |conditions: &&Conditions| conditions.limits_time();
        let conditions = templates.map(|template| &template.conditions);
        let zones = conditions.clone().filter(timed).map(|conditions| conditions.zone(organization_zone));
        let zones: BTreeMap<&str, Tz> = zones.map(|zone| (zone.name(), zone)).collect();
        let zones: Vec<Tz> = zones.into_values().collect();
        let targets = targets(directory, places, &Mentioned::by(conditions));
        let each = |holds: &dyn Fn(&Target) -> bool| Bits::of(targets.len(), |target| holds(&targets[target]));
        let known: Vec<&Definition> = directory.actions().all().collect();
        let actions = |holds: &dyn Fn(&Definition) -> bool| Bits::of(known.len(), |action| holds(known[action]));
        // One action represents each group.
        let kinds: BTreeMap<&[Scope], Action> =
            known.iter().map(|definition| (&*definition.targets, definition.action)).collect();
        let kind = |(kinds, action): (&[Scope], Action)| Kind {
            actions: actions(&|definition| *definition.targets == *kinds),
            targets: each(&|target| directory.check(action, target).is_ok()),
        };
        let needs: BTreeSet<&'static [Permission]> = known.iter().map(|definition| definition.action.needs()).collect();
        let asker = |needs: &'static [Permission]| (needs, actions(&|definition| definition.action.needs() == needs));
        let stands = |place: &Place| (*place, each(&|target| place.holds(target, directory)));
        Self {
            directory,
            organization_zone,
            moments: moments(&zones, now),
            actions: known.iter().map(|definition| definition.action).collect(),
            kinds: kinds.into_iter().map(kind).collect(),
            askers: needs.into_iter().map(asker).collect(),
            stands: places.iter().map(stands).collect(),
            targets,
        }
    }

    /// Returns the points in a coverage, ordered by action, then target, then moment.
    pub fn cells(&self, coverage: &Coverage) -> impl Iterator<Item = Cell> {
        coverage.actions.iter().flat_map(move |action| {
            let kind = self.kinds.iter().find(|kind| kind.actions.holds(action));
            let targets = kind.map_or_else(Vec::new, |kind| coverage.targets.and(&kind.targets).iter().collect());
            let moments = coverage.moments.iter().collect::<Vec<_>>();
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
