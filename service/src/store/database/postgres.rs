//! Connections to PostgreSQL, on which every wait ends. The driver waits forever for a connection that has fallen
//! silent, also while it returns one to the pool, so this module owns each connection from its checkout to its return.

use super::outage::{self, Outage};
use super::postgres_batch::Batch;
use super::postgres_checked::{CheckedConnection, CheckedConnections};
use super::witness::Witness;
use crate::{Error, LogThrottle};
use governance::Timestamp;
use governance::ids::OrganizationId;
use sea_orm::sea_query::Values;
use sea_orm::sqlx::postgres::PgPoolOptions;
use sea_orm::sqlx::{self, AssertSqlSafe, ConnectOptions, Executor, PgConnection, PgPool, Postgres, Row};
use sea_orm::{DbErr, ExecResult, QueryResult, RuntimeErr, Statement};
use sea_query_sqlx::SqlxValues;
use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, Weak};
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;
use uuid::Uuid;

/// An organization's writers run one at a time. More of them would only hold connections while they wait.
const MAX_WRITERS_PER_ORGANIZATION: usize = 4;

/// The idle connections that stay open without any load.
const MIN_IDLE_CONNECTIONS: u32 = 2;

/// Short, so that an outage is reported before the client gives up.
pub(in crate::store) const ACQUIRE_TIMEOUT: Duration = Duration::from_secs(3);
/// Leaves time to open another connection within [`ACQUIRE_TIMEOUT`].
const CHECK_TIMEOUT: Duration = Duration::from_secs(1);
/// A standby still serves reads. Its connections are replaced this often, in case the address leads to a primary again.
const READ_ONLY_LIFETIME: Duration = Duration::from_secs(1);

/// The time limits of a transaction.
#[derive(Clone, Copy, Debug)]
pub(in crate::store) struct TimeLimits {
    lock: Duration,
    statement: Duration,
    /// The time between two statements of a writer. It frees the locks of a process that was lost.
    idle: Duration,
}

impl TimeLimits {
    pub(in crate::store) const ORDINARY: Self =
        Self { lock: Duration::from_secs(10), statement: Duration::from_secs(25), idle: Duration::from_secs(20) };
    pub(in crate::store) const LONG: Self =
        Self { statement: Duration::from_secs(3600), idle: Duration::from_secs(3600), ..Self::ORDINARY };

    /// The time after which a connection counts as lost. A database that works reports its own limit earlier.
    fn silence(self) -> Duration {
        self.statement + self.statement / 5
    }

    /// Sets everything for this transaction only, so that it depends neither on the database's defaults nor on a pooler
    /// that keeps sessions.
    fn begin_sql(self, is_write: bool) -> String {
        // Readers block only migrations, and a page can compute for a while between its queries.
        let (mode, idle) =
            if is_write { ("READ COMMITTED", self.idle) } else { ("REPEATABLE READ READ ONLY", 3 * self.idle) };
        let (settings, idle) = (self.settings_sql("LOCAL"), idle.as_millis());
        format!("BEGIN ISOLATION LEVEL {mode}; {settings}; SET LOCAL idle_in_transaction_session_timeout = {idle}")
    }

    fn settings_sql(self, scope: &str) -> String {
        let (lock, statement) = (self.lock.as_millis(), self.statement.as_millis());
        format!("SET {scope} lock_timeout = {lock}; SET {scope} statement_timeout = {statement}")
    }

    /// Divides the limits, so that tests don't wait for them.
    pub(in crate::store) fn divided_by(self, divisor: u32) -> Self {
        Self { lock: self.lock / divisor, statement: self.statement / divisor, idle: self.idle / divisor }
    }
}

/// The pool, with the queues of its writers. Cheap to clone.
#[derive(Clone, Debug)]
pub struct PostgresPool {
    pub(in crate::store) pool: PgPool,
    pub(in crate::store) checked: CheckedConnections,
    limits: TimeLimits,
    statement_count: Arc<AtomicU64>,
    pub(in crate::store) witness: Arc<Witness>,
    /// The most connections that were in use at once, since spare ones were last closed.
    peak_use: Arc<AtomicU32>,
    is_login_refused: Arc<AtomicBool>,
    writers: Arc<Semaphore>,
    organization_writers: Arc<std::sync::Mutex<BTreeMap<OrganizationId, Weak<Semaphore>>>>,
}

