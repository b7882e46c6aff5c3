//! Executors, tested against a local HTTP receiver: deliveries, responses and callbacks.

use service::directory::projects;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::site::{Site, site_with};
use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum_test::{TestResponse, TestServer};
use chrono::TimeDelta;
use governance::StateName;
use governance::delivery::execution::ExecutionState;
use governance::wire::directory::{EnvironmentBody, ProjectBody};
use governance::wire::executors::{ExecutorBody, ExecutorCreated};
use governance::wire::requests::{OpenBody, PayloadBody, RequestView, TargetBody};
use messages::outgoing::{WebhookMessage, WebhookSecret};
use serde_json::{Value, json};
use server::outgoing::HttpSender;
use server::workers::outbox::{self, Transport};
use service::outbox::{Executions, Outbox};
use service::{Caller, directory, executors, requests};
use tokio::net::TcpListener;
use tokio::sync::Barrier;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// The headers and body of each received HTTP request.
type ReceivedRequests = Arc<Mutex<Vec<(HeaderMap, Bytes)>>>;

/// A mock executor. The request path selects its response.
#[derive(Clone)]
struct MockExecutor {
    url: String,
    received: ReceivedRequests,
    /// The first call to `/slow` meets the test here twice: when it arrives, and before it's answered.
    barrier: Arc<Barrier>,
}

async fn start_mock_executor() -> MockExecutor {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let executor = MockExecutor { url, received: Arc::default(), barrier: Arc::new(Barrier::new(2)) };
    let router = Router::new().fallback(record_and_respond).with_state(executor.clone());
    tokio::spawn(axum::serve(listener, router).into_future());
    executor
}

async fn record_and_respond(
    State(MockExecutor { received, barrier, .. }): State<MockExecutor>,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let first = {
        let mut received = received.lock().unwrap();
        received.push((headers, body));
        received.len() == 1
    };
    match uri.path() {
        "/gone" => StatusCode::GONE.into_response(),
        "/broken-once" if first => (StatusCode::INTERNAL_SERVER_ERROR, "out of disk").into_response(),
        "/broken" => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        "/hanging" => std::future::pending().await,
        "/slow" if first => {
            barrier.wait().await;
            barrier.wait().await;
            StatusCode::ACCEPTED.into_response()
        }
        _ => StatusCode::ACCEPTED.into_response(),
    }
}

impl MockExecutor {
    fn request_count(&self) -> usize {
        self.received.lock().unwrap().len()
    }

    /// Returns the callback path from the last received request.
    fn callback_path(&self) -> String {
        let received = self.received.lock().unwrap();
        let body: Value = serde_json::from_slice(&received.last().unwrap().1).unwrap();
        let url = body["data"]["callback"]["url"].as_str().unwrap();
        url[url.find("/api/").unwrap()..].to_owned()
    }
}

struct ExecutorFixture {
    site: Site,
    owner: Caller,
    receiver: MockExecutor,
    executor: ExecutorCreated,
}

/// Creates a project whose executor points to `path` on the mock executor.
async fn executor_fixture(path: &str) -> ExecutorFixture {
    let site = site_with(&["--webhook-networks", "127.0.0.0/8"]).await;
    let owner = site.owner().await;
    let receiver = start_mock_executor().await;
    let project = ProjectBody { slug: "api".into(), name: "API".into(), aliases: None };
    directory::projects::create(&site.system, &owner, &projects::NewProject::new(project, Vec::new()), None)
        .await
        .unwrap();
    let environment = EnvironmentBody {
        project: "api".into(),
        name: "production".into(),
        cluster: None,
        aliases: None,
        labels: None,
        counts_as: None,
    };
    directory::environments::create(&site.system, &owner, environment, None).await.unwrap();
    let body = ExecutorBody {
        project: Some("api".into()),
        url: format!("{}{path}", receiver.url),
        time_limit_minutes: 30,
        enabled: true,
        ..ExecutorBody::default()
    };
    let executor = executors::create(&site.system, &owner, body, None).await.unwrap();
    ExecutorFixture { site, owner, receiver, executor }
}

impl ExecutorFixture {
    async fn wait_for_acknowledgement(&self, request: &RequestView) {
        while self.states(request).await.1 != ExecutionState::Acknowledged {}
    }

    /// Opens a request that needs no approval.
    async fn open_request(&self) -> RequestView {
        let body = OpenBody {
            action: "release.deploy".into(),
            target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
            reason: "Fix checkout".into(),
            payload: Some(PayloadBody { json: Some(json!({ "image": "api:42" }).into()), ..PayloadBody::default() }),
            resubmission_of: None,
            triggered_by: None,
            ..OpenBody::default()
        };
        requests::open(&self.site.system, &self.owner, requests::Submission::new(body), None)
            .await
            .unwrap()
            .request
            .view
    }

    /// Sends all due executions once, as the worker does.
    async fn send_due_executions(&self) {
        let sender = HttpSender::new(self.site.system.egress());
        for handout in Executions.lease_due(&self.site.system, &[]).await.unwrap() {
            let attempt = sender.send(&self.site.system, &handout).await;
            Executions.settle(&self.site.system, &handout, &attempt).await.unwrap();
        }
    }

