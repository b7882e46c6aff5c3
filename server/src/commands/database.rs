//! Locates, opens and locks the database for a subcommand.

use std::fs::{DirBuilder, File, OpenOptions, TryLockError};
use std::num::NonZeroU32;
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use governance::audit::SigningKey;
use sea_orm_migration::sea_orm::sqlx::sqlite::SqliteConnectOptions;
use service::audit::SigningKeyUnavailable;
use service::clock::SystemClock;
use service::store::Store;
use service::{System, audit, restores, secrets};

use super::secret_keys::KeySource;
use super::{CommandError, to_command_error, upgrade};
use crate::config::Config;

/// Returns the file of a SQLite database, or `None` for PostgreSQL and in-memory databases.
pub fn sqlite_path(url: &str) -> Option<PathBuf> {
    let path = url.strip_prefix("sqlite:")?;
    let path = path.strip_prefix("//").unwrap_or(path).split('?').next().unwrap_or_default();
    if path.is_empty() || path == ":memory:" {
        return None;
    }
    // Parse the URL like the driver does, which decodes %20 as a space. An invalid URL fails later, on connecting.
    let options: SqliteConnectOptions = url.parse().ok()?;
    Some(options.get_filename().to_owned())
}

pub fn sqlite_url(file: &Path) -> String {
    format!("sqlite://{}", file.display().to_string().replace('%', "%25").replace('?', "%3F"))
}

/// Migrates the database and connects to it. Creates a missing SQLite file and its folder.
///
/// The first call generates the key that signs the audit log, unless the settings name a key file. An unavailable key
/// is logged as an error, but doesn't stop the command.
pub async fn open(config: &Config) -> Result<System, CommandError> {
    let keys = KeySource::from_config(config)?;
    ensure_file_exists(&config.database_url)?;
    // After the migration, a wrong key would leave no release that can start.
    if keys.is_missing() || upgrade::find_earlier_release(&config.database_url).await?.is_some() {
        keys.check(&config.database_url).await?;
    }
    let system = open_unchecked(config).await?;
    apply_secret_keys(&keys, &system).await?;
    if let Err(SigningKeyUnavailable(why)) = audit::try_signing_key(&system).await.map_err(to_command_error)? {
        tracing::error!(why, "the audit log isn't signed until its key is back");
    }
    if let Err(error) = audit::record_baselines(&system).await {
        error.log("failed to record the people and policies in the audit log. A worker retries");
    }
    if restores::record_if_restored(&system).await.map_err(to_command_error)? {
        tracing::warn!(
            "the database was restored from a backup. Earlier approvals are held until an admin confirms them"
        );
    }
    Ok(system)
}

/// Fails if the settings lack a key that the stored secrets need.
async fn apply_secret_keys(keys: &KeySource<'_>, system: &System) -> Result<(), CommandError> {
    match secrets::apply_keys(system).await {
        Ok(0) => {}
        Ok(count) => tracing::info!(
            count,
            encrypted = system.store.encrypts_secrets(),
            "rewrote the stored secrets for the current key"
        ),
        Err(error) => return Err(keys.explain(error)),
    }
    Ok(())
}

/// Like [`open`], but reads and writes nothing after the migrations. The database must exist.
pub(super) async fn open_unchecked(config: &Config) -> Result<System, CommandError> {
    let keys = KeySource::from_config(config)?;
    keys.create_if_missing()?;
    let keys = keys.read()?;
    let audit_key = config.audit_key_file.as_deref().map(read_audit_key);
    upgrade::run(config).await?;
    let store = Store::connect_with_limit(&config.database_url, config.database_connections).await;
    let store = store.map_err(cannot_open)?.with_secret_keys(keys);
    let system = System::new(store, Arc::new(SystemClock), &config.public_url());
    let mut system = system.with_egress(config.webhook_networks.clone()).with_memory(config.memory_mib);
    if let Some(per_minute) = NonZeroU32::new(config.token_requests_per_minute) {
        system = system.with_token_rate(per_minute);
    }
    if config.single_sign_on.disable_passwords {
        system = system.without_passwords();
    }
    Ok(match audit_key {
        None => system,
        Some(Ok(key)) => system.with_audit_key(key),
        // Leave out the path, because auditors see this message.
        Some(Err(why)) => system.without_audit_key(&t!(commands.key_file_unusable, why)),
    })
}