impl PostgresPool {
    pub(in crate::store) async fn connect(
        url: &str,
        size: u32,
        statement_count: Arc<AtomicU64>,
    ) -> Result<Self, sqlx::Error> {
        let witness = Arc::<Witness>::default();
        let told_witness = witness.clone();
        let options = migration::complete_postgres_options(url.parse()?, url).disable_statement_logging();
        let pool = PgPoolOptions::new()
            .max_connections(size)
            .acquire_timeout(ACQUIRE_TIMEOUT)
            .test_before_acquire(false)
            .before_acquire(|connection, metadata| {
                Box::pin(async move {
                    let is_writable = within(CHECK_TIMEOUT, is_writable(connection)).await;
                    Ok(is_writable.is_ok_and(|is_writable| is_writable || metadata.age < READ_ONLY_LIFETIME))
                })
            })
            .after_connect(move |connection, _| {
                told_witness.doubt();
                // For reads outside a transaction.
                let sql = AssertSqlSafe(TimeLimits::ORDINARY.settings_sql("SESSION"));
                Box::pin(async move { connection.execute(sql).await.map(drop) })
            })
            .connect_with(options)
            .await?;
        Ok(Self {
            pool,
            checked: CheckedConnections::default(),
            limits: TimeLimits::ORDINARY,
            statement_count,
            witness,
            peak_use: Arc::default(),
            is_login_refused: Arc::default(),
            // Writers can wait for locks, so a fifth of the connections is left for readers.
            writers: Arc::new(Semaphore::new((size * 4 / 5) as usize)),
            organization_writers: Arc::default(),
        })
    }

    pub(in crate::store) fn with_limits(&self, limits: TimeLimits) -> Self {
        Self { limits, ..self.clone() }
    }

    /// Takes a connection, on which each statement commits by itself.
    pub(in crate::store) async fn acquire(&self) -> Result<PostgresConnection, DbErr> {
        let acquired = self.checked.acquire(&self.pool).await;
        let code = acquired.as_ref().err().and_then(|error| error.as_database_error()?.code());
        self.is_login_refused
            .store(code.is_some_and(|code| code.starts_with(outage::LOGIN_REFUSED)), Ordering::Relaxed);
        if let Err(sqlx::Error::PoolTimedOut) = acquired {
            self.log_cause_of_timeout();
        }
        let connection = Some(acquired.map_err(|error| DbErr::Conn(runtime_error(error)))?);
        let checkout = Checkout { connection, ..Checkout::default() };
        self.peak_use.fetch_max(self.pool.size().saturating_sub(self.idle_count()), Ordering::Relaxed);
        Ok(PostgresConnection { checkout: Mutex::new(checkout), pool: self.clone() })
    }

    fn idle_count(&self) -> u32 {
        u32::try_from(self.pool.num_idle()).unwrap_or(u32::MAX)
    }

    /// The pool retries a refused connection until its time is up, and then forgets why.
    fn log_cause_of_timeout(&self) {
        static THROTTLE: LogThrottle = LogThrottle::new(Duration::from_secs(10));
        if THROTTLE.admit().is_some() {
            let options = self.pool.connect_options();
            tokio::spawn(async move {
                let cause = migration::find_connection_fault(&options).await;
                let cause = cause.unwrap_or_else(|| "all of this process's connections are in use".to_owned());
                tracing::warn!(
                    cause,
                    "got no connection to the database. COUNTERSIGN_DATABASE_CONNECTIONS sets their number"
                );
            });
        }
    }

    pub(in crate::store) fn is_login_refused(&self) -> bool {
        self.is_login_refused.load(Ordering::Relaxed)
    }

    /// Closes the connections that the load since the last call didn't need. The pool rotates through all of them, so
    /// none is ever idle for long.
    pub(in crate::store) async fn close_spare_connections(&self) {
        let needed = self.peak_use.swap(0, Ordering::Relaxed).max(MIN_IDLE_CONNECTIONS);
        for _ in needed..self.pool.size() {
            let Some(connection) = self.pool.try_acquire() else { break };
            // A connection that fails to close is gone, too.
            let _ = within(CHECK_TIMEOUT, connection.close()).await;
        }
    }

    pub(in crate::store) async fn begin_reading(&self) -> Result<PostgresConnection, DbErr> {
        outage::retry_if_disconnected(|| self.begin(false)).await
    }

    /// Begins a write. With an `organization`, it first waits among that organization's writers, without a connection.
    pub(in crate::store) async fn begin_writing(
        &self,
        organization: Option<OrganizationId>,
    ) -> Result<PostgresConnection, Error> {
        let queues = organization.map(|id| self.writers_of(id)).into_iter().chain([self.writers.clone()]);
        let (deadline, mut permits) = (tokio::time::Instant::now() + self.limits.lock, Vec::new());
        for queue in queues {
            let Ok(Ok(permit)) = tokio::time::timeout_at(deadline, queue.acquire_owned()).await else {
                return Err(outage::report(Outage::Busy, &"earlier writers haven't finished"));
            };
            permits.push(permit);
        }
        let mut connection = outage::retry_if_disconnected(|| self.begin(true)).await?;
        connection.checkout.get_mut().writer_permits = permits;
        Ok(connection)
    }

