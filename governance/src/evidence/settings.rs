//! A gate or a schedule before and after a change. With both sides in one event, the baseline needs neither.

use crate::action::Action;
use crate::changes::cluster_gate::move_effects;
use crate::facts::Facts;
use crate::ids::{ClusterId, ScheduleId};
use crate::policy::Mode;
use crate::resources::{BoundSchedule, Directory, GateSettings, Target};
use crate::schedule::Window;
use crate::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GateChange {
    pub cluster: ClusterId,
    pub before: GateSettings,
    pub after: GateSettings,
    /// The environments to which either side maps namespaces.
    pub environments: BTreeSet<Target>,
    /// The namespaces whose mapping changes without a loss of protection.
    #[serde(default)]
    pub safe_moves: BTreeSet<String>,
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
    pub(super) fn new(cluster: ClusterId, after: &GateSettings, facts: &Facts) -> Self {
        let directory = &facts.directory;
        let moves = move_effects(cluster, after, facts).into_iter();
        let safe_moves = moves.filter_map(|(name, effect)| effect.is_none().then_some(name)).collect();
        let [mut before, mut after] = [directory.gate(cluster).cloned().unwrap_or_default(), after.clone()];
        // A deleted environment stays mapped until the next change, but protects nothing.
        for settings in [&mut before, &mut after] {
            settings.namespaces.retain(|_, id| directory.environment(*id).is_some());
        }
        let environments =
            before.namespaces.values().chain(after.namespaces.values()).filter_map(|id| directory.environment(*id));
        Self { cluster, environments: environments.map(Target::for_environment).collect(), before, after, safe_moves }
    }
}

impl ScheduleChange {
    /// Returns `None` for a new schedule. `next` is `None` if the schedule is archived.
    pub(super) fn new(id: ScheduleId, next: Option<&BoundSchedule>, facts: &Facts) -> Option<Self> {
        let directory = &facts.directory;
        let current = directory.schedule(id)?;
        let after = next.map(|next| ScheduleRules::new(next, directory)).unwrap_or_default();
        let is_enforced = |one: &Target| next.and_then(|next| next.mode_at(&[*one], directory)) == Some(Mode::Enforce);
        let is_everywhere = after.targets.contains(&Target::ORGANIZATION);
        let environments = directory.environments().map(Target::for_environment);
        Some(Self {
            id,
            before: ScheduleRules::new(current, directory),
            after,
            environments: environments.filter(|one| !is_everywhere && is_enforced(one)).collect(),
            named_by_policy: facts.policies.applying_during(&current.schedule.name).next().is_some(),
        })
    }
}

impl ScheduleRules {
    fn new(bound: &BoundSchedule, directory: &Directory) -> Self {
        let schedule = &bound.schedule;
        let covered = directory.actions().all().filter(|one| schedule.covers(one.action, one.blocked_by_freeze));
        let enforced = bound.live_bindings(directory).into_iter().filter(|binding| binding.mode == Mode::Enforce);
        Self {
            timezone: schedule.timezone,
            windows: schedule.windows.iter().map(Window::without_name).collect(),
            actions: covered.map(|one| one.action).collect(),
            targets: enforced.map(|binding| binding.place.target(directory)).collect(),
        }
    }
}
