//! REST endpoints for clusters (`/clusters`).

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::wire::Page;
use governance::wire::directory::{ClusterBody, ClusterView};
use governance::wire::policies::ChangeOutcome;
use service::System;
use service::directory::clusters;
use service::directory::slugs;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Paging, created, saved_response};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use super::reason::ReasonQuery;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list, create)).routes(routes!(show, update, delete))
}

/// List clusters
///
/// Sorted by slug.
#[utoipa::path(get, path = "/clusters", tag = "Clusters", params(Paging),
    responses((status = 200, description = "One page of clusters", body = Page<ClusterView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<ClusterView>>, Problem> {
    paging.paginate(clusters::list(&system, &caller).await?, |cluster| cluster.id)
}

/// Create a cluster
///
/// Needs `resources.manage`.
#[utoipa::path(post, path = "/clusters", tag = "Clusters", params(IdempotencyHeader),
    responses((status = 201, description = "The cluster", body = ClusterView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<ClusterBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("clusters", &body)?;
    let cluster = clusters::create(&system, &caller, body, key.as_ref()).await?;
    Ok(created(&format!("/clusters/{}", cluster.id), cluster))
}

/// Show a cluster
#[utoipa::path(get, path = "/clusters/{id}", tag = "Clusters",
    responses((status = 200, description = "The cluster", body = ClusterView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<Json<ClusterView>, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(Json(clusters::show(&system, &caller, id).await?))
}

/// Change a cluster
///
/// Needs `resources.manage`. If policies are bound to the cluster, changing its `environment` or `labels` also needs
/// `policies.manage`. A change that takes a target out of an enforced policy needs that policy's approvals.
#[utoipa::path(put, path = "/clusters/{id}", tag = "Clusters", params(ReasonQuery), responses(
    (status = 200, description = "The changed cluster", body = ClusterView),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn update(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(query): Query<ReasonQuery>,
    Json(body): Json<ClusterBody>,
) -> Result<Response, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(saved_response(clusters::update(&system, &caller, id, body, &(&query.reason).into()).await?))
}

/// Delete a cluster
///
/// Move its environments to another cluster first. Needs `resources.manage`, and `policies.manage` if policies are
/// bound to the cluster.
#[utoipa::path(delete, path = "/clusters/{id}", tag = "Clusters",
    responses((status = 204, description = "Deleted")))]
async fn delete(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<StatusCode, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    clusters::delete(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
