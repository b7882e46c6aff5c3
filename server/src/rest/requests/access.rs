//! REST endpoints for approved access. `POST /requests` opens it.

use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use governance::ids::RequestId;
use governance::wire::cluster_gates::PassedChanges;
use governance::wire::credentials::RenewedTokens;
use governance::wire::requests::RequestView;
use service::{System, cluster_gates, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::extract::{Authenticated, Id, Json};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(passed_changes)).routes(routes!(end_access)).routes(routes!(renew_tokens))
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
/// No further change passes, and no token is renewed. The requester, the approvers and members with `requests.manage` can end access. API tokens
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

/// Renew the tokens of access
///
/// Returns a fresh token for each audience of your running access. Each lasts 5 minutes at most. If there are no more,
/// the response is 422 with the reason. API tokens can't use this endpoint.
#[utoipa::path(post, path = "/requests/{id}/tokens", tag = "Requests",
    responses((status = 200, description = "The tokens", body = RenewedTokens)))]
async fn renew_tokens(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Response, Problem> {
    let renewed = requests::renew_tokens(&system, &caller, id).await?;
    Ok(([(header::CACHE_CONTROL, "no-store")], Json(renewed)).into_response())
}
