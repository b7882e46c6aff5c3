//! The Slack app's settings and members' links. `end2end/tests/slack.spec.ts` has the socket and the clicks.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use axum::extract::State;
use axum::http::Uri;
use axum::{Json, Router};
use serde_json::{Value, json};
use service::outbox::SlackMessages;
use tokio::net::TcpListener;

use super::acme::{Installation, OWNER_EMAIL, acme_with};
use super::outgoing::send_due;
use crate::driver::Page;

/// The text of the last message that the mock of Slack received.
pub(super) type LastMessage = Arc<Mutex<String>>;

/// Answers as a workspace in which every lookup finds Olivia.
async fn answer_as_slack(State(last_message): State<LastMessage>, uri: Uri, body: String) -> Json<Value> {
    Json(match uri.path() {
        "/auth.test" => json!({ "ok": true, "team": "Acme Workspace", "team_id": "T1", "user_id": "UBOT" }),
        "/users.lookupByEmail" => json!({ "ok": true, "user": { "id": "UOLIVIA", "real_name": "Olivia" } }),
        "/conversations.open" => json!({ "ok": true, "channel": { "id": "DOLIVIA" } }),
        "/chat.postMessage" => {
            let arguments: HashMap<_, _> = form_urlencoded::parse(body.as_bytes()).collect();
            *last_message.lock().unwrap() = arguments["text"].to_string();
            json!({ "ok": true, "ts": "1.000001" })
        }
        _ => json!({ "ok": false, "error": "unknown_method" }),
    })
}

/// Connects Acme to a mock of Slack, and leaves the owner on Slack's settings.
pub(super) async fn connect_slack() -> (Installation, Page, LastMessage) {
    let last_message = LastMessage::default();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let router = Router::new().fallback(answer_as_slack).with_state(last_message.clone());
    tokio::spawn(axum::serve(listener, router).into_future());

    let acme = acme_with(&["--slack-api-url", &url, "--webhook-networks", "127.0.0.0/8"]).await;
    let owner = acme.owner().await;
    owner.open("/settings/slack?transport=http").await;
    owner.fill("Bot token", "xoxb-mock-bot");
    owner.fill("Signing secret", &"0123456789abcdef".repeat(2));
    owner.press("Connect Slack").await;
    owner.assert_notice("Slack is connected.");
    (acme, owner, last_message)
}

async fn call_slack(acme: &Installation) {
    send_due(acme, SlackMessages, acme.site.state.slack.client()).await;
}

#[tokio::test]
async fn an_admin_looks_up_a_member_whose_address_was_verified_later() {
    let (acme, owner, _) = connect_slack().await;
    acme.site.verify(OWNER_EMAIL).await;
    call_slack(&acme).await;
    owner.reload().await;
    owner.card("Members").assert_shows("Not looked up in Slack yet.");

    owner.press("Look up again").await;
    owner.assert_notice("Members who weren't found are looked up again");
    call_slack(&acme).await;
    owner.reload().await;
    owner.card("Members").assert_shows("Gets messages, with a link to decide.");
}

#[tokio::test]
async fn an_account_is_unlinked_on_the_account_page_or_in_the_settings() {
    let (acme, owner, last_message) = connect_slack().await;
    for (path, linked_text) in [("/account", "Linked to Olivia"), ("/settings/slack", "Decides as Olivia")] {
        owner.open("/account").await;
        owner.fill("Email or member ID in Slack", "olivia@slack.example");
        owner.card("Slack").press("Send link").await;
        call_slack(&acme).await;
        let link = last_message.lock().unwrap().split(['<', '|']).nth(1).unwrap().to_owned();
        owner.open(&link).await;
        owner.press("Link account").await;
        owner.assert_notice("Your Slack account is linked.");

        owner.open(path).await;
        owner.main().assert_shows(linked_text);
        owner.press("Unlink").await;
        owner.assert_notice("The Slack account was unlinked.");
        assert_eq!(owner.path(), path);
        owner.main().assert_lacks(linked_text);
    }
}

#[tokio::test]
async fn a_member_chooses_their_messages_and_an_admin_disconnects_slack() {
    let (_acme, owner, _) = connect_slack().await;
    owner.open("/account").await;
    let settings = owner.card("Slack");
    settings.uncheck("Someone comments");
    settings.press("Save Slack settings").await;
    owner.assert_notice("Your Slack settings were saved.");
    assert!(!settings.field("Someone comments").is_checked());
    assert!(settings.field("A request needs my approval").is_checked());
    owner.field("Quiet from").assert_shown();

    owner.open("/settings/slack").await;
    owner.open_dialog("Disconnect Slack…", "Disconnect Slack?").press("Disconnect Slack").await;
    owner.assert_notice("Slack was disconnected.");
    owner.card("Connection").assert_absent();
}
