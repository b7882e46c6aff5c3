//! Migrations, and the guarantees that the database schema enforces by itself.

use crate::support::database::Database;
use crate::support::world_with_cast;
use migration::{Migrator, MigratorTrait};
use sea_orm::{
    ConnectionTrait, DatabaseBackend, SqliteTransactionMode, Statement, TransactionOptions, TransactionTrait,
};
use service::store::Store;
use service::store::database::copy;
use service::store::database::demo::is_demo;
use std::collections::BTreeSet;
use std::time::Duration;

#[tokio::test]
async fn events_cannot_be_updated_or_deleted() {
    let (world, _) = world_with_cast().await;
    for statement in ["UPDATE events SET subject = 'nothing happened'", "DELETE FROM events", "TRUNCATE events"] {
        let tx = world.system.store.write().await.unwrap();
        let result = tx.execute_unprepared(statement).await;
        assert!(result.is_err(), "{statement}");
    }
}

#[tokio::test]
async fn database_is_a_demo_if_it_has_demo_members_or_no_organization() {
    let empty = Database::empty().await;
    if !empty.url.starts_with("sqlite") {
        return;
    }
    let taken = async |url: &str, domain: &str| {
        let store = Store::connect(url).await.unwrap();
        let tx = store.read().await.unwrap();
        is_demo(&tx, domain).await
    };
    assert!(taken(&empty.url, "example.com").await, "it has no tables");
    assert!(taken(&Database::create().await.url, "example.com").await, "it has no organization");
    let (world, _) = world_with_cast().await;
    assert!(taken(&world.database.url, "example.com").await);
    assert!(!taken(&world.database.url, "northwind.example").await);
    let other = sea_orm::Database::connect(&empty.url).await.unwrap();
    other.execute_unprepared("CREATE TABLE photos (name TEXT)").await.unwrap();
    assert!(!taken(&empty.url, "example.com").await, "it belongs to another program");
}

#[tokio::test]
async fn processes_that_start_together_migrate_once() {
    let database = Database::empty().await;
    migrate_concurrently(&database.url).await;
}

#[tokio::test]
async fn processes_migrate_once_under_repeatable_read_isolation() {
    let database = Database::empty().await;
    let (_, name) = database.url.rsplit_once('/').unwrap();
    if !database.url.starts_with("postgres") {
        return;
    }
    let connection = sea_orm::Database::connect(&database.url).await.unwrap();
    let default = format!("ALTER DATABASE {name} SET default_transaction_isolation = 'repeatable read'");
    connection.execute_unprepared(&default).await.unwrap();
    connection.close().await.unwrap();
    migrate_concurrently(&database.url).await;
}

#[tokio::test]
async fn migration_succeeds_while_a_read_transaction_is_open() {
    let database = Database::create().await;
    let store = Store::connect(&database.url).await.unwrap();
    let earlier = sea_orm::Database::connect(&database.url).await.unwrap();
    Migrator::down(&earlier, Some(2)).await.unwrap();
    let reader = store.read().await.unwrap();
    assert_eq!(migration::pending_count(&*reader).await.unwrap(), 2);
    migrate_concurrently(&database.url).await;
    drop(reader);
}

#[tokio::test]
async fn failed_migration_is_rolled_back_completely() {
    let database = Database::empty().await;
    let url = database.url.as_str();
    let connection = sea_orm::Database::connect(url).await.unwrap();
    // Make a late migration fail by creating its table first.
    connection.execute_unprepared("CREATE TABLE request_reminders (id INTEGER)").await.unwrap();
    migration::up(url).await.unwrap_err();
    for table in ["organizations", "seaql_migrations"] {
        assert!(connection.execute_unprepared(&format!("SELECT 1 FROM {table}")).await.is_err(), "{table}");
    }
    connection.execute_unprepared("DROP TABLE request_reminders").await.unwrap();
    migration::up(url).await.unwrap();
}

#[tokio::test]
async fn opening_a_new_sqlite_file_waits_for_another_writer() {
    let folder = tempfile::TempDir::new().unwrap();
    let url = format!("sqlite://{}?mode=rwc", folder.path().join("new.db").display());
    let other = sea_orm::Database::connect(&url).await.unwrap();
    let options = TransactionOptions {
        sqlite_transaction_mode: Some(SqliteTransactionMode::Immediate),
        ..TransactionOptions::default()
    };
    let writes = other.begin_with_options(options).await.unwrap();
    let writer = async {
        tokio::time::sleep(Duration::from_millis(200)).await;
        writes.rollback().await.unwrap();
    };
    let (opened, ()) = tokio::join!(Store::connect(&url), writer);
    opened.unwrap();
}

#[tokio::test]
async fn every_column_is_copied_to_another_database() {
    let database = Database::create().await;
    let store = Store::connect(&database.url).await.unwrap();
    let tx = store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let sql = if backend == DatabaseBackend::Sqlite {
        "SELECT t.name, c.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table'"
    } else {
        "SELECT table_name::text, column_name::text FROM information_schema.columns WHERE table_schema = 'public'"
    };
    let rows = tx.query_all_raw(Statement::from_string(backend, sql)).await.unwrap();
    let text = |row: &sea_orm::QueryResult, at: usize| row.try_get_by_index::<String>(at).unwrap();
    let there = rows.iter().map(|row| (text(row, 0), text(row, 1)));
    // The target database keeps its own list of migrations.
    let there: BTreeSet<_> = there.filter(|(table, _)| table != "seaql_migrations").collect();
    let mut copied = BTreeSet::new();
    for (table, columns) in copy::tables() {
        copied.extend(columns.into_iter().map(|column| (table.to_owned(), column.to_owned())));
    }
    assert_eq!(copied, there);
}

#[tokio::test]
async fn foreign_keys_to_events_are_indexed() {
    let database = Database::create().await;
    if !database.url.starts_with("sqlite") {
        return;
    }
    let store = Store::connect(&database.url).await.unwrap();
    let sql = "SELECT t.name FROM sqlite_master t, pragma_foreign_key_list(t.name) r \
        WHERE t.type = 'table' AND r.\"table\" = 'events' AND NOT EXISTS (\
            SELECT 1 FROM pragma_index_list(t.name) i, pragma_index_info(i.name) c \
            WHERE c.seqno = 0 AND c.name = r.\"from\")";
    let tx = store.read().await.unwrap();
    let rows = tx.query_all_raw(Statement::from_string(DatabaseBackend::Sqlite, sql)).await.unwrap();
    let slow: Vec<String> = rows.iter().map(|row| row.try_get_by_index(0).unwrap()).collect();
    // This table has few rows, so it needs no index.
    assert_eq!(slow, ["late_notifications"]);
}

/// Migrates the database from three simulated processes at once, and asserts that each finds it up to date.
async fn migrate_concurrently(url: &str) {
    let start = async || {
        migration::up(url).await.unwrap();
        let store = Store::connect(url).await.unwrap();
        assert_eq!(migration::pending_count(&*store.read().await.unwrap()).await.unwrap(), 0);
    };
    tokio::join!(start(), start(), start());
}
