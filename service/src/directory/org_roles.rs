//! Org roles and their permissions (docs/rules.md, section 11).
//!
//! The built-in roles keep their names and stay; owner keeps its permissions too. Who loses the permission
//! to start a break-glass session loses the one that they hold.

use super::{impact, reading, views};
use crate::break_glass::ending;
use crate::store::idempotency::{Idempotency, once, recall, remember};
use crate::store::{events, facts, teams};
use crate::{Caller, Error, System, input};
use governance::event::Happening;
use governance::ids::OrgRoleId;
use governance::payload::Digest;
use governance::people::{OWNER, OrgRole, Roster};
use governance::wire::directory::{OrgRoleBody, OrgRoleView};
use governance::{FieldErrors, Permission, names};
use std::collections::BTreeSet;

/// The org roles by name.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<OrgRoleView>, Error> {
    let tx = reading(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut roles: Vec<_> = roster.roles().map(|role| views::role(role, &roster)).collect();
    roles.sort_by_cached_key(|role| names::sort_key(&role.name));
    Ok(roles)
}

/// One org role.
///
/// # Errors
/// [`Error::NotFound`].
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, caller: &Caller, id: OrgRoleId) -> Result<OrgRoleView, Error> {
    let tx = reading(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    roster.role(id).map(|role| views::role(role, &roster)).ok_or(Error::NotFound(t!(errors.org_role)))
}

/// Creates an org role.
///
/// # Errors
/// [`Error::Invalid`] with the fields of [`OrgRoleBody`]; a missing permission, also each that the
/// role would carry.
#[tracing::instrument(skip_all)]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: OrgRoleBody,
    key: Option<&Idempotency>,
) -> Result<OrgRoleView, Error> {
    once(key, || async {
        let body = body.clone();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::OrganizationManage).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        if let Some(id) = recall(&tx, caller, key).await? {
            let role = roster.role(OrgRoleId(id)).ok_or(Error::NotFound(t!(errors.org_role)))?;
            return Ok(views::role(role, &roster));
        }
        let role = checked(system.new_id(), false, body, &roster)?;
        held(&role.permissions, &roster, caller)?;
        teams::insert_role(&tx, caller.organization, &role).await?;
        let change = match keys(&role.permissions) {
            keys if keys.is_empty() => t!(directory.created_empty_role).to_owned(),
            keys => t!(directory.created_role, permissions = keys),
        };
        events::tell(
            &tx,
            system,
            caller,
            t!(subjects.org_role, name = role.name),
            Happening::OrgRoleCreated { change },
        )
        .await?;
        remember(&tx, caller, key, role.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::role(&role, &roster))
    })
    .await
}

/// Changes name and permissions.
///
/// # Errors
/// [`Error::NotFound`]; [`Error::Invalid`] with the fields of [`OrgRoleBody`]; a missing permission,
/// also each that the role would newly carry; [`Error::Conflict`] for what is fixed;
/// [`Error::Unconfirmed`].
#[tracing::instrument(skip_all)]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: OrgRoleId,
    body: OrgRoleBody,
    confirmed: Option<Digest>,
) -> Result<OrgRoleView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let before = roster.role(id).ok_or(Error::NotFound(t!(errors.org_role)))?;
    let after = checked(id, before.built_in, body, &roster)?;
    if before.built_in && after.name != before.name {
        return Err(Error::Conflict(t!(directory.rename_built_in, role = before.name)));
    }
    if before.built_in && before.name == OWNER && after.permissions != before.permissions {
        return Err(Error::Conflict(t!(directory.owner_permissions).to_owned()));
    }
    let added = &after.permissions - &before.permissions;
    held(&added, &roster, caller)?;
    let removed = &before.permissions - &after.permissions;
    let mut changes = Vec::new();
    if before.name != after.name {
        changes.push(t!(directory.renamed_role, before = before.name, after = after.name));
    }
    if !added.is_empty() {
        changes.push(t!(directory.gave_permissions, role = after.name, permissions = keys(&added)));
    }
    if !removed.is_empty() {
        changes.push(t!(directory.took_permissions, permissions = keys(&removed), role = after.name));
    }
    let changed = impact::with_role(&roster, &after);
    impact::confirmed(&tx, system, caller, (&roster, &changed), confirmed).await?;
    teams::update_role(&tx, &after).await?;
    if !changes.is_empty() {
        let happening = Happening::OrgRoleChanged { change: changes.join("; ") };
        events::tell(&tx, system, caller, t!(subjects.org_role, name = after.name), happening).await?;
    }
    ending::end_lost_sessions(&tx, system, caller.organization, caller.actor()).await?;
    tx.commit().await?;
    Ok(views::role(&after, &roster))
}

/// Deletes an org role that nobody holds, so that it makes nothing impossible that was possible.
///
/// # Errors
/// [`Error::NotFound`], a missing permission, [`Error::Conflict`] for a built-in or held one.
#[tracing::instrument(skip_all)]
pub async fn delete(system: &System, caller: &Caller, id: OrgRoleId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let role = roster.role(id).ok_or(Error::NotFound(t!(errors.org_role)))?;
    if role.built_in {
        return Err(Error::Conflict(t!(directory.delete_built_in, role = role.name)));
    }
    let count = views::role(role, &roster).holders;
    if count > 0 {
        return Err(Error::Conflict(t!(directory.role_in_use, role = role.name, count)));
    }
    teams::delete_role(&tx, id).await?;
    events::tell(&tx, system, caller, t!(subjects.org_role, name = role.name), Happening::OrgRoleDeleted).await?;
    tx.commit().await
}

fn checked(id: OrgRoleId, built_in: bool, body: OrgRoleBody, roster: &Roster) -> Result<OrgRole, Error> {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &body.name);
    // Roles that have the same name already can still be changed.
    let kept = roster.role(id).is_some_and(|before| before.name == name);
    if !kept && roster.roles().any(|other| other.id != id && names::same(&other.name, &name)) {
        errors.add("name", t!(directory.role_name_taken));
    }
    let parse = |text: &str| text.parse().ok();
    let permissions =
        input::find_all(&mut errors, "permissions", &body.permissions, parse, t!(directory.not_a_permission));
    Ok(errors.or(OrgRole { id, name, permissions, built_in })?)
}

/// Whether the caller holds what they want to give.
fn held(given: &BTreeSet<Permission>, roster: &Roster, caller: &Caller) -> Result<(), Error> {
    let lacking = given.difference(&roster.permissions(caller.member)).next().copied();
    lacking.map_or(Ok(()), |lacking| Err(Error::Forbidden(lacking)))
}

fn keys(permissions: &BTreeSet<Permission>) -> String {
    permissions.iter().map(|permission| permission.key()).collect::<Vec<_>>().join(", ")
}
