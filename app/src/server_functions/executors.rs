//! Executors.

use governance::ids::ExecutorId;
use governance::wire::executors::{ExecutorBody, ExecutorChange, ExecutorView};
use leptos::prelude::*;
use messages::webhooks::RotateBody;
use service::Idempotency;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Makes an executor for a project or a cluster, whose page shows its secret once.
///
/// # Errors
/// 422 with the fields `project`, `cluster`, `url`, `actions`, `timeLimitMinutes`; 403 without `resources.manage`.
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

/// Changes address, actions and time limit, and whether it carries anything out.
///
/// # Errors
/// As for creating one; 404.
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

/// Gives an executor a new secret, which its page shows once. The previous one signs, too, for some hours.
///
/// # Errors
/// 422 with the field `keepPreviousHours`; 404; 403 without `resources.manage`.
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

/// Removes an executor, so that callers carry out what is approved again.
///
/// # Errors
/// 404; 403 without `resources.manage`.
#[server(endpoint = "executors/delete")]
pub async fn delete_executor(id: ExecutorId) -> Result<(), Refused> {
    let page = page_of(&found(id).await?);
    service::executors::delete(&system()?, &caller().await?, id).await?;
    form::done(&page, t!(executors.removed));
    Ok(())
}

/// Where an executor is looked at: the page of its project or cluster.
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

/// A number of minutes as it was typed. One that is none becomes one that is refused beside its field.
fn minutes(text: &str) -> u32 {
    form::number(text, 0).unwrap_or_default()
}
