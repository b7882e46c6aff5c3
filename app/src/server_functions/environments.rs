//! Environments, and freezing them.

use governance::ids::EnvironmentId;
use governance::labels::typed_labels;
use governance::wire::directory::EnvironmentBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::environments;
use service::requests::gated;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Creates an environment of a project. Its labels and other names come one per line.
///
/// # Errors
/// 422 with the fields `name`, `cluster`, `labels` and `aliases`; 403 without `resources.manage`.
#[server(endpoint = "environments/create")]
pub async fn create_environment(
    project: String,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    let body = body(project, name, cluster, &labels, &aliases);
    let key = Idempotency::of_form(&once, "environments", &body)?;
    let created = environments::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    let notice = t!(environments.created, name = created.name, warnings = gaps(&created.name).await?);
    form::done(&format!("/settings/projects/{}", created.project.id), &notice);
    Ok(())
}

/// Changes an environment's name, labels and other names (one per line), and the cluster that hosts it; no cluster takes
/// it off its cluster.
///
/// # Errors
/// As for creating one; 404; 403 without `policies.manage` where a binding holds; 409 where it would leave a guarded policy.
#[server(endpoint = "environments/update")]
pub async fn update_environment(
    id: EnvironmentId,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] confirmed: String,
) -> Result<(), Refused> {
    // An environment stays in its project.
    let body = body(String::new(), name, cluster, &labels, &aliases);
    let saved = environments::update_confirmed(&system()?, &caller().await?, id, body, confirmed.parse().ok()).await?;
    form::done(
        &format!("/settings/environments/{id}"),
        &t!(environments.saved, name = saved.name, warnings = gaps(&saved.name).await?),
    );
    Ok(())
}

/// A warning for each policy for production that doesn't know this name.
async fn gaps(name: &str) -> Result<String, Refused> {
    let policies = service::policies::not_covering(&system()?, &caller().await?, name).await?;
    let says = |policy: String| t!(environments.not_covered, policy, name);
    Ok(policies.into_iter().map(says).collect())
}

/// Freezes an environment: at once where no policy gates it, otherwise as soon as the request for it is approved.
///
/// # Errors
/// 404; 409 where it is so already; 422 `policy violations`; 403 without `resources.manage`.
#[server(endpoint = "environments/freeze")]
pub async fn freeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), Refused> {
    let gated = gated::freeze(&system()?, &caller().await?, id, &reason).await?;
    form::gated(&gated, &format!("/settings/environments/{id}"), t!(environments.was_frozen));
    Ok(())
}

/// Unfreezes an environment, in the same way as it is frozen.
///
/// # Errors
/// 404; 409 where it is so already; 422 `policy violations`; 403 without `resources.manage`.
#[server(endpoint = "environments/unfreeze")]
pub async fn unfreeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), Refused> {
    let gated = gated::unfreeze(&system()?, &caller().await?, id, &reason).await?;
    form::gated(&gated, &format!("/settings/environments/{id}"), t!(environments.was_unfrozen));
    Ok(())
}

/// Deletes an environment and ends its bindings.
///
/// # Errors
/// 404; 409 while it is frozen; 403 without `resources.manage`, and without `policies.manage` where a binding holds.
#[server(endpoint = "environments/delete")]
pub async fn delete_environment(id: EnvironmentId) -> Result<(), Refused> {
    let (system, caller) = (system()?, caller().await?);
    let project = environments::show(&system, &caller, id).await?.project.id;
    environments::delete(&system, &caller, id).await?;
    form::done(&format!("/settings/projects/{project}"), t!(environments.deleted));
    Ok(())
}

/// An environment as its form describes it.
fn body(project: String, name: String, cluster: String, labels: &str, aliases: &str) -> EnvironmentBody {
    let aliases = Some(aliases.lines().map(str::to_owned).collect());
    EnvironmentBody { project, name, cluster: Some(cluster), aliases, labels: Some(typed_labels(labels)) }
}
