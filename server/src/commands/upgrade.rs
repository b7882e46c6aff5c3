//! Migrates the database. An outdated SQLite database is backed up first, because earlier releases can't open a
//! migrated database. A downgrade needs that backup.

use std::fmt::Display;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};

use migration::{Migrator, MigratorTrait};

use super::database::{self, append_suffix};
use super::{CommandError, backup};
use crate::config::Config;

/// The earlier releases, by the number of their migrations.
const RELEASES: [(usize, &str); 8] = [
    (23, "0.1.0"),
    (43, "0.2.0"),
    (53, "0.3.0"),
    (60, "0.4.0"),
    (68, "0.5.0"),
    (74, "0.6.0"),
    (81, "0.7.0"),
    (87, "0.8.0"),
];

/// Returns the oldest release that can open a database with this many migrations.
pub(super) fn release_for(applied: usize) -> &'static str {
    RELEASES.iter().find(|(count, _)| applied <= *count).map_or(env!("CARGO_PKG_VERSION"), |(_, release)| release)
}

/// Returns the release of a database that has data and lacks migrations.
pub(super) async fn find_earlier_release(url: &str) -> Result<Option<&'static str>, CommandError> {
    let applied = migration::applied_count(url).await.map_err(migration_error)?;
    Ok((1..Migrator::migrations().len()).contains(&applied).then(|| release_for(applied)))
}

/// Migrates the database, which must exist. Nothing is migrated if the backup or a migration fails.
pub async fn run(config: &Config) -> Result<(), CommandError> {
    let url = &config.database_url;
    let earlier = find_earlier_release(url).await?;
    let mut upgrade_lock = None;
    if let Some(database) = database::sqlite_path(url).filter(|_| earlier.is_some() && !config.skip_migration_backup) {
        upgrade_lock = Some(back_up(url, &database).await.map_err(backup_error)?);
    }
    migrate(url).await?;
    drop(upgrade_lock);
    if let Some(from) = earlier {
        tracing::warn!(
            from,
            to = env!("CARGO_PKG_VERSION"),
            "migrated the database, so the earlier release can't open it"
        );
    }
    Ok(())
}

pub(super) async fn migrate(url: &str) -> Result<(), CommandError> {
    migration::up(url).await.map_err(migration_error)
}

fn migration_error(why: impl Display) -> CommandError {
    t!(commands.cannot_update, why).into()
}

fn backup_error(why: impl Display) -> CommandError {
    t!(commands.cannot_back_up_first, why).into()
}

/// Backs up an outdated database next to its file, and returns the upgrade lock. Hold the lock until the migration is
/// done, so that processes that start at the same time don't make another backup.
async fn back_up(url: &str, database: &Path) -> Result<File, CommandError> {
    let upgrade_lock = acquire_upgrade_lock(database).await?;
    if migration::is_outdated(url).await? {
        let temp_path = append_suffix(database, ".unfinished");
        // Remove the leftover of an interrupted backup.
        database::remove(&temp_path)?;
        backup::write_backup(url, &temp_path).await?;
        let backup = finalize_backup(&temp_path, database)?;
        tracing::info!(file = %backup.display(), "backed up the database before updating it");
    }
    Ok(upgrade_lock)
}

async fn acquire_upgrade_lock(database: &Path) -> Result<File, CommandError> {
    let path = append_suffix(database, ".upgrade.lock");
    let lock = database::open_private_file(&path)?;
    let locked = tokio::task::spawn_blocking(move || lock.lock().map(|()| lock)).await?;
    locked.map_err(|error| t!(commands.cannot_lock, path = path.display(), error).into())
}

/// Renames the backup after this release, without overwriting earlier backups. Reuses an identical earlier backup,
/// because a server whose upgrade fails is often restarted many times.
fn finalize_backup(temp_path: &Path, database: &Path) -> Result<PathBuf, CommandError> {
    let release = format!(".before-{}", env!("CARGO_PKG_VERSION"));
    let mut backup = append_suffix(database, &format!("{release}.bak"));
    let mut number = 1;
    while backup.try_exists()? {
        if has_same_contents(temp_path, &backup)? {
            fs::remove_file(temp_path)?;
            return Ok(backup);
        }
        number += 1;
        backup = append_suffix(database, &format!("{release}-{number}.bak"));
    }
    fs::rename(temp_path, &backup)?;
    database::sync_folder_of(&backup)?;
    Ok(backup)
}

fn has_same_contents(left: &Path, right: &Path) -> io::Result<bool> {
    let (left, right) = (File::open(left)?, File::open(right)?);
    if left.metadata()?.len() != right.metadata()?.len() {
        return Ok(false);
    }
    for (left, right) in BufReader::new(left).bytes().zip(BufReader::new(right).bytes()) {
        if left? != right? {
            return Ok(false);
        }
    }
    Ok(true)
}
