//! Whether reading a request takes much memory.

use crate::store::payloads;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;

/// How many bytes a large payload takes as it is stored, with what stood before it.
const LARGE: i64 = 256 * 1024;

/// Whether a request has a large payload, or follows one that has. `false` for a request that does not exist.
///
/// # Errors
/// Only internal ones, and where the caller cannot read requests.
#[tracing::instrument(skip_all)]
pub async fn has_large_payload(system: &System, caller: &Caller, id: RequestId) -> Result<bool, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    payloads::any_large(&tx, caller.organization, id, LARGE).await
}
