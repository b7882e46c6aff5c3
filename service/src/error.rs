//! Every way in which a verb can end badly. No HTTP here: the doors map it to a status in one table.

use crate::store::Outage;
use governance::impact::Impact;
use governance::{FieldErrors, Permission, Refusal};
use opaque::Opaque;
use thiserror::Error;

/// What went wrong.
#[derive(Debug, Error)]
pub enum Error {
    /// The rules say no.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// Malformed input, field by field.
    #[error("{}", t!(errors.invalid))]
    Invalid(FieldErrors),
    /// It does not exist, or not in the caller's organization. Holds what was looked for.
    #[error("{}", t!(errors.not_found, thing = .0))]
    NotFound(&'static str),
    /// Nobody is authenticated, or no longer.
    #[error("{}", t!(errors.unauthenticated))]
    Unauthenticated,
    /// The email address is unknown or the password is not its; nobody is told which.
    #[error("{}", t!(errors.bad_credentials))]
    BadCredentials,
    /// The organization requires a second factor, and the member has none.
    #[error("{}", t!(errors.second_factor_missing))]
    SecondFactorMissing,
    /// The ID token of a job isn't accepted; holds why.
    #[error("{0}")]
    IdToken(String),
    /// The caller lacks the permission.
    #[error("{}", t!(errors.forbidden, permission = .0.key()))]
    Forbidden(Permission),
    /// The token lacks the scope, or tokens cannot do this at all.
    #[error("{0}")]
    TokenForbidden(String),
    /// Only owners grant or take the role owner, and deactivate or reactivate one another.
    #[error("{}", t!(errors.owners_only))]
    OwnersOnly,
    /// The token acts for another member, who alone may have its secret.
    #[error("{}", t!(errors.not_your_token))]
    NotYourToken,
    /// It clashes with what is there, or with what somebody else just did.
    #[error("{0}")]
    Conflict(String),
    /// No longer returned, since writers wait for each other. It stays for programs that match on it.
    #[error("{}", t!(errors.busy))]
    Busy,
    /// It would make policies or requests impossible, or change memberships that it doesn't name, and the caller has not
    /// confirmed just that.
    #[error("{}", t!(errors.unconfirmed, impact = .0.says()))]
    Unconfirmed(Impact),
    /// Too many attempts; holds the seconds to wait.
    #[error("{}", t!(errors.too_many_attempts, count = *.0))]
    TooMany(u64),
    /// An API token was used too often; holds the seconds to wait.
    #[error("{}", t!(errors.rate_limited, count = *.0))]
    RateLimited(u64),
    /// The database can't do its work for now.
    #[error(transparent)]
    Unavailable(#[from] Outage),
    /// Our fault. The text is for the log, never for the caller.
    #[error("{}", t!(errors.internal))]
    Internal(#[source] Opaque),
}

impl From<FieldErrors> for Error {
    fn from(errors: FieldErrors) -> Self {
        Self::Invalid(errors)
    }
}

impl Error {
    /// One field that cannot be accepted.
    pub fn field(field: &str, message: impl Into<String>) -> Self {
        Self::Invalid(FieldErrors::one(field, message))
    }

    /// An internal error that tells the log what happened.
    pub fn internal(cause: impl std::fmt::Display) -> Self {
        Self::Internal(Opaque(cause.to_string()))
    }
}

mod opaque {
    /// The cause of an internal error, as text for the log.
    #[derive(Debug, thiserror::Error)]
    #[error("{0}")]
    pub struct Opaque(pub(super) String);
}

#[cfg(test)]
mod tests {
    use super::Error;

    #[test]
    fn one_second_to_wait_is_told_as_one() {
        assert_eq!(Error::TooMany(1).to_string(), "too many attempts. Try again in 1 second");
        assert_eq!(Error::RateLimited(30).to_string(), "this token sent too many requests. Try again in 30 seconds");
    }
}
