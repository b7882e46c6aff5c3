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
        is_allowed.then_some(statement).ok_or_else(no_transaction_error)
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
            Self::Sqlite(transaction) => transaction.flush().await?.execute_raw(statement).await,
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Error;
    use crate::store::Store;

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

    /// A plan that depends on a bound value is made anew on every run, which can take far longer than the query.
    #[tokio::test]
    async fn sqlite_plans_without_the_bound_values() {
        let store = Store::connect("sqlite::memory:").await.unwrap();
        let tx = store.write().await.unwrap();
        let schema =
            "CREATE TABLE notes (number, state); CREATE INDEX open_notes ON notes (number) WHERE state = 'open'";
        tx.execute_unprepared(schema).await.unwrap();
        let plan = async |state: &str, values: Vec<sea_orm::Value>| {
            let sql = format!("EXPLAIN QUERY PLAN SELECT number FROM notes WHERE number = 1 AND state = {state}");
            let row = tx.query_one_raw(Statement::from_sql_and_values(DatabaseBackend::Sqlite, sql, values)).await;
            row.unwrap().unwrap().try_get_by_index::<String>(3).unwrap()
        };
        assert!(plan("'open'", Vec::new()).await.contains("open_notes"));
        assert_eq!(plan("?", vec!["open".into()]).await, "SCAN notes");
    }
}
