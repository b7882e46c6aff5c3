//! REST endpoints for accounts and tokens that wait for a second person (`/confirmations`).

use axum::extract::State;
use axum::http::StatusCode;
use governance::wire::Page;
use governance::wire::unconfirmed::{UnconfirmedIds, UnconfirmedView};
use service::System;
use service::accounts::confirmations;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::Paging;
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list_unconfirmed, confirm))
}

/// List unconfirmed accounts and tokens
///
/// Each counts as its maker until someone else confirms it. Needs `requests.review` or `members.manage`.
#[utoipa::path(get, path = "/confirmations", tag = "Members", params(Paging),
    responses((status = 200, description = "One page of accounts and tokens", body = Page<UnconfirmedView>)))]
async fn list_unconfirmed(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<UnconfirmedView>>, Problem> {
    paging.paginate(confirmations::list(&system, &caller).await?, |unconfirmed| unconfirmed.id)
}

/// Confirm accounts and tokens
///
/// Confirms all of them or none, and skips those that need no confirmation. Needs `requests.review`. API tokens can't
/// confirm, and nor can anyone who counts as the maker.
#[utoipa::path(post, path = "/confirmations", tag = "Members",
    responses((status = 204, description = "Confirmed")))]
async fn confirm(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<UnconfirmedIds>,
) -> Result<StatusCode, Problem> {
    confirmations::confirm(&system, &caller, &body.ids).await?;
    Ok(StatusCode::NO_CONTENT)
}
