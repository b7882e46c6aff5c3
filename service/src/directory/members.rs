//! Operations on members: their name, teams, org roles and active state.
//!
//! People join by invitation ([`crate::accounts::invitations`]) and are never deleted, because the history refers to
//! them. Their personal data can be erased ([`super::erasure`]). A deactivated member can't log in to the organization
//! or use their tokens. Their approvals stop counting, and their delegations and break-glass session end. Losing the
//! permission to start a break-glass session also ends the session.

use super::{begin_read, grants, impact, views};
use crate::accounts::providers::ProviderManagedFields;
use crate::directory::lost_rights;
use crate::page::PageRequest;
use crate::store::Tx;
use crate::store::audit::{erasures, events};
use crate::store::identity::scim;
use crate::store::organization::{facts, members};
use crate::{Caller, Error, System, delegations, input};
use governance::authoring::impact::{ExpiringRequest, Impact, ReopenedRequest};
use governance::event::EventDetail;
use governance::ids::{MemberId, OrgRoleId, TeamId};
use governance::organization::people::{Member, Roster};
use governance::payloads::payload::Digest;
use governance::support::names;
use governance::wire::Page;
use governance::wire::directory::{MemberBody, MemberView};
use governance::{FieldErrors, Permission};
use std::collections::BTreeSet;

/// A filter for the member list. Fields that are `None` match every member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberFilter {
    /// A substring of the name or the email address.
    pub text: Option<String>,
    pub team: Option<TeamId>,
    pub active: Option<bool>,
}

/// Returns the active and deactivated members who match the filter, sorted by name.
#[operation]
pub async fn list(
    system: &System,
    caller: &Caller,
    filter: &MemberFilter,
    seek: &PageRequest,
) -> Result<Page<MemberView>, Error> {
    let after = seek.parse_cursor::<MemberId>()?;
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let joined = members::join_times(&tx, caller.organization).await?;
    let all = members::sorted_by_name(&tx, caller.organization).await?;
    let start = after.and_then(|after| all.iter().position(|id| *id == after)).map_or(0, |place| place + 1);
    let q = filter.text.as_deref().map(names::search_key).unwrap_or_default();
    let mut found: Vec<&Member> = all[start..]
        .iter()
        .filter_map(|id| roster.member(*id))
        .filter(|member| q.is_empty() || names::search_key(&member.name).contains(&q) || member.email.contains(&q))
        .filter(|member| filter.team.is_none_or(|team| member.teams.contains(&team)))
        .filter(|member| filter.active.is_none_or(|active| member.active == active))
        .take(usize::try_from(seek.limit() + 1).unwrap_or(usize::MAX))
        .collect();
    let next = seek.truncate_to_page(&mut found, |member| member.id.to_string());
    let view =
        |member: &Member| views::member_view(member, &roster, joined.get(&member.id).copied().unwrap_or_default());
    Ok(Page { items: found.into_iter().map(view).collect(), next })
}

/// Returns the name and email address of each active member, sorted by name. Faster than [`list`], for suggestions.
#[operation]
pub async fn addresses(system: &System, caller: &Caller) -> Result<Vec<(String, String)>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let all = members::sorted_by_name(&tx, caller.organization).await?;
    Ok(all
        .iter()
        .filter_map(|id| roster.active(*id))
        .map(|member| (member.name.clone(), member.email.clone()))
        .collect())
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: MemberId) -> Result<MemberView, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    let joined = members::join_times(&tx, caller.organization).await?;
    Ok(views::member_view(member, &roster, joined.get(&id).copied().unwrap_or_default()))
}

