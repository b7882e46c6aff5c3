//! The Slack app's connections (docs/guides/slack-app.md). Clicks arrive through a socket or by HTTP. Each is acknowledged
//! once its decision is stored, or earlier if a slow database would make it miss Slack's three seconds.
//!
//! A click waits at most 1.5 seconds for its decision. If several processes run, one of them leases the socket.
//!
//! # Details that the manual leaves out
//!
//! - A crash can lose a click, because the click is acknowledged after those 1.5 seconds even if it isn't stored yet.
//! - Sending a click's outcome to the person who clicked is tried up to four times.
//! - If the process with the socket dies, another one takes over within 20 seconds.
//! - If the socket drops, or is silent for 30 seconds, it's opened again. The settings page shows the reason.
//! - For each app, a process sends at most 300 messages and 50 updates a minute.
//! - If Slack answers 429, calls of that API method pause for as long as `Retry-After` says.
//! - If Slack refuses a message's layout, the message becomes one line with a link.

mod clicks;
mod client;
pub mod http;
mod lease;
mod limits;
mod socket;
mod transport;

pub use client::SlackClient;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use governance::ids::OrganizationId;
use messages::slack_app::SlackTransport;
use service::slack::SlackConnection;
use service::{Error, System};
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use tracing::Instrument;
use uuid::Uuid;

use crate::workers::rounds::Rounds;

/// The time in which every process notices that a connection was added, changed or removed.
const RELOAD_INTERVAL: Duration = Duration::from_secs(2);

/// One process's view of the Slack connections. Cheap to clone.
#[derive(Clone, Debug)]
pub struct SlackApp {
    client: SlackClient,
    connections: Arc<Mutex<BTreeMap<OrganizationId, SlackConnection>>>,
    /// The sockets, and the clicks that are acknowledged but not handled yet. Shutdown waits for them.
    tasks: TaskTracker,
    /// Ends the retries of answers at shutdown.
    stopping: CancellationToken,
}

impl SlackApp {
    pub fn new(client: SlackClient) -> Self {
        Self { client, connections: Arc::default(), tasks: TaskTracker::new(), stopping: CancellationToken::new() }
    }

    pub const fn client(&self) -> &SlackClient {
        &self.client
    }

    fn connections(&self) -> MutexGuard<'_, BTreeMap<OrganizationId, SlackConnection>> {
        self.connections.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps the connections in memory, and a socket open for each that needs one, until `shutdown`.
    #[tracing::instrument(name = "job", level = "error", skip_all, fields(name = "slack connections"))]
    pub async fn run(self, system: System, shutdown: CancellationToken) {
        let mut sockets = BTreeMap::new();
        let mut reloads = Rounds::new("slack connections", Instant::now(), RELOAD_INTERVAL);
        while shutdown.run_until_cancelled(reloads.next()).await.is_some() {
            if let Some(result) = shutdown.run_until_cancelled(self.reload(&system, &mut sockets)).await {
                reloads.finish(result, "failed to load the Slack connections. The next round retries");
            }
        }
        drop(sockets);
        self.stopping.cancel();
        self.tasks.close();
        self.tasks.wait().await;
    }

    /// `sockets` holds a guard for each revision of a connection, which closes its socket when it's dropped.
    async fn reload(&self, system: &System, sockets: &mut BTreeMap<Uuid, DropGuard>) -> Result<(), Error> {
        let all = service::slack::connections(system).await?;
        sockets.retain(|revision, _| all.iter().any(|connection| connection.revision == *revision));
        for connection in all.iter().filter(|connection| connection.transport == SlackTransport::Socket) {
            sockets.entry(connection.revision).or_insert_with(|| {
                let stop = CancellationToken::new();
                let hold = lease::hold_socket(self.clone(), system.clone(), connection.clone(), stop.clone());
                self.tasks.spawn(hold.in_current_span());
                stop.drop_guard()
            });
        }
        *self.connections() = all.into_iter().map(|connection| (connection.organization, connection)).collect();
        Ok(())
    }
}
