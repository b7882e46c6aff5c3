//! The `copy` command, which moves all data to another database. The target is PostgreSQL if `TEST_DATABASE_URL` points
//! to one, and SQLite otherwise.

use std::path::Path;

use crate::operation::run;
use crate::site::database::Database;
use crate::upgrades::first_release_folder;
use clap::Parser;
use sea_orm::prelude::Uuid;
use sea_orm::{ConnectOptions, ConnectionTrait, DatabaseBackend, Statement};
use server::commands::{self, CommandError, database};
use server::config::Cli;
use service::store::database::copy::tables;

fn sqlite_url(folder: &Path, name: &str) -> String {
    format!("sqlite://{}", folder.join(name).display())
}

async fn copy(from: &str, to: &str) -> Result<(), CommandError> {
    commands::run(Cli::parse_from(["server", "--database-url", from, "--secrets-key=none", "copy", "--to", to])).await
}

/// Adds a custom action and a request for it, which the first release didn't support.
async fn define_action(url: &str) {
    let connection = sea_orm::Database::connect(url).await.unwrap();
    let definition = r#"{"action":"terraform.apply","name":"Terraform Apply","verb":"Apply plan to","description":"",
        "risk":"high","targets":["environment"],"type":"project","blockedByFreeze":true,"replacesOlder":false}"#;
    for statement in [
        format!(
            "INSERT INTO actions (organization_id, key, definition, payload_schema, archived_at) \
             SELECT id, 'terraform.apply', '{definition}', '{{}}', (SELECT max(opened_at) FROM requests) FROM organizations"
        ),
        format!(
            "UPDATE requests SET action = 'terraform.apply', action_definition = '{definition}' \
             WHERE number = (SELECT min(number) FROM requests WHERE touches = '[]')"
        ),
    ] {
        assert!(connection.execute_unprepared(&statement).await.unwrap().rows_affected() > 0, "{statement}");
    }
    connection.close().await.unwrap();
}

#[tokio::test]
async fn round_trip_through_another_database_preserves_every_row() {
    let (folder, there) = (first_release_folder(), Database::empty().await);
    let folder = folder.path();
    let (first, back) = (sqlite_url(folder, "data/countersign.db"), sqlite_url(folder, "back.db"));
    run(folder, &["migrate", "--secrets-key=none"]).await.unwrap();
    define_action(&first).await;
    copy(&first, &there.url).await.unwrap();
    copy(&there.url, &back).await.unwrap();

    let mut options = ConnectOptions::new(&first);
    // `ATTACH` applies to a single connection.
    options.max_connections(1);
    let both = sea_orm::Database::connect(options).await.unwrap();
    let attach = format!("ATTACH '{}' AS back", folder.join("back.db").display());
    both.execute_unprepared(&attach).await.unwrap();
    let count = async |sql: String| {
        let row = both.query_one_raw(Statement::from_string(DatabaseBackend::Sqlite, sql)).await.unwrap().unwrap();
        row.try_get_by_index::<i64>(0).unwrap()
    };
    let mut rows = 0;
    for (table, _) in tables() {
        let [before, after] = ["main", "back"].map(|database| format!("{database}.{table}"));
        let there = count(format!("SELECT count(*) FROM {before}")).await;
        assert_eq!(count(format!("SELECT count(*) FROM {after}")).await, there, "{table}");
        let changed = format!("SELECT count(*) FROM (SELECT * FROM {before} EXCEPT SELECT * FROM {after})");
        assert_eq!(count(changed).await, 0, "{table}");
        rows += there;
    }
    assert!(rows > 900, "{rows}");
}

#[tokio::test]
async fn member_change_still_invalidates_the_cache_in_the_copied_database() {
    let (folder, there) = (first_release_folder(), Database::empty().await);
    copy(&sqlite_url(folder.path(), "data/countersign.db"), &there.url).await.unwrap();
    let connection = sea_orm::Database::connect(&there.url).await.unwrap();
    let version = async || {
        let sql = "SELECT facts_version FROM organizations ORDER BY id LIMIT 1";
        let statement = Statement::from_string(connection.get_database_backend(), sql);
        let row = connection.query_one_raw(statement).await.unwrap().unwrap();
        row.try_get_by_index::<Uuid>(0).unwrap()
    };
    let before = version().await;
    connection.execute_unprepared("UPDATE members SET name = name").await.unwrap();
    assert_ne!(version().await, before);
    connection.close().await.unwrap();
}

#[tokio::test]
async fn copy_refuses_a_target_that_contains_data() {
    let (folder, there) = (first_release_folder(), Database::empty().await);
    let folder = folder.path();
    let first = sqlite_url(folder, "data/countersign.db");
    copy(&first, &there.url).await.unwrap();
    let no = copy(&first, &there.url).await.unwrap_err().to_string();
    assert_eq!(no, "Nothing was copied: the table logins already contains data");
    let no = copy(&first, &first).await.unwrap_err().to_string();
    assert_eq!(no, "The new database is the same as the current one. Choose another one.");

    let earlier = first_release_folder();
    let no = copy(&first, &sqlite_url(earlier.path(), "data/countersign.db")).await.unwrap_err().to_string();
    assert_eq!(no, "The new database contains data from an earlier release. Choose an empty one.");
}

#[tokio::test]
async fn tampered_audit_log_does_not_prevent_copying() {
    let (folder, there) = (first_release_folder(), Database::empty().await);
    let first = sqlite_url(folder.path(), "data/countersign.db");
    let connection = sea_orm::Database::connect(&first).await.unwrap();
    for statement in ["DROP TRIGGER events_no_update", "UPDATE events SET subject = 'nothing' WHERE sequence = 5"] {
        connection.execute_unprepared(statement).await.unwrap();
    }
    connection.close().await.unwrap();
    copy(&first, &there.url).await.unwrap();
}

#[tokio::test]
async fn copy_accepts_a_target_that_was_started_but_not_set_up() {
    let (folder, there) = (first_release_folder(), Database::empty().await);
    let start = ["server", "--database-url", &there.url, "--secrets-key=none", "admin", "setup-link"];
    commands::run(Cli::parse_from(start)).await.unwrap();
    copy(&sqlite_url(folder.path(), "data/countersign.db"), &there.url).await.unwrap();
}

#[tokio::test]
async fn copy_refuses_a_source_that_is_missing_or_in_use() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (first, second) = (sqlite_url(folder, "data/countersign.db"), sqlite_url(folder, "second.db"));
    let no = copy(&first, &second).await.unwrap_err().to_string();
    assert!(no.starts_with("No database found at"), "{no}");
    run(folder, &["migrate", "--secrets-key=none"]).await.unwrap();
    let _server = database::acquire_lock(&first, database::DatabaseLockMode::Shared).unwrap();
    let no = copy(&first, &second).await.unwrap_err().to_string();
    assert!(no.contains("Stop it first"), "{no}");
}