/// Opens the database, runs `work`, and closes the database. Closing makes SQLite move all data into the main file, so
/// that people can copy it.
pub async fn with_system(
    config: &Config,
    work: impl AsyncFnOnce(&System) -> Result<(), CommandError>,
) -> Result<(), CommandError> {
    let system = open(config).await?;
    let result = work(&system).await;
    system.store.close().await.map_err(to_command_error)?;
    result
}

/// Fails if there is no data yet. In a shell without the server's settings, a command would otherwise create an empty
/// database, and report success.
pub(super) async fn require_data(url: &str) -> Result<(), CommandError> {
    let is_missing = match sqlite_path(url) {
        Some(path) => !path.exists(),
        None => migration::is_empty(url).await.map_err(|error| t!(commands.cannot_open_database, error))?,
    };
    if is_missing { Err(t!(commands.no_database, database = describe(url)).into()) } else { Ok(()) }
}

/// Fails if a backup was copied over a killed server's database. SQLite would apply the old log to it, and corrupt it.
pub(super) fn refuse_foreign_log(url: &str) -> Result<(), CommandError> {
    let Some(path) = sqlite_path(url).filter(|path| path.exists() && !uses_log(path)) else { return Ok(()) };
    let log = append_suffix(&path, "-wal");
    if log.metadata().is_ok_and(|log| log.len() > 0) {
        return Err(t!(commands.foreign_log, path = path.display(), log = log.display()).into());
    }
    Ok(())
}

/// Whether a SQLite file can have a write-ahead log. A served database can, and a backup can't.
pub(super) fn uses_log(file: &Path) -> bool {
    /// The place of the write version in SQLite's file format, and its value with a log.
    const VERSION: (u64, u8) = (18, 2);
    let mut found = [0];
    File::open(file).and_then(|file| file.read_exact_at(&mut found, VERSION.0)).is_ok() && found == [VERSION.1]
}

/// Names a database, without its password.
pub(super) fn describe(url: &str) -> String {
    match sqlite_path(url) {
        Some(path) => std::path::absolute(&path).unwrap_or(path).display().to_string(),
        None => migration::describe_postgres(url),
    }
}

/// Only logs an error, because approvals go on while the key is lost.
fn read_audit_key(file: &Path) -> Result<SigningKey, String> {
    let text = std::fs::read_to_string(file).map_err(|error| error.to_string());
    let key = text.and_then(|text| audit::read_key(&text.into()).map_err(|_| t!(commands.key_digits).to_owned()));
    key.inspect_err(|why| tracing::error!(file = %file.display(), why, "can't use the file with the audit key"))
}

/// Connects to an existing database, without migrating it.
pub async fn connect(url: &str) -> Result<Store, CommandError> {
    Store::connect(url).await.map_err(cannot_open)
}

fn cannot_open(error: service::Error) -> CommandError {
    t!(commands.cannot_open_database, error = to_command_error(error)).into()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DatabaseLockMode {
    /// Used by servers, which can run side by side.
    Shared,
    /// Used by commands that replace or copy the database.
    Exclusive,
}

/// Locks a SQLite database until the returned file is dropped. Fails immediately if another process holds a conflicting
/// lock. Returns `None` for PostgreSQL, which needs no lock.
pub fn acquire_lock(url: &str, mode: DatabaseLockMode) -> Result<Option<File>, CommandError> {
    let Some(database) = sqlite_path(url) else { return Ok(None) };
    ensure_folder_exists(url)?;
    let path = append_suffix(&database, ".lock");
    let lock = open_private_file(&path)?;
    let result = match mode {
        DatabaseLockMode::Shared => lock.try_lock_shared(),
        DatabaseLockMode::Exclusive => lock.try_lock(),
    };
    match result {
        Ok(()) => Ok(Some(lock)),
        Err(TryLockError::WouldBlock) => Err(match mode {
            DatabaseLockMode::Shared => t!(commands.being_restored, path = database.display()),
            DatabaseLockMode::Exclusive => t!(commands.in_use, path = database.display()),
        }
        .into()),
        Err(TryLockError::Error(error)) => Err(t!(commands.cannot_lock, path = path.display(), error).into()),
    }
}

/// Opens a file without truncating it, or creates it. Only the owner can read a new file, because it will contain all
/// data. SQLite gives its journal files the same permissions.
pub fn open_private_file(path: &Path) -> Result<File, CommandError> {
    let file = OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).open(path);
    file.map_err(|error| t!(commands.cannot_open, path = path.display(), error).into())
}

