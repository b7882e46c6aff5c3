//! Errors that can occur during a login with a provider.

use crate::issuers::IssuerFetchError;
use crate::jwt::InvalidToken;

/// The cause of a failed login with a provider. Its `Display` text is for the log.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignOnError {
    /// The connection failed, or the provider returned a server error.
    #[error("it can't be reached: {0}")]
    Unreachable(String),
    /// The provider's discovery document or response is unusable, or the provider rejected our client settings.
    #[error("its settings don't fit: {0}")]
    Misconfigured(String),
    /// The callback's `iss` parameter names a different issuer.
    #[error("the answer came from {0:?}")]
    IssuerMismatch(String),
    /// The callback has no `iss` parameter, although the provider advertises support for it.
    #[error("the answer has no `iss`, but the provider says that it always sends it")]
    MissingIssuer,
    /// The authorization code is expired, already used or unknown to the provider.
    #[error("it refused the code: {0}")]
    CodeRejected(String),
    #[error("its ID token isn't valid: {0}")]
    InvalidIdToken(#[from] InvalidToken),
    /// The provider omitted the groups, because there are too many.
    #[error("it left out the groups, because there are too many")]
    TooManyGroups,
    /// The claim with this name can't be parsed as groups.
    #[error("the claim {0} has a form that can't be read as groups")]
    UnreadableGroups(String),
}

impl SignOnError {
    /// Returns a message that tells the user what happened and what to do.
    pub fn user_message(&self, provider: &str) -> String {
        match self {
            Self::Unreachable(_) => t!(single_sign_on.no_answer, provider),
            Self::Misconfigured(_) => t!(single_sign_on.misconfigured, provider),
            Self::IssuerMismatch(_) => t!(single_sign_on.other_provider, provider),
            Self::MissingIssuer => t!(single_sign_on.provider_unnamed, provider),
            Self::CodeRejected(_) => t!(single_sign_on.code_refused, provider),
            Self::InvalidIdToken(InvalidToken::Expired | InvalidToken::NotYetValid) => {
                t!(single_sign_on.expired, provider)
            }
            Self::InvalidIdToken(InvalidToken::Issuer(_)) => t!(single_sign_on.other_issuer, provider),
            Self::InvalidIdToken(InvalidToken::Audience(_)) => t!(single_sign_on.other_application, provider),
            Self::InvalidIdToken(InvalidToken::Nonce) => t!(single_sign_on.other_login, provider),
            Self::InvalidIdToken(InvalidToken::Signature) => t!(single_sign_on.bad_signature, provider),
            Self::InvalidIdToken(InvalidToken::Unreadable) => t!(single_sign_on.unusable, provider),
            Self::TooManyGroups => t!(single_sign_on.too_many_groups, provider),
            Self::UnreadableGroups(_) => t!(single_sign_on.unreadable_groups, provider),
        }
    }
}

impl From<IssuerFetchError> for SignOnError {
    fn from(error: IssuerFetchError) -> Self {
        match error {
            IssuerFetchError::Unavailable(detail) => Self::Unreachable(detail),
            IssuerFetchError::Unusable(detail) => Self::Misconfigured(detail),
        }
    }
}
