//! Server functions for executors, the webhooks that run approved requests.

use governance::ids::ExecutorId;
use governance::wire::executors::{ExecutorBody, ExecutorChange, ExecutorView};
use leptos::prelude::*;
use messages::webhooks::RotateBody;
use service::Idempotency;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates an executor for a project or cluster, and shows its secret one time. `once` is the form's idempotency key.
#[server(endpoint = "executors/create")]
pub async fn create_executor(
    #[server(default)] project: String,
    #[server(default)] cluster: String,
    #[server(default)] url: String,
    #[server(default)] actions: Vec<String>,
    #[server(default)]
    #[server(rename = "timeLimitMinutes")]
    time_limit_minutes: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let body = ExecutorBody {
        project: Some(project),
        cluster: Some(cluster),
        url,
        actions,
        time_limit_minutes: parse_minutes(&time_limit_minutes),
        enabled: true,
    };
    let key = Idempotency::for_form(&once, "executors", &body)?;
    match service::executors::create(&system, &caller, body, key.as_ref()).await {
        Ok(created) => {
            let notice = t!(executors.added);
            form::redirect_with_secret(&settings_url(&created.executor), notice, created.secret);
        }
        Err(error) => {
            let id = form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(&settings_url(&load_executor(ExecutorId(id)).await?), "");
        }
    }
    Ok(())
}

/// Updates an executor's URL, actions and time limit, and enables or disables it.
#[server(endpoint = "executors/update")]
pub async fn update_executor(
    id: ExecutorId,
    #[server(default)] url: String,
    #[server(default)] actions: Vec<String>,
    #[server(default)]
    #[server(rename = "timeLimitMinutes")]
    time_limit_minutes: String,
    #[server(default)] enabled: bool,
) -> Result<(), AppError> {
    let body = ExecutorChange { url, actions, time_limit_minutes: parse_minutes(&time_limit_minutes), enabled };
    let executor = service::executors::change(&system()?, &caller().await?, id, &body).await?;
    form::redirect_with_notice(&settings_url(&executor), t!(executors.saved));
    Ok(())
}

/// Rotates an executor's secret. The next page shows the new secret once. Calls are also signed with the previous
/// secret for `keep_previous_hours`.
#[server(endpoint = "executors/rotate")]
pub async fn rotate_executor_secret(
    id: ExecutorId,
    #[server(default)]
    #[server(rename = "keepPreviousHours")]
    keep_previous_hours: String,
) -> Result<(), AppError> {
    let page = settings_url(&load_executor(id).await?);
    let body = RotateBody { keep_previous_hours: form::parse_number(&keep_previous_hours, u32::MAX) };
    let rotated = service::executors::rotate(&system()?, &caller().await?, id, &body).await?;
    form::redirect_with_secret(&page, t!(executors.rotated), rotated.secret);
    Ok(())
}

/// Deletes an executor, so that requesters run their approved requests themselves again.
#[server(endpoint = "executors/delete")]
pub async fn delete_executor(id: ExecutorId) -> Result<(), AppError> {
    let page = settings_url(&load_executor(id).await?);
    service::executors::delete(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(&page, t!(executors.removed));
    Ok(())
}

/// Returns the settings URL of the executor's project or cluster.
fn settings_url(executor: &ExecutorView) -> String {
    match (&executor.project, &executor.cluster) {
        (Some(project), _) => format!("/settings/projects/{}", project.id),
        (None, Some(cluster)) => format!("/settings/clusters/{}", cluster.id),
        (None, None) => "/settings".to_owned(),
    }
}

async fn load_executor(id: ExecutorId) -> Result<ExecutorView, AppError> {
    Ok(service::executors::show(&system()?, &caller().await?, id).await?)
}

/// Parses minutes. Unparsable text becomes 0, so that validation reports the field.
fn parse_minutes(text: &str) -> u32 {
    form::parse_number(text, 0).unwrap_or_default()
}
