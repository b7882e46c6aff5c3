//! Rules for outgoing webhooks: event filters, bodies, signatures, allowed addresses and retries. The server runs the
//! outbox and makes the connections.
//!
//! | item | purpose | standard |
//! |---|---|---|
//! | [`EventFilter`] | the events that a webhook subscribes to | |
//! | [`cloud_event()`] | the body | CloudEvents 1.0 (JSON format) |
//! | [`CdEventsVersion`] | the format of approval events | CDEvents, the draft of 0.6.0 |
//! | [`ExecutorSettings`], [`execution_event()`] | an executor's endpoint and body | CloudEvents 1.0 (JSON format) |
//! | [`WebhookSecret`], [`WebhookMessage`] | the signature | Standard Webhooks |
//! | [`slack`], [`Chat`] | chat messages and responses | Slack's Block Kit and incoming webhooks |
//! | [`teams`] | chat messages | Adaptive Cards 1.4 |
//! | [`Endpoint`], [`AllowedNetwork`] | URLs and allowed addresses | IANA's special-purpose address registries |
//! | [`DeliveryOutcome`], [`NextDeliveryStep`] | retrying, pausing and giving up | Standard Webhooks |
//!
//! # Rules
//!
//! - Delivery is at least once. All attempts of a delivery have the same `webhook-id`, including manual ones, so a
//!   receiver can detect duplicates. Events can arrive out of sequence.
//! - A webhook is called at a checked IP address, because its host name could resolve to another address a moment
//!   later. Callers must connect to an address from [`Endpoint::allowed_addresses`], and must not follow redirects.
//! - Creating, changing, disabling and deleting a webhook and rotating its secret are recorded as events, and delivered
//!   to subscribed webhooks. Attempts and manual retries aren't: they resend the same bytes to the same URL, and the
//!   delivery has its own list of attempts. An event about a delivery would also be delivered itself, in an endless
//!   loop.

mod address;
mod attempts;
mod cdevents;
mod chat;
pub(crate) mod cloud_event;
mod endpoint;
mod event_message;
pub(crate) mod event_text;
mod execution_event;
mod executor;
mod filter;
mod pause;
mod secret;
pub mod slack;
mod targets;
pub mod teams;

pub use address::{AllowedNetwork, ForbiddenAddress, ParseNetworkError, check_address};
pub use attempts::{
    DeliveryOutcome, MAX_ATTEMPTS, MAX_DEAD_DELIVERIES, MAX_RESPONSE_BYTES, NextDeliveryStep, TransportError,
    auto_disable_reason, parse_retry_after, response_excerpt,
};
pub use cdevents::CdEventsVersion;
pub use chat::Chat;
pub use cloud_event::{TEST_TYPE, cloud_event, event_type, test_event};
pub use endpoint::{Endpoint, ParseEndpointError};
pub use event_message::EventMessage;
pub use execution_event::{EXECUTION_TYPE, ExecutionHandover, execution_event};
pub use executor::ExecutorSettings;
pub use filter::{EventFilter, event_categories};
pub use secret::{ParseSecretError, WebhookMessage, WebhookSecret, WebhookSignatureError};
pub use targets::{EventTargets, TargetFilter, TargetNames};

use serde::{Deserialize, Serialize};

/// The format in which a webhook receives events.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::EnumString, strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Format {
    /// CloudEvents, signed according to Standard Webhooks.
    #[default]
    Standard,
    /// Messages for an incoming webhook of Slack, Mattermost or Rocket.Chat. The URL is the secret, so it's never shown
    /// in full after it's saved.
    Slack,
    /// Adaptive Cards for a workflow of Microsoft Teams. The URL is the secret, too.
    Teams,
}

impl Format {
    /// All formats, in display order.
    pub const ALL: [Self; 3] = [Self::Standard, Self::Slack, Self::Teams];

    /// Whether the body is a chat message, as opposed to a CloudEvent.
    pub const fn is_chat(self) -> bool {
        match self {
            Self::Standard => false,
            Self::Slack | Self::Teams => true,
        }
    }

    /// Whether several chat apps read this format, so that a webhook has a [`Chat`].
    pub const fn has_chat_apps(self) -> bool {
        match self {
            Self::Slack => true,
            Self::Standard | Self::Teams => false,
        }
    }

    /// Whether deliveries are signed with a secret. Otherwise the URL is the secret, and is masked.
    pub const fn is_signed(self) -> bool {
        match self {
            Self::Standard => true,
            Self::Slack | Self::Teams => false,
        }
    }
}

/// A webhook's validated settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookSettings {
    pub name: String,
    pub format: Format,
    pub endpoint: Endpoint,
    pub events: EventFilter,
    pub enabled: bool,
    /// `None` if the input doesn't specify a version.
    pub cdevents: Option<CdEventsVersion>,
    /// `None` if the input doesn't specify a chat app.
    pub chat: Option<Chat>,
}
