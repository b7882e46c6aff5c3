//! The errors that an operation can return. They're independent of HTTP: the server maps them to status codes in one
//! table.
//!
//! Each operation and background job has a tracing span. An internal error keeps that span, its causes and its source
//! line for the log.

use crate::LogThrottle;
use crate::store::Outage;
use governance::authoring::impact::Impact;
use governance::{FieldErrors, Permission, Refusal};
use std::panic::Location;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use thiserror::Error;
use tracing::{Metadata, Span};
use uuid::Uuid;

#[derive(Debug, Error)]
pub enum Error {
    /// The governance rules refuse the operation.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// Invalid input, with an error per field.
    #[error("{}", t!(errors.invalid))]
    Invalid(FieldErrors),
    /// The item doesn't exist in the caller's organization. Holds the kind of item.
    #[error("{}", t!(errors.not_found, thing = .0))]
    NotFound(&'static str),
    /// The caller isn't authenticated, or their authentication is no longer valid.
    #[error("{}", t!(errors.unauthenticated))]
    Unauthenticated,
    /// The email address is unknown or the password is wrong. The caller isn't told which.
    #[error("{}", t!(errors.bad_credentials))]
    BadCredentials,
    /// The organization requires a second factor, and the member has none.
    #[error("{}", t!(errors.second_factor_missing))]
    SecondFactorMissing,
    /// A CI job's ID token was rejected. Holds the reason.
    #[error("{0}")]
    IdToken(String),
    /// The caller lacks the permission.
    #[error("{}", t!(errors.forbidden, permission = .0.key()))]
    Forbidden(Permission),
    /// The token lacks a scope, or the operation isn't available to tokens.
    #[error("{0}")]
    TokenForbidden(String),
    /// Only owners can grant or revoke the owner role, and deactivate or reactivate an owner.
    #[error("{}", t!(errors.owners_only))]
    OwnersOnly,
    /// The token belongs to another member, and only they can get its secret.
    #[error("{}", t!(errors.not_your_token))]
    NotYourToken,
    /// The operation conflicts with the current state or with a concurrent change.
    #[error("{0}")]
    Conflict(String),
    /// The record that a form edits has changed since the form was rendered.
    #[error("{}", t!(errors.outdated))]
    Outdated,
    /// Other work held the memory that a large input needs. Nothing was changed.
    #[error("{}", t!(errors.busy))]
    Busy,
    /// The change would make policies or requests impossible to satisfy, or affect memberships that it doesn't name.
    /// The caller must confirm this exact impact.
    #[error("{}", t!(errors.unconfirmed, impact = .0.summary()))]
    Unconfirmed(Impact),
    /// Too many attempts. Holds the seconds to wait.
    #[error("{}", t!(errors.too_many_attempts, count = *.0))]
    TooMany(u64),
    /// An API token exceeded its rate limit. Holds the seconds to wait.
    #[error("{}", t!(errors.rate_limited, count = *.0))]
    RateLimited(u64),
    /// The database is temporarily unavailable.
    #[error(transparent)]
    Unavailable(#[from] Outage),
    /// A server-side failure. The details are for the log, never for the caller.
    #[error("{}", t!(errors.internal))]
    Internal(#[source] InternalError),
}

impl From<FieldErrors> for Error {
    fn from(errors: FieldErrors) -> Self {
        Self::Invalid(errors)
    }
}

impl Error {
    /// Creates an [`Error::Invalid`] for a single field.
    pub fn field(field: &str, message: impl Into<String>) -> Self {
        Self::Invalid(FieldErrors::one(field, message))
    }

    /// Creates an internal error that captures its cause, the calling line and the running operation. For a `Result`,
    /// use [`OrInternal::or_internal`], because `map_err(Error::internal)` would capture a line of the standard
    /// library.
    #[track_caller]
    pub fn internal(cause: impl Into<Cause>) -> Self {
        let (location, operation) = (Location::caller(), Span::current().metadata());
        Self::Internal(InternalError { cause: cause.into(), location, operation })
    }

    /// Logs the error with its causes and origin, and returns the ID by which an operator can find the log line. An
    /// outage fails everything at once, so its errors share one line and its ID for a while.
    pub fn log(&self, message: &str) -> Uuid {
        static OUTAGES: LogThrottle = LogThrottle::new(Duration::from_secs(10));
        static OUTAGE_ID: Mutex<Uuid> = Mutex::new(Uuid::nil());
        let id = Uuid::now_v7();
        if matches!(self, Self::Unavailable(_)) {
            let mut logged = OUTAGE_ID.lock().unwrap_or_else(PoisonError::into_inner);
            if OUTAGES.admit().is_none() {
                return *logged;
            }
            *logged = id;
        }
        let internal = if let Self::Internal(internal) = self { Some(internal) } else { None };
        let operation = internal.and_then(|internal| internal.operation);
        tracing::error!(
            error_id = %id,
            cause = self.causes(),
            operation = operation.map(|span| format!("{}::{}", span.target(), span.name())),
            location = internal.map(|internal| internal.location.to_string()),
            "{message}"
        );
        id
    }

    /// Joins the chain of causes into one line, outermost first. Show the result only to operators, never to callers.
    pub fn causes(&self) -> String {
        let first: &dyn std::error::Error = if let Self::Internal(internal) = self { internal } else { self };
        let causes = std::iter::successors(first.source(), |cause| cause.source()).map(ToString::to_string);
        // Many errors already repeat their source in their own message.
        causes.fold(
            first.to_string(),
            |line, cause| if line.contains(&cause) { line } else { format!("{line}: {cause}") },
        )
    }
}

type Cause = Box<dyn std::error::Error + Send + Sync>;

/// The cause and origin of an [`Error::Internal`].
#[derive(Debug)]
pub struct InternalError {
    cause: Cause,
    location: &'static Location<'static>,
    /// The innermost span. `None` if the log level turns spans off.
    operation: Option<&'static Metadata<'static>>,
}

impl std::fmt::Display for InternalError {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.cause.fmt(formatter)
    }
}

impl std::error::Error for InternalError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        self.cause.source()
    }
}

