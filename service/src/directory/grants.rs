//! Rules for granting and revoking org roles.

use crate::{Caller, Error, input};
use governance::FieldErrors;
use governance::ids::{MemberId, OrgRoleId, TeamId};
use governance::organization::people::{OWNER, Roster};
use std::collections::BTreeSet;

/// Resolves org roles from their IDs or names.
pub fn resolve_roles(errors: &mut FieldErrors, field: &str, texts: &[String], roster: &Roster) -> BTreeSet<OrgRoleId> {
    input::resolve_names(errors, field, texts, |text| {
        roster.find_role(text).map(|role| role.id).ok_or_else(|| roster.role_lookup_error(text))
    })
}

/// Resolves teams from their IDs or names.
pub fn resolve_teams(errors: &mut FieldErrors, field: &str, texts: &[String], roster: &Roster) -> BTreeSet<TeamId> {
    input::resolve_names(errors, field, texts, |text| {
        roster.find_team(text).map(|team| team.id).ok_or_else(|| roster.team_lookup_error(text))
    })
}

/// Returns the built-in owner role, which must always have an active holder.
pub fn owner_role(roster: &Roster) -> Option<OrgRoleId> {
    roster.roles().find(|role| role.built_in && role.name == OWNER).map(|role| role.id)
}

/// Returns whether a member is an active owner.
pub fn is_owner(roster: &Roster, member: MemberId) -> bool {
    let held = roster.active(member).zip(owner_role(roster));
    held.is_some_and(|(member, owner)| member.roles.contains(&owner))
}

pub fn is_last_owner(roster: &Roster, member: MemberId) -> bool {
    is_owner(roster, member) && !roster.members().any(|other| other.id != member && is_owner(roster, other.id))
}

/// Checks that `granter` has every permission that the roles carry. Only owners can grant the owner role.
///
/// Fails with [`Error::OwnersOnly`], or with [`Error::Forbidden`] naming the first missing permission.
pub fn check_can_grant<'a>(
    roster: &Roster,
    granter: MemberId,
    roles: impl IntoIterator<Item = &'a OrgRoleId> + Clone,
) -> Result<(), Error> {
    let owner = owner_role(roster);
    if roles.clone().into_iter().any(|role| Some(*role) == owner) && !is_owner(roster, granter) {
        return Err(Error::OwnersOnly);
    }
    let held = roster.permissions(granter);
    let carried = roles.into_iter().filter_map(|role| roster.role(*role)).flat_map(|role| &role.permissions);
    carried
        .copied()
        .find(|permission| !held.contains(permission))
        .map_or(Ok(()), |missing| Err(Error::Forbidden(missing)))
}

/// Checks that the caller can grant and revoke these roles. In addition to [`check_can_grant`], only an owner who uses
/// no token can add or remove an owner.
pub fn check_role_change(
    roster: &Roster,
    caller: &Caller,
    granted: &BTreeSet<OrgRoleId>,
    revoked: &BTreeSet<OrgRoleId>,
) -> Result<(), Error> {
    if owner_role(roster).is_some_and(|owner| granted.contains(&owner) || revoked.contains(&owner)) {
        caller.require_in_person(t!(errors.change_owners))?;
        if !is_owner(roster, caller.member) {
            return Err(Error::OwnersOnly);
        }
    }
    check_can_grant(roster, caller.member, granted)
}
