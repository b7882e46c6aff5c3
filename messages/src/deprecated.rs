//! Former names of what the operations of `service` take or return, so that programs for 0.2.0 still compile.

use crate::mail::{MailPurpose, NextMailStep, SmtpOutcome, SmtpStage};
use crate::outgoing::{AllowedNetwork, Chat, DeliveryOutcome, Endpoint, Format, NextDeliveryStep, TransportError, WebhookSettings};
use crate::webhooks::{RotateBody, WebhookBody};
use governance::event::NotificationKind;
use governance::{FieldErrors, Timestamp};

pub mod mail {
    #[deprecated = "use `SmtpOutcome`"] pub use crate::mail::SmtpOutcome as Outcome;
    #[deprecated = "use `RenderedEmail`"] pub use crate::mail::RenderedEmail as Letter;
    #[deprecated = "use `MailPurpose`"] pub use crate::mail::MailPurpose as Occasion;
    #[deprecated = "use `NextMailStep`"] pub use crate::mail::NextMailStep as Next;
}

pub mod outgoing {
    #[deprecated = "use `DeliveryOutcome`"] pub use crate::outgoing::DeliveryOutcome as Outcome;
    #[deprecated = "use `AllowedNetwork`"] pub use crate::outgoing::AllowedNetwork as Network;
    #[deprecated = "use `WebhookMessage`"] pub use crate::outgoing::WebhookMessage as Message;
    #[deprecated = "use `WebhookSignatureError`"] pub use crate::outgoing::WebhookSignatureError as BadSignature;
    #[deprecated = "use `ParseSecretError`"] pub use crate::outgoing::ParseSecretError as BadSecret;
    #[deprecated = "use `ParseNetworkError`"] pub use crate::outgoing::ParseNetworkError as BadNetwork;
    #[deprecated = "use `TransportError`"] pub use crate::outgoing::TransportError as Fault;
    #[deprecated = "use `NextDeliveryStep`"] pub use crate::outgoing::NextDeliveryStep as Next;
}

#[doc(hidden)]
impl Chat {
    #[deprecated = "use `resolve`"] pub fn at(self, endpoint: &Endpoint) -> Self { Self::resolve(self, endpoint) }
}

#[doc(hidden)]
impl DeliveryOutcome {
    #[deprecated = "use `from_response`"] pub fn of_answer(status: u16, retry_after: Option<&str>, now: Timestamp) -> Self { Self::from_response(status, retry_after, now) }
    #[deprecated = "use `from_transport_error`"] pub fn of_fault(error: &TransportError) -> Self { Self::from_transport_error(error) }
    #[deprecated = "use `next_step`"] pub fn next(&self, attempt: u32, now: Timestamp, random: u64) -> NextDeliveryStep { Self::next_step(self, attempt, now, random) }
    #[deprecated = "use `retry_at`"] pub fn again(&self, attempt: u32, now: Timestamp, random: u64) -> Timestamp { Self::retry_at(self, attempt, now, random) }
    #[deprecated = "use `paused_until`"] pub fn pause(&self, format: Format, status: Option<u16>, next: NextDeliveryStep, now: Timestamp) -> Option<Timestamp> { Self::paused_until(self, format, status, next, now) }
}

#[doc(hidden)]
impl Format {
    #[deprecated = "use `is_ordered`"] pub const fn in_order(self) -> bool { Self::is_ordered(self) }
}

#[doc(hidden)]
impl MailPurpose {
    #[deprecated = "use `notification_kind`"] pub const fn kind(self) -> Option<NotificationKind> { Self::notification_kind(self) }
}

#[doc(hidden)]
impl RotateBody {
    #[deprecated = "use `validate`"] pub fn check(&self) -> Result<u32, FieldErrors> { Self::validate(self) }
}

#[doc(hidden)]
impl SmtpOutcome {
    #[deprecated = "use `from_smtp_reply`"] pub fn of_refusal(code: u16, text: &str, error: String) -> Self { Self::from_smtp_reply(SmtpStage::Recipient, code, text, error) }
    #[deprecated = "use `from_smtp_reply`"] pub fn from_smtp_rejection(status: u16, text: &str, error: String) -> Self { Self::from_smtp_reply(SmtpStage::Recipient, status, text, error) }
    #[deprecated = "use `next_step`"] pub fn next(&self, attempt: u32, now: Timestamp, random: u64) -> NextMailStep { Self::next_step(self, attempt, now, random) }
}

#[doc(hidden)]
impl WebhookBody {
    #[deprecated = "use `validate`"] pub fn check(&self, allowed: &[AllowedNetwork]) -> Result<WebhookSettings, FieldErrors> { Self::validate(self, allowed) }
}
