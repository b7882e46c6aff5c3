//! Clusters.

use governance::ids::ClusterId;
use governance::labels::typed_labels;
use governance::wire::directory::ClusterBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::clusters;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Creates a cluster that hosts nothing yet. Its labels and other names come one per line.
///
/// # Errors
/// 422 with the fields `name`, `slug`, `environment`, `labels`, `aliases`; 403 without `resources.manage`.
#[server(endpoint = "clusters/create")]
pub async fn create_cluster(
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] environment: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    let body = body(name, slug, environment, &labels, &aliases);
    let key = Idempotency::of_form(&once, "clusters", &body)?;
    let cluster = clusters::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    form::done("/settings/clusters", &t!(clusters.created, name = cluster.name));
    Ok(())
}

/// Changes a cluster's name, slug, the environment that it counts as, and labels and other names, one per line.
///
/// # Errors
/// As for creating one; 404; 403 without `policies.manage` where labels or the environment change and a binding holds; 409
/// where something would leave a guarded policy.
#[server(endpoint = "clusters/update")]
pub async fn update_cluster(
    id: ClusterId,
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] environment: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] confirmed: String,
) -> Result<(), Refused> {
    let body = body(name, slug, environment, &labels, &aliases);
    let cluster = clusters::update_confirmed(&system()?, &caller().await?, id, body, confirmed.parse().ok()).await?;
    form::done(&format!("/settings/clusters/{id}"), &t!(clusters.saved, name = cluster.name));
    Ok(())
}

/// Deletes a cluster that hosts no environment, and ends its bindings.
///
/// # Errors
/// 404; 409 while it hosts environments; 403 without `resources.manage`, and without `policies.manage` where a
/// binding holds.
#[server(endpoint = "clusters/delete")]
pub async fn delete_cluster(id: ClusterId) -> Result<(), Refused> {
    service::directory::clusters::delete(&system()?, &caller().await?, id).await?;
    form::done("/settings/clusters", t!(clusters.deleted));
    Ok(())
}

/// A cluster as its form describes it.
fn body(name: String, slug: String, environment: String, labels: &str, aliases: &str) -> ClusterBody {
    let aliases = Some(aliases.lines().map(str::to_owned).collect());
    ClusterBody { slug, name, environment: Some(environment), aliases, labels: Some(typed_labels(labels)) }
}
