//! When the database can't do its work for now: it is away, busy, or its disk is full.

use super::entities::web_sessions;
use super::{Store, code};
use crate::Error;
use chrono::DateTime;
use sea_orm::error::ConnAcquireErr;
use sea_orm::{DbErr, EntityTrait, RuntimeErr, Set, SqlxError};
use std::sync::atomic::{AtomicBool, Ordering};
use thiserror::Error;
use uuid::Uuid;

/// Why the database can't do its work for now. It heals by itself. Nothing of the call that met it was saved, unless the
/// connection broke just as it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum Outage {
    /// It can't be reached, or the connection broke.
    #[error("{}", t!(database.unreachable))]
    Away,
    /// Others kept it locked for too long.
    #[error("{}", t!(database.busy))]
    Busy,
    /// It has no room for anything new.
    #[error("{}", t!(database.full))]
    Full,
}

impl Outage {
    /// After how many seconds it is worth trying again.
    pub const fn retry_after(self) -> u64 {
        match self {
            Self::Away | Self::Busy => 3,
            Self::Full => 30,
        }
    }

    /// The outage that an error tells of, if it is one.
    pub(super) fn of(error: &DbErr) -> Option<Self> {
        let cause = match error {
            DbErr::ConnectionAcquire(ConnAcquireErr::Timeout | ConnAcquireErr::ConnectionClosed) => {
                return Some(Self::Away);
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
            | SqlxError::WorkerCrashed => Some(Self::Away),
            SqlxError::Database(_) => Self::of_code(&code(error)?),
            _ => None,
        }
    }

    /// By the database's own code: five characters are PostgreSQL's, a number is SQLite's.
    fn of_code(code: &str) -> Option<Self> {
        if code.len() == 5 {
            return match code {
                "53100" => Some(Self::Full),
                "55P03" => Some(Self::Busy),
                // A standby that has not taken over yet, and a disk that fails.
                "25006" | "58030" => Some(Self::Away),
                _ if code.starts_with("08") || code.starts_with("53") || code.starts_with("57P0") => Some(Self::Away),
                _ => None,
            };
        }
        /// `SQLITE_IOERR_SHMSIZE`: no room for the index of the log.
        const NO_ROOM_FOR_INDEX: u32 = 4874;
        let code: u32 = code.parse().ok()?;
        // The lower byte is the kind, the rest a detail.
        match code & 0xff {
            5 | 6 => Some(Self::Busy),
            13 => Some(Self::Full),
            10 if code == NO_ROOM_FOR_INDEX => Some(Self::Full),
            // Reading or writing failed, it is read-only, or its file can't be opened.
            8 | 10 | 14 => Some(Self::Away),
            _ => None,
        }
    }
}

/// Whether a full disk was met since there was room the last time. It belongs to the process and not to a store,
/// because an error doesn't know its store; [`Store::has_room`] looks for itself.
static FULL: AtomicBool = AtomicBool::new(false);

/// The outage that ended a transaction of SQLite before this error: the transaction is gone with its savepoint, and only a
/// full or a failing disk does that. It was met by another writer within the same transaction.
pub(super) fn before(error: &DbErr) -> Option<Outage> {
    let says = |words: &str| error.to_string().contains(words);
    let gone = code(error).as_deref() == Some("1") && (says("no such savepoint") || says("no transaction is active"));
    gone.then(|| if FULL.load(Ordering::Relaxed) { Outage::Full } else { Outage::Away })
}

/// Does something that changes nothing, and once more if its connection had just broken: the pool then gives another one.
pub(super) async fn again_if_broken<T, F>(attempt: impl Fn() -> F) -> Result<T, DbErr>
where
    F: Future<Output = Result<T, DbErr>>,
{
    match attempt().await {
        Err(error @ DbErr::Query(_)) if Outage::of(&error) == Some(Outage::Away) => attempt().await,
        other => other,
    }
}

/// The error that callers are given, and a line in the log that says what the database said.
pub(super) fn met(outage: Outage, cause: &DbErr) -> Error {
    tracing::warn!(%cause, ?outage, "the database can't do its work for now");
    if outage == Outage::Full {
        FULL.store(true, Ordering::Relaxed);
    }
    Error::Unavailable(outage)
}

/// What is written to see whether there is room.
const SAMPLE: usize = 512 * 1024;

impl Store {
    /// Whether there is room for something new. It costs nothing until a full disk is met; from then on each call writes
    /// and removes a sample, until that works again.
    ///
    /// # Errors
    /// The database is out of order in another way.
    pub async fn has_room(&self) -> Result<bool, Error> {
        if !FULL.load(Ordering::Relaxed) {
            return Ok(true);
        }
        match self.write_sample().await {
            Ok(()) => {
                FULL.store(false, Ordering::Relaxed);
                Ok(true)
            }
            Err(Error::Unavailable(Outage::Full)) => Ok(false),
            Err(error) => Err(error),
        }
    }

    async fn write_sample(&self) -> Result<(), Error> {
        let tx = self.write_apart().await?;
        let id = format!("sample-{}", Uuid::now_v7());
        // A browser session that nobody has, and that is over.
        let sample = web_sessions::ActiveModel {
            id: Set(id.clone()),
            login_id: Set(None),
            // PostgreSQL compresses what repeats itself.
            data: Set(rand::random_iter().take(SAMPLE).collect()),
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
    async fn only_a_broken_connection_is_tried_again_and_only_once() {
        let attempts = async |failures: u32, cause: fn() -> SqlxError| {
            let count = Cell::new(0);
            let attempt = || async {
                count.set(count.get() + 1);
                if count.get() > failures { Ok(()) } else { Err(DbErr::Query(RuntimeErr::SqlxError(cause().into()))) }
            };
            (again_if_broken(attempt).await.is_ok(), count.get())
        };
        let broken = || SqlxError::Io(ErrorKind::BrokenPipe.into());
        assert_eq!(attempts(0, broken).await, (true, 1));
        assert_eq!(attempts(1, broken).await, (true, 2));
        assert_eq!(attempts(2, broken).await, (false, 2));
        assert_eq!(attempts(1, || SqlxError::RowNotFound).await, (false, 1));
    }

    #[test]
    fn the_databases_codes_tell_what_kind_of_outage_it_is() {
        for (code, outage) in [
            ("13", Some(Outage::Full)),
            ("4874", Some(Outage::Full)),
            ("5", Some(Outage::Busy)),
            ("517", Some(Outage::Busy)),
            ("778", Some(Outage::Away)),
            ("2067", None),
            ("53100", Some(Outage::Full)),
            ("53300", Some(Outage::Away)),
            ("57P01", Some(Outage::Away)),
            ("08006", Some(Outage::Away)),
            ("23505", None),
            ("40001", None),
        ] {
            assert_eq!(Outage::of_code(code), outage, "{code}");
        }
    }
}