/// Creates a missing SQLite file and its folder. An empty file is a valid empty database.
pub fn ensure_file_exists(url: &str) -> Result<(), CommandError> {
    ensure_folder_exists(url)?;
    let Some(path) = sqlite_path(url) else { return Ok(()) };
    open_private_file(&path).map(drop)
}

fn ensure_folder_exists(url: &str) -> Result<(), CommandError> {
    let Some(folder) = sqlite_path(url).and_then(|path| path.parent().map(Path::to_owned)) else { return Ok(()) };
    let created = DirBuilder::new().recursive(true).mode(0o700).create(&folder);
    created.map_err(|error| t!(commands.cannot_create, path = folder.display(), error).into())
}

pub fn append_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut path = path.as_os_str().to_owned();
    path.push(suffix);
    path.into()
}

/// Makes the file's creation or new name survive a power cut.
pub(super) fn sync_folder_of(file: &Path) -> std::io::Result<()> {
    let file = std::path::absolute(file)?;
    File::open(file.parent().unwrap_or(&file))?.sync_all()
}

/// Removes a SQLite database and its journal files.
pub fn remove(database: &Path) -> Result<(), CommandError> {
    remove_journal(database)?;
    remove_if_exists(database)
}

/// Removes the `-wal` and `-shm` files, which would corrupt another database at the same path.
pub fn remove_journal(database: &Path) -> Result<(), CommandError> {
    remove_if_exists(&append_suffix(database, "-wal"))?;
    remove_if_exists(&append_suffix(database, "-shm"))
}

fn remove_if_exists(path: &Path) -> Result<(), CommandError> {
    match std::fs::remove_file(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(t!(commands.cannot_remove, path = path.display(), error).into())
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::MetadataExt;

    #[test]
    fn sqlite_url_resolves_to_its_file_path() {
        assert_eq!(sqlite_path("sqlite://data/countersign.db"), Some("data/countersign.db".into()));
        assert_eq!(sqlite_path("sqlite:///var/lib/c.db?mode=rwc"), Some("/var/lib/c.db".into()));
        assert_eq!(sqlite_path("sqlite://my%20data/c.db"), Some("my data/c.db".into()));
        assert_eq!(sqlite_path("sqlite::memory:"), None);
        assert_eq!(sqlite_path("postgres://localhost/c"), None);
        for path in ["data/c.db", "/var/100%20 sure?/c.db"] {
            assert_eq!(sqlite_path(&sqlite_url(path.as_ref())), Some(path.into()));
        }
    }

    #[test]
    fn only_owner_can_access_new_database_and_folder() {
        let folder = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}/data/c.db", folder.path().display());
        ensure_file_exists(&url).unwrap();
        let mode = |path: &str| folder.path().join(path).metadata().unwrap().mode() & 0o777;
        assert_eq!((mode("data"), mode("data/c.db")), (0o700, 0o600));
    }

    #[test]
    fn shared_and_exclusive_locks_conflict() {
        let folder = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}/c.db", folder.path().display());
        let first = acquire_lock(&url, DatabaseLockMode::Shared).unwrap();
        let second = acquire_lock(&url, DatabaseLockMode::Shared).unwrap();
        assert!(acquire_lock(&url, DatabaseLockMode::Exclusive).unwrap_err().to_string().contains("Stop it first"));
        drop((first, second));
        let _exclusive = acquire_lock(&url, DatabaseLockMode::Exclusive).unwrap();
        assert!(acquire_lock(&url, DatabaseLockMode::Shared).is_err());
    }
}
