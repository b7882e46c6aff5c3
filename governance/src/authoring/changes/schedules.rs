//! Changes to schedules. A schedule blocks requests or makes policies apply, so they're changes of policy.
//!
//! A change is stronger if it closes a schedule at more times in the next two years, for more actions, or enforces it
//! at more targets.

use super::ChangeError;
use super::apply::{ChangeEvent, PolicyWorkingCopy};
use crate::Timestamp;
use crate::authoring::analysis::Change as Effect;
use crate::event::EventDetail;
use crate::facts::Facts;
use crate::ids::ScheduleId;
use crate::organization::action::Definition;
use crate::organization::resources::{BoundSchedule, Resources, ScheduleBinding};
use crate::policy::describe::FieldChange;
use crate::policy::schedule_versions::differences;
use crate::policy::{Change, ChangeSet};
use crate::policy::{Mode, Place, Policy, PolicySet, Template};
use crate::support::names;
use std::collections::BTreeSet;

/// The most schedules in an organization, which limits the time of a decision.
const MAX_SCHEDULES: usize = 100;

/// An event's sentence lists at most this many windows, because an import can add hundreds. The evidence has them all.
const MAX_WINDOWS_IN_EVENT: usize = 10;

impl PolicyWorkingCopy<'_> {
    pub(super) fn save_schedule(&mut self, next: &BoundSchedule) -> Result<Option<ChangeEvent>, ChangeError> {
        let current = self.schedules.iter().find(|known| known.id == next.id);
        let name = &next.schedule.name;
        match current {
            None if next.version != 1 => return Err(ChangeError::Gone(t!(schedules.noun))),
            None if self.schedules.len() >= MAX_SCHEDULES => {
                return Err(ChangeError::Conflict(t!(schedules.too_many, most = MAX_SCHEDULES)));
            }
            Some(current) if next.version != current.version + 1 => {
                return Err(ChangeError::Conflict(t!(policy_changes.saved_meanwhile, version = current.version)));
            }
            Some(current) if is_same(current, next, &self.facts.resources) => return Ok(None),
            Some(current) if !names::same(&current.schedule.name, name) => self.check_not_named(current)?,
            _ => {}
        }
        if self.schedules.iter().any(|other| other.id != next.id && names::same(&other.schedule.name, name)) {
            return Err(ChangeError::Field("name", t!(schedules.name_taken).to_owned()));
        }
        if let Some(gone) = next.bindings.iter().find(|binding| !binding.place.exists(&self.facts.resources)) {
            return Err(ChangeError::Gone(gone.place.scope().into_str()));
        }
        let change = summarize(&differences(current, next, &self.facts.resources));
        let detail = match current {
            None => EventDetail::ScheduleCreated { change },
            Some(_) => EventDetail::ScheduleChanged { version: next.version, change },
        };
        self.schedules.retain(|known| known.id != next.id);
        self.schedules.push(next.clone());
        Ok(Some(event(name, detail)))
    }

    pub(super) fn archive_schedule(&mut self, id: ScheduleId) -> Result<ChangeEvent, ChangeError> {
        let index =
            self.schedules.iter().position(|known| known.id == id).ok_or(ChangeError::Gone(t!(schedules.noun)))?;
        self.check_not_named(&self.schedules[index])?;
        Ok(event(&self.schedules.remove(index).schedule.name, EventDetail::ScheduleArchived))
    }

    /// Policies refer to a schedule by name, so it keeps that name while one does.
    fn check_not_named(&self, bound: &BoundSchedule) -> Result<(), ChangeError> {
        match self.set.applying_during(&bound.schedule.name).next() {
            Some(policy) => Err(ChangeError::Conflict(t!(schedules.named_by_policy, policy = policy.template.name))),
            None => Ok(()),
        }
    }

    /// Checks that the schedule of a template's `during` exists.
    pub(super) fn check_schedule_exists(&self, template: &Template) -> Result<(), ChangeError> {
        let is_unknown = |name: &&String| !self.schedules.iter().any(|known| names::same(&known.schedule.name, name));
        match template.conditions.during.as_ref().filter(is_unknown) {
            Some(name) => Err(ChangeError::Field("conditions.during", t!(schedules.unknown, name))),
            None => Ok(()),
        }
    }
}

impl PolicySet {
    /// Returns the policies whose `during` names a schedule.
    pub fn applying_during(&self, schedule: &str) -> impl Iterator<Item = &Policy> {
        let names_it = move |name: &str| names::same(name, schedule);
        self.policies.iter().filter(move |policy| policy.template.conditions.during.as_deref().is_some_and(names_it))
    }
}

impl ChangeSet {
    /// Returns the existing schedules during which the policies apply that these changes save or bind.
    pub fn schedules_relied_on<'a>(&'a self, facts: &'a Facts) -> impl Iterator<Item = &'a BoundSchedule> {
        self.changes.iter().filter_map(|change| {
            let template = match change {
                Change::Create { template, .. } | Change::Save { template, .. } => template,
                Change::Bind { policy, .. } => &facts.policies.policy(*policy)?.template,
                _ => return None,
            };
            facts.resources.schedule_named(template.conditions.during.as_deref()?)
        })
    }
}

