//! Records that a job's plan has no changes, and cancels what earlier runs of its stack still want to apply.

use super::open::{check_leg, load_job};
use super::trigger::RequesterAttribution;
use crate::store::audit::events;
use crate::store::organization::facts;
use crate::store::requests::{self, LoadedRequest, plans};
use crate::store::{Reader, Tx};
use crate::{Caller, Error, System, secret};
use governance::delivery::pipelines::VerifiedJob;
use governance::request::{Request, RequestInput};
use governance::wire::requests::{EmptyPlanBody, EmptyPlanView, RequestRef, check_text};
use governance::{Action, Executor, Facts, Permission, Target, Timestamp};

/// Needs `requests.open`. `token_secret` is the secret that authenticated the caller. Nothing changes unless a job got
/// it for its ID token. A repeat from the same run records nothing new.
#[operation]
pub async fn record_empty_plan(
    system: &System,
    caller: &Caller,
    body: EmptyPlanBody,
    token_secret: Option<&str>,
) -> Result<EmptyPlanView, Error> {
    let job = load_job(system, caller, token_secret.map(secret::fingerprint).as_deref()).await?;
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, organization).await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let (action, target) = resolve(&body, &facts)?;
    let reason = check_text("reason", &body.reason)?;
    let leg = body.leg.as_deref().map(str::trim).filter(|leg| !leg.is_empty());
    check_leg(leg)?;

    let mut view = EmptyPlanView::default();
    let origin = job.as_ref().and_then(|job| job.origin.clone());
    let Some(origin) = origin.filter(|origin| origin.rank().is_some()) else { return Ok(view) };
    let mut verified_run = origin.verified_run(leg.map(str::to_owned));
    verified_run.is_empty_plan = true;
    view.request = plans::find_record(&tx, organization, action, target, &verified_run).await?;
    if view.request.is_some() {
        return Ok(view);
    }

    let now = system.now();
    let mut input = record_input(&tx, system, caller, job.as_ref(), action, target, &facts).await?;
    input.reason = reason;
    input.verified_run = verified_run;
    let outcome = Request::open_empty_plan(input, &facts, now)?.with_origin(Some(origin));
    let plan = requests::insert(&tx, organization, &outcome, None, None, &facts).await?;
    view.request = Some(RequestRef { id: plan.request.id, number: plan.request.number });
    view.cancelled = cancel_earlier_runs(&tx, &plan, &facts, now).await?;
    tx.commit().await?;
    Ok(view)
}

/// Returns the input for the record of a job's plan, without a reason or a payload.
pub(super) async fn record_input(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    job: Option<&VerifiedJob>,
    action: Action,
    target: Target,
    facts: &Facts,
) -> Result<RequestInput, Error> {
    let people = RequesterAttribution::resolve(system, caller, job, None, &facts.roster)?;
    let number = events::next_request_number(tx, caller.organization).await?.unsigned_abs();
    Ok(RequestInput {
        token: caller.token.as_ref().map(|token| token.id),
        opened_by: people.opened_by,
        triggered_by: people.triggered_by,
        ..RequestInput::new(system.new_id(), number, action, target, people.requester)
    })
}

pub(super) fn resolve(body: &EmptyPlanBody, facts: &Facts) -> Result<(Action, Target), Error> {
    let found = facts.resources.actions().find(&body.action);
    let action = found.map_err(|unknown| Error::field("action", unknown.to_string()))?;
    if action.executor() == Executor::Countersign {
        return Err(Error::field("action", t!(requests.action_has_no_plan)));
    }
    let target = body.target.resolve(&facts.resources)?;
    facts.resources.check(action, &target)?;
    body.target.check_empty_names(action, &target, facts)?;
    Ok((action, target))
}

async fn cancel_earlier_runs(
    tx: &Tx,
    plan: &LoadedRequest,
    facts: &Facts,
    now: Timestamp,
) -> Result<Vec<RequestRef>, Error> {
    let newest = plan.request.contender(now);
    let mut cancelled = Vec::new();
    for other in plans::open_on_target(tx, plan, now).await? {
        if !newest.is_later_result_of_stack(&other) {
            continue;
        }
        let earlier = requests::load_for_update(tx, Reader::system(plan.organization), other.id, now).await?;
        if let Some(outcome) = earlier.request.clone().cancel_for(&plan.request, now) {
            requests::record(tx, &earlier, &outcome, facts).await?;
            cancelled.push(RequestRef { id: other.id, number: other.number });
        }
    }
    Ok(cancelled)
}
