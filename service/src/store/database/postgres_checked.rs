//! Keeps connections at hand while their last check is recent. The pool would spend one trip to take each one back, and
//! another to check it again.

use sea_orm::sqlx::Postgres;
use sea_orm::sqlx::pool::PoolConnection;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// How long a connection counts as checked. So a failover is noticed at most this much later.
const CHECK_LIFETIME: Duration = Duration::from_secs(1);

/// A connection that is taken from the pool. Dropping it closes it, because the driver could wait forever to return it.
#[derive(Debug)]
pub(in crate::store) struct CheckedConnection {
    pub connection: Option<PoolConnection<Postgres>>,
    expires_at: Instant,
}

impl CheckedConnection {
    /// Closes the connection instead if it doesn't answer within `limit`.
    pub(in crate::store) async fn return_to_pool(mut self, limit: Duration) {
        if let Some(mut connection) = self.connection.take() {
            tracing::trace!(target: "sql", "-- ping");
            let _ = tokio::time::timeout(limit, connection.return_to_pool()).await;
        }
    }
}

impl Drop for CheckedConnection {
    fn drop(&mut self) {
        drop(self.connection.take().map(PoolConnection::detach));
    }
}

/// The idle connections whose check is recent. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(in crate::store) struct CheckedConnections(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    idle: Vec<CheckedConnection>,
    /// Has one more reference for each caller that waits for the pool. Only a connection's return wakes them.
    waiting: Arc<()>,
}

impl CheckedConnections {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes the connection that was used last, or else awaits one from the pool, which has checked it.
    pub(in crate::store) async fn take_or<E>(
        &self,
        acquire: impl Future<Output = Result<PoolConnection<Postgres>, E>>,
    ) -> Result<CheckedConnection, E> {
        self.return_expired();
        let _waiting = {
            let mut state = self.state();
            if let Some(connection) = state.idle.pop() {
                return Ok(connection);
            }
            state.waiting.clone()
        };
        let connection = Some(acquire.await?);

        let (expires_at, all) = (Instant::now() + CHECK_LIFETIME, Arc::downgrade(&self.0));
        tokio::spawn(async move {
            tokio::time::sleep_until(expires_at).await;
            all.upgrade().into_iter().for_each(|all| Self(all).return_expired());
        });
        Ok(CheckedConnection { connection, expires_at })
    }

    /// Takes back a connection that is outside a transaction, and on which nothing has failed. Returns it if it has to go
    /// to the pool.
    pub(in crate::store) fn keep(&self, connection: CheckedConnection) -> Option<CheckedConnection> {
        let mut state = self.state();
        if Arc::strong_count(&state.waiting) > 1 || connection.expires_at <= Instant::now() {
            return Some(connection);
        }
        state.idle.push(connection);
        None
    }

    fn return_expired(&self) {
        let now = Instant::now();
        self.return_where(|connection| connection.expires_at <= now);
    }

    pub(in crate::store) fn return_all(&self) {
        self.return_where(|_| true);
    }

    fn return_where(&self, is_due: impl Fn(&CheckedConnection) -> bool) {
        let due = Vec::from_iter(self.state().idle.extract_if(.., |connection| is_due(connection)));
        for connection in due {
            tokio::spawn(connection.return_to_pool(super::postgres::ACQUIRE_TIMEOUT));
        }
    }
}
