//! Server functions that create, update, freeze and delete environments.

use governance::ids::EnvironmentId;
use governance::labels::typed_labels;
use governance::wire::directory::EnvironmentBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::environments;
use service::requests::gated;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Creates an environment. `labels` and `aliases` have one entry per line. `once` is the form's idempotency key.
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

/// Updates an environment. `labels` and `aliases` have one entry per line. An empty `cluster` detaches it from its
/// cluster.
///
/// Needs `policies.manage` if a binding applies to the environment. Fails with 409 if the change would take it out of a
/// guarded policy.
#[server(endpoint = "environments/update")]
pub async fn update_environment(
    id: EnvironmentId,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] confirmed: String,
) -> Result<(), Refused> {
    // An environment can't move to another project, so the project stays empty.
    let body = body(String::new(), name, cluster, &labels, &aliases);
    let saved = environments::update_confirmed(&system()?, &caller().await?, id, body, confirmed.parse().ok()).await?;
    form::done(
        &format!("/settings/environments/{id}"),
        &t!(environments.saved, name = saved.name, warnings = gaps(&saved.name).await?),
    );
    Ok(())
}

/// Returns a warning for each production policy that doesn't cover an environment with this name.
async fn gaps(name: &str) -> Result<String, Refused> {
    let policies = service::policies::not_covering(&system()?, &caller().await?, name).await?;
    let says = |policy: String| t!(environments.not_covered, policy, name);
    Ok(policies.into_iter().map(says).collect())
}

/// Freezes an environment immediately, or after approval if a policy requires it.
#[server(endpoint = "environments/freeze")]
pub async fn freeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), Refused> {
    let gated = gated::freeze(&system()?, &caller().await?, id, &reason).await?;
    form::gated(&gated, &format!("/settings/environments/{id}"), t!(environments.was_frozen));
    Ok(())
}

/// Unfreezes an environment immediately, or after approval if a policy requires it.
#[server(endpoint = "environments/unfreeze")]
pub async fn unfreeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), Refused> {
    let gated = gated::unfreeze(&system()?, &caller().await?, id, &reason).await?;
    form::gated(&gated, &format!("/settings/environments/{id}"), t!(environments.was_unfrozen));
    Ok(())
}

/// Deletes an environment and its bindings. Needs `policies.manage` if a binding applies to it. Fails with 409 while
/// it's frozen.
#[server(endpoint = "environments/delete")]
pub async fn delete_environment(id: EnvironmentId) -> Result<(), Refused> {
    let (system, caller) = (system()?, caller().await?);
    let project = environments::show(&system, &caller, id).await?.project.id;
    environments::delete(&system, &caller, id).await?;
    form::done(&format!("/settings/projects/{project}"), t!(environments.deleted));
    Ok(())
}

fn body(project: String, name: String, cluster: String, labels: &str, aliases: &str) -> EnvironmentBody {
    let aliases = Some(aliases.lines().map(str::to_owned).collect());
    EnvironmentBody { project, name, cluster: Some(cluster), aliases, labels: Some(typed_labels(labels)) }
}
