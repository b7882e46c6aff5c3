//! Opens the connection pool and begins transactions.

use super::cache::Caches;
use super::cancellation::run_to_completion;
use super::group_commit::{EarlierWrites, GroupCommit};
use super::outage;
use super::postgres::{PostgresPool, TimeLimits};
use super::sqlite_batch::{self, BatchingTransaction};
use super::tx::TxMode;
use crate::store::{ChangeNotifier, OpaqueArc, Outage, SecretKeys, Tx, TxConnection};
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use sea_orm::sqlx::Connection;
use sea_orm::sqlx::sqlite::SqliteConnectOptions;
use sea_orm::{
    ConnectOptions, ConnectionTrait, Database, DatabaseConnection, DatabaseTransaction, DbErr, SqliteTransactionMode,
    TransactionOptions, TransactionTrait,
};
use std::fs::OpenOptions;
use std::os::unix::fs::OpenOptionsExt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore, watch};

/// The database connection pool, with this process's caches. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Store {
    pub(in crate::store) database: OpaqueArc<DatabaseConnection>,
    /// The same pool if it's PostgreSQL's. All its statements go through this one, which limits their time.
    pub(in crate::store) postgres: Option<OpaqueArc<PostgresPool>>,
    /// The one connection that writes to a SQLite file. Its cache stays valid, while a reader's is dropped after each
    /// commit. `None` on PostgreSQL and in memory.
    sqlite_writer: Option<OpaqueArc<DatabaseConnection>>,
    /// Queues writers fairly. SQLite allows one writer at a time, and its own lock isn't fair.
    pub(in crate::store) group_commit: OpaqueArc<GroupCommit>,
    pub(in crate::store) changes: ChangeNotifier,
    /// Whether notifications are also sent by email.
    pub(in crate::store) mail_enabled: bool,
    pub(in crate::store) secret_keys: OpaqueArc<SecretKeys>,
    pub(crate) caches: OpaqueArc<Caches>,
    /// The shared read transaction, if this store serves a single page render.
    pub(in crate::store) page_transaction: Option<PageTransaction>,
    /// Limits the number of page renders that hold on to a connection.
    page_permits: Arc<Semaphore>,
    pub(in crate::store) in_memory: bool,
    statement_count: Arc<AtomicU64>,
    /// Has one receiver for each writer that waits for its turn in this process.
    queued_writers: watch::Sender<()>,
}

/// The read transaction that all queries of one page render share. Empty until a read gets a permit.
pub(in crate::store) type PageTransaction = Arc<Mutex<Option<(Tx, OwnedSemaphorePermit)>>>;

impl Store {
    /// Connects to `sqlite://path` or `postgres://…`. Creates the SQLite file if it's missing.
    pub async fn connect(url: &str) -> Result<Self, Error> {
        Self::connect_with_limit(url, DEFAULT_CONNECTIONS).await
    }

    /// Like [`Self::connect`], with a limit on the connections to PostgreSQL, which is at least 4.
    pub async fn connect_with_limit(url: &str, connections: u32) -> Result<Self, Error> {
        let connections = if url.starts_with("sqlite:") { DEFAULT_CONNECTIONS } else { connections.max(4) };
        let (statements, in_memory) = (Arc::new(AtomicU64::new(0)), url.contains(":memory:"));
        let (database, postgres) = if url.starts_with("sqlite:") {
            (connect_to_sqlite(&sqlite_options(url, in_memory), statements.clone()).await.or_internal()?, None)
        } else {
            // One connection listens to other processes.
            let postgres = PostgresPool::connect(url, connections - 1, statements.clone()).await.or_internal()?;
            (postgres.pool.clone().into(), Some(OpaqueArc::new(postgres)))
        };
        let mut sqlite_writer = None;
        if postgres.is_none() && !in_memory {
            let writer = connect_to_sqlite(&sqlite_writer_options(url), statements.clone()).await.or_internal()?;
            sqlite_writer = Some(OpaqueArc::new(writer));
        }
        Ok(Self {
            statement_count: statements,
            queued_writers: watch::Sender::default(),
            database: OpaqueArc::new(database),
            postgres,
            sqlite_writer,
            group_commit: OpaqueArc::default(),
            changes: ChangeNotifier::default(),
            mail_enabled: false,
            secret_keys: OpaqueArc::default(),
            caches: OpaqueArc::default(),
            page_transaction: None,
            page_permits: Arc::new(Semaphore::new(connections as usize / 2)),
            in_memory,
        })
    }

