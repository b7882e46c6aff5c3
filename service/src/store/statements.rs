//! Routes the statements of a [`Tx`](super::Tx) to a database transaction or to the connection pool.

use super::OpaqueArc;
use super::outage::retry_if_disconnected;
use async_trait::async_trait;
use sea_orm::{
    ConnectionTrait, DatabaseBackend, DatabaseConnection, DatabaseTransaction, DbErr, ExecResult, QueryResult,
    Statement,
};

/// The connection on which a `Tx` runs its statements.
#[derive(Debug)]
pub enum TxConnection {
    /// An open transaction. On SQLite, several writers can share it.
    InTransaction(OpaqueArc<DatabaseTransaction>),
    /// The pool, on which each statement runs without a transaction. Rejects writes.
    Pool(OpaqueArc<DatabaseConnection>),
}

impl TxConnection {
    /// Returns the transaction for a write, and fails if there is none.
    fn transaction(&self) -> Result<&DatabaseTransaction, DbErr> {
        match self {
            Self::InTransaction(transaction) => Ok(transaction),
            Self::Pool(_) => Err(no_transaction_error()),
        }
    }
}

#[async_trait]
impl ConnectionTrait for TxConnection {
    fn get_database_backend(&self) -> DatabaseBackend {
        match self {
            Self::InTransaction(transaction) => transaction.get_database_backend(),
            Self::Pool(pool) => pool.get_database_backend(),
        }
    }

    async fn execute_raw(&self, statement: Statement) -> Result<ExecResult, DbErr> {
        let transaction = self.transaction()?;
        transaction.execute_raw(make_plan_reusable(statement)).await
    }

    async fn execute_unprepared(&self, sql: &str) -> Result<ExecResult, DbErr> {
        let transaction = self.transaction()?;
        transaction.execute_unprepared(sql).await
    }

    async fn query_one_raw(&self, statement: Statement) -> Result<Option<QueryResult>, DbErr> {
        let statement = make_plan_reusable(statement);
        match self {
            Self::InTransaction(transaction) => transaction.query_one_raw(statement).await,
            Self::Pool(pool) => run_select(statement, move |statement| pool.query_one_raw(statement)).await,
        }
    }

    async fn query_all_raw(&self, statement: Statement) -> Result<Vec<QueryResult>, DbErr> {
        let statement = make_plan_reusable(statement);
        match self {
            Self::InTransaction(transaction) => transaction.query_all_raw(statement).await,
            Self::Pool(pool) => run_select(statement, move |statement| pool.query_all_raw(statement)).await,
        }
    }
}

/// Runs a query outside a transaction, and retries it once if its connection to PostgreSQL broke.
async fn run_select<T, F>(statement: Statement, send: impl Fn(Statement) -> F) -> Result<T, DbErr>
where
    F: Future<Output = Result<T, DbErr>>,
{
    // Writes with RETURNING also arrive as queries.
    if !statement.sql.starts_with("SELECT") {
        return Err(no_transaction_error());
    }
    if statement.db_backend == DatabaseBackend::Sqlite {
        return send(statement).await;
    }
    retry_if_disconnected(|| send(statement.clone())).await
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
