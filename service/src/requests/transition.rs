//! The steps shared by all operations on an existing request: load it with the facts, decide, record the outcome, run
//! it if it's approved and Countersign is its executor, and commit.

use super::reading::view::ViewContext;
use super::running::execute;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, Tx};
use crate::{Caller, Error, Idempotency, System};
use governance::Facts;
use governance::ids::{OrganizationId, RequestId};
use governance::request::{Outcome, Request};
use governance::wire::requests::RequestView;

/// Locks and loads a request with the facts, calls `decide`, and commits the outcome.
pub(super) async fn apply_transition(
    system: &System,
    caller: &Caller,
    id: RequestId,
    decide: impl FnOnce(Request, &Facts) -> Result<Outcome, Error>,
) -> Result<RequestView, Error> {
    attempt_transition(system, caller, id, None, decide).await
}

/// Like [`apply_transition`], but idempotent. If the key was used before, changes nothing and returns the request's
/// current state.
pub(super) async fn apply_idempotent_transition(
    system: &System,
    caller: &Caller,
    id: RequestId,
    key: Option<&Idempotency>,
    decide: impl Fn(Request, &Facts) -> Result<Outcome, Error>,
) -> Result<RequestView, Error> {
    retry_on_conflict(key, || attempt_transition(system, caller, id, key, &decide)).await
}

async fn attempt_transition(
    system: &System,
    caller: &Caller,
    id: RequestId,
    key: Option<&Idempotency>,
    decide: impl FnOnce(Request, &Facts) -> Result<Outcome, Error>,
) -> Result<RequestView, Error> {
    let tx = system.store.write_as(caller).await?;
    let current = RequestWithFacts::load(&tx, caller.reader(), id, system.now()).await?;
    if find_created(&tx, caller, key).await?.is_some() {
        let context = ViewContext::load(&tx, system, caller, &current).await?;
        drop(tx);
        return context.build_view_async(current).await;
    }
    let outcome = decide(current.loaded.request.clone(), &current.facts)?;
    let done = record_outcome(&tx, system, current, &outcome).await?;
    record_created(&tx, caller, key, id.0, system.now()).await?;
    commit_with_view(tx, system, caller, done).await
}

/// Commits a transition, and builds the caller's view once its locks are released.
pub(crate) async fn commit_with_view(
    tx: Tx,
    system: &System,
    caller: &Caller,
    done: RequestWithFacts,
) -> Result<RequestView, Error> {
    let context = ViewContext::load(&tx, system, caller, &done).await?;
    tx.commit().await?;
    context.build_view_async(done).await
}

/// Applies a transition without a caller, for deadlines and membership changes. Returns false if `decide` finds nothing
/// to do.
pub(super) async fn apply_system_transition(
    system: &System,
    organization: OrganizationId,
    id: RequestId,
    decide: impl FnOnce(Request, &Facts) -> Option<Outcome>,
) -> Result<bool, Error> {
    let tx = system.store.write().await?;
    let current = RequestWithFacts::load(&tx, Reader::system(organization), id, system.now()).await?;
    let Some(outcome) = decide(current.loaded.request.clone(), &current.facts) else { return Ok(false) };
    record_outcome(&tx, system, current, &outcome).await?;
    tx.commit().await?;
    Ok(true)
}

/// Records an outcome, and runs the request if it's approved and Countersign is its executor.
pub(crate) async fn record_outcome(
    tx: &Tx,
    system: &System,
    current: RequestWithFacts,
    outcome: &Outcome,
) -> Result<RequestWithFacts, Error> {
    let recorded = current.record(tx, outcome, system.now()).await?;
    execute::run_if_approved(tx, system, recorded).await
}
