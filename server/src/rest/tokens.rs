//! REST endpoints for API tokens, under `/tokens`.

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::ids::TokenId;
use governance::wire::Page;
use governance::wire::directory::{RotateTokenBody, TokenBody, TokenIssued, TokenView};
use service::{System, tokens};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Paging, created, parse_pagination};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, OptionalJson, Query};
use super::problem::{Details, Problem};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list, issue)).routes(routes!(revoke)).routes(routes!(rotate))
}

/// List tokens
///
/// Secrets aren't included. Needs `tokens.manage`.
#[utoipa::path(get, path = "/tokens", tag = "Tokens", params(Paging),
    responses((status = 200, description = "One page of tokens", body = Page<TokenView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<TokenView>>, Problem> {
    Ok(Json(tokens::list(&system, &caller, &parse_pagination(paging.after, paging.limit)?).await?))
}

/// Issue a token
///
/// The token acts for you within its scopes, and can't review requests. The response includes its secret, which is
/// shown only once. A token can't issue a token with more scopes than its own. Needs `tokens.manage`.
///
/// If you repeat the call with the same `Idempotency-Key`, no second token is created. The response is 409 with the id
/// of the first token, because its secret can't be shown again. Revoke that token and issue another.
#[utoipa::path(post, path = "/tokens", tag = "Tokens", params(IdempotencyHeader), responses(
    (status = 201, description = "The token and its secret", body = TokenIssued),
    (status = 409, description = "An earlier call with this Idempotency-Key issued a token. Its id is in `detail`",
        body = Details, content_type = "application/problem+json")))]
async fn issue(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<TokenBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("tokens", &body)?;
    let issued = tokens::issue(&system, &caller, body, key.as_ref()).await?;
    Ok(created(&format!("/tokens/{}", issued.token.id), issued))
}

/// Rotate a token's secret
///
/// The previous secret stays valid for a grace period, so you can update your pipelines. The body is optional. Needs
/// `tokens.manage`. A member's token can only be rotated by that member. A service account's token also needs
/// `members.manage`, and the permissions that correspond to its scopes.
///
/// If you repeat the call with the same `Idempotency-Key`, the secret isn't rotated again. The response is 409, because
/// the secret can't be shown again.
#[utoipa::path(post, path = "/tokens/{id}/secret", tag = "Tokens", params(IdempotencyHeader),
    request_body = RotateTokenBody, responses(
    (status = 200, description = "The token and its new secret, shown only now", body = TokenIssued),
    (status = 409, description = "The token is revoked or expired, or this Idempotency-Key already rotated it",
        body = Details, content_type = "application/problem+json")))]
async fn rotate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TokenId>,
    key: IdempotencyKey,
    OptionalJson(body): OptionalJson<RotateTokenBody>,
) -> Result<Json<TokenIssued>, Problem> {
    let key = key.for_body("token-secrets", &(id, &body))?;
    Ok(Json(tokens::rotate(&system, &caller, id, body, key.as_ref()).await?))
}

/// Revoke a token
///
/// The token stops working immediately. Needs `tokens.manage`.
#[utoipa::path(delete, path = "/tokens/{id}", tag = "Tokens",
    responses((status = 204, description = "Revoked")))]
async fn revoke(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<TokenId>,
) -> Result<StatusCode, Problem> {
    tokens::revoke(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
