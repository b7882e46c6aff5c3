//! `server backup`: a copy of the SQLite database, consistent while a server writes to it.

use std::fs::OpenOptions;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use super::{Failure, database, explain};
use crate::config::Config;

/// Writes the copy to `to`, readable by its owner only: it holds everything.
///
/// # Errors
/// When `to` exists, there is no database, or it is not a SQLite database.
pub async fn run(config: &Config, to: &Path) -> Result<(), Failure> {
    if let Some(from) = database::file(&config.database_url).filter(|from| !from.exists()) {
        return Err(t!(commands.no_database, path = from.display()).into());
    }
    if to.exists() {
        return Err(t!(commands.backup_exists, path = to.display()).into());
    }
    write(&config.database_url, to).await?;
    println!("{}", t!(commands.backup_saved, path = to.display()));
    Ok(())
}

/// Writes the copy to a file that isn't there yet, wholly or not at all, and sees it on the disk.
///
/// # Errors
/// The copy can't be written, or the database is not a SQLite database.
pub async fn write(url: &str, to: &Path) -> Result<(), Failure> {
    let path = to.to_str().ok_or(t!(commands.backup_name_not_utf8))?;
    let store = database::connect(url).await?;
    // Only a file that is made here is removed after a failure.
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(to);
    let file = file.map_err(|error| t!(commands.cannot_write, path = to.display(), error))?;
    let written = store.backup(path).await.map_err(explain);
    store.close().await.map_err(explain)?;
    if written.is_err() {
        database::remove(to)?;
    }
    written?;
    Ok(file.sync_all()?)
}
