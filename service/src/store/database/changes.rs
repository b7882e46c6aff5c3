//! Notifies subscribers when an organization changes: immediately for commits of this process, and shortly after for
//! other processes on the same PostgreSQL database.
//!
//! A notification only says that something changed. Subscribers then read the log from their last position, so a lost,
//! late or duplicate notification is harmless. They also poll occasionally to make up for lost ones.

use super::outage::retry_if_disconnected;
use super::postgres::{ACQUIRE_TIMEOUT, PostgresPool, runtime_error, within};
use crate::Error;
use crate::store::Store;
use governance::ids::OrganizationId;
use sea_orm::sqlx::postgres::{PgListener, PgPoolOptions};
use sea_orm::sqlx::{self, Executor};
use sea_orm::{DatabaseBackend, DbErr, Statement};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::broadcast::{Receiver, Sender};
use uuid::Uuid;

/// The PostgreSQL notification channel that all processes listen to.
const CHANNEL: &str = "countersign_changes";

/// The time without a notification after which the listener checks its connection, and the time for the answer.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(10);

/// The number of notifications that a subscriber can lag behind. After that, it only learns that something changed.
const BROADCAST_CAPACITY: usize = 256;

/// Broadcasts change notifications within one process. Cheap to clone.
#[derive(Clone, Debug)]
pub struct ChangeNotifier {
    /// Changes from all processes. `None` means that any organization might have changed.
    all_changes: Sender<Option<OrganizationId>>,
    /// Commits of this process, to be relayed to other processes.
    local_commits: Sender<OrganizationId>,
    /// Distinguishes this process's messages from those of other processes.
    process_id: Uuid,
}

impl Default for ChangeNotifier {
    fn default() -> Self {
        Self {
            all_changes: Sender::new(BROADCAST_CAPACITY),
            local_commits: Sender::new(BROADCAST_CAPACITY),
            process_id: Uuid::now_v7(),
        }
    }
}

impl ChangeNotifier {
    /// Subscribes to future changes of one organization.
    pub fn subscribe(&self, organization: OrganizationId) -> ChangeSubscription {
        ChangeSubscription { receiver: self.all_changes.subscribe(), organization: Some(organization) }
    }

    /// Subscribes to future changes of all organizations.
    pub(crate) fn subscribe_all(&self) -> ChangeSubscription {
        ChangeSubscription { receiver: self.all_changes.subscribe(), organization: None }
    }

    /// Announces a commit of this process.
    pub(in crate::store) fn notify_commit(&self, organization: OrganizationId) {
        // Sending only fails if there are no subscribers.
        let _ = self.all_changes.send(Some(organization));
        let _ = self.local_commits.send(organization);
    }

    fn format_message(&self, organization: OrganizationId) -> String {
        format!("{}:{organization}", self.process_id)
    }

    /// Forwards another process's message to local subscribers. Ignores echoes of this process's own messages.
    fn handle_message(&self, message: &str) {
        let Some((process, organization)) = message.split_once(':') else { return };
        if process != self.process_id.to_string()
            && let Ok(organization) = organization.parse()
        {
            let _ = self.all_changes.send(Some(organization));
        }
    }
}

/// A subscription to the changes of one organization, or of all.
#[derive(Debug)]
pub struct ChangeSubscription {
    receiver: Receiver<Option<OrganizationId>>,
    /// `None` for all organizations.
    organization: Option<OrganizationId>,
}

impl ChangeSubscription {
    /// Waits until something might have changed since the last call.
    pub async fn changed(&mut self) {
        loop {
            match self.receiver.recv().await {
                Ok(Some(other)) if self.organization.is_some_and(|own| own != other) => {}
                Ok(_) | Err(RecvError::Lagged(_)) => return,
                // The process is shutting down, and the waiting task is stopped elsewhere.
                Err(RecvError::Closed) => std::future::pending().await,
            }
        }
    }

    /// Skips the notifications that have arrived so far. Call it before reading the current state.
    pub(crate) fn skip_pending(&mut self) {
        self.receiver = self.receiver.resubscribe();
    }
}

impl Store {
    pub fn changes(&self) -> &ChangeNotifier {
        &self.changes
    }

