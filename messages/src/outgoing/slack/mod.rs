//! Messages for Slack incoming webhooks. Each has Block Kit blocks, plus a one-line fallback with a link for
//! notifications and for Mattermost, which ignores blocks. Rocket.Chat gets only that line, without Slack's escapes.
//!
//! An incoming webhook can't edit its posts, so each update to a request is a new message with the request's number.
//! The URL is the secret, so messages aren't signed.

mod message;
mod response;
mod rocket_chat;
mod text;

pub use message::test_message;
pub(crate) use message::{MAX_FIELDS, MAX_HEADER_CHARS, MAX_SECTION_CHARS, link};
pub use response::classify_response;
pub(crate) use text::{break_mentions, escape_line, first_lines};

/// The default events for a channel: pending requests, decisions, failures and break-glass.
pub const DEFAULT_EVENTS: [&str; 11] = [
    "request.opened",
    "request.approved",
    "request.rejected",
    "request.cancelled",
    "request.expired",
    "request.reopened",
    "request.nudged",
    "request.reminded",
    "request.escalated",
    "request.failed",
    "break_glass.*",
];
