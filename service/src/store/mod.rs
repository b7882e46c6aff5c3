//! The database layer, and the only module that uses sea-orm. It holds no business rules.
//!
//! Each folder holds the queries of one subject, and `database` holds the machinery that they share.
//!
//! Each operation runs in one [`Tx`], which rolls back on drop unless [`Tx::commit`] is called. On SQLite, a write
//! transaction takes the write lock at its start (`BEGIN IMMEDIATE`), and this process's writers queue and share a
//! commit (`database/group_commit.rs`). On PostgreSQL, a writer locks its organization before any other row, to avoid
//! deadlocks. Writes for a caller begin with [`Store::write_as`], which takes that lock.

pub mod audit;
pub mod break_glass;
pub mod cluster_gates;
pub mod database;
pub mod identity;
pub mod organization;
pub mod outgoing;
pub mod policies;
pub mod requests;
pub(crate) mod revisions;

pub use database::changes::{ChangeNotifier, ChangeSubscription};
pub use database::connect::{DEFAULT_CONNECTIONS, Store};
pub use database::encryption::SecretKeys;
pub use database::group_commit::wait_until_durable;
pub use database::opaque::OpaqueArc;
pub use database::outage::Outage;
pub use database::statements::TxConnection;
pub use database::tx::Tx;
pub use entities;
pub use outgoing::lease::Attempted;
pub use requests::reader::Reader;
pub use requests::related::RelatedRowHints;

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
            Some(outage) => database::outage::report(outage, &error),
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
