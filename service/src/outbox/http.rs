//! The types shared by outboxes that send by HTTP.

use governance::Timestamp;
use messages::outgoing::{Format, Outcome, WebhookSecret};
use std::time::Duration;
use uuid::Uuid;

/// A message that is sent as an HTTP POST.
pub trait HttpMessage {
    fn post(&self) -> HttpPost<'_>;
}

#[derive(Clone, Copy, Debug)]
pub struct HttpPost<'a> {
    /// The value of the `webhook-id` header.
    pub id: Uuid,
    /// Decides the media type, whether the body is signed, and what a response means.
    pub format: Format,
    pub url: &'a str,
    pub body: &'a str,
    /// The signing secrets, the current one first.
    pub secrets: &'a [WebhookSecret],
}

/// The result of sending an [`HttpPost`] once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpAttempt {
    pub outcome: Outcome,
    /// `None` if no response came.
    pub status: Option<u16>,
    /// The start of the attempt.
    pub at: Timestamp,
    pub took: Duration,
    /// The beginning of the response body.
    pub response: Vec<u8>,
}
