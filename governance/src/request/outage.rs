//! A recorded outage outdates the open requests that could undo its change (docs/reference/releases.md, "Superseded
//! requests").

use super::{Outcome, Request, StateName, Wait};
use crate::Timestamp;
use crate::break_glass::Grant;
use crate::event::{Actor, EventDetail};
use crate::organization::resources::Resources;
use crate::refusal::Violation;

impl Request {
    /// Whether the request changes what a recorded outage did. A recorded rollback thus covers a release.
    pub fn could_undo(&self, recorded: &Grant, resources: &Resources) -> bool {
        let targets = self.targets();
        let mut actions = self.actions().into_iter().chain(self.related_actions());
        actions.any(|action| targets.iter().any(|target| recorded.covers(action, &[*target], resources)))
    }

    /// Records that the request numbered `record` has outdated this one, which notifies its requester. Returns `None`
    /// unless it's approved.
    pub fn note_outage(mut self, record: u64, now: Timestamp) -> Option<Outcome> {
        if self.state_at(now) != StateName::Approved {
            return None;
        }
        // The next check of its wait would otherwise notify the requester again.
        self.wait = self.wait.map(|wait| Wait { outdated_by: Some(record), ..wait });
        let refused =
            EventDetail::ClaimRefused { violations: vec![Violation::outage_recorded(record)], executor: None };
        Some(Outcome::new(self, Actor::System, now, refused))
    }
}
