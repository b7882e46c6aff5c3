//! Records a plan whose request was refused, as in a freeze, so that it still holds the plans of earlier runs.

use super::empty_plan::{record_input, resolve};
use super::open::Submission;
use super::summarize::PayloadReading;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::requests::{self, plans};
use crate::{Caller, Error, System};
use governance::delivery::pipelines::VerifiedJob;
use governance::ids::OrganizationId;
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::payload;
use governance::timing::superseding::{VerifiedRun, is_plan, plan_digest};
use governance::wire::requests::{EmptyPlanBody, check_text};
use governance::{Permission, Request, Timestamp};

/// The refusal stored nothing, so this has a transaction of its own. Like an empty plan, the record needs the right to
/// request the action there.
#[boxed]
pub(super) async fn record(
    system: &System,
    caller: &Caller,
    submission: &Submission,
    reading: Option<&PayloadReading>,
    job: Option<&VerifiedJob>,
) -> Result<(), Error> {
    match try_record(system, caller, submission, reading, job).await {
        // The caller gets the first refusal.
        Err(Error::Refused(_) | Error::Invalid(_)) => Ok(()),
        result => result,
    }
}

async fn try_record(
    system: &System,
    caller: &Caller,
    submission: &Submission,
    reading: Option<&PayloadReading>,
    job: Option<&VerifiedJob>,
) -> Result<(), Error> {
    let body = &submission.body;
    let summary = reading.map(|reading| &reading.summary);
    let origin = job.and_then(|job| job.origin.clone());
    if !body.action.parse().is_ok_and(|action| is_plan(action, summary.map(|summary| summary.format))) {
        return Ok(());
    }
    let plan = body.payload.clone().and_then(|payload| payload.check().ok());
    let digest = payload::digest(plan.as_ref());
    let mut verified_run = VerifiedRun::for_stack(origin.as_ref(), submission.leg.clone());
    verified_run.plan = Some(plan.as_ref().map_or(digest, plan_digest));
    verified_run.is_refused_plan = true;

    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, organization).await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let (action, target) = resolve(&EmptyPlanBody::new(body.action.clone(), body.target.clone()), &facts)?;
    if !facts.resources.actions().definition_or_placeholder(action).replaces_older {
        return Ok(());
    }

    let mut input = record_input(&tx, system, caller, job, action, target, &facts).await?;
    input.reason = check_text("reason", &body.reason).unwrap_or_default();
    input.digest = digest;
    input.assessment = summary.map(ChangeSummary::assessment);
    input.verified_run = verified_run;
    let outcome = Request::open_refused_plan(input, &facts, system.now())?.with_origin(origin);
    if !is_news(&tx, organization, &outcome.request, system.now()).await? {
        return Ok(());
    }
    requests::insert(&tx, organization, &outcome, plan.as_ref(), summary, &Default::default(), &facts).await?;
    tx.commit().await
}

/// A run gets one record. Without a known run, a job's retries look alike, so a plan gets one only if it holds another.
async fn is_news(tx: &Tx, organization: OrganizationId, plan: &Request, now: Timestamp) -> Result<bool, Error> {
    if plan.verified_run.rank.is_some() {
        return Ok(plans::find_record(tx, organization, plan.action, plan.target, &plan.verified_run).await?.is_none());
    }
    let own = plan.contender(now);
    let open = plans::open_on_target(tx, organization, plan, now).await?;
    match open.iter().rfind(|other| own.has_planned_otherwise(other)) {
        Some(held) => Ok(!plans::has_repeated(tx, organization, &own, held.number, now).await?),
        None => Ok(false),
    }
}
