//! `server restore`: replaces the SQLite database with a backup.
//!
//! The backup is copied, fully read and validated before the existing database is touched. It's then moved into place
//! with an atomic rename.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

use migration::Migrator;
use sea_orm_migration::MigratorTrait;
use service::store::Store;

use super::database::{self, Hold, beside};
use super::{Failure, explain};
use crate::config::Config;

/// The first bytes of every SQLite database file.
const MAGIC: &[u8] = b"SQLite format 3\0";

/// Restores the backup at `from`. An existing database is only replaced with `force`, and never while a server uses it.
pub async fn run(config: &Config, from: &Path, force: bool) -> Result<(), Failure> {
    let Some(to) = database::file(&config.database_url) else {
        return Err(t!(commands.restore_needs_sqlite).into());
    };
    let _held = database::hold(&config.database_url, Hold::Alone)?;
    if to.exists() && !force {
        return Err(t!(commands.database_exists, path = to.display()).into());
    }
    // Files with these names are removed as leftovers of an interrupted restore, so no real backup should have such a
    // name.
    let copy = beside(&to, ".restore-read");
    let fresh = beside(&to, ".restore-checked");
    database::remove(&copy)?;
    database::remove(&fresh)?;
    let checked = check(from, &copy, &fresh).await;
    database::remove(&copy)?;
    if let Err(failure) = checked {
        database::remove(&fresh)?;
        return Err(failure);
    }
    File::open(&fresh)?.sync_all()?;
    database::remove_journal(&to)?;
    fs::rename(&fresh, &to)?;
    println!("{}", t!(commands.restored, backup = from.display(), database = to.display()));
    Ok(())
}

/// Copies `from` to `copy`, checks that it's a fully readable Countersign database, and writes the result to
/// `validated`.
async fn check(from: &Path, copy: &Path, fresh: &Path) -> Result<(), Failure> {
    let no = |why: &dyn std::fmt::Display| t!(commands.not_a_backup, path = from.display(), why);
    let mut backup = File::open(from).map_err(|error| t!(commands.cannot_read, path = from.display(), error))?;
    // Work on a copy, which is writable even if the backup is read-only.
    io::copy(&mut backup, &mut database::open_file(copy)?)
        .map_err(|error| t!(commands.cannot_copy, path = from.display(), error))?;
    let mut start = Vec::new();
    File::open(copy)?.take(MAGIC.len() as u64).read_to_end(&mut start)?;
    if start != MAGIC {
        return Err(no(&t!(commands.not_sqlite)).into());
    }
    let store = Store::connect(&database::address(copy)).await.map_err(|error| no(&explain(error)))?;
    let tx = store.read().await.map_err(|error| no(&explain(error)))?;
    let pending = migration::pending(&*tx).await.map_err(|error| no(&error))?;
    if pending == Migrator::migrations().len() {
        return Err(no(&t!(commands.no_tables)).into());
    }
    drop(tx);
    let path = fresh.to_str().ok_or(t!(commands.database_name_not_utf8))?;
    store.backup(path).await.map_err(|error| no(&explain(error)))?;
    store.close().await.map_err(explain)
}
