//! Handles what people do in Slack, whichever way it arrived.

use std::time::Duration;

use governance::request::Verdict;
use messages::slack_app::{Click, Interaction, Origin, notice, reason_error, rejection_modal};
use serde_json::Value;
use service::System;
use service::slack::{self, ClickOutcome, SlackConnection};
use tokio::sync::oneshot;
use tracing::Instrument;

use super::client::Bot;
use super::{SlackApp, SlackClient, transport};

/// The time for which a submitted modal waits for a refusal to show. Slack waits three seconds.
const MODAL_WAIT: Duration = Duration::from_secs(1);

impl SlackApp {
    /// Starts handling a payload, and returns the body of its acknowledgement, if it has one.
    pub(super) async fn acknowledge(
        &self,
        system: &System,
        connection: &SlackConnection,
        payload: &Value,
    ) -> Option<Value> {
        let (origin, interaction) = Interaction::read(payload)?;
        let is_modal = matches!(interaction, Interaction::Reject { .. });
        let handler =
            Handler { client: self.client.clone(), system: system.clone(), connection: connection.clone(), origin };
        let (modal, mut refusal) = oneshot::channel();
        self.tasks.spawn(handler.handle(interaction, modal).in_current_span());
        if !is_modal {
            return None;
        }
        let sentence = match tokio::time::timeout(MODAL_WAIT, &mut refusal).await {
            Ok(answer) => answer.ok(),
            Err(_) => {
                // From here on the handler's refusal can't be sent, so it goes to the conversation.
                refusal.close();
                refusal.try_recv().ok()
            }
        };
        sentence.map(|sentence| reason_error(&sentence))
    }
}

struct Handler {
    client: SlackClient,
    system: System,
    connection: SlackConnection,
    origin: Origin,
}

impl Handler {
    fn bot(&self) -> Bot<'_> {
        self.client.bot(&self.system, self.connection.organization, &self.connection.bot_token)
    }

    /// `modal` takes the refusal of a rejection, as long as its modal is open.
    async fn handle(self, interaction: Interaction, modal: oneshot::Sender<String>) {
        match interaction {
            Interaction::Approve(click) => {
                if let ClickOutcome::Recorded(text) | ClickOutcome::Refused(text) =
                    self.decide(&click, Verdict::Approve, "").await
                {
                    self.answer(&text, Some(&click)).await;
                }
            }
            Interaction::AskForReason { click, trigger } => {
                let view = rejection_modal(&click).to_string();
                if let Err(error) = self.bot().call("views.open", &[("trigger_id", &trigger), ("view", &view)]).await {
                    self.answer(&t!(slack.modal_failed, reason = error), Some(&click)).await;
                }
            }
            Interaction::Reject { click, reason } => match self.decide(&click, Verdict::Reject, &reason).await {
                ClickOutcome::Recorded(text) => {
                    drop(modal);
                    self.answer(&text, Some(&click)).await;
                }
                ClickOutcome::Refused(text) => {
                    if let Err(refusal) = modal.send(text) {
                        self.answer(&t!(slack.refused_with_reason, refusal, reason), Some(&click)).await;
                    }
                }
                ClickOutcome::Repeated => {}
            },
            Interaction::Test => match slack::record_test_click(&self.system, self.connection.organization).await {
                Ok(text) => self.answer(text, None).await,
                Err(error) => drop(error.log("failed to record a test click from Slack")),
            },
        }
    }

    async fn decide(&self, click: &Click, verdict: Verdict, reason: &str) -> ClickOutcome {
        let organization = self.connection.organization;
        let result = slack::decide(&self.system, organization, &self.origin.user, click, verdict, reason).await;
        result.unwrap_or_else(|error| {
            ClickOutcome::Refused(t!(slack.click_failed, id = error.log("failed to handle a click from Slack")))
        })
    }

    /// Shows a notice that only the person who clicked can see.
    async fn answer(&self, text: &str, click: Option<&Click>) {
        let path = click.map(|click| format!("/approvals/{}", click.target.request)).unwrap_or_default();
        let content = notice(text, &format!("{}{path}", self.system.base_url()));
        let place = [("channel", self.origin.channel.as_str()), ("user", self.origin.user.as_str())];
        if let Err(error) = transport::write(self.bot(), "chat.postEphemeral", &place, &content).await {
            tracing::warn!(reason = %error, "failed to answer a click in Slack");
        }
    }
}
