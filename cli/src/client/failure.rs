//! The errors that a command can fail with.

use super::Flags;
use crate::exit;
use crate::output::{BOLD, DIM, RED, reveal_controls};
use governance::authoring::impact::{Impact, PolicyImpact};
use governance::ids::RequestId;
use governance::wire::requests::RequestRef;
use governance::{Digest, FieldError, Violation};
use serde::Deserialize;
use std::io::{self, Write};
use std::time::Duration;

#[derive(Debug)]
pub enum CliFailure {
    /// A local input is invalid or missing, such as the URL, an argument, a file or the credentials.
    InvalidInput(String),
    /// No Countersign server responds at the URL, and retrying won't help.
    Unreachable(String),
    /// The server is temporarily unavailable: it's restarting, or the network or a proxy is failing.
    Unavailable {
        message: String,
        /// The HTTP status, if there was a response.
        status: Option<u16>,
        /// The delay from the `Retry-After` header.
        retry_after: Option<Duration>,
    },
    /// The server refused the operation.
    Refused(Box<ProblemDetails>),
}

/// The body of an error response (RFC 9457).
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ProblemDetails {
    /// The URL that documents the problem type.
    #[serde(rename = "type", default)]
    kind: String,
    pub title: String,
    #[serde(default)]
    pub detail: String,
    #[serde(default)]
    pub violations: Vec<Violation>,
    #[serde(default)]
    pub errors: Vec<FieldError>,
    /// The newer request, if approving an older one needs confirmation.
    #[serde(default)]
    pub superseded_by: Option<RequestRef>,
    /// The request that the idempotency key has opened with another body.
    #[serde(default)]
    pub key_used_for: Option<RequestId>,
    /// The policies that the change would make impossible to satisfy. Set if the user can confirm the change anyway.
    #[serde(default)]
    pub impact: Option<Impact>,
    /// The digest to pass with `--confirm`.
    #[serde(default)]
    pub confirm: Option<Digest>,
    /// The delay before a retry. Only set for rate limits.
    #[serde(skip)]
    pub retry_after: Option<Duration>,
}

impl CliFailure {
    /// Prints the failure and returns its exit status.
    pub fn print(&self, flags: &Flags, err: &mut dyn Write) -> io::Result<u8> {
        match self {
            Self::InvalidInput(message) => writeln!(err, "{RED}{}{RED:#}: {message}", t!(common.error))?,
            Self::Unreachable(message) | Self::Unavailable { message, .. } => {
                writeln!(err, "{RED}{}{RED:#}: {message}", t!(connection.not_reachable))?
            }
            Self::Refused(problem) => problem.print(flags, err)?,
        }
        Ok(self.exit_status())
    }

    pub fn exit_status(&self) -> u8 {
        match self {
            Self::InvalidInput(_) => exit::USAGE_OR_IO,
            Self::Unreachable(_) | Self::Unavailable { .. } => exit::UNREACHABLE,
            Self::Refused(_) => exit::REFUSED,
        }
    }

    /// Returns the minimum delay before a retry, or `None` if retrying won't help.
    pub fn min_retry_delay(&self) -> Option<Duration> {
        match self {
            Self::Unavailable { retry_after: after, .. } => Some(after.unwrap_or_default()),
            Self::Refused(problem) => problem.retry_after,
            Self::InvalidInput(_) | Self::Unreachable(_) => None,
        }
    }

    /// Returns whether a rate limit rejected the call. The server did nothing, so any call is safe to retry.
    pub fn is_rate_limited(&self) -> bool {
        match self {
            Self::Unavailable { status, .. } => *status == Some(429),
            Self::Refused(problem) => problem.retry_after.is_some(),
            Self::InvalidInput(_) | Self::Unreachable(_) => false,
        }
    }

    /// Returns whether the server is up but asks for a later retry, or rolled the call back
    /// ([`Self::conflict_as_temporary`]).
    pub fn is_server_busy(&self) -> bool {
        self.is_rate_limited() || matches!(self, Self::Unavailable { status: Some(409 | 503), .. })
    }

    /// Makes a `conflict` or `busy` refusal retryable: the server rolled the call back because of a concurrent change.
    /// Only use this for calls that can't have any other kind of conflict.
    #[must_use]
    pub fn conflict_as_temporary(self) -> Self {
        match self {
            Self::Refused(problem) if matches!(problem.code(), "conflict" | "busy") => {
                Self::Unavailable { message: problem.detail, status: Some(409), retry_after: None }
            }
            other => other,
        }
    }

    /// Returns the problem code of a refusal, or an empty string for other failures.
    pub fn code(&self) -> &str {
        match self {
            Self::Refused(problem) => problem.code(),
            _ => "",
        }
    }
}

impl ProblemDetails {
    /// Returns the stable kebab-case code, such as `already-claimed`.
    pub fn code(&self) -> &str {
        self.kind.rsplit_once("#problem-").map_or("", |(_, code)| code)
    }

    /// Prints the refusal with all its violations, field errors and hints.
    pub fn print(&self, flags: &Flags, err: &mut dyn Write) -> io::Result<()> {
        // The detail of invalid input repeats the errors, with the API's names of the fields.
        let repeats_errors = self.errors.iter().any(|error| self.detail.contains(&error.message));
        let summary =
            reveal_controls(if self.detail.is_empty() || repeats_errors { &self.title } else { &self.detail });
        writeln!(err, "{RED}{}{RED:#}: {summary}", t!(connection.refused))?;
        for Violation { code, message, policy, .. } in &self.violations {
            // Many messages already start with the policy name.
            let policy = policy.as_deref().filter(|policy| !message.starts_with(policy));
            let policy = policy.map_or_else(String::new, |policy| format!("{}: ", reveal_controls(policy)));
            let message = reveal_controls(message);
            writeln!(err, "  {BOLD}{policy}{BOLD:#}{message} {DIM}({code}){DIM:#}")?;
        }
        for FieldError { field, message } in &self.errors {
            writeln!(err, "  {BOLD}{}{BOLD:#}: {}", reveal_controls(&flags.rename(field)), reveal_controls(message))?;
        }
        for PolicyImpact { name, reasons, .. } in self.impact.iter().flat_map(|impact| &impact.policies) {
            writeln!(err, "  {BOLD}{}{BOLD:#}: {}", reveal_controls(name), reveal_controls(&reasons.join("; ")))?;
        }
        if let Some(confirm) = &self.confirm {
            writeln!(err, "  {DIM}{}{DIM:#}", t!(connection.confirm_hint, digest = confirm))?;
        }
        if self
            .violations
            .iter()
            .any(|violation| violation.code == "unknown-trigger" && violation.message.contains("triggeredBy"))
        {
            writeln!(err, "  {DIM}{}{DIM:#}", t!(connection.triggered_by_hint))?;
        }
        if self.violations.iter().any(Violation::is_freeze) {
            writeln!(err, "  {DIM}{}{DIM:#}", t!(connection.freeze_hint))?;
        }
        if self.code() == "break-glass-active" {
            writeln!(err, "  {DIM}{}{DIM:#}", t!(connection.add_to_session_hint))?;
        }
        if self.code() == "unauthenticated" {
            writeln!(err, "  {DIM}{}{DIM:#}", t!(connection.login_hint))?;
        }
        Ok(())
    }
}
