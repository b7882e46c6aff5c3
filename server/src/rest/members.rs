//! REST endpoints for members (`/members`). Members join by invitation. They're deactivated instead of deleted, because
//! the audit log refers to them, but their personal data can be erased.

use axum::extract::State;
use governance::ids::MemberId;
use governance::wire::Page;
use governance::wire::directory::{MemberBody, MemberView};
use governance::wire::privacy::ErasureBody;
use serde::Deserialize;
use service::System;
use service::directory::{duplicates, erasure, members};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Confirm, Paging, parse_pagination};
use super::extract::{Authenticated, Id, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list))
        .routes(routes!(show, update))
        .routes(routes!(erase))
        .routes(routes!(list_duplicates))
        .routes(routes!(keep))
        .routes(routes!(separate))
}

/// Query parameters for listing members.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Search names and email addresses for this text.
    q: Option<String>,
    /// The `next` cursor from the previous page.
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
    let seek = parse_pagination(filter.after, filter.limit)?;
    Ok(Json(
        members::list(&system, &caller, &members::MemberFilter { text: filter.q, ..Default::default() }, &seek).await?,
    ))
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
/// Fields that you leave out don't change. Needs `members.manage`, and every permission of the org roles that you add
/// or remove. Only owners can add or remove owners, and one active owner must remain. Deactivating a member also
/// deactivates their duplicates.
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

/// Erase a member's personal data
///
/// The member must be deactivated. Replaces their name and email address everywhere in Countersign, including the audit
/// log, and revokes their API tokens. Also erases their login if they aren't in another organization. You can't undo an
/// erasure. Needs `members.manage`. Only owners can erase a member, and not with an API token.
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
/// Lists active members who are the same person as the member in `duplicateOf`, sorted by name. Duplicates can't
/// approve. Deactivate each duplicate, or keep it instead of the other member. Needs `members.manage`.
#[utoipa::path(get, path = "/duplicate-members", tag = "Members", params(Paging),
    responses((status = 200, description = "One page of members", body = Page<MemberView>)))]
async fn list_duplicates(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<MemberView>>, Problem> {
    paging.paginate(duplicates::list(&system, &caller).await?, |member| member.id)
}

/// Keep a duplicate instead of the other member
///
/// Makes this member the one that represents the person, and reactivates it if necessary. Deactivates the person's
/// other members. Teams and org roles aren't moved. Returns 409 if the member isn't a duplicate, or if the identity
/// provider deactivated the person. Needs `members.manage`, and the permissions of both members.
#[utoipa::path(post, path = "/members/{id}/keep", tag = "Members", params(Confirm),
    responses((status = 200, description = "The member", body = MemberView)))]
async fn keep(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
    Query(Confirm { confirm }): Query<Confirm>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(duplicates::make_primary(&system, &caller, id, confirm).await?))
}

/// Mark a duplicate as a separate person
///
/// The member counts as a separate person again once they're active. Returns 409 if the member isn't a duplicate, or if
/// an identity provider has the same email address for both members. Needs `members.manage`.
#[utoipa::path(post, path = "/members/{id}/separation", tag = "Members",
    responses((status = 200, description = "The member", body = MemberView)))]
async fn separate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<MemberId>,
) -> Result<Json<MemberView>, Problem> {
    Ok(Json(duplicates::separate(&system, &caller, id).await?))
}
