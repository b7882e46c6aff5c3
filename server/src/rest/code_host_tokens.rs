//! REST endpoints for the tokens with which Countersign re-runs jobs: `/code-host-tokens`.

use axum::extract::State;
use axum::http::StatusCode;
use governance::wire::Page;
use governance::wire::service_accounts::CodeHostTokenView;
use serde::Deserialize;
use service::{System, reruns};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::Paging;
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list_host_tokens, save_host_token, remove_host_token))
}

/// An access token for GitHub or GitLab.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct CodeHostTokenBody {
    /// The issuer of a trusted pipeline's ID tokens, such as `https://token.actions.githubusercontent.com`.
    issuer: String,
    /// The access token of a machine account. It's never shown again.
    secret: String,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct IssuerQuery {
    /// The issuer whose token to remove.
    #[serde(default)]
    issuer: String,
}

/// List the tokens that re-run jobs
///
/// Has each issuer with a token or a trusted pipeline, sorted by its URL. Needs `members.manage` and `tokens.manage`.
#[utoipa::path(get, path = "/code-host-tokens", tag = "Service accounts", params(Paging),
    responses((status = 200, description = "One page of issuers", body = Page<CodeHostTokenView>)))]
async fn list_host_tokens(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<CodeHostTokenView>>, Problem> {
    paging.paginate(reruns::list_tokens(&system, &caller).await?, |listed| listed.issuer.clone())
}

/// Save a token that re-runs jobs
///
/// From then on, Countersign re-runs a failed job of this issuer once its request can run. The code host must accept the
/// token, and its account can't be a member's. Replaces an earlier token. Needs `members.manage` and `tokens.manage`.
#[utoipa::path(put, path = "/code-host-tokens", tag = "Service accounts",
    responses((status = 200, description = "The issuer, with the token's account", body = CodeHostTokenView)))]
async fn save_host_token(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<CodeHostTokenBody>,
) -> Result<Json<CodeHostTokenView>, Problem> {
    Ok(Json(reruns::save_token(&system, &caller, &body.issuer, &body.secret.into()).await?))
}

/// Remove a token that re-runs jobs
///
/// People then re-run this issuer's jobs themselves. Needs `members.manage` and `tokens.manage`.
#[utoipa::path(delete, path = "/code-host-tokens", tag = "Service accounts", params(IssuerQuery),
    responses((status = 204, description = "Removed")))]
async fn remove_host_token(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<IssuerQuery>,
) -> Result<StatusCode, Problem> {
    reruns::remove_token(&system, &caller, &query.issuer).await?;
    Ok(StatusCode::NO_CONTENT)
}
