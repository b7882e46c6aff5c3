//! REST endpoints under `/retention`, for how long the caller's organization keeps payloads.

use axum::extract::State;
use governance::wire::privacy::Retention;
use service::{System, retention};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::extract::{Authenticated, Json};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(retention, change))
}

/// Show how long payloads are kept
#[utoipa::path(get, path = "/retention", tag = "Organization",
    responses((status = 200, description = "The retention", body = Retention)))]
async fn retention(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<Retention>, Problem> {
    Ok(Json(retention::show(&system, &caller).await?))
}

/// Change how long payloads are kept
///
/// Payloads of finished requests are permanently deleted after this time. Their digests are kept. Needs
/// `organization.manage`.
#[utoipa::path(put, path = "/retention", tag = "Organization",
    responses((status = 200, description = "The changed retention", body = Retention)))]
async fn change(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<Retention>,
) -> Result<Json<Retention>, Problem> {
    Ok(Json(retention::change(&system, &caller, body).await?))
}
