//! The cluster gate, Slack app, executor and authenticator app that release 3 stored, and the gates of later ones.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::body::Bytes;
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::{Json, Router};
use axum_test::TestServer;
use messages::outgoing::{WebhookMessage, WebhookSecret};
use ring::hmac;
use serde_json::{Value, json};
use server::outgoing::HttpSender;
use server::workers::outbox::Transport;
use service::outbox::{Executions, Outbox, SlackMessages};
use tokio::net::TcpListener;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio_util::sync::CancellationToken;

use super::access::DEMOS;
use super::data::{RELEASES, ReleaseFixture, get, open_release, open_release_with};
use crate::site::codes::totp_code;
use crate::site::{Site, sign_in, value};

const ORGANIZATION: &str = "01a2bbba-a66e-7279-9022-01a483668bdf";
const GATE_REQUEST: &str = "01a2bbba-cf4c-71bf-8291-1207f90b2ba4";
const SLACK_REQUEST: &str = "01a2bc91-3bab-72ff-a68d-c434528335df";
const SLACK_MESSAGE_TS: &str = "1798459964.920986";
const SLACK_SIGNING_SECRET: &[u8] = b"0123456789abcdef0123456789abcdef";
const EXECUTOR_REQUEST: &str = "01a2bc91-3e59-7261-a831-657436b8564f";
const EXECUTOR_URL: &str = "http://127.0.0.1:37931/run";
const EXECUTOR_SECRET: &str = "whsec_nv3wXerpYp6+Tw5L0I3UOJLwHCJ1trtyZHyko23rspE=";

type ReceivedCalls = UnboundedReceiver<(Uri, HeaderMap, Bytes)>;

/// Opens the release with one mock for both Slack and the executor, and logs an owner in.
async fn open_release_3_with_integrations(encrypts: bool) -> (Site, TestServer, ReceivedCalls) {
    let (sender, calls) = unbounded_channel();
    let mock: Router = Router::new().fallback(move |uri: Uri, headers: HeaderMap, body: Bytes| {
        sender.send((uri, headers, body)).unwrap();
        std::future::ready(Json(json!({ "ok": true, "ts": SLACK_MESSAGE_TS })))
    });
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, mock).into_future());

    let rows = RELEASES[2].read_file("integrations.sql").replace(EXECUTOR_URL, &format!("{url}/run"));
    let key = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&key, "7".repeat(64)).unwrap();
    let mut flags = vec!["--slack-api-url", &url, "--webhook-networks", "127.0.0.0/8"];
    flags.extend(["--secrets-key-file", key.path().to_str().unwrap()].into_iter().filter(|_| encrypts));
    let (site, owner, _) = open_release_with(&RELEASES[2], &rows, &flags).await;
    assert_eq!(service::secrets::apply_keys(&site.system).await.unwrap() > 0, encrypts);
    (site, owner, calls)
}

async fn assert_state_and_intact_log(owner: &TestServer, request: &str, state: &str) {
    assert_eq!(get(owner, &format!("/requests/{request}")).await["state"], state);
    let verified = owner.post("/api/v1/audit-events/verification").await.json::<Value>();
    assert_eq!(verified["status"], "intact", "{verified}");
}

/// Sends the due messages once, as the worker does.
async fn send_due<O: Outbox>(site: &Site, outbox: O, transport: &impl Transport<O::Message, Attempt = O::Attempt>) {
    for message in outbox.lease_due(&site.system, &[]).await.unwrap() {
        let attempt = transport.send(&site.system, &message).await;
        outbox.settle(&site.system, &message, &attempt).await.unwrap();
    }
}

/// Posts the admission review to the path that the cluster got, and returns the gate's response.
pub(super) async fn post_admission_review(site: &Site, release: &ReleaseFixture) -> Value {
    let configuration = release.read_file("gate.yaml");
    let (_, path) = configuration.lines().find_map(|line| line.split_once("url: https://127.0.0.1:8443")).unwrap();
    let browser = site.browser();
    let answer: Value = browser.post(path).text(release.read_file("gate-review.json")).await.json();
    answer["response"].clone()
}

#[tokio::test]
async fn gate_denies_a_pending_change_with_a_link_to_its_request() {
    let later = DEMOS.map(|demo| (demo.release, demo.gate_request));
    for (release, request) in [(&RELEASES[2], GATE_REQUEST)].into_iter().chain(later) {
        let (site, ..) = open_release(release).await;
        assert_gate_denies(&site, release, request).await;
    }
}

pub(super) async fn assert_gate_denies(site: &Site, release: &ReleaseFixture, request: &str) {
    let response = post_admission_review(site, release).await;
    assert_eq!(response["allowed"], false, "{response}");
    let message = response["status"]["message"].as_str().unwrap();
    assert!(message.contains(&format!("/approvals/{request}")), "{message}");
}

async fn gate_lets_an_approved_change_pass(encrypts: bool) {
    let (site, owner, _calls) = open_release_3_with_integrations(encrypts).await;
    assert_state_and_intact_log(&owner, GATE_REQUEST, "approved").await;
    let response = post_admission_review(&site, &RELEASES[2]).await;
    assert_eq!(response["allowed"], true, "{response}");
    assert_state_and_intact_log(&owner, GATE_REQUEST, "succeeded").await;
}

