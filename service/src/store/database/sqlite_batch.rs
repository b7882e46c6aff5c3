//! Sends several statements to SQLite at once. The driver runs each connection on a thread of its own, and waking that
//! thread and then the caller's takes longer than most statements.

use crate::store::OpaqueArc;
use sea_orm::sea_query::Value;
use sea_orm::{ConnectionTrait, DatabaseBackend, DatabaseTransaction, DbErr, Statement};
use tokio::sync::Mutex;

/// Stands between the statements of a batch.
pub(in crate::store) const SEPARATOR: &str = ";\n";

/// A batch with more values is sent at once, because SQLite limits them, and the driver keeps each batch prepared.
const MAX_HELD_VALUES: usize = 500;

/// An open transaction, with the writes that wait for its next statement.
#[derive(Debug)]
pub struct BatchingTransaction {
    transaction: OpaqueArc<DatabaseTransaction>,
    batch: Mutex<Batch>,
}

#[derive(Debug, Default)]
struct Batch {
    statements: Vec<String>,
    values: Vec<Value>,
    /// Whether earlier writes have failed or were cancelled halfway. The transaction can then only roll back.
    is_incomplete: bool,
}

impl Batch {
    fn push(&mut self, statement: Statement) {
        self.statements.push(statement.sql);
        self.values.extend(statement.values.into_iter().flatten());
    }

    /// Empties the batch, which stays incomplete until the result is confirmed.
    fn take(&mut self) -> Statement {
        let Self { statements, values, .. } = std::mem::replace(self, Self { is_incomplete: true, ..Self::default() });
        Statement::from_sql_and_values(DatabaseBackend::Sqlite, statements.join(SEPARATOR), values)
    }

    fn check(&self) -> Result<(), DbErr> {
        if self.is_incomplete { Err(DbErr::Custom("an earlier write didn't finish".to_owned())) } else { Ok(()) }
    }
}

impl BatchingTransaction {
    pub(in crate::store) fn new(transaction: OpaqueArc<DatabaseTransaction>) -> Self {
        Self { transaction, batch: Mutex::default() }
    }

    /// Returns the transaction, without the held writes.
    pub(in crate::store) fn into_inner(self) -> OpaqueArc<DatabaseTransaction> {
        self.transaction
    }

    /// Holds back a write. It must return no rows, and have only `?` as parameters.
    pub(in crate::store) async fn hold(&self, statement: Statement) -> Result<(), DbErr> {
        let mut batch = self.batch.lock().await;
        batch.push(statement);
        if batch.values.len() > MAX_HELD_VALUES { self.send(&mut batch).await } else { Ok(()) }
    }

    /// Sends the held writes, and returns the transaction.
    pub(in crate::store) async fn flush(&self) -> Result<&DatabaseTransaction, DbErr> {
        self.send(&mut *self.batch.lock().await).await?;
        Ok(&self.transaction)
    }

    /// Runs a query, together with the held writes.
    pub(in crate::store) async fn query<'a, T, F>(
        &'a self,
        statement: Statement,
        run: impl FnOnce(&'a DatabaseTransaction, Statement) -> F,
    ) -> Result<T, DbErr>
    where
        F: Future<Output = Result<T, DbErr>>,
    {
        let mut batch = self.batch.lock().await;
        // A numbered parameter such as `$1` would get a value of the batch's first statement.
        if batch.statements.is_empty() || statement.sql.contains('$') {
            self.send(&mut batch).await?;
            return run(&self.transaction, statement).await;
        }
        batch.check()?;
        batch.push(statement);
        let rows = run(&self.transaction, batch.take()).await?;
        batch.is_incomplete = false;
        Ok(rows)
    }

    async fn send(&self, batch: &mut Batch) -> Result<(), DbErr> {
        batch.check()?;
        if !batch.statements.is_empty() {
            self.transaction.execute_raw(batch.take()).await?;
            batch.is_incomplete = false;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::Error;
    use crate::store::{Store, Tx};
    use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};

    fn with_number(sql: &str, number: i32) -> Statement {
        Statement::from_sql_and_values(DatabaseBackend::Sqlite, sql, [number.into()])
    }

    async fn notes() -> Store {
        let store = Store::connect("sqlite::memory:").await.unwrap();
        let tx = store.write().await.unwrap();
        tx.execute_unprepared("CREATE TABLE notes (number INTEGER UNIQUE)").await.unwrap();
        tx.commit().await.unwrap();
        store
    }

    async fn add(tx: &Tx, number: i32) {
        tx.write_statement_later(with_number("INSERT INTO notes VALUES (?)", number)).await.unwrap();
    }

    async fn sum_above(tx: &Tx, parameter: &str, number: i32) -> Result<i32, Error> {
        let sql = format!("SELECT COALESCE(SUM(number), 0) FROM notes WHERE number > {parameter}");
        Ok(tx.query_one_raw(with_number(&sql, number)).await?.unwrap().try_get_by_index(0)?)
    }

    #[tokio::test]
    async fn each_kind_of_statement_sees_the_held_writes() {
        let store = notes().await;
        let tx = store.write().await.unwrap();
        add(&tx, 1).await;
        add(&tx, 20).await;
        assert_eq!(sum_above(&tx, "?", 10).await.unwrap(), 20);
        add(&tx, 300).await;
        assert_eq!(sum_above(&tx, "$1", 10).await.unwrap(), 320);
        add(&tx, 4).await;
        let deleted = tx.execute_raw(with_number("DELETE FROM notes WHERE number = ?", 4)).await.unwrap();
        assert_eq!(deleted.rows_affected(), 1, "held writes don't count");
        add(&tx, 5000).await;
        tx.commit().await.unwrap();
        assert_eq!(sum_above(&store.read().await.unwrap(), "?", 0).await.unwrap(), 5321);
    }

    #[tokio::test]
    async fn nothing_is_committed_after_a_held_write_has_failed() {
        let store = notes().await;
        for is_queried in [true, false] {
            let tx = store.write().await.unwrap();
            for number in [1, 1, 2] {
                add(&tx, number).await;
            }
            if is_queried {
                assert!(matches!(sum_above(&tx, "?", 0).await, Err(Error::Conflict(_))));
            }
            assert!(tx.commit().await.is_err());
            assert_eq!(sum_above(&store.read().await.unwrap(), "?", 0).await.unwrap(), 0);
        }
    }
}
