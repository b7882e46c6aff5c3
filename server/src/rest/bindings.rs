//! REST endpoints for policy bindings (`/policy-bindings`). A change that affects an environment can require approval,
//! and then returns 202.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use governance::ids::{BindingId, TemplateId};
use governance::payloads::payload::Digest;
use governance::policy::Mode;
use governance::wire::Page;
use governance::wire::policies::{BindBody, BindingView, ChangeOutcome};
use serde::{Deserialize, Serialize};
use service::policies::ChangeReason;
use service::{System, bindings};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use uuid::Uuid;

use super::common::{Paging, created, outcome_response};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use super::reason::ReasonQuery;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list, bind)).routes(routes!(show, set_mode, unbind))
}

/// Query parameters for listing bindings.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Filter by policy id.
    policy: Option<Uuid>,
    /// Filter by the id of a project, environment or cluster.
    resource: Option<Uuid>,
    /// The `next` cursor from the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// A new binding. Name exactly one resource, which must match the policy's scope.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct Binding {
    /// The policy's id.
    policy: String,
    /// Set to `true` to bind the policy to the whole organization.
    #[serde(skip_serializing_if = "Option::is_none")]
    organization: Option<bool>,
    /// The project's slug or id.
    #[serde(skip_serializing_if = "Option::is_none")]
    project: Option<String>,
    /// The environment's `project/name` or id.
    #[serde(skip_serializing_if = "Option::is_none")]
    environment: Option<String>,
    /// The cluster's slug or id.
    #[serde(skip_serializing_if = "Option::is_none")]
    cluster: Option<String>,
    /// The binding's mode. `observe` records the requests that would have required approval, and blocks nothing.
    #[serde(default)]
    mode: Mode,
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "governance::support::machine_text::reason")]
    reason: String,
    /// Confirms a change that would lock people out. Use the `confirm` value from the 409 response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    confirm: Option<Digest>,
}

/// A change to a binding's mode.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ModeChange {
    mode: Mode,
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "governance::support::machine_text::reason")]
    reason: String,
    /// Confirms a change that would lock people out. Use the `confirm` value from the 409 response.
    #[serde(default)]
    #[schema(value_type = Option<String>)]
    confirm: Option<Digest>,
}

/// List bindings
///
/// Sorted oldest first.
#[utoipa::path(get, path = "/policy-bindings", tag = "Policy bindings", params(Filter),
    responses((status = 200, description = "One page of bindings", body = Page<BindingView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<BindingView>>, Problem> {
    let criteria = bindings::BindingFilter { policy: filter.policy.map(TemplateId), resource: filter.resource };
    let items = bindings::list(&system, &caller, &criteria).await?;
    Paging { after: filter.after, limit: filter.limit }.paginate(items, |binding| binding.id.0)
}

/// Bind a policy
///
/// Needs `policies.manage` and `requests.open`. If a policy requires approval for this change, it takes effect once
/// it's approved.
#[utoipa::path(post, path = "/policy-bindings", tag = "Policy bindings", params(IdempotencyHeader), responses(
    (status = 201, description = "The binding", body = BindingView),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn bind(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<Binding>,
) -> Result<Response, Problem> {
    let key = key.for_body("policy-bindings", &body)?;
    let Binding { policy, organization, project, environment, cluster, mode, reason, confirm } = body;
    let body = BindBody { policy, organization, project, environment, cluster, mode };
    match bindings::bind(&system, &caller, &body, ChangeReason::new(reason, confirm), key.as_ref()).await? {
        (id, ChangeOutcome::Done { .. }) => {
            Ok(created(&format!("/policy-bindings/{id}"), bindings::show(&system, &caller, id).await?))
        }
        (_, pending) => Ok(outcome_response(pending)),
    }
}

/// Show a binding
#[utoipa::path(get, path = "/policy-bindings/{id}", tag = "Policy bindings",
    responses((status = 200, description = "The binding", body = BindingView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BindingId>,
) -> Result<Json<BindingView>, Problem> {
    Ok(Json(bindings::show(&system, &caller, id).await?))
}

/// Change the mode of a binding
///
/// Needs `policies.manage` and `requests.open`. If a policy requires approval for this change, it takes effect once
/// it's approved.
#[utoipa::path(patch, path = "/policy-bindings/{id}", tag = "Policy bindings", responses(
    (status = 200, description = "The changed binding", body = BindingView),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn set_mode(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BindingId>,
    Json(body): Json<ModeChange>,
) -> Result<Response, Problem> {
    let ModeChange { mode, reason, confirm } = body;
    match bindings::set_mode(&system, &caller, id, mode, ChangeReason::new(reason, confirm)).await? {
        ChangeOutcome::Done { .. } => Ok(Json(bindings::show(&system, &caller, id).await?).into_response()),
        pending @ ChangeOutcome::Pending { .. } => Ok(outcome_response(pending)),
    }
}

/// Unbind a policy
///
/// Needs `policies.manage` and `requests.open`. If a policy requires approval for this change, it takes effect once
/// it's approved.
#[utoipa::path(delete, path = "/policy-bindings/{id}", tag = "Policy bindings", params(ReasonQuery), responses(
    (status = 200, description = "Unbound", body = ChangeOutcome),
    (status = 202, description = "A request for this is waiting for approval", body = ChangeOutcome)))]
async fn unbind(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BindingId>,
    Query(query): Query<ReasonQuery>,
) -> Result<Response, Problem> {
    Ok(outcome_response(bindings::unbind(&system, &caller, id, &query.reason).await?))
}
