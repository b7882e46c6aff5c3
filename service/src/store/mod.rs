//! The database: the one place that names sea-orm. No rule is decided here.
//!
//! A verb works in one [`Tx`]. Dropping it undoes everything; [`Tx::commit`] keeps it. On SQLite a
//! writing transaction takes the write lock at its start (`BEGIN IMMEDIATE`), and writers of this
//! process take turns and share a commit (`group_commit.rs`); on PostgreSQL a writer locks its organization first, and other rows
//! only after that, so that writers don't deadlock. A write for a caller begins with [`Store::write_as`], which takes that lock.

pub mod account_links;
pub mod account_mails;
pub mod actions;
pub mod alerts;
pub mod audit;
pub mod bound_inputs;
pub mod break_glass;
pub mod cache;
mod cancellation;
mod changes;
pub mod code_host_ids;
mod connect;
pub mod copy;
pub mod delegations;
pub mod deliveries;
pub mod demo;
pub mod effects;
pub mod entities;
pub mod erasures;
pub mod events;
pub mod executions;
pub mod executors;
pub mod factors;
pub mod facts;
pub mod first_approval;
pub mod follow_ups;
mod group_commit;
pub mod idempotency;
pub mod insights;
pub mod invitations;
mod json;
pub mod known_browsers;
mod lease;
pub mod log;
pub mod logins;
pub mod mails;
pub mod members;
pub mod message_settings;
pub mod notifications;
pub mod organizations;
mod outage;
pub mod payloads;
pub mod pipeline_sessions;
pub mod policies;
mod prepared;
pub mod providers;
mod reactions;
mod related;
pub mod reminders;
pub mod replay;
pub mod requests;
pub mod resources;
pub mod retention;
pub mod scim;
mod scrub;
pub mod search;
pub mod service_accounts;
pub mod sessions;
pub mod setup_links;
pub mod signing;
mod statements;
pub mod superseding;
pub mod teams;
pub mod tokens;
mod tx;
pub(crate) mod watch;
pub mod webhooks;
pub mod wrong_codes;

pub use changes::{Changes, Following};
pub use connect::Store;
pub use group_commit::answering;
pub use lease::Attempted;
pub use outage::Outage;
pub use related::Attached;
pub use statements::Statements;
pub use tx::Tx;

use crate::Error;
use sea_orm::{DbErr, RuntimeErr, SqlErr};
use std::borrow::Cow;

/// Rows a statement: databases take only so many parameters.
const CHUNK: usize = 1000;

impl From<DbErr> for Error {
    #[track_caller]
    fn from(error: DbErr) -> Self {
        // Unique constraints back every "once"; whoever comes second is told so. So is whom
        // PostgreSQL chooses to undo when two writers wait for each other.
        if matches!(error.sql_err(), Some(SqlErr::UniqueConstraintViolation(_))) || undone(&error) {
            return Self::Conflict(t!(errors.done_at_same_time).to_owned());
        }
        match Outage::of(&error) {
            Some(outage) => outage::met(outage, &error),
            None => Self::internal(error),
        }
    }
}

/// Whether PostgreSQL undid the transaction for the sake of another: a deadlock, or a state that
/// could not be serialized.
fn undone(error: &DbErr) -> bool {
    matches!(code(error).as_deref(), Some("40001" | "40P01"))
}

/// The database's own code of an error.
fn code(error: &DbErr) -> Option<Cow<'_, str>> {
    let (DbErr::Conn(RuntimeErr::SqlxError(cause))
    | DbErr::Exec(RuntimeErr::SqlxError(cause))
    | DbErr::Query(RuntimeErr::SqlxError(cause))) = error
    else {
        return None;
    };
    cause.as_database_error().and_then(|error| error.code())
}
