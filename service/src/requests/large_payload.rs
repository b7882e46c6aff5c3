//! Detects requests that take a lot of memory to load.

use crate::store::payloads;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;

/// The stored size at which a payload counts as large, including the previous content that it's compared with.
const LARGE_PAYLOAD_BYTES: i64 = 256 * 1024;

/// Returns whether a request, or the earlier request that it resubmits, has a large payload. Returns `false` for an
/// unknown request.
#[operation]
pub async fn has_large_payload(system: &System, caller: &Caller, id: RequestId) -> Result<bool, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    payloads::has_large(&tx, caller.organization, id, LARGE_PAYLOAD_BYTES).await
}