    async fn begin(&self, is_write: bool) -> Result<PostgresConnection, DbErr> {
        let mut connection = self.acquire().await?;
        // Before the statement, so that a caller that hangs up meanwhile leaves no transaction behind.
        connection.checkout.get_mut().is_in_transaction = true;
        connection.execute_unprepared(&self.limits.begin_sql(is_write)).await?;
        Ok(connection)
    }

    fn writers_of(&self, organization: OrganizationId) -> Arc<Semaphore> {
        let mut queues = self.organization_writers.lock().unwrap_or_else(PoisonError::into_inner);
        queues.retain(|_, queue| queue.strong_count() > 0);
        queues.get(&organization).and_then(Weak::upgrade).unwrap_or_else(|| {
            let queue = Arc::new(Semaphore::new(MAX_WRITERS_PER_ORGANIZATION));
            queues.insert(organization, Arc::downgrade(&queue));
            queue
        })
    }
}

async fn is_writable(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    const SQL: &str = "SHOW transaction_read_only";
    tracing::trace!(target: "sql", "{SQL}");
    Ok(connection.fetch_one(SQL).await?.try_get::<&str, _>(0)? == "off")
}

/// Fails like a broken connection if `work` takes longer than `limit`.
pub(in crate::store) async fn within<T>(
    limit: Duration,
    work: impl Future<Output = Result<T, sqlx::Error>>,
) -> Result<T, sqlx::Error> {
    let silent = |_| io::Error::new(io::ErrorKind::TimedOut, format!("no answer within {limit:?}"));
    timeout(limit, work).await.map_err(silent)?
}

pub(in crate::store) fn runtime_error(error: sqlx::Error) -> RuntimeErr {
    RuntimeErr::SqlxError(error.into())
}

/// A connection that is taken from the pool. Dropping it rolls back its transaction, and returns it.
#[derive(Debug)]
pub struct PostgresConnection {
    checkout: Mutex<Checkout>,
    pool: PostgresPool,
}

/// Closes its connection when it's dropped.
#[derive(Debug, Default)]
struct Checkout {
    connection: Option<CheckedConnection>,
    is_in_transaction: bool,
    /// The statements that have failed or were cancelled. After one, the pool must check the connection again.
    unanswered: usize,
    batch: Batch,
    writer_permits: Vec<OwnedSemaphorePermit>,
    /// An audit event that the transaction has written.
    event: Option<(Uuid, Timestamp)>,
}

impl Checkout {
    /// Makes one trip to the database, within the time limit. Closes the connection after an I/O error, which includes
    /// silence.
    async fn trip<T>(
        &mut self,
        pool: &PostgresPool,
        send: impl for<'a> FnOnce(&'a mut PgConnection) -> Answer<'a, T>,
    ) -> Result<T, DbErr> {
        let closed = || DbErr::Query(runtime_error(io::Error::from(io::ErrorKind::NotConnected).into()));
        let checked = self.connection.as_mut().ok_or_else(closed)?;
        let limit = checked.next_limit(pool.limits.silence());
        self.unanswered += 1;
        let result = within(limit, send(checked.connection.as_deref_mut().ok_or_else(closed)?)).await;
        if let Err(sqlx::Error::Io(_)) = result {
            self.connection = None;
        }

        let result = result.map_err(|error| DbErr::Query(runtime_error(error)));
        match &result {
            Ok(_) => self.unanswered -= 1,
            // The others lead to the same server.
            Err(error) if Outage::from_db_error(error) == Some(Outage::Unreachable) => pool.checked.pause(),
            Err(_) => {}
        }
        result
    }

    async fn run<T>(
        &mut self,
        pool: &PostgresPool,
        statement: Statement,
        send: impl for<'a> FnOnce(Query, &'a mut PgConnection) -> Answer<'a, T>,
    ) -> Result<T, DbErr> {
        let (sql, started) = (Arc::<str>::from(statement.sql), Instant::now());
        let query =
            sqlx::query_with(AssertSqlSafe(sql.clone()), SqlxValues(statement.values.unwrap_or(Values(Vec::new()))));
        let result = self.trip(pool, |connection| send(query, connection)).await;
        pool.statement_count.fetch_add(1, Ordering::Relaxed);
        tracing::trace!(target: "sql", took = ?started.elapsed(), "{sql}");
        result
    }

    async fn run_unprepared(&mut self, pool: &PostgresPool, sql: &str) -> Result<ExecResult, DbErr> {
        let started = Instant::now();
        let result = self.trip(pool, |connection| connection.execute(AssertSqlSafe(sql.to_owned()))).await;
        tracing::trace!(target: "sql", took = ?started.elapsed(), "{sql}");
        Ok(result?.into())
    }

    /// Sends the held writes.
    async fn flush(&mut self, pool: &PostgresPool) -> Result<(), DbErr> {
        if let Some(statement) = self.batch.take()? {
            self.run(pool, statement, |query, connection| connection.execute(query)).await?;
            self.batch.confirm();
        }
        Ok(())
    }

    /// Keeps the connection for the next caller, if it can be used as it is.
    fn offer(&mut self, pool: &PostgresPool) {
        if !self.is_in_transaction && self.unanswered == 0 {
            self.connection = self.connection.take().and_then(|connection| pool.checked.keep(connection, &pool.pool));
        }
    }

    async fn release(mut self, pool: PostgresPool) {
        let limit = pool.limits.silence().min(TimeLimits::ORDINARY.silence());
        if self.is_in_transaction {
            let Ok(Ok(_)) = timeout(limit, self.run_unprepared(&pool, "ROLLBACK")).await else { return };
            self.is_in_transaction = false;
            self.offer(&pool);
        }
        self.writer_permits.clear();
        if let Some(connection) = self.connection {
            connection.return_to_pool(limit).await;
        }
    }
}

