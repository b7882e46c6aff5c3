//! Identifies policies in the events of releases before 0.4.0, which have only a policy's name.

use super::history::History;
use crate::audit::SealedEntry;
use crate::event::EventDetail;
use crate::ids::TemplateId;
use crate::policy::{Binding, Mode};
use crate::reporting::evidence::{StateChange, parse_definition};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

#[derive(Clone, Debug, Default)]
pub(super) struct PolicyNames {
    /// The unarchived policies.
    ids: BTreeMap<String, TemplateId>,
    /// Placeholder IDs, used until evidence has the real ones.
    provisional: BTreeSet<TemplateId>,
    /// The provisional IDs that no event has named since a rename. A rename's event has only the new name.
    pub possibly_renamed: BTreeSet<TemplateId>,
}

impl PolicyNames {
    /// Reads a policy's creation. An earlier policy with that name must have been renamed.
    pub fn release(&mut self, entry: &SealedEntry) {
        if let Some(name) = policy_name(entry) {
            self.ids.remove(name);
        }
    }

    /// Returns the policy that an event without evidence is about.
    pub fn identify(&mut self, entry: &SealedEntry, detail: &EventDetail) -> Option<TemplateId> {
        let name = policy_name(entry)?;
        if matches!(detail, EventDetail::PolicyChanged { .. }) && !self.ids.contains_key(name) {
            self.possibly_renamed.extend(self.ids.values().filter(|id| self.provisional.contains(id)));
        }
        let id = self.ids.entry(name.to_owned()).or_insert_with(|| {
            let id = Uuid::from_u128(entry.sequence.into()).into();
            self.provisional.insert(id);
            id
        });
        self.possibly_renamed.remove(id);
        Some(*id)
    }

    /// Reads a change. Returns a provisional ID and the real one, if the change reveals it.
    pub fn read(&mut self, entry: &SealedEntry, change: &StateChange) -> Option<(TemplateId, TemplateId)> {
        let (name, id) = match change {
            StateChange::Policy { id, definition, .. } => (parse_definition(definition)?.name, *id),
            StateChange::Binding(Binding { policy: id, .. })
            | StateChange::BindingRemoved(Binding { policy: id, .. })
            | StateChange::PolicyArchived { id } => (policy_name(entry)?.to_owned(), *id),
            _ => return None,
        };
        let known = self.ids.remove(&name);
        self.ids.retain(|_, named| *named != id);
        if !matches!(change, StateChange::PolicyArchived { .. }) {
            self.ids.insert(name, id);
        }
        known.filter(|known| *known != id && self.provisional.remove(known)).map(|provisional| (provisional, id))
    }
}

/// Returns the changes of bindings that an event without evidence made to a policy.
pub(super) fn older_changes(
    policy: TemplateId,
    entry: &SealedEntry,
    detail: &EventDetail,
    history: &History,
) -> Vec<StateChange> {
    let binding = |place, mode| Binding { id: Uuid::nil().into(), policy, place, mode };
    let removal = |place| StateChange::BindingRemoved(binding(place, Mode::Enforce));
    let place = entry.target.unwrap_or_default().narrowest_place();
    match detail {
        EventDetail::BindingCreated { mode, .. } | EventDetail::BindingChanged { mode, .. } => {
            vec![StateChange::Binding(binding(place, *mode))]
        }
        EventDetail::BindingRemoved { .. } => vec![removal(place)],
        EventDetail::PolicyArchived => {
            history.enforced_places(policy).map(removal).chain([StateChange::PolicyArchived { id: policy }]).collect()
        }
        _ => Vec::new(),
    }
}

fn policy_name(entry: &SealedEntry) -> Option<&str> {
    entry.subject.strip_prefix("policy ")
}
