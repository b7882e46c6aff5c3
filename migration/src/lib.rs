//! The database schema for SQLite and PostgreSQL.
//!
//! Times are in UTC, with microsecond precision. Structured values (targets, a request's copies of its policies,
//! events) are JSON text that only `service::store` reads and writes. Every table with an organization's data has a
//! column for the organization. The schema enforces uniqueness itself, and doesn't rely on application code.

pub use postgres_faults::{describe_postgres, find_connection_fault};
pub use postgres_options::complete_postgres_options;
pub use sea_orm_migration::prelude::MigratorTrait;
use sea_orm_migration::prelude::{DbErr, MigrationTrait};
use sea_orm_migration::sea_orm::{
    ConnectOptions, ConnectionTrait, Database, DatabaseBackend, DatabaseConnection, IsolationLevel, RuntimeErr,
    SqliteTransactionMode, TransactionOptions, TransactionTrait,
};

use std::time::{Duration, Instant};

mod append_only;
mod build;
mod m0001_accounts;
mod m0002_organizations;
mod m0003_policies;
mod m0004_requests;
mod m0005_events;
mod m0006_touches;
mod m0007_replay;
mod m0008_inbox;
mod m0009_superseding;
mod m0010_notifications;
mod m0011_resubmissions;
mod m0012_break_glass;
mod m0013_timeline;
mod m0014_chain;
mod m0015_webhooks;
mod m0016_review_due;
mod m0017_follow_ups;
mod m0018_executors;
mod m0019_mails;
mod m0020_reminders;
mod m0021_token_rotation;
mod m0022_previous_secret_use;
mod m0023_given_up;
mod m0024_hashed_sessions;
mod m0025_webhook_settings;
mod m0026_aliases;
mod m0027_facts_version;
mod m0028_late_notifications;
mod m0029_own_follow_ups;
mod m0030_insights;
mod m0031_session_lists;
mod m0032_actions;
mod m0033_labels;
mod m0034_single_sign_on;
mod m0035_factors;
mod m0036_account_access;
mod m0037_delegations;
mod m0038_service_accounts;
mod m0039_erasure;
mod m0040_event_references;
mod m0041_scim;
mod m0042_request_lookups;
mod m0043_insight_lists;
mod m0044_one_aim;
mod m0045_bound_inputs;
mod m0046_message_settings;
mod m0047_duplicate_members;
mod m0048_user_verification;
mod m0049_code_host_ids;
mod m0050_change_summaries;
mod m0051_cluster_gates;
mod m0052_schedules;
mod m0053_slack;
mod m0054_evidence;
mod m0055_queue;
mod m0056_restores;
mod m0057_deployments;
mod m0058_gate_records;
mod m0059_access;
mod m0060_webhook_targets;
mod m0061_releases;
mod m0062_job_starters;
mod m0063_environment_names;
mod m0064_bulk_inserts;
mod m0065_refused_attempts;
mod m0066_given_rights;
mod m0067_incidents;
mod m0068_doubts_and_dangers;
mod m0069_doubts_of_requests;
mod m0070_release_outlines;
mod m0071_recorded_outages;
mod m0072_stacks_and_bots;
mod m0073_reruns;
mod m0074_runs_by_project;
mod m0075_order_of_runs;
mod m0076_remembered_rejections;
mod m0077_gate_passes;
mod m0078_followed_jobs;
mod m0079_unasked_requests;
mod m0080_failed_runs;
mod m0081_deployed_releases;
mod m0082_newest_plans;
mod m0083_order_of_tags;
mod m0084_rollbacks_by_rerun;
mod m0085_rejections_by_branch;
mod m0086_rate_limits;
mod m0087_release_contents;
mod m0088_ruled_out_dangers;
mod m0089_headlines;
mod m0090_handled_mails;
mod m0091_policy_guards;
mod m0092_makers;
mod m0093_content_digests;
mod m0094_plans_of_any_token;
mod m0095_database_identity;
mod m0096_rejected_artifacts;
mod m0097_related_events;
mod m0098_searched_versions;
mod m0099_team_waits;
mod m0100_parts_of_facts;
mod postgres_faults;
mod postgres_options;

