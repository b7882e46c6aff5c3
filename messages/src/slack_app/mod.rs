//! The Slack app, which sends direct messages and takes decisions (docs/guides/slack-app.md). Messages to channels are in
//! [`outgoing::slack`](crate::outgoing::slack).

mod api;
mod blocks;
mod interaction;
mod manifest;
mod message;
mod modal;
mod request;
mod signature;

pub use api::{SlackError, SlackUser, Unreachable, read_response};
pub use interaction::{ButtonTarget, Click, Interaction, MAX_CLICK_AGE, Origin};
pub use manifest::{BOT_SCOPES, SlackTransport, create_app_url, manifest};
pub use message::{DirectMessage, notice};
pub use modal::{reason_error, rejection_modal};
pub use request::{Decision, JobBrief, RequestMessage, RequestNews, describe_changes};
pub use signature::verify_signature;
