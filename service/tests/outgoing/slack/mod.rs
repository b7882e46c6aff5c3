//! The Slack app's operations and outbox. `end2end/tests/slack.spec.ts` tests the connection to Slack.

mod deciding;
mod linking;
mod messages;

use crate::support::{SampleOrganization, World, link_secret, world_with_cast};
use ::messages::slack_app::{Click, DirectMessage, SlackError, SlackTransport, SlackUser};
use chrono::TimeDelta;
use governance::authoring::policy_file::PolicyFile;
use governance::ids::RequestId;
use governance::request::{StateName, Verdict};
use governance::wire::requests::OpenBody;
use secrecy::{ExposeSecret, SecretString};
use serde_json::{Value, json};
use service::accounts::factors::Proof;
use service::outbox::{Outbox, OutgoingSlackMessage, SlackAttempt, SlackMessages, SlackRecipient};
use service::policies::files::{self, ApplyOptions};
use service::slack::{self, ClickOutcome, ConnectBody, SlackBot, SlackTokenCheck};
use service::{Caller, Error, System, requests};
use std::sync::Arc;

/// Accepts every token. The bot's ID is the text after the token's last dash.
#[derive(Debug)]
struct AcceptAll;

#[async_trait::async_trait]
impl SlackTokenCheck for AcceptAll {
    async fn identify_bot(&self, token: &SecretString) -> Result<(SlackBot, Option<Vec<String>>), SlackError> {
        let user_id = token.expose_secret().rsplit('-').next().unwrap().to_owned();
        Ok((SlackBot { team_id: "T1".into(), team_name: "Acme".into(), user_id }, None))
    }

    async fn check_app_token(&self, _: &SecretString, _: &SecretString) -> Result<bool, SlackError> {
        Ok(true)
    }
}

pub async fn connect(system: &System, by: &Caller, bot_token: &str, transport: SlackTransport) -> Result<(), Error> {
    let secret = if transport == SlackTransport::Socket { "xapp-1".to_owned() } else { "a".repeat(32) };
    let body = ConnectBody { transport, bot_token: bot_token.into(), secret: secret.into() };
    slack::connect(&system.clone().with_slack(Arc::new(AcceptAll)), by, &body).await
}

async fn confirm_link(system: &System, member: &Caller, secret: &str) -> Result<(), Error> {
    slack::confirm_link(system, member, secret, Some(Proof { at: system.now(), by: None })).await
}

/// A message in the fake workspace, where `bo@…` is the user `Ubo` with the conversation `Dbo`.
#[derive(Clone, Debug)]
struct Posted {
    channel: String,
    content: DirectMessage,
}

impl Posted {
    fn text(&self) -> String {
        json!(self.content.blocks).to_string()
    }

    fn buttons(&self) -> Vec<&Value> {
        let actions = self.content.blocks.iter().filter(|block| block["type"] == "actions");
        actions.flat_map(|block| block["elements"].as_array().unwrap()).collect()
    }

    fn actions(&self) -> Vec<&str> {
        self.buttons().iter().map(|button| button["action_id"].as_str().unwrap()).collect()
    }
}

/// The sample organization with a Slack app. Ana and Bo are linked.
struct Workspace {
    world: World,
    cast: SampleOrganization,
    /// A message's `ts` is its index.
    posted: Vec<Posted>,
}

/// Protects deployments to production with one approval that Slack can give, and with the fields of `policy`. Binding
/// the policy is request #1.
async fn workspace(policy: Value) -> Workspace {
    let (world, cast) = world_with_cast().await;
    let mut body = json!({
        "name": "Deploys", "scope": "environment", "actions": ["release.deploy"],
        "quorum": { "minApprovals": 1 }, "allowChatApproval": true,
    });
    body.as_object_mut().unwrap().extend(policy.as_object().unwrap().clone());
    let file = json!({ "policies": [body], "bindings": [{ "policy": "Deploys", "environment": "api/production" }] });
    let file: PolicyFile = serde_json::from_value(file).unwrap();
    files::apply(&world.system, &cast.di, &file, &ApplyOptions::default(), None).await.unwrap();
    connect(&world.system, &cast.di, "xoxb-1-bot", SlackTransport::Socket).await.unwrap();
    let mut workspace = Workspace { world, cast, posted: Vec::new() };
    for (member, address) in
        [(workspace.cast.ana.clone(), "ana@slack.example"), (workspace.cast.bo.clone(), "bo@slack.example")]
    {
        let secret = workspace.ask_for_link(&member, address).await;
        confirm_link(workspace.system(), &member, &secret).await.unwrap();
    }
    workspace.posted.clear();
    workspace
}

