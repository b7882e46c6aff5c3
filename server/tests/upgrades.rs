//! Automatic backups of a SQLite database before migrations.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use crate::operation::run;
use sea_orm::ConnectionTrait;
use tempfile::TempDir;

const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// Returns a working folder that contains a copy of the first release's database.
pub fn first_release_folder() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("data")).unwrap();
    let database = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/1/demo.db");
    fs::copy(database, folder.path().join("data/countersign.db")).unwrap();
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
