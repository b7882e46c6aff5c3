//! Posts and updates the direct messages of the outbox.

use messages::outgoing::TransportError;
use messages::slack_app::{DirectMessage, SlackError, SlackUser};
use serde_json::{Value, json};
use service::System;
use service::outbox::{OutgoingSlackMessage, SLACK_SEND_TIMEOUT, SlackAttempt, SlackRecipient};

use super::SlackClient;
use super::client::{Arguments, Bot, required_text};
use crate::workers::outbox::Transport;

impl Transport<OutgoingSlackMessage> for SlackClient {
    type Attempt = SlackAttempt;

    async fn send(&self, system: &System, message: &OutgoingSlackMessage) -> SlackAttempt {
        let (bot, mut attempt) =
            (self.bot(system, message.organization(), &message.bot_token), SlackAttempt::default());
        let timeout = || SlackError::Unavailable(TransportError::Timeout(SLACK_SEND_TIMEOUT.as_secs()).to_string());
        let result = tokio::time::timeout(SLACK_SEND_TIMEOUT, deliver(bot, message, &mut attempt)).await;
        attempt.error = result.unwrap_or_else(|_| Err(timeout())).err();
        if let Some(error @ (SlackError::Unavailable(_) | SlackError::Refused(_))) = &attempt.error {
            tracing::warn!(organization = %message.organization(), reason = %error, "failed to send a Slack message");
        }
        attempt
    }
}

/// Notes each step's result in `attempt`, so that a retry doesn't repeat the lookup.
async fn deliver(bot: Bot<'_>, message: &OutgoingSlackMessage, attempt: &mut SlackAttempt) -> Result<(), SlackError> {
    let found = match &message.recipient {
        SlackRecipient::Channel(channel) => {
            attempt.channel = Some(channel.clone());
            None
        }
        SlackRecipient::User(id) => Some(bot.call("users.info", &[("user", id)]).await?),
        SlackRecipient::Email(email) => Some(bot.call("users.lookupByEmail", &[("email", email)]).await?),
    };
    attempt.user = found.map(|answer| SlackUser::from_json(&answer["user"])).transpose()?;
    let Some(content) = &message.content else { return Ok(()) };
    if let Some(user) = &attempt.user {
        let opened = bot.call("conversations.open", &[("users", &user.id)]).await?;
        attempt.channel = Some(required_text(&opened["channel"]["id"])?);
    }
    let channel = ("channel", attempt.channel.as_deref().unwrap_or_default());
    let answer = match message.replaces() {
        Some(ts) => write(bot, "chat.update", &[channel, ("ts", ts)], content).await?,
        None => {
            write(bot, "chat.postMessage", &[channel, ("unfurl_links", "false"), ("unfurl_media", "false")], content)
                .await?
        }
    };
    attempt.ts = Some(required_text(&answer["ts"])?);
    Ok(())
}

/// Sends a message. If Slack refuses its blocks, sends its one line instead, which also removes any buttons.
pub(super) async fn write(
    bot: Bot<'_>,
    method: &'static str,
    place: &Arguments<'_>,
    content: &DirectMessage,
) -> Result<Value, SlackError> {
    let blocks = json!(content.blocks).to_string();
    let arguments =
        |blocks| [place, &[("text", content.text.as_str()), ("blocks", blocks), ("parse", "none")]].concat();
    match bot.call(method, &arguments(blocks.as_str())).await {
        Err(error) if error.is_about_blocks() => bot.call(method, &arguments("[]")).await,
        other => other,
    }
}
