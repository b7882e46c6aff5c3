//! Sends several writes to PostgreSQL as one statement, because the driver waits for each answer before it sends more.
//!
//! The parts of a statement don't see each other's rows. So writes are held only while nothing names their tables.
//! Foreign keys are checked, and triggers run, once all parts are done.

use sea_orm::sea_query::Value;
use sea_orm::{DatabaseBackend, DbErr, Statement};
use std::fmt::Write;

/// A batch with more values is sent at once, because PostgreSQL limits them, and the driver keeps each batch prepared.
const MAX_HELD_VALUES: usize = 500;

/// The tables that the triggers of `events` read or write, other than for values that never change. No other table that
/// takes held writes has a trigger.
const TABLES_OF_EVENT_TRIGGERS: [&str; 3] = ["change_summaries", "related_events", "request_places"];

/// The writes that a transaction hasn't sent yet.
#[derive(Debug, Default)]
pub(in crate::store) struct Batch {
    statements: Vec<String>,
    values: Vec<Value>,
    tables: Vec<String>,
    /// Whether earlier writes have failed or were cancelled halfway. The transaction can then only roll back.
    is_incomplete: bool,
}

impl Batch {
    /// Whether a write must wait until the held ones are sent.
    pub(in crate::store) fn blocks_write(&self, sql: &str) -> bool {
        self.values.len() > MAX_HELD_VALUES || self.tables.iter().any(|table| mentions(sql, table))
    }

    /// Whether the held writes must be sent before this statement. Most writes wait, because one can refer to a held
    /// row without naming its table. So do locks, which keep their order.
    pub(in crate::store) fn blocks(&self, sql: &str) -> bool {
        let is_plain_read = sql.starts_with("SELECT") && !sql.contains(" FOR ");
        !(is_plain_read || sql.starts_with(r#"UPDATE "organizations""#)) || self.blocks_write(sql)
    }

    /// Holds back a write that isn't [blocked](Self::blocks_write). It must return no rows, and use `$` only for its
    /// parameters.
    pub(in crate::store) fn push(&mut self, statement: Statement) {
        // The first name in `INSERT`, `UPDATE` and `DELETE` is the table's.
        let table = statement.sql.split('"').nth(1).unwrap_or_default();
        self.tables.push(table.to_owned());
        if table == "events" {
            self.tables.extend(TABLES_OF_EVENT_TRIGGERS.map(str::to_owned));
        }

        self.statements.push(shift_parameters(&statement.sql, self.values.len()));
        self.values.extend(statement.values.into_iter().flatten());
    }

    /// Empties the batch. If it had writes, it stays incomplete until [`Self::confirm`].
    pub(in crate::store) fn take(&mut self) -> Result<Option<Statement>, DbErr> {
        if self.is_incomplete {
            return Err(DbErr::Custom("an earlier write didn't finish".to_owned()));
        }
        let Self { mut statements, values, .. } = std::mem::take(self);
        let Some(last) = statements.pop() else { return Ok(None) };
        self.is_incomplete = true;

        let parts = Vec::from_iter(statements.iter().enumerate().map(|(index, sql)| format!("held{index} AS ({sql})")));
        let sql = if parts.is_empty() { last } else { format!("WITH {} {last}", parts.join(", ")) };
        Ok(Some(Statement::from_sql_and_values(DatabaseBackend::Postgres, sql, values)))
    }

    pub(in crate::store) const fn confirm(&mut self) {
        self.is_incomplete = false;
    }
}

fn mentions(sql: &str, table: &str) -> bool {
    let is_in_name = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    sql.match_indices(table)
        .any(|(at, _)| !sql[..at].ends_with(is_in_name) && !sql[at + table.len()..].starts_with(is_in_name))
}

fn shift_parameters(sql: &str, by: usize) -> String {
    let mut pieces = sql.split('$');
    let mut shifted = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (digits, rest) = piece.split_at(piece.bytes().take_while(u8::is_ascii_digit).count());
        // Writing to a string can't fail.
        let _ = write!(shifted, "${}{rest}", digits.parse().map_or(0, |number: usize| number + by));
    }
    shifted
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holding(writes: &[&str]) -> Batch {
        let mut batch = Batch::default();
        for sql in writes {
            let values = vec![Value::from(1); sql.matches('$').count()];
            batch.push(Statement::from_sql_and_values(DatabaseBackend::Postgres, *sql, values));
        }
        batch
    }

    #[test]
    fn writes_become_one_statement_with_consecutive_parameters() {
        let mut batch = holding(&[r#"INSERT INTO "a" VALUES ($1, $2)"#, r#"UPDATE "b" SET x = $1 WHERE y = $2"#]);
        let joined = batch.take().unwrap().unwrap();
        assert_eq!(joined.sql, r#"WITH held0 AS (INSERT INTO "a" VALUES ($1, $2)) UPDATE "b" SET x = $3 WHERE y = $4"#);
        assert_eq!(joined.values.unwrap().0.len(), 4);

        assert!(batch.take().is_err(), "nothing may follow writes whose result is unknown");
        batch.confirm();
        assert!(batch.take().unwrap().is_none());
    }

    #[test]
    fn only_statements_that_cannot_depend_on_held_writes_pass_them() {
        let batch = holding(&[r#"INSERT INTO "events" VALUES ($1)"#]);
        for (sql, is_blocked) in [
            (r#"SELECT 1 FROM "requests""#, false),
            ("SELECT events_seen FROM lost_events", false),
            (r#"UPDATE "organizations" SET x = 1"#, false),
            (r#"SELECT 1 FROM "events""#, true),
            ("SELECT 1 FROM requests JOIN events ON TRUE", true),
            ("SELECT deployed_to FROM change_summaries", true),
            (r#"SELECT 1 FROM "requests" FOR UPDATE"#, true),
            (r#"INSERT INTO "deliveries" (event_id) VALUES ($1)"#, true),
        ] {
            assert_eq!(batch.blocks(sql), is_blocked, "{sql}");
        }
    }
}
