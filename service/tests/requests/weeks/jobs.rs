//! The jobs of a trusted pipeline, which El starts, and the promises about their order.

use super::promises::{Kept, Model, Tracked, promise};
use super::story::{Job, Kind};
use crate::organization::resource_access::body;
use crate::support::SampleOrganization;
use governance::StateName;
use governance::wire::requests::RequestView;
use serde_json::json;
use service::accounts::code_hosts;
use service::requests::{self, Submission};
use service::{Error, System, service_accounts, tokens};
use uuid::Uuid;

pub const ACCOUNT: &str = "Deployments";

pub async fn trust_pipeline(system: &System, cast: &SampleOrganization) {
    let account = body(json!({ "name": ACCOUNT, "scopes": ["requests.open", "requests.read"] }));
    let account = service_accounts::create(system, &cast.di, account, &[], None).await.unwrap();
    let pipeline = body(json!({ "host": "github", "branch": "", "repository": "acme/shop" }));
    service_accounts::trust(system, &cast.di, account.id.into(), pipeline, None).await.unwrap();
    code_hosts::set(system, &cast.el, &body(json!({ "github": "el" }))).await.unwrap();
}

pub async fn submit(
    system: &System,
    job: Job,
    has_tag: bool,
    mut submission: Submission,
) -> Result<RequestView, Error> {
    let git_ref = if has_tag { format!("refs/tags/v{}", job.run) } else { "refs/heads/main".to_owned() };
    let claims = json!({
        "iss": "https://token.actions.githubusercontent.com", "jti": Uuid::now_v7(), "actor": "el",
        "repository": "acme/shop", "ref": git_ref, "run_id": job.run,
    });
    let run = body(claims.clone());
    let session =
        service_accounts::job::sign_in(system, &body(claims), &run, system.now(), Default::default()).await.unwrap();
    let caller = tokens::authenticate(system, &session.token).await.unwrap();
    submission.leg = Some(job.leg.to_owned());
    Ok(requests::open(system, &caller, submission.with_token_secret(Some(&session.token)), None).await?.request.view)
}

impl Tracked {
    /// Returns its job, unless that is a rollback.
    fn forward_job(&self) -> Option<Job> {
        if self.goes_back { None } else { self.job }
    }

    pub fn is_apart_from(&self, other: &Self) -> bool {
        let Some((own, other)) = self.job.zip(other.job) else { return false };
        own.kind == other.kind && (own.leg != other.leg || own.run == other.run)
    }

    pub fn is_rollback(&self) -> bool {
        self.kind == Kind::Rollback || self.goes_back
    }

    /// A rollback by a re-run is newer or older than another job only if its run and its opening agree.
    pub fn is_newer_than(&self, other: &Self) -> bool {
        let opened_later = self.view.number > other.view.number;
        let Some((own, theirs)) = self.job.zip(other.job) else { return opened_later };
        let is_either_rollback = self.goes_back || other.goes_back;
        own.run > theirs.run && (opened_later || !is_either_rollback)
    }
}

impl Job {
    fn is_later_than(self, other: Self) -> bool {
        self.kind == other.kind && self.leg == other.leg && self.run > other.run
    }
}

impl Model {
    fn later_runs_of(&self, job: Job) -> impl Iterator<Item = &Tracked> {
        self.requests.iter().filter(move |other| other.forward_job().is_some_and(|other| other.is_later_than(job)))
    }

    /// Whether the job has succeeded, and a later run has started.
    pub fn is_rerun_a_rollback(&self, job: Job) -> bool {
        let has_succeeded =
            self.requests.iter().any(|one| one.job == Some(job) && one.view.state == StateName::Succeeded);
        has_succeeded && self.later_runs_of(job).any(|later| later.started_at.is_some())
    }

    pub fn check_start_of_plan(&self, request: &Tracked) -> Kept {
        let Some((job, plan)) = request.forward_job().zip(request.plan) else { return Ok(()) };
        let other = self.plans.iter().find(|(later, planned)| later.is_later_than(job) && *planned != plan);
        promise(
            "unless a person confirms it, a plan never starts after a later run of its stack has planned something else",
            other.is_none() || request.is_confirmed,
            || format!("#{} started after {other:?}", request.view.number),
        )
    }

    pub fn check_start_of_job(&self, request: &Tracked) -> Kept {
        let Some(job) = request.forward_job() else { return Ok(()) };
        let undone = self.later_runs_of(job).find(|later| later.started_at.is_some());
        let holds = undone.is_none() || request.is_confirmed;
        promise("unless a person confirms it, an earlier run of a leg never starts after a later one", holds, || {
            format!("#{} started after #{}", request.view.number, undone.unwrap().view.number)
        })
    }

    pub fn check_latest_run(&self, request: &Tracked) -> Kept {
        let Some(job) = request.forward_job() else { return Ok(()) };
        if self.later_runs_of(job).next().is_some() {
            return Ok(());
        }
        let view = &request.view;
        let is_named = |other: &&Tracked| {
            let number = format!("#{}", other.view.number);
            let mut refusals = view.blocked_by.iter().filter(|violation| violation.code == "newer-released");
            let holds_it = refusals.any(|refusal| refusal.message.split([' ', ',', '.']).any(|word| word == number));
            holds_it || view.superseded_by.as_ref().is_some_and(|newer| newer.id == other.view.id)
        };
        // A person who lets an earlier run through with break-glass goes back on purpose.
        let is_forward =
            |other: &&Tracked| other.forward_job().is_some_and(|own| !other.is_bypassed || own.leg != job.leg);
        let wrong = self.requests.iter().filter(is_forward).find(is_named);
        promise("a leg's latest run is never superseded by an earlier run or another leg", wrong.is_none(), || {
            format!("#{} is superseded by #{}", view.number, wrong.unwrap().view.number)
        })
    }
}
