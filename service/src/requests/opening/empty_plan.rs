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
use governance::timing::superseding::VerifiedRun;
use governance::wire::requests::{EmptyPlanBody, EmptyPlanView, RequestRef, check_text};
use governance::{Action, Executor, Facts, Permission, Target, Timestamp};

/// Needs `requests.open`. `token_secret` is the secret that authenticated the caller. A repeat from the same run records
/// nothing new. Without an ID token, the plan is recorded only if it cancels a request.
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
    let verified_run =
        VerifiedRun { is_empty_plan: true, ..VerifiedRun::for_stack(origin.as_ref(), leg.map(str::to_owned)) };
    let has_run = verified_run.rank.is_some();
    if has_run {
        view.request = plans::find_record(&tx, organization, action, target, &verified_run).await?;
    }
    if view.request.is_some() {
        return Ok(view);
    }

    let now = system.now();
    let input = record_input(&tx, system, caller, job.as_ref(), action, target, &facts).await?;
    let outcome = Request::open_empty_plan(RequestInput { reason, verified_run, ..input }, &facts, now)?;
    let outdated = load_outdated(&tx, caller, &outcome.request, now).await?;
    if !has_run && outdated.is_empty() {
        return Ok(view);
    }

    let plan =
        requests::insert(&tx, organization, &outcome.with_origin(origin), None, None, &Default::default(), &facts)
            .await?
            .request;
    view.request = Some(RequestRef { id: plan.id, number: plan.number });
    for earlier in outdated {
        if let Some(outcome) = earlier.request.clone().cancel_for(&plan, now) {
            requests::record(&tx, &earlier, &outcome, &facts).await?;
            view.cancelled.push(RequestRef { id: earlier.request.id, number: earlier.request.number });
        }
    }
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

/// Loads the open requests of the stack's earlier runs. Without proof of order, those are the caller's own plans.
async fn load_outdated(tx: &Tx, caller: &Caller, plan: &Request, now: Timestamp) -> Result<Vec<LoadedRequest>, Error> {
    let newest = plan.contender(now);
    let mut outdated = Vec::new();
    for mut other in plans::open_on_target(tx, caller.organization, plan, now).await? {
        // A plan without a leg can be of any stack.
        if other.verified_run.leg.is_some() && other.verified_run.leg != newest.verified_run.leg
            || !other.state.is_open()
        {
            continue;
        }
        let earlier = requests::load_for_update(tx, Reader::system(caller.organization), other.id, now).await?;
        // A request that ranks by its opening has opened before the plan, too.
        other.verified_run.rank = earlier.hints.origin()?.and_then(|origin| origin.rank());
        let is_own = earlier.request.opener().member_id() == Some(caller.member);
        if newest.is_later_result_of_stack(&other) || is_own && newest.follows_plan_without_proof(&other) {
            outdated.push(earlier);
        }
    }
    Ok(outdated)
}
