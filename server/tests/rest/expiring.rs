//! `countersign run` and `countersign request wait` with requests that expire during the wait. The shortest expiry is
//! an hour, so the tests advance the server's clock.

use std::path::PathBuf;
use std::time::Duration;

use chrono::TimeDelta;
use serde_json::Value;
use service::requests::upkeep;
use tempfile::TempDir;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::api::{Api, Who, api, id};
use crate::command::{Done, countersign, listen};
use crate::examples::light;

/// A listening server that requires one approval for production deployments, with a pipeline's token and folder.
struct Shell {
    api: Api,
    url: String,
    token: String,
    folder: TempDir,
}

impl Shell {
    async fn new() -> Self {
        let api = api().await;
        let di = api.person("di").await;
        api.bound(&di, light("Light")).await;
        let Who::Token(token) = api.pipeline().await else { panic!("a pipeline has a token") };
        Self { url: listen(&api).await, api, token, folder: TempDir::new().unwrap() }
    }

    /// Starts `countersign run` for a production deployment, with a command that creates the marker file.
    fn run(&self, options: &[&str]) -> JoinHandle<Done> {
        let ran = self.ran().display().to_string();
        let ask = ["run", "--action", "release.deploy", "--project", "api", "--environment", "production"];
        let rest = ["--timeout", LONGEST, "--", "touch", &ran];
        let args: Vec<&str> = ask.iter().chain(options).chain(&rest).copied().collect();
        countersign(&self.url, &self.token, &args)
    }

    /// Starts `countersign request wait` for the deployment.
    async fn wait(&self, options: &[&str]) -> JoinHandle<Done> {
        let number = self.request().await["number"].to_string();
        let args: Vec<&str> =
            ["request", "wait", &number, "--timeout", LONGEST].iter().chain(options).copied().collect();
        countersign(&self.url, &self.token, &args)
    }

    /// Returns the path of the file that exists once the wrapped command has run.
    fn ran(&self) -> PathBuf {
        self.folder.path().join("ran")
    }

    /// Waits for the deploy request and returns it as the pipeline sees it. Skips the request that bound the policy.
    async fn request(&self) -> Value {
        let pipeline = Who::Token(self.token.clone());
        for _ in 0..200 {
            let page = self.api.get(&pipeline, "/requests").await.expect(200);
            let mut requests = page["items"].as_array().unwrap().iter();
            if let Some(request) = requests.find(|request| request["action"] == "release.deploy") {
                return request.clone();
            }
            sleep(Duration::from_millis(50)).await;
        }
        panic!("no request was opened");
    }

    fn pass(&self, time: TimeDelta) {
        self.api.world.clock.advance(time);
    }

    /// Runs the worker's periodic upkeep once. Returns the number of changed requests.
    async fn upkeep(&self) -> usize {
        upkeep::run(&self.api.world.system).await.unwrap()
    }
}

/// The default time that a request waits for approval.
const TO_DECIDE: TimeDelta = TimeDelta::days(7);
/// The default time that an approved request waits for a claim.
const TO_CLAIM: TimeDelta = TimeDelta::hours(24);
/// The CLI's `--timeout`, so that a wait that should have ended fails instead of hanging.
const LONGEST: &str = "60s";
const MINUTE: TimeDelta = TimeDelta::minutes(1);

#[tokio::test]
async fn who_runs_a_command_hears_that_the_request_expired_and_the_command_is_not_run() {
    let shell = Shell::new().await;
    let options = ["--reason", "Fix checkout", "--idempotency-key", "pipeline-7"];
    let run = shell.run(&options);
    assert_eq!(shell.request().await["state"], "pending");
    shell.pass(TO_DECIDE - MINUTE);
    // Sleep longer than the interval at which the server rechecks the clock.
    sleep(Duration::from_millis(1500)).await;
    assert!(!run.is_finished(), "its time has not come");
    shell.pass(MINUTE);
    let done = run.await.unwrap();
    assert!(done.err.contains("countersign: #2 expired\n"), "{}", done.err);
    assert_eq!((done.expect(11).as_str(), shell.ran().exists()), ("", false));
    // The CLI saw the expiry before the worker ran. The worker then records the same state.
    assert_eq!(shell.upkeep().await, 1);
    assert_eq!(shell.request().await["state"], "expired");
    let again = shell.run(&options).await.unwrap();
    assert!(again.err.contains("#2 expired"), "{}", again.err);
    assert_eq!((again.status, shell.ran().exists()), (11, false), "{}", again.err);
}

#[tokio::test]
async fn who_waits_for_a_request_hears_that_it_expired() {
    let shell = Shell::new().await;
    shell.run(&["--no-wait"]).await.unwrap().expect(20);
    let wait = shell.wait(&["--output", "json"]).await;
    sleep(Duration::from_millis(500)).await;
    shell.pass(TO_DECIDE);
    assert_eq!(shell.upkeep().await, 1);
    let done = wait.await.unwrap();
    assert!(done.err.contains("countersign: #2 expired\n"), "{}", done.err);
    assert_eq!(done.json(11)["state"], "expired");
}

#[tokio::test]
async fn an_approval_that_nobody_claims_in_time_expires() {
    let shell = Shell::new().await;
    shell.run(&["--no-wait", "--idempotency-key", "pipeline-7"]).await.unwrap().expect(20);
    let ana = shell.api.person("ana").await;
    shell.api.approve(&ana, &id(&shell.request().await)).await;
    let wait = shell.wait(&["--executed"]).await;
    sleep(Duration::from_millis(500)).await;
    shell.pass(TO_CLAIM);
    let done = wait.await.unwrap();
    assert!(done.err.contains("countersign: #2 expired\n"), "{}", done.err);
    done.expect(11);
}