    /// Relays change notifications to and from other processes, until it fails or is dropped. After an error, call it
    /// again: nothing is lost. On SQLite, which has only one process, it does nothing and never returns.
    ///
    /// Notifications are sent after the commit, on a separate connection, because `NOTIFY` inside a transaction makes
    /// all commits in the database queue for one lock.
    pub async fn relay(&self) -> Result<(), Error> {
        let Some(postgres) = &self.postgres else { return std::future::pending().await };
        let listen = async {
            self.listen_to_other_processes(postgres).await.map_err(|error| DbErr::Query(runtime_error(error)).into())
        };
        tokio::try_join!(listen, self.notify_other_processes(postgres)).map(|_| ())
    }

    async fn listen_to_other_processes(&self, postgres: &PostgresPool) -> Result<(), sqlx::Error> {
        // A pool of its own, because the driver never gives up on a listener's connection that has fallen silent.
        let pool = PgPoolOptions::new().max_connections(1).acquire_timeout(ACQUIRE_TIMEOUT);
        let pool = pool.connect_lazy_with((*postgres.pool.connect_options()).clone());
        let mut listener = PgListener::connect_with(&pool).await?;
        within(HEARTBEAT_INTERVAL, listener.listen(CHANNEL)).await?;
        // Notifications might have been missed before listening began, and during each reconnect.
        let _ = self.changes.all_changes.send(None);
        loop {
            match tokio::time::timeout(HEARTBEAT_INTERVAL, listener.try_recv()).await {
                Ok(received) => match received? {
                    Some(notification) => self.changes.handle_message(notification.payload()),
                    None => drop(self.changes.all_changes.send(None)),
                },
                Err(_) => {
                    within(HEARTBEAT_INTERVAL, listener.execute("SELECT 1")).await?;
                }
            }
        }
    }

    async fn notify_other_processes(&self, postgres: &PostgresPool) -> Result<(), Error> {
        let mut committed = self.changes.local_commits.subscribe();
        loop {
            let mut changed = BTreeSet::new();
            match committed.recv().await {
                Ok(organization) => changed.insert(organization),
                Err(RecvError::Lagged(_)) => continue,
                Err(RecvError::Closed) => return Ok(()),
            };
            // Batch the commits that have arrived in the meantime.
            while let Ok(organization) = committed.try_recv() {
                changed.insert(organization);
            }
            for organization in changed {
                let values = [CHANNEL.into(), self.changes.format_message(organization).into()];
                let statement =
                    Statement::from_sql_and_values(DatabaseBackend::Postgres, "SELECT pg_notify($1, $2)", values);
                retry_if_disconnected(|| async { postgres.acquire().await?.execute(statement.clone()).await }).await?;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::timeout;

    async fn is_notified(subscription: &mut ChangeSubscription) -> bool {
        timeout(Duration::from_millis(20), subscription.changed()).await.is_ok()
    }

    #[tokio::test]
    async fn subscriber_is_notified_only_for_its_organization() {
        let changes = ChangeNotifier::default();
        let (subscribed, unrelated) = (OrganizationId(Uuid::from_u128(1)), OrganizationId(Uuid::from_u128(2)));
        let mut subscription = changes.subscribe(subscribed);
        changes.notify_commit(unrelated);
        assert!(!is_notified(&mut subscription).await);
        changes.notify_commit(subscribed);
        assert!(is_notified(&mut subscription).await);
        assert!(!is_notified(&mut subscription).await, "once is enough");
    }

    #[tokio::test]
    async fn message_from_other_process_is_forwarded_but_echo_is_ignored() {
        let (changes, other) = (ChangeNotifier::default(), ChangeNotifier::default());
        let subscribed = OrganizationId(Uuid::from_u128(1));
        let mut subscription = changes.subscribe(subscribed);
        changes.handle_message(&changes.format_message(subscribed));
        changes.handle_message("nonsense");
        assert!(!is_notified(&mut subscription).await);
        changes.handle_message(&other.format_message(subscribed));
        assert!(is_notified(&mut subscription).await);
    }

    #[tokio::test]
    async fn lagging_subscriber_is_notified_of_a_possible_change() {
        let changes = ChangeNotifier::default();
        let (subscribed, unrelated) = (OrganizationId(Uuid::from_u128(1)), OrganizationId(Uuid::from_u128(2)));
        let mut subscription = changes.subscribe(subscribed);
        for _ in 0..=BROADCAST_CAPACITY {
            changes.notify_commit(unrelated);
        }
        assert!(is_notified(&mut subscription).await);
    }
}
