//! Email transport. `messages::mail` decides the content, timing and retries, and `service::outbox` stores the queue
//! and the results.

mod greeting;
mod message;
mod oauth;
mod outbox;
mod relay;
mod settings;
mod transport;

pub use settings::{MailConfigError, Mailer};
pub use transport::MailTransport;