/// All migrations, in order. [`up`] runs them in one transaction, because some temporarily drop the audit log's
/// append-only triggers.
#[derive(Debug)]
pub struct Migrator;

#[async_trait::async_trait]
impl MigratorTrait for Migrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            Box::new(m0001_accounts::Migration),
            Box::new(m0002_organizations::Migration),
            Box::new(m0003_policies::Migration),
            Box::new(m0004_requests::Migration),
            Box::new(m0005_events::Migration),
            Box::new(m0006_touches::Migration),
            Box::new(m0007_replay::Migration),
            Box::new(m0008_inbox::Migration),
            Box::new(m0009_superseding::Migration),
            Box::new(m0010_notifications::Migration),
            Box::new(m0011_resubmissions::Migration),
            Box::new(m0012_break_glass::Migration),
            Box::new(m0013_timeline::Migration),
            Box::new(m0014_chain::Migration),
            Box::new(m0015_webhooks::Migration),
            Box::new(m0016_review_due::Migration),
            Box::new(m0017_follow_ups::Migration),
            Box::new(m0018_executors::Migration),
            Box::new(m0019_mails::Migration),
            Box::new(m0020_reminders::Migration),
            Box::new(m0021_token_rotation::Migration),
            Box::new(m0022_previous_secret_use::Migration),
            Box::new(m0023_given_up::Migration),
            Box::new(m0024_hashed_sessions::Migration),
            Box::new(m0025_webhook_settings::Migration),
            Box::new(m0026_aliases::Migration),
            Box::new(m0027_facts_version::Migration),
            Box::new(m0028_late_notifications::Migration),
            Box::new(m0029_own_follow_ups::Migration),
            Box::new(m0030_insights::Migration),
            Box::new(m0031_session_lists::Migration),
            Box::new(m0032_actions::Migration),
            Box::new(m0033_labels::Migration),
            Box::new(m0034_single_sign_on::Migration),
            Box::new(m0035_factors::Migration),
            Box::new(m0036_account_access::Migration),
            Box::new(m0037_delegations::Migration),
            Box::new(m0038_service_accounts::Migration),
            Box::new(m0039_erasure::Migration),
            Box::new(m0040_event_references::Migration),
            Box::new(m0041_scim::Migration),
            Box::new(m0042_request_lookups::Migration),
            Box::new(m0043_insight_lists::Migration),
            Box::new(m0044_one_aim::Migration),
            Box::new(m0045_bound_inputs::Migration),
            Box::new(m0046_message_settings::Migration),
            Box::new(m0047_duplicate_members::Migration),
            Box::new(m0048_user_verification::Migration),
            Box::new(m0049_code_host_ids::Migration),
            Box::new(m0050_change_summaries::Migration),
            Box::new(m0051_cluster_gates::Migration),
            Box::new(m0052_schedules::Migration),
            Box::new(m0053_slack::Migration),
            Box::new(m0054_evidence::Migration),
            Box::new(m0055_queue::Migration),
            Box::new(m0056_restores::Migration),
            Box::new(m0057_deployments::Migration),
            Box::new(m0058_gate_records::Migration),
            Box::new(m0059_access::Migration),
            Box::new(m0060_webhook_targets::Migration),
            Box::new(m0061_releases::Migration),
            Box::new(m0062_job_starters::Migration),
            Box::new(m0063_environment_names::Migration),
            Box::new(m0064_bulk_inserts::Migration),
            Box::new(m0065_refused_attempts::Migration),
            Box::new(m0066_given_rights::Migration),
            Box::new(m0067_incidents::Migration),
            Box::new(m0068_doubts_and_dangers::Migration),
            Box::new(m0069_doubts_of_requests::Migration),
            Box::new(m0070_release_outlines::Migration),
            Box::new(m0071_recorded_outages::Migration),
            Box::new(m0072_stacks_and_bots::Migration),
            Box::new(m0073_reruns::Migration),
            Box::new(m0074_runs_by_project::Migration),
            Box::new(m0075_order_of_runs::Migration),
            Box::new(m0076_remembered_rejections::Migration),
            Box::new(m0077_gate_passes::Migration),
            Box::new(m0078_followed_jobs::Migration),
            Box::new(m0079_unasked_requests::Migration),
            Box::new(m0080_failed_runs::Migration),
            Box::new(m0081_deployed_releases::Migration),
            Box::new(m0082_newest_plans::Migration),
            Box::new(m0083_order_of_tags::Migration),
            Box::new(m0084_rollbacks_by_rerun::Migration),
            Box::new(m0085_rejections_by_branch::Migration),
            Box::new(m0086_rate_limits::Migration),
            Box::new(m0087_release_contents::Migration),
            Box::new(m0088_ruled_out_dangers::Migration),
            Box::new(m0089_headlines::Migration),
            Box::new(m0090_handled_mails::Migration),
            Box::new(m0091_policy_guards::Migration),
            Box::new(m0092_makers::Migration),
            Box::new(m0093_content_digests::Migration),
            Box::new(m0094_plans_of_any_token::Migration),
            Box::new(m0095_database_identity::Migration),
            Box::new(m0096_rejected_artifacts::Migration),
            Box::new(m0097_related_events::Migration),
            Box::new(m0098_searched_versions::Migration),
            Box::new(m0099_team_waits::Migration),
            Box::new(m0100_parts_of_facts::Migration),
        ]
    }
}

