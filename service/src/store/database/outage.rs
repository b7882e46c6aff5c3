//! Detects temporary database outages: the database is unreachable or busy, or its disk is full.

use crate::store::entities::web_sessions;
use crate::store::{Store, database_error_code};
use crate::{Error, LogThrottle};
use chrono::DateTime;
use sea_orm::error::ConnAcquireErr;
use sea_orm::{DbErr, EntityTrait, RuntimeErr, Set, SqlxError};
use std::fmt::Display;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use thiserror::Error;
use uuid::Uuid;

/// The reason why the database is temporarily unavailable. Nothing from the failed call was saved, unless the
/// connection broke during the commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum Outage {
    /// The database can't be reached, or the connection broke.
    #[error("{}", t!(database.unreachable))]
    Unreachable,
    /// Other transactions held a lock for too long.
    #[error("{}", t!(database.busy))]
    Busy,
    /// The database's disk is full.
    #[error("{}", t!(database.full))]
    Full,
}

impl Outage {
    /// Returns the number of seconds to wait before retrying.
    pub const fn retry_after(self) -> u64 {
        match self {
            Self::Unreachable | Self::Busy => 3,
            Self::Full => 30,
        }
    }

    /// Returns `None` if the error isn't caused by an outage.
    pub(in crate::store) fn from_db_error(error: &DbErr) -> Option<Self> {
        let cause = match error {
            DbErr::ConnectionAcquire(ConnAcquireErr::Timeout | ConnAcquireErr::ConnectionClosed) => {
                return Some(Self::Unreachable);
            }
            DbErr::Conn(RuntimeErr::SqlxError(cause))
            | DbErr::Exec(RuntimeErr::SqlxError(cause))
            | DbErr::Query(RuntimeErr::SqlxError(cause)) => cause,
            _ => return None,
        };
        match &**cause {
            SqlxError::Io(_)
            | SqlxError::Tls(_)
            | SqlxError::PoolTimedOut
            | SqlxError::PoolClosed
            | SqlxError::WorkerCrashed => Some(Self::Unreachable),
            SqlxError::Database(_) => Self::from_code(&database_error_code(error)?),
            _ => None,
        }
    }

    /// Classifies a database error code. PostgreSQL's codes have five characters, and SQLite's are numbers.
    fn from_code(code: &str) -> Option<Self> {
        if code.len() == 5 {
            return match code {
                "53100" => Some(Self::Full),
                // The time limit of a lock or a statement has passed.
                "55P03" | "57014" => Some(Self::Busy),
                // 25006 is a standby, 25P03 ends a transaction that was idle for too long, and 58030 is an I/O error.
                "25006" | "25P03" | "58030" => Some(Self::Unreachable),
                _ if ["08", LOGIN_REFUSED, "53", "57P0"].iter().any(|class| code.starts_with(class)) => {
                    Some(Self::Unreachable)
                }
                _ => None,
            };
        }
        /// SQLite's error code for having no space to grow the index of the write-ahead log.
        const SQLITE_IOERR_SHMSIZE: u32 = 4874;
        let code: u32 = code.parse().ok()?;
        // The low byte is the primary result code, and the rest is the extended code.
        match code & 0xff {
            5 | 6 => Some(Self::Busy),
            13 => Some(Self::Full),
            10 if code == SQLITE_IOERR_SHMSIZE => Some(Self::Full),
            // The database is read-only, I/O failed, or the file can't be opened.
            8 | 10 | 14 => Some(Self::Unreachable),
            _ => None,
        }
    }
}

/// PostgreSQL's class of errors for a wrong password or user.
pub(in crate::store) const LOGIN_REFUSED: &str = "28";

/// Whether a disk-full error occurred since the last successful check by [`Store::has_room`]. The flag is global,
/// because an error doesn't know its store.
static DISK_FULL: AtomicBool = AtomicBool::new(false);

/// Infers an earlier outage from an error that says SQLite's transaction or savepoint is gone. Only a full or failing
/// disk causes that, and another writer in the same transaction got the original error.
pub(in crate::store) fn infer_from_lost_transaction(error: &DbErr) -> Option<Outage> {
    let mentions = |text: &str| error.to_string().contains(text);
    let gone = database_error_code(error).as_deref() == Some("1")
        && (mentions("no such savepoint") || mentions("no transaction is active"));
    gone.then(|| if DISK_FULL.load(Ordering::Relaxed) { Outage::Full } else { Outage::Unreachable })
}

