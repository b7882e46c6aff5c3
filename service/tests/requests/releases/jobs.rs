//! Jobs with ID tokens from GitHub, where Cy is `octocat` and Bo is `hubot`.

use super::{Releases, manifests, request_body};
use crate::organization::resource_access::body;
use chrono::TimeDelta;
use governance::delivery::pipelines::JobClaims;
use governance::wire::requests::{EmptyPlanView, RequestView, RequestWithContext};
use serde_json::{Value, json};
use service::accounts::code_hosts;
use service::requests::{self, Submission};
use service::service_accounts::{self, job};
use service::{Caller, Error, Idempotency, System, tokens};

pub(super) struct Job {
    pub caller: Caller,
    system: System,
    secret: String,
}

impl Releases {
    pub(super) async fn at_github(self) -> Self {
        let (system, cast) = (self.system(), &self.cast);
        let account =
            body(json!({ "name": "Deployments", "scopes": ["requests.open", "requests.read", "requests.claim"] }));
        let account = service_accounts::create(system, &cast.di, account, &[], None).await.unwrap();
        let pipeline =
            body(json!({ "host": "github", "branch": "", "repository": "acme/shop", "allowOutsideEvents": true }));
        service_accounts::trust(system, &cast.di, account.id.into(), pipeline, None).await.unwrap();
        for (member, name) in [(&cast.cy, "octocat"), (&cast.bo, "hubot")] {
            code_hosts::set(system, member, &body(json!({ "github": name }))).await.unwrap();
        }
        self
    }

    /// Starts a job of Cy's in run 1, unless `changes` has other claims. Its `rerun_by` is what the job reports.
    pub(super) async fn start_job(&self, changes: Value) -> Job {
        self.try_job(changes).await.unwrap()
    }

    /// Opens a request from a new job of this run.
    pub(super) async fn submit_in_run(&self, run_id: u32, submission: Submission) -> RequestView {
        self.start_job(json!({ "run_id": run_id })).await.submit(submission).await.unwrap()
    }

    /// Like [`Self::submit_in_run`], for a run that has a tag of its own.
    pub(super) async fn submit_for_tag(&self, run_id: u32, submission: Submission) -> RequestView {
        let job = self.start_job(json!({ "run_id": run_id, "ref": format!("refs/tags/v{run_id}") })).await;
        job.submit(submission).await.unwrap()
    }

    pub(super) async fn try_job(&self, changes: Value) -> Result<Job, Error> {
        let system = self.system().clone();
        self.world.clock.advance(TimeDelta::minutes(1));
        let mut all = json!({
            "iss": "https://token.actions.githubusercontent.com", "jti": system.now(), "actor": "octocat",
            "repository": "acme/shop", "ref": "refs/heads/main", "run_id": 1,
        });
        all.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let claims = JobClaims { triggered_by: all["rerun_by"].as_str().map(str::to_owned), ..body(all.clone()) };
        let secret = job::sign_in(&system, &claims, &body(all), system.now(), Default::default()).await?.token;
        Ok(Job { caller: tokens::authenticate(&system, &secret).await?, system, secret })
    }
}

impl Job {
    /// Says that the job has nothing to change, where it would otherwise submit this.
    pub async fn record_empty_plan(&self, plan: Submission) -> Result<EmptyPlanView, Error> {
        let plan = json!({ "action": plan.body.action, "target": plan.body.target, "leg": plan.leg });
        requests::record_empty_plan(&self.system, &self.caller, body(plan), Some(&self.secret)).await
    }

    pub async fn submit(&self, submission: Submission) -> Result<RequestView, Error> {
        self.submit_with_key(submission, None).await
    }

    pub async fn submit_with_key(&self, submission: Submission, key: Option<&str>) -> Result<RequestView, Error> {
        Ok(self.submit_for_context(submission, key).await?.view)
    }

    pub async fn submit_for_context(
        &self,
        submission: Submission,
        key: Option<&str>,
    ) -> Result<RequestWithContext, Error> {
        let key = key.map(|key| Idempotency::new(key, "requests", &submission.body).unwrap());
        let submission = submission.with_token_secret(Some(&self.secret));
        Ok(requests::open(&self.system, &self.caller, submission, key.as_ref()).await?.request)
    }
}

pub(super) fn release(version: &str) -> Submission {
    let mut submission = Submission::new(request_body("release.deploy", "production", manifests(version)));
    submission.body.artifact = Some(version.to_owned());
    submission
}

pub(super) fn release_of_leg(version: &str, leg: Option<&str>) -> Submission {
    let mut submission = release(version);
    submission.leg = leg.map(str::to_owned);
    submission
}
