//! Connecting.

use super::cache::Caches;
use super::cancellation::run_to_completion;
use super::group_commit::{Earlier, Turns};
use super::tx::Purpose;
use super::{Changes, Outage, Statements, Tx, outage};
use crate::{Error, OrInternal};
use sea_orm::sqlx::Connection;
use sea_orm::{
    AccessMode, ConnectOptions, ConnectionTrait, Database, DatabaseBackend, DatabaseConnection, DatabaseTransaction,
    DbErr, IsolationLevel, SqliteTransactionMode, TransactionOptions, TransactionTrait,
};
use std::fs::OpenOptions;
use std::os::unix::fs::OpenOptionsExt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore};

/// A pool of connections; cheap to clone.
#[derive(Clone, Debug)]
pub struct Store {
    pub(super) database: DatabaseConnection,
    /// SQLite has one writer at a time. Queueing here is fair, where its own lock is not.
    pub(super) turns: Turns,
    pub(super) changes: Changes,
    /// Whether what is told is mailed, too.
    pub(super) mails: bool,
    pub(crate) caches: Caches,
    /// Where this is for one page alone.
    pub(super) page: Option<Page>,
    /// Places for pages that keep their connection.
    places: Arc<Semaphore>,
    pub(super) in_memory: bool,
    statements: Arc<AtomicU64>,
}

/// What a page reads in, if it has read something and found a place.
pub(super) type Page = Arc<Mutex<Option<(Tx, OwnedSemaphorePermit)>>>;

impl Store {
    /// Connects to `sqlite://path` (created if it is not there) or `postgres://…`.
    ///
    /// # Errors
    /// The address is not understood, or the database cannot be reached.
    pub async fn connect(url: &str) -> Result<Self, Error> {
        let mut options = ConnectOptions::new(url);
        let sqlite = url.starts_with("sqlite:");
        let patience = if sqlite { SQLITE_PATIENCE } else { POSTGRES_PATIENCE };
        options.sqlx_logging(false).acquire_timeout(patience).max_connections(CONNECTIONS);
        // A connection to a file doesn't break while it's idle.
        options.test_before_acquire(!sqlite);
        options.map_sqlx_sqlite_opts(|sqlite| {
            sqlite
                .create_if_missing(true)
                .foreign_keys(true)
                .busy_timeout(Duration::from_secs(15))
                .pragma("journal_mode", "WAL")
                .pragma("synchronous", "FULL")
                // Overwrites deleted content, such as payloads that retention removes.
                .pragma("secure_delete", "ON")
                // Otherwise each writer's savepoint goes to a temporary file.
                .pragma("temp_store", "MEMORY")
                // In KiB. Each connection has a cache of its own, and drops it whenever another one writes.
                .pragma("cache_size", "-1024")
        });
        // A commit or a statement that fails can end the transaction behind the driver's back: a full disk, a failing one.
        // The driver then takes the connection for one within a transaction for ever, and nothing that is written
        // through it lasts. Such a connection is closed, and another one opened.
        options.map_sqlx_sqlite_before_acquire(|connection, _| Box::pin(async { Ok(!connection.is_in_transaction()) }));
        options
            .map_sqlx_postgres_before_acquire(|connection, _| Box::pin(async { Ok(!connection.is_in_transaction()) }));
        let in_memory = url.contains(":memory:");
        if in_memory {
            // Each connection to memory would be a database of its own.
            options.max_connections(1).min_connections(1);
        }
        let mut database = open(&options).await.or_internal()?;
        let statements = Arc::new(AtomicU64::new(0));
        let count = statements.clone();
        database.set_metric_callback(move |sent| {
            count.fetch_add(1, Ordering::Relaxed);
            tracing::trace!(target: "sql", took = ?sent.elapsed, "{}", sent.statement.sql);
        });
        Ok(Self {
            statements,
            database,
            turns: Turns::default(),
            changes: Changes::default(),
            mails: false,
            caches: Caches::default(),
            page: None,
            places: Arc::new(Semaphore::new(PLACES)),
            in_memory,
        })
    }

    /// The same where what is told is mailed, too.
    #[must_use]
    pub(crate) fn with_mails(self) -> Self {
        Self { mails: true, ..self }
    }

    /// Begins a write that has no [`Caller`](crate::Caller): for workers, accounts and the server's commands. Others use
    /// [`Store::write_as`].
    ///
    /// # Errors
    /// The database cannot be reached, or is locked for too long.
    pub async fn write(&self) -> Result<Tx, Error> {
        self.begin_writing(Earlier::Shared).await
    }

    /// The same for what may well fail: on SQLite, what others wrote before is on disk by then, and not undone with it.
    pub(super) async fn write_apart(&self) -> Result<Tx, Error> {
        self.begin_writing(Earlier::Committed).await
    }

    async fn begin_writing(&self, earlier: Earlier) -> Result<Tx, Error> {
        // The page needs no second connection beside this one.
        if let Some(page) = &self.page {
            *page.lock().await = None;
        }
        let options = TransactionOptions {
            sqlite_transaction_mode: Some(SqliteTransactionMode::Immediate),
            ..TransactionOptions::default()
        };
        let begin = self.begin(options);
        if !self.is_sqlite() {
            return Ok(Tx::new(Statements::InTransaction(begin.await?.into()), Purpose::Write(None), self));
        }
        let (transaction, turn) = self.turns.next(earlier, &self.changes, begin).await?;
        Ok(Tx::new(Statements::InTransaction(transaction), Purpose::Write(Some(turn)), self))
    }

