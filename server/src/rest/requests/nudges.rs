//! The REST endpoints that nudge the members who can still approve a request, or ask one of them.

use axum::extract::State;
use axum::response::Response;
use governance::ids::RequestId;
use governance::wire::requests::{AskBody, RequestView};
use service::{System, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::common::created;
use crate::rest::extract::{Authenticated, Id, Json};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(nudge)).routes(routes!(ask))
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

/// Ask one approver
///
/// Notifies one member whose approval a pending request needs. You can ask for your own requests, or for any with
/// `requests.manage`. Only people can ask. Within 4 hours, you can ask each approver once, and three in all. After
/// that, the response is 429 with `Retry-After`. If the member's approval wouldn't help, it's 409.
#[utoipa::path(post, path = "/requests/{id}/asks", tag = "Requests",
    responses((status = 201, description = "The request", body = RequestView)))]
async fn ask(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    Json(body): Json<AskBody>,
) -> Result<Response, Problem> {
    let asked = requests::ask(&system, &caller, id, &body.approver.to_string()).await?;
    Ok(created(&format!("/requests/{id}"), asked.request))
}
