//! Predicts the refusals of policies in test mode (docs/reference/rules.md, "Observe mode").
//!
//! The request's page predicts a refusal for a missing reason or ticket. It also does so if the person who started the
//! job is unknown or unproved.

use super::Request;
use super::open::job_starter;
use crate::event::TriggerRef;
use crate::gate::{Gate, known_triggers_required, statements_required};
use crate::organization::people::Roster;
use crate::refusal::Violation;

impl Request {
    /// Returns the violations with which the policies in test mode would have refused this request, if they were
    /// enforced. `triggered_by` is from the event that opened it.
    pub fn refusals_if_enforced(&self, triggered_by: Option<&TriggerRef>, roster: &Roster) -> Vec<Violation> {
        let observed = Vec::from_iter(self.matched.iter().filter(|matched| !matched.enforced()));
        let mut violations = statements_required(&observed, &self.reason, &self.options);

        let by_account = roster.service_account(self.requester).is_some();
        let is_from_job = self.token.is_some() || by_account;
        if is_from_job && self.gate != Gate::Bypassed {
            let starter = job_starter(self.opened_by, triggered_by);
            violations.extend(known_triggers_required(observed.into_iter(), by_account, starter));
        }
        violations
    }
}
