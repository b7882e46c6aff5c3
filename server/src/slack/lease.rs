//! Holds an organization's socket while this process has the lease on it.

use service::System;
use service::slack::{self, SOCKET_LEASE_DURATION, SlackConnection, SocketState};
use tokio::sync::watch;
use tokio_util::sync::{CancellationToken, DropGuard};
use tracing::Instrument;

use super::SlackApp;
use super::socket::Listener;

/// Competes for the lease until `stop`. If the database is slow or away, the socket stays as it is: a second open
/// socket does no harm, but clicks are lost without one.
pub(super) async fn hold_socket(app: SlackApp, system: System, connection: SlackConnection, stop: CancellationToken) {
    let (holder, organization) = (system.new_id(), connection.organization);
    let mut running: Option<(DropGuard, watch::Receiver<SocketState>)> = None;
    while !stop.is_cancelled() {
        let state = running.as_mut().map_or(SocketState::Connecting, |(_, state)| state.borrow_and_update().clone());
        match slack::lease_socket(&system, organization, holder, &state).await {
            Ok(true) if running.is_none() => {
                let (close, (sender, receiver)) = (stop.child_token(), watch::channel(SocketState::Connecting));
                let listener = Listener { app: app.clone(), system: system.clone(), connection: connection.clone() };
                app.tasks.spawn(listener.run(sender, close.clone()).in_current_span());
                running = Some((close.drop_guard(), receiver));
            }
            Ok(true) => {}
            Ok(false) => running = None,
            Err(error) => drop(error.log("failed to renew the lease on a Slack socket")),
        }
        let change = async {
            match &mut running {
                Some((_, state)) => state.changed().await.is_ok(),
                None => std::future::pending().await,
            }
        };
        // A listener that has ended is started again.
        if let Some(Ok(false)) = stop.run_until_cancelled(tokio::time::timeout(SOCKET_LEASE_DURATION / 3, change)).await
        {
            running = None;
        }
    }
    if let Err(error) = slack::release_socket(&system, organization, holder).await {
        error.log("failed to release a Slack socket. Its lease expires by itself");
    }
}
