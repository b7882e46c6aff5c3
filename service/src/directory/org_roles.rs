//! Operations on org roles and their permissions (docs/reference/rules.md, section 11).
//!
//! Built-in roles can't be renamed or deleted, and the owner role's permissions can't change. A member who loses the
//! permission to start break-glass sessions also loses their current session.

use super::{begin_read, impact, views};
use crate::directory::lost_rights;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::identity::invitations;
use crate::store::organization::{facts, teams};
use crate::{Caller, Error, System, input};
use governance::event::EventDetail;
use governance::ids::OrgRoleId;
use governance::organization::people::{OWNER, OrgRole, Roster};
use governance::payloads::payload::Digest;
use governance::support::names;
use governance::wire::directory::{OrgRoleBody, OrgRoleView};
use governance::{FieldErrors, Permission};
use std::collections::BTreeSet;

const MAX_NAMED_HOLDERS: usize = 20;

/// Returns all org roles, sorted by name.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<OrgRoleView>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut roles: Vec<_> = roster.roles().map(|role| views::role_view(role, &roster)).collect();
    roles.sort_by_cached_key(|role| names::sort_key(&role.name));
    Ok(roles)
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: OrgRoleId) -> Result<OrgRoleView, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    roster.role(id).map(|role| views::role_view(role, &roster)).ok_or(Error::NotFound(t!(errors.org_role)))
}

/// Creates an org role. The caller must have every permission that the role carries.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: OrgRoleBody,
    key: Option<&Idempotency>,
) -> Result<OrgRoleView, Error> {
    retry_on_conflict(key, || async {
        let body = body.clone();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::OrganizationManage).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let role = roster.role(OrgRoleId(id)).ok_or(Error::NotFound(t!(errors.org_role)))?;
            return Ok(views::role_view(role, &roster));
        }
        let role = validate(system.new_id(), false, body, &roster)?;
        check_caller_has_permissions(&role.permissions, &roster, caller)?;
        teams::insert_role(&tx, caller.organization, &role).await?;
        let change = match format_permissions(&role.permissions) {
            keys if keys.is_empty() => t!(directory.created_empty_role).to_owned(),
            keys => t!(directory.created_role, permissions = keys),
        };
        events::record(
            &tx,
            system,
            caller,
            t!(subjects.org_role, name = role.name),
            EventDetail::OrgRoleCreated { change },
        )
        .await?;
        record_created(&tx, caller, key, role.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::role_view(&role, &roster))
    })
    .await
}

/// Updates a role's name and permissions. The caller must have every permission that is added.
///
/// Fails with [`Error::Conflict`] when renaming a built-in role or changing the owner role's permissions. Can fail with
/// [`Error::Unconfirmed`].
#[operation]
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
    let after = validate(id, before.built_in, body, &roster)?;
    if before.built_in && after.name != before.name {
        return Err(Error::Conflict(t!(directory.rename_built_in, role = before.name)));
    }
    if before.built_in && before.name == OWNER && after.permissions != before.permissions {
        return Err(Error::Conflict(t!(directory.owner_permissions).to_owned()));
    }
    let added = &after.permissions - &before.permissions;
    check_caller_has_permissions(&added, &roster, caller)?;
    let removed = &before.permissions - &after.permissions;
    let mut changes = Vec::new();
    if before.name != after.name {
        changes.push(t!(directory.renamed_role, before = before.name, after = after.name));
    }
    if !added.is_empty() {
        changes.push(t!(directory.gave_permissions, role = after.name, permissions = format_permissions(&added)));
    }
    if !removed.is_empty() {
        changes.push(t!(directory.took_permissions, permissions = format_permissions(&removed), role = after.name));
    }
    let changed = impact::with_role(&roster, &after);
    impact::require_confirmation(&tx, system, caller, (&roster, &changed), confirmed).await?;
    if !changes.is_empty() {
        teams::update_role(&tx, &after).await?;
        if added.contains(&Permission::RequestsReview) {
            tx.evidence().allow_review(id);
        }
        let detail = EventDetail::OrgRoleChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, t!(subjects.org_role, name = after.name), detail).await?;
    }
    lost_rights::end_sessions_and_access(&tx, system, caller.organization, caller.actor()).await?;
    tx.commit().await?;
    Ok(views::role_view(&after, &roster))
}

/// Deletes an org role. Fails with [`Error::Conflict`] if the role is built in, or if a member or an invitation has
/// it. So a deletion never makes a policy impossible to satisfy.
#[operation]
pub async fn delete(system: &System, caller: &Caller, id: OrgRoleId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let role = roster.role(id).ok_or(Error::NotFound(t!(errors.org_role)))?;
    if role.built_in {
        return Err(Error::Conflict(t!(directory.delete_built_in, role = role.name)));
    }
    if let Some(uses) = describe_uses(&tx, system, caller, role, &roster).await? {
        return Err(Error::Conflict(uses));
    }
    teams::delete_role(&tx, id).await?;
    events::record(&tx, system, caller, t!(subjects.org_role, name = role.name), EventDetail::OrgRoleDeleted).await?;
    tx.commit().await
}

/// Returns what the caller must do before they can delete the role, if anything.
#[operation]
pub async fn find_uses(system: &System, caller: &Caller, id: OrgRoleId) -> Result<Option<String>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let role = roster.role(id).ok_or(Error::NotFound(t!(errors.org_role)))?;
    describe_uses(&tx, system, caller, role, &roster).await
}

async fn describe_uses(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    role: &OrgRole,
    roster: &Roster,
) -> Result<Option<String>, Error> {
    let count = roster.count_holders(role.id);
    if count > 0 {
        let holders = roster.members().filter(|member| member.roles.contains(&role.id));
        let mut names = Vec::from_iter(holders.take(MAX_NAMED_HOLDERS).map(|member| member.name.as_str()));
        names.extend((count > MAX_NAMED_HOLDERS).then_some("…"));
        return Ok(Some(t!(directory.role_in_use, role = role.name, count, names = names.join(", "))));
    }

    let pending = invitations::list_pending(tx, caller.organization, system.now()).await?;
    let count = pending.iter().filter(|invitation| invitation.roles.contains(&role.id)).count();
    Ok((count > 0).then(|| t!(directory.role_in_invitations, role = role.name, count)))
}

fn validate(id: OrgRoleId, built_in: bool, body: OrgRoleBody, roster: &Roster) -> Result<OrgRole, Error> {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &body.name);
    // Roles that already share a name can still be edited.
    let name_unchanged = roster.role(id).is_some_and(|before| before.name == name);
    if !name_unchanged && roster.roles().any(|other| other.id != id && names::same(&other.name, &name)) {
        errors.add("name", t!(directory.role_name_taken));
    }
    let parse = |text: &str| text.parse().ok();
    let permissions =
        input::find_all(&mut errors, "permissions", &body.permissions, parse, t!(directory.not_a_permission));
    Ok(errors.or(OrgRole { id, name, permissions, built_in })?)
}

/// Checks that the caller has every permission that they want to grant.
fn check_caller_has_permissions(granted: &BTreeSet<Permission>, roster: &Roster, caller: &Caller) -> Result<(), Error> {
    let missing = granted.difference(&roster.permissions(caller.member)).next().copied();
    missing.map_or(Ok(()), |missing| Err(Error::Forbidden(missing)))
}

fn format_permissions(permissions: &BTreeSet<Permission>) -> String {
    permissions.iter().map(|permission| permission.key()).collect::<Vec<_>>().join(", ")
}
