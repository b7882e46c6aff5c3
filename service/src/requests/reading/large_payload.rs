//! Reserves the memory that a stored payload takes to load.

use crate::memory::Reservation;
use crate::store::requests::payloads;
use crate::{Caller, Error, System};
use governance::ids::{OrganizationId, RequestId};
use governance::wire::directory::TokenScope;

/// The stored size at which a payload counts as large, including the previous content that it's compared with.
const LARGE_PAYLOAD_BYTES: usize = 256 * 1024;

/// Waits for the memory to load and show a request's payload, and that of the request that it resubmits. Keep the result
/// until they're dropped. Fails with [`Error::Busy`] if the wait is too long.
#[operation]
pub async fn reserve_for_payload(system: &System, caller: &Caller, id: RequestId) -> Result<Reservation, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    reserve(system, caller.organization, id).await
}

pub(in crate::requests) async fn reserve(
    system: &System,
    organization: OrganizationId,
    id: RequestId,
) -> Result<Reservation, Error> {
    let sizes = payloads::sizes(&system.store.read().await?, organization, id).await?;
    system.memory().reserve_payload(sizes.iter().sum()).await
}

/// Returns whether a request, or the earlier request that it resubmits, has a large payload. Returns `false` for an
/// unknown request.
#[operation]
pub async fn has_large_payload(system: &System, caller: &Caller, id: RequestId) -> Result<bool, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    let is_large = payloads::sizes(&tx, caller.organization, id).await?.iter().any(|size| *size >= LARGE_PAYLOAD_BYTES);
    Ok(is_large && !caller.reader().readable(&tx, vec![id], system.now()).await?.is_empty())
}