impl Workspace {
    fn system(&self) -> &System {
        &self.world.system
    }

    async fn lease(&self) -> Vec<OutgoingSlackMessage> {
        SlackMessages.lease_due(self.system(), &[]).await.unwrap()
    }

    async fn fail(&self, message: &OutgoingSlackMessage, error: SlackError) {
        let attempt = SlackAttempt { error: Some(error), ..SlackAttempt::default() };
        SlackMessages.settle(self.system(), message, &attempt).await.unwrap();
    }

    async fn accept(&mut self, message: &OutgoingSlackMessage) {
        let (SlackRecipient::Channel(id) | SlackRecipient::User(id) | SlackRecipient::Email(id)) = &message.recipient;
        let name = id.trim_start_matches(['D', 'U']).split('@').next().unwrap();
        let is_lookup = !matches!(message.recipient, SlackRecipient::Channel(_));
        let mut attempt = SlackAttempt {
            user: is_lookup.then(|| SlackUser { id: format!("U{name}"), name: name.into() }),
            ..SlackAttempt::default()
        };
        if let Some(content) = message.content.clone() {
            let (channel, index) =
                (format!("D{name}"), message.replaces().map_or(self.posted.len(), |ts| ts.parse().unwrap()));
            (attempt.channel, attempt.ts) = (Some(channel.clone()), Some(index.to_string()));
            self.posted.splice(index..self.posted.len().min(index + 1), [Posted { channel, content }]);
        }
        SlackMessages.settle(self.system(), message, &attempt).await.unwrap();
    }

    /// Sends everything that is due, and returns the number of calls.
    async fn deliver(&mut self) -> usize {
        let mut calls = 0;
        loop {
            let due = self.lease().await;
            if due.is_empty() {
                return calls;
            }
            for message in &due {
                self.accept(message).await;
            }
            calls += due.len();
        }
    }

    fn messages_to(&self, name: &str) -> Vec<Posted> {
        self.posted.iter().filter(|posted| posted.channel == format!("D{name}")).cloned().collect()
    }

    fn newest_to(&self, name: &str) -> Posted {
        self.messages_to(name).pop().unwrap_or_else(|| panic!("no message to {name}"))
    }

    /// Returns the secret of the link that the Slack user gets.
    async fn ask_for_link(&mut self, member: &Caller, address: &str) -> String {
        slack::send_link(self.system(), member, address).await.unwrap();
        self.deliver().await;
        let text = self.newest_to(address.split('@').next().unwrap()).content.text;
        link_secret(text.split('|').next().unwrap()).to_owned()
    }

    /// Opens a request as El, and delivers its messages.
    async fn request(&mut self, payload: Value) -> RequestId {
        let id = self.open(payload).await;
        self.deliver().await;
        id
    }

    async fn open(&self, payload: Value) -> RequestId {
        requests::open(self.system(), &self.cast.el, requests::Submission::new(deployment(payload)), None)
            .await
            .unwrap()
            .request
            .id
    }

    /// Returns a click on the newest message to `name`, a second after the last one.
    fn click(&self, name: &str) -> Click {
        self.world.clock.advance(TimeDelta::seconds(1));
        let posted = self.newest_to(name);
        let target = serde_json::from_str(posted.buttons()[0]["value"].as_str().unwrap()).unwrap();
        Click { target, channel: posted.channel, at: self.system().now() }
    }

    async fn decide(&self, name: &str, click: &Click, verdict: Verdict, reason: &str) -> ClickOutcome {
        slack::decide(self.system(), self.cast.organization, &format!("U{name}"), click, verdict, reason).await.unwrap()
    }

    async fn approve(&self, name: &str, click: &Click) -> ClickOutcome {
        self.decide(name, click, Verdict::Approve, "").await
    }

    /// Returns the request's state and its number of reviews.
    async fn progress(&self, id: RequestId) -> (StateName, usize) {
        let request = requests::show(self.system(), &self.cast.el, id).await.unwrap();
        (request.state, request.reviews.len())
    }
}

fn deployment(payload: Value) -> OpenBody {
    let target = json!({ "project": "api", "environment": "production" });
    let body = json!({ "action": "release.deploy", "target": target, "reason": "Fix checkout", "payload": payload });
    serde_json::from_value(body).unwrap()
}

#[track_caller]
fn assert_refused(outcome: ClickOutcome, part: &str) {
    assert!(matches!(&outcome, ClickOutcome::Refused(text) if text.contains(part)), "{outcome:?}");
}