async fn session_authenticator_app_and_recovery_code_still_log_in(encrypts: bool) {
    let (site, ..) = open_release_3_with_integrations(encrypts).await;
    let cookie = value("countersign=OIIBf8M5ajOo6up4pN32XQ");
    site.browser().get("/api/v1/session").add_header(header::COOKIE, cookie).await.assert_status_ok();

    let (email, password) = ("marcus@northwind.example", "northwind-demo");
    sign_in(&site.browser(), email, password).await.assert_status(StatusCode::FORBIDDEN);
    let app_code = totp_code("CDRJMPAJPOGNH25UUZ6PKTQIAMHOD46G", site.system.now());
    for code in [app_code.as_str(), "3ynz-pwsh-sz8r-zurv"] {
        let login = json!({ "email": email, "password": password, "code": code });
        site.browser().post("/api/v1/session").json(&login).await.assert_status(StatusCode::CREATED);
    }
}

async fn executor_gets_the_waiting_execution_with_a_valid_signature_and_reports(encrypts: bool) {
    let (site, owner, mut calls) = open_release_3_with_integrations(encrypts).await;
    send_due(&site, Executions, &HttpSender::new(site.system.egress())).await;

    let (_, headers, body) = calls.try_recv().unwrap();
    let header = |name: &str| headers[name].to_str().unwrap();
    assert_eq!(header("webhook-id"), "01a2bc91-3e61-74f0-af8f-84c90781ab17", "the ID of the first attempt");
    let timestamp = header("webhook-timestamp").parse().unwrap();
    let message = WebhookMessage { id: header("webhook-id"), timestamp, body: &body };
    let secret: WebhookSecret = EXECUTOR_SECRET.parse().unwrap();
    secret.verify(&message, header("webhook-signature"), site.system.now().timestamp(), 300).unwrap();

    let event: Value = serde_json::from_slice(&body).unwrap();
    assert_eq!(event["data"]["payload"]["json"], json!({ "image": "api:42" }));
    let callback: Uri = event["data"]["callback"]["url"].as_str().unwrap().parse().unwrap();
    site.browser().post(callback.path()).json(&json!({ "status": "succeeded" })).await.assert_status_ok();
    assert_state_and_intact_log(&owner, EXECUTOR_REQUEST, "succeeded").await;
}

/// Posts Marcus's signed click on the Approve button that the release sent him.
async fn click_approve(site: &Site, slack: &TestServer) -> StatusCode {
    let now = site.system.now().timestamp().to_string();
    let click = json!({
        "type": "block_actions",
        "user": { "id": "UMARCUS" },
        "container": { "channel_id": "DMARCUS" },
        "actions": [{ "action_id": "approve", "value": RELEASES[2].read_file("slack-button.json").trim(), "action_ts": now }],
    });
    let body = serde_urlencoded::to_string([("payload", click.to_string())]).unwrap();
    let key = hmac::Key::new(hmac::HMAC_SHA256, SLACK_SIGNING_SECRET);
    let tag = hmac::sign(&key, format!("v0:{now}:{body}").as_bytes());
    let signature: String = tag.as_ref().iter().map(|byte| format!("{byte:02x}")).collect();
    let request = slack
        .post(&format!("/api/slack/{ORGANIZATION}"))
        .add_header("x-slack-request-timestamp", value(&now))
        .add_header("x-slack-signature", value(&format!("v0={signature}")));
    request.text(body).await.status_code()
}

async fn click_in_slack_approves_and_updates_the_posted_message(encrypts: bool) {
    let (site, owner, mut calls) = open_release_3_with_integrations(encrypts).await;
    let (slack, shutdown) = (site.browser(), CancellationToken::new());
    let worker = tokio::spawn(site.state.slack.clone().run(site.system.clone(), shutdown.clone()));
    // Clicks are refused until the worker has loaded the connection.
    let click = async {
        while click_approve(&site, &slack).await != StatusCode::OK {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), click).await.expect("the click was refused");
    // The worker finishes acknowledged clicks before it stops.
    shutdown.cancel();
    worker.await.unwrap();
    assert_state_and_intact_log(&owner, SLACK_REQUEST, "approved").await;

    send_due(&site, SlackMessages, site.state.slack.client()).await;
    let mut received = std::iter::from_fn(|| calls.try_recv().ok());
    let (_, headers, body) = received.find(|(uri, ..)| uri.path() == "/chat.update").unwrap();
    let form: BTreeMap<String, String> = serde_urlencoded::from_bytes(&body).unwrap();
    assert_eq!(headers[header::AUTHORIZATION], "Bearer xoxb-mock-bot");
    assert_eq!((form["channel"].as_str(), form["ts"].as_str()), ("DMARCUS", SLACK_MESSAGE_TS));
}

/// Runs each of these with the secrets as the release stored them, and after encrypting them.
macro_rules! with_and_without_key {
    ($($name:ident),* $(,)?) => {$(
        mod $name {
            #[tokio::test]
            async fn without_key() {
                super::$name(false).await;
            }

            #[tokio::test]
            async fn with_key() {
                super::$name(true).await;
            }
        }
    )*};
}

with_and_without_key!(
    gate_lets_an_approved_change_pass,
    session_authenticator_app_and_recovery_code_still_log_in,
    executor_gets_the_waiting_execution_with_a_valid_signature_and_reports,
    click_in_slack_approves_and_updates_the_posted_message
);