impl Drop for PostgresConnection {
    fn drop(&mut self) {
        let Ok(runtime) = Handle::try_current() else { return };
        let mut checkout = std::mem::take(self.checkout.get_mut());
        checkout.offer(&self.pool);
        if checkout.connection.is_some() {
            runtime.spawn(checkout.release(self.pool.clone()));
        }
    }
}

type Query = sqlx::query::Query<'static, Postgres, SqlxValues>;

impl PostgresConnection {
    /// Runs `statement` through `send`, after the held writes if it can depend on them.
    async fn run<T>(
        &self,
        statement: Statement,
        send: impl for<'a> FnOnce(Query, &'a mut PgConnection) -> Answer<'a, T>,
    ) -> Result<T, DbErr> {
        let mut checkout = self.checkout.lock().await;
        if checkout.batch.blocks(&statement.sql) {
            checkout.flush(&self.pool).await?;
        }
        checkout.run(&self.pool, statement, send).await
    }

    /// Holds back a write, until a statement can depend on it.
    pub(in crate::store) async fn hold(&self, statement: Statement) -> Result<(), DbErr> {
        let mut checkout = self.checkout.lock().await;
        if checkout.batch.blocks_write(&statement.sql) {
            checkout.flush(&self.pool).await?;
        }
        checkout.batch.push(statement);
        Ok(())
    }

    pub(in crate::store) async fn execute(&self, statement: Statement) -> Result<ExecResult, DbErr> {
        Ok(self.run(statement, |query, connection| connection.execute(query)).await?.into())
    }

    pub(in crate::store) async fn query_one(&self, statement: Statement) -> Result<Option<QueryResult>, DbErr> {
        Ok(self.run(statement, |query, connection| connection.fetch_optional(query)).await?.map(QueryResult::from))
    }

    pub(in crate::store) async fn query_all(&self, statement: Statement) -> Result<Vec<QueryResult>, DbErr> {
        let rows = self.run(statement, |query, connection| connection.fetch_all(query)).await?;
        Ok(rows.into_iter().map(QueryResult::from).collect())
    }

    pub(in crate::store) async fn execute_unprepared(&self, sql: &str) -> Result<ExecResult, DbErr> {
        let mut checkout = self.checkout.lock().await;
        checkout.flush(&self.pool).await?;
        checkout.run_unprepared(&self.pool, sql).await
    }

    pub(in crate::store) async fn is_writable(&mut self) -> Result<bool, DbErr> {
        self.checkout.get_mut().trip(&self.pool, |connection| Box::pin(is_writable(connection))).await
    }

    pub(in crate::store) async fn note_event(&self, event: (Uuid, Timestamp)) {
        self.checkout.lock().await.event = Some(event);
    }

    /// If the answer is lost, the transaction might still have been committed.
    pub(in crate::store) async fn commit(mut self) -> Result<(), DbErr> {
        self.execute_unprepared("COMMIT").await?;
        let checkout = self.checkout.get_mut();
        checkout.is_in_transaction = false;
        checkout.event.into_iter().for_each(|event| self.pool.witness.note(event));
        Ok(())
    }
}

type Answer<'a, T> = std::pin::Pin<Box<dyn Future<Output = Result<T, sqlx::Error>> + Send + 'a>>;
