//! Simulates a request to show what would happen. Nothing is written.

use crate::blocking::blocking;
use crate::requests::summarize::summarize;
use crate::store::{Tx, facts, requests};
use crate::{Caller, Error, System};
use governance::break_glass::Sessions;
use governance::danger::Assessment;
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::simulations::{SimulationBody, SimulationView};
use governance::{Facts, Permission};

/// Simulates a request and its reviews. Requires `requests.open` or `policies.manage`.
#[operation]
pub async fn simulate(system: &System, caller: &Caller, body: SimulationBody) -> Result<SimulationView, Error> {
    let summary =
        summarize(body.payload.as_ref(), async { authorize(&system.store.read().await?, caller).await }).await?;
    simulate_assessed(system, caller, body, summary.map_or(Assessment::NO_PAYLOAD, |summary| summary.assessment()))
        .await
}

/// Like [`simulate`], but assumes the dangers in `assessment` instead of reading the payload.
#[operation]
pub async fn simulate_assessed(
    system: &System,
    caller: &Caller,
    body: SimulationBody,
    assessment: Assessment,
) -> Result<SimulationView, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    // Ignore break-glass sessions: the current ones don't apply to a simulated time.
    let facts = Facts { sessions: Sessions::default(), ..facts::load(&tx, caller.organization).await? };
    drop(tx);
    let (member, now) = (caller.member, system.now());
    // Finding the smallest set of approvers that completes the request can be slow.
    let work =
        move || Ok(SimulationView::from_assessed_scenario(&body.check(&facts, member, now)?, assessment, &facts));
    blocking(work).await?
}

/// Builds the input of a simulation from an existing request. Requires the same permissions as [`simulate`].
#[operation]
pub async fn body_from_request(system: &System, caller: &Caller, id: RequestId) -> Result<SimulationBody, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let request = requests::read(&tx, caller.organization, id, system.now()).await?;
    Ok(SimulationBody::from_request(&request, &facts::load(&tx, caller.organization).await?))
}

async fn authorize(tx: &Tx, caller: &Caller) -> Result<(), Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let held = tx.permissions(caller).await?;
    let accepted = [Permission::RequestsOpen, Permission::PoliciesManage];
    if accepted.iter().any(|permission| held.contains(permission)) {
        Ok(())
    } else {
        Err(Error::Forbidden(Permission::RequestsOpen))
    }
}

pub use crate::deprecated::simulations::*;
