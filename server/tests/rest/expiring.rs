//! `countersign run` and `countersign request wait` with requests that expire during the wait. The shortest expiry is
//! an hour, so the tests advance the server's clock.

use std::path::PathBuf;

use chrono::TimeDelta;
use serde_json::Value;
use service::requests::upkeep;
use tempfile::TempDir;
use tokio::task::JoinHandle;

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::command::{CliRunOutput, countersign, listen};
use crate::rest::examples::simple_policy;

/// A listening server that requires one approval for production deployments, with a pipeline's token and folder.
struct ExpiryFixture {
    api: Api,
    url: String,
    token: String,
    folder: TempDir,
}

impl ExpiryFixture {
    async fn new() -> Self {
        let api = api().await;
        let di = api.person("di").await;
        api.bind_policy(&di, simple_policy("Light")).await;
        let TestAuth::Token(token) = api.pipeline().await else { panic!("a pipeline has a token") };
        Self { url: listen(&api).await, api, token, folder: TempDir::new().unwrap() }
    }

    /// Starts `countersign run` for a production deployment, with a command that creates the marker file.
    fn run(&self, options: &[&str]) -> JoinHandle<CliRunOutput> {
        let ran = self.marker_file().display().to_string();
        let ask = ["run", "--action", "release.deploy", "--project", "api", "--environment", "production"];
        let rest = ["--timeout", WAIT_TIMEOUT, "--", "touch", &ran];
        let args: Vec<&str> = ask.iter().chain(options).chain(&rest).copied().collect();
        countersign(&self.url, &self.token, &args)
    }

    /// Starts `countersign request wait` for the deployment.
    async fn wait(&self, options: &[&str]) -> JoinHandle<CliRunOutput> {
        let number = self.deploy_request().await["number"].to_string();
        let args: Vec<&str> =
            ["request", "wait", &number, "--timeout", WAIT_TIMEOUT].iter().chain(options).copied().collect();
        countersign(&self.url, &self.token, &args)
    }

    /// Returns the path of the file that exists once the wrapped command has run.
    fn marker_file(&self) -> PathBuf {
        self.folder.path().join("ran")
    }

    /// Returns the deploy request as the pipeline sees it. Skips the request that bound the policy.
    async fn deploy_request(&self) -> Value {
        let pipeline = TestAuth::Token(self.token.clone());
        let page = self.api.get(&pipeline, "/requests").await.expect(200);
        let mut requests = page["items"].as_array().unwrap().iter();
        requests.find(|request| request["action"] == "release.deploy").expect("no request was opened").clone()
    }

    fn advance_clock(&self, time: TimeDelta) {
        self.api.world.clock.advance(time);
    }

    /// Runs the worker's periodic upkeep once. Returns the number of changed requests.
    async fn upkeep(&self) -> usize {
        upkeep::run(&self.api.world.system).await.unwrap()
    }
}

/// The default time that a request waits for approval.
const REQUEST_TTL: TimeDelta = TimeDelta::days(7);
/// The default time that an approved request waits for a claim.
const APPROVAL_TTL: TimeDelta = TimeDelta::hours(24);
/// The CLI's `--timeout`, so that a wait that should have ended fails instead of hanging.
const WAIT_TIMEOUT: &str = "60s";
const MINUTE: TimeDelta = TimeDelta::minutes(1);

#[tokio::test]
async fn run_reports_expiry_and_does_not_run_the_command() {
    let fixture = ExpiryFixture::new().await;
    let options = ["--reason", "Fix checkout", "--idempotency-key", "pipeline-7"];
    let run = fixture.run(&options);
    fixture.api.wait_for_polls(1).await;
    assert_eq!(fixture.deploy_request().await["state"], "pending");
    fixture.advance_clock(REQUEST_TTL - MINUTE);
    // The first round can have read the clock before it moved, and the third follows any wake-up by the second.
    for _ in 0..3 {
        fixture.api.wait_for_polls(1).await;
    }
    assert!(!run.is_finished(), "its time has not come");
    fixture.advance_clock(MINUTE);
    let done = run.await.unwrap();
    assert!(done.err.contains("countersign: #2 expired\n"), "{}", done.err);
    assert_eq!((done.expect(11).as_str(), fixture.marker_file().exists()), ("", false));
    // The CLI saw the expiry before the worker ran. The worker then records the same state.
    assert_eq!(fixture.upkeep().await, 1);
    assert_eq!(fixture.deploy_request().await["state"], "expired");
    let again = fixture.run(&options).await.unwrap();
    assert!(again.err.contains("#2 expired"), "{}", again.err);
    assert_eq!((again.status, fixture.marker_file().exists()), (11, false), "{}", again.err);
}

#[tokio::test]
async fn request_wait_reports_expiry() {
    let fixture = ExpiryFixture::new().await;
    fixture.run(&["--no-wait"]).await.unwrap().expect(20);
    let wait = fixture.wait(&["--output", "json"]).await;
    fixture.api.wait_for_polls(1).await;
    fixture.advance_clock(REQUEST_TTL);
    assert_eq!(fixture.upkeep().await, 1);
    let done = wait.await.unwrap();
    assert!(done.err.contains("countersign: #2 expired\n"), "{}", done.err);
    assert_eq!(done.json(11)["state"], "expired");
}

#[tokio::test]
async fn unclaimed_approval_expires() {
    let fixture = ExpiryFixture::new().await;
    fixture.run(&["--no-wait", "--idempotency-key", "pipeline-7"]).await.unwrap().expect(20);
    let ana = fixture.api.person("ana").await;
    fixture.api.approve(&ana, &id(&fixture.deploy_request().await)).await;
    let wait = fixture.wait(&["--executed"]).await;
    fixture.api.wait_for_polls(1).await;
    fixture.advance_clock(APPROVAL_TTL);
    let done = wait.await.unwrap();
    assert!(done.err.contains("countersign: #2 expired\n"), "{}", done.err);
    done.expect(11);
}