    /// Returns a store that also sends notifications by email.
    #[must_use]
    pub(crate) fn with_mail_enabled(self) -> Self {
        Self { mail_enabled: true, ..self }
    }

    /// Returns a store that encrypts and decrypts secrets with these keys.
    #[must_use]
    pub fn with_secret_keys(self, keys: SecretKeys) -> Self {
        Self { secret_keys: OpaqueArc::new(keys), ..self }
    }

    pub fn encrypts_secrets(&self) -> bool {
        self.secret_keys.encrypts()
    }

    /// Returns a store for exports and copies, whose statements can take an hour.
    #[must_use]
    pub(crate) fn for_long_work(&self) -> Self {
        Self { page_transaction: None, ..self.with_time_limits(TimeLimits::LONG) }
    }

    /// For tests: returns a store whose time limits are shorter by this factor.
    #[doc(hidden)]
    #[must_use]
    pub fn with_shorter_time_limits(&self, divisor: u32) -> Self {
        self.with_time_limits(TimeLimits::ORDINARY.divided_by(divisor))
    }

    fn with_time_limits(&self, limits: TimeLimits) -> Self {
        Self { postgres: self.postgres.as_ref().map(|pool| OpaqueArc::new(pool.with_limits(limits))), ..self.clone() }
    }

    /// Begins a write transaction without a [`Caller`](crate::Caller), for workers, account operations and server
    /// commands. Other writes use [`Store::write_as`].
    pub async fn write(&self) -> Result<Tx, Error> {
        self.begin_writing(EarlierWrites::MaybeUncommitted, None).await
    }

    /// Like [`Store::write`], for calls that lock this organization. However many wait for it, they hold few connections.
    pub(crate) async fn write_in(&self, organization: OrganizationId) -> Result<Tx, Error> {
        self.begin_writing(EarlierWrites::MaybeUncommitted, Some(organization)).await
    }

    /// Like [`Store::write_in`], for calls that can lock any organization.
    pub(crate) async fn write_across_organizations(&self) -> Result<Tx, Error> {
        self.write_in(OrganizationId(uuid::Uuid::nil())).await
    }

    /// Like [`Store::write`], for work that is likely to fail. On SQLite, it commits earlier writers' work first, so
    /// that a failure can't roll that back.
    pub(in crate::store) async fn write_isolated(&self) -> Result<Tx, Error> {
        self.begin_writing(EarlierWrites::Committed, None).await
    }

    /// Like [`Store::write`], for recording that PostgreSQL has lost events. Every other write fails until then.
    pub(crate) async fn write_after_loss(&self) -> Result<Tx, Error> {
        let Some(postgres) = &self.postgres else { return self.write().await };
        let connection = OpaqueArc::new(postgres.with_limits(TimeLimits::LONG).begin_writing(None).await?);
        Ok(Tx::new(TxConnection::Postgres(connection), TxMode::Write(None), self))
    }

    #[boxed]
    async fn begin_writing(&self, earlier: EarlierWrites, organization: Option<OrganizationId>) -> Result<Tx, Error> {
        // End the page's read transaction, so that the page doesn't hold two connections.
        if let Some(page) = &self.page_transaction {
            *page.lock().await = None;
        }
        let _queued = self.queued_writers.subscribe();
        if let Some(postgres) = &self.postgres {
            let connection = OpaqueArc::new(postgres.begin_writing(organization).await?);
            let tx = Tx::new(TxConnection::Postgres(connection), TxMode::Write(None), self);
            postgres.witness.check(&tx).await?;
            return Ok(tx);
        }
        let writer = self.sqlite_writer.as_ref().unwrap_or(&self.database);
        let begin = Self::begin(writer, Some(SqliteTransactionMode::Immediate));
        let (transaction, turn) = self.group_commit.wait_for_turn(earlier, &self.changes, begin).await?;
        Ok(Tx::new(sqlite_connection(transaction), TxMode::Write(Some(turn)), self))
    }

    /// Begins a read transaction with a consistent snapshot.
    pub async fn read(&self) -> Result<Tx, Error> {
        let Some(page) = &self.page_transaction else { return self.begin_reading().await };
        let mut page = page.lock().await;
        if let Some((tx, _)) = &*page {
            return Ok(tx.share());
        }
        let tx = self.begin_reading().await?;
        if let Ok(permit) = self.page_permits.clone().try_acquire_owned() {
            *page = Some((tx.share(), permit));
        }
        Ok(tx)
    }

