//! REST endpoints under `/single-sign-on`: rules for joining, mappings of provider groups, and SCIM tokens.

use axum::extract::State;
use axum::http::StatusCode;
use governance::wire::single_sign_on::{ScimBody, ScimToken, SignOnBody, SignOnView};
use serde::Deserialize;
use service::System;
use service::accounts::providers::{rules, scim};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::Confirm;
use super::extract::{Authenticated, Json, Query};
use super::problem::{Details, Problem};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(show, update)).routes(routes!(connect, disconnect))
}

/// Show the single sign-on rules
///
/// Needs `organization.manage`.
#[utoipa::path(get, path = "/single-sign-on", tag = "Single sign-on",
    responses((status = 200, description = "The providers and the rules", body = SignOnView)))]
async fn show(State(system): State<System>, Authenticated(caller): Authenticated) -> Result<Json<SignOnView>, Problem> {
    Ok(Json(rules::show(&system, &caller).await?))
}

/// Replace the single sign-on rules
///
/// Updates the teams and org roles of every member whose provider groups are known. The first response can be a 409
/// that lists the affected members for you to confirm. Needs `organization.manage` and `members.manage`, and every
/// permission that the org roles grant.
#[utoipa::path(put, path = "/single-sign-on", tag = "Single sign-on", params(Confirm),
    responses((status = 200, description = "The providers and the rules", body = SignOnView)))]
async fn update(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(Confirm { confirm }): Query<Confirm>,
    Json(body): Json<SignOnBody>,
) -> Result<Json<SignOnView>, Problem> {
    Ok(Json(rules::save(&system, &caller, body, confirm).await?))
}

/// Create a SCIM token
///
/// A provider uses the token to manage your members at `/scim/v2`. The provider's previous token stops working. Needs
/// `organization.manage`, and you must be logged in as an owner. API tokens can't use this endpoint.
#[utoipa::path(post, path = "/single-sign-on/scim", tag = "Single sign-on",
    responses((status = 200, description = "The token, shown only now", body = ScimToken)))]
async fn connect(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<ScimBody>,
) -> Result<Json<ScimToken>, Problem> {
    Ok(Json(scim::connect(&system, &caller, &body, None).await?))
}

/// Query parameters that select a provider.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
struct WhichProvider {
    /// The provider's name or issuer. Optional if there is only one provider.
    provider: Option<String>,
}

/// Turn off SCIM
///
/// The provider's token stops working, and members are unchanged. Needs `organization.manage`, and you must be logged
/// in as an owner. API tokens can't use this endpoint.
#[utoipa::path(delete, path = "/single-sign-on/scim", tag = "Single sign-on", params(WhichProvider),
    responses((status = 204, description = "SCIM is off"),
    (status = 404, description = "SCIM isn't on for this provider", body = Details, content_type = "application/problem+json")))]
async fn disconnect(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(WhichProvider { provider }): Query<WhichProvider>,
) -> Result<StatusCode, Problem> {
    scim::disconnect(&system, &caller, provider.as_deref()).await?;
    Ok(StatusCode::NO_CONTENT)
}