    /// A transaction that reads one consistent state.
    ///
    /// # Errors
    /// The database cannot be reached.
    pub async fn read(&self) -> Result<Tx, Error> {
        let Some(page) = &self.page else { return self.begin_reading().await };
        let mut page = page.lock().await;
        if let Some((tx, _)) = &*page {
            return Ok(tx.share());
        }
        let tx = self.begin_reading().await?;
        if let Ok(place) = self.places.clone().try_acquire_owned() {
            *page = Some((tx.share(), place));
        }
        Ok(tx)
    }

    /// For reading where each statement stands on its own. To begin and end a transaction costs more than most statements. A
    /// page still reads in its transaction.
    pub(crate) async fn read_single(&self) -> Result<Tx, Error> {
        if self.page.is_some() {
            return self.read().await;
        }
        Ok(Tx::new(Statements::Single(self.database.clone()), Purpose::Read, self))
    }

    async fn begin_reading(&self) -> Result<Tx, Error> {
        let options = if self.is_sqlite() {
            TransactionOptions::default()
        } else {
            TransactionOptions {
                isolation_level: Some(IsolationLevel::RepeatableRead),
                access_mode: Some(AccessMode::ReadOnly),
                sqlite_transaction_mode: None,
            }
        };
        Ok(Tx::new(Statements::InTransaction(self.begin(options).await?.into()), Purpose::Read, self))
    }

    /// The same for one page: all that it reads is read in one transaction, which ends with it, or when it writes. Where
    /// many pages are made at once, some read each thing on its own.
    #[must_use]
    pub(crate) fn for_one_page(&self) -> Self {
        // A database in memory has a single connection, so that a page that kept it would wait for itself.
        Self { page: (!self.in_memory).then(Arc::default), ..self.clone() }
    }

    /// The driver notes a transaction only once `BEGIN` is answered. If it were cancelled before that, the connection would
    /// return to the pool inside a transaction that no one rolls back.
    async fn begin(&self, options: TransactionOptions) -> Result<DatabaseTransaction, DbErr> {
        let database = self.database.clone();
        run_to_completion(async move { outage::again_if_broken(|| database.begin_with_options(options)).await }).await
    }

    /// Writes a copy of a SQLite database to `path`, consistent while others write.
    ///
    /// # Errors
    /// The database is no SQLite database, or the copy cannot be written.
    pub async fn backup(&self, path: &str) -> Result<(), Error> {
        if !self.is_sqlite() {
            return Err(Error::Conflict(t!(database.backup_needs_sqlite).to_owned()));
        }
        // SQLite writes into an empty file that is there, and so only its owner can read the copy.
        OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).open(path).or_internal()?;
        let statement = format!("VACUUM INTO '{}'", path.replace('\'', "''"));
        self.database.execute_unprepared(&statement).await.or_internal()?;
        Ok(())
    }

    /// How many statements this process has sent to the database.
    pub fn statements(&self) -> u64 {
        self.statements.load(Ordering::Relaxed)
    }

    /// How many connections to SQLite are open. `None` on PostgreSQL.
    pub fn sqlite_connections(&self) -> Option<u32> {
        self.is_sqlite().then(|| self.database.get_sqlite_connection_pool().size())
    }

    /// Closes idle connections to SQLite but for a few. Each is a thread with some 4 MB. The pool uses them in turn, so by itself
    /// it keeps all that a busy moment opened.
    ///
    /// # Errors
    /// A connection cannot be closed in good order.
    pub async fn close_spare_connections(&self) -> Result<(), Error> {
        if !self.is_sqlite() || self.in_memory {
            return Ok(());
        }
        let pool = self.database.get_sqlite_connection_pool();
        for _ in IDLE..pool.num_idle().min(CONNECTIONS as usize) {
            let Some(connection) = pool.try_acquire() else { break };
            connection.close().await.or_internal()?;
        }
        Ok(())
    }

    /// Closes every connection.
    ///
    /// # Errors
    /// A connection cannot be closed in good order.
    pub async fn close(self) -> Result<(), Error> {
        if self.is_sqlite() {
            // The last connection to close removes the write-ahead log. One that is still returning to the pool would close at
            // the same time as another, and then neither is the last.
            let pool = self.database.get_sqlite_connection_pool();
            let all_idle = async {
                while pool.num_idle() < pool.size() as usize {
                    tokio::time::sleep(Duration::from_millis(2)).await;
                }
            };
            let _ = tokio::time::timeout(RETURN_TIMEOUT, all_idle).await;
        }
        Ok(self.database.close().await?)
    }

    pub(super) fn is_sqlite(&self) -> bool {
        self.database.get_database_backend() == DatabaseBackend::Sqlite
    }
}

/// How many connections there are, and how many of them pages may keep while they wait for something else.
const CONNECTIONS: u32 = 16;
const PLACES: usize = 8;

/// How long closing waits for connections to return to the pool.
const RETURN_TIMEOUT: Duration = Duration::from_millis(500);

/// How many idle connections to SQLite stay open.
const IDLE: usize = 4;

/// How long a call waits for a connection. SQLite is always there, so it only waits for its turn; a PostgreSQL that is away
/// is told to the caller before they give up.
const SQLITE_PATIENCE: Duration = Duration::from_secs(30);
const POSTGRES_PATIENCE: Duration = Duration::from_secs(3);

/// How long to wait between attempts to open the database, and how often.
const AGAIN: (Duration, u32) = (Duration::from_millis(50), 100);

/// Opens the database. SQLite refuses to change the journal of a new file at once, whatever the time-out, where
/// another process begins to write at that moment.
async fn open(options: &ConnectOptions) -> Result<DatabaseConnection, DbErr> {
    let (pause, mut left) = AGAIN;
    loop {
        match Database::connect(options.clone()).await {
            Err(error) if left > 0 && Outage::of(&error) == Some(Outage::Busy) => left -= 1,
            other => return other,
        }
        tokio::time::sleep(pause).await;
    }
}
