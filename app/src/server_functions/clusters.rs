//! Server functions that create, update and delete clusters.

use governance::ids::ClusterId;
use governance::organization::labels::parse_labels;
use governance::wire::directory::ClusterBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::{Saved, clusters};
use service::policies::ChangeReason;

use super::environments::FROM_NAME;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates a cluster. `labels` and `aliases` have one entry per line. `once` is the form's idempotency key.
#[server(endpoint = "clusters/create")]
pub async fn create_cluster(
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] environment: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = cluster_body(name, slug, environment, &labels, &aliases);
    let key = Idempotency::for_form(&once, "clusters", &body)?;
    let cluster = clusters::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    let note = cluster.environment.map(|counts_as| t!(environments.counts_as_note, counts_as)).unwrap_or_default();
    form::redirect_with_notice("/settings/clusters", &t!(clusters.created, name = cluster.name, note));
    Ok(())
}

/// Updates a cluster. `labels` and `aliases` have one entry per line.
///
/// If a binding applies to the cluster, changing its labels or environment needs `policies.manage`. If a policy would
/// stop applying to a target, the first call fails with a warning. To go on, call again with the warning's digest in
/// `confirmed`. The change can then need that policy's approvals.
#[server(endpoint = "clusters/update")]
pub async fn update_cluster(
    id: ClusterId,
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] environment: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)] reason: String,
    #[server(default)] confirmed: String,
) -> Result<(), AppError> {
    let body = cluster_body(name, slug, environment, &labels, &aliases);
    let reason = ChangeReason::new(reason, confirmed.parse().ok());
    let Saved { view, outcome } = clusters::update(&system()?, &caller().await?, id, body, &reason).await?;
    form::redirect_after_gate(&outcome, &format!("/settings/clusters/{id}"), &t!(clusters.saved, name = view.name));
    Ok(())
}

/// Deletes a cluster and its bindings. Needs `policies.manage` if a binding applies to it. Fails with 409 while it
/// hosts environments.
#[server(endpoint = "clusters/delete")]
pub async fn delete_cluster(id: ClusterId) -> Result<(), AppError> {
    service::directory::clusters::delete(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice("/settings/clusters", t!(clusters.deleted));
    Ok(())
}

fn cluster_body(name: String, slug: String, environment: String, labels: &str, aliases: &str) -> ClusterBody {
    let aliases = Some(aliases.lines().map(str::to_owned).collect());
    ClusterBody {
        slug,
        name,
        environment: Some(environment).filter(|choice| choice != FROM_NAME),
        aliases,
        labels: Some(parse_labels(labels)),
    }
}
