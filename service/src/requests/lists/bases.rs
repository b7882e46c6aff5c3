//! Reads the basis of requests: approved, self-approved, no policy or break-glass.

use crate::store::requests::request_history;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::reporting::evidence::ApprovalBasis;
use governance::wire::directory::TokenScope;
use std::collections::BTreeMap;

/// Leaves out the requests that are pending, or ended without being approved.
#[operation]
pub async fn bases(
    system: &System,
    caller: &Caller,
    ids: &[RequestId],
) -> Result<BTreeMap<RequestId, ApprovalBasis>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let ids = &caller.reader().readable(&tx, ids.to_vec(), system.now()).await?;
    let found = request_history::load(&tx, caller.organization, ids).await?;
    Ok(found.into_iter().filter_map(|(id, history)| Some((id, history.basis?))).collect())
}
