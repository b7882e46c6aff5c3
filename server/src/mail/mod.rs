//! Email transport. `messages::mail` decides the content, timing and retries, and `service::outbox` stores the queue
//! and the results.
//!
//! # Details that the manual leaves out
//!
//! - Ordinary emails, alerts and emails about accounts each have their own outbox and connections. Together they start
//!   up to 10 sends at a time. A stalled send stops counting after a few seconds, so it delays the others no longer
//!   than that.
//! - Only two refusals are final. The address is wrong if `RCPT TO` gets a code such as `5.1.1`. The email is too large
//!   if the code is `5.3.4` or `5.2.3`, or if its content gets 552 without such a code. Every other refusal is retried,
//!   so that the alert for unsent emails fires.
//! - An email has a text part and an HTML part, and loads nothing from other servers. People's text is escaped and
//!   shortened, as in chat messages.
//! - An email about a pending request says if someone rejected the same payload, or a release in it. So does a direct
//!   message in Slack.

mod greeting;
mod message;
mod oauth;
mod outbox;
mod relay;
mod settings;
mod transport;

pub use settings::{MailConfigError, Mailer};
pub use transport::MailTransport;
