//! Follows a change that weakened a schedule.
//!
//! A schedule blocks each of its actions, at each of its targets, in each closed period. The loss is whatever the
//! version before the change blocked, and neither the next version nor the newest one does. It ends when no future
//! time is left in it.
//!
//! A schedule is also replaced if each of its targets has another one that blocks the same actions at the same future
//! times. Nothing replaces a schedule that a policy names in `during`.

use crate::Timestamp;
use crate::ids::ScheduleId;
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::reporting::evidence::{ScheduleChange, ScheduleRules};
use crate::timing::schedule::Schedule;
use crate::timing::written::YEARS;
use chrono::{Datelike, TimeDelta};
use std::collections::BTreeSet;

/// Limits the search for the last lost period, which takes a step for each day.
const MAX_SEARCH_LENGTH: TimeDelta = TimeDelta::days(20 * 366);

/// The end of a safeguard that doesn't pass with time.
pub(super) const ENDLESS: Timestamp = Timestamp::MAX_UTC;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct ScheduleLoss {
    weakening: ScheduleChange,
    newest: Option<ScheduleChange>,
    /// The time of the last event that changed this loss.
    since: Timestamp,
}

impl ScheduleLoss {
    pub const fn new(weakening: ScheduleChange, at: Timestamp) -> Self {
        Self { weakening, newest: None, since: at }
    }

    pub const fn id(&self) -> ScheduleId {
        self.weakening.id
    }

    /// Returns the schedule's former end, if it blocked a target before the change, and something is still lost.
    pub fn lifted_until(&self, target: &Target, now: Timestamp) -> Option<Timestamp> {
        let before = &self.weakening.before;
        (blocks(before, target, now) && self.end(now).is_none()).then(|| before.times().last_end().unwrap_or(ENDLESS))
    }

    /// Whether a later change exactly reverses the weakening, while something is still lost.
    pub fn is_reverted_by(&self, later: &ScheduleChange, at: Timestamp) -> bool {
        later.before == self.weakening.after && later.after == self.weakening.before && self.end(at).is_none()
    }

    /// Whether each former target has one of these current versions, which blocks at least as much from `now` on.
    pub fn is_replaced<'a>(&self, current: impl Iterator<Item = &'a ScheduleChange>, now: Timestamp) -> bool {
        let before = &self.weakening.before;
        // A policy names only this schedule. And an export can hold any time, also one that overflows.
        if self.weakening.named_by_policy || !YEARS.contains(&now.year()) {
            return false;
        }
        let others = Vec::from_iter(current.filter(|version| version.after.blocks_as_much(before, now)));
        before.targets.iter().all(|target| others.iter().any(|version| is_enforced_at(version, target)))
    }

    /// Reads a later change of the schedule, and returns the end of the loss if it has one by then.
    pub fn follow(&mut self, later: &ScheduleChange, at: Timestamp) -> Option<Timestamp> {
        self.update(at, |loss| loss.newest = Some(later.clone()))
    }

    /// Like [`Self::follow`], for deleted resources, which need no protection.
    pub fn remove_targets(&mut self, is_deleted: impl Fn(&Target) -> bool, at: Timestamp) -> Option<Timestamp> {
        self.weakening.before.targets.iter().any(&is_deleted).then_some(())?;
        self.update(at, |loss| loss.weakening.before.targets.retain(|target| !is_deleted(target)))
    }

    /// Like [`Self::follow`], for an archived action.
    pub fn remove_action(&mut self, action: Action, at: Timestamp) -> Option<Timestamp> {
        self.weakening.before.actions.get(&action)?;
        self.update(at, |loss| _ = loss.weakening.before.actions.remove(&action))
    }

    fn update(&mut self, at: Timestamp, change: impl FnOnce(&mut Self)) -> Option<Timestamp> {
        self.end(at).or_else(|| {
            change(self);
            self.since = at;
            self.end(at)
        })
    }

    /// Returns the end of the loss, or `None` if something is lost from `now` on.
    pub fn end(&self, now: Timestamp) -> Option<Timestamp> {
        // An export can hold any time, also one that overflows.
        [self.since, now].iter().all(|at| YEARS.contains(&at.year())).then_some(())?;
        let before = self.weakening.before.times();
        let versions = [&self.weakening, self.newest.as_ref().unwrap_or(&self.weakening)];
        let (closing, mut end) = (versions.map(|version| version.after.times()), self.since);
        for applies in self.cases(versions) {
            let others: Vec<&Schedule> =
                closing.iter().zip(applies).filter_map(|(one, is)| is.then_some(one)).collect();
            // If no version applies, a window beyond the horizon of the search is lost too.
            if (others.is_empty() && before.can_block(now)) || before.closes_more_than_all(&others, now) {
                return None;
            }
            let lost = before.periods_closed_only_here(&others, self.since..now.min(self.since + MAX_SEARCH_LENGTH));
            end = lost.last().map_or(end, |last| end.max(last.end));
        }
        Some(end)
    }

    /// Returns which of the versions apply to each earlier target and action, without repeating a combination.
    fn cases(&self, versions: [&ScheduleChange; 2]) -> BTreeSet<[bool; 2]> {
        let before = &self.weakening.before;
        let at_targets = before.targets.iter().map(|target| versions.map(|version| is_enforced_at(version, target)));
        let for_actions = before.actions.iter().map(|action| versions.map(|one| one.after.actions.contains(action)));
        let (at_targets, for_actions) = (BTreeSet::from_iter(at_targets), BTreeSet::from_iter(for_actions));
        let both = at_targets.iter().flat_map(|at| for_actions.iter().map(|has| [at[0] && has[0], at[1] && has[1]]));
        // A policy uses only the times, whatever the bindings and actions are.
        both.chain(self.weakening.named_by_policy.then_some([true; 2])).collect()
    }
}

/// Whether a version of a schedule can still block a target that names its cluster.
pub(super) fn blocks(rules: &ScheduleRules, target: &Target, now: Timestamp) -> bool {
    rules.targets.iter().any(|bound| target.is_within(bound.narrowest_place())) && rules.times().can_block(now)
}

fn is_enforced_at(version: &ScheduleChange, target: &Target) -> bool {
    let targets = &version.after.targets;
    targets.contains(&Target::ORGANIZATION) || targets.contains(target) || version.environments.contains(target)
}
