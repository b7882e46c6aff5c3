//! The reason and confirmation that accompany a policy change.

use governance::payloads::payload::Digest;

/// The reason for a policy change. If no one could approve policy changes or break-glass afterwards (a lockout), the
/// change also needs `confirmed`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChangeReason {
    /// The reason that approvers see. Policies can require one.
    pub reason: String,
    /// The digest of the lockout that the caller has confirmed, from [`crate::Error::Unconfirmed`].
    pub confirmed: Option<Digest>,
    /// The person who started the job, if an API token makes the change. They count as its requester.
    pub triggered_by: Option<String>,
}

impl ChangeReason {
    pub fn new(reason: impl Into<String>, confirmed: Option<Digest>) -> Self {
        Self { reason: reason.into(), confirmed, triggered_by: None }
    }
}

impl From<&str> for ChangeReason {
    fn from(reason: &str) -> Self {
        Self::new(reason, None)
    }
}

impl From<&String> for ChangeReason {
    fn from(reason: &String) -> Self {
        Self::new(reason, None)
    }
}
