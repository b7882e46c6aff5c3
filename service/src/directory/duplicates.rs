//! Lets admins resolve duplicates: members who are the same person as another member.

use super::{impact, members::apply, views};
use crate::accounts::providers::Managed;
use crate::accounts::providers::duplicates::identify_member;
use crate::store::scim::users;
use crate::store::{Tx, events, facts, members};
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::Happening;
use governance::ids::MemberId;
use governance::names::sort_key;
use governance::payload::Digest;
use governance::people::{Member, Roster};
use governance::wire::directory::MemberView;

/// Returns the duplicates who are still active, sorted by name.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<MemberView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut active: Vec<&Member> = roster.duplicates().filter_map(|(id, _)| roster.active(id)).collect();
    active.sort_by_cached_key(|member| sort_key(&member.name));
    let mut found = Vec::new();
    for member in active {
        found.push(view(&tx, caller, member, &roster).await?);
    }
    Ok(found)
}

/// Makes a duplicate the person's primary member. The member is reactivated if necessary, and takes over the SCIM user.
/// The person's other members are deactivated.
///
/// Fails with [`Error::Conflict`] if the member isn't a duplicate, the provider has deactivated the person, or no
/// active owner would remain. Like any deactivation or reactivation, it can fail with [`Error::OwnersOnly`] or
/// [`Error::Unconfirmed`].
#[tracing::instrument(skip_all)]
pub async fn keep(
    system: &System,
    caller: &Caller,
    id: MemberId,
    confirmed: Option<Digest>,
) -> Result<MemberView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let kept = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    let replaced = roster.duplicate_of(id).and_then(|id| roster.member(id));
    let replaced = replaced.ok_or_else(|| Error::Conflict(t!(directory.no_duplicate, name = kept.name)))?;
    let others: Vec<MemberId> = roster.same_person(id).filter(|other| *other != id).collect();
    let managed = Managed::of(&tx, system, caller.organization).await?;
    if let Some(provider) = roster.same_person(id).find_map(|member| managed.deactivated(member)) {
        return Err(Error::Conflict(t!(directory.person_deactivated, provider, name = kept.name)));
    }

    let unchanged = roster.duplicates().filter(|(_, counted)| *counted != replaced.id);
    let changed = impact::with_members(&roster, |member| {
        member.active = member.id == id || member.active && !others.contains(&member.id);
    });
    let changed = changed.with_duplicates(unchanged.chain(others.iter().map(|other| (*other, id))));
    let change = t!(directory.kept_member, kept = kept.email, replaced = replaced.email);
    events::tell(&tx, system, caller, t!(subjects.member, name = kept.name), Happening::MemberChanged { change })
        .await?;
    apply(&tx, system, caller, (&roster, &changed), confirmed).await?;
    members::set_duplicate_of(&tx, id, None).await?;
    for other in others {
        members::set_duplicate_of(&tx, other, Some(id)).await?;
        users::pass_on(&tx, other, id).await?;
    }
    let view = view(&tx, caller, &Member { active: true, ..kept.clone() }, &changed).await?;
    tx.commit().await?;
    Ok(view)
}

/// Marks a supposed duplicate as a separate person, without reactivating the member.
///
/// Fails with [`Error::Conflict`] if the member isn't a duplicate, or if a provider knows both members by the same
/// email address.
#[tracing::instrument(skip_all)]
pub async fn separate(system: &System, caller: &Caller, id: MemberId) -> Result<MemberView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    let counted = roster.duplicate_of(id).and_then(|id| roster.member(id));
    let counted = counted.ok_or_else(|| Error::Conflict(t!(directory.no_duplicate, name = member.name)))?;
    let own = identify_member(&tx, caller.organization, id).await?;
    for other in roster.same_person(id).filter(|other| *other != id) {
        let theirs = identify_member(&tx, caller.organization, other).await?;
        let shared = own.all_addresses().find(|address| theirs.all_addresses().any(|other| other == *address));
        if let Some(email) = shared.filter(|_| own.is_same_person(&theirs)) {
            return Err(Error::Conflict(t!(directory.share_address, email)));
        }
    }
    members::set_duplicate_of(&tx, id, None).await?;
    let change = t!(directory.separated_members, one = member.email, other = counted.email);
    events::tell(&tx, system, caller, t!(subjects.member, name = member.name), Happening::MemberChanged { change })
        .await?;
    let view = view(&tx, caller, member, &roster).await?;
    tx.commit().await?;
    Ok(MemberView { duplicate_of: None, ..view })
}

async fn view(tx: &Tx, caller: &Caller, member: &Member, roster: &Roster) -> Result<MemberView, Error> {
    let joined = members::joined(tx, caller.organization).await?;
    Ok(views::member(member, roster, joined.get(&member.id).copied().unwrap_or_default()))
}
