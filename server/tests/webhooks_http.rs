//! Webhook delivery over HTTP, tested against a local receiver.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::site::{Site, site_with};
use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use chrono::TimeDelta;
use futures::StreamExt;
use messages::outgoing::{Format, WebhookMessage, WebhookSecret};
use messages::webhooks::{DeliveryState, WebhookBody, WebhookCreated};
use server::outgoing::HttpSender;
use server::workers::outbox::{self, Transport};
use service::outbox::{Outbox, Webhooks};
use service::{Caller, webhooks};
use tokio::net::TcpListener;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// The path, headers and body of each received HTTP request.
type ReceivedWebhooks = Arc<Mutex<Vec<(String, HeaderMap, Bytes)>>>;

/// A mock webhook receiver. The request path selects its response.
struct MockReceiver {
    url: String,
    received: ReceivedWebhooks,
}

async fn start_mock_receiver() -> MockReceiver {
    let received = ReceivedWebhooks::default();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let router = Router::new().fallback(record_and_respond).with_state(received.clone());
    tokio::spawn(axum::serve(listener, router).into_future());
    MockReceiver { url, received }
}

async fn record_and_respond(
    State(received): State<ReceivedWebhooks>,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    received.lock().unwrap().push((uri.path().to_owned(), headers, body));
    match uri.path() {
        "/gone" => StatusCode::GONE.into_response(),
        "/broken" => (StatusCode::INTERNAL_SERVER_ERROR, "out of disk").into_response(),
        "/busy" => (StatusCode::SERVICE_UNAVAILABLE, [("retry-after", "3600")]).into_response(),
        "/elsewhere" => (StatusCode::TEMPORARY_REDIRECT, [("location", "/ok")]).into_response(),
        "/services/busy" => (StatusCode::TOO_MANY_REQUESTS, [("retry-after", "90")], "rate_limited").into_response(),
        "/services/removed" => (StatusCode::NOT_FOUND, "no_service").into_response(),
        "/services/archived" => (StatusCode::GONE, "channel_is_archived").into_response(),
        "/unending" => {
            let begun = futures::stream::iter([Ok::<_, std::io::Error>(Bytes::from_static(b"thanks"))]);
            Body::from_stream(begun.chain(futures::stream::pending())).into_response()
        }
        "/hanging" => std::future::pending().await,
        "/chatty" => "x".repeat(100_000).into_response(),
        _ => "thanks".into_response(),
    }
}

async fn site_allowing_loopback() -> (Site, Caller) {
    let site = site_with(&["--webhook-networks", "127.0.0.0/8"]).await;
    let owner = site.owner().await;
    (site, owner)
}

async fn create_webhook(site: &Site, owner: &Caller, url: &str) -> WebhookCreated {
    let body = WebhookBody {
        name: url.into(),
        format: None,
        url: url.into(),
        events: vec!["team.*".into()],
        enabled: true,
        cdevents: None,
        chat: None,
        projects: None,
        clusters: None,
    };
    webhooks::create(&site.system, owner, body, None).await.unwrap()
}

/// Sends a test event to a webhook and returns the delivery after its first attempt.
async fn send_test_event(site: &Site, owner: &Caller, hook: &WebhookCreated) -> messages::webhooks::DeliveryView {
    let sender = HttpSender::new(site.system.egress());
    let test = webhooks::test(&site.system, owner, hook.webhook.id).await.unwrap();
    for delivery in Webhooks.lease_due(&site.system, &[]).await.unwrap() {
        let attempt = sender.send(&site.system, &delivery).await;
        Webhooks.settle(&site.system, &delivery, &attempt).await.unwrap();
    }
    webhooks::delivery(&site.system, owner, test.id).await.unwrap().delivery
}

#[tokio::test]
async fn receiver_can_verify_the_signature() {
    let (site, owner) = site_allowing_loopback().await;
    let receiver = start_mock_receiver().await;
    let hook = create_webhook(&site, &owner, &format!("{}/ok?from=countersign", receiver.url)).await;
    let delivery = send_test_event(&site, &owner, &hook).await;
    assert_eq!(delivery.state, DeliveryState::Delivered, "{delivery:?}");
    let last = delivery.last.unwrap();
    assert_eq!((last.status, last.error, last.response.as_str()), (Some(200), None, "thanks"));
    let received = receiver.received.lock().unwrap();
    let [(_, headers, body)] = &received[..] else { panic!("one") };
    let header = |name: &str| headers[name].to_str().unwrap();
    assert_eq!(header("content-type"), "application/cloudevents+json; charset=utf-8");
    assert_eq!(header("webhook-id"), delivery.id.to_string());
    let at = header("webhook-timestamp").parse().unwrap();
    let message = WebhookMessage { id: header("webhook-id"), timestamp: at, body };
    let secret: WebhookSecret = hook.secret.unwrap().parse().unwrap();
    secret.verify(&message, header("webhook-signature"), site.system.now().timestamp(), 300).unwrap();
}

