//! REST endpoints for built-in and custom actions (`/actions`).

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::Action;
use governance::organization::action::{ActionBody, CustomKey};
use governance::wire::Page;
use governance::wire::actions::ActionView;
use service::{System, actions};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Paging, created};
use super::extract::{Authenticated, Id, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(show, change, archive))
        .routes(routes!(restore))
}

/// List actions
///
/// Lists the built-in actions first, then the organization's own actions by key. Includes archived actions.
#[utoipa::path(get, path = "/actions", tag = "Actions", params(Paging),
    responses((status = 200, description = "One page of actions", body = Page<ActionView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<ActionView>>, Problem> {
    paging.paginate(ActionView::all(&actions::list(&system, &caller).await?), |action| action.key)
}

/// Define an action
///
/// Only `key` is required. Policies that cover all actions apply to the new action immediately. If the organization
/// already has the same action, nothing changes. Needs `policies.manage`.
#[utoipa::path(post, path = "/actions", tag = "Actions",
    responses((status = 201, description = "The action", body = ActionView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<ActionBody>,
) -> Result<Response, Problem> {
    let action = actions::create(&system, &caller, &body).await?;
    Ok(created(&format!("/actions/{}", action.key), action))
}

/// Show an action
#[utoipa::path(get, path = "/actions/{key}", tag = "Actions",
    params(("key" = String, Path, description = "The action's key, such as `terraform.apply`.")),
    responses((status = 200, description = "The action", body = ActionView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(key): Id<Action>,
) -> Result<Json<ActionView>, Problem> {
    Ok(Json(actions::show(&system, &caller, key).await?))
}

/// Change an action
///
/// Replaces every field except the key, which you can leave out. Earlier requests keep the definition that they were
/// opened with. Fails if the change would let requests bypass a protected policy or a freeze. Also fails if the action
/// has a schema and you leave out `payloadSchema`. Needs `policies.manage`.
#[utoipa::path(put, path = "/actions/{key}", tag = "Actions",
    params(("key" = String, Path, description = "The action's key, such as `terraform.apply`.")),
    responses((status = 200, description = "The changed action", body = ActionView)))]
async fn change(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(key): Id<CustomKey>,
    Json(body): Json<ActionBody>,
) -> Result<Json<ActionView>, Problem> {
    Ok(Json(actions::change(&system, &caller, key, &body).await?))
}

/// Archive an action
///
/// New requests can't use an archived action, but open requests continue. First remove the action from the policies
/// that name it. Needs `policies.manage`.
#[utoipa::path(delete, path = "/actions/{key}", tag = "Actions",
    params(("key" = String, Path, description = "The action's key, such as `terraform.apply`.")),
    responses((status = 204, description = "Archived")))]
async fn archive(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(key): Id<CustomKey>,
) -> Result<StatusCode, Problem> {
    actions::archive(&system, &caller, key).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Restore an archived action
///
/// Needs `policies.manage`.
#[utoipa::path(post, path = "/actions/{key}/restoration", tag = "Actions",
    params(("key" = String, Path, description = "The action's key, such as `terraform.apply`.")),
    responses((status = 200, description = "The action", body = ActionView)))]
async fn restore(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(key): Id<CustomKey>,
) -> Result<Json<ActionView>, Problem> {
    Ok(Json(actions::restore(&system, &caller, key).await?))
}
