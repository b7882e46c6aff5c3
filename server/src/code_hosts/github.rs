//! The paths and responses of GitHub's REST API.

use governance::delivery::pipelines::{HostJob, HostRun, JobStatus};
use serde::Deserialize;
use service::reruns::{HostAccount, HostError};

use super::http::HostCalls;

#[derive(Deserialize)]
struct User {
    id: u64,
    login: String,
    email: Option<String>,
}

#[derive(Deserialize)]
struct Run {
    status: Option<String>,
    run_attempt: Option<u64>,
}

#[derive(Deserialize)]
struct JobPage {
    jobs: Vec<Job>,
}

#[derive(Deserialize)]
struct Job {
    id: u64,
    name: String,
    run_attempt: Option<u64>,
    conclusion: Option<String>,
    /// Ends with the `check_run_id` of the job's ID token.
    check_run_url: String,
}

pub(super) async fn identify(calls: HostCalls<'_>) -> Result<HostAccount, HostError> {
    let User { id, login, email } = calls.get("/user").await?;
    Ok(HostAccount { id, name: login, email })
}

pub(super) async fn read_run(calls: HostCalls<'_>, repository: &str, run: &str) -> Result<HostRun, HostError> {
    let path = format!("/repos/{repository}/actions/runs/{run}");
    let Run { status, run_attempt } = calls.get(&path).await?;
    let jobs = calls.get_pages(&format!("{path}/jobs?filter=all"), |page: JobPage| page.jobs).await?;
    Ok(HostRun {
        is_finished: status.as_deref() == Some("completed"),
        attempt: run_attempt,
        jobs: jobs.into_iter().map(convert_job).collect(),
    })
}

/// Not `rerun-failed-jobs`, which would also repeat a deployment that failed.
pub(super) fn rerun_path(repository: &str, job: u64) -> String {
    format!("/repos/{repository}/actions/jobs/{job}/rerun")
}

fn convert_job(job: Job) -> HostJob {
    let status = match job.conclusion.as_deref() {
        None => JobStatus::Unfinished,
        Some("failure" | "timed_out") => JobStatus::Failed,
        Some("success") => JobStatus::Succeeded,
        Some(_) => JobStatus::Stopped,
    };
    let check_run = job.check_run_url.rsplit('/').next().and_then(|id| id.parse().ok());
    let mut converted = HostJob::new(job.id, job.name, job.run_attempt.unwrap_or(1), status);
    converted.claimed_id = check_run.unwrap_or(job.id);
    converted
}
