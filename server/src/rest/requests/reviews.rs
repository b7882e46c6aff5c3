//! REST endpoints to review, comment on and cancel a request.

use axum::extract::State;
use axum::response::Response;
use governance::ids::RequestId;
use governance::wire::requests::{CommentBody, NewCommentBody, RequestView, ReviewBody};
use service::{System, requests};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::rest::common::created;
use crate::rest::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, OptionalJson};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(review, retract)).routes(routes!(comment)).routes(routes!(cancel))
}

/// Approve or reject
///
/// API tokens can't review. Each member can review a request once. If a newer request supersedes this one, approving
/// returns 409 until you send the newer request's number as `supersededBy`. A delegate can decide for someone else with
/// `onBehalfOf`. You need `requests.review`, unless a policy names you, your team or your org role.
#[utoipa::path(post, path = "/requests/{id}/reviews", tag = "Requests",
    responses((status = 201, description = "The request after the review", body = RequestView)))]
async fn review(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    Json(body): Json<ReviewBody>,
) -> Result<Response, Problem> {
    let request = requests::review(&system, &caller, id, body).await?;
    Ok(created(&format!("/requests/{id}"), request))
}

/// Withdraw your approval
///
/// You can withdraw an approval while the request is pending. The timeline still shows the approval.
#[utoipa::path(delete, path = "/requests/{id}/reviews", tag = "Requests",
    responses((status = 200, description = "The request without the approval", body = RequestView)))]
async fn retract(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
) -> Result<Json<RequestView>, Problem> {
    Ok(Json(requests::retract(&system, &caller, id).await?))
}

/// Add a comment
///
/// API tokens can't comment. With `changesRequested`, the comment asks the requester for changes. To ask for changes,
/// you need `requests.review`, unless a policy names you, your team or your org role.
#[utoipa::path(post, path = "/requests/{id}/comments", tag = "Requests", params(IdempotencyHeader),
    responses((status = 201, description = "The request with the comment", body = RequestView)))]
async fn comment(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    key: IdempotencyKey,
    Json(body): Json<NewCommentBody>,
) -> Result<Response, Problem> {
    let key = key.for_body(&format!("comments on {id}"), &body)?;
    let request = if body.changes_requested {
        requests::request_changes(&system, &caller, id, &body.comment, key.as_ref()).await?
    } else {
        requests::comment(&system, &caller, id, &body.comment, key.as_ref()).await?
    };
    Ok(created(&format!("/requests/{id}"), request))
}

/// Cancel a request
///
/// You can cancel your own pending or approved requests, or anyone's with `requests.manage`. A request's approvers can
/// cancel it while it's approved, but not with an API token. The body is optional.
#[utoipa::path(post, path = "/requests/{id}/cancellation", tag = "Requests", request_body = CommentBody,
    responses((status = 200, description = "The cancelled request", body = RequestView)))]
async fn cancel(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<RequestId>,
    OptionalJson(body): OptionalJson<CommentBody>,
) -> Result<Json<RequestView>, Problem> {
    Ok(Json(requests::cancel(&system, &caller, id, &body.comment).await?))
}
