//! REST endpoints for the access to projects and clusters.

use axum::extract::State;
use axum::response::Response;
use governance::Digest;
use governance::organization::access_body::AccessBody;
use governance::wire::policies::ChangeOutcome;
use serde::Deserialize;
use service::directory::slugs;
use service::policies::ChangeReason;
use service::{System, resource_access};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::saved_response;
use super::extract::{Authenticated, Id, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(show_for_project, set_for_project))
        .routes(routes!(show_for_cluster, set_for_cluster))
}

/// Query parameters for changing access.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct AccessQuery {
    /// Confirms a change that would refuse recent requesters or block approvals. Pass the `confirm` value from the 409
    /// response.
    #[param(value_type = Option<String>)]
    confirm: Option<Digest>,
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "governance::support::machine_text::reason_in_query")]
    #[param(required = false)]
    reason: String,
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
/// refused. Needs `resources.manage`. A change that lets more people approve for an enforced policy needs that policy's
/// approvals, and `policies.manage`.
#[utoipa::path(put, path = "/projects/{id}/access", tag = "Projects", params(AccessQuery), responses(
    (status = 200, description = "The changed access", body = AccessBody),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn set_for_project(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(query): Query<AccessQuery>,
    Json(body): Json<AccessBody>,
) -> Result<Response, Problem> {
    let id = slugs::project_id(&system, &caller, &name).await?;
    Ok(saved_response(
        resource_access::set(&system, &caller, id.into(), &body, &ChangeReason::new(query.reason, query.confirm))
            .await?,
    ))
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
/// refused. Needs `resources.manage`. A change that lets more people approve for an enforced policy needs that policy's
/// approvals, and `policies.manage`.
#[utoipa::path(put, path = "/clusters/{id}/access", tag = "Clusters", params(AccessQuery), responses(
    (status = 200, description = "The changed access", body = AccessBody),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn set_for_cluster(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(query): Query<AccessQuery>,
    Json(body): Json<AccessBody>,
) -> Result<Response, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(saved_response(
        resource_access::set(&system, &caller, id.into(), &body, &ChangeReason::new(query.reason, query.confirm))
            .await?,
    ))
}
