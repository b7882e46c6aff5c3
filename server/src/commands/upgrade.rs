//! Brings the database up to date. A SQLite database with data is copied first: an earlier release can't open it
//! afterwards, so the copy is the way back.

use std::fmt::Display;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};

use super::database::{self, beside};
use super::{Failure, backup};
use crate::config::Config;

/// Migrates the database, which must be there.
///
/// # Errors
/// The database can't be reached, its copy can't be written, or a migration fails. Nothing is migrated then.
pub async fn run(config: &Config) -> Result<(), Failure> {
    let url = &config.database_url;
    let mut turn = None;
    if let Some(database) = database::file(url).filter(|_| !config.skip_migration_backup)
        && migration::is_outdated(url).await.map_err(not_migrated)?
    {
        turn = Some(back_up(url, &database).await.map_err(not_copied)?);
    }
    let migrated = migration::up(url).await.map_err(not_migrated);
    drop(turn);
    migrated
}

fn not_migrated(why: impl Display) -> Failure {
    t!(commands.cannot_update, why).into()
}

fn not_copied(why: impl Display) -> Failure {
    t!(commands.cannot_back_up_first, why).into()
}

/// Copies an outdated database to a file beside it. Processes that start together take turns, and the answer is this
/// one's: held until the database is migrated, so that the others find nothing to copy.
async fn back_up(url: &str, database: &Path) -> Result<File, Failure> {
    let turn = take_turn(database).await?;
    if migration::is_outdated(url).await? {
        let written = beside(database, ".unfinished");
        // An earlier copy that was left unfinished.
        database::remove(&written)?;
        backup::write(url, &written).await?;
        let backup = keep(&written, database)?;
        tracing::info!(file = %backup.display(), "backed up the database before updating it");
    }
    Ok(turn)
}

async fn take_turn(database: &Path) -> Result<File, Failure> {
    let path = beside(database, ".upgrade.lock");
    let lock = database::open_file(&path)?;
    let locked = tokio::task::spawn_blocking(move || lock.lock().map(|()| lock)).await?;
    locked.map_err(|error| t!(commands.cannot_lock, path = path.display(), error).into())
}

/// Names the copy after this release. An earlier copy stays, and is enough if it's the same: a server whose update fails
/// is often started again and again.
fn keep(written: &Path, database: &Path) -> Result<PathBuf, Failure> {
    let release = format!(".before-{}", env!("CARGO_PKG_VERSION"));
    let mut backup = beside(database, &format!("{release}.bak"));
    let mut number = 1;
    while backup.try_exists()? {
        if is_same(written, &backup)? {
            fs::remove_file(written)?;
            return Ok(backup);
        }
        number += 1;
        backup = beside(database, &format!("{release}-{number}.bak"));
    }
    fs::rename(written, &backup)?;
    Ok(backup)
}

fn is_same(one: &Path, other: &Path) -> io::Result<bool> {
    let (one, other) = (File::open(one)?, File::open(other)?);
    if one.metadata()?.len() != other.metadata()?.len() {
        return Ok(false);
    }
    for (one, other) in BufReader::new(one).bytes().zip(BufReader::new(other).bytes()) {
        if one? != other? {
            return Ok(false);
        }
    }
    Ok(true)
}