    /// Reads without a transaction, for independent statements. Beginning and ending a transaction costs more than most
    /// statements. A page render still uses its shared transaction.
    pub(crate) async fn read_autocommit(&self) -> Result<Tx, Error> {
        if self.page_transaction.is_some() {
            return self.read().await;
        }
        let pool = self
            .postgres
            .clone()
            .map_or_else(|| TxConnection::SqlitePool(self.database.clone()), TxConnection::PostgresPool);
        Ok(Tx::new(pool, TxMode::Read, self))
    }

    #[boxed]
    async fn begin_reading(&self) -> Result<Tx, Error> {
        let connection = match &self.postgres {
            Some(postgres) => TxConnection::Postgres(OpaqueArc::new(postgres.begin_reading().await?)),
            None => sqlite_connection(OpaqueArc::new(Self::begin(&self.database, None).await?)),
        };
        Ok(Tx::new(connection, TxMode::Read, self))
    }

    /// Returns a store for one page render. Its reads share one transaction, which ends when the store is dropped or
    /// writes. If too many pages render at once, the extra ones use a transaction per read.
    #[must_use]
    pub(crate) fn for_one_page(&self) -> Self {
        // An in-memory database has only one connection, so a page that held it would deadlock.
        Self { page_transaction: (!self.in_memory).then(Arc::default), ..self.clone() }
    }

    /// Begins a SQLite transaction, and finishes doing so even if cancelled. The driver only tracks a transaction once `BEGIN`
    /// is answered. Cancelling earlier would return the connection to the pool inside a transaction that no one rolls
    /// back.
    async fn begin(
        pool: &DatabaseConnection,
        mode: Option<SqliteTransactionMode>,
    ) -> Result<DatabaseTransaction, DbErr> {
        let database = pool.clone();
        let options = TransactionOptions { sqlite_transaction_mode: mode, ..TransactionOptions::default() };
        run_to_completion(async move { outage::retry_if_disconnected(|| database.begin_with_options(options)).await })
            .await
    }

    /// Writes a consistent copy of a SQLite database to `path`, even during writes. Fails with [`Error::Conflict`] on
    /// PostgreSQL.
    pub async fn backup(&self, path: &str) -> Result<(), Error> {
        if !self.is_sqlite() {
            return Err(Error::Conflict(t!(database.backup_needs_sqlite).to_owned()));
        }
        // Create the file first, so that only its owner can read the copy. SQLite accepts an existing empty file.
        OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).open(path).or_internal()?;
        let statement = format!("VACUUM INTO '{}'", path.replace('\'', "''"));
        self.database.execute_unprepared(&statement).await.or_internal()?;
        Ok(())
    }

    /// Returns the number of statements that this process has sent to the database.
    pub fn statement_count(&self) -> u64 {
        self.statement_count.load(Ordering::Relaxed)
    }

    /// For tests: returns the number of writers that wait for their turn in this process.
    #[doc(hidden)]
    pub fn queued_writers(&self) -> usize {
        self.queued_writers.receiver_count()
    }

    /// Returns the number of open SQLite connections for reading, or `None` on PostgreSQL.
    pub fn sqlite_connections(&self) -> Option<u32> {
        self.is_sqlite().then(|| self.database.get_sqlite_connection_pool().size())
    }

    /// Closes all but a few idle connections. On SQLite, each is a thread with about 4 MB. The pool rotates through them,
    /// so it would otherwise keep every connection opened at peak load.
    pub async fn close_spare_connections(&self) -> Result<(), Error> {
        if let Some(postgres) = &self.postgres {
            postgres.close_spare_connections().await;
        }
        if !self.is_sqlite() || self.in_memory {
            return Ok(());
        }
        let pool = self.database.get_sqlite_connection_pool();
        for _ in MAX_IDLE_SQLITE_CONNECTIONS..pool.num_idle().min(DEFAULT_CONNECTIONS as usize) {
            let Some(connection) = pool.try_acquire() else { break };
            connection.close().await.or_internal()?;
        }
        Ok(())
    }

    pub async fn close(self) -> Result<(), Error> {
        if let Some(writer) = &self.sqlite_writer {
            writer.close_by_ref().await?;
        }
        if let Some(postgres) = &self.postgres {
            postgres.checked.pause();
        } else {
            // Wait until all connections are idle. Only the last one to close removes the write-ahead log, and if two
            // close at the same time, neither counts as the last.
            let pool = self.database.get_sqlite_connection_pool();
            let all_idle = async {
                while pool.num_idle() < pool.size() as usize {
                    tokio::time::sleep(Duration::from_millis(2)).await;
                }
            };
            let _ = tokio::time::timeout(RETURN_TIMEOUT, all_idle).await;
        }
        Ok(self.database.close_by_ref().await?)
    }

    pub(in crate::store) fn is_sqlite(&self) -> bool {
        self.postgres.is_none()
    }
}