    async fn reload(&self, request: &RequestView) -> RequestView {
        requests::show(&self.site.system, &self.owner, request.id).await.unwrap()
    }

    async fn states(&self, request: &RequestView) -> (StateName, ExecutionState) {
        let seen = self.reload(request).await;
        (seen.state, seen.execution.unwrap().state)
    }
}

async fn report(browser: &TestServer, callback: &str, status: &str, detail: &str) -> TestResponse {
    browser.post(callback).json(&json!({ "status": status, "detail": detail })).await
}

fn assert_problem(answer: &TestResponse, status: StatusCode, code: &str) {
    answer.assert_status(status);
    assert_eq!(answer.header("content-type"), "application/problem+json");
    assert_eq!(answer.json::<Value>()["type"], format!("/api/docs#problem-{code}"));
}

#[tokio::test]
async fn executor_verifies_the_signature_and_reports_progress_and_result() {
    let scene = executor_fixture("/ok").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    assert_eq!(scene.states(&request).await, (StateName::Executing, ExecutionState::Acknowledged));
    let (headers, body) = scene.receiver.received.lock().unwrap()[0].clone();
    let header = |name: &str| headers[name].to_str().unwrap();
    let at = header("webhook-timestamp").parse().unwrap();
    let message = WebhookMessage { id: header("webhook-id"), timestamp: at, body: &body };
    let secret: WebhookSecret = scene.executor.secret.parse().unwrap();
    secret.verify(&message, header("webhook-signature"), scene.site.system.now().timestamp(), 300).unwrap();
    let (browser, callback) = (scene.site.browser(), scene.receiver.callback_path());
    assert_eq!(report(&browser, &callback, "running", "1 of 3").await.json::<Value>(), json!({ "state": "running" }));
    report(&browser, &callback, "running", "2 of 3").await.assert_status_ok();
    let seen = scene.reload(&request).await.execution.unwrap();
    assert_eq!((seen.state, seen.detail.as_str()), (ExecutionState::Running, "2 of 3"));
    report(&browser, &callback, "succeeded", "3 pods").await.assert_status_ok();
    assert_eq!(scene.states(&request).await, (StateName::Succeeded, ExecutionState::Succeeded));
    assert_problem(&report(&browser, &callback, "failed", "").await, StatusCode::GONE, "callback-spent");
    assert_eq!(scene.states(&request).await, (StateName::Succeeded, ExecutionState::Succeeded));
}

#[tokio::test]
async fn callback_refuses_a_wrong_secret_and_unknown_fields() {
    let scene = executor_fixture("/ok").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    let (browser, callback) = (scene.site.browser(), scene.receiver.callback_path());
    let (most, last) = callback.split_at(callback.len() - 1);
    let wrong = format!("{most}{}", if last == "x" { "y" } else { "x" });
    assert_problem(&report(&browser, &wrong, "succeeded", "").await, StatusCode::NOT_FOUND, "not-found");
    let odd = browser.post(&callback).json(&json!({ "status": "succeeded", "pods": 3 })).await;
    assert_problem(&odd, StatusCode::UNPROCESSABLE_ENTITY, "invalid-input");
    let odd = browser.post(&callback).json(&json!({ "status": "done" })).await;
    assert_problem(&odd, StatusCode::UNPROCESSABLE_ENTITY, "invalid-input");
    assert_eq!(scene.states(&request).await, (StateName::Executing, ExecutionState::Acknowledged));
}

