//! Claims an approved request for its executor.

use crate::requests::running::waits;
use crate::store::organization::organizations;
use crate::store::outgoing::executions::{self, DueExecution, Execution};
use crate::store::outgoing::executors;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, requests};
use crate::{Error, OrInternal, System};
use governance::delivery::execution::ExecutionState;
use governance::ids::ClaimId;
use governance::payloads::payload;
use governance::wire::accounts::OrganizationRef;
use governance::wire::executors::ExecutionView;
use governance::{Facts, Payload, Refusal, Request, StateName};
use messages::outgoing::{ExecutionHandover, execution_event};

/// Claims an approved request for its executor, with the same checks as any claim. Returns whether the claim succeeded.
/// A request that has to wait stays queued, without a refused claim.
pub(super) async fn claim(system: &System, due: DueExecution) -> Result<bool, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let current = RequestWithFacts::load(&tx, Reader::system(due.organization), due.request, now).await?;
    let is_waiting = |execution: &Execution| execution.state == ExecutionState::Waiting;
    let Some(mut execution) = executions::lock(&tx, due.id).await?.filter(is_waiting) else { return Ok(false) };
    let executor = executors::find_enabled(&tx, execution.executor).await?;
    let Some(executor) = executor.filter(|executor| executor.route().handles(current.loaded.request.action)) else {
        executions::withdraw(&tx, due.request).await?;
        tx.commit().await?;
        return Ok(false);
    };
    let RequestWithFacts { loaded, facts } = waits::update(&tx, current, now).await?;
    if let Some(wait) = loaded.request.wait.filter(|_| loaded.request.state_at(now) == StateName::Approved) {
        executions::set_claim_time(&tx, due.request, wait.until.or(loaded.request.state.deadline())).await?;
        tx.commit().await?;
        return Ok(false);
    }
    let payload = requests::payload(&tx, due.request).await?;
    let executor_label = format!("{} ({})", execution.executor_label, executor.host());
    let digest = payload::digest(payload.as_ref());
    let decision =
        match loaded.request.clone().claim_for_executor(&facts, &executor_label, system.new_id(), digest, now) {
            Ok(decision) => decision,
            Err(refusal) => {
                // The request has expired. Only fail the execution: the deadline worker records the expiry.
                fail_unclaimed(&mut execution, &refusal, system);
                executions::update(&tx, &execution).await?;
                tx.commit().await?;
                return Ok(false);
            }
        };
    let claimed = requests::record(&tx, &loaded, &decision.outcome, &facts).await?;
    match decision.answer {
        Ok(claim) => {
            execution.claim = Some(claim);
            execution.limit_minutes = executor.limit_minutes;
            execution.host = executor.host();
            execution.url = Some(executor.url);
            let claimed_request =
                ClaimedRequest { request: &claimed.request, payload: payload.as_ref(), claim, facts: &facts };
            let organization = organizations::reference(&tx, due.organization).await?;
            let secret = crate::secret::random();
            execution.body = Some(claimed_request.build_body(&execution, &secret, &organization, system)?);
            execution.callback_hash = Some(crate::secret::fingerprint(&secret));
            execution.set_progress(execution.progress().claimed(now));
            execution.next_at = Some(now);
            executions::update(&tx, &execution).await?;
        }
        // Only fail the execution if the request is still approved. Losing the approval withdraws the execution.
        Err(refusal) if claimed.request.state_at(now) == StateName::Approved => {
            fail_unclaimed(&mut execution, &refusal, system);
            executions::update(&tx, &execution).await?;
        }
        Err(_) => {}
    }
    let is_claimed = execution.state == ExecutionState::Sent;
    tx.commit().await?;
    Ok(is_claimed)
}

/// Fails an execution whose claim was refused. The requester can ask for a retry.
fn fail_unclaimed(execution: &mut Execution, refusal: &Refusal, system: &System) {
    let message = match refusal {
        Refusal::Violations(violations) => {
            violations.iter().map(|violation| violation.message.as_str()).collect::<Vec<_>>().join("; ")
        }
        other => other.to_string(),
    };
    execution.last_error = Some(format!("{}{message}", ExecutionView::NOT_CLAIMED));
    execution.end(ExecutionState::Failed, system.now());
}

/// A claimed request, with the data needed to build the message to its executor.
struct ClaimedRequest<'a> {
    request: &'a Request,
    payload: Option<&'a Payload>,
    claim: ClaimId,
    facts: &'a Facts,
}

impl ClaimedRequest<'_> {
    fn build_body(
        &self,
        execution: &Execution,
        secret: &str,
        organization: &OrganizationRef,
        system: &System,
    ) -> Result<String, Error> {
        let callback = format!("{}/api/v1/execution-callbacks/{secret}", system.base_url());
        let handover = ExecutionHandover {
            id: execution.id,
            request: self.request,
            payload: self.payload,
            claim: self.claim,
            claimed_at: system.now(),
            callback_url: &callback,
            callback_until: system.now() + execution.progress().limit,
            limit_minutes: execution.limit_minutes,
        };
        let Facts { resources, roster, .. } = self.facts;
        execution_event(&handover, organization, resources, roster, system.base_url()).or_internal()
    }
}