/// Takes an advisory lock until the transaction ends. The key is arbitrary, but no other lock must use it.
const POSTGRES_LOCK_SQL: &str = "SELECT pg_advisory_xact_lock(7261948023571)";

/// The time to wait for another process that is migrating a SQLite database.
const SQLITE_BUSY_TIMEOUT: Duration = Duration::from_secs(60);

/// No statement has a time limit, but the locks of a process that is lost while it migrates are freed.
const POSTGRES_TIME_LIMITS_SQL: &str = "SET LOCAL lock_timeout = 0; SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = '50s'";

/// Shorter than PostgreSQL's default `deadlock_timeout`, so that the migration lets go before a running server's call is
/// aborted.
const POSTGRES_LOCK_TIMEOUT_SQL: &str = "SET LOCAL lock_timeout = '500ms'";

/// The time after which a migration stops trying to get its locks.
const MAX_LOCK_WAIT: Duration = Duration::from_secs(30 * 60);
const SILENCE_TIMEOUT: Duration = Duration::from_secs(30);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(15);

/// Migrates the database at `url` atomically. Processes that start together wait for each other, and the writes of an
/// older server that is still running wait for the migration. If other connections hold its tables, it lets go and
/// tries again, because everyone else would queue behind it.
pub async fn up(url: &str) -> Result<(), DbErr> {
    let database = connect(url).await?;
    let (started, mut delay) = (Instant::now(), Duration::from_millis(250));
    // Skip the lock if there is nothing to migrate.
    while pending_count_in_time(&database).await? > 0 {
        match migrate(&database).await {
            Err(error) if is_lock_conflict(&error) && started.elapsed() < MAX_LOCK_WAIT => {
                tracing::warn!(%error, ?delay, "another connection, such as a backup, holds a table that the migration needs. It tries again");
            }
            Err(error) => return Err(error),
            Ok(()) => break,
        }
        tokio::time::sleep(delay).await;
        delay = MAX_RETRY_DELAY.min(2 * delay);
    }
    database.close().await
}

