//! The REST endpoint that simulates a request, at `/simulations`.

use axum::Extension;
use axum::extract::State;
use governance::wire::simulations::{SimulationBody, SimulationView};
use service::{System, simulations};
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouterExt};
use utoipa_axum::routes;

use super::extract::{Authenticated, BodyLimit, Json};
use super::problem::Problem;
use crate::router::MAX_PAYLOAD_BODY_BYTES;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(simulate).layer(Extension(BodyLimit(MAX_PAYLOAD_BODY_BYTES))))
}

/// Simulate a request
///
/// See what would happen if a member requested an action and got the given reviews: whether each policy applies and
/// why, who can approve, the result, and the fewest people who could complete it. Real requests use the same logic.
/// Nothing is saved. Needs `requests.open` or `policies.manage`. API tokens also need the scope `requests.read`.
#[utoipa::path(post, path = "/simulations", tag = "Simulations",
    responses((status = 200, description = "The result", body = SimulationView)))]
async fn simulate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<SimulationBody>,
) -> Result<Json<SimulationView>, Problem> {
    Ok(Json(simulations::simulate(&system, &caller, body, None).await?))
}
