//! Handles the status reports that executors send to their callback URL.

use crate::store::outgoing::executions;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, requests};
use crate::{Error, System};
use governance::delivery::execution::{ExecutionState, ReportEffect};
use governance::support::machine_text::{Truncation, storable};
use governance::wire::executors::{CallbackBody, CallbackTaken};
use governance::{Refusal, Timestamp};

/// Accepts a status report, authenticated only by the secret in the callback URL. The first report acknowledges the
/// request. A final report is accepted once, and becomes the result of the claim.
///
/// Fails with [`Error::NotFound`] for an unknown secret, and with [`Refusal::CallbackSpent`] after the final report or
/// the time limit.
#[operation]
pub async fn report(system: &System, secret: &str, body: &CallbackBody) -> Result<CallbackTaken, Error> {
    let detail = storable(body.detail.trim(), Truncation::BothEnds);
    let hash = crate::secret::fingerprint(secret);
    let unknown = || Error::NotFound(t!(errors.callback));
    let found = executions::find_by_callback_hash(&system.store.read().await?, &hash).await?.ok_or_else(unknown)?;
    let now: Timestamp = system.now();
    let tx = system.store.write_in(found.organization).await?;
    let RequestWithFacts { loaded, facts } =
        RequestWithFacts::load(&tx, Reader::system(found.organization), found.request, now).await?;
    let mut execution = executions::lock(&tx, found.id).await?.ok_or_else(unknown)?;
    let state = match execution.progress().on_report(body.status, now).map_err(|_| Refusal::CallbackSpent)? {
        ReportEffect::Running(progress) => {
            execution.acknowledge(progress, now);
            execution.detail = detail;
            executions::update(&tx, &execution).await?;
            ExecutionState::Running
        }
        ReportEffect::Ended(succeeded) => {
            execution.acknowledged_at.get_or_insert(now);
            execution.last_error = None;
            executions::update(&tx, &execution).await?;
            let claim = execution.claim.ok_or_else(|| Error::internal("a sent execution has no claim"))?;
            let result = if succeeded { Ok(detail) } else { Err(detail) };
            let outcome =
                loaded.request.clone().report_for_executor(&facts, &execution.executor_label, claim, result, now)?;
            requests::record(&tx, &loaded, &outcome, &facts).await?;
            if succeeded { ExecutionState::Succeeded } else { ExecutionState::Failed }
        }
    };
    tx.commit().await?;
    Ok(CallbackTaken { state })
}

/// Fails with [`Error::NotFound`] for an unknown secret.
#[operation]
pub async fn check_secret(system: &System, secret: &str) -> Result<(), Error> {
    let (tx, hash) = (system.store.read_autocommit().await?, crate::secret::fingerprint(secret));
    executions::find_by_callback_hash(&tx, &hash).await?.map(drop).ok_or(Error::NotFound(t!(errors.callback)))
}
