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

mod answer;
mod attempts;
mod letter;
mod occasion;
mod plan;

pub use attempts::{MOST_ATTEMPTS, Next, Outcome};
pub use letter::{AccountNews, AlertNews, Letter, News, Post, Tidings, account_letter, letter};
pub use occasion::Occasion;
pub use plan::{Due, Plan, Reader, SETTLES, SETTLES_MOST, SINGLE_MOST, plan};
