//! Server functions that create, update and delete org roles.

use governance::ids::OrgRoleId;
use governance::payloads::payload::Digest;
use governance::wire::directory::OrgRoleBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::org_roles;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates an org role. The viewer must have every permission that it grants. `once` is the form's idempotency key.
#[server(endpoint = "org-roles/create")]
pub async fn create_org_role(
    #[server(default)] name: String,
    #[server(default)] permissions: Vec<String>,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = OrgRoleBody { name, permissions };
    let key = Idempotency::for_form(&once, "org-roles", &body)?;
    let role = org_roles::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    form::redirect_with_notice("/settings/org-roles", &t!(org_roles.created, name = role.name));
    Ok(())
}

/// Updates an org role's name and replaces its permissions.
///
/// Fails with 409 for a change to the fixed parts of a built-in role. Also fails if the change would block approvals,
/// unless `confirmed` is the digest of that warning.
#[server(endpoint = "org-roles/update")]
pub async fn update_org_role(
    id: OrgRoleId,
    #[server(default)] name: String,
    #[server(default)] permissions: Vec<String>,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let role =
        org_roles::update(&system()?, &caller().await?, id, OrgRoleBody { name, permissions }, confirmed).await?;
    form::redirect_with_notice(&format!("/settings/org-roles/{id}"), &t!(org_roles.saved, name = role.name));
    Ok(())
}

/// Deletes an org role. Fails with 409 if it's built in or a member has it.
#[server(endpoint = "org-roles/delete")]
pub async fn delete_org_role(id: OrgRoleId) -> Result<(), AppError> {
    service::directory::org_roles::delete(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice("/settings/org-roles", t!(org_roles.deleted));
    Ok(())
}
