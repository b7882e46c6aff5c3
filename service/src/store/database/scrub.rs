//! Removes deleted content from SQLite's files. `secure_delete` overwrites rows as they are deleted, but older copies
//! stay in the write-ahead log, and in pages that SQLite once moved a row out of.

use crate::store::Store;
use sea_orm::sqlx::{self, AssertSqlSafe, Connection};
use std::path::Path;

/// Rebuilds the database through a temporary file, because the temporary copy is too large for memory. The file lies
/// beside the database, since no other folder might be writable.
fn vacuum_sql(database: &Path) -> String {
    let folder = database.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let folder = folder.to_string_lossy().replace('\'', "''");
    format!("PRAGMA temp_store = FILE; PRAGMA temp_store_directory = '{folder}'; VACUUM")
}

impl Store {
    /// Moves the write-ahead log into the database file and empties it.
    pub(crate) async fn empty_write_ahead_log(&self) {
        log_failure(self.checkpoint(false).await);
    }

    /// Rebuilds the database file from its current rows. Blocks writers meanwhile, but not readers.
    pub(crate) async fn rebuild_file(&self) {
        log_failure(self.try_rebuild_file().await);
    }

    pub(crate) async fn try_rebuild_file(&self) -> Result<(), sqlx::Error> {
        self.checkpoint(true).await
    }

    /// Rebuilds the file if `rebuild` is set, then checkpoints and truncates the write-ahead log. Does nothing on PostgreSQL.
    async fn checkpoint(&self, rebuild: bool) -> Result<(), sqlx::Error> {
        if !self.is_sqlite() || self.in_memory {
            return Ok(());
        }
        let store = self.clone();
        let work = async move {
            let _paused = store.group_commit.pause(&store.changes).await;
            // Detach the connection from the pool, so that no other statement runs with its settings.
            let pool = store.database.get_sqlite_connection_pool();
            let mut connection = pool.acquire().await?.detach();
            if rebuild {
                let sql = vacuum_sql(pool.connect_options().get_filename());
                sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut connection).await?;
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
        tokio::spawn(work).await.unwrap_or(Err(sqlx::Error::WorkerCrashed))
    }
}

/// The deletion itself is already committed, so its caller goes on.
fn log_failure(result: Result<(), sqlx::Error>) {
    if let Err(error) = result {
        tracing::error!(%error, "failed to remove deleted content from the database file; see docs/operation/privacy.md");
    }
}
