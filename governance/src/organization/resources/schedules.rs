//! An organization's schedules, and the places that they're bound to.

use super::{Place, Resources, Target};
use crate::ids::ScheduleId;
use crate::organization::action::Action;
use crate::support::fields::{FieldErrors, required_line};
use crate::support::mode::Mode;
use crate::support::names;
use crate::timing::schedule::Schedule;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ScheduleBinding {
    pub place: Place,
    pub mode: Mode,
}

/// One immutable version of a schedule. Its bindings are part of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoundSchedule {
    pub id: ScheduleId,
    /// Starts at 1 and increases by one with every save.
    pub version: u32,
    pub schedule: Schedule,
    /// Sorted, with one binding for each place.
    pub bindings: Vec<ScheduleBinding>,
    /// The environment names that the binding to the organization is limited to, sorted. Empty if it has no limit.
    #[serde(default)]
    pub environments: Vec<String>,
}

impl BoundSchedule {
    /// Whether the schedule is bound to a target in either mode, and covers an action as it's defined now.
    pub fn covers(&self, action: Action, target: Target, resources: &Resources) -> bool {
        let is_blocked = resources.actions().definition(action).is_none_or(|definition| definition.blocked_by_freeze);
        self.schedule.covers(action, is_blocked) && self.mode_at(&[target], resources).is_some()
    }

    /// Returns the strictest mode in which the schedule is bound at one of the targets.
    pub fn mode_at(&self, targets: &[Target], resources: &Resources) -> Option<Mode> {
        let reaches = |place: Place, target: &Target| match place {
            Place::Organization => {
                let limit = &self.environments;
                limit.is_empty() || resources.environment_names(target).find_in(limit).is_some()
            }
            _ => place.contains_target(target, resources),
        };
        let covers = |binding: &&ScheduleBinding| targets.iter().any(|target| reaches(binding.place, target));
        self.bindings.iter().filter(covers).map(|binding| binding.mode).max()
    }

    /// Limits a new version to these environment names. Without any, it keeps the limit of the current version. Set its
    /// bindings first.
    pub(crate) fn set_limit(&mut self, texts: Option<&[String]>, resources: &Resources) -> Result<(), FieldErrors> {
        self.environments = match (texts, resources.schedule(self.id)) {
            (Some(texts), _) => self.check_limit(texts)?,
            (None, Some(current)) if self.is_bound_to_organization() => current.environments.clone(),
            (None, _) => Vec::new(),
        };
        Ok(())
    }

    /// Returns the names sorted, and without duplicates.
    fn check_limit(&self, texts: &[String]) -> Result<Vec<String>, FieldErrors> {
        const MAX_NAMES: usize = 100;
        const MAX_NAME_LENGTH: usize = 63;
        const FIELD: &str = "environments";
        if texts.len() > MAX_NAMES {
            return Err(FieldErrors::one(FIELD, t!(schedules.limit_too_long, most = MAX_NAMES)));
        }
        if !texts.is_empty() && !self.is_bound_to_organization() {
            return Err(FieldErrors::one(FIELD, t!(schedules.limit_needs_organization)));
        }
        if texts.iter().any(|text| text.contains('/')) {
            return Err(FieldErrors::one(FIELD, t!(schedules.limit_has_path)));
        }
        let mut errors = FieldErrors::default();
        let mut limit =
            Vec::from_iter(texts.iter().map(|text| required_line(&mut errors, FIELD, text, MAX_NAME_LENGTH)));
        limit.sort_by_cached_key(|name| names::key(name));
        limit.dedup_by(|one, other| names::same(one, other));
        errors.or(limit)
    }

    fn is_bound_to_organization(&self) -> bool {
        self.bindings.iter().any(|binding| binding.place == Place::Organization)
    }

    /// Returns the bindings whose places still exist. A deleted project takes its bindings with it.
    pub fn live_bindings(&self, resources: &Resources) -> Vec<ScheduleBinding> {
        self.bindings.iter().copied().filter(|binding| binding.place.exists(resources)).collect()
    }
}

impl Resources {
    /// Replaces the schedules with these current versions.
    #[must_use]
    pub fn with_schedules(mut self, mut schedules: Vec<BoundSchedule>) -> Self {
        schedules.sort_by_cached_key(|bound| (names::sort_key(&bound.schedule.name), bound.id));
        self.0.schedules = schedules.into();
        self
    }

    /// Returns the current version of each schedule that isn't archived, sorted by name.
    pub fn schedules(&self) -> &[BoundSchedule] {
        &self.0.schedules
    }

    pub fn schedule(&self, id: ScheduleId) -> Option<&BoundSchedule> {
        self.schedules().iter().find(|bound| bound.id == id)
    }

    pub fn schedule_named(&self, name: &str) -> Option<&BoundSchedule> {
        let key = names::key(name);
        self.schedules().iter().find(|bound| names::has_key(&bound.schedule.name, &key))
    }

    /// Returns a schedule that is enforced at `target`, but not at `other` in `after`.
    pub fn lost_schedule(&self, target: &Target, other: &Target, after: &Self) -> Option<&Schedule> {
        self.lost_schedules(*target, *other, after).into_iter().next()
    }

    pub(crate) fn lost_schedules(&self, target: Target, other: Target, after: &Self) -> Vec<&Schedule> {
        let is_lost = |bound: &&BoundSchedule| {
            bound.mode_at(&[target], self) == Some(Mode::Enforce)
                && bound.mode_at(&[other], after) != Some(Mode::Enforce)
        };
        self.schedules().iter().filter(is_lost).map(|bound| &bound.schedule).collect()
    }
}
