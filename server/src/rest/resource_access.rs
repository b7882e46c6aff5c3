//! REST endpoints for the access to projects and clusters.

use axum::extract::State;
use governance::wire::grants::AccessBody;
use service::directory::slugs;
use service::{System, resource_access};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::Confirm;
use super::extract::{Authenticated, Id, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(show_for_project, set_for_project))
        .routes(routes!(show_for_cluster, set_for_cluster))
}

/// Show who has access to a project
#[utoipa::path(get, path = "/projects/{id}/access", tag = "Projects",
    responses((status = 200, description = "The mode and the grants", body = AccessBody)))]
async fn show_for_project(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<Json<AccessBody>, Problem> {
    let id = slugs::project_id(&system, &caller, &name).await?;
    Ok(Json(resource_access::show(&system, &caller, id.into()).await?))
}

/// Change who has access to a project
///
/// Replaces the mode and all grants. It also needs `confirm` if someone who requested there in the last 30 days would be
/// refused. Needs `resources.manage`.
#[utoipa::path(put, path = "/projects/{id}/access", tag = "Projects", params(Confirm),
    responses((status = 200, description = "The changed access", body = AccessBody)))]
async fn set_for_project(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(Confirm { confirm }): Query<Confirm>,
    Json(body): Json<AccessBody>,
) -> Result<Json<AccessBody>, Problem> {
    let id = slugs::project_id(&system, &caller, &name).await?;
    Ok(Json(resource_access::set(&system, &caller, id.into(), &body, confirm).await?))
}

/// Show who has access to a cluster
#[utoipa::path(get, path = "/clusters/{id}/access", tag = "Clusters",
    responses((status = 200, description = "The mode and the grants", body = AccessBody)))]
async fn show_for_cluster(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<Json<AccessBody>, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(Json(resource_access::show(&system, &caller, id.into()).await?))
}

/// Change who has access to a cluster
///
/// Replaces the mode and all grants. It also needs `confirm` if someone who requested there in the last 30 days would be
/// refused. Needs `resources.manage`.
#[utoipa::path(put, path = "/clusters/{id}/access", tag = "Clusters", params(Confirm),
    responses((status = 200, description = "The changed access", body = AccessBody)))]
async fn set_for_cluster(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(Confirm { confirm }): Query<Confirm>,
    Json(body): Json<AccessBody>,
) -> Result<Json<AccessBody>, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(Json(resource_access::set(&system, &caller, id.into(), &body, confirm).await?))
}
