//! REST endpoints to claim an approved request, report its result, and retry its executor.

use axum::Extension;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use governance::ids::RequestId;
use governance::wire::requests::ClaimBody;
use governance::wire::requests::ClaimView;
use governance::wire::requests::{RequestView, ResultBody};
use service::System;
use service::requests::{self, ClaimCall};
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouterExt};
use utoipa_axum::routes;

use crate::auth::api_token;
use crate::rest::extract::{Authenticated, BodyLimit, Id, IdempotencyHeader, IdempotencyKey, Json, JsonWithLog};
use crate::rest::problem::{Details, Problem};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(claim))
        .routes(routes!(report).layer(Extension(BodyLimit::LOG)))
        .routes(routes!(resume))
}

/// Claim an approved request
///
/// Claim the request right before you run the action. A claim succeeds once: if two callers claim, one gets 409. The
/// claim repeats all checks. If any fail, the response is 422 with every violation. The digest must match the approved
/// payload. If a newer request for the same change has already run, the violation is `newer-released`. With
/// `allowOlder`, you can run the older one anyway. If you repeat the call with the same `Idempotency-Key`, you get the
/// same claim. If a webhook executor runs the request, the response is 409 `executor-in-charge`. To claim someone
/// else's request, you need `requests.manage`.
///
/// With `audiences`, the response has an OpenID Connect token for each. Only the service account's job that opened the
/// request gets them. For others, the violation is `not-the-opener`. If the server has no key, it's `no-issuer`.
#[utoipa::path(post, path = "/requests/{id}/claim", tag = "Requests", params(IdempotencyHeader),
    responses((status = 200, description = "The claim. Run the action now, then report the result", body = ClaimView)))]
async fn claim(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    key: IdempotencyKey,
    headers: HeaderMap,
    Json(body): Json<ClaimBody>,
) -> Result<Response, Problem> {
    let key = key.for_body(&format!("claim of {id}"), &body)?;
    let call = ClaimCall::new(body, api_token(&headers).as_deref());
    let claimed = requests::claim(&system, &caller, id, call, key.as_ref()).await?;
    let no_store = (!claimed.credentials.is_empty()).then_some([(header::CACHE_CONTROL, "no-store")]);
    Ok((no_store, Json(claimed)).into_response())
}

/// Report the result
///
/// If a webhook executor runs the request, the executor reports through its callback. Members with `requests.manage`
/// can report instead. Others get 409 `executor-in-charge`. A long `detail` is truncated, never rejected. To report on
/// someone else's request, you need `requests.manage`.
#[utoipa::path(post, path = "/requests/{id}/result", tag = "Requests", request_body = ResultBody,
    responses((status = 200, description = "The request with its result", body = RequestView)))]
async fn report(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    JsonWithLog(body): JsonWithLog<ResultBody>,
) -> Result<Json<RequestView>, Problem> {
    Ok(Json(requests::report(&system, &caller, id, body).await?))
}

/// Resume a held request
///
/// Retries a request that couldn't be sent to its webhook executor. Otherwise, lets an approved request run that waits
/// for its turn, for example because the one before it failed. All other checks run again. To resume someone else's
/// request, you need `requests.manage`.
#[utoipa::path(post, path = "/requests/{id}/execution", tag = "Requests", responses(
    (status = 202, description = "The request can run, or goes to its executor again", body = RequestView),
    (status = 409, description = "Nothing to resume", body = Details, content_type = "application/problem+json")))]
async fn resume(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<(StatusCode, Json<RequestView>), Problem> {
    Ok((StatusCode::ACCEPTED, Json(requests::resume(&system, &caller, id).await?)))
}
