//! The calls that Countersign makes to GitHub and GitLab.

use chrono::TimeDelta;
use governance::CodeHost;
use governance::delivery::pipelines::{HostRun, Origin};
use secrecy::SecretString;

/// Each call must end within 15 seconds, and follow no redirect.
#[async_trait::async_trait]
pub trait CodeHostApi: std::fmt::Debug + Send + Sync {
    /// Returns the token's account.
    async fn identify(&self, access: &HostAccess) -> Result<HostAccount, HostError>;

    /// Reads the origin's run. Can leave out the jobs of an unfinished run at GitHub, which delays the news of their end.
    async fn read_run(&self, access: &HostAccess, origin: &Origin) -> Result<HostRun, HostError>;

    async fn rerun(&self, access: &HostAccess, origin: &Origin, job: u64) -> Result<(), HostError>;
}

/// A token, with the only address that can get it.
#[derive(Clone, Debug)]
pub struct HostAccess {
    pub host: CodeHost,
    pub api_url: String,
    pub token: SecretString,
}

impl HostAccess {
    pub fn new(host: CodeHost, issuer: &str, token: SecretString) -> Self {
        Self { host, api_url: host.api_url(issuer), token }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostAccount {
    pub id: u64,
    pub name: String,
    pub email: Option<String>,
}

/// A failed call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostError {
    pub kind: HostErrorKind,
    /// The host's answer on one line, or the reason why there was none.
    pub answer: String,
    /// The time for which the host wants no further call with this token.
    pub retry_after: Option<TimeDelta>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostErrorKind {
    /// The host doesn't accept the token.
    TokenRefused,
    /// The host won't do this.
    Refused,
    /// No answer, a server error or a rate limit. The call can have had its effect.
    Unavailable,
}

impl HostError {
    pub fn token_refused(answer: impl Into<String>) -> Self {
        Self { kind: HostErrorKind::TokenRefused, answer: answer.into(), retry_after: None }
    }

    pub fn refused(answer: impl Into<String>) -> Self {
        Self { kind: HostErrorKind::Refused, answer: answer.into(), retry_after: None }
    }

    pub fn unavailable(answer: impl Into<String>) -> Self {
        Self { kind: HostErrorKind::Unavailable, answer: answer.into(), retry_after: None }
    }
}
