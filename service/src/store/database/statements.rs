//! Routes the statements of a [`Tx`](crate::store::Tx) to a database transaction or to the connection pool.

use super::outage::retry_if_disconnected;
use super::postgres::{PostgresConnection, PostgresPool};
use super::sqlite_batch::BatchingTransaction;
use crate::store::OpaqueArc;
use async_trait::async_trait;
use sea_orm::{
    ConnectionTrait, DatabaseBackend, DatabaseConnection, DbErr, ExecResult, QueryResult, QueryTrait, Statement,
};

/// The connection on which a `Tx` runs its statements.
#[derive(Debug)]
pub enum TxConnection {
    /// An open transaction, which several writers can share.
    Sqlite(OpaqueArc<BatchingTransaction>),
    /// An open transaction.
    Postgres(OpaqueArc<PostgresConnection>),
    /// On a pool, each statement runs without a transaction, and writes are rejected.
    SqlitePool(OpaqueArc<DatabaseConnection>),
    PostgresPool(OpaqueArc<PostgresPool>),
}

impl TxConnection {
    pub(in crate::store) const fn is_transaction(&self) -> bool {
        matches!(self, Self::Sqlite(_) | Self::Postgres(_))
    }

    /// Runs a write whose result isn't needed. It's sent with others, at the latest by the commit. The statement that
    /// sends it reports its error.
    pub(in crate::store) async fn write_later(&self, query: impl QueryTrait + Send) -> Result<(), DbErr> {
        let statement = query.build(self.get_database_backend());
        self.write_statement_later(statement).await
    }

    pub(in crate::store) async fn write_statement_later(&self, statement: Statement) -> Result<(), DbErr> {
        match self {
            Self::Sqlite(transaction) => transaction.hold(statement).await,
            Self::Postgres(connection) => connection.hold(statement).await,
            Self::SqlitePool(_) | Self::PostgresPool(_) => Err(no_transaction_error()),
        }
    }

    /// Refuses a write outside a transaction. Writes with `RETURNING` arrive as queries.
    fn check_query(&self, statement: Statement) -> Result<Statement, DbErr> {
        let is_allowed = self.is_transaction() || statement.sql.starts_with("SELECT");
        is_allowed.then(|| make_plan_reusable(statement)).ok_or_else(no_transaction_error)
    }
}

#[async_trait]
impl ConnectionTrait for TxConnection {
    fn get_database_backend(&self) -> DatabaseBackend {
        match self {
            Self::Sqlite(_) | Self::SqlitePool(_) => DatabaseBackend::Sqlite,
            Self::Postgres(_) | Self::PostgresPool(_) => DatabaseBackend::Postgres,
        }
    }

    async fn execute_raw(&self, statement: Statement) -> Result<ExecResult, DbErr> {
        match self {
            Self::Sqlite(transaction) => transaction.flush().await?.execute_raw(make_plan_reusable(statement)).await,
            Self::Postgres(connection) => connection.execute(statement).await,
            Self::SqlitePool(_) | Self::PostgresPool(_) => Err(no_transaction_error()),
        }
    }

    async fn execute_unprepared(&self, sql: &str) -> Result<ExecResult, DbErr> {
        match self {
            Self::Sqlite(transaction) => transaction.flush().await?.execute_unprepared(sql).await,
            Self::Postgres(connection) => connection.execute_unprepared(sql).await,
            Self::SqlitePool(_) | Self::PostgresPool(_) => Err(no_transaction_error()),
        }
    }

    async fn query_one_raw(&self, statement: Statement) -> Result<Option<QueryResult>, DbErr> {
        let statement = self.check_query(statement)?;
        match self {
            Self::Sqlite(transaction) => transaction.query(statement, ConnectionTrait::query_one_raw).await,
            Self::Postgres(connection) => connection.query_one(statement).await,
            Self::SqlitePool(pool) => pool.query_one_raw(statement).await,
            Self::PostgresPool(pool) => {
                retry_if_disconnected(|| async { pool.acquire().await?.query_one(statement.clone()).await }).await
            }
        }
    }

    async fn query_all_raw(&self, statement: Statement) -> Result<Vec<QueryResult>, DbErr> {
        let statement = self.check_query(statement)?;
        match self {
            Self::Sqlite(transaction) => transaction.query(statement, ConnectionTrait::query_all_raw).await,
            Self::Postgres(connection) => connection.query_all(statement).await,
            Self::SqlitePool(pool) => pool.query_all_raw(statement).await,
            Self::PostgresPool(pool) => {
                retry_if_disconnected(|| async { pool.acquire().await?.query_all(statement.clone()).await }).await
            }
        }
    }
}

fn no_transaction_error() -> DbErr {
    DbErr::Custom("only SELECT can run outside a transaction".to_owned())
}

/// Rewrites `LIMIT ?` to `LIMIT +?`, so that SQLite reuses the prepared statement. With a bare parameter as the limit,
/// which sea-orm adds to every single-row query, SQLite parses and plans the statement on every run.
fn make_plan_reusable(mut statement: Statement) -> Statement {
    if statement.db_backend == DatabaseBackend::Sqlite && statement.sql.contains(" LIMIT ?") {
        statement.sql = statement.sql.replace(" LIMIT ?", " LIMIT +?");
    }
    statement
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Error;
    use crate::store::Store;
    use sea_orm::sea_query::Query;

    #[tokio::test]
    async fn writes_outside_a_transaction_are_rejected() {
        let store = Store::connect("sqlite::memory:").await.unwrap();
        let tx = store.read_autocommit().await.unwrap();
        let sql = |text: &str| Statement::from_string(DatabaseBackend::Sqlite, text);
        let write = "CREATE TABLE notes (number INTEGER)";
        assert!(matches!(tx.execute_unprepared(write).await, Err(DbErr::Custom(_))));
        assert!(matches!(tx.execute_raw(sql(write)).await, Err(DbErr::Custom(_))));
        assert!(matches!(tx.query_one_raw(sql(write)).await, Err(DbErr::Custom(_))));
        assert!(matches!(tx.query_all_raw(sql(write)).await, Err(DbErr::Custom(_))));
        assert!(tx.query_one_raw(sql("SELECT 1")).await.unwrap().is_some());
        assert!(matches!(tx.commit().await, Err(Error::Internal(_))));
    }

    #[test]
    fn limit_parameter_gets_a_plus_sign_on_sqlite() {
        let query = Query::select().column("id").from("requests").limit(1).to_owned();
        assert_eq!(
            make_plan_reusable(DatabaseBackend::Sqlite.build(&query)).sql,
            r#"SELECT "id" FROM "requests" LIMIT +?"#
        );
    }
}