/// Turns any error into an [`Error::Internal`] that captures the calling line.
pub trait OrInternal<T> {
    fn or_internal(self) -> Result<T, Error>;

    /// Like `or_internal`, but puts `context` before the causes in the log.
    fn or_internal_in(self, context: impl std::fmt::Display) -> Result<T, Error>;
}

impl<T, E: Into<Cause>> OrInternal<T> for Result<T, E> {
    #[track_caller]
    fn or_internal(self) -> Result<T, Error> {
        // Avoid `map_err`, because a closure would hide the caller's location.
        match self {
            Ok(value) => Ok(value),
            Err(cause) => Err(Error::internal(cause)),
        }
    }

    #[track_caller]
    fn or_internal_in(self, context: impl std::fmt::Display) -> Result<T, Error> {
        self.map_err(|cause| WithContext(context.to_string(), cause.into())).or_internal()
    }
}

#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct WithContext(String, #[source] Cause);

#[cfg(test)]
mod tests {
    use super::{Error, OrInternal};
    use sea_orm::DbErr;

    #[derive(Debug, thiserror::Error)]
    #[error("failed to read the key")]
    struct WrapperError(#[source] std::io::Error);

    fn error_line(result: Result<(), Error>) -> u32 {
        let Err(Error::Internal(internal)) = result else { panic!("{result:?}") };
        assert_eq!(internal.location.file(), file!());
        internal.location.line()
    }

    #[test]
    fn internal_error_keeps_its_causes_but_does_not_show_them() {
        let error = Error::internal(WrapperError(std::io::Error::other("disk on fire")));
        assert_eq!(error.causes(), "failed to read the key: disk on fire");
        assert!(!error.to_string().contains("key"), "{error}");
    }

    #[test]
    fn internal_error_captures_the_line_that_failed() {
        assert_eq!(error_line(Err("failed").or_internal()), line!());
        let (query, line) = (|| Ok(Err(DbErr::Custom("failed".into()))?), line!());
        assert_eq!(error_line(query()), line);
    }

    #[test]
    fn context_comes_before_the_causes() {
        let (result, line) = (Err(std::io::Error::other("disk on fire")).or_internal_in("/exports"), line!());
        assert_eq!(result.as_ref().unwrap_err().causes(), "/exports: disk on fire");
        assert_eq!(error_line(result), line);
    }

    #[test]
    fn errors_of_an_outage_share_the_id_of_its_line() {
        let log = || Error::Unavailable(super::Outage::Unreachable).log("failed");
        // At most one of them begins a new line.
        let ids = [log(), log(), log()];
        assert!(!ids[0].is_nil() && (ids[0] == ids[1] || ids[1] == ids[2]), "{ids:?}");
    }

    #[test]
    fn wait_time_uses_singular_for_one_second() {
        assert_eq!(Error::TooMany(1).to_string(), "too many attempts. Try again in 1 second");
        assert_eq!(Error::RateLimited(30).to_string(), "this token sent too many requests. Try again in 30 seconds");
    }
}
