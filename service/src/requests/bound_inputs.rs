//! Reads a request's bound inputs: the files and the command line that its approval covers.

use crate::store::{bound_inputs as store, requests};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::payload::BoundInputs;
use governance::wire::directory::TokenScope;

/// Returns a request's bound inputs, which are empty for most requests. Every member can see them.
#[operation]
pub async fn bound_inputs(system: &System, caller: &Caller, id: RequestId) -> Result<BoundInputs, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    requests::read(&tx, caller.reader(), id, system.now()).await?;
    store::read(&tx, id).await
}
