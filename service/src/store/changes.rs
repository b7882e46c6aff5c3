//! Notifies subscribers when an organization changes: immediately for commits of this process, and shortly after for
//! other processes on the same PostgreSQL database.
//!
//! A notification only says that something changed. Subscribers then read the log from their last position, so a lost,
//! late or duplicate notification is harmless. They also poll occasionally to make up for lost ones.

use super::Store;
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use sea_orm::sqlx::postgres::PgListener;
use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};
use std::collections::BTreeSet;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::broadcast::{Receiver, Sender};
use uuid::Uuid;

/// The PostgreSQL notification channel that all processes listen to.
const CHANNEL: &str = "countersign_changes";

/// The number of notifications that a subscriber can lag behind. After that, it only learns that something changed.
const BEHIND: usize = 256;

/// Broadcasts change notifications within one process. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Changes {
    /// Changes from all processes. `None` means that any organization can have changed.
    told: Sender<Option<OrganizationId>>,
    /// Commits of this process, to be relayed to other processes.
    committed: Sender<OrganizationId>,
    /// Distinguishes this process's messages from those of other processes.
    process: Uuid,
}

impl Default for Changes {
    fn default() -> Self {
        Self { told: Sender::new(BEHIND), committed: Sender::new(BEHIND), process: Uuid::now_v7() }
    }
}

impl Changes {
    /// Subscribes to future changes of one organization.
    pub fn follow(&self, organization: OrganizationId) -> Following {
        Following { told: self.told.subscribe(), organization: Some(organization) }
    }

    /// Subscribes to future changes of all organizations.
    pub(crate) fn follow_all(&self) -> Following {
        Following { told: self.told.subscribe(), organization: None }
    }

    /// Announces a commit of this process.
    pub(super) fn committed(&self, organization: OrganizationId) {
        // Sending only fails if there are no subscribers.
        let _ = self.told.send(Some(organization));
        let _ = self.committed.send(organization);
    }

    fn message(&self, organization: OrganizationId) -> String {
        format!("{}:{organization}", self.process)
    }

    /// Forwards another process's message to local subscribers. Ignores echoes of this process's own messages.
    fn heard(&self, message: &str) {
        let Some((process, organization)) = message.split_once(':') else { return };
        if process != self.process.to_string()
            && let Ok(organization) = organization.parse()
        {
            let _ = self.told.send(Some(organization));
        }
    }
}

/// A subscription to the changes of one organization, or of all.
#[derive(Debug)]
pub struct Following {
    told: Receiver<Option<OrganizationId>>,
    /// `None` for all organizations.
    organization: Option<OrganizationId>,
}

impl Following {
    /// Waits until something can have changed since the last call.
    pub async fn changed(&mut self) {
        loop {
            match self.told.recv().await {
                Ok(Some(other)) if self.organization.is_some_and(|own| own != other) => {}
                Ok(_) | Err(RecvError::Lagged(_)) => return,
                // The process is shutting down, and the waiting task is stopped elsewhere.
                Err(RecvError::Closed) => std::future::pending().await,
            }
        }
    }

    /// Skips the notifications that have arrived so far. Call it before reading the current state.
    pub(crate) fn skip_pending(&mut self) {
        self.told = self.told.resubscribe();
    }
}

impl Store {
    /// Returns this process's change notifier.
    pub fn changes(&self) -> &Changes {
        &self.changes
    }

    /// Relays change notifications to and from other processes, until it fails or is dropped. After an error, call it
    /// again: nothing is lost. On SQLite, which has only one process, it does nothing and never returns.
    ///
    /// Notifications are sent after the commit, on a separate connection, because `NOTIFY` inside a transaction makes
    /// all commits in the database queue for one lock.
    pub async fn relay(&self) -> Result<(), Error> {
        if self.database.get_database_backend() != DatabaseBackend::Postgres {
            return std::future::pending().await;
        }
        tokio::try_join!(self.hear(), self.announce()).map(|_| ())
    }

    async fn hear(&self) -> Result<(), Error> {
        let pool = self.database.get_postgres_connection_pool();
        let mut listener = PgListener::connect_with(pool).await.or_internal()?;
        listener.listen(CHANNEL).await.or_internal()?;
        // Notifications can have been missed before listening began, and during each reconnect.
        let _ = self.changes.told.send(None);
        loop {
            match listener.try_recv().await.or_internal()? {
                Some(told) => self.changes.heard(told.payload()),
                None => drop(self.changes.told.send(None)),
            }
        }
    }

    async fn announce(&self) -> Result<(), Error> {
        let mut committed = self.changes.committed.subscribe();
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
                let values = [CHANNEL.into(), self.changes.message(organization).into()];
                let statement =
                    Statement::from_sql_and_values(DatabaseBackend::Postgres, "SELECT pg_notify($1, $2)", values);
                self.database.execute_raw(statement).await?;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use tokio::time::timeout;

    async fn hears(following: &mut Following) -> bool {
        timeout(Duration::from_millis(20), following.changed()).await.is_ok()
    }

    #[tokio::test]
    async fn a_follower_hears_of_its_organization_and_of_no_other() {
        let changes = Changes::default();
        let (ours, theirs) = (OrganizationId(Uuid::from_u128(1)), OrganizationId(Uuid::from_u128(2)));
        let mut following = changes.follow(ours);
        changes.committed(theirs);
        assert!(!hears(&mut following).await);
        changes.committed(ours);
        assert!(hears(&mut following).await);
        assert!(!hears(&mut following).await, "once is enough");
    }

    #[tokio::test]
    async fn what_another_process_says_is_told_and_an_echo_is_not() {
        let (changes, other) = (Changes::default(), Changes::default());
        let ours = OrganizationId(Uuid::from_u128(1));
        let mut following = changes.follow(ours);
        changes.heard(&changes.message(ours));
        changes.heard("nonsense");
        assert!(!hears(&mut following).await);
        changes.heard(&other.message(ours));
        assert!(hears(&mut following).await);
    }

    #[tokio::test]
    async fn who_is_too_far_behind_is_told_that_there_was_something() {
        let changes = Changes::default();
        let (ours, theirs) = (OrganizationId(Uuid::from_u128(1)), OrganizationId(Uuid::from_u128(2)));
        let mut following = changes.follow(ours);
        for _ in 0..=BEHIND {
            changes.committed(theirs);
        }
        assert!(hears(&mut following).await);
    }
}
