//! A plan without changes is its stack's newest result (docs/rules.md, "Empty plans").
//!
//! It's a request, so that those it supersedes can name it. It's cancelled from the start, so that nothing can approve or
//! claim it, and so that it's no success for staging first or the report.

use super::{Outcome, Request, RequestInput, State};
use crate::Timestamp;
use crate::event::Happening;
use crate::facts::Facts;
use crate::gate::{MissingGrant, Origin};
use crate::refusal::Refusal;

impl Request {
    /// Needs only the right to request this. No policy or freeze applies, because nothing runs.
    pub fn open_empty_plan(input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        let actor = input.actor();
        let opener = input.opened_by.unwrap_or(input.requester);
        for needed in input.action.required_permissions() {
            if !facts.roster.has_permission(opener, *needed) {
                return Err(Refusal::MayNot(*needed));
            }
        }
        if let Some(missing) = MissingGrant::find(Origin::Caller, &actor, input.action, &[input.target], facts) {
            return Err(Refusal::Violations(vec![missing.refusal()]));
        }
        let triggered_by = input.triggered_by.clone();
        let state = State::Cancelled { at: now, by: input.requester };
        let request = input.into_request(state, facts, now);
        let opened = Happening::RequestOpened {
            gate: request.gate,
            policies: Vec::new(),
            observed: Vec::new(),
            reason: request.reason.clone(),
            resubmission_of: None,
            triggered_by,
            options: request.options.clone(),
            observed_schedules: Vec::new(),
        };
        let closed = Happening::RequestCancelled { comment: t!(requests.empty_plan_comment).to_owned() };
        Ok(Outcome::new(request, actor, now, opened).and(actor, now, closed))
    }
}
