//! REST endpoints that return a request, its payload and its bound inputs. Clients can long-poll a request for changes.

use std::time::Duration;

use axum::extract::State;
use governance::StateName;
use governance::ids::RequestId;
use governance::payloads::payload::BoundInputs;
use governance::wire::requests::{DiscussionView, PayloadText, RequestView, RequestWithContext, WholePayload};
use serde::Deserialize;
use service::requests::MAX_WAIT;
use service::{Error, System, requests};
use tokio_util::sync::CancellationToken;
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::extract::{Authenticated, Id, Json, Query};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(show))
        .routes(routes!(payload))
        .routes(routes!(bound))
        .routes(routes!(text))
        .routes(routes!(discussion))
}

/// Query parameters for long polling.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct WaitParams {
    /// The maximum time to wait for a state change, in seconds (0 to 60).
    #[param(maximum = 60)]
    wait: Option<u64>,
    /// With `wait`: the last state that you saw, such as `pending`. If the state has changed since, the call returns
    /// immediately, so you never miss a change.
    #[serde(rename = "while")]
    known: Option<StateName>,
    /// With `wait`: the last number of reviews that you saw. If it has changed, the call returns immediately.
    reviews: Option<usize>,
}

/// Show a request
///
/// With `wait`, the call returns when the state changes, when a review is added or withdrawn (compared with `reviews`),
/// when a release that supersedes the request succeeds, or when the wait times out.
///
/// This call returns the request's whole context, such as `comparison`, `origin`, `progress` and `warnings`. Each of
/// these fields is absent if it's empty or `false`, and names other requests only if you can read them.
///
/// Other responses have less context. A long poll has only `overtakenBy`, `cancelledAutomatically`, `unclear` and
/// `accessStopped`. Lists have the `comparison` of an open request in place of `cancelledAutomatically`.
/// `POST /requests` has all five, and `laterRuns`, `origin`, `coRequester` and `policyNotes`. Other calls have none.
#[utoipa::path(get, path = "/requests/{id}", tag = "Requests", params(WaitParams),
    responses((status = 200, description = "The request", body = RequestView)))]
async fn show(
    State(system): State<System>,
    State(shutdown): State<CancellationToken>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    Query(params): Query<WaitParams>,
) -> Result<Json<RequestWithContext>, Problem> {
    let request = match params.wait {
        None | Some(0) => requests::show_with_context(&system, &caller, id).await?,
        Some(seconds) => {
            let known = requests::KnownState { state: params.known, reviews: params.reviews };
            let timeout = Duration::from_secs(seconds);
            if timeout > MAX_WAIT {
                return Err(Problem::invalid_field("wait", t!(problems.wait_range, most = MAX_WAIT.as_secs())));
            }
            requests::wait(&system, &caller, id, known, timeout, shutdown.cancelled()).await?
        }
    };
    Ok(Json(request))
}

/// Show a request's payload
///
/// Returns the payload as it was submitted, including `before` if the request had one. If the request has no payload,
/// the response is 404. If it has secrets, only those involved get it. API tokens need the scope `requests.read`.
#[utoipa::path(get, path = "/requests/{id}/payload", tag = "Requests",
    responses((status = 200, description = "The payload", body = WholePayload)))]
async fn payload(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Json<WholePayload>, Problem> {
    let _memory = requests::reserve_for_payload(&system, &caller, id).await?;
    let (_, payload) = requests::payload(&system, &caller, id).await?;
    let payload = WholePayload::from(payload.ok_or(Error::NotFound(t!(problems.payload)))?);
    let is_bound = !requests::bound_inputs(&system, &caller, id).await?.is_empty();
    let digest = if is_bound { requests::show(&system, &caller, id).await?.payload.digest } else { payload.digest };
    Ok(Json(WholePayload { digest, ..payload }))
}

#[derive(Deserialize, IntoParams)]
#[serde(rename_all = "camelCase")]
#[into_params(parameter_in = Query)]
struct BoundParams {
    /// Whether to hide the values that look like secrets, even if you can reveal them.
    hide_secrets: Option<bool>,
}

/// Show a request's bound inputs
///
/// Returns the files, folders and command line that the approval covers besides the payload. The object is empty if
/// there are none. Only those involved see the command's secrets. API tokens need the
/// scope `requests.read`.
#[utoipa::path(get, path = "/requests/{id}/bound", tag = "Requests", params(BoundParams),
    responses((status = 200, description = "The bound inputs", body = BoundInputs)))]
async fn bound(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    Query(params): Query<BoundParams>,
) -> Result<Json<BoundInputs>, Problem> {
    let bound = requests::bound_inputs(&system, &caller, id).await?;
    Ok(Json(if params.hide_secrets == Some(true) { reader::hide_command_secrets(&bound) } else { bound }))
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
struct TextParams {
    /// Whether to return the difference from `before` or from the last deployment, if there is either.
    diff: Option<bool>,
}

/// Show a request's payload without its secrets
///
/// Returns the payload as text, as the request's page shows it. If the request has no payload, the response is 404. API
/// tokens need the scope `requests.read`.
#[utoipa::path(get, path = "/requests/{id}/text", tag = "Requests", params(TextParams),
    responses((status = 200, description = "The text", body = PayloadText)))]
async fn text(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    Query(params): Query<TextParams>,
) -> Result<Json<PayloadText>, Problem> {
    let text = requests::payload_text(&system, &caller, id, params.diff == Some(true)).await?;
    Ok(Json(text.ok_or(Error::NotFound(t!(problems.payload)))?))
}

/// Show a request's latest comment, and any open request for changes
///
/// API tokens need the scope `requests.read`.
#[utoipa::path(get, path = "/requests/{id}/discussion", tag = "Requests",
    responses((status = 200, description = "The discussion", body = DiscussionView)))]
async fn discussion(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Json<DiscussionView>, Problem> {
    let _memory = requests::reserve_for_payload(&system, &caller, id).await?;
    let detail = requests::detail(&system, &caller, id).await?;
    Ok(Json(DiscussionView::new(&detail.request, &detail.timeline)))
}
