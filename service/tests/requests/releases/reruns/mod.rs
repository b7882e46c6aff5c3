//! Countersign re-runs a job that has ended. Cy starts the jobs, Ana approves, and the token's account is `robot`.

mod checks;
mod failures;
mod following;
mod host;
mod outages;
mod rounds;
mod starters;
mod tokens;

use super::Releases;
use super::jobs::{Job, release};
use crate::organization::resource_access::{approve, body};
use chrono::TimeDelta;
use governance::CodeHost;
use governance::delivery::pipelines::{HostJob, JobStatus};
use governance::wire::requests::{JobView, RequestView};
use host::{ACCOUNT_ID, FakeHost};
use serde_json::{Value, json};
use service::outbox::{Outbox, Reruns};
use service::page::PageRequest;
use service::{Caller, System, notifications, reruns, service_accounts};
use std::sync::Arc;

struct Scene {
    releases: Releases,
    host: CodeHost,
    fake: Arc<FakeHost>,
}

impl Scene {
    async fn without_token(host: CodeHost) -> Self {
        let mut releases = Releases::new().await.at_github().await;
        let fake = Arc::<FakeHost>::default();
        releases.world.system = releases.world.system.clone().with_code_hosts(fake.clone());
        let account = releases.start_job(json!({})).await.caller.member;
        let trust = body(json!({ "host": "gitlab", "branch": "", "repository": "acme/shop" }));
        service_accounts::trust(releases.system(), &releases.cast.di, account, trust, None).await.unwrap();
        Self { releases, host, fake }
    }

    async fn new(host: CodeHost) -> Self {
        let scene = Self::without_token(host).await;
        scene.save_token("robot").await.unwrap();
        scene
    }

    fn system(&self) -> &System {
        self.releases.system()
    }

    async fn save_token(&self, account: &str) -> Result<(), service::Error> {
        reruns::save_token(self.system(), &self.releases.cast.di, self.host.issuer(), &account.into()).await.map(drop)
    }

    /// Logs a job in as Cy's first attempt, unless `changes` has other claims.
    async fn job(&self, id: u64, changes: Value) -> Job {
        let mut claims = match self.host {
            CodeHost::GitHub => json!({ "check_run_id": id }),
            CodeHost::GitLab => json!({
                "iss": "https://gitlab.com", "project_path": "acme/shop", "ref": "main", "pipeline_id": 1, "job_id": id,
                "user_email": "cy@example.com",
            }),
        };
        claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        self.releases.start_job(claims).await
    }

    /// Returns the claims of a job that the token's account has started.
    fn by_robot(&self, attempt: u64) -> Value {
        match self.host {
            CodeHost::GitHub => json!({ "run_attempt": attempt.to_string(), "rerun_by": "github:robot" }),
            CodeHost::GitLab => {
                json!({ "user_id": ACCOUNT_ID, "user_login": "robot", "user_email": "robot@example.com" })
            }
        }
    }

    /// Opens the request of a job that is still waiting. The job's ID is also its idempotency key.
    async fn open_unchecked(&self, id: u64) -> RequestView {
        self.fake.state().jobs.push(HostJob::new(id, format!("deploy {id}"), 1, JobStatus::Unfinished));
        self.job(id, json!({})).await.submit_with_key(release("1.0"), Some(&id.to_string())).await.unwrap()
    }

    /// Also lets the worker check the run. That read isn't counted.
    async fn open(&self, id: u64) -> RequestView {
        let request = self.open_unchecked(id).await;
        self.after(0).await;
        self.fake.state().reads = 0;
        request
    }

    /// Opens the request of job 1, which times out before Ana approves.
    async fn approved_after_timeout(&self) -> RequestView {
        let request = self.open(1).await;
        self.fake.state().end(1, JobStatus::Failed);
        self.approve(&request).await;
        request
    }

    async fn approve(&self, request: &RequestView) {
        approve(self.system(), &self.releases.cast.ana, request.id).await.unwrap();
    }

    /// Lets time pass, and runs the workers once.
    async fn after(&self, seconds: i64) {
        self.releases.world.clock.advance(TimeDelta::seconds(seconds));
        service::requests::upkeep::run(self.system()).await.unwrap();
        for (_, due) in Reruns.due(self.system(), &[]).await.unwrap() {
            for rerun in Reruns.lease(self.system(), due).await.unwrap() {
                Reruns.settle(self.system(), &rerun, &rerun.attempt(self.system()).await).await.unwrap();
            }
        }
    }

    /// Lets time pass with a running server.
    async fn run_for(&self, minutes: i64) {
        for _ in 0..minutes {
            self.after(60).await;
        }
    }

    fn posts(&self) -> Vec<u64> {
        self.fake.state().posts.clone()
    }

    async fn job_view(&self, request: &RequestView) -> JobView {
        self.releases.context(request).await.job.unwrap()
    }

    async fn newest_notification(&self, member: &Caller) -> String {
        notifications::list(self.system(), member, false, &PageRequest::first()).await.unwrap().items.remove(0).sentence
    }

    async fn log(&self) -> String {
        self.releases.world.audit_lines(&self.releases.cast.di).await.join("\n")
    }
}
