//! Members: their teams, their org roles, whether they are active, and a way back into their account.

use governance::ids::MemberId;
use governance::payload::Digest;
use governance::wire::directory::MemberBody;
use governance::wire::privacy::ErasureBody;
use leptos::prelude::*;
use service::accounts::recovery;
use service::directory::{duplicates, erasure, members};

use crate::session::{caller, system};
use crate::{Refused, form};

/// Changes a member; teams and org roles are whole lists of ids.
///
/// # Errors
/// 422 with the fields `name`, `teams`, `orgRoles`; 403 without `members.manage` or a permission that a role would
/// grant; 409 where no active owner would be left, and with what it would make impossible, unless confirmed.
#[server(endpoint = "members/update")]
pub async fn update_member(
    id: MemberId,
    #[server(default)] name: String,
    #[server(default)] teams: Vec<String>,
    #[server(default)]
    #[server(rename = "orgRoles")]
    org_roles: Vec<String>,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), Refused> {
    let body = MemberBody { name: Some(name), active: None, teams: Some(teams), org_roles: Some(org_roles) };
    let member = members::update(&system()?, &caller().await?, id, body, confirmed).await?;
    form::done(&format!("/settings/members/{id}"), &t!(members.saved, name = member.name));
    Ok(())
}

/// Shuts a member out of the organization; their approvals stop counting.
///
/// # Errors
/// 404; 403 without `members.manage`, or for an owner by somebody who is none; 409 for the last owner, and with what
/// it would make impossible, unless confirmed.
#[server(endpoint = "members/deactivate")]
pub async fn deactivate_member(id: MemberId, #[server(default)] confirmed: Option<Digest>) -> Result<(), Refused> {
    let body = MemberBody { active: Some(false), ..MemberBody::default() };
    let member = members::update(&system()?, &caller().await?, id, body, confirmed).await?;
    form::done(&format!("/settings/members/{id}"), &t!(members.was_deactivated, name = member.name));
    Ok(())
}

/// Lets a deactivated member in again, with the teams and org roles that they have.
///
/// # Errors
/// 404; 403 without `members.manage` or a permission that the member would get back.
#[server(endpoint = "members/reactivate")]
pub async fn reactivate_member(id: MemberId) -> Result<(), Refused> {
    let body = MemberBody { active: Some(true), ..MemberBody::default() };
    let member = members::update(&system()?, &caller().await?, id, body, None).await?;
    form::done(&format!("/settings/members/{id}"), &t!(members.was_reactivated, name = member.name));
    Ok(())
}

/// Makes a duplicate the member who counts, and deactivates the other.
///
/// # Errors
/// As for deactivating; 409 for a member who is no duplicate, and where the provider deactivated the person.
#[server(endpoint = "members/keep")]
pub async fn keep_member(id: MemberId, #[server(default)] confirmed: Option<Digest>) -> Result<(), Refused> {
    let member = duplicates::keep(&system()?, &caller().await?, id, confirmed).await?;
    form::done(&format!("/settings/members/{id}"), &t!(members.kept, name = member.name));
    Ok(())
}

/// Marks a duplicate as a person of their own.
///
/// # Errors
/// 404; 403 without `members.manage`; 409 while a provider knows both members by one address.
#[server(endpoint = "members/separate")]
pub async fn separate_member(id: MemberId) -> Result<(), Refused> {
    let member = duplicates::separate(&system()?, &caller().await?, id).await?;
    form::done(&format!("/settings/members/{id}"), &t!(members.separated, name = member.name));
    Ok(())
}

/// Makes a one-time link with which a member chooses a new password. The next page shows it once.
///
/// # Errors
/// 404; 403 without `members.manage` or a permission that the member has, and for an owner by somebody who is none; 409 for
/// oneself, for somebody deactivated, and where the login belongs to another organization, too.
#[server(endpoint = "members/create-password-link")]
pub async fn create_password_link(id: MemberId) -> Result<(), Refused> {
    let link = recovery::link_for(&system()?, &caller().await?, id).await?;
    form::done_with_secret(&format!("/settings/members/{id}"), t!(members.link_created), link.url);
    Ok(())
}

/// Erases the personal data of a deactivated member, for good.
///
/// # Errors
/// 404; 422 with the fields `memberName` and `reason`; 403 for who is no owner; 409 for an active member, one who is erased
/// already, and where the audit log can't be signed.
#[server(endpoint = "members/erase")]
pub async fn erase_member(
    id: MemberId,
    #[server(default)]
    #[server(rename = "memberName")]
    member_name: String,
    #[server(default)] reason: String,
    #[server(default)] texts: bool,
) -> Result<(), Refused> {
    let body = ErasureBody { member_name, reason, texts };
    let member = erasure::erase(&system()?, &caller().await?, id, &body).await?;
    form::done(&format!("/settings/members/{id}"), &t!(members.erased, name = member.name));
    Ok(())
}
