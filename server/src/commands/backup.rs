//! `server backup`: copies the SQLite database consistently, even while a server writes to it.

use std::fs::OpenOptions;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use super::{CommandError, database, secret_keys, to_command_error};
use crate::config::Config;

/// Writes a backup to `to`, which must not exist. Only the file's owner can read it, because it contains all data.
pub async fn run(config: &Config, to: &Path) -> Result<(), CommandError> {
    if to.exists() {
        return Err(t!(commands.backup_exists, path = to.display()).into());
    }
    write_backup(&config.database_url, to).await?;
    println!("{}", t!(commands.backup_saved, path = to.display()));
    secret_keys::print_location(config);
    Ok(())
}

/// Writes a backup to a new file and syncs it to disk. Removes the partial file if the backup fails.
///
/// The file is marked, so that a server which starts on a copy of it records a restore.
pub async fn write_backup(url: &str, to: &Path) -> Result<(), CommandError> {
    let path = to.to_str().ok_or(t!(commands.backup_name_not_utf8))?;
    let store = database::connect(url).await?;
    // `create_new` ensures that the cleanup below never removes an existing file.
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(to);
    let file = file.map_err(|error| t!(commands.cannot_write, path = to.display(), error))?;
    let written = store.backup(path).await.map_err(to_command_error);
    store.close().await.map_err(to_command_error)?;
    if written.is_err() {
        database::remove(to)?;
    }
    written?;
    service::restores::mark_backup(&file)?;
    file.sync_all()?;
    Ok(database::sync_folder_of(to)?)
}
