//! Caches the SQL of queries that nearly every call runs, because building it takes longer than running it.

use crate::Error;
use crate::store::Tx;
use sea_orm::sea_query::{Expr, PostgresQueryBuilder, SelectStatement, SqliteQueryBuilder};
use sea_orm::{ConnectionTrait, DatabaseBackend, FromQueryResult, QueryResult, Statement, Value};
use std::sync::OnceLock;

/// A query with cached SQL, for use in a `static`. Use [`parameter`] for values that differ between calls. All other
/// values are inlined in the SQL.
pub(in crate::store) struct PreparedQuery {
    build: fn() -> SelectStatement,
    sqlite: OnceLock<String>,
    postgres: OnceLock<String>,
}

/// Returns the placeholder for a bound value. Numbers start at 1.
pub(in crate::store) fn parameter(number: u8) -> Expr {
    Expr::cust(format!("${number}"))
}

impl PreparedQuery {
    pub(in crate::store) const fn new(build: fn() -> SelectStatement) -> Self {
        Self { build, sqlite: OnceLock::new(), postgres: OnceLock::new() }
    }

    pub(in crate::store) async fn first_row<const N: usize>(
        &self,
        tx: &Tx,
        values: [Value; N],
    ) -> Result<Option<QueryResult>, Error> {
        Ok(tx.query_one_raw(self.statement(tx, values)).await?)
    }

    pub(in crate::store) async fn first_model<M: FromQueryResult, const N: usize>(
        &self,
        tx: &Tx,
        values: [Value; N],
    ) -> Result<Option<M>, Error> {
        Ok(self.first_row(tx, values).await?.map(|row| M::from_query_result(&row, "")).transpose()?)
    }

    pub(in crate::store) async fn rows<const N: usize>(
        &self,
        tx: &Tx,
        values: [Value; N],
    ) -> Result<Vec<QueryResult>, Error> {
        Ok(tx.query_all_raw(self.statement(tx, values)).await?)
    }

    fn statement<const N: usize>(&self, tx: &Tx, values: [Value; N]) -> Statement {
        let backend = tx.get_database_backend();
        let sql = if backend == DatabaseBackend::Sqlite {
            self.sqlite.get_or_init(|| (self.build)().to_string(SqliteQueryBuilder))
        } else {
            self.postgres.get_or_init(|| (self.build)().to_string(PostgresQueryBuilder))
        };
        Statement::from_sql_and_values(backend, sql, values)
    }
}
