//! REST endpoints for projects, under `/projects`.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use governance::wire::Page;
use governance::wire::directory::{ProjectBody, ProjectView};
use governance::wire::policies::ChangeOutcome;
use governance::wire::project_lists::{ProjectImport, ProjectListBody};
use service::System;
use service::directory::projects;
use service::directory::slugs;
use service::requests::gated::delete_project;
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouterExt};
use utoipa_axum::routes;

use super::common::{Paging, created, outcome_response};
use super::extract::{Authenticated, BodyLimit, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use super::reason::ReasonQuery;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(show, update, delete))
        .routes(routes!(import).layer(Extension(BodyLimit::FILE)))
}

/// List projects
///
/// Sorted by slug, with their environments.
#[utoipa::path(get, path = "/projects", tag = "Projects", params(Paging),
    responses((status = 200, description = "One page of projects", body = Page<ProjectView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<ProjectView>>, Problem> {
    paging.paginate(projects::list(&system, &caller).await?, |project| project.id)
}

/// Create a project
///
/// Needs `resources.manage`.
#[utoipa::path(post, path = "/projects", tag = "Projects", params(IdempotencyHeader),
    responses((status = 201, description = "The project", body = ProjectView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<ProjectBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("projects", &body)?;
    let project =
        projects::create(&system, &caller, &projects::NewProject::new(body, Vec::new()), key.as_ref()).await?;
    Ok(created(&format!("/projects/{}", project.id), project))
}

/// Import projects
///
/// Creates the missing projects, environments, teams and service accounts of a list, all or none. What exists stays as it
/// is, so a second call changes nothing. Environments such as `prod-eu` count as production. Needs `resources.manage`, and
/// the permissions for any new team or service account. An invalid list gets 422, and a name that can't be reused
/// gets 409.
#[utoipa::path(post, path = "/project-imports", tag = "Projects",
    responses((status = 200, description = "What was created, or would be", body = ProjectImport)))]
async fn import(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<ProjectListBody>,
) -> Result<Json<ProjectImport>, Problem> {
    Ok(Json(service::directory::import::import(&system, &caller, body).await?))
}

/// Show a project
#[utoipa::path(get, path = "/projects/{id}", tag = "Projects",
    responses((status = 200, description = "The project", body = ProjectView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
) -> Result<Json<ProjectView>, Problem> {
    let id = slugs::project_id(&system, &caller, &name).await?;
    Ok(Json(projects::show(&system, &caller, id).await?))
}

/// Change a project
///
/// Needs `resources.manage`.
#[utoipa::path(put, path = "/projects/{id}", tag = "Projects",
    responses((status = 200, description = "The changed project", body = ProjectView)))]
async fn update(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Json(body): Json<ProjectBody>,
) -> Result<Json<ProjectView>, Problem> {
    let id = slugs::project_id(&system, &caller, &name).await?;
    Ok(Json(projects::update(&system, &caller, id, body).await?))
}

/// Delete a project
///
/// Also deletes the project's environments, and ends all bindings to them. Policies can require approval for the
/// deletion. Needs `resources.manage` and `requests.open`, and `policies.manage` if policies are bound to the project
/// or its environments.
#[utoipa::path(delete, path = "/projects/{id}", tag = "Projects", params(ReasonQuery), responses(
    (status = 200, description = "Deleted", body = ChangeOutcome),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn delete(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(name): Id<String>,
    Query(query): Query<ReasonQuery>,
) -> Result<Response, Problem> {
    let id = slugs::project_id(&system, &caller, &name).await?;
    Ok(outcome_response(delete_project(&system, &caller, id, &query.reason).await?))
}
