//! Reserves the memory that a stored payload takes to load.

use crate::memory::Reservation;
use crate::store::requests::payloads;
use crate::{Caller, Error, System};
use governance::ids::{OrganizationId, RequestId};
use governance::wire::directory::TokenScope;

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
