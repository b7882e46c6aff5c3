//! The REST endpoint that nudges the members who can still approve a request.

use axum::extract::State;
use axum::response::Response;
use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use service::{System, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::common::created;
use crate::rest::extract::{Authenticated, Id};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(nudge))
}

/// Nudge approvers
///
/// You can nudge for your own stale requests, or for any stale request with `requests.manage`. Only people can nudge,
/// once every 4 hours. If you nudge sooner, the response is 429 with `Retry-After`.
#[utoipa::path(post, path = "/requests/{id}/nudges", tag = "Requests",
    responses((status = 201, description = "The nudged request", body = RequestView)))]
async fn nudge(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Response, Problem> {
    let request = requests::nudge(&system, &caller, id).await?;
    Ok(created(&format!("/requests/{id}"), request))
}
