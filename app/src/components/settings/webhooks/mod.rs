//! Components for webhooks and their deliveries.

mod attempts;
mod deliveries;
mod fields;
mod labels;
mod presets;
mod request;
mod row;
mod secret;
mod state;
mod status;
mod targets;

pub use attempts::AttemptList;
pub use deliveries::DeliveryTable;
pub use fields::WebhookFields;
pub use labels::{describe_event_patterns, display_host, event_title};
pub use presets::{EventPreset, EventPresets};
pub use request::RequestCard;
pub use row::WebhookRow;
pub use secret::{NewSigningSecret, RotateSecretCard, SecretCard};
pub use state::{DeliveryBadge, WebhookBadge, delivery_state_label, describe_attempt, poll_delay_ms};
pub use status::WebhookStatus;
pub use targets::TargetChoices;