#[tokio::test]
async fn delivery_succeeds_even_if_the_response_body_never_ends() {
    let (site, owner) = site_allowing_loopback().await;
    let receiver = start_mock_receiver().await;
    let hook = create_webhook(&site, &owner, &format!("{}/unending", receiver.url)).await;
    let delivery = timeout(Duration::from_secs(12), send_test_event(&site, &owner, &hook))
        .await
        .expect("the delivery didn't finish in time");
    assert_eq!(delivery.state, DeliveryState::Delivered, "{delivery:?}");
    let last = delivery.last.unwrap();
    assert_eq!((last.status, last.response.as_str()), (Some(200), "thanks"));
}

#[tokio::test]
async fn response_status_determines_the_delivery_state() {
    let (site, owner) = site_allowing_loopback().await;
    let receiver = start_mock_receiver().await;
    let expected = [
        ("/broken", DeliveryState::Waiting, "the receiver answered 500"),
        ("/busy", DeliveryState::Waiting, "the receiver answered 503"),
        (
            "/elsewhere",
            DeliveryState::Waiting,
            "the receiver answered 307, a redirect, which Countersign doesn't follow",
        ),
        ("/gone", DeliveryState::Dead, "the receiver answered 410: it wants no more events"),
    ];
    for (path, state, says) in expected {
        let hook = create_webhook(&site, &owner, &format!("{}{path}", receiver.url)).await;
        let delivery = send_test_event(&site, &owner, &hook).await;
        let last = delivery.last.unwrap();
        assert_eq!((delivery.state, last.error.as_deref()), (state, Some(says)), "{path}");
        if path == "/busy" {
            assert_eq!(delivery.next_attempt_at, Some(site.system.now() + TimeDelta::hours(1)));
        }
        if path == "/broken" {
            assert_eq!(last.response, "out of disk");
        }
    }
    let paths: Vec<_> = receiver.received.lock().unwrap().iter().map(|(path, ..)| path.clone()).collect();
    assert!(!paths.contains(&"/ok".to_owned()), "a redirect was followed: {paths:?}");
    let chatty = create_webhook(&site, &owner, &format!("{}/chatty", receiver.url)).await;
    assert_eq!(send_test_event(&site, &owner, &chatty).await.last.unwrap().response.len(), 4096);
}

#[tokio::test]
async fn slack_gets_unsigned_messages_and_its_errors_are_recognized() {
    let (site, owner) = site_allowing_loopback().await;
    let receiver = start_mock_receiver().await;
    let expected = [
        ("/services/ok", DeliveryState::Delivered, None),
        ("/services/busy", DeliveryState::Waiting, Some("the receiver answered 429: too many requests")),
        (
            "/services/removed",
            DeliveryState::Dead,
            Some("the receiver answered 404 (no_service): the webhook was removed or switched off there"),
        ),
        (
            "/services/archived",
            DeliveryState::Dead,
            Some("the receiver answered 410 (channel_is_archived): the channel is archived"),
        ),
    ];
    for (path, state, says) in expected {
        let body = WebhookBody {
            name: path.into(),
            format: Some(Format::Slack),
            url: format!("{}{path}", receiver.url),
            events: vec!["team.*".into()],
            enabled: true,
            cdevents: None,
            chat: None,
            projects: None,
            clusters: None,
        };
        let hook = webhooks::create(&site.system, &owner, body, None).await.unwrap();
        let delivery = send_test_event(&site, &owner, &hook).await;
        assert_eq!((delivery.state, delivery.last.unwrap().error.as_deref()), (state, says), "{path}");
        let shown = webhooks::show(&site.system, &owner, hook.webhook.id).await.unwrap();
        assert_eq!(shown.enabled, state != DeliveryState::Dead, "{path}");
        if path == "/services/busy" {
            assert_eq!(delivery.next_attempt_at, Some(site.system.now() + TimeDelta::seconds(90)));
        }
    }
    let received = receiver.received.lock().unwrap();
    let (_, headers, body) = received.iter().find(|(path, ..)| path == "/services/ok").unwrap();
    assert_eq!(headers["content-type"], "application/json; charset=utf-8");
    assert!(!headers.keys().any(|name| name.as_str().starts_with("webhook-")), "{headers:?}");
    let message: serde_json::Value = serde_json::from_slice(body).unwrap();
    assert_eq!(message["blocks"][0]["type"], "header");
}

