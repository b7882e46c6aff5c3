//! `/members`. Members join by invitation and are deactivated, never deleted: the audit log refers to them. What is personal
//! about them can be erased.

use axum::extract::State;
use governance::ids::MemberId;
use governance::wire::Page;
use governance::wire::accounts::PasswordLink;
use governance::wire::directory::{MemberBody, MemberView};
use governance::wire::privacy::ErasureBody;
use serde::Deserialize;
use service::System;
use service::accounts::recovery;
use service::directory::{duplicates, erasure, members};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::answers::{Confirm, Paging, seek};
use super::extract::{Authenticated, Id, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list))
        .routes(routes!(show, update))
        .routes(routes!(create_password_link))
        .routes(routes!(erase))
        .routes(routes!(list_duplicates))
        .routes(routes!(keep))
        .routes(routes!(separate))
}

/// Filters of the list.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Part of the name or email address.
    q: Option<String>,
    /// The `next` of the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// List members
///
/// Sorted by name, including deactivated members.
#[utoipa::path(get, path = "/members", tag = "Members", params(Filter),
    responses((status = 200, description = "One page of members", body = Page<MemberView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<MemberView>>, Problem> {
    let seek = seek(filter.after, filter.limit)?;
    Ok(Json(members::list(&system, &caller, filter.q.as_deref(), &seek).await?))
}

/// Show a member
#[utoipa::path(get, path = "/members/{id}", tag = "Members",
    responses((status = 200, description = "The member", body = MemberView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(members::show(&system, &caller, id).await?))
}

/// Change a member
///
/// Fields that you leave out stay as they are. Needs `members.manage`, and every permission that you give or take with
/// an org role. Only owners can add or remove owners, and one active owner must remain. Deactivating a member also deactivates
/// their duplicates.
#[utoipa::path(patch, path = "/members/{id}", tag = "Members", params(Confirm),
    responses((status = 200, description = "The changed member", body = MemberView)))]
async fn update(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    Query(Confirm { confirm }): Query<Confirm>,
    Json(body): Json<MemberBody>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(members::update(&system, &caller, id, body, confirm).await?))
}

/// Create a link for a new password
///
/// For a member who forgot theirs. The link works once, within 24 hours, and is shown only once. The member is alerted. Needs
/// `members.manage`, and every permission that the member has. API tokens can't do this. If the login also belongs to another
/// organization, the answer is 409.
#[utoipa::path(post, path = "/members/{id}/password-link", tag = "Members",
    responses((status = 200, description = "The link, shown only now", body = PasswordLink)))]
async fn create_password_link(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
) -> Result<Json<PasswordLink>, Problem> {
    Ok(Json(recovery::link_for(&system, &caller, id).await?))
}

/// Erase a member's personal data
///
/// For deactivated members. Their name and email address are replaced wherever Countersign keeps them, also in the audit
/// log, and their API tokens are revoked. If they are in no other organization, their login is erased, too. This can't be
/// undone. Needs `members.manage`, and only owners can do it. API tokens can't.
#[utoipa::path(post, path = "/members/{id}/erasure", tag = "Members",
    responses((status = 200, description = "The member, as an erased person", body = MemberView)))]
async fn erase(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    Json(body): Json<ErasureBody>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(erasure::erase(&system, &caller, id, &body).await?))
}

/// List duplicate members
///
/// Active members who are the same person as the member in `duplicateOf`, sorted by name. They can't approve. Deactivate each,
/// or keep it in the other's place. Needs `members.manage`.
#[utoipa::path(get, path = "/duplicate-members", tag = "Members", params(Paging),
    responses((status = 200, description = "One page of members", body = Page<MemberView>)))]
async fn list_duplicates(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<MemberView>>, Problem> {
    paging.cut(duplicates::list(&system, &caller).await?, |member| member.id)
}

/// Keep a duplicate in the place of the other member
///
/// This member counts from now on, and is reactivated if need be. The person's other members are deactivated. Teams and org
/// roles aren't moved. The answer is 409 for a member who is no duplicate, and if the provider deactivated the person. Needs
/// `members.manage`, and the permissions of both members.
#[utoipa::path(post, path = "/members/{id}/keep", tag = "Members", params(Confirm),
    responses((status = 200, description = "The member", body = MemberView)))]
async fn keep(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    Query(Confirm { confirm }): Query<Confirm>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(duplicates::keep(&system, &caller, id, confirm).await?))
}

/// Mark a duplicate as a person of their own
///
/// The member counts again once they are active. The answer is 409 for a member who is no duplicate, and while a provider knows
/// both members by one address. Needs `members.manage`.
#[utoipa::path(post, path = "/members/{id}/separation", tag = "Members",
    responses((status = 200, description = "The member", body = MemberView)))]
async fn separate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(duplicates::separate(&system, &caller, id).await?))
}
