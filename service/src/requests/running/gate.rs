//! The gate check that pipelines poll before they claim a request.

use crate::requests::reading::show::require_read_or_open_scope;
use crate::store::organization::facts;
use crate::store::outgoing::executions;
use crate::store::requests;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::requests::GateAnswer;
use governance::{StateName, Violation};

/// Returns the answer that a claim would get now, without claiming. Loads the facts only if the request is approved.
#[operation]
pub async fn gate(system: &System, caller: &Caller, id: RequestId) -> Result<GateAnswer, Error> {
    require_read_or_open_scope(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let now = system.now();
    let loaded = requests::read_loaded(&tx, caller.reader(), id, now).await?;
    let state = loaded.request.state_at(now);
    if state != StateName::Approved {
        return Ok(GateAnswer::new(state, Vec::new()));
    }
    let violations = match executions::find_if_hinted(&tx, id, &loaded.hints).await? {
        Some(execution) => vec![Violation::executor_in_charge(&execution.executor_label)],
        None => {
            let facts = facts::load(&tx, caller.organization).await?;
            let current = RequestWithFacts::new(&tx, loaded, facts, now).await?;
            current.loaded.request.claim_violations(&current.facts, now)
        }
    };
    Ok(GateAnswer::new(state, violations))
}
