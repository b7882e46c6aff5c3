//! REST endpoints for environments and freezes (`/environments`).

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use governance::ids::EnvironmentId;
use governance::wire::Page;
use governance::wire::directory::EnvironmentBody;
use governance::wire::directory::EnvironmentView;
use governance::wire::policies::ChangeOutcome;
use service::System;
use service::directory::environments;
use service::requests::gated;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{self, Paging, created};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, OptionalJson, Query};
use super::problem::Problem;
use super::reason::{ReasonBody, ReasonQuery};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(show, update, delete))
        .routes(routes!(freeze, unfreeze))
}

/// List environments
///
/// Sorted by project and name.
#[utoipa::path(get, path = "/environments", tag = "Environments", params(Paging),
    responses((status = 200, description = "One page of environments", body = Page<EnvironmentView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<EnvironmentView>>, Problem> {
    paging.paginate(environments::list(&system, &caller).await?, |environment| environment.id)
}

/// Create an environment
///
/// Name the project and the cluster by slug or id. Needs `resources.manage`.
#[utoipa::path(post, path = "/environments", tag = "Environments", params(IdempotencyHeader),
    responses((status = 201, description = "The environment", body = EnvironmentView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<EnvironmentBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("environments", &body)?;
    let environment = environments::create(&system, &caller, body, key.as_ref()).await?;
    Ok(created(&format!("/environments/{}", environment.id), environment))
}

/// Show an environment
#[utoipa::path(get, path = "/environments/{id}", tag = "Environments",
    responses((status = 200, description = "The environment", body = EnvironmentView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<EnvironmentId>,
) -> Result<Json<EnvironmentView>, Problem> {
    Ok(Json(environments::show(&system, &caller, id).await?))
}

/// Change an environment
///
/// Needs `resources.manage`. If policies apply to the environment, changing its name, cluster, labels or `countsAs`
/// also needs `policies.manage`. A change that takes a target out of an enforced policy needs that policy's approvals.
#[utoipa::path(put, path = "/environments/{id}", tag = "Environments", params(ReasonQuery), responses(
    (status = 200, description = "The changed environment", body = EnvironmentView),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn update(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<EnvironmentId>,
    Query(query): Query<ReasonQuery>,
    Json(body): Json<EnvironmentBody>,
) -> Result<Response, Problem> {
    Ok(common::saved_response(environments::update(&system, &caller, id, body, &(&query.reason).into()).await?))
}

/// Delete an environment
///
/// Unfreeze the environment first. Needs `resources.manage`, and `policies.manage` if policies apply to the
/// environment. If its cluster thereby leaves an enforced policy, that policy's approvals are needed, except for a preview.
#[utoipa::path(delete, path = "/environments/{id}", tag = "Environments", params(ReasonQuery), responses(
    (status = 204, description = "Deleted"),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn delete(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<EnvironmentId>,
    Query(query): Query<ReasonQuery>,
) -> Result<Response, Problem> {
    Ok(match environments::delete(&system, &caller, id, &query.reason).await? {
        ChangeOutcome::Done { .. } => StatusCode::NO_CONTENT.into_response(),
        pending @ ChangeOutcome::Pending { .. } => common::outcome_response(pending),
    })
}

/// Freeze an environment
///
/// Blocks deployments until you unfreeze the environment. Policies can require approval for a freeze. The body is
/// optional. Needs `resources.manage` and `requests.open`.
#[utoipa::path(post, path = "/environments/{id}/freeze", tag = "Environments", request_body = ReasonBody, responses(
    (status = 200, description = "Frozen", body = ChangeOutcome),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn freeze(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<EnvironmentId>,
    OptionalJson(body): OptionalJson<ReasonBody>,
) -> Result<Response, Problem> {
    Ok(common::outcome_response(gated::freeze(&system, &caller, id, &body.reason).await?))
}

/// Unfreeze an environment
///
/// Policies can require approval for ending a freeze. Needs `resources.manage` and `requests.open`.
#[utoipa::path(delete, path = "/environments/{id}/freeze", tag = "Environments", params(ReasonQuery), responses(
    (status = 200, description = "Unfrozen", body = ChangeOutcome),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn unfreeze(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<EnvironmentId>,
    Query(query): Query<ReasonQuery>,
) -> Result<Response, Problem> {
    Ok(common::outcome_response(gated::unfreeze(&system, &caller, id, &query.reason).await?))
}
