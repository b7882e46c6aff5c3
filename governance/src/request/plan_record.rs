//! A plan that is empty or refused is still its stack's newest result (docs/reference/releases.md, "Terraform plans").
//!
//! Its record is a request, so that those it supersedes can name it. It's cancelled from the start, so that nothing can
//! approve or claim it, and so that it's no success for staging first or the report.

use super::{Outcome, Request, RequestInput, State};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::gate::{Gate, MissingGrant, Origin};
use crate::refusal::Refusal;

impl Request {
    /// Needs only the right to request this. No policy or freeze applies, because nothing runs.
    pub fn open_empty_plan(input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        input.open_record(Gate::Allowed, t!(requests.empty_plan_comment), facts, now)
    }

    /// Like [`Self::open_empty_plan`], for a plan whose request was refused.
    pub fn open_refused_plan(input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        input.open_record(Gate::Blocked, t!(requests.refused_plan_comment), facts, now)
    }
}

impl RequestInput {
    fn open_record(self, gate: Gate, comment: &str, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        let actor = self.actor();
        let opener = self.opened_by.unwrap_or(self.requester);
        for needed in self.action.required_permissions() {
            if !facts.roster.has_permission(opener, *needed) {
                return Err(Refusal::MayNot(*needed));
            }
        }
        if let Some(missing) = MissingGrant::find(Origin::Caller, &actor, self.action, &[self.target], facts) {
            return Err(Refusal::Violations(vec![missing.refusal()]));
        }

        let triggered_by = self.triggered_by.clone();
        let state = State::Cancelled { at: now, by: self.requester };
        let request = Request { gate, ..self.into_request(state, facts, now) };
        let opened = EventDetail::RequestOpened {
            gate,
            policies: Vec::new(),
            observed: Vec::new(),
            reason: request.reason.clone(),
            resubmission_of: None,
            triggered_by,
            options: request.options.clone(),
            observed_schedules: Vec::new(),
        };
        let closed = EventDetail::RequestCancelled { comment: comment.to_owned() };
        Ok(Outcome::new(request, actor, now, opened).and(Actor::System, now, closed))
    }
}
