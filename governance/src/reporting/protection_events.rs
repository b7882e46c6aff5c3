//! The events that changed the protection of a place: its bindings, its names and labels, and the versions of its
//! policies and schedules. Most of them don't name the places that they reach.

use super::evidence::StateChange;
use crate::audit::SealedEntry;
use crate::event::EventKind as K;
use crate::organization::resources::Place;
use crate::policy::PolicySet;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// The sequence numbers of the events during which something held.
pub type Span = RangeInclusive<u64>;

#[derive(Clone, Debug, Default)]
pub(super) struct ProtectionEvents {
    /// Changes of bindings and resources, each with its narrowest place.
    local: BTreeMap<u64, Place>,
    /// The new versions and the archiving of each policy, by its ID and by its subject. Early events have no ID.
    versions: BTreeMap<String, BTreeSet<u64>>,
    /// The last event of each policy's binding to a place, by the same keys.
    bound_until: BTreeMap<String, BTreeMap<Place, u64>>,
    /// The versions of each schedule, by its subject.
    schedules: BTreeMap<String, BTreeSet<u64>>,
}

impl ProtectionEvents {
    pub const KINDS: [K; 17] = [
        K::BindingCreated,
        K::BindingChanged,
        K::BindingRemoved,
        K::PolicyChanged,
        K::PolicyArchived,
        K::ScheduleCreated,
        K::ScheduleChanged,
        K::ScheduleArchived,
        // Names and labels decide which policies match.
        K::ProjectChanged,
        K::EnvironmentCreated,
        K::EnvironmentChanged,
        K::EnvironmentLabelled,
        K::EnvironmentFrozen,
        K::EnvironmentUnfrozen,
        K::ClusterChanged,
        K::ClusterLabelled,
        K::ClusterGateChanged,
    ];

    /// Reads an event of one of the [`Self::KINDS`], with the `changes` of its evidence.
    pub fn read(&mut self, entry: &SealedEntry, kind: K, changes: &[StateChange]) {
        let event = entry.sequence;
        let place = entry.target.unwrap_or_default().narrowest_place();
        let id = changes.iter().find_map(|change| match change {
            StateChange::Policy { id, .. } | StateChange::PolicyArchived { id } => Some(*id),
            StateChange::Binding(binding) | StateChange::BindingRemoved(binding) => Some(binding.policy),
            _ => None,
        });
        let keys = id.map(|id| id.to_string()).into_iter().chain([entry.subject.clone()]);

        match kind {
            K::BindingCreated | K::BindingChanged | K::BindingRemoved => {
                self.local.insert(event, place);
                let until = if kind == K::BindingRemoved { event } else { u64::MAX };
                for key in keys {
                    self.bound_until.entry(key).or_default().insert(place, until);
                }
            }
            K::PolicyChanged | K::PolicyArchived => {
                for key in keys {
                    if kind == K::PolicyArchived {
                        self.end_bindings(key.clone(), changes, event);
                    }
                    self.versions.entry(key).or_default().insert(event);
                }
            }
            K::ScheduleCreated | K::ScheduleChanged | K::ScheduleArchived => {
                self.schedules.entry(entry.subject.clone()).or_default().insert(event);
            }
            _ => _ = self.local.insert(event, place),
        }
    }

    fn end_bindings(&mut self, key: String, changes: &[StateChange], event: u64) {
        let bindings = self.bound_until.entry(key).or_default();
        bindings.values_mut().for_each(|until| *until = event.min(*until));
        for change in changes {
            if let StateChange::BindingRemoved(binding) = change {
                bindings.insert(binding.place, event);
            }
        }
    }

    /// Returns the events of the places for which `reaches` holds at some time of a span. A change counts even if it came
    /// before the place reached a target, because it explains the protection that the target then got.
    pub fn find(
        &self,
        reaches: impl Fn(Place, &Span) -> bool,
        today: &PolicySet,
        schedule_names: &BTreeSet<String>,
        within: &Span,
    ) -> BTreeSet<u64> {
        let local = self.local.range(within.clone()).filter(|&(&event, &place)| match place {
            Place::Environment(_) => reaches(place, &(event..=event)),
            _ => reaches(place, &(event..=u64::MAX)),
        });
        let mut found = BTreeSet::from_iter(local.map(|(event, _)| *event));

        let mut add_versions = |key: &str, place: Place, until: u64| {
            let versions = self.versions.get(key).into_iter().flat_map(|events| events.range(within.clone()));
            found.extend(versions.take_while(|event| **event <= until && reaches(place, &(**event..=until))));
        };
        for (key, bindings) in &self.bound_until {
            bindings.iter().for_each(|(place, until)| add_versions(key, *place, *until));
        }
        // An early binding names its policy only as it was called then.
        for policy in &today.policies {
            let keys = [policy.id.to_string(), format!("policy {}", policy.template.name)];
            for binding in today.bindings_of(policy.id) {
                keys.iter().for_each(|key| add_versions(key, binding.place, u64::MAX));
            }
        }

        let schedules = schedule_names.iter().filter_map(|name| self.schedules.get(&format!("schedule {name}")));
        let versions = schedules.flat_map(|events| events.range(within.clone()));
        found.extend(versions.filter(|event| reaches(Place::Organization, &(**event..=u64::MAX))));
        found
    }

    pub fn len(&self) -> usize {
        self.local.len() + self.versions.values().chain(self.schedules.values()).map(BTreeSet::len).sum::<usize>()
    }
}
