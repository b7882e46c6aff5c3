//! Decides which emails are sent, when, and with what text. The service owns the outbox, and the server makes the
//! connections.
//!
//! | item | purpose |
//! |---|---|
//! | [`MailPurpose`] | the reason for an email |
//! | [`plan_mails()`] | sorts a member's due emails into single emails, a digest, deferred and dropped |
//! | [`RenderedEmail`] | the subject, text and HTML |
//! | [`SmtpOutcome`], [`NextMailStep`] | the result of an attempt, and whether to retry |
//!
//! # Rules
//!
//! - An email only links to a page. No link in it approves anything. Only account emails contain a secret link.
//! - An email waits until its recipient has had no new one for [`DEBOUNCE_DELAY`], up to [`MAX_DEBOUNCE_DELAY`]. It
//!   isn't sent if its notification was read or handled meanwhile.
//! - If more than [`MAX_SINGLE_MAILS`] of a member's emails are due at once, they become one digest.
//! - An alert is always sent at once and on its own. It can't be turned off, and it ignores quiet hours.

mod attempts;
mod email;
mod plan;
mod purpose;
mod rejection;

pub use attempts::{MAX_ATTEMPTS, NextMailStep, SmtpOutcome};
pub use email::{
    AccountEmail, AlertEmail, EmailContext, MemberEmail, NotificationEmail, RenderedEmail, render_account_email,
    render_email,
};
pub use plan::{DEBOUNCE_DELAY, DueMail, MAX_DEBOUNCE_DELAY, MAX_SINGLE_MAILS, MailPlan, RecipientState, plan_mails};
pub use purpose::MailPurpose;
pub use rejection::SmtpStage;