#[tokio::test]
async fn callback_accepts_and_truncates_a_large_log() {
    let scene = executor_fixture("/ok").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    // The log exceeds the usual body limit, and is Latin-1.
    let log = [b"\xff\\u0000\\ud83d".as_slice(), &b"x".repeat(2_000_000), b"exit 1"].concat();
    let body = [br#"{"status":"failed","detail":""#.as_slice(), &log, br#""}"#].concat();
    let callback = scene.receiver.callback_path();
    let answer = scene.site.browser().post(&callback).bytes(body.into()).content_type("application/json").await;
    answer.assert_status_ok();
    let seen = scene.reload(&request).await;
    let detail = seen.claim.unwrap().detail;
    assert_eq!(seen.state, StateName::Failed);
    assert!(detail.starts_with("\u{fffd}\u{fffd}\u{fffd}xxx") && detail.ends_with("xxxexit 1"), "{detail}");
    assert!(detail.contains("characters left out]"));
}

#[tokio::test]
async fn failed_delivery_is_retried_until_acknowledged() {
    let scene = executor_fixture("/broken-once").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    let seen = scene.reload(&request).await.execution.unwrap();
    assert_eq!((seen.state, seen.last_status, seen.attempts), (ExecutionState::Sent, Some(500), 1));
    for _ in 0..4 {
        scene.site.clock.advance(TimeDelta::minutes(2));
        scene.send_due_executions().await;
    }
    assert_eq!(scene.states(&request).await, (StateName::Executing, ExecutionState::Acknowledged));
    assert_eq!(scene.receiver.request_count(), 2);
    let received = scene.receiver.received.lock().unwrap();
    assert_eq!((&received[0].0["webhook-id"], &received[0].1), (&received[1].0["webhook-id"], &received[1].1));
}

#[tokio::test]
async fn callback_acknowledges_a_delivery_that_got_an_error_response() {
    let scene = executor_fixture("/broken").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    report(&scene.site.browser(), &scene.receiver.callback_path(), "running", "").await.assert_status_ok();
    scene.site.clock.advance(TimeDelta::minutes(20));
    scene.send_due_executions().await;
    assert_eq!(scene.receiver.request_count(), 1);
    assert_eq!(scene.states(&request).await, (StateName::Executing, ExecutionState::Running));
}

#[tokio::test]
async fn permanent_refusal_is_not_retried() {
    let scene = executor_fixture("/gone").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    scene.site.clock.advance(TimeDelta::minutes(20));
    scene.send_due_executions().await;
    assert_eq!(scene.receiver.request_count(), 1);
    let seen = scene.reload(&request).await;
    assert_eq!(
        (seen.state, seen.claim.unwrap().detail.as_str()),
        (StateName::Failed, "refused by the executor: HTTP 410")
    );
}

#[tokio::test]
async fn execution_fails_without_a_result_within_the_time_limit() {
    let scene = executor_fixture("/ok").await;
    let request = scene.open_request().await;
    scene.send_due_executions().await;
    scene.site.clock.advance(TimeDelta::minutes(30));
    let late = report(&scene.site.browser(), &scene.receiver.callback_path(), "succeeded", "").await;
    assert_problem(&late, StatusCode::GONE, "callback-spent");
    scene.send_due_executions().await;
    let seen = scene.reload(&request).await;
    let says = "the executor reported no result within 30 minutes";
    assert_eq!((seen.state, seen.claim.unwrap().detail.as_str()), (StateName::Failed, says));
}

#[tokio::test]
async fn two_workers_send_to_a_slow_executor_only_once() {
    let scene = executor_fixture("/slow").await;
    let closing = CancellationToken::new();
    let run = || {
        outbox::run(Executions, HttpSender::new(scene.site.system.egress()), scene.site.system.clone(), closing.clone())
    };
    let workers = [tokio::spawn(run()), tokio::spawn(run())];
    let request = scene.open_request().await;
    timeout(Duration::from_secs(20), scene.receiver.barrier.wait()).await.expect("the executor wasn't called in time");
    // A whole round of another worker, while the call is in flight.
    scene.send_due_executions().await;
    scene.receiver.barrier.wait().await;
    timeout(Duration::from_secs(20), scene.wait_for_acknowledgement(&request))
        .await
        .expect("the execution wasn't acknowledged in time");
    closing.cancel();
    for worker in workers {
        timeout(Duration::from_secs(20), worker).await.expect("the worker didn't stop in time").unwrap();
    }
    assert_eq!(scene.receiver.request_count(), 1);
}

#[tokio::test]
async fn request_with_an_executor_names_it_and_cannot_be_claimed() {
    let scene = executor_fixture("/ok").await;
    let request = scene.open_request().await;
    let browser = scene.site.signed_in("di@example.com").await;
    let path = format!("/api/v1/requests/{}", request.id);
    let answer = browser.post(&format!("{path}/claim")).json(&json!({ "payloadDigest": request.payload.digest })).await;
    assert_problem(&answer, StatusCode::CONFLICT, "executor-in-charge");
    let seen = browser.get(&path).await.json::<Value>();
    assert_eq!((&seen["executor"]["of"], &seen["executor"]["host"]), (&json!("project api"), &json!("127.0.0.1")));
    assert_eq!(seen["execution"]["state"], "waiting");
    let again = browser.post(&format!("{path}/execution")).await;
    assert_problem(&again, StatusCode::CONFLICT, "conflict");
}

#[tokio::test]
async fn hanging_executor_does_not_delay_other_executors() {
    let scene = executor_fixture("/hanging").await;
    let (system, owner) = (&scene.site.system, &scene.owner);
    for _ in 0..70 {
        scene.open_request().await;
    }
    let cluster = serde_json::from_value(json!({ "slug": "eu-1", "name": "EU" })).unwrap();
    directory::clusters::create(system, owner, cluster, None).await.unwrap();
    let executor = json!({ "cluster": "eu-1", "url": format!("{}/ok", scene.receiver.url) });
    executors::create(system, owner, serde_json::from_value(executor).unwrap(), None).await.unwrap();
    let body = serde_json::from_value(json!({ "action": "cluster.restart", "target": { "cluster": "eu-1" } })).unwrap();
    let request = requests::open(system, owner, requests::Submission::new(body), None).await.unwrap().request.view;
    let worker = tokio::spawn(outbox::run(
        Executions,
        HttpSender::new(system.egress()),
        system.clone(),
        CancellationToken::new(),
    ));
    // A hanging call times out after 15 seconds.
    timeout(Duration::from_secs(14), scene.wait_for_acknowledgement(&request))
        .await
        .expect("the hanging executor delayed the other one");
    worker.abort();
}
