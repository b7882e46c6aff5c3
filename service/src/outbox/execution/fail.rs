//! Fails an execution that timed out or that its executor didn't accept.

use crate::store::outgoing::executions::{self, DueExecution, Execution};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, requests};
use crate::{Error, System};
use governance::Timestamp;
use governance::delivery::execution::GiveUpReason;

/// Locks an unfinished execution, and fails it if `reason` returns `Some`. That reason becomes the execution's result.
/// The executor's last response is left unchanged.
pub(super) async fn fail(
    system: &System,
    due: DueExecution,
    reason: impl FnOnce(&Execution, Timestamp) -> Option<GiveUpReason>,
) -> Result<(), Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let RequestWithFacts { loaded, facts } =
        RequestWithFacts::load(&tx, Reader::system(due.organization), due.request, now).await?;
    // A different state means that the executor has responded meanwhile.
    let is_unchanged = |execution: &Execution| execution.state == due.state;
    let Some(execution) = executions::lock(&tx, due.id).await?.filter(is_unchanged) else { return Ok(()) };
    let (Some(reason), Some(claim)) = (reason(&execution, now), execution.claim) else { return Ok(()) };
    let outcome = loaded.request.clone().give_up_on_executor(&facts, &execution.executor_label, claim, reason, now)?;
    requests::record(&tx, &loaded, &outcome, &facts).await?;
    tx.commit().await
}
