//! A restore survives an operator's slips.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::operation::run;
use crate::process::ServerProcess;
use crate::site::database::Database;
use clap::Parser;
use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};
use server::commands::{self, database};
use server::config::Cli;
use tokio::net::TcpListener;
use tokio::time::timeout;

async fn create_organization(folder: &Path, name: &str) {
    run(folder, &["admin", "organization", name, "--owner", "di@example.com"]).await.unwrap();
}

fn database_in(folder: &Path) -> PathBuf {
    folder.join("data/countersign.db")
}

pub async fn count_rows(file: &Path, table: &str) -> i64 {
    let connection = sea_orm::Database::connect(database::sqlite_url(file)).await.unwrap();
    let query = Statement::from_string(DatabaseBackend::Sqlite, format!("SELECT count(*) FROM {table}"));
    let count = connection.query_one_raw(query).await.unwrap().unwrap().try_get_by_index(0).unwrap();
    connection.close().await.unwrap();
    count
}

#[tokio::test]
async fn commands_that_need_data_create_no_database() {
    let folder = tempfile::tempdir().unwrap();
    for command in [&["admin", "record-restore"][..], &["admin", "unbind"], &["admin", "login-link", "di@example.com"]]
    {
        let error = run(folder.path(), command).await.unwrap_err().to_string();
        assert!(error.starts_with("No database found at") && error.contains("DATABASE_URL"), "{error}");
    }
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);

    let empty = Database::empty().await;
    if empty.url.starts_with("postgres") {
        let command =
            Cli::parse_from(["server", "--database-url", &empty.url, "--secrets-key=none", "admin", "record-restore"]);
        assert!(commands::run(command).await.unwrap_err().to_string().starts_with("No database found at"));
    }
}

#[tokio::test]
async fn restore_reads_the_write_ahead_log_of_a_snapshot() {
    let (live, restored) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    create_organization(live.path(), "First").await;
    // While another connection is open, the data stays in the log.
    let open = database::connect(&database::sqlite_url(&database_in(live.path()))).await.unwrap();
    create_organization(live.path(), "Second").await;
    let snapshot = restored.path().join("snapshot.db");
    for suffix in ["", "-wal"] {
        let [from, to] =
            [database_in(live.path()), snapshot.clone()].map(|file| database::append_suffix(&file, suffix));
        assert!(fs::copy(from, to).unwrap() > 0);
    }
    open.close().await.unwrap();
    let key = live.path().join("data/secrets.key");
    run(restored.path(), &["restore", snapshot.to_str().unwrap(), "--secrets-key-file", key.to_str().unwrap()])
        .await
        .unwrap();
    assert_eq!(count_rows(&database_in(restored.path()), "organizations").await, 2);
}

#[tokio::test]
async fn restore_keeps_the_replaced_database() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, backup) = (folder.path(), folder.path().join("backup.db"));
    create_organization(folder, "First").await;
    run(folder, &["backup", backup.to_str().unwrap()]).await.unwrap();
    create_organization(folder, "Second").await;
    run(folder, &["restore", "--force", backup.to_str().unwrap()]).await.unwrap();
    let mut files = fs::read_dir(folder.join("data")).unwrap().map(|file| file.unwrap().path());
    let kept = files.find(|file| file.to_str().unwrap().contains(".replaced-")).unwrap();
    assert_eq!(count_rows(&kept, "organizations").await, 2);
    assert_eq!(count_rows(&database_in(folder), "organizations").await, 1);
}

#[tokio::test]
async fn backup_that_would_not_start_replaces_nothing() {
    let (other, own) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (key, backup) = (other.path().join("secrets.key"), other.path().join("backup.db"));
    fs::write(&key, "a".repeat(64)).unwrap();
    run(other.path(), &["migrate", "--secrets-key-file", key.to_str().unwrap()]).await.unwrap();
    run(other.path(), &["backup", backup.to_str().unwrap()]).await.unwrap();
    create_organization(own.path(), "Acme").await;
    let error = run(own.path(), &["restore", "--force", backup.to_str().unwrap()]).await.unwrap_err().to_string();
    assert!(error.starts_with("Nothing was restored") && error.contains("Add the earlier key"), "{error}");
    assert_eq!(count_rows(&database_in(own.path()), "organizations").await, 1);
}

#[tokio::test]
async fn backup_that_is_copied_into_place_counts_as_a_restore() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, backup) = (folder.path(), folder.path().join("backup.db"));
    create_organization(folder, "Acme").await;
    run(folder, &["backup", backup.to_str().unwrap()]).await.unwrap();
    run(folder, &["migrate"]).await.unwrap();
    assert_eq!(count_rows(&database_in(folder), "restores").await, 0);
    fs::copy(&backup, database_in(folder)).unwrap();
    run(folder, &["migrate"]).await.unwrap();
    assert_eq!(count_rows(&database_in(folder), "restores").await, 1);
}

#[tokio::test]
async fn backup_beside_the_log_of_a_killed_server_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, backup) = (folder.path(), folder.path().join("backup.db"));
    create_organization(folder, "First").await;
    run(folder, &["backup", backup.to_str().unwrap()]).await.unwrap();
    let log = database::append_suffix(&database_in(folder), "-wal");
    let open = database::connect(&database::sqlite_url(&database_in(folder))).await.unwrap();
    create_organization(folder, "Second").await;
    let left_behind = fs::read(&log).unwrap();
    open.close().await.unwrap();
    fs::write(&log, left_behind).unwrap();
    fs::copy(&backup, database_in(folder)).unwrap();
    let error = run(folder, &["migrate"]).await.unwrap_err().to_string();
    assert!(error.contains("countersign.db-wal belongs to the database"), "{error}");
    run(folder, &["restore", "--force", backup.to_str().unwrap()]).await.unwrap();
    run(folder, &["migrate"]).await.unwrap();
    assert_eq!(count_rows(&database_in(folder), "organizations").await, 1);
}

#[tokio::test]
async fn drill_leaves_its_messages_unsent() {
    let folder = tempfile::tempdir().unwrap();
    let url = database::sqlite_url(&database_in(folder.path()));
    let settings = [("DATABASE_URL", url.as_str()), ("COUNTERSIGN_WEBHOOK_NETWORKS", "127.0.0.1")];
    let receiver = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let drill = ServerProcess::start(&[&settings[..], &[("COUNTERSIGN_DRILL", "true")]].concat()).await;
    drill.send_test_event(&format!("http://{}/", receiver.local_addr().unwrap())).await;
    assert!(timeout(Duration::from_secs(2), receiver.accept()).await.is_err());
    drop(drill);
    let _served = ServerProcess::start(&settings).await;
    timeout(Duration::from_mins(1), receiver.accept()).await.unwrap().unwrap();
}
