//! REST endpoints for the caller's own notifications and notification settings (`/notifications`,
//! `/notification-preferences`). API tokens can't use them.

use axum::extract::State;
use governance::wire::Page;
use governance::wire::notifications::{NotificationPreferences, NotificationView, ReadBody, Unread};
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
    OpenApiRouter::default().routes(routes!(list)).routes(routes!(read)).routes(routes!(preferences, set_preferences))
}

/// Query parameters for listing notifications.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Return only unread notifications.
    #[serde(default)]
    #[param(required = false)]
    unread: bool,
    /// The `next` cursor from the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// List notifications
///
/// Lists your notifications, newest first. Each request has at most one notification of each kind. New activity marks
/// that notification as unread again and moves it to the top. API tokens have no notifications.
#[utoipa::path(get, path = "/notifications", tag = "Notifications", params(Filter),
    responses((status = 200, description = "One page of notifications", body = Page<NotificationView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<NotificationView>>, Problem> {
    let seek = parse_pagination(filter.after, filter.limit)?;
    Ok(Json(notifications::list(&system, &caller, filter.unread, &seek).await?))
}

/// Mark notifications as read
///
/// Marks specific notifications as read by id, or all of yours. Ids of other people's notifications are ignored. API
/// tokens have no notifications.
#[utoipa::path(post, path = "/notifications/read", tag = "Notifications",
    responses((status = 200, description = "The number of unread notifications", body = Unread)))]
async fn read(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<ReadBody>,
) -> Result<Json<Unread>, Problem> {
    Ok(Json(notifications::mark_read(&system, &caller, &body).await?))
}

/// Show your notification settings
///
/// By default, you get all kinds of notifications, in the app and by email, at any hour. If the server doesn't send
/// email, the email settings have no effect. API tokens have no notification settings.
#[utoipa::path(get, path = "/notification-preferences", tag = "Notifications",
    responses((status = 200, description = "Your notification settings", body = NotificationPreferences)))]
async fn preferences(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<NotificationPreferences>, Problem> {
    Ok(Json(notifications::preferences(&system, &caller).await?))
}

/// Change your notification settings
///
/// The settings apply to new notifications. Fields that you leave out are reset to their defaults. Kinds that you turn
/// off aren't emailed either. You can't turn off alerts, which are emailed at any hour. API tokens have no notification
/// settings.
#[utoipa::path(put, path = "/notification-preferences", tag = "Notifications",
    responses((status = 200, description = "Your notification settings", body = NotificationPreferences)))]
async fn set_preferences(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<NotificationPreferences>,
) -> Result<Json<NotificationPreferences>, Problem> {
    Ok(Json(notifications::set_preferences(&system, &caller, &body).await?))
}
