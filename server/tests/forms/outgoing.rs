//! Runs an installation's background work, and receives its webhooks.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use messages::outgoing::{WebhookMessage, WebhookSecret};
use serde_json::Value;
use server::mail::Mailer;
use server::outgoing::HttpSender;
use server::workers::outbox::Transport;
use service::outbox::Outbox;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::acme::{Installation, acme_with};
use crate::driver::Page;

pub async fn acme_allowing_loopback() -> Installation {
    acme_with(&["--webhook-networks", "127.0.0.0/8"]).await
}

/// Makes one attempt to send each message that is due.
pub async fn send_due<O: Outbox>(
    acme: &Installation,
    outbox: O,
    transport: &impl Transport<O::Message, Attempt = O::Attempt>,
) {
    let system = &acme.site.system;
    for message in Box::pin(outbox.lease_due(system, &[])).await.unwrap() {
        let attempt = Box::pin(transport.send(system, &message)).await;
        Box::pin(outbox.settle(system, &message, &attempt)).await.unwrap();
    }
}

pub fn http_sender(acme: &Installation) -> HttpSender {
    HttpSender::new(acme.site.system.egress())
}

/// Runs all workers as the server does, to show that something happens by itself.
pub async fn run_workers_until(acme: &Installation, mut is_done: impl AsyncFnMut() -> bool) {
    let state = &acme.site.state;
    let mailer = Mailer::from_config(&state.config).unwrap();
    let shutdown = CancellationToken::new();
    let workers = server::workers::start(&state.system, http_sender(acme), mailer, &state.slack, None, &shutdown);
    let wait = async {
        while !is_done().await {
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), wait).await.expect("the workers didn't finish in time");
    shutdown.cancel();
    workers.join_all().await;
}

/// Returns the displayed signing secret, and checks that a reload doesn't show it again.
pub async fn read_signing_secret(page: &Page) -> String {
    let secret = page.main().find("code.secret").text();
    assert!(secret.starts_with("whsec_"), "{secret}");
    page.reload().await;
    page.main().assert_lacks(&secret);
    secret
}

/// A webhook receiver on loopback. It answers 200 at first.
#[derive(Clone)]
pub struct Receiver {
    pub url: String,
    status: Arc<Mutex<StatusCode>>,
    received: Arc<Mutex<Vec<ReceivedWebhook>>>,
}

impl Receiver {
    pub async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/hooks", listener.local_addr().unwrap());
        let receiver = Self { url, status: Arc::default(), received: Arc::default() };
        let router = Router::new().fallback(Self::record).with_state(receiver.clone());
        tokio::spawn(axum::serve(listener, router).into_future());
        receiver
    }

    async fn record(State(receiver): State<Self>, headers: HeaderMap, body: Bytes) -> (StatusCode, &'static str) {
        receiver.received.lock().unwrap().push(ReceivedWebhook { headers, body });
        (*receiver.status.lock().unwrap(), "thank you")
    }

    pub fn answer_with(&self, status: StatusCode) {
        *self.status.lock().unwrap() = status;
    }

    /// Returns the only webhook that arrived since the last call.
    #[track_caller]
    pub fn take_one(&self) -> ReceivedWebhook {
        let mut received = self.received.lock().unwrap();
        assert_eq!(received.len(), 1, "{received:?}");
        received.remove(0)
    }
}

#[derive(Debug)]
pub struct ReceivedWebhook {
    pub headers: HeaderMap,
    body: Bytes,
}

impl ReceivedWebhook {
    /// Returns the ID that all attempts of a delivery share.
    pub fn id(&self) -> &str {
        self.header("webhook-id")
    }

    pub fn event(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap()
    }

    #[track_caller]
    pub fn assert_signed_with(&self, secret: &str) {
        let timestamp = self.header("webhook-timestamp").parse().unwrap();
        let message = WebhookMessage { id: self.id(), timestamp, body: &self.body };
        let secret: WebhookSecret = secret.parse().unwrap();
        secret.verify(&message, self.header("webhook-signature"), timestamp, 300).unwrap();
    }

    fn header(&self, name: &str) -> &str {
        self.headers[name].to_str().unwrap()
    }
}
