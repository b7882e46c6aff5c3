//! REST endpoints for the caller's organization: `/organization` and `/message-settings`.

use axum::extract::State;
use axum::response::Response;
use governance::wire::directory::{MessageSettings, OrganizationBody, OrganizationView};
use governance::wire::policies::ChangeOutcome;
use service::System;
use service::directory::{message_settings, organization};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::saved_response;
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use super::reason::ReasonQuery;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(show, update))
        .routes(routes!(show_message_settings, change_message_settings))
}

/// Show the organization
#[utoipa::path(get, path = "/organization", tag = "Organization",
    responses((status = 200, description = "The organization and its settings", body = OrganizationView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<OrganizationView>, Problem> {
    Ok(Json(organization::show(&system, &caller).await?))
}

/// Change the organization
///
/// Needs `organization.manage`. A time zone that shifts the hours of an enforced policy needs that policy's approvals.
/// The other settings take effect at once.
#[utoipa::path(put, path = "/organization", tag = "Organization", params(ReasonQuery), responses(
    (status = 200, description = "The changed organization", body = OrganizationView),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn update(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<ReasonQuery>,
    Json(body): Json<OrganizationBody>,
) -> Result<Response, Problem> {
    Ok(saved_response(organization::update(&system, &caller, body, &query.reason).await?))
}

/// Show the content settings for emails and chat messages
#[utoipa::path(get, path = "/message-settings", tag = "Organization",
    responses((status = 200, description = "The settings", body = MessageSettings)))]
async fn show_message_settings(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<MessageSettings>, Problem> {
    Ok(Json(message_settings::show(&system, &caller).await?))
}

/// Change the content settings for emails and chat messages
///
/// Needs `organization.manage`.
#[utoipa::path(put, path = "/message-settings", tag = "Organization",
    responses((status = 200, description = "The changed settings", body = MessageSettings)))]
async fn change_message_settings(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<MessageSettings>,
) -> Result<Json<MessageSettings>, Problem> {
    Ok(Json(message_settings::change(&system, &caller, body).await?))
}
