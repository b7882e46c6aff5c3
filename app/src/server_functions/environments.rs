//! Server functions that create, update, freeze and delete environments.

use governance::ids::EnvironmentId;
use governance::labels::parse_labels;
use governance::wire::directory::EnvironmentBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::environments;
use service::requests::gated;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates an environment. `labels` and `aliases` have one entry per line. `once` is the form's idempotency key.
#[server(endpoint = "environments/create")]
pub async fn create_environment(
    project: String,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = environment_body(project, name, cluster, &labels, &aliases);
    let key = Idempotency::for_form(&once, "environments", &body)?;
    let created = environments::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    let notice = t!(environments.created, name = created.name, warnings = coverage_warnings(&created.name).await?);
    form::redirect_with_notice(&format!("/settings/projects/{}", created.project.id), &notice);
    Ok(())
}

/// Updates an environment. `labels` and `aliases` have one entry per line. An empty `cluster` detaches it from its
/// cluster.
///
/// Needs `policies.manage` if a binding applies to the environment. If a policy would stop applying to it, the first
/// call fails with a warning. To go on, call again with the warning's digest in `confirmed`. That's refused if changes
/// to the policy require approval.
#[server(endpoint = "environments/update")]
pub async fn update_environment(
    id: EnvironmentId,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] confirmed: String,
) -> Result<(), AppError> {
    // An environment can't move to another project, so the project stays empty.
    let body = environment_body(String::new(), name, cluster, &labels, &aliases);
    let saved = environments::update_confirmed(&system()?, &caller().await?, id, body, confirmed.parse().ok()).await?;
    form::redirect_with_notice(
        &format!("/settings/environments/{id}"),
        &t!(environments.saved, name = saved.name, warnings = coverage_warnings(&saved.name).await?),
    );
    Ok(())
}

/// Returns a warning for each policy that is meant for production but doesn't cover an environment with this name.
async fn coverage_warnings(name: &str) -> Result<String, AppError> {
    let policies = service::policies::production_policies_not_covering(&system()?, &caller().await?, name).await?;
    let warning = |policy: String| t!(environments.not_covered, policy, name);
    Ok(policies.into_iter().map(warning).collect())
}

/// Freezes an environment immediately, or after approval if a policy requires it.
#[server(endpoint = "environments/freeze")]
pub async fn freeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), AppError> {
    let gated = gated::freeze(&system()?, &caller().await?, id, &reason).await?;
    form::redirect_after_gate(&gated, &format!("/settings/environments/{id}"), t!(environments.was_frozen));
    Ok(())
}

/// Unfreezes an environment immediately, or after approval if a policy requires it.
#[server(endpoint = "environments/unfreeze")]
pub async fn unfreeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), AppError> {
    let gated = gated::unfreeze(&system()?, &caller().await?, id, &reason).await?;
    form::redirect_after_gate(&gated, &format!("/settings/environments/{id}"), t!(environments.was_unfrozen));
    Ok(())
}

/// Deletes an environment and its bindings. Needs `policies.manage` if a binding applies to it. Fails with 409 while
/// it's frozen.
#[server(endpoint = "environments/delete")]
pub async fn delete_environment(id: EnvironmentId) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let project = environments::show(&system, &caller, id).await?.project.id;
    environments::delete(&system, &caller, id).await?;
    form::redirect_with_notice(&format!("/settings/projects/{project}"), t!(environments.deleted));
    Ok(())
}

fn environment_body(project: String, name: String, cluster: String, labels: &str, aliases: &str) -> EnvironmentBody {
    let aliases = Some(aliases.lines().map(str::to_owned).collect());
    EnvironmentBody { project, name, cluster: Some(cluster), aliases, labels: Some(parse_labels(labels)) }
}
