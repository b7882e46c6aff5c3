//! REST endpoints under `/policy-set`, which export, plan and apply all policies and bindings as one file.

use axum::extract::State;
use axum::response::Response;
use governance::Digest;
use governance::authoring::policy_file::{Plan, PolicyFile};
use governance::organization::action::ActionBody;
use governance::policy::{Mode, PolicyBody};
use governance::wire::policies::ChangeOutcome;
use serde::{Deserialize, Serialize};
use service::System;
use service::policies::ChangeReason;
use service::policies::files::{self, ApplyOptions};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::outcome_response;
use super::extract::{Authenticated, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(export, apply)).routes(routes!(export_file)).routes(routes!(plan))
}

/// Query parameters for applying a policy file.
#[derive(Debug, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct ApplyQuery {
    /// Archives policies that aren't in the file. Without `prune`, such policies cause a 409 and nothing changes.
    #[serde(default)]
    #[param(required = false)]
    prune: bool,
    /// The `base` of a plan. If policies or bindings have changed since, the response is 409 and nothing changes.
    base: Option<Digest>,
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "governance::support::machine_text::reason_in_query")]
    #[param(required = false)]
    reason: String,
    /// Confirms a change that would lock people out. Pass the `confirm` value from the 409 response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(value_type = Option<String>)]
    confirm: Option<Digest>,
    /// With an API token: who started the job and counts as the requester. An email address, `github:NAME` or
    /// `gitlab:NAME`.
    #[serde(rename = "triggeredBy", default, skip_serializing_if = "Option::is_none")]
    triggered_by: Option<String>,
}

/// Export the policy file
///
/// Returns a policy file with a stable order and without default values. The file refers to members by email address,
/// and to everything else by name.
#[utoipa::path(get, path = "/policy-set/file", tag = "Policy set",
    responses((status = 200, description = "All live policies and schedules, and their bindings", body = PolicyFile)))]
async fn export_file(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<PolicyFile>, Problem> {
    Ok(Json(files::export(&system, &caller).await?))
}

/// Export policies and bindings
///
/// Returns the policy file without schedules, so that every binding names a policy. Applying it leaves schedules alone.
#[utoipa::path(get, path = "/policy-set", tag = "Policy set",
    responses((status = 200, description = "All live policies and their bindings", body = PoliciesOnly)))]
async fn export(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<PolicyFile>, Problem> {
    let mut file = PolicyFile { schedules: None, ..files::export(&system, &caller).await? };
    file.bindings.retain(|binding| binding.schedule.is_none());
    Ok(Json(file))
}

/// A policy file without schedules.
#[derive(ToSchema)]
#[expect(dead_code, reason = "only describes a response")]
struct PoliciesOnly {
    actions: Option<Vec<ActionBody>>,
    policies: Vec<PolicyBody>,
    bindings: Vec<PolicyOnlyBinding>,
}

/// A policy's binding to exactly one resource.
#[derive(ToSchema)]
#[expect(dead_code, reason = "only describes a response")]
struct PolicyOnlyBinding {
    /// The policy's name.
    policy: String,
    organization: Option<bool>,
    /// The project's slug.
    project: Option<String>,
    /// The cluster's slug.
    cluster: Option<String>,
    /// The environment, as `project/name`.
    environment: Option<String>,
    /// Left out for `enforce`.
    #[schema(required = false)]
    mode: Mode,
}

/// Plan a policy file
///
/// Shows the changes that applying the file would make, and whether they weaken or strengthen protection. Nothing is
/// saved. API tokens need the scope `requests.read` or `policies.manage`.
#[utoipa::path(post, path = "/policy-set/plan", tag = "Policy set",
    responses((status = 200, description = "The changes. Empty if nothing differs", body = Plan)))]
async fn plan(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(file): Json<PolicyFile>,
) -> Result<Json<Plan>, Problem> {
    Ok(Json(files::plan(&system, &caller, &file).await?))
}

/// Apply a policy file
///
/// Updates the organization to match the file: creates and updates policies, archives policies that aren't in the file,
/// and replaces all bindings. The update is atomic. Needs `policies.manage`, and `requests.open` if bindings or bound
/// policies change. If any change requires approval, all changes wait for approval in one request.
#[utoipa::path(put, path = "/policy-set", tag = "Policy set", params(ApplyQuery, IdempotencyHeader), responses(
    (status = 200, description = "Policies and bindings match the file", body = ChangeOutcome),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn apply(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(options): Query<ApplyQuery>,
    key: IdempotencyKey,
    Json(file): Json<PolicyFile>,
) -> Result<Response, Problem> {
    let key = key.for_body("policy-set", &(&options, &file))?;
    let ApplyQuery { prune, base, reason, confirm: confirmed, triggered_by } = options;
    let options = ApplyOptions { prune, base, reason: ChangeReason { reason, confirmed, triggered_by } };
    let outcome = files::apply(&system, &caller, &file, &options, key.as_ref()).await?;
    Ok(outcome_response(outcome))
}
