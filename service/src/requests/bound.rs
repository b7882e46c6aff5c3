//! Reading the files and the command line that a request's approval covers.

use crate::store::{bound_inputs as store, requests};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::payload::BoundInputs;
use governance::wire::directory::TokenScope;

/// Returns a request's bound inputs, which are empty for most. Every member can see them.
///
/// # Errors
/// Request not found.
#[tracing::instrument(skip_all)]
pub async fn bound_inputs(system: &System, caller: &Caller, id: RequestId) -> Result<BoundInputs, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    requests::read(&tx, caller.organization, id, system.now()).await?;
    store::read(&tx, id).await
}
