//! The database layer, and the only module that uses sea-orm. It holds no business rules.
//!
//! Each operation runs in one [`Tx`], which rolls back on drop unless [`Tx::commit`] is called. On SQLite, a write
//! transaction takes the write lock at its start (`BEGIN IMMEDIATE`), and this process's writers queue and share a
//! commit (`group_commit.rs`). On PostgreSQL, a writer locks its organization before any other row, to avoid deadlocks.
//! Writes for a caller begin with [`Store::write_as`], which takes that lock.

pub mod account_links;
pub mod account_mails;
pub mod actions;
pub mod alerts;
pub(crate) mod artifacts;
pub mod audit;
pub(crate) mod backlog;
pub(crate) mod baselines;
pub mod bound_inputs;
pub mod break_glass;
pub mod cache;
mod cancellation;
mod changes;
pub mod cluster_gates;
pub(crate) mod co_requesters;
pub mod code_host_ids;
pub(crate) mod comparisons;
mod connect;
pub mod copy;
pub mod delegations;
pub mod deliveries;
pub mod demo;
pub(crate) mod deployments;
pub mod effects;
mod encryption;
pub mod erasures;
pub mod events;
pub mod executions;
mod executor_turn;
pub mod executors;
pub mod factors;
pub mod facts;
pub mod first_approval;
pub mod follow_ups;
pub(crate) mod given_rights;
mod group_commit;
pub mod idempotency;
pub mod insights;
pub mod invitations;
pub(crate) mod issued_credentials;
mod json;
pub mod known_browsers;
mod lease;
pub mod log;
pub mod logins;
pub mod mails;
pub mod members;
pub mod message_settings;
pub(crate) mod narrowed_doubts;
pub mod notifications;
pub(crate) mod nudges;
mod opaque;
pub mod organizations;
pub(crate) mod other_requests;
mod outage;
pub(crate) mod overtaking;
pub mod payloads;
pub mod pipeline_sessions;
pub mod policies;
mod postgres;
mod prepared;
pub mod providers;
pub(crate) mod queue;
mod reactions;
mod reader;
pub(crate) mod refused_attempts;
mod related;
pub mod reminders;
pub mod replay;
pub(crate) mod request_history;
pub(crate) mod request_with_facts;
pub mod requests;
pub(crate) mod resource_access;
pub mod resources;
pub(crate) mod restores;
pub mod retention;
pub(crate) mod same_run;
pub mod schedules;
pub mod scim;
mod scrub;
pub mod search;
pub mod secrets;
pub mod service_accounts;
pub mod sessions;
pub mod setup_links;
pub mod signing;
pub mod slack;
mod sqlite_batch;
mod statements;
pub mod superseding;
pub mod teams;
pub mod tokens;
mod tx;
pub(crate) mod unused_targets;
pub mod waits;
pub(crate) mod watch;
pub mod webhooks;
pub(crate) mod witness;
pub mod wrong_codes;

pub use changes::{ChangeNotifier, ChangeSubscription};
pub use connect::{DEFAULT_CONNECTIONS, Store};
pub use encryption::SecretKeys;
pub use entities;
pub use group_commit::wait_until_durable;
pub use lease::Attempted;
pub use opaque::OpaqueArc;
pub use outage::Outage;
pub use reader::Reader;
pub use related::RelatedRowHints;
pub use statements::TxConnection;
pub use tx::Tx;

use crate::Error;
use sea_orm::{DbErr, RuntimeErr, SqlErr};
use std::borrow::Cow;

/// Databases limit the number of parameters in a statement.
pub(crate) const MAX_ROWS_PER_STATEMENT: usize = 1000;

impl From<DbErr> for Error {
    #[track_caller]
    fn from(error: DbErr) -> Self {
        // Unique constraints enforce every "only once" rule, so the loser of a race gets a conflict. So does a
        // transaction that PostgreSQL aborts to resolve a deadlock.
        if matches!(error.sql_err(), Some(SqlErr::UniqueConstraintViolation(_))) || is_transaction_conflict(&error) {
            return Self::Conflict(t!(errors.done_at_same_time).to_owned());
        }
        match Outage::from_db_error(&error) {
            Some(outage) => outage::report(outage, &error),
            None => Self::internal(error),
        }
    }
}

/// Whether PostgreSQL aborted the transaction because of a deadlock or a serialization failure.
fn is_transaction_conflict(error: &DbErr) -> bool {
    matches!(database_error_code(error).as_deref(), Some("40001" | "40P01"))
}

/// Returns the database's error code, such as PostgreSQL's SQLSTATE.
fn database_error_code(error: &DbErr) -> Option<Cow<'_, str>> {
    let (DbErr::Conn(RuntimeErr::SqlxError(cause))
    | DbErr::Exec(RuntimeErr::SqlxError(cause))
    | DbErr::Query(RuntimeErr::SqlxError(cause))) = error
    else {
        return None;
    };
    cause.as_database_error().and_then(|error| error.code())
}

pub use crate::deprecated::store::*;
