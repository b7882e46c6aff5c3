//! REST endpoints for approved access to a cluster. `POST /requests` opens it.

use axum::extract::State;
use governance::ids::RequestId;
use governance::wire::cluster_gates::PassedChanges;
use governance::wire::requests::RequestView;
use service::{System, cluster_gates, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::extract::{Authenticated, Id, Json};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(passed_changes)).routes(routes!(end_access))
}

/// List the changes that passed under a request
///
/// For approved access, these are the protected changes that a gate let through. For a Helm release, they're what its
/// payload doesn't show: additions by the cluster, changes by its hooks, and a rollback. API tokens need the scope
/// `requests.read`.
#[utoipa::path(get, path = "/requests/{id}/passed", tag = "Requests",
    responses((status = 200, description = "The changes", body = PassedChanges)))]
async fn passed_changes(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Json<PassedChanges>, Problem> {
    Ok(Json(cluster_gates::passed(&system, &caller, id).await?))
}

/// End approved access
///
/// No further change passes. The requester, the approvers and members with `requests.manage` can end access. API tokens
/// need the scope `requests.claim`.
#[utoipa::path(post, path = "/requests/{id}/end-access", tag = "Requests",
    responses((status = 200, description = "The request", body = RequestView)))]
async fn end_access(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Json<RequestView>, Problem> {
    Ok(Json(requests::end_access(&system, &caller, id).await?))
}
