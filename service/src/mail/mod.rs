//! Email to members: composing it, and the operations to view its status, send a test and retry, which need
//! `organization.manage`. [`crate::outbox`] sends the mails.

pub(crate) mod composing;
mod settings;

#[allow(deprecated)]
#[doc(hidden)]
pub use crate::deprecated::mail_sending as sending;
pub use settings::{FailedMail, MailOverview, overview, retry, test};

#[doc(hidden)]
pub use crate::deprecated::mail::*;
