//! Removes deleted content from SQLite's files. `secure_delete` overwrites rows as they are deleted, but older copies
//! stay in the write-ahead log, and in pages that SQLite once moved a row out of.

use super::Store;
use sea_orm::sqlx::{self, Connection};

/// Rebuilds the database through a temporary file, because the temporary copy is too large for memory.
const VACUUM_SQL: &str = "PRAGMA temp_store = FILE; VACUUM";

impl Store {
    /// Moves the write-ahead log into the database file and empties it.
    pub(crate) async fn empty_write_ahead_log(&self) {
        self.checkpoint_after(None).await;
    }

    /// Rebuilds the database file from its current rows. Blocks writers meanwhile, but not readers.
    pub(crate) async fn rebuild_file(&self) {
        self.checkpoint_after(Some(VACUUM_SQL)).await;
    }

    /// Runs `first_sql`, if given, then checkpoints and truncates the write-ahead log. Does nothing on PostgreSQL. A
    /// failure is only logged, because the deletion itself is already committed.
    async fn checkpoint_after(&self, first_sql: Option<&'static str>) {
        if !self.is_sqlite() || self.in_memory {
            return;
        }
        let store = self.clone();
        let work = async move {
            let _paused = store.group_commit.pause(&store.changes).await;
            // Detach the connection from the pool, so that no other statement runs with its settings.
            let mut connection = store.database.get_sqlite_connection_pool().acquire().await?.detach();
            if let Some(sql) = first_sql {
                sqlx::raw_sql(sql).execute(&mut connection).await?;
            }
            let is_blocked: bool =
                sqlx::query_scalar("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(&mut connection).await?;
            if is_blocked {
                tracing::error!(
                    "a long read kept deleted content in the write-ahead log; it's removed when the server stops"
                );
            }
            connection.close().await
        };
        if let Ok(Err(error)) = tokio::spawn(work).await {
            tracing::error!(%error, "failed to remove deleted content from the database file; see docs/privacy.md");
        }
    }
}
