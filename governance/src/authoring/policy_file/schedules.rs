//! The schedules of a policy file or a policy test, with their bindings.

use super::{BindingEntry, ScheduleEntry, lookup_error};
use crate::ids::ScheduleId;
use crate::organization::action::Actions;
use crate::organization::resources::{BoundSchedule, Resources, ScheduleBinding};
use crate::policy::PolicyBody;
use crate::support::fields::FieldErrors;
use crate::support::names;
use crate::timing::zone::Tz;
use uuid::Uuid;

/// The parts of a file that define schedules or refer to them.
pub(crate) struct DeclaredSchedules<'a> {
    /// `None` if the file leaves the organization's schedules alone.
    pub schedules: Option<&'a [ScheduleEntry]>,
    pub bindings: &'a [BindingEntry],
    pub policies: &'a [PolicyBody],
    /// The phrase for the holder of the resources in lookup errors, such as "this organization".
    pub holder: &'static str,
}

impl DeclaredSchedules<'_> {
    /// Returns the valid schedules, each as the version that follows the one in `resources`.
    pub fn check(
        &self,
        resources: &Resources,
        known_actions: &Actions,
        zone: Tz,
        new_id: &mut impl FnMut() -> Uuid,
        errors: &mut FieldErrors,
    ) -> Vec<BoundSchedule> {
        let bodies = self.schedules.unwrap_or_default();
        let declared = names::Index::new(bodies, |body| body.name.as_str());
        let mut all = Vec::new();
        for (number, body) in bodies.iter().enumerate() {
            if declared.find(&body.name).len() > 1 {
                errors.add(format!("schedules[{number}].name"), t!(schedules.name_taken));
                continue;
            }
            match body.body().check(known_actions, zone) {
                Err(found) => errors.add_under(&format!("schedules[{number}]"), found),
                Ok(schedule) => {
                    let current = resources.schedule_named(&schedule.name);
                    let id = current.map_or_else(|| ScheduleId(new_id()), |current| current.id);
                    let version = current.map_or(1, |current| current.version + 1);
                    all.push(BoundSchedule { id, version, schedule, bindings: Vec::new(), environments: Vec::new() });
                }
            }
        }
        let not_declared = |name: &str| {
            let known = bodies.iter().map(|body| body.name.clone());
            let unknown = || lookup_error(t!(policy_files.holder_file), t!(schedules.noun), name, known);
            declared.find(name).is_empty().then(unknown)
        };
        for (number, entry) in self.bindings.iter().enumerate() {
            let (path, Some(name)) = (format!("bindings[{number}]"), &entry.schedule) else { continue };
            if !entry.policy.is_empty() {
                errors.add(path, t!(schedules.binding_names_both));
            } else if let Some(message) = not_declared(name) {
                errors.add(format!("{path}.schedule"), message);
            } else if let Some(bound) = all.iter_mut().find(|bound| names::same(&bound.schedule.name, name)) {
                entry.add_to(&mut bound.bindings, &path, resources, self.holder, errors);
            }
        }
        for (number, body) in bodies.iter().enumerate() {
            let Some(bound) = all.iter_mut().find(|bound| names::same(&bound.schedule.name, &body.name)) else {
                continue;
            };
            if let Err(found) = bound.set_limit(body.environments.as_deref(), resources) {
                errors.add_under(&format!("schedules[{number}]"), found);
            }
        }
        for (number, policy) in self.policies.iter().enumerate() {
            let missing = policy.conditions.during.as_deref().and_then(|name| match self.schedules {
                Some(_) => not_declared(name),
                None => resources.schedule_named(name).is_none().then(|| t!(schedules.unknown, name)),
            });
            missing
                .into_iter()
                .for_each(|message| errors.add(format!("policies[{number}].conditions.during"), message));
        }
        all
    }
}

impl BindingEntry {
    /// Adds this entry to a schedule's bindings, and keeps them sorted. Errors are reported under `path`.
    pub(crate) fn add_to(
        &self,
        bindings: &mut Vec<ScheduleBinding>,
        path: &str,
        resources: &Resources,
        holder: &str,
        errors: &mut FieldErrors,
    ) {
        match self.place(resources, holder) {
            Err(("", message)) => errors.add(path, message),
            Err((key, message)) => errors.add(format!("{path}.{key}"), message),
            Ok(place) => match bindings.binary_search_by_key(&place, |binding| binding.place) {
                Ok(_) => errors.add(path, t!(schedules.bound_twice)),
                Err(index) => bindings.insert(index, ScheduleBinding { place, mode: self.mode }),
            },
        }
    }

    /// Returns the entries for a schedule's bindings, without the schedule's name.
    pub fn for_schedule(bound: &BoundSchedule, resources: &Resources) -> Vec<Self> {
        let mut bindings = bound.live_bindings(resources);
        bindings.sort_by_cached_key(|binding| (binding.place.scope(), binding.place.name(resources)));
        bindings.iter().map(|binding| Self::new("", &binding.place, binding.mode, resources)).collect()
    }
}