pub const DEFAULT_CONNECTIONS: u32 = 16;

/// The time that [`Store::close`] waits for connections to return to the pool.
const RETURN_TIMEOUT: Duration = Duration::from_millis(500);

const MAX_IDLE_SQLITE_CONNECTIONS: usize = 4;

/// The time to wait for a connection. SQLite is never unreachable, so a call only waits for its turn.
const SQLITE_ACQUIRE_TIMEOUT: Duration = Duration::from_secs(30);

fn sqlite_connection(transaction: OpaqueArc<DatabaseTransaction>) -> TxConnection {
    TxConnection::Sqlite(OpaqueArc::new(BatchingTransaction::new(transaction)))
}

fn with_sqlite_settings(sqlite: SqliteConnectOptions) -> SqliteConnectOptions {
    sqlite
        .create_if_missing(true)
        .foreign_keys(true)
        .busy_timeout(Duration::from_secs(15))
        .pragma("journal_mode", "WAL")
        .pragma("synchronous", "FULL")
        // A long read lets the log grow. Without a limit, it would keep that size until a restart.
        .pragma("journal_size_limit", "33554432")
        // Overwrites deleted content, such as payloads that retention removes.
        .pragma("secure_delete", "ON")
        // Keeps each writer's savepoint in memory instead of a temporary file.
        .pragma("temp_store", "MEMORY")
        // 1024 KiB is enough: each connection has its own cache, and drops it whenever another one writes.
        .pragma("cache_size", "-1024")
}

fn sqlite_writer_options(url: &str) -> ConnectOptions {
    let mut options = sqlite_options(url, false);
    options.max_connections(1).connect_lazy(true).map_sqlx_sqlite_opts(|sqlite| {
        with_sqlite_settings(sqlite)
            .pragma("cache_size", "-8192")
            // Most commits change the same pages, and a checkpoint copies each only once. The log reaches 16 MB.
            .pragma("wal_autocheckpoint", "4000")
            // Each combination of statements in a batch has its own entry.
            .statement_cache_capacity(300)
    });
    options
}

fn sqlite_options(url: &str, in_memory: bool) -> ConnectOptions {
    let mut options = ConnectOptions::new(url);
    options.sqlx_logging(false).acquire_timeout(SQLITE_ACQUIRE_TIMEOUT).max_connections(DEFAULT_CONNECTIONS);
    // Skip the liveness check, because a connection to a file doesn't break while it's idle.
    options.test_before_acquire(false);
    options.map_sqlx_sqlite_opts(with_sqlite_settings);
    // A failed commit or statement, such as on a full or failing disk, can end a transaction without the driver
    // noticing. The driver then treats the connection as inside a transaction forever, and none of its writes
    // persist. Replace such a connection.
    options.map_sqlx_sqlite_before_acquire(|connection, _| Box::pin(async { Ok(!connection.is_in_transaction()) }));
    if in_memory {
        // Use one connection, because each in-memory connection would get a separate database.
        options.max_connections(1).min_connections(1);
    }
    options
}

async fn connect_to_sqlite(options: &ConnectOptions, count: Arc<AtomicU64>) -> Result<DatabaseConnection, DbErr> {
    let mut database = open_with_retry(options).await?;
    database.set_metric_callback(move |sent| {
        count.fetch_add(sent.statement.sql.split(sqlite_batch::SEPARATOR).count() as u64, Ordering::Relaxed);
        tracing::trace!(target: "sql", took = ?sent.elapsed, "{}", sent.statement.sql);
    });
    Ok(database)
}

/// The delay between attempts to open the database, and the maximum number of retries.
const OPEN_RETRY_POLICY: (Duration, u32) = (Duration::from_millis(50), 100);

/// Opens the database, retrying while it's busy. If another process begins to write to a new SQLite file, changing the
/// journal mode fails immediately, regardless of the busy timeout.
async fn open_with_retry(options: &ConnectOptions) -> Result<DatabaseConnection, DbErr> {
    let (delay, mut retries_left) = OPEN_RETRY_POLICY;
    loop {
        match Database::connect(options.clone()).await {
            Err(error) if retries_left > 0 && Outage::from_db_error(&error) == Some(Outage::Busy) => retries_left -= 1,
            other => return other,
        }
        tokio::time::sleep(delay).await;
    }
}
