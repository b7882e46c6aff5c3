//! REST endpoints for the caller's alerts (`/alerts`).

use axum::extract::State;
use governance::wire::Page;
use governance::wire::notifications::{AlertView, AlertsReadBody, Unread};
use serde::Deserialize;
use service::{System, notifications};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::parse_pagination;
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list_alerts)).routes(routes!(read_alerts))
}

/// Query parameters for listing alerts.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Return only unread alerts.
    #[serde(default)]
    #[param(required = false)]
    unread: bool,
    /// The `next` cursor from the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// List your alerts
///
/// Sorted newest first. Alerts report break-glass activity and a broken audit log. You can't turn them off.
#[utoipa::path(get, path = "/alerts", tag = "Notifications", params(Filter),
    responses((status = 200, description = "One page of alerts", body = Page<AlertView>)))]
async fn list_alerts(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<AlertView>>, Problem> {
    let seek = parse_pagination(filter.after, filter.limit)?;
    Ok(Json(notifications::list_alerts(&system, &caller, filter.unread, &seek).await?))
}

/// Mark alerts as read
///
/// Marks specific alerts as read, or all alerts up to a sequence number. Returns the number of unread alerts.
#[utoipa::path(post, path = "/alerts/read", tag = "Notifications",
    responses((status = 200, description = "The number of unread alerts", body = Unread)))]
async fn read_alerts(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<AlertsReadBody>,
) -> Result<Json<Unread>, Problem> {
    Ok(Json(notifications::mark_alerts_read(&system, &caller, &body).await?))
}