/// Whether PostgreSQL gave up waiting for a lock, or found a deadlock.
fn is_lock_conflict(error: &DbErr) -> bool {
    let (DbErr::Exec(RuntimeErr::SqlxError(cause)) | DbErr::Query(RuntimeErr::SqlxError(cause))) = error else {
        return false;
    };
    matches!(cause.as_database_error().and_then(|error| error.code()).as_deref(), Some("55P03" | "40P01"))
}

async fn migrate(database: &DatabaseConnection) -> Result<(), DbErr> {
    // On SQLite, lock when the transaction begins, so that a waiting process holds no lock that blocks the migrating
    // one. The exclusive mode also blocks reads of a new file, so other processes wait here and then find nothing to
    // migrate. A file that a server is using stays readable.
    let is_postgres = database.get_database_backend() == DatabaseBackend::Postgres;
    let options = TransactionOptions {
        sqlite_transaction_mode: Some(SqliteTransactionMode::Exclusive),
        // After waiting for the lock, a process must see the migrations that ran meanwhile, whatever the default
        // isolation level is.
        isolation_level: is_postgres.then_some(IsolationLevel::ReadCommitted),
        ..TransactionOptions::default()
    };
    let transaction = database.begin_with_options(options).await?;
    if is_postgres {
        for sql in [POSTGRES_TIME_LIMITS_SQL, POSTGRES_LOCK_SQL, POSTGRES_LOCK_TIMEOUT_SQL] {
            transaction.execute_unprepared(sql).await?;
        }
    }
    Migrator::up(&transaction, None).await?;
    transaction.commit().await
}

/// Returns whether [`up`] would change existing data at `url`: some migrations have run there, but not all. Read-only.
/// Fails if a newer release migrated the database.
pub async fn is_outdated(url: &str) -> Result<bool, DbErr> {
    Ok((1..Migrator::migrations().len()).contains(&applied_count(url).await?))
}

/// Returns the number of migrations that have run at `url`. Read-only. Fails if a newer release migrated the database.
pub async fn applied_count(url: &str) -> Result<usize, DbErr> {
    let database = connect(url).await?;
    let pending = pending_count_in_time(&database).await?;
    database.close().await?;
    Ok(Migrator::migrations().len() - pending)
}

/// Returns whether no migration has run at `url`. Read-only.
pub async fn is_empty(url: &str) -> Result<bool, DbErr> {
    Ok(applied_count(url).await? == 0)
}

/// Gives up on a connection that has fallen silent. On SQLite, the count can wait for another process's migration.
async fn pending_count_in_time(database: &DatabaseConnection) -> Result<usize, DbErr> {
    let is_sqlite = database.get_database_backend() == DatabaseBackend::Sqlite;
    let limit = if is_sqlite { Duration::MAX } else { SILENCE_TIMEOUT };
    let silent = |_| DbErr::Conn(RuntimeErr::Internal(format!("no answer within {limit:?}")));
    tokio::time::timeout(limit, pending_count(database)).await.map_err(silent)?
}

async fn connect(url: &str) -> Result<DatabaseConnection, DbErr> {
    let mut options = ConnectOptions::new(url);
    options.max_connections(1).sqlx_logging(false);
    options.map_sqlx_sqlite_opts(|sqlite| sqlite.create_if_missing(true).busy_timeout(SQLITE_BUSY_TIMEOUT));
    let own_url = url.to_owned();
    options.map_sqlx_postgres_opts(move |postgres| complete_postgres_options(postgres, &own_url));
    match Database::connect(options).await {
        Err(error) if !url.starts_with("sqlite:") => Err(postgres_faults::explain(url, error).await),
        result => result,
    }
}

/// Returns the number of pending migrations. Read-only. Fails if a newer release migrated the database.
pub async fn pending_count(database: &impl ConnectionTrait) -> Result<usize, DbErr> {
    Ok(Migrator::get_pending_migrations_read_only(database).await?.len())
}
