//! Cancelling a request whose target is deleted (docs/reference/rules.md, section 7).

use super::{Outcome, Request, State};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::organization::action::Action;
use crate::payloads::payload::Payload;
use crate::policy::{Change, Place};

impl Request {
    /// Cancels an open request that could never run without the resource that `by` deletes. `facts` are those before the
    /// deletion. Only a change of policies needs its `payload`.
    ///
    /// Such a change is cancelled if it names the resource, as a binding to it does. If it merely affects the resource, it
    /// stays open.
    pub fn cancel_with_resource(
        mut self,
        deleted: Place,
        payload: Option<&Payload>,
        facts: &Facts,
        by: Actor,
        now: Timestamp,
    ) -> Option<Outcome> {
        if !self.state_at(now).is_open() {
            return None;
        }
        let named = match self.action {
            Action::EnvironmentPolicyUpdate => {
                let set = self.requested_changes(payload?, now)?;
                set.changes.iter().flat_map(|change| named_places(change, facts)).collect()
            }
            _ => Vec::from_iter(Place::for_target(&self.target, &facts.resources)),
        };
        // A project's environments end with it.
        let ends = |place: &Place| {
            *place == deleted || place.target(&facts.resources).project.map(Place::Project) == Some(deleted)
        };
        if !named.iter().any(ends) {
            return None;
        }

        self.state = State::Cancelled { at: now, by: by.member_id()? };
        let comment = t!(requests.deleted_target_comment, resource = deleted.describe(&facts.resources));
        Some(Outcome::new(self, by, now, EventDetail::RequestCancelled { comment }))
    }
}

/// Returns the resources that must exist for a change to apply.
fn named_places(change: &Change, facts: &Facts) -> Vec<Place> {
    match change {
        Change::Bind { .. } | Change::SetMode { .. } | Change::Unbind { .. } => change.affected_places(facts),
        Change::SaveSchedule { next } => next.bindings.iter().map(|binding| binding.place).collect(),
        Change::SetGate { cluster, .. } => vec![Place::Cluster(*cluster)],
        Change::Resource(change) => vec![change.place()],
        Change::Create { .. }
        | Change::Save { .. }
        | Change::Archive { .. }
        | Change::CreateAction { .. }
        | Change::ChangeAction { .. }
        | Change::ArchiveAction { .. }
        | Change::RestoreAction { .. }
        | Change::ArchiveSchedule { .. } => Vec::new(),
    }
}
