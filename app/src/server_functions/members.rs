//! Server functions that manage members, including duplicates: two members who turn out to be the same person.

use governance::ids::{MemberId, RequestId};
use governance::payloads::payload::Digest;
use governance::wire::directory::MemberBody;
use governance::wire::privacy::ErasureBody;
use leptos::prelude::*;
use service::accounts::confirmations;
use service::directory::{duplicates, erasure, members};
use uuid::Uuid;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Updates a member. `teams` and `org_roles` are complete lists of ids. The viewer must have every permission that the
/// org roles would grant.
///
/// Fails with 409 if no active owner would remain, or if the change would block approvals and its impact isn't
/// `confirmed`.
#[server(endpoint = "members/update")]
pub async fn update_member(
    id: MemberId,
    #[server(default)] name: String,
    #[server(default)] teams: Vec<String>,
    #[server(default)]
    #[server(rename = "orgRoles")]
    org_roles: Vec<String>,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let body = MemberBody { name: Some(name), active: None, teams: Some(teams), org_roles: Some(org_roles) };
    let member = members::update(&system()?, &caller().await?, id, body, confirmed).await?;
    form::redirect_with_notice(&format!("/settings/members/{id}"), &t!(members.saved, name = member.name));
    Ok(())
}

/// Deactivates a member, whose approvals then stop counting. Only an owner can deactivate an owner.
///
/// Fails with 409 for the last owner, or if the change would block approvals and its impact isn't `confirmed`.
#[server(endpoint = "members/deactivate")]
pub async fn deactivate_member(id: MemberId, #[server(default)] confirmed: Option<Digest>) -> Result<(), AppError> {
    let body = MemberBody { active: Some(false), ..MemberBody::default() };
    let member = members::update(&system()?, &caller().await?, id, body, confirmed).await?;
    form::redirect_with_notice(&format!("/settings/members/{id}"), &t!(members.was_deactivated, name = member.name));
    Ok(())
}

/// Reactivates a member with their teams and org roles. The viewer must have every permission that this restores.
#[server(endpoint = "members/reactivate")]
pub async fn reactivate_member(id: MemberId) -> Result<(), AppError> {
    let body = MemberBody { active: Some(true), ..MemberBody::default() };
    let member = members::update(&system()?, &caller().await?, id, body, None).await?;
    form::redirect_with_notice(&format!("/settings/members/{id}"), &t!(members.was_reactivated, name = member.name));
    Ok(())
}

/// Confirms accounts and tokens, and returns to the `request` that they blocked, if any.
#[server(endpoint = "members/confirm")]
pub async fn confirm_members(
    #[server(default)] ids: Vec<Uuid>,
    #[server(default)] request: Option<RequestId>,
) -> Result<(), AppError> {
    confirmations::confirm(&system()?, &caller().await?, &ids).await?;
    let page = request.map_or_else(|| "/settings/members".to_owned(), |id| format!("/approvals/{id}"));
    form::redirect_with_notice(&page, t!(members.confirmed));
    Ok(())
}

/// Keeps member `id` and deactivates the other member of the same person. Fails with 409 if the identity provider
/// deactivated the person.
#[server(endpoint = "members/keep")]
pub async fn keep_member(id: MemberId, #[server(default)] confirmed: Option<Digest>) -> Result<(), AppError> {
    let member = duplicates::make_primary(&system()?, &caller().await?, id, confirmed).await?;
    form::redirect_with_notice(&format!("/settings/members/{id}"), &t!(members.kept, name = member.name));
    Ok(())
}

/// Marks a duplicate as a different person. Fails with 409 while an identity provider has the same email address for
/// both members.
#[server(endpoint = "members/separate")]
pub async fn separate_member(id: MemberId) -> Result<(), AppError> {
    let member = duplicates::separate(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(&format!("/settings/members/{id}"), &t!(members.separated, name = member.name));
    Ok(())
}

/// Permanently erases a deactivated member's personal data, and with `texts` also their reasons and comments. Only
/// owners can do this, and they confirm by typing `member_name`. Fails with 409 if the audit log can't be signed.
#[server(endpoint = "members/erase")]
pub async fn erase_member(
    id: MemberId,
    #[server(default)]
    #[server(rename = "memberName")]
    member_name: String,
    #[server(default)] reason: String,
    #[server(default)] texts: bool,
) -> Result<(), AppError> {
    let body = ErasureBody { member_name, reason, texts };
    let member = erasure::erase(&system()?, &caller().await?, id, &body).await?;
    form::redirect_with_notice(&format!("/settings/members/{id}"), &t!(members.erased, name = member.name));
    Ok(())
}
