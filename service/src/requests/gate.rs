//! The gate check that pipelines poll before they claim a request.

use super::show::may_follow;
use crate::store::{executions, facts, requests};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::requests::GateAnswer;
use governance::{StateName, Violation};

/// Returns the answer that a claim would get now, without claiming. Loads the facts only if the request is approved.
#[tracing::instrument(skip_all)]
pub async fn gate(system: &System, caller: &Caller, id: RequestId) -> Result<GateAnswer, Error> {
    may_follow(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let now = system.now();
    let (request, attached) = requests::read_with_attached(&tx, caller.organization, id, now).await?;
    let state = request.state_at(now);
    if state != StateName::Approved {
        return Ok(GateAnswer::of(state, Vec::new()));
    }
    let violations = match executions::attached(&tx, id, &attached).await? {
        Some(execution) => vec![Violation::executor_in_charge(&execution.of)],
        None => request.claim_violations(&facts::load(&tx, caller.organization).await?, now),
    };
    Ok(GateAnswer::of(state, violations))
}
