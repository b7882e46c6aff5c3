//! The REST API's request and response types for webhooks and their deliveries.

use crate::outgoing::{
    AllowedNetwork, CdEventsVersion, Chat, Endpoint, EventFilter, Format, TargetNames, WebhookSettings,
};
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::{DeliveryId, EventId, WebhookId};
use governance::support::fields::{FieldErrors, check_hours, required_line};
use governance::wire::Ref;
use serde::{Deserialize, Serialize};

/// The body of `POST /webhooks` and `PUT /webhooks/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct WebhookBody {
    pub name: String,
    /// The event format. Defaults to `standard`. Can't be changed after the webhook is created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<Format>,
    /// The HTTPS URL that receives events. To keep a Slack webhook's URL, leave this empty or send the masked URL.
    pub url: String,
    /// The events to send: single kinds (`request.approved`), whole categories (`request.*`), or `*`.
    pub events: Vec<String>,
    /// Whether events are sent. Enabling a disabled webhook resets the failures that disabled it.
    #[serde(default = "yes")]
    pub enabled: bool,
    /// The CDEvents version for approval events in the `standard` format: `0.4.1` or `0.6.0-draft`. If omitted, a new
    /// webhook gets `0.4.1`, and an existing one keeps its value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cdevents: Option<CdEventsVersion>,
    /// The chat app for the `slack` format: `slack` (also for Mattermost), `rocketchat`, or `auto` to detect it from
    /// the URL. If omitted, a new webhook gets `auto`, and an existing one keeps its value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chat: Option<Chat>,
    /// Limits the webhook to events about these projects or `clusters`, by slug or id. If omitted, an existing webhook
    /// keeps its value. With both lists empty, it isn't limited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub projects: Option<Vec<String>>,
    /// Like `projects`. A cluster includes the environments on it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clusters: Option<Vec<String>>,
}

/// The serde default for `enabled`.
const fn yes() -> bool {
    true
}

impl WebhookBody {
    /// Validates the body. `allow` are the networks that the configuration allows webhooks to call.
    pub fn validate(&self, allow: &[AllowedNetwork]) -> Result<WebhookSettings, FieldErrors> {
        let mut errors = FieldErrors::default();
        let name = required_line(&mut errors, "name", &self.name, MAX_NAME_CHARS);
        let endpoint = Endpoint::validate("url", &self.url, allow);
        let events = EventFilter::parse("events", &self.events);
        let format = self.format.unwrap_or_default();
        if self.cdevents.is_some() && format.is_chat() {
            errors.add("cdevents", t!(webhooks.standard_format_only));
        }
        if self.chat.is_some() && !format.has_chat_apps() {
            errors.add("chat", t!(webhooks.slack_format_only));
        }
        match (endpoint, events) {
            (Ok(endpoint), Ok(events)) => {
                let (enabled, cdevents, chat) = (self.enabled, self.cdevents, self.chat);
                errors.or(WebhookSettings { name, format, endpoint, events, enabled, cdevents, chat })
            }
            (endpoint, events) => {
                let others = [endpoint.err(), events.err()].into_iter().flatten();
                errors.0.extend(others.flat_map(|errors| errors.0));
                Err(errors)
            }
        }
    }
}

const MAX_NAME_CHARS: usize = 100;

/// A webhook. Its secret is only returned when it's created.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct WebhookView {
    pub id: WebhookId,
    pub name: String,
    pub format: Format,
    /// The URL. Masked after the host for a chat webhook, because the rest is a secret.
    pub url: String,
    pub events: Vec<String>,
    /// The CDEvents version for approval events. Absent for a chat webhook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cdevents: Option<CdEventsVersion>,
    /// The chat app that receives the messages. Only present for a Slack webhook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chat: Option<Chat>,
    pub enabled: bool,
    /// The reason why Countersign disabled the webhook, as a sentence without a full stop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disabled_because: Option<String>,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The time until which deliveries are also signed with the previous secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub previous_secret_until: Option<Timestamp>,
    /// The time until which nothing but tests is sent, because the receiver asked for that or failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub paused_until: Option<Timestamp>,
    /// The most recently attempted delivery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_delivery: Option<LastDelivery>,
    /// The number of deliveries that are waiting to be sent.
    pub waiting: u64,
    /// The number of deliveries that were given up.
    pub dead: u64,
    /// The slugs of the projects that the webhook is limited to. A deleted one has its id.
    pub projects: Vec<String>,
    /// The same for clusters. With both lists empty, the webhook isn't limited.
    pub clusters: Vec<String>,
}