/// Updates the fields that the body contains. Fields that a provider manages can't be changed.
///
/// The caller needs every permission that a new role or a reactivation would grant. Fails with [`Error::Conflict`] if
/// no active owner would remain, and can fail with [`Error::OwnersOnly`] or [`Error::Unconfirmed`].
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: MemberId,
    body: MemberBody,
    confirmed: Option<Digest>,
) -> Result<MemberView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let before = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    if erasures::is_erased(&tx, id).await? {
        return Err(Error::Conflict(t!(directory.member_unchangeable, name = before.name)));
    }
    let after = apply_body(before, body, &roster)?;
    if let Some(primary) = roster.duplicate_of(id).and_then(|id| roster.member(id))
        && after.active
        && !before.active
    {
        return Err(Error::field("active", t!(directory.duplicate_not_reactivated, email = primary.email)));
    }
    ProviderManagedFields::for_organization(&tx, system, caller.organization)
        .await?
        .check_member_change(before, &after, &roster)?;
    let changed = roster_with_member(&after, &roster);
    apply_roster_change(&tx, system, caller, (&roster, &changed), confirmed).await?;
    let joined = members::join_times(&tx, caller.organization).await?;
    let view = views::member_view(&after, &roster, joined.get(&id).copied().unwrap_or_default());
    tx.commit().await?;
    Ok(view)
}

/// Checks, stores and records the change of each member who differs between the two rosters.
pub(super) async fn apply_roster_change(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    (roster, changed): (&Roster, &Roster),
    confirmed: Option<Digest>,
) -> Result<(), Error> {
    let changes: Vec<_> = roster.members().zip(changed.members()).filter(|(before, after)| before != after).collect();
    for (before, after) in &changes {
        check_can_change_roles(before, after, roster, caller)?;
    }
    let is_owner = |roster: &Roster, member: &Member| member.active && grants::is_owner(roster, member.id);
    if let Some((owner, _)) = changes.iter().find(|(before, _)| is_owner(roster, before))
        && !changed.members().any(|member| is_owner(changed, member))
    {
        return Err(Error::Conflict(t!(directory.last_owner, name = owner.name)));
    }
    impact::require_confirmation(tx, system, caller, (roster, changed), confirmed).await?;
    for (before, after) in changes {
        members::update(tx, after.id, &after.name, after.active).await?;
        members::sync_teams_and_roles(tx, before, after).await?;
        if after.active && !before.active {
            tx.evidence().reactivate(after.id);
        }
        for detail in change_events(before, after, roster) {
            events::record(tx, system, caller, t!(subjects.member, name = after.name), detail).await?;
        }
        if before.active != after.active {
            lost_rights::end_logins(tx, after.id).await?;
        }
        if before.active && !after.active {
            delegations::end_all_for_member(tx, system, caller.organization, caller.actor(), after.id, roster).await?;
        } else if after.active && !before.active {
            scim::removals::clear_deactivation(tx, after.id).await?;
        }
    }
    lost_rights::end_sessions_and_access(tx, system, caller.organization, caller.actor()).await
}

/// Previews the policies and requests that deactivating a member would make impossible to satisfy.
#[operation]
pub async fn impact_of_deactivation(system: &System, caller: &Caller, id: MemberId) -> Result<Impact, Error> {
    let tx = system.store.read().await?;
    let (before, after) = simulate_deactivation(&tx, caller, id).await?;
    impact::compute(&tx, system, caller, &before, &after).await
}

/// Returns the approved requests that deactivating a member would send back to pending.
#[operation]
pub async fn reopened_by_deactivation(
    system: &System,
    caller: &Caller,
    id: MemberId,
) -> Result<Vec<ReopenedRequest>, Error> {
    let tx = system.store.read().await?;
    let (before, after) = simulate_deactivation(&tx, caller, id).await?;
    impact::load_reopened_requests(&tx, system, caller, &before, &after).await
}

/// Returns the approved requests that would expire because deactivating a member ends their break-glass session.
#[operation]
pub async fn expired_by_deactivation(
    system: &System,
    caller: &Caller,
    id: MemberId,
) -> Result<Vec<ExpiringRequest>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    impact::load_expiring_requests(&tx, system, caller, member.id).await
}

