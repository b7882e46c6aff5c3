//! The REST endpoint that opens a request.

use axum::Extension;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use governance::delivery::pipelines::COMMIT_AUTHOR_HEADER;
use governance::payloads::change_summary::LEG_HEADER;
use governance::wire::requests::{OpenBody, RequestView};
use service::requests::{self, Submission};
use service::{Error, System};
use utoipa::IntoParams;
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouterExt};
use utoipa_axum::routes;

use super::list;
use crate::auth::api_token;
use crate::rest::common::created;
use crate::rest::extract::{Authenticated, BodyLimit, IdempotencyHeader, IdempotencyKey, Json};
use crate::rest::problem::Problem;
use crate::router::MAX_PAYLOAD_BODY_BYTES;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list::list, open).layer(Extension(BodyLimit(MAX_PAYLOAD_BODY_BYTES))))
}

#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
#[allow(dead_code, reason = "only its description is used")]
struct JobHeaders {
    /// The leg of a matrix, such as `eu`, in at most 200 ASCII characters. A release is never compared with a deployment
    /// of another leg. Plans, and the requests of jobs with ID tokens, don't supersede those of another leg.
    #[param(rename = "Countersign-Leg")]
    leg: Option<String>,
    /// The author of the job's commit, as in `triggeredBy`. If a bot that its trusted pipeline lists started the job, this
    /// member is the requester. Otherwise it's ignored.
    #[param(rename = "Countersign-Commit-Author")]
    commit_author: Option<String>,
}

/// Open a request
///
/// Requests a protected action. The response says whether the request is `allowed` or `pending`, and what each policy
/// still needs. If governance checks fail, the response is 422 with every violation. `tokenNotCoveredBy` names your
/// active break-glass session if the request waits only because the session doesn't cover the API token in use, or began later. Needs
/// `requests.open`. Freezing, unfreezing and deleting a project also need `resources.manage`.
///
/// In a pipeline, `triggeredBy` names the person who started the job, who then counts as the requester. Policies can
/// block requests if that person is unknown, and do so for service accounts by default.
///
/// To request access to a cluster, send the text `{"actions": ["manifest.apply"], "minutes": 30}` with the media type
/// `application/vnd.countersign.access+json` as the payload. The claim starts it.
///
/// A payload that doesn't match the action's schema gets 422. `errors` then names up to five fields, such as
/// `payload.json.plan`.
///
/// An empty name in `target` counts as omitted, but is rejected if omitting it would skip a policy or a freeze.
#[utoipa::path(post, path = "/requests", tag = "Requests", params(IdempotencyHeader, JobHeaders), responses(
    (status = 201, description = "The request", body = RequestView),
    (status = 200, description = "The request that an earlier call with this Idempotency-Key opened", body = RequestView)))]
async fn open(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    headers: HeaderMap,
    Json(body): Json<OpenBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("requests", &body.identity())?;
    let mut submission = Submission::new(body).with_token_secret(api_token(&headers).as_deref());
    submission.leg = read_header(&headers, LEG_HEADER)?;
    submission.commit_author = read_header(&headers, COMMIT_AUTHOR_HEADER)?;
    let opened = match (requests::open(&system, &caller, submission, key.as_ref()).await, &key) {
        (Err(conflict @ Error::Conflict(_)), Some(key)) => {
            return Err(Problem::from(conflict).with_key_used_for(key.used_for(&system, &caller).await?));
        }
        (opened, _) => opened?,
    };
    Ok(if opened.created {
        created(&format!("/requests/{}", opened.request.id), opened.request)
    } else {
        Json(opened.request).into_response()
    })
}

fn read_header(headers: &HeaderMap, name: &'static str) -> Result<Option<String>, Problem> {
    let Some(value) = headers.get(name) else { return Ok(None) };
    let text = value.to_str().map_err(|_| Problem::invalid_field(name, t!(problems.not_ascii)))?.trim();
    Ok((!text.is_empty()).then(|| text.to_owned()))
}
