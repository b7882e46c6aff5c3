//! The paths and responses of GitLab's REST API.

use governance::delivery::pipelines::{HostJob, HostRun, JobStatus};
use serde::Deserialize;
use service::reruns::{HostAccount, HostError};

use super::http::HostCalls;

#[derive(Deserialize)]
struct User {
    id: u64,
    username: String,
    email: Option<String>,
}

#[derive(Deserialize)]
struct Job {
    id: u64,
    name: String,
    status: String,
}

pub(super) async fn identify(calls: HostCalls<'_>) -> Result<HostAccount, HostError> {
    let User { id, username, email } = calls.get("/user").await?;
    Ok(HostAccount { id, name: username, email })
}

/// Reads all jobs of the pipeline, because a job that was retried stays `failed`, and doesn't name its successor.
pub(super) async fn read_run(calls: HostCalls<'_>, project: &str, pipeline: &str) -> Result<HostRun, HostError> {
    let path = format!("{}/pipelines/{pipeline}/jobs?include_retried=true", project_path(project));
    let jobs = calls.get_pages(&path, |page: Vec<Job>| page).await?;
    let jobs = Vec::from_iter(jobs.into_iter().map(convert_job));
    let is_finished = jobs.iter().all(|job| job.status != JobStatus::Unfinished);
    Ok(HostRun { is_finished, attempt: None, jobs })
}

pub(super) fn rerun_path(project: &str, job: u64) -> String {
    format!("{}/jobs/{job}/retry", project_path(project))
}

/// The slash is the only character of an origin's repository that needs encoding.
fn project_path(project: &str) -> String {
    format!("/projects/{}", project.replace('/', "%2F"))
}

fn convert_job(job: Job) -> HostJob {
    let status = match job.status.as_str() {
        "failed" => JobStatus::Failed,
        "success" => JobStatus::Succeeded,
        "canceled" | "canceling" | "skipped" | "manual" => JobStatus::Stopped,
        _ => JobStatus::Unfinished,
    };
    // A retry has a higher ID.
    HostJob::new(job.id, job.name, job.id, status)
}
