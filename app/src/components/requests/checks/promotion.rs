//! The strip's step with the other environments in which the release has succeeded, and the checks where it has failed.

use governance::ids::RequestId;
use governance::support::letters::capital;
use governance::wire::requests::RunView;
use governance::{StateName, Timestamp};
use leptos::prelude::*;
use words::view;

use super::super::hidden_chars::reveal_hidden;
use super::{Check, CheckFacts, CheckState, Step, request_link};
use crate::moment::Moment;

struct Success {
    environment: String,
    request: Option<RequestId>,
    at: Option<Timestamp>,
}

/// Leads with what a policy requires. A requirement that isn't met is among the obstacles.
pub(super) fn step(facts: &CheckFacts) -> Option<Step> {
    let met = facts.request.promotion.iter().filter(|step| step.met);
    let required = met.map(|step| Success::new(&step.environment, step.request, step.succeeded_at));
    let others = runs_elsewhere(facts).filter(|run| run.state == StateName::Succeeded);
    let others = others.map(|run| Success::new(&run.environment, Some(run.id), Some(run.since)));
    let mut successes = required.chain(others);
    let first = successes.next()?;
    let moment = facts.moment;
    let further = |success: Success| {
        let environment = success.link(success.environment.clone());
        view! { <p>{rich!(release.succeeded_in, environment)} " " {success.when(moment)}</p> }
    };
    let further = successes.map(further).collect_view();
    let body = view! { <p>{first.link(t!(request.state_succeeded).to_owned())} " " {first.when(moment)}</p> {further} };
    Some(Step::new("before", CheckState::Passed, capital(&first.environment), body))
}

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    let failure = |run: &RunView| {
        let environment = request_link(run.id, reveal_hidden(&run.environment).0);
        let title = view! { {rich!(release.failed_in, environment)} };
        Check::new(format!("ran-in-{}", run.id), CheckState::Warning, title).with_remark(facts.moment.ago(run.since))
    };
    runs_elsewhere(facts).filter(|run| run.state != StateName::Succeeded).map(failure).collect()
}

/// Leaves out the runs that meet a policy's requirement.
fn runs_elsewhere(facts: &CheckFacts) -> impl Iterator<Item = &RunView> {
    let request = &facts.request;
    let is_required = |run: &RunView| request.promotion.iter().any(|step| step.met && step.request == Some(run.id));
    request.context.runs_elsewhere.iter().filter(move |run| !is_required(run))
}

impl Success {
    fn new(environment: &str, request: Option<RequestId>, at: Option<Timestamp>) -> Self {
        Self { environment: reveal_hidden(environment).0, request, at }
    }

    fn link(&self, text: String) -> AnyView {
        match self.request {
            Some(id) => request_link(id, text),
            None => text.into_any(),
        }
    }

    fn when(&self, moment: Moment) -> Option<AnyView> {
        self.at.map(|at| moment.ago(at))
    }
}
