//! Migrates the database. An outdated SQLite database is backed up first, because earlier releases can't open a
//! migrated database. A downgrade needs that backup.

use std::fmt::Display;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};

use super::database::{self, beside};
use super::{Failure, backup};
use crate::config::Config;

/// Migrates the database, which must exist. Nothing is migrated if the backup or a migration fails.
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

/// Backs up an outdated database next to its file, and returns the upgrade lock. Hold the lock until the migration is
/// done, so that processes that start at the same time don't make another backup.
async fn back_up(url: &str, database: &Path) -> Result<File, Failure> {
    let turn = take_turn(database).await?;
    if migration::is_outdated(url).await? {
        let written = beside(database, ".unfinished");
        // Remove the leftover of an interrupted backup.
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

/// Renames the backup after this release, without overwriting earlier backups. Reuses an identical earlier backup,
/// because a server whose upgrade fails is often restarted many times.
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