fn event(name: &str, detail: EventDetail) -> ChangeEvent {
    ChangeEvent { subject: format!("schedule {name}"), place: None, detail }
}

pub(crate) fn is_same(current: &BoundSchedule, next: &BoundSchedule, resources: &Resources) -> bool {
    current.schedule == next.schedule
        && current.environments == next.environments
        && current.live_bindings(resources) == next.bindings
}

/// Returns the places whose rules change: where bindings differ, and for new content wherever the schedule has an
/// effect, also through `during`. `next` is `None` if the schedule is archived.
pub(super) fn affected_places(id: ScheduleId, next: Option<&BoundSchedule>, facts: &Facts) -> Vec<Place> {
    let current = facts.resources.schedule(id);
    let bindings = |bound: Option<&BoundSchedule>| -> BTreeSet<ScheduleBinding> {
        bound.into_iter().flat_map(|bound| bound.live_bindings(&facts.resources)).collect()
    };
    let (before, after) = (bindings(current), bindings(next));
    let [old, new] = [current, next].map(|bound| bound.map(|bound| (&bound.schedule, &bound.environments)));
    if old == new {
        return before.symmetric_difference(&after).map(|binding| binding.place).collect();
    }
    let policies = current.into_iter().flat_map(|bound| facts.policies.applying_during(&bound.schedule.name));
    let through_policies =
        policies.flat_map(|policy| facts.policies.bindings_of(policy.id)).map(|binding| binding.place);
    before.union(&after).map(|binding| binding.place).chain(through_policies).collect()
}

fn summarize(changes: &[FieldChange]) -> String {
    let describe = |FieldChange { field, was, is }: &FieldChange| match was.as_str() {
        t!(policy.none) => format!("{field}: {is}"),
        _ => t!(policy_files.field_change, field, new = is, old = was),
    };
    let mut windows = 0;
    let listed = Vec::from_iter(changes.iter().filter(|change| {
        let is_window = change.field == t!(schedules.field_window);
        windows += usize::from(is_window);
        !is_window || windows <= MAX_WINDOWS_IN_EVENT
    }));
    let more = (listed.len() < changes.len()).then(|| t!(schedules.more_changes, count = changes.len() - listed.len()));
    let text = listed.into_iter().map(describe).chain(more).collect::<Vec<_>>().join("; ");
    if text.is_empty() { t!(schedules.reordered).to_owned() } else { text }
}

/// Says whether a change makes a schedule weaker or stronger. Returns `None` if neither version has an effect.
pub(crate) fn effect(
    before: Option<&BoundSchedule>,
    after: Option<&BoundSchedule>,
    facts: &Facts,
    now: Timestamp,
) -> Option<Effect> {
    let resources = &facts.resources;
    let enforced = |bound: Option<&BoundSchedule>| -> Vec<Place> {
        let bindings = bound.into_iter().flat_map(|bound| bound.live_bindings(resources));
        bindings.filter(|binding| binding.mode == Mode::Enforce).map(|binding| binding.place).collect()
    };
    let is_named = before.is_some_and(|bound| facts.policies.applying_during(&bound.schedule.name).next().is_some());
    let blocks_more = |one: Option<&BoundSchedule>, other: Option<&BoundSchedule>| {
        let Some(one) = one.filter(|bound| bound.schedule.can_block(now)) else { return false };
        let (places, other_places) = (enforced(Some(one)), enforced(other));
        let Some(other) = other else { return !places.is_empty() };
        let is_covered = |place: &Place| {
            other_places.iter().any(|wider| match wider {
                Place::Organization => is_within_limit(*place, one, &other.environments, resources),
                _ => wider.contains_target(&place.target(resources), resources),
            })
        };
        let covers =
            |bound: &BoundSchedule, action: &Definition| bound.schedule.covers(action.action, action.blocked_by_freeze);
        let has_more_actions = || resources.actions().all().any(|action| covers(one, action) && !covers(other, action));
        !places.iter().all(is_covered)
            || (!places.is_empty() && has_more_actions())
            || ((is_named || !places.is_empty()) && one.schedule.closes_more_than(&other.schedule, now))
    };
    let has_effect = is_named || !enforced(before).is_empty();
    let timing =
        |bound: Option<&BoundSchedule>| bound.map(|bound| (bound.schedule.timezone, bound.schedule.windows.clone()));
    match (blocks_more(before, after), blocks_more(after, before)) {
        (true, true) => Some(Effect::Both),
        (true, false) => Some(Effect::Weaker),
        (false, true) => Some(Effect::Stronger),
        // Other windows can still differ beyond the horizon.
        (false, false) => (has_effect && timing(before) == timing(after)).then_some(Effect::Same),
    }
}

/// Whether everything that `bound` covers through its binding to `place` has one of the names in `limit`.
fn is_within_limit(place: Place, bound: &BoundSchedule, limit: &[String], resources: &Resources) -> bool {
    if limit.is_empty() {
        return true;
    }
    match place {
        Place::Organization => {
            let own = &bound.environments;
            !own.is_empty() && own.iter().all(|name| limit.iter().any(|other| names::same(name, other)))
        }
        Place::Environment(_) => resources.environment_names(&place.target(resources)).find_in(limit).is_some(),
        // They can get environments of any name.
        Place::Project(_) | Place::Cluster(_) => false,
    }
}
