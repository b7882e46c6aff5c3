//! REST endpoints to show, compare and restore policy versions, and to analyze all policies for problems.

use axum::extract::State;
use axum::response::Response;
use governance::authoring::analysis::PolicyFinding;
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::wire::comparisons::ComparisonView;
use governance::wire::policies::{ChangeOutcome, PolicyView, VersionView};
use serde::{Deserialize, Serialize};
use service::policies::ChangeReason;
use service::{System, policies};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{created, outcome_response};
use super::extract::{Authenticated, Id, IdAndNumber, Json, OptionalJson, Query};
use super::problem::Problem;
use super::reason::RestoreBody;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(findings))
        .routes(routes!(version))
        .routes(routes!(restore))
        .routes(routes!(compare, compare_draft))
}

/// Problems with policies.
#[derive(Debug, Serialize, ToSchema)]
struct Findings {
    /// The findings, sorted by policy name.
    findings: Vec<PolicyFinding>,
}

/// Find policies that have no effect
///
/// Examples are policies that never apply, duplicate another one, aren't bound, or name an environment that doesn't
/// exist. The analysis covers every hour, target and action, and uses the current members.
#[utoipa::path(get, path = "/approval-policies/analysis", tag = "Approval policies",
    responses((status = 200, description = "The findings, each with advice", body = Findings)))]
async fn findings(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<Findings>, Problem> {
    Ok(Json(Findings { findings: policies::findings(&system, &caller).await? }))
}

/// Show a version of a policy
#[utoipa::path(get, path = "/approval-policies/{id}/versions/{version}", tag = "Approval policies",
    params(("version" = u32, Path, description = "The version's number, starting at 1.")),
    responses((status = 200, description = "The version, with its changes", body = VersionView)))]
async fn version(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    IdAndNumber(id, number): IdAndNumber<TemplateId>,
) -> Result<Json<VersionView>, Problem> {
    Ok(Json(policies::version(&system, &caller, id, number).await?))
}

/// Restore a version of a policy
///
/// Saves the version's content as a new version. The body is optional. Needs `policies.manage`, and `requests.open` if
/// the policy is bound. If a policy requires approval for this change, the change takes effect once it's approved.
#[utoipa::path(post, path = "/approval-policies/{id}/versions/{version}/restoration", tag = "Approval policies",
    params(("version" = u32, Path, description = "The number of the version to restore.")),
    request_body = RestoreBody, responses(
        (status = 201, description = "The policy in its new version", body = PolicyView),
        (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn restore(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    IdAndNumber(id, number): IdAndNumber<TemplateId>,
    OptionalJson(body): OptionalJson<RestoreBody>,
) -> Result<Response, Problem> {
    let saved = policies::restore(&system, &caller, id, number, ChangeReason::new(body.reason, body.confirm)).await?;
    match saved.outcome {
        Some(pending @ ChangeOutcome::Pending { .. }) => Ok(outcome_response(pending)),
        _ => Ok(created(&format!("/approval-policies/{id}"), saved.policy)),
    }
}

/// Query parameters that select the two versions to compare.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct VersionPairQuery {
    /// The old version. Defaults to the one before the new version.
    from: Option<u32>,
    /// The new version. Defaults to the current one.
    to: Option<u32>,
}

/// Compare two versions of a policy
///
/// Shows which fields differ, and whether the new version is weaker or stronger where it applies, with an example.
#[utoipa::path(get, path = "/approval-policies/{id}/comparison", tag = "Approval policies", params(VersionPairQuery),
    responses((status = 200, description = "The differences", body = ComparisonView)))]
async fn compare(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
    Query(pair): Query<VersionPairQuery>,
) -> Result<Json<ComparisonView>, Problem> {
    Ok(Json(policies::compare(&system, &caller, id, pair.from, pair.to).await?))
}

/// Compare a draft with the current version of a policy
///
/// Nothing is saved. Needs `policies.manage`.
#[utoipa::path(post, path = "/approval-policies/{id}/comparison", tag = "Approval policies",
    responses((status = 200, description = "The differences", body = ComparisonView)))]
async fn compare_draft(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
    Json(body): Json<PolicyBody>,
) -> Result<Json<ComparisonView>, Problem> {
    Ok(Json(policies::compare_draft(&system, &caller, id, &body).await?))
}
