//! Email for members: composing it, and the operations for its status, tests and retries, which need `organization.manage`.
//! [`crate::outbox`] sends it.

pub(crate) mod composing;
mod settings;

#[allow(deprecated)]
pub use crate::deprecated::mail_sending as sending;
pub use settings::{FailedMail, Overview, overview, retry, test};