impl WebhookView {
    pub fn targets(&self) -> TargetNames {
        TargetNames { projects: self.projects.clone(), clusters: self.clusters.clone() }
    }
}

/// The result of the most recently attempted delivery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LastDelivery {
    pub id: DeliveryId,
    pub state: DeliveryState,
    /// The time of the last attempt.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The HTTP status of the response, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The reason for the failure. Absent if the attempt succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

/// A new webhook with its secret, shown once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct WebhookCreated {
    pub webhook: WebhookView,
    /// The signing secret as `whsec_` plus base64, the format of Standard Webhooks libraries. Absent for a Slack
    /// webhook, whose URL is the secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
}

/// The body of `POST /webhooks/{id}/secret`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RotateBody {
    /// The number of hours for which deliveries are also signed with the previous secret: 0 to 168. Defaults to 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 0, maximum = 168))]
    pub keep_previous_hours: Option<u32>,
}

impl RotateBody {
    /// Validates and returns the number of hours for which the previous secret stays valid.
    pub fn validate(&self) -> Result<u32, FieldErrors> {
        let mut errors = FieldErrors::default();
        let hours = check_hours(&mut errors, "keepPreviousHours", self.keep_previous_hours);
        errors.or(hours)
    }
}

/// The new secret of a webhook, shown once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct SecretRotated {
    pub secret: String,
    /// The time until which deliveries are also signed with the previous secret.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub previous_valid_until: Timestamp,
}

/// The state of a delivery.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum DeliveryState {
    /// The delivery is waiting for its first attempt or a retry.
    Waiting,
    /// The receiver accepted the delivery.
    Delivered,
    /// The delivery was given up. You can retry it manually.
    Dead,
    /// Before the delivery succeeded, the webhook was disabled, or it could no longer get the request.
    Cancelled,
}

impl DeliveryState {
    /// All states, in the order in which filters show them.
    pub const ALL: [Self; 4] = [Self::Waiting, Self::Delivered, Self::Dead, Self::Cancelled];
}

/// The delivery of one event to one webhook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct DeliveryView {
    /// The value of the `webhook-id` header, which is the same for every attempt.
    pub id: DeliveryId,
    pub webhook: Ref,
    /// Absent for a test delivery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub event: Option<DeliveredEvent>,
    /// The CloudEvents type.
    #[serde(rename = "type")]
    pub kind: String,
    pub state: DeliveryState,
    /// The number of attempts so far.
    pub attempts: u32,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The time of the next attempt, if the delivery is waiting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub next_attempt_at: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub delivered_at: Option<Timestamp>,
    /// The last attempt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<AttemptView>,
}

/// The event that a delivery carries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DeliveredEvent {
    pub id: EventId,
    pub sequence: i64,
    /// Absent if the stored event can't be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<EventKind>,
    /// The event's subject, such as "#42 release.deploy to api / production" or "team SRE".
    pub subject: String,
}

/// One attempt at a delivery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct AttemptView {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The HTTP status of the response, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The reason for the failure, as a sentence without a full stop. Absent if the attempt succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// The attempt's duration in milliseconds.
    pub took_ms: u32,
    /// The start of the response body, at most 4 kB.
    pub response: String,
}

/// A delivery with its body and all its attempts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DeliveryDetail {
    pub delivery: DeliveryView,
    /// The body that is sent.
    pub body: String,
    /// The attempts, oldest first.
    pub attempts: Vec<AttemptView>,
}

/// The number of deliveries that were queued for a retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Retried {
    pub retried: u64,
}
