//! REST endpoints that replay recent requests against a policy: `/replays` and `/approval-policies/{id}/replay`.

use axum::extract::State;
use governance::ids::TemplateId;
use governance::wire::replays::{DraftReplayBody, ReplayBody, ReplayView};
use service::{System, replay};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::extract::{Authenticated, Id, Json};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(of_policy)).routes(routes!(of_draft))
}

/// Replay a policy
///
/// See how a policy would have affected recent requests: which would newly need approval, no longer need it, or need
/// other approvers, and how long they would have waited. Choose the current version, an earlier one, or a draft. Uses
/// today's people and resources. Nothing is saved. Needs `policies.manage`.
#[utoipa::path(post, path = "/approval-policies/{id}/replay", tag = "Simulations",
    responses((status = 200, description = "The differences", body = ReplayView)))]
async fn of_policy(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TemplateId>,
    Json(body): Json<ReplayBody>,
) -> Result<Json<ReplayView>, Problem> {
    Ok(Json(replay::replay_policy(&system, &caller, id, &body).await?))
}

/// Replay a new policy
///
/// Shows how a draft policy would have affected recent requests if it had been enforced on the given resources, or
/// everywhere in its scope. Nothing is saved. Needs `policies.manage`.
#[utoipa::path(post, path = "/replays", tag = "Simulations",
    responses((status = 200, description = "The differences", body = ReplayView)))]
async fn of_draft(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<DraftReplayBody>,
) -> Result<Json<ReplayView>, Problem> {
    Ok(Json(replay::replay_draft(&system, &caller, &body).await?))
}
