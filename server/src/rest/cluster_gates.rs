//! REST endpoints for the gates of clusters (`/clusters/{id}/gate`).

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::wire::cluster_gates::{ClusterGateInput, ClusterGateView, ConnectionBody, ConnectionView};
use governance::wire::policies::ChangeOutcome;
use serde::Deserialize;
use service::directory::slugs;
use service::{System, cluster_gates};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::outcome_response;
use super::extract::{Authenticated, Id, Json, OptionalJson, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(show_gate, change_gate))
        .routes(routes!(connect_gate))
        .routes(routes!(rotate_gate_key))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct GateReason {
    /// The reason that approvers see, if the change needs approval.
    reason: Option<String>,
}

/// Show a cluster's gate
///
/// The gate is the admission webhook that Kubernetes asks about each change.
#[utoipa::path(get, path = "/clusters/{id}/gate", tag = "Clusters",
    responses((status = 200, description = "The gate", body = ClusterGateView)))]
async fn show_gate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<Json<ClusterGateView>, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(Json(cluster_gates::show(&system, &caller, id).await?))
}

/// Change a cluster's gate
///
/// This is a change of policy, so it needs approval where a policy protects `environment.policy_update`. Connect the
/// cluster again after you change the mode, or what the gate trusts or exempts. Needs `policies.manage`.
#[utoipa::path(patch, path = "/clusters/{id}/gate", tag = "Clusters", params(GateReason), responses(
    (status = 200, description = "The change took effect", body = ChangeOutcome),
    (status = 202, description = "The change waits for approval", body = ChangeOutcome)))]
async fn change_gate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(GateReason { reason }): Query<GateReason>,
    Json(body): Json<ClusterGateInput>,
) -> Result<Response, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(outcome_response(cluster_gates::update(&system, &caller, id, body, &reason.unwrap_or_default()).await?))
}

/// Connect a cluster
///
/// Turns the gate on with its tolerances, and returns the configuration to apply to the cluster. You can repeat the call: the gate's key
/// stays the same. The body is optional. Needs `policies.manage`.
#[utoipa::path(post, path = "/clusters/{id}/gate/connection", tag = "Clusters", request_body = ConnectionBody,
    responses((status = 200, description = "The configuration, or the request that waits", body = ConnectionView)))]
async fn connect_gate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    OptionalJson(body): OptionalJson<ConnectionBody>,
) -> Result<Json<ConnectionView>, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    Ok(Json(cluster_gates::connect(&system, &caller, id, &body).await?))
}

/// Replace a gate's key
///
/// Connect the cluster again afterwards. The old key works until 10 minutes after the first call with the new one.
/// Needs `policies.manage`.
#[utoipa::path(post, path = "/clusters/{id}/gate/key", tag = "Clusters",
    responses((status = 204, description = "Replaced")))]
async fn rotate_gate_key(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<StatusCode, Problem> {
    let id = slugs::cluster_id(&system, &caller, &name).await?;
    cluster_gates::rotate_key(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
