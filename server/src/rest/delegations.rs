//! REST endpoints for delegating approvals to another member (`/delegations`).

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::ids::DelegationId;
use governance::wire::Page;
use governance::wire::delegations::{DelegationBody, DelegationView};
use service::{System, delegations};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Paging, created};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list, create)).routes(routes!(end))
}

/// List delegations
///
/// Lists the active and upcoming delegations that you gave or received, sorted by start date. With `members.manage`,
/// lists everyone's delegations.
#[utoipa::path(get, path = "/delegations", tag = "Delegations", params(Paging),
    responses((status = 200, description = "One page of delegations", body = Page<DelegationView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<DelegationView>>, Problem> {
    paging.paginate(delegations::list(&system, &caller).await?, |delegation| delegation.id)
}

/// Let someone approve for you
///
/// While you're away, your delegate can approve and reject requests on your behalf, if the policy allows delegates. API
/// tokens can't create delegations.
#[utoipa::path(post, path = "/delegations", tag = "Delegations", params(IdempotencyHeader),
    responses((status = 201, description = "The delegation", body = DelegationView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<DelegationBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("delegations", &body)?;
    let delegation = delegations::create(&system, &caller, body, key.as_ref()).await?;
    Ok(created(&format!("/delegations/{}", delegation.id), delegation))
}

/// End a delegation
///
/// Takes effect immediately. Approvals that the delegate already gave still count. The delegating member and the
/// delegate can both end the delegation. Anyone else needs `members.manage`.
#[utoipa::path(delete, path = "/delegations/{id}", tag = "Delegations",
    responses((status = 204, description = "Ended")))]
async fn end(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<DelegationId>,
) -> Result<StatusCode, Problem> {
    delegations::end(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
