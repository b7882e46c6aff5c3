//! Reads SQLite files of any release, without changing them.

use governance::Timestamp;
use sea_orm::sqlx::sqlite::SqliteConnectOptions;
use sea_orm::sqlx::{self, ConnectOptions, Connection, SqliteConnection};
use std::path::Path;

/// An immutable connection leaves no journal files behind.
async fn open(file: &Path) -> sqlx::Result<SqliteConnection> {
    SqliteConnectOptions::new().filename(file).read_only(true).immutable(true).connect().await
}

pub(crate) async fn find_newest_event(file: &Path) -> sqlx::Result<Option<Timestamp>> {
    let mut connection = open(file).await?;
    let at: Option<String> = sqlx::query_scalar("SELECT max(at) FROM events").fetch_one(&mut connection).await?;
    connection.close().await?;
    Ok(at.and_then(|at| at.parse().ok()))
}

/// Counts the events that only `file` has. Their numbers don't tell, because a restore reuses those.
pub(crate) async fn count_events_missing_in(file: &Path, backup: &Path) -> sqlx::Result<u64> {
    let mut connection = open(file).await?;
    sqlx::query("ATTACH ? AS backup").bind(backup.to_string_lossy().into_owned()).execute(&mut connection).await?;
    let query = sqlx::query_scalar("SELECT count(*) FROM main.events WHERE id NOT IN (SELECT id FROM backup.events)");
    let count: i64 = query.fetch_one(&mut connection).await?;
    connection.close().await?;
    Ok(count.unsigned_abs())
}
