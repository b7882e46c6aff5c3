//! Fails an execution that timed out or that its executor didn't accept.

use crate::store::executions::{self, Due, Execution};
use crate::store::requests;
use crate::{Error, System};
use governance::Timestamp;
use governance::execution::GivenUp;

/// Fails an unfinished execution if `reason` still returns one once the row is locked. That reason becomes the result.
/// The executor's last response is left unchanged.
pub(super) async fn fail(
    system: &System,
    due: Due,
    why: impl FnOnce(&Execution, Timestamp) -> Option<GivenUp>,
) -> Result<(), Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let (loaded, facts) = requests::load_with_facts(&tx, due.organization, due.request, now).await?;
    // A different state means that the executor has responded meanwhile.
    let same = |execution: &Execution| execution.state == due.state;
    let Some(execution) = executions::lock(&tx, due.id).await?.filter(same) else { return Ok(()) };
    let (Some(why), Some(claim)) = (why(&execution, now), execution.claim) else { return Ok(()) };
    let outcome = loaded.request.clone().give_up_on(&facts, &execution.of, claim, why, now)?;
    requests::record(&tx, &loaded, &outcome, &facts).await?;
    tx.commit().await
}
