//! Lets admins resolve duplicates: members who are the same person as another member.

use super::{impact, members::apply_roster_change, views};
use crate::accounts::providers::ProviderManagedFields;
use crate::accounts::providers::duplicates::identify_member;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::scim::users;
use crate::store::organization::{facts, members};
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::EventDetail;
use governance::ids::MemberId;
use governance::organization::people::{Member, Roster};
use governance::payloads::payload::Digest;
use governance::support::names::sort_key;
use governance::wire::directory::MemberView;

/// Returns the duplicates who are still active, sorted by name.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<MemberView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut active: Vec<&Member> = roster.duplicates().filter_map(|(id, _)| roster.active(id)).collect();
    active.sort_by_cached_key(|member| sort_key(&member.name));
    let mut found = Vec::new();
    for member in active {
        found.push(load_view(&tx, caller, member, &roster).await?);
    }
    Ok(found)
}

/// Makes a duplicate the person's primary member. The member is reactivated if necessary, and takes over the SCIM user.
/// The person's other members are deactivated.
///
/// Fails with [`Error::Conflict`] if the member isn't a duplicate, the provider has deactivated the person, or no
/// active owner would remain. Like any deactivation or reactivation, it can fail with [`Error::OwnersOnly`] or
/// [`Error::Unconfirmed`].
#[operation]
pub async fn make_primary(
    system: &System,
    caller: &Caller,
    id: MemberId,
    confirmed: Option<Digest>,
) -> Result<MemberView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let primary = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    let replaced = roster.duplicate_of(id).and_then(|id| roster.member(id));
    let replaced = replaced.ok_or_else(|| Error::Conflict(t!(directory.no_duplicate, name = primary.name)))?;
    let others: Vec<MemberId> = roster.same_person(id).filter(|other| *other != id).collect();
    let managed = ProviderManagedFields::for_organization(&tx, system, caller.organization).await?;
    if let Some(provider) = roster.same_person(id).find_map(|member| managed.deactivated(member)) {
        return Err(Error::Conflict(t!(directory.person_deactivated, provider, name = primary.name)));
    }

    let unchanged = roster.duplicates().filter(|(_, primary_id)| *primary_id != replaced.id);
    let changed = impact::with_members(&roster, |member| {
        member.active = member.id == id || member.active && !others.contains(&member.id);
    });
    let changed = changed.with_duplicates(unchanged.chain(others.iter().map(|other| (*other, id))));
    members::set_duplicate_of(&tx, id, None).await?;
    for other in others {
        members::set_duplicate_of(&tx, other, Some(id)).await?;
        users::reassign(&tx, other, id).await?;
    }
    let change = t!(directory.kept_member, kept = primary.email, replaced = replaced.email);
    events::record(
        &tx,
        system,
        caller,
        t!(subjects.member, name = primary.name),
        EventDetail::MemberChanged { change },
    )
    .await?;
    apply_roster_change(&tx, system, caller, (&roster, &changed), confirmed).await?;
    let view = load_view(&tx, caller, &Member { active: true, ..primary.clone() }, &changed).await?;
    tx.commit().await?;
    Ok(view)
}

/// Marks a supposed duplicate as a separate person, without reactivating the member.
///
/// Fails with [`Error::Conflict`] if the member isn't a duplicate, or if a provider knows both members by the same
/// email address.
#[operation]
pub async fn separate(system: &System, caller: &Caller, id: MemberId) -> Result<MemberView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    let primary = roster.duplicate_of(id).and_then(|id| roster.member(id));
    let primary = primary.ok_or_else(|| Error::Conflict(t!(directory.no_duplicate, name = member.name)))?;
    let identity = identify_member(&tx, caller.organization, id).await?;
    for other in roster.same_person(id).filter(|other| *other != id) {
        let other_identity = identify_member(&tx, caller.organization, other).await?;
        let shared =
            identity.all_addresses().find(|address| other_identity.all_addresses().any(|other| other == *address));
        if let Some(email) = shared.filter(|_| identity.is_same_person(&other_identity)) {
            return Err(Error::Conflict(t!(directory.share_address, email)));
        }
    }
    members::set_duplicate_of(&tx, id, None).await?;
    let change = t!(directory.separated_members, one = member.email, other = primary.email);
    events::record(&tx, system, caller, t!(subjects.member, name = member.name), EventDetail::MemberChanged { change })
        .await?;
    let view = load_view(&tx, caller, member, &roster).await?;
    tx.commit().await?;
    Ok(MemberView { duplicate_of: None, ..view })
}

async fn load_view(tx: &Tx, caller: &Caller, member: &Member, roster: &Roster) -> Result<MemberView, Error> {
    let joined = members::join_times(tx, caller.organization).await?;
    Ok(views::member_view(member, roster, joined.get(&member.id).copied().unwrap_or_default()))
}
