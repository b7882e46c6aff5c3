//! The types shared by outboxes that send by HTTP.

use governance::Timestamp;
use messages::outgoing::{DeliveryOutcome, Format, WebhookSecret};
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
    /// Determines the media type, whether the body is signed, and how a response is interpreted.
    pub format: Format,
    pub url: &'a str,
    pub body: &'a str,
    /// The signing secrets, the current one first.
    pub secrets: &'a [WebhookSecret],
}

/// The result of sending an [`HttpPost`] once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpAttempt {
    pub outcome: DeliveryOutcome,
    /// The HTTP status code, or `None` if there was no response.
    pub status: Option<u16>,
    /// The time at which the attempt started.
    pub at: Timestamp,
    /// The duration of the attempt.
    pub took: Duration,
    /// The beginning of the response body.
    pub response: Vec<u8>,
}
