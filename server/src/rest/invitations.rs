//! REST endpoints for sending and accepting invitations (`/invitations`).

use app::session::Visit;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::ids::InvitationId;
use governance::wire::Page;
use governance::wire::accounts::InvitationShown;
use governance::wire::directory::{AcceptBody, InvitationBody, InvitationView, Invited};
use service::System;
use service::accounts::invitations;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Paging, created};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, Query};
use super::problem::Problem;
use super::session::Session;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list, create)).routes(routes!(revoke)).routes(routes!(show, accept))
}

/// List invitations
///
/// Lists pending invitations, newest first. Needs `members.manage`.
#[utoipa::path(get, path = "/invitations", tag = "Invitations", params(Paging),
    responses((status = 200, description = "One page of invitations", body = Page<InvitationView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<InvitationView>>, Problem> {
    paging.paginate(invitations::list(&system, &caller).await?, |invitation| invitation.id)
}

/// Invite someone
///
/// The response contains a single-use link that expires after 7 days and is shown only once. If the server sends email,
/// the invited person gets a separate link. Needs `members.manage`, and every permission that the invitation's org
/// roles grant.
#[utoipa::path(post, path = "/invitations", tag = "Invitations", params(IdempotencyHeader),
    responses((status = 201, description = "The invitation and its link", body = Invited)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<InvitationBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("invitations", &body)?;
    let invited = invitations::create(&system, &caller, body, key.as_ref()).await?;
    Ok(created(&format!("/invitations/{}", invited.invitation.id), invited))
}

/// Revoke an invitation
///
/// Needs `members.manage`.
#[utoipa::path(delete, path = "/invitations/{id}", tag = "Invitations",
    responses((status = 204, description = "Revoked. Its link no longer works")))]
async fn revoke(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<InvitationId>,
) -> Result<StatusCode, Problem> {
    invitations::revoke(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Show an invitation
#[utoipa::path(get, path = "/invitations/{secret}/acceptance", tag = "Invitations", security(()),
    params(("secret" = String, Path, description = "The last part of the invitation's link")),
    responses((status = 200, description = "The invitation", body = InvitationShown)))]
async fn show(State(system): State<System>, Id(secret): Id<String>) -> Result<Json<InvitationShown>, Problem> {
    Ok(Json(invitations::show(&system, &secret).await?))
}

/// Accept an invitation
///
/// Joins the organization and logs you in with a cookie. If you already have a login, send its password. If that login
/// has a second factor, you still join, but the call returns 403. Then log in with a `code`.
#[utoipa::path(post, path = "/invitations/{secret}/acceptance", tag = "Invitations", security(()),
    params(("secret" = String, Path, description = "The last part of the invitation's link")),
    responses((status = 201, description = "Your user", body = Session)))]
async fn accept(
    State(system): State<System>,
    visit: Visit,
    Id(secret): Id<String>,
    Json(body): Json<AcceptBody>,
) -> Result<Response, Problem> {
    let signed_in = invitations::accept(&system, &secret, body).await?;
    visit.sign_in(signed_in).await?;
    super::session::verify_second_factor(&visit, None).await?;
    Ok(created("/session", Session::for_caller(&system, &visit.caller().await?).await?))
}
