//! Server functions for executors, the webhooks that run approved requests.

use governance::ids::ExecutorId;
use governance::wire::executors::{ExecutorBody, ExecutorChange, ExecutorView};
use leptos::prelude::*;
use messages::webhooks::RotateBody;
use service::Idempotency;

use crate::session::{caller, system};
use crate::{Refused, form};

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
) -> Result<(), Refused> {
    let (system, caller) = (system()?, caller().await?);
    let body = ExecutorBody {
        project: Some(project),
        cluster: Some(cluster),
        url,
        actions,
        time_limit_minutes: minutes(&time_limit_minutes),
        enabled: true,
    };
    let key = Idempotency::of_form(&once, "executors", &body)?;
    match service::executors::create(&system, &caller, body, key.as_ref()).await {
        Ok(made) => {
            let notice = t!(executors.added);
            form::done_with_secret(&page_of(&made.executor), notice, made.secret);
        }
        Err(error) => {
            let id = form::made_before(&system, &caller, key.as_ref(), error).await?;
            form::done(&page_of(&found(ExecutorId(id)).await?), "");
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
) -> Result<(), Refused> {
    let body = ExecutorChange { url, actions, time_limit_minutes: minutes(&time_limit_minutes), enabled };
    let executor = service::executors::change(&system()?, &caller().await?, id, &body).await?;
    form::done(&page_of(&executor), t!(executors.saved));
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
) -> Result<(), Refused> {
    let page = page_of(&found(id).await?);
    let body = RotateBody { keep_previous_hours: form::number(&keep_previous_hours, u32::MAX) };
    let rotated = service::executors::rotate(&system()?, &caller().await?, id, &body).await?;
    form::done_with_secret(&page, t!(executors.rotated), rotated.secret);
    Ok(())
}

/// Deletes an executor, so that requesters run their approved requests themselves again.
#[server(endpoint = "executors/delete")]
pub async fn delete_executor(id: ExecutorId) -> Result<(), Refused> {
    let page = page_of(&found(id).await?);
    service::executors::delete(&system()?, &caller().await?, id).await?;
    form::done(&page, t!(executors.removed));
    Ok(())
}

/// Returns the settings URL of the executor's project or cluster.
fn page_of(executor: &ExecutorView) -> String {
    match (&executor.project, &executor.cluster) {
        (Some(project), _) => format!("/settings/projects/{}", project.id),
        (None, Some(cluster)) => format!("/settings/clusters/{}", cluster.id),
        (None, None) => "/settings".to_owned(),
    }
}

async fn found(id: ExecutorId) -> Result<ExecutorView, Refused> {
    Ok(service::executors::show(&system()?, &caller().await?, id).await?)
}

/// Parses minutes. Unparsable text becomes 0, so that validation reports the field.
fn minutes(text: &str) -> u32 {
    form::number(text, 0).unwrap_or_default()
}