/// Runs a query without side effects, and retries it once if its connection broke. The pool then provides another
/// connection.
pub(in crate::store) async fn retry_if_disconnected<T, F>(attempt: impl Fn() -> F) -> Result<T, DbErr>
where
    F: Future<Output = Result<T, DbErr>>,
{
    match attempt().await {
        Err(error @ DbErr::Query(_)) if Outage::from_db_error(&error) == Some(Outage::Unreachable) => attempt().await,
        other => other,
    }
}

/// Logs the database's error, records a full disk, and returns the error for the caller.
pub(in crate::store) fn report(outage: Outage, cause: &dyn Display) -> Error {
    static THROTTLES: [LogThrottle; 3] = [const { LogThrottle::new(Duration::from_secs(10)) }; 3];
    if let Some(count) = THROTTLES[outage as usize].admit() {
        tracing::warn!(%cause, ?outage, count, "the database is temporarily unavailable");
    }
    if outage == Outage::Full {
        DISK_FULL.store(true, Ordering::Relaxed);
    }
    Error::Unavailable(outage)
}

/// The size of the test row that checks for free disk space.
const PROBE_BYTES: usize = 512 * 1024;

impl Store {
    /// Whether PostgreSQL refused the password or the user at the last attempt to get a connection.
    pub fn is_login_refused(&self) -> bool {
        self.postgres.as_ref().is_some_and(|postgres| postgres.is_login_refused())
    }

    /// Returns `false` if PostgreSQL accepts only reads, as a standby does.
    pub async fn is_writable(&self) -> Result<bool, Error> {
        let Some(postgres) = &self.postgres else { return Ok(true) };
        Ok(retry_if_disconnected(|| async { postgres.acquire().await?.is_writable().await }).await?)
    }

    /// Returns whether the database has free disk space. Runs no query until a disk-full error occurs. After such an
    /// error, each call writes and deletes a test row, until that succeeds.
    pub async fn has_room(&self) -> Result<bool, Error> {
        if !DISK_FULL.load(Ordering::Relaxed) {
            return Ok(true);
        }
        match self.write_probe_row().await {
            Ok(()) => {
                DISK_FULL.store(false, Ordering::Relaxed);
                Ok(true)
            }
            Err(Error::Unavailable(Outage::Full)) => Ok(false),
            Err(error) => Err(error),
        }
    }

    async fn write_probe_row(&self) -> Result<(), Error> {
        let tx = self.write_isolated().await?;
        let id = format!("sample-{}", Uuid::now_v7());
        // The test row is an expired browser session without a login.
        let sample = web_sessions::ActiveModel {
            id: Set(id.clone()),
            login_id: Set(None),
            // Use random bytes, because PostgreSQL compresses repetitive data.
            data: Set(rand::random_iter().take(PROBE_BYTES).collect()),
            created_at: Set(DateTime::UNIX_EPOCH),
            expires_at: Set(DateTime::UNIX_EPOCH),
        };
        web_sessions::Entity::insert(sample).exec_without_returning(&*tx).await?;
        web_sessions::Entity::delete_by_id(id).exec(&*tx).await?;
        tx.commit().await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;
    use std::io::ErrorKind;

    #[tokio::test]
    async fn only_broken_connections_are_retried_and_only_once() {
        let attempts = async |failures: u32, cause: fn() -> SqlxError| {
            let count = Cell::new(0);
            let attempt = || async {
                count.set(count.get() + 1);
                if count.get() > failures { Ok(()) } else { Err(DbErr::Query(RuntimeErr::SqlxError(cause().into()))) }
            };
            (retry_if_disconnected(attempt).await.is_ok(), count.get())
        };
        let broken = || SqlxError::Io(ErrorKind::BrokenPipe.into());
        assert_eq!(attempts(0, broken).await, (true, 1));
        assert_eq!(attempts(1, broken).await, (true, 2));
        assert_eq!(attempts(2, broken).await, (false, 2));
        assert_eq!(attempts(1, || SqlxError::RowNotFound).await, (false, 1));
    }

    #[test]
    fn error_codes_map_to_outage_kinds() {
        for (code, outage) in [
            ("13", Some(Outage::Full)),
            ("4874", Some(Outage::Full)),
            ("5", Some(Outage::Busy)),
            ("517", Some(Outage::Busy)),
            ("778", Some(Outage::Unreachable)),
            ("2067", None),
            ("53100", Some(Outage::Full)),
            ("53300", Some(Outage::Unreachable)),
            ("57P01", Some(Outage::Unreachable)),
            ("57014", Some(Outage::Busy)),
            ("25P03", Some(Outage::Unreachable)),
            ("08006", Some(Outage::Unreachable)),
            ("28P01", Some(Outage::Unreachable)),
            ("23505", None),
            ("40001", None),
        ] {
            assert_eq!(Outage::from_code(code), outage, "{code}");
        }
    }
}
