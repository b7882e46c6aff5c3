//! Records a plan whose request was refused, as in a freeze, so that it still holds the plans of earlier runs.

use super::empty_plan::{record_input, resolve};
use super::open::Submission;
use super::summarize::PayloadReading;
use crate::store::organization::facts;
use crate::store::requests::{self, plans};
use crate::{Caller, Error, System};
use governance::delivery::pipelines::VerifiedJob;
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::payload;
use governance::timing::superseding::{is_plan, plan_digest};
use governance::wire::requests::{EmptyPlanBody, check_text};
use governance::{Permission, Request};

/// The refusal stored nothing, so this has a transaction of its own. Like an empty plan, the record needs an ID token
/// and the right to request the action there.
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
    let Some(origin) = origin.filter(|origin| origin.rank().is_some()) else { return Ok(()) };
    if !body.action.parse().is_ok_and(|action| is_plan(action, summary.map(|summary| summary.format))) {
        return Ok(());
    }
    let plan = body.payload.clone().and_then(|payload| payload.check().ok());
    let digest = payload::digest(plan.as_ref());
    let mut verified_run = origin.verified_run(submission.leg.clone());
    verified_run.plan = Some(plan.as_ref().map_or(digest, plan_digest));
    verified_run.is_refused_plan = true;

    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, organization).await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let (action, target) = resolve(&EmptyPlanBody::new(body.action.clone(), body.target.clone()), &facts)?;
    let supersedes = facts.resources.actions().definition_or_placeholder(action).replaces_older;
    if !supersedes || plans::find_record(&tx, organization, action, target, &verified_run).await?.is_some() {
        return Ok(());
    }

    let mut input = record_input(&tx, system, caller, job, action, target, &facts).await?;
    input.reason = check_text("reason", &body.reason).unwrap_or_default();
    input.digest = digest;
    input.assessment = summary.map(ChangeSummary::assessment);
    input.verified_run = verified_run;
    let outcome = Request::open_refused_plan(input, &facts, system.now())?.with_origin(Some(origin));
    requests::insert(&tx, organization, &outcome, plan.as_ref(), summary, &facts).await?;
    tx.commit().await
}
