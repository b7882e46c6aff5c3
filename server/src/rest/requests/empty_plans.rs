//! The REST endpoint with which a job says that its plan has no changes.

use axum::extract::State;
use axum::http::HeaderMap;
use governance::wire::requests::{EmptyPlanBody, EmptyPlanView};
use service::{System, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::auth::api_token;
use crate::rest::extract::{Authenticated, Json};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(record_empty_plan))
}

/// Record an empty plan
///
/// Says that a job's plan has no changes. From a job with an ID token, this cancels the pending and approved requests of
/// earlier runs with the same repository, ref, action, target and leg. Without ID tokens, it cancels your own plans
/// with that action, target and leg. It asks no one and runs nothing, and you can safely repeat it. Needs `requests.open`.
#[utoipa::path(post, path = "/empty-plans", tag = "Requests",
    responses((status = 200, description = "The record, and the requests that it cancelled", body = EmptyPlanView)))]
async fn record_empty_plan(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    headers: HeaderMap,
    Json(body): Json<EmptyPlanBody>,
) -> Result<Json<EmptyPlanView>, Problem> {
    Ok(Json(requests::record_empty_plan(&system, &caller, body, api_token(&headers).as_deref()).await?))
}
