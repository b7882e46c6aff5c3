//! Email to members: composing it, and the operations to view its status, send a test and retry, which need
//! `organization.manage`. [`crate::outbox`] sends the mails.

pub(crate) mod composing;
mod settings;

pub use settings::{FailedMail, MailOverview, overview, retry, test};
