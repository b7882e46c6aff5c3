//! Compares two versions of a schedule, field by field.

use super::Place;
use super::describe::FieldChange;
use crate::organization::resources::{BoundSchedule, Resources, ScheduleBinding};
use crate::timing::schedule::Window;
use std::collections::BTreeSet;

/// Lists what differs between two versions, with one entry for each window and binding. `before` is `None` for a new
/// schedule.
pub(crate) fn differences(
    before: Option<&BoundSchedule>,
    after: &BoundSchedule,
    resources: &Resources,
) -> Vec<FieldChange> {
    let mut changes = Vec::new();
    let mut add = |field: &str, was: Option<String>, is: Option<String>| {
        let text =
            |text: Option<String>| text.filter(|text| !text.is_empty()).unwrap_or_else(|| t!(policy.none).to_owned());
        let (was, is) = (text(was), text(is));
        changes.extend((was != is).then(|| FieldChange { field: field.to_owned(), was, is }));
    };
    let (old, new) = (before.map(|bound| &bound.schedule), &after.schedule);
    if let Some(old) = old {
        add(t!(policy.field_name), Some(old.name.clone()), Some(new.name.clone()));
    }
    add(t!(policy.field_description), old.map(|old| old.description.clone()), Some(new.description.clone()));
    add(t!(policy.field_zone), old.map(|old| old.timezone.to_string()), Some(new.timezone.to_string()));
    let known = resources.actions();
    add(t!(policy.field_actions), old.map(|old| old.describe_actions(known)), Some(new.describe_actions(known)));
    let old_windows = old.map_or(&[][..], |old| &old.windows);
    let only_in = |one: &[Window], other: &[Window]| -> Vec<String> {
        one.iter().filter(|window| !other.contains(window)).map(Window::describe).collect()
    };
    let (removed, added) = (only_in(old_windows, &new.windows), only_in(&new.windows, old_windows));
    for index in 0..removed.len().max(added.len()) {
        add(t!(schedules.field_window), removed.get(index).cloned(), added.get(index).cloned());
    }
    let [old_bindings, new_bindings] =
        [before, Some(after)].map(|bound| bound.map(|bound| bound.live_bindings(resources)).unwrap_or_default());
    let places: BTreeSet<Place> = old_bindings.iter().chain(&new_bindings).map(|binding| binding.place).collect();
    for place in places {
        let mode = |bindings: &[ScheduleBinding]| {
            bindings.iter().find(|binding| binding.place == place).map(|binding| binding.mode.into_str().to_owned())
        };
        add(&t!(schedules.field_binding, place = place.describe(resources)), mode(&old_bindings), mode(&new_bindings));
    }
    let limit = |bound: &BoundSchedule| bound.environments.join(", ");
    add(t!(schedules.field_limit), before.map(limit), Some(limit(after)));
    changes
}
