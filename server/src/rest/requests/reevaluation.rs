//! The REST endpoint that reevaluates a pending request against the current policies.

use axum::extract::State;
use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use service::{System, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::extract::{Authenticated, Id, Json};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(reevaluate))
}

/// Update the policies of a request
///
/// Moves a pending request to the current versions of its policies (`newerVersion`). Existing reviews are kept.
/// Policies that no longer apply are removed. Needs `policies.manage`.
#[utoipa::path(post, path = "/requests/{id}/reevaluation", tag = "Requests",
    responses((status = 200, description = "The request under the current versions", body = RequestView)))]
async fn reevaluate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Json<RequestView>, Problem> {
    Ok(Json(requests::reevaluate(&system, &caller, id).await?))
}
