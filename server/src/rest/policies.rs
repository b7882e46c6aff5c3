//! REST endpoints for policies and their versions, under `/approval-policies`.

use axum::extract::State;
use axum::response::Response;
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::wire::Page;
use governance::wire::policies::{ChangeOutcome, PolicyView, VersionBody, VersionView};
use serde::Deserialize;
use service::{System, policies};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{created, outcome_response, parse_pagination};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use super::reason::ReasonQuery;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(show))
        .routes(routes!(versions, save))
        .routes(routes!(archive))
}

/// Query parameters for listing policies.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Lists archived policies instead of active ones.
    #[serde(default)]
    #[param(required = false)]
    archived: bool,
    /// The `next` of the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// List policies
///
/// Sorted by name, each in its current version.
#[utoipa::path(get, path = "/approval-policies", tag = "Approval policies", params(Filter),
    responses((status = 200, description = "One page of policies", body = Page<PolicyView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<PolicyView>>, Problem> {
    let seek = parse_pagination(filter.after, filter.limit)?;
    Ok(Json(policies::list(&system, &caller, filter.archived, &seek).await?))
}

/// Create a policy
///
/// Inactive until you bind it. Refer to members, teams and org roles by id or name. Needs `policies.manage`.
#[utoipa::path(post, path = "/approval-policies", tag = "Approval policies", params(IdempotencyHeader),
    responses((status = 201, description = "The policy", body = PolicyView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<PolicyBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("approval-policies", &body)?;
    let policy = policies::create(&system, &caller, &body, key.as_ref()).await?;
    Ok(created(&format!("/approval-policies/{}", policy.id), policy))
}

/// Show a policy
#[utoipa::path(get, path = "/approval-policies/{id}", tag = "Approval policies",
    responses((status = 200, description = "The policy in its current version", body = PolicyView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
) -> Result<Json<PolicyView>, Problem> {
    Ok(Json(policies::show(&system, &caller, id).await?))
}

/// List the versions of a policy
///
/// Newest first.
#[utoipa::path(get, path = "/approval-policies/{id}/versions", tag = "Approval policies", params(Versions),
    responses((status = 200, description = "One page of versions", body = Page<VersionView>)))]
async fn versions(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
    Query(paging): Query<Versions>,
) -> Result<Json<Page<VersionView>>, Problem> {
    let seek = parse_pagination(paging.after.map(|version| version.to_string()), paging.limit)?;
    Ok(Json(policies::versions(&system, &caller, id, &seek).await?))
}

/// Query parameters for paging through a policy's versions.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Versions {
    /// The `next` of the previous page.
    #[param(value_type = Option<i64>, minimum = 0, maximum = 4294967295_i64)]
    after: Option<u32>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// Save a new version
///
/// New requests use the new version, and open requests keep their current one. Send `baseVersion` to get 409 instead of
/// overwriting a version that someone else saved in the meantime. Needs `policies.manage`, and `requests.open` if the
/// policy is bound. A change to the rules of an enforced policy takes effect once that policy's approvers have approved it.
#[utoipa::path(post, path = "/approval-policies/{id}/versions", tag = "Approval policies", responses(
    (status = 201, description = "The policy in its new version", body = PolicyView),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn save(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
    Json(body): Json<VersionBody>,
) -> Result<Response, Problem> {
    let saved = policies::save(&system, &caller, id, &body, None).await?;
    match saved.outcome {
        Some(pending @ ChangeOutcome::Pending { .. }) => Ok(outcome_response(pending)),
        _ => Ok(created(&format!("/approval-policies/{id}"), saved.policy)),
    }
}

/// Archive a policy
///
/// Archiving also ends the policy's bindings, and you can't bind it again. The policy still applies to open requests.
/// Needs `policies.manage`, and `requests.open` if the policy is bound. An enforced policy is archived once its
/// approvers have approved that.
#[utoipa::path(post, path = "/approval-policies/{id}/archival", tag = "Approval policies", params(ReasonQuery),
    responses(
        (status = 200, description = "Archived", body = ChangeOutcome),
        (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn archive(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
    Query(query): Query<ReasonQuery>,
) -> Result<Response, Problem> {
    Ok(outcome_response(policies::archive(&system, &caller, id, &query.reason).await?))
}
