//! REST endpoints for pipeline identities: `/service-accounts`, the caller's GitHub and GitLab usernames
//! (`/code-host-names`), and the ids that are pinned to the names in ID tokens (`/code-host-ids`).

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::delivery::pipelines::TrustedPipelineBody;
use governance::ids::MemberId;
use governance::wire::Page;
use governance::wire::directory::{TokenIssued, TokenView};
use governance::wire::service_accounts::{
    AccountTokenBody, CodeHostIdView, CodeHostNames, ServiceAccountBody, ServiceAccountView,
};
use service::accounts::code_hosts;
use service::service_accounts::code_host_ids;
use service::{System, service_accounts};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use uuid::Uuid;

use super::common::{Paging, created};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::{Details, Problem};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(show, change))
        .routes(routes!(issue))
        .routes(routes!(trust))
        .routes(routes!(list_ids))
        .routes(routes!(reset_id))
        .routes(routes!(names, set_names))
}

/// List service accounts
///
/// Sorted by name, with their API tokens and trusted pipelines. Needs `members.manage` and `tokens.manage`.
#[utoipa::path(get, path = "/service-accounts", tag = "Service accounts", params(Paging),
    responses((status = 200, description = "One page of service accounts", body = Page<ServiceAccountView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<ServiceAccountView>>, Problem> {
    paging.paginate(service_accounts::list(&system, &caller).await?, |account| account.id)
}

/// Create a service account
///
/// Pipelines act as a service account, so they keep working when a person leaves. A service account never approves.
/// Needs `members.manage` and `tokens.manage`, and the permissions that correspond to the account's scopes.
#[utoipa::path(post, path = "/service-accounts", tag = "Service accounts", params(IdempotencyHeader),
    responses((status = 201, description = "The service account", body = ServiceAccountView)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<ServiceAccountBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("service-accounts", &body)?;
    let account = service_accounts::create(&system, &caller, body, &[], key.as_ref()).await?;
    Ok(created(&format!("/service-accounts/{}", account.id), account))
}

/// Show a service account
///
/// Needs `members.manage` and `tokens.manage`.
#[utoipa::path(get, path = "/service-accounts/{id}", tag = "Service accounts",
    responses((status = 200, description = "The service account", body = ServiceAccountView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
) -> Result<Json<ServiceAccountView>, Problem> {
    Ok(Json(service_accounts::show(&system, &caller, id).await?))
}

/// Change a service account
///
/// The account's API tokens get the new scopes. The tokens don't work while the account is inactive. Needs
/// `members.manage` and `tokens.manage`, and the permissions that correspond to any new scopes.
#[utoipa::path(put, path = "/service-accounts/{id}", tag = "Service accounts",
    responses((status = 200, description = "The changed service account", body = ServiceAccountView)))]
async fn change(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    Json(body): Json<ServiceAccountBody>,
) -> Result<Json<ServiceAccountView>, Problem> {
    Ok(Json(service_accounts::change(&system, &caller, id, &body).await?))
}

/// Issue a token for a service account
///
/// The token has the service account's scopes. The response includes its secret, which is shown only once. To rotate or
/// revoke the token, use `/tokens/{id}`. Needs `members.manage` and `tokens.manage`, and the permissions that
/// correspond to the account's scopes.
///
/// If you repeat the call with the same `Idempotency-Key`, no second token is created. The response is 409 with the id
/// of the first token, because its secret can't be shown again.
#[utoipa::path(post, path = "/service-accounts/{id}/tokens", tag = "Service accounts", params(IdempotencyHeader), responses(
    (status = 201, description = "The token and its secret", body = TokenIssued),
    (status = 409, description = "An earlier call with this Idempotency-Key issued a token. Its id is in `detail`",
        body = Details, content_type = "application/problem+json")))]
async fn issue(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    key: IdempotencyKey,
    Json(body): Json<AccountTokenBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("account-tokens", &(id, &body))?;
    let issued = service_accounts::issue(&system, &caller, id, body, key.as_ref()).await?;
    Ok(created(&format!("/tokens/{}", issued.token.id), issued))
}

/// Trust a pipeline
///
/// The pipeline's jobs get an API token for the service account from `POST /session/pipeline`, so you don't store a
/// secret. To stop trusting the pipeline, revoke the token. Needs `members.manage` and `tokens.manage`, and the
/// permissions that correspond to the account's scopes.
///
/// With `allowMergeQueue`, the jobs of GitHub's merge queue can send `triggeredBy`. That's off by default, and has no
/// effect for GitLab. `bots` takes up to 10 names. Their jobs can name the commit's author in `triggeredBy`, or in the
/// header `Countersign-Commit-Author`, which is ignored for other jobs.
#[utoipa::path(post, path = "/service-accounts/{id}/pipelines", tag = "Service accounts", params(IdempotencyHeader),
    responses((status = 201, description = "The token, without a secret", body = TokenView)))]
async fn trust(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    key: IdempotencyKey,
    Json(body): Json<TrustedPipelineBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("account-pipelines", &(id, &body))?;
    let token = service_accounts::trust(&system, &caller, id, body, key.as_ref()).await?;
    Ok(created(&format!("/tokens/{}", token.id), token))
}

/// List the ids pinned to GitHub and GitLab names
///
/// The names of repository owners and of users who start jobs are pinned to the id in their first ID token. Owners come
/// first, and each kind is sorted by name. Needs `members.manage` and `tokens.manage`.
#[utoipa::path(get, path = "/code-host-ids", tag = "Service accounts", params(Paging),
    responses((status = 200, description = "One page of ids", body = Page<CodeHostIdView>)))]
async fn list_ids(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<CodeHostIdView>>, Problem> {
    paging.paginate(code_host_ids::list(&system, &caller).await?, |stored| stored.id)
}

/// Reset the id pinned to a name
///
/// The next job under this name pins a new id. Reset the id only if you know who owns the name now. Needs
/// `members.manage` and `tokens.manage`.
#[utoipa::path(delete, path = "/code-host-ids/{id}", tag = "Service accounts",
    responses((status = 204, description = "Reset")))]
async fn reset_id(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<Uuid>,
) -> Result<StatusCode, Problem> {
    code_host_ids::reset(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Show your GitHub and GitLab usernames
///
/// You count as the requester for jobs started under these names. API tokens can't use this endpoint.
#[utoipa::path(get, path = "/code-host-names", tag = "Session",
    responses((status = 200, description = "Your names", body = CodeHostNames)))]
async fn names(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<CodeHostNames>, Problem> {
    Ok(Json(code_hosts::show(&system, &caller).await?))
}

/// Set your GitHub and GitLab usernames
///
/// Names that you leave out are removed. API tokens can't use this endpoint.
#[utoipa::path(put, path = "/code-host-names", tag = "Session",
    responses((status = 200, description = "Your names", body = CodeHostNames)))]
async fn set_names(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<CodeHostNames>,
) -> Result<Json<CodeHostNames>, Problem> {
    Ok(Json(code_hosts::set(&system, &caller, &body).await?))
}