/// Checks that the caller can manage members, and returns the rosters before and after the deactivation.
async fn simulate_deactivation(tx: &Tx, caller: &Caller, id: MemberId) -> Result<(Roster, Roster), Error> {
    tx.authorize(caller, Permission::MembersManage).await?;
    let before = facts::roster(tx, caller.organization).await?;
    let member = before.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    let after = roster_with_member(&Member { active: false, ..member.clone() }, &before);
    Ok((before, after))
}

/// Returns a copy of the roster with the updated member. Deactivating a member also deactivates their duplicates.
fn roster_with_member(after: &Member, roster: &Roster) -> Roster {
    let is_deactivated = !after.active && roster.active(after.id).is_some();
    impact::with_members(roster, |member| {
        if member.id == after.id {
            member.clone_from(after);
        } else if is_deactivated && roster.duplicate_of(member.id) == Some(after.id) {
            member.active = false;
        }
    })
}

/// Validates the body and returns the updated member.
fn apply_body(before: &Member, body: MemberBody, roster: &Roster) -> Result<Member, Error> {
    let mut errors = FieldErrors::default();
    let name = body.name.map(|name| input::name(&mut errors, "name", &name));
    let teams = body.teams.map(|teams| grants::resolve_teams(&mut errors, "teams", &teams, roster));
    let roles = body.org_roles.map(|roles| grants::resolve_roles(&mut errors, "orgRoles", &roles, roster));
    Ok(errors.or(Member {
        id: before.id,
        name: name.unwrap_or_else(|| before.name.clone()),
        email: before.email.clone(),
        active: body.active.unwrap_or(before.active),
        teams: teams.unwrap_or_else(|| before.teams.clone()),
        roles: roles.unwrap_or_else(|| before.roles.clone()),
    })?)
}

/// Checks that the caller can grant and revoke the affected roles. A deactivated member's roles have no effect, so
/// reactivating counts as granting them and deactivating as revoking them.
fn check_can_change_roles(before: &Member, after: &Member, roster: &Roster, caller: &Caller) -> Result<(), Error> {
    let effective_roles = |member: &Member| if member.active { member.roles.clone() } else { BTreeSet::new() };
    let added: BTreeSet<OrgRoleId> = after.roles.difference(&before.roles).copied().collect();
    let removed: BTreeSet<OrgRoleId> = before.roles.difference(&after.roles).copied().collect();
    let granted = &(&effective_roles(after) - &effective_roles(before)) | &added;
    let revoked = &(&effective_roles(before) - &effective_roles(after)) | &removed;
    grants::check_role_change(roster, caller, &granted, &revoked)
}

/// Returns the events to record for a member's change.
fn change_events(before: &Member, after: &Member, roster: &Roster) -> Vec<EventDetail> {
    let mut changes = Vec::new();
    if before.name != after.name {
        changes.push(t!(subjects.renamed, before = before.name, after = after.name));
    }
    changes.extend(describe_membership_changes(before, after, roster));
    let mut details = Vec::new();
    if !changes.is_empty() {
        details.push(EventDetail::MemberChanged { change: changes.join("; ") });
    }
    match (before.active, after.active) {
        (true, false) => details.push(EventDetail::MemberDeactivated),
        (false, true) => details.push(EventDetail::MemberReactivated),
        _ => {}
    }
    details
}

/// Describes the teams and org roles that a member gained and lost, for an event.
pub(crate) fn describe_membership_changes(before: &Member, after: &Member, roster: &Roster) -> Vec<String> {
    let name = &after.name;
    let team = |id: &TeamId| roster.team_name(*id).to_owned();
    let role = |id: &OrgRoleId| roster.role_name(*id).to_owned();
    let mut descriptions = Vec::new();
    descriptions
        .extend(after.teams.difference(&before.teams).map(|id| t!(directory.joined_team, name, team = team(id))));
    descriptions.extend(before.teams.difference(&after.teams).map(|id| t!(directory.left_team, name, team = team(id))));
    descriptions.extend(after.roles.difference(&before.roles).map(|id| t!(directory.gave_role, name, role = role(id))));
    descriptions.extend(before.roles.difference(&after.roles).map(|id| t!(directory.took_role, role = role(id), name)));
    descriptions
}
