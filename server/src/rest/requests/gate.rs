//! REST endpoints for systems that poll until a request can run. These systems can check an HTTP status or one JSON
//! value, but can't follow a request's states.

use axum::extract::State;
use axum::http::StatusCode;
use governance::ids::RequestId;
use governance::wire::requests::GateAnswer;
use service::{System, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::extract::{Authenticated, Id, Json};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(gate)).routes(routes!(gate_by_post))
}

/// Check whether a request can run now
///
/// For systems that poll, such as Kargo, Argo Rollouts and Flagger. The response is 200 if a claim would succeed now,
/// otherwise 409. Nothing is claimed. `data.ok` is true exactly if the status is 200. `data.final` is true once the
/// result can't change anymore. `violations` explains why an approved request can't run, such as a freeze or a new
/// policy. The body of a `POST` is ignored.
#[utoipa::path(get, path = "/requests/{id}/gate", tag = "Requests", responses(
    (status = 200, description = "The request can run", body = GateAnswer),
    (status = 409, description = "The request can't run, or not yet", body = GateAnswer)))]
async fn gate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<(StatusCode, Json<GateAnswer>), Problem> {
    let answer = requests::gate(&system, &caller, id).await?;
    Ok((if answer.data.ok { StatusCode::OK } else { StatusCode::CONFLICT }, Json(answer)))
}

/// Check whether a request can run now, by POST
///
/// Works like `GET`, for systems that can only send `POST`.
#[utoipa::path(post, path = "/requests/{id}/gate", tag = "Requests", responses(
    (status = 200, description = "The request can run", body = GateAnswer),
    (status = 409, description = "The request can't run, or not yet", body = GateAnswer)))]
async fn gate_by_post(
    system: State<System>,
    caller: Authenticated,
    id: Id<RequestId>,
) -> Result<(StatusCode, Json<GateAnswer>), Problem> {
    gate(system, caller, id).await
}