#[tokio::test]
async fn connection_tls_and_dns_failures_have_clear_messages() {
    let (site, owner) = site_allowing_loopback().await;
    let closed = TcpListener::bind("127.0.0.1:0").await.unwrap().local_addr().unwrap();
    let hook = create_webhook(&site, &owner, &format!("http://{closed}/")).await;
    let says = send_test_event(&site, &owner, &hook).await.last.unwrap().error.unwrap();
    assert!(says.starts_with("the connection failed: ") && says.contains("refused"), "{says}");
    let receiver = start_mock_receiver().await;
    let hook = create_webhook(&site, &owner, &receiver.url.replace("http://", "https://")).await;
    let says = send_test_event(&site, &owner, &hook).await.last.unwrap().error.unwrap();
    assert!(says.starts_with("TLS failed: "), "{says}");
    let hook = create_webhook(&site, &owner, "https://no-such-host.invalid/").await;
    let says = send_test_event(&site, &owner, &hook).await.last.unwrap().error.unwrap();
    assert_eq!(says, "can't resolve no-such-host.invalid");
}

#[tokio::test]
async fn localhost_does_not_bypass_the_network_restriction() {
    let site = site_with(&[]).await;
    let owner = site.owner().await;
    let receiver = start_mock_receiver().await;
    let port = receiver.url.rsplit(':').next().unwrap();
    let hook = create_webhook(&site, &owner, &format!("https://localhost:{port}/ok")).await;
    let says = send_test_event(&site, &owner, &hook).await.last.unwrap().error.unwrap();
    assert!(says.contains("127.0.0.1") || says.contains("::1"), "{says}");
    assert!(receiver.received.lock().unwrap().is_empty());
}

#[tokio::test]
async fn worker_delivers_new_events_and_stops_on_shutdown() {
    let (site, owner) = site_allowing_loopback().await;
    let receiver = start_mock_receiver().await;
    let hook = create_webhook(&site, &owner, &format!("{}/ok", receiver.url)).await;
    let closing = CancellationToken::new();
    let sender = HttpSender::new(site.system.egress());
    let worker = tokio::spawn(outbox::run(Webhooks, sender, site.system.clone(), closing.clone()));
    let body = governance::wire::directory::TeamBody { name: "night shift".into(), members: Vec::new() };
    service::directory::teams::create(&site.system, &owner, body, None).await.unwrap();
    let arrived = async {
        while webhooks::show(&site.system, &owner, hook.webhook.id).await.unwrap().last_delivery.is_none() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(Duration::from_secs(20), arrived).await.expect("the event didn't arrive in time");
    closing.cancel();
    timeout(Duration::from_secs(20), worker).await.expect("the worker didn't stop in time").unwrap();
    let (_, _, body) = receiver.received.lock().unwrap().pop().unwrap();
    let body: serde_json::Value = serde_json::from_slice(&body).unwrap();
    assert_eq!((&body["specversion"], &body["type"]), (&"1.0".into(), &"dev.countersign.team.created".into()));
}

#[tokio::test]
async fn hanging_receivers_do_not_delay_other_webhooks() {
    const HANGING_RECEIVERS: usize = 20;
    let (site, owner) = site_allowing_loopback().await;
    let receiver = start_mock_receiver().await;
    for number in 0..HANGING_RECEIVERS {
        let hook = create_webhook(&site, &owner, &format!("{}/hanging?{number}", receiver.url)).await;
        for _ in 0..4 {
            webhooks::test(&site.system, &owner, hook.webhook.id).await.unwrap();
        }
    }
    let working = create_webhook(&site, &owner, &format!("{}/ok", receiver.url)).await;
    let sender = HttpSender::new(site.system.egress());
    let worker = tokio::spawn(outbox::run(Webhooks, sender, site.system.clone(), CancellationToken::new()));
    let received = async |path: &str, count: usize| {
        while receiver.received.lock().unwrap().iter().filter(|(called, ..)| called == path).count() < count {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    let arrived = async {
        received("/hanging", 64).await;
        webhooks::test(&site.system, &owner, working.webhook.id).await.unwrap();
        received("/ok", 1).await;
    };
    // A hanging call times out after 15 seconds.
    timeout(Duration::from_secs(14), arrived).await.expect("the hanging receivers delayed the working one");
    worker.abort();
}
