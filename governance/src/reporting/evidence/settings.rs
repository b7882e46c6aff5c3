//! A gate or a schedule before and after a change. With both sides in one event, the baseline needs neither.

use crate::Timestamp;
use crate::authoring::changes::cluster_gate::changed_keys;
use crate::authoring::changes::safeguards::{ProtectedTarget, Safeguard};
use crate::facts::Facts;
use crate::ids::{ClusterId, ScheduleId};
use crate::organization::action::Action;
use crate::organization::resources::{BoundSchedule, ClusterGateSettings, Place, Resources, Scope, Target};
use crate::policy::Mode;
use crate::timing::schedule::{Schedule, Window};
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GateChange {
    pub cluster: ClusterId,
    pub before: ClusterGateSettings,
    pub after: ClusterGateSettings,
    /// Both sides of each namespace's move, and the target of the namespaces that aren't mapped.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub targets: Vec<ProtectedTarget>,
    /// The end of each schedule in `targets` that has one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub schedule_ends: BTreeMap<ScheduleId, Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ScheduleChange {
    pub id: ScheduleId,
    pub before: ScheduleRules,
    pub after: ScheduleRules,
    /// The environments within the targets of `after`, unless it's enforced in the whole organization.
    pub environments: BTreeSet<Target>,
    /// Whether a policy applies only during the schedule.
    pub named_by_policy: bool,
}

/// The times, actions and targets that a version of a schedule blocks. Text is left out, because it can name people.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ScheduleRules {
    pub timezone: Tz,
    pub windows: Vec<Window>,
    pub actions: BTreeSet<Action>,
    /// The resources of the enforced bindings.
    pub targets: BTreeSet<Target>,
}

impl GateChange {
    pub(super) fn new(cluster: ClusterId, after: &ClusterGateSettings, facts: &Facts, now: Timestamp) -> Self {
        let resources = &facts.resources;
        let [mut before, mut after] = [resources.gate(cluster).cloned().unwrap_or_default(), after.clone()];
        // A deleted environment stays mapped until the next change, but protects nothing.
        for settings in [&mut before, &mut after] {
            settings.namespaces.retain(|_, id| resources.environment(*id).is_some());
        }
        let sides = |name: &String| [before.namespaces.get(name).copied(), after.namespaces.get(name).copied(), None];
        let environments = BTreeSet::from_iter(changed_keys(&before.namespaces, &after.namespaces).flat_map(sides));
        let targets = Vec::from_iter(environments.into_iter().map(|id| ProtectedTarget::new(cluster, id, facts, now)));
        let protects = |bound: &&BoundSchedule| targets.iter().any(|one| one.has(&Safeguard::Schedule(bound.id)));
        let schedules = resources.schedules().iter().filter(protects);
        let schedule_ends = schedules.filter_map(|bound| Some((bound.id, bound.schedule.last_end()?))).collect();
        Self { cluster, before, after, targets, schedule_ends }
    }
}

impl ScheduleChange {
    /// `next` is `None` if the schedule is archived.
    pub(super) fn new(id: ScheduleId, next: Option<&BoundSchedule>, facts: &Facts) -> Self {
        let resources = &facts.resources;
        let current = resources.schedule(id);
        let [before, after] =
            [current, next].map(|one| one.map(|one| ScheduleRules::new(one, resources)).unwrap_or_default());
        let is_enforced = |one: &Target| next.and_then(|next| next.mode_at(&[*one], resources)) == Some(Mode::Enforce);
        let is_everywhere = after.targets.contains(&Target::ORGANIZATION);
        let environments = resources.environments().map(Target::for_environment);
        let is_named = |bound: &BoundSchedule| facts.policies.applying_during(&bound.schedule.name).next().is_some();
        let environments = environments.filter(|one| !is_everywhere && is_enforced(one)).collect();
        Self { id, before, after, environments, named_by_policy: current.is_some_and(is_named) }
    }
}

impl ScheduleRules {
    pub(super) fn new(bound: &BoundSchedule, resources: &Resources) -> Self {
        let schedule = &bound.schedule;
        let covered = resources.actions().all().filter(|one| schedule.covers(one.action, one.blocked_by_freeze));
        let enforced = bound.live_bindings(resources).into_iter().filter(|binding| binding.mode == Mode::Enforce);
        Self {
            timezone: schedule.timezone,
            windows: schedule.windows.iter().map(Window::without_name).collect(),
            actions: covered.map(|one| one.action).collect(),
            targets: enforced.flat_map(|binding| bound_targets(binding.place, bound, resources)).collect(),
        }
    }

    /// Returns a schedule that is closed at the same times.
    pub fn times(&self) -> Schedule {
        let (name, description, actions, except_actions) = Default::default();
        Schedule { timezone: self.timezone, windows: self.windows.clone(), name, description, actions, except_actions }
    }

    /// Whether this version blocks all actions of `other` at all of its times from `now` on. Ignores the targets.
    pub fn blocks_as_much(&self, other: &Self, now: Timestamp) -> bool {
        let (own, others) = (self.times(), other.times());
        // The search for lost times has a horizon, so a window beyond it needs the comparison of the ends.
        let [own_end, other_end] = [&own, &others].map(|times| times.last_end().unwrap_or(Timestamp::MAX_UTC));
        self.actions.is_superset(&other.actions) && own_end >= other_end && !others.closes_more_than(&own, now)
    }
}

/// A limited binding stands for the environments and clusters that it covers now.
fn bound_targets(place: Place, bound: &BoundSchedule, resources: &Resources) -> Vec<Target> {
    let limit = &bound.environments;
    if place != Place::Organization || limit.is_empty() {
        return vec![place.target(resources)];
    }
    let places = [Scope::Environment, Scope::Cluster].into_iter().flat_map(|scope| Place::all(scope, resources));
    let targets = places.map(|place| place.target(resources));
    targets.filter(|target| resources.environment_names(target).find_in(limit).is_some()).collect()
}
