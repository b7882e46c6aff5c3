//! Keeps connections at hand while their last check is recent. The pool would spend one trip to take each one back, and
//! another to check it again.

use sea_orm::sqlx::pool::PoolConnection;
use sea_orm::sqlx::{self, PgPool, Postgres};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// How long a connection counts as checked.
const CHECK_LIFETIME: Duration = Duration::from_secs(1);
/// The limit on the first statement of a reused connection, which can have fallen silent since its check. That
/// statement is `BEGIN` or a read, and is tried again on a connection that the pool has checked.
const FIRST_ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// After a connection has failed, none is reused for this long.
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(10);

/// A connection that is taken from the pool. Dropping it closes it, because the driver could wait forever to return it.
#[derive(Debug)]
pub(in crate::store) struct CheckedConnection {
    pub connection: Option<PoolConnection<Postgres>>,
    expires_at: Instant,
    is_reused: bool,
}

impl CheckedConnection {
    /// Returns the time limit of the next statement.
    pub(in crate::store) fn next_limit(&mut self, usual: Duration) -> Duration {
        if std::mem::take(&mut self.is_reused) { usual.min(FIRST_ANSWER_TIMEOUT) } else { usual }
    }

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
    paused_until: Option<Instant>,
}

impl CheckedConnections {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes the connection that was used last, or else awaits one from the pool, which has checked it.
    pub(in crate::store) async fn acquire(&self, pool: &PgPool) -> Result<CheckedConnection, sqlx::Error> {
        self.return_expired();
        let _waiting = {
            let mut state = self.state();
            if let Some(mut connection) = state.idle.pop() {
                connection.is_reused = true;
                return Ok(connection);
            }
            state.waiting.clone()
        };
        let connection = Some(pool.acquire().await?);

        let (expires_at, all) = (Instant::now() + CHECK_LIFETIME, Arc::downgrade(&self.0));
        tokio::spawn(async move {
            tokio::time::sleep_until(expires_at).await;
            all.upgrade().into_iter().for_each(|all| Self(all).return_expired());
        });
        Ok(CheckedConnection { connection, expires_at, is_reused: false })
    }

    /// Takes back a connection that is outside a transaction, and on which nothing has failed. Returns it if it has to go
    /// to the pool.
    pub(in crate::store) fn keep(&self, connection: CheckedConnection, pool: &PgPool) -> Option<CheckedConnection> {
        let (mut state, now) = (self.state(), Instant::now());
        let is_exhausted = pool.num_idle() == 0 && pool.size() >= pool.options().get_max_connections();
        let is_awaited = is_exhausted && Arc::strong_count(&state.waiting) > 1;
        if is_awaited || connection.expires_at <= now || state.paused_until.is_some_and(|until| now < until) {
            return Some(connection);
        }
        state.idle.push(connection);
        None
    }

    fn return_expired(&self) {
        let now = Instant::now();
        self.return_where(|connection| connection.expires_at <= now);
    }

    /// Returns all connections to the pool, and keeps none for a while.
    pub(in crate::store) fn pause(&self) {
        self.state().paused_until = Some(Instant::now() + PAUSE_AFTER_FAILURE);
        self.return_where(|_| true);
    }

    fn return_where(&self, is_due: impl Fn(&CheckedConnection) -> bool) {
        let due = Vec::from_iter(self.state().idle.extract_if(.., |connection| is_due(connection)));
        for connection in due {
            tokio::spawn(connection.return_to_pool(super::postgres::ACQUIRE_TIMEOUT));
        }
    }
}
