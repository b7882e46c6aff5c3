//! Temporary databases for tests.

use sea_orm::{ConnectionTrait, DatabaseConnection};
use tempfile::TempDir;
use uuid::Uuid;

const SQLITE_FILE: &str = "countersign.db";

/// A SQLite or PostgreSQL database that is deleted when this value is dropped.
pub struct Database {
    pub url: String,
    location: DatabaseLocation,
}

enum DatabaseLocation {
    /// The temporary directory that holds the SQLite file.
    Folder(TempDir),
    /// A PostgreSQL database: the URL for creating and dropping it, and its name.
    Server { admin_url: String, name: String },
}

impl Database {
    /// Waits until `count` sessions of this PostgreSQL database meet a condition on `pg_stat_activity`.
    #[allow(dead_code, reason = "not every test program needs it")]
    pub async fn wait_for_sessions(&self, count: usize, condition: &str) {
        let connection = sea_orm::Database::connect(&self.url).await.unwrap();
        let sql = format!("SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND {condition}");
        let query = sea_orm::Statement::from_string(connection.get_database_backend(), sql);
        let wait = async { while connection.query_all_raw(query.clone()).await.unwrap().len() < count {} };
        tokio::time::timeout(std::time::Duration::from_secs(30), wait).await.expect(condition);
    }

    /// Creates a fully migrated database.
    ///
    /// Migrating takes longer than most tests, so this copies `TEST_DATABASE_TEMPLATE` if it's set. The template is a
    /// SQLite file, or a PostgreSQL database without open connections.
    pub async fn create() -> Self {
        match template() {
            Some(template) => Self::from_template(Some(&template)).await,
            None => {
                let database = Self::empty().await;
                migration::up(&database.url).await.unwrap();
                database
            }
        }
    }

    pub async fn empty() -> Self {
        Self::from_template(None).await
    }

    /// Copies this database, which must have no open connections.
    pub async fn copy(&self) -> Self {
        let template = match &self.location {
            DatabaseLocation::Folder(folder) => folder.path().join(SQLITE_FILE).display().to_string(),
            DatabaseLocation::Server { name, .. } => name.clone(),
        };
        Self::from_template(Some(&template)).await
    }

    async fn from_template(template: Option<&str>) -> Self {
        match non_empty_env_var("TEST_DATABASE_URL") {
            Some(administration) => {
                let name = format!("countersign_test_{}", Uuid::now_v7().simple());
                // `FILE_COPY` is faster than writing each page to the write-ahead log.
                let template =
                    template.map(|template| format!(" TEMPLATE {template} STRATEGY FILE_COPY")).unwrap_or_default();
                execute_sql(&administration, &format!("CREATE DATABASE {name}{template}")).await;
                let (server, _) =
                    administration.rsplit_once('/').expect("TEST_DATABASE_URL must end with a database name");
                Self {
                    url: format!("{server}/{name}"),
                    location: DatabaseLocation::Server { admin_url: administration, name },
                }
            }
            None => {
                let folder = TempDir::new().unwrap();
                let file = folder.path().join(SQLITE_FILE);
                if let Some(template) = template {
                    std::fs::copy(template, &file).unwrap();
                }
                Self {
                    url: format!("sqlite://{}?mode=rwc", file.display()),
                    location: DatabaseLocation::Folder(folder),
                }
            }
        }
    }
}

pub fn template() -> Option<String> {
    non_empty_env_var("TEST_DATABASE_TEMPLATE")
}

/// Runs a future from synchronous code, which can't block on the test's runtime.
pub fn block_on_own_thread<T: Send>(future: impl Future<Output = T> + Send) -> T {
    let run = || tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(future);
    std::thread::scope(|scope| scope.spawn(run).join().unwrap())
}

fn non_empty_env_var(variable: &str) -> Option<String> {
    std::env::var(variable).ok().filter(|value| !value.is_empty())
}

impl Drop for Database {
    fn drop(&mut self) {
        if let DatabaseLocation::Server { admin_url: administration, name } = &self.location {
            block_on_own_thread(execute_sql(administration, &format!("DROP DATABASE IF EXISTS {name} WITH (FORCE)")));
        }
    }
}

async fn execute_sql(url: &str, statement: &str) {
    let mut options = sea_orm::ConnectOptions::new(url);
    options.max_connections(1).sqlx_logging(false);
    let connection: DatabaseConnection = sea_orm::Database::connect(options).await.unwrap();
    connection.execute_unprepared(statement).await.unwrap();
    connection.close().await.unwrap();
}
