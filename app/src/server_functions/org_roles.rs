//! Org roles and their permissions.

use governance::ids::OrgRoleId;
use governance::payload::Digest;
use governance::wire::directory::OrgRoleBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::org_roles;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Creates an org role that carries these permissions.
///
/// # Errors
/// 422 with the fields `name` and `permissions`; 403 without `organization.manage` or a permission that the role
/// would carry.
#[server(endpoint = "org-roles/create")]
pub async fn create_org_role(
    #[server(default)] name: String,
    #[server(default)] permissions: Vec<String>,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    let body = OrgRoleBody { name, permissions };
    let key = Idempotency::of_form(&once, "org-roles", &body)?;
    let role = org_roles::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    form::done("/settings/org-roles", &t!(org_roles.created, name = role.name));
    Ok(())
}

/// Changes an org role's name and its whole list of permissions.
///
/// # Errors
/// As for creating one; 404; 409 for what a built-in role keeps, and with what it would make impossible, unless
/// confirmed.
#[server(endpoint = "org-roles/update")]
pub async fn update_org_role(
    id: OrgRoleId,
    #[server(default)] name: String,
    #[server(default)] permissions: Vec<String>,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), Refused> {
    let role =
        org_roles::update(&system()?, &caller().await?, id, OrgRoleBody { name, permissions }, confirmed).await?;
    form::done(&format!("/settings/org-roles/{id}"), &t!(org_roles.saved, name = role.name));
    Ok(())
}

/// Deletes an org role that nobody holds.
///
/// # Errors
/// 404; 409 while somebody holds it, and for a built-in one; 403 without `organization.manage`.
#[server(endpoint = "org-roles/delete")]
pub async fn delete_org_role(id: OrgRoleId) -> Result<(), Refused> {
    service::directory::org_roles::delete(&system()?, &caller().await?, id).await?;
    form::done("/settings/org-roles", t!(org_roles.deleted));
    Ok(())
}
