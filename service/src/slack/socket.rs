//! The lease that lets one process hold an organization's socket. Slack sends each click to any one open socket.

use super::{SlackConnection, SocketState};
use crate::store::outgoing::slack::connections as store;
use crate::{Error, System};
use governance::ids::OrganizationId;
use std::time::Duration;
use uuid::Uuid;

/// The longest time in which no process holds the socket after one has died.
pub const SOCKET_LEASE_DURATION: Duration = Duration::from_secs(15);

/// Returns the connections of all organizations, with their secrets.
#[operation]
pub async fn connections(system: &System) -> Result<Vec<SlackConnection>, Error> {
    store::list(&system.store.read().await?).await
}

/// Takes or renews the lease for `holder`, and publishes the socket's state. Returns `false` if another process holds
/// the lease.
#[operation]
pub async fn lease_socket(
    system: &System,
    organization: OrganizationId,
    holder: Uuid,
    state: &SocketState,
) -> Result<bool, Error> {
    let (tx, now) = (system.store.write().await?, system.now());
    let is_held = store::lease_socket(&tx, organization, holder, state, now, now + SOCKET_LEASE_DURATION).await?;
    tx.commit().await?;
    Ok(is_held)
}

/// Ends the lease of `holder`, so that another process can take over at once.
#[operation]
pub async fn release_socket(system: &System, organization: OrganizationId, holder: Uuid) -> Result<(), Error> {
    let (tx, now) = (system.store.write().await?, system.now());
    store::lease_socket(&tx, organization, holder, &SocketState::Connecting, now, now).await?;
    tx.commit().await
}
