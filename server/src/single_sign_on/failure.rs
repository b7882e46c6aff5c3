//! Why a provider couldn't say who somebody is.

use crate::issuers::Unread;
use crate::jwt::InvalidToken;

/// What went wrong, with details for the log.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// There is no connection, or its server has an error.
    #[error("it can't be reached: {0}")]
    Away(String),
    /// What it says of itself can't be used.
    #[error("its settings don't fit: {0}")]
    Settings(String),
    /// Someone else sent the answer.
    #[error("the answer came from {0:?}")]
    Another(String),
    /// The answer doesn't say who sent it, though the provider always does.
    #[error("the answer has no `iss`, but the provider says that it always sends it")]
    Nameless,
    /// It no longer takes the code, or never gave it.
    #[error("it refused the code: {0}")]
    Code(String),
    /// It says who somebody is in a way that can't be trusted.
    #[error("its ID token isn't valid: {0}")]
    Token(#[from] InvalidToken),
    /// It left the groups out, since there are too many.
    #[error("it left out the groups, because there are too many")]
    TooManyGroups,
    /// With the name of the claim.
    #[error("the claim {0} has a form that can't be read as groups")]
    UnreadableGroups(String),
}

impl Failure {
    /// What happened, and what to do, for the person who wants to log in.
    pub fn says(&self, provider: &str) -> String {
        match self {
            Self::Away(_) => t!(single_sign_on.no_answer, provider),
            Self::Settings(_) => t!(single_sign_on.misconfigured, provider),
            Self::Another(_) => t!(single_sign_on.other_provider, provider),
            Self::Nameless => t!(single_sign_on.provider_unnamed, provider),
            Self::Code(_) => t!(single_sign_on.code_refused, provider),
            Self::Token(InvalidToken::Expired | InvalidToken::NotYetValid) => t!(single_sign_on.expired, provider),
            Self::Token(InvalidToken::Issuer(_)) => t!(single_sign_on.other_issuer, provider),
            Self::Token(InvalidToken::Audience(_)) => t!(single_sign_on.other_application, provider),
            Self::Token(InvalidToken::Nonce) => t!(single_sign_on.other_login, provider),
            Self::Token(InvalidToken::Signature) => t!(single_sign_on.bad_signature, provider),
            Self::Token(InvalidToken::Unreadable) => t!(single_sign_on.unusable, provider),
            Self::TooManyGroups => t!(single_sign_on.too_many_groups, provider),
            Self::UnreadableGroups(_) => t!(single_sign_on.unreadable_groups, provider),
        }
    }
}

impl From<Unread> for Failure {
    fn from(error: Unread) -> Self {
        match error {
            Unread::Away(why) => Self::Away(why),
            Unread::Unusable(why) => Self::Settings(why),
        }
    }
}
