//! `server restore`: replaces the SQLite database with a backup.
//!
//! The backup is copied, fully read and validated before the existing database is touched. It's then moved into place
//! with an atomic rename. The replaced database is kept, because only it has the events since the backup.

use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};

use migration::Migrator;
use sea_orm_migration::MigratorTrait;
use service::clock::{Clock, SystemClock};
use service::store::Store;

use super::database::{self, DatabaseLockMode, append_suffix};
use super::secret_keys::KeySource;
use super::{CommandError, to_command_error, upgrade};
use crate::config::Config;

/// The first bytes of every SQLite database file.
const SQLITE_MAGIC: &[u8] = b"SQLite format 3\0";

/// With fewer migrations, a backup is from a release before 0.4.0, which holds no approvals.
const FIRST_HOLDING_MIGRATION: usize = 54;

/// Restores the backup at `from`. An existing database is only replaced with `force`, and never while a server uses it.
pub async fn run(config: &Config, from: &Path, force: bool) -> Result<(), CommandError> {
    let Some(to) = database::sqlite_path(&config.database_url) else {
        return Err(t!(commands.restore_needs_sqlite).into());
    };
    let _lock = database::acquire_lock(&config.database_url, DatabaseLockMode::Exclusive)?;
    if to.exists() && !force {
        return Err(t!(commands.database_exists, path = to.display()).into());
    }
    // Leftover files with these suffixes are deleted, so the suffixes must be unlikely names for a real backup.
    let copy = append_suffix(&to, ".restore-read");
    let validated = append_suffix(&to, ".restore-checked");
    database::remove(&copy)?;
    database::remove(&validated)?;
    let validation = async {
        let applied = validate_backup(from, &copy, &validated).await?;
        let started = try_start(config, &copy).await;
        if let Some(why) = started.as_ref().err().filter(|_| to.exists()) {
            return Err(t!(commands.backup_would_not_start, why, path = to.display()).into());
        }
        Ok::<_, CommandError>((applied, started))
    };
    let validation = validation.await;
    database::remove(&copy)?;
    let (applied, started) = match validation {
        Ok(result) => result,
        Err(failure) => return database::remove(&validated).and(Err(failure)),
    };
    File::open(&validated)?.sync_all()?;
    let kept = if to.exists() { Some(keep_replaced(&to).await?) } else { None };
    let contents = service::restores::inspect_backup(&validated, kept.as_deref()).await;
    if let Ok(replaced) = to.metadata()
        && let Err(error) = chown(&validated, Some(replaced.uid()), Some(replaced.gid()))
    {
        tracing::warn!(%error, "the restored file doesn't have the owner of the replaced one");
    }
    database::remove_journal(&to)?;
    fs::rename(&validated, &to)?;
    database::sync_folder_of(&to)?;
    println!("{}", t!(commands.restored, backup = from.display(), database = database::describe(&config.database_url)));
    let release = upgrade::release_for(applied);
    match contents.newest_event {
        Some(at) => println!("{}", t!(commands.backup_contents, release, when = at.format("%Y-%m-%d %H:%M:%S UTC"))),
        None => println!("{}", t!(commands.backup_without_events, release)),
    }
    if let Some(kept) = kept {
        contents.set_aside.iter().for_each(|count| println!("{}", t!(commands.events_set_aside, count = *count)));
        println!("{}", t!(commands.replaced_is_kept, path = kept.display()));
    } else if force {
        println!("{}", t!(commands.nothing_replaced));
    }
    if database::uses_log(from) && !append_suffix(&fs::canonicalize(from)?, "-wal").exists() {
        println!("{}", t!(commands.no_log_beside_copy, path = from.display()));
    }
    println!("{}", t!(commands.restore_holds));
    if applied < Migrator::migrations().len() {
        println!("{}", t!(commands.start_earlier_release, release));
    }
    if applied < FIRST_HOLDING_MIGRATION {
        println!("{}", t!(commands.earlier_release_holds_nothing));
    }
    // On a new machine, the data must be in place before its secrets can be reset.
    started.map_err(|why| t!(commands.restored_but_cannot_start, why).into())
}

/// Migrates a copy of the backup, and reads its secrets with the current settings.
async fn try_start(config: &Config, copy: &Path) -> Result<(), CommandError> {
    let url = database::sqlite_url(copy);
    upgrade::migrate(&url).await?;
    KeySource::from_config(config)?.check(&url).await
}

/// Gives the database a second name, and returns it. A rename would leave a moment without any database.
async fn keep_replaced(database: &Path) -> Result<PathBuf, CommandError> {
    // Closing moves the write-ahead log of a killed server into the file. A damaged database keeps its log.
    if let Ok(store) = Store::connect(&database::sqlite_url(database)).await {
        store.close().await.map_err(to_command_error)?;
    }
    let kept = append_suffix(database, &SystemClock.now().format(".replaced-%Y%m%dT%H%M%S%.3fZ").to_string());
    for suffix in ["", "-wal"] {
        let (file, copy) = (append_suffix(database, suffix), append_suffix(&kept, suffix));
        if file.exists() && fs::hard_link(&file, &copy).is_err() {
            copy_file(&file, &copy)?.sync_all()?;
        }
    }
    database::sync_folder_of(&kept)?;
    Ok(kept)
}

/// The copy is private, and writable even if the original is read-only.
fn copy_file(from: &Path, to: &Path) -> Result<File, CommandError> {
    let mut original = File::open(from).map_err(|error| t!(commands.cannot_read, path = from.display(), error))?;
    let mut copy = database::open_private_file(to)?;
    io::copy(&mut original, &mut copy).map_err(|error| t!(commands.cannot_copy, path = from.display(), error))?;
    Ok(copy)
}

/// Copies `from` to `copy`, checks that it's a fully readable Countersign database, and saves it as `validated`.
/// Returns the number of its migrations.
async fn validate_backup(from: &Path, copy: &Path, validated: &Path) -> Result<usize, CommandError> {
    let invalid_backup = |why: &dyn std::fmt::Display| t!(commands.not_a_backup, path = from.display(), why);
    copy_file(from, copy)?;
    // In a snapshot of a running or killed server, the newest data is in the write-ahead log.
    let log = append_suffix(&fs::canonicalize(from)?, "-wal");
    if log.exists() && database::uses_log(copy) {
        copy_file(&log, &append_suffix(copy, "-wal"))?;
    }
    let mut header = Vec::new();
    File::open(copy)?.take(SQLITE_MAGIC.len() as u64).read_to_end(&mut header)?;
    if header != SQLITE_MAGIC {
        return Err(invalid_backup(&t!(commands.not_sqlite)).into());
    }
    let store =
        Store::connect(&database::sqlite_url(copy)).await.map_err(|error| invalid_backup(&to_command_error(error)))?;
    let tx = store.read().await.map_err(|error| invalid_backup(&to_command_error(error)))?;
    let pending = migration::pending_count(&*tx).await.map_err(|error| invalid_backup(&error))?;
    if pending == Migrator::migrations().len() {
        return Err(invalid_backup(&t!(commands.no_tables)).into());
    }
    drop(tx);
    service::restores::mark_file(&store, SystemClock.now())
        .await
        .map_err(|error| invalid_backup(&to_command_error(error)))?;
    let path = validated.to_str().ok_or(t!(commands.database_name_not_utf8))?;
    store.backup(path).await.map_err(|error| invalid_backup(&to_command_error(error)))?;
    store.close().await.map_err(to_command_error)?;
    Ok(Migrator::migrations().len() - pending)
}
