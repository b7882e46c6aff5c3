//! Automatic backups of a SQLite database before migrations.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use crate::operation::run;
use crate::released::archive::{LAST_FORMAT, released_file};
use sea_orm::ConnectionTrait;
use tempfile::TempDir;

const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// Returns a working folder that contains a copy of the first release's database.
pub fn first_release_folder() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("data")).unwrap();
    fs::copy(released_file(1, "demo.db"), folder.path().join("data/countersign.db")).unwrap();
    folder
}

/// Returns the sorted names of the backups in the database's folder.
fn backup_names(folder: &Path) -> Vec<String> {
    let files = fs::read_dir(folder.join("data")).unwrap();
    let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    let mut backups: Vec<_> = names.filter(|name| name.ends_with(".bak")).collect();
    backups.sort();
    backups
}

/// Returns the name of the first backup that this release creates.
fn first_backup_name() -> String {
    format!("countersign.db.before-{RELEASE}.bak")
}

async fn connect(database: PathBuf) -> sea_orm::DatabaseConnection {
    sea_orm::Database::connect(format!("sqlite://{}", database.display())).await.unwrap()
}

async fn is_outdated(database: PathBuf) -> bool {
    migration::is_outdated(&format!("sqlite://{}", database.display())).await.unwrap()
}

#[tokio::test]
async fn migration_creates_a_restorable_backup_of_the_old_database() {
    let folder = first_release_folder();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    run(folder, &["migrate"]).await.unwrap();
    assert_eq!(backup_names(folder), [first_backup_name()]);
    let kept = folder.join("data").join(first_backup_name());
    assert_eq!(kept.metadata().unwrap().mode() & 0o777, 0o600);
    assert!(is_outdated(kept.clone()).await);
    assert!(!is_outdated(folder.join("data/countersign.db")).await);
    run(folder, &["restore", kept.to_str().unwrap(), "--force"]).await.unwrap();
    assert!(is_outdated(folder.join("data/countersign.db")).await);
}

#[tokio::test]
async fn concurrent_starts_create_one_backup() {
    let folder = first_release_folder();
    let start = || run(folder.path(), &["migrate"]);
    let (first, second, third) = tokio::join!(start(), start(), start());
    first.and(second).and(third).unwrap();
    assert_eq!(backup_names(folder.path()), [first_backup_name()]);
}

#[tokio::test]
async fn a_new_database_needs_no_backup() {
    let folder = tempfile::tempdir().unwrap();
    run(folder.path(), &["migrate"]).await.unwrap();
    assert_eq!(backup_names(folder.path()), [""; 0]);
}

#[tokio::test]
async fn backups_are_never_overwritten_or_duplicated() {
    let folder = first_release_folder();
    let folder = folder.path();
    let change = async |statement: &str| {
        let connection = connect(folder.join("data/countersign.db")).await;
        connection.execute_unprepared(statement).await.unwrap();
        connection.close().await.unwrap();
    };
    // A migration adds this column too, so it will fail.
    change("ALTER TABLE webhooks ADD COLUMN chat TEXT").await;
    for _ in 0..2 {
        let no = run(folder, &["migrate"]).await.unwrap_err().to_string();
        assert!(no.starts_with("Can't update the database"), "{no}");
        assert_eq!(backup_names(folder), [first_backup_name()]);
    }
    change("UPDATE logins SET name = 'Somebody else'").await;
    run(folder, &["migrate"]).await.unwrap_err();
    assert_eq!(backup_names(folder), [format!("countersign.db.before-{RELEASE}-2.bak"), first_backup_name()]);
}

#[tokio::test]
async fn failed_backup_blocks_migration_unless_backups_are_skipped() {
    let folder = first_release_folder();
    let folder = folder.path();
    // A folder at the temporary file's path makes the backup fail.
    fs::create_dir(folder.join("data/countersign.db.unfinished")).unwrap();
    let no = run(folder, &["migrate"]).await.unwrap_err().to_string();
    assert!(no.contains("can't be backed up first: Can't remove"), "{no}");
    assert!(no.contains("COUNTERSIGN_SKIP_MIGRATION_BACKUP=true"), "{no}");
    assert!(is_outdated(folder.join("data/countersign.db")).await);
    run(folder, &["migrate", "--skip-migration-backup"]).await.unwrap();
    assert!(!is_outdated(folder.join("data/countersign.db")).await);
    assert_eq!(backup_names(folder), [""; 0]);
}

/// Runs the real program, and returns what it prints.
fn output_of(folder: &Path, args: &[&str]) -> String {
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_server"));
    let output = command.current_dir(folder).env_clear().args(args).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[tokio::test]
async fn going_back_names_the_release_and_what_is_set_aside() {
    let folder = first_release_folder();
    let folder = folder.path();
    let database = folder.join("data/countersign.db");
    let upgraded = output_of(folder, &["admin", "record-restore"]);
    assert!(upgraded.contains(&format!("Migrated the database from release 0.1.0 to {RELEASE}")), "{upgraded}");
    assert!(!output_of(folder, &["migrate"]).contains("migrated"));
    // Only root can give a file away.
    let _ = std::os::unix::fs::chown(&database, Some(4321), Some(4321));
    let owner = database.metadata().unwrap().uid();

    let restored = output_of(folder, &["restore", "--force", &format!("data/{}", first_backup_name())]);
    for part in
        ["from release 0.1.0. Its newest event is from 2026-", "of the replaced database", "start release 0.1.0 now"]
    {
        assert!(restored.contains(part), "{restored}");
    }
    assert!(!restored.contains("migrated the database") && !restored.contains("\n0 events"), "{restored}");
    assert_eq!(database.metadata().unwrap().uid(), owner);
}

#[test]
fn each_released_database_is_named_after_its_release() {
    for format in 1..=LAST_FORMAT {
        let folder = tempfile::tempdir().unwrap();
        let backup = released_file(format, "demo.db");
        let restored = output_of(folder.path(), &["restore", &backup]);
        assert!(restored.contains(&format!("from release 0.{format}.0.")), "{restored}");
    }
}

#[tokio::test]
async fn compacting_gives_unused_space_back() {
    let folder = tempfile::tempdir().unwrap();
    run(folder.path(), &["migrate"]).await.unwrap();
    let database = folder.path().join("data/countersign.db");
    let connection = connect(database.clone()).await;
    connection.execute_unprepared("CREATE TABLE spare AS SELECT zeroblob(5000000); DROP TABLE spare").await.unwrap();
    connection.close().await.unwrap();
    let before = database.metadata().unwrap().len();
    run(folder.path(), &["admin", "compact"]).await.unwrap();
    assert!(database.metadata().unwrap().len() + 4_000_000 < before);
}

#[tokio::test]
async fn compacting_fails_if_the_file_cannot_be_rebuilt() {
    let folder = tempfile::tempdir().unwrap();
    run(folder.path(), &["migrate"]).await.unwrap();
    let connection = connect(folder.path().join("data/countersign.db")).await;
    // SQLite can open a table with an unknown collation, but can't copy it.
    let damage = "CREATE TABLE spare (a TEXT COLLATE nocase); PRAGMA writable_schema = ON; \
        UPDATE sqlite_master SET sql = replace(sql, 'nocase', 'unknown') WHERE name = 'spare'";
    connection.execute_unprepared(damage).await.unwrap();
    connection.close().await.unwrap();
    let failure = run(folder.path(), &["admin", "compact"]).await.unwrap_err().to_string();
    assert!(failure.contains("wasn't compacted"), "{failure}");
}
