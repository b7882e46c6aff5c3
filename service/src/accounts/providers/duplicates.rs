//! Keeps each person to one active member of an organization.
//!
//! A new member is refused if providers identify them as an existing member ([`find`]). A provider can also reveal
//! later that two members are the same person. Then one member is kept, and the other is deactivated as a duplicate
//! ([`merge`]).

use super::groups::MemberSync;
use super::scim;
use crate::Error;
use crate::accounts::is_verified;
use crate::directory::grants;
use crate::store::Tx;
use crate::store::identity::logins::Login;
use crate::store::identity::scim::connections;
use crate::store::identity::scim::users::{self, StoredScimUser};
use crate::store::identity::{logins, providers};
use crate::store::organization::{facts, members};
use governance::ids::{MemberId, OrganizationId};
use governance::organization::people::{Identifiers, Member, Roster};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Collects the email addresses, provider subjects and SCIM users of a login, which doesn't have to be a member yet.
pub(in crate::accounts) async fn identify_login(
    tx: &Tx,
    organization: OrganizationId,
    login: &Login,
) -> Result<Identifiers, Error> {
    let mut identifiers = identify_address(&login.email);
    for link in providers::for_login(tx, login.id).await? {
        identifiers.addresses.extend(Some(link.email).filter(|email| !email.is_empty()));
        identifiers.subjects.insert(link.issuer, link.subject);
    }
    let Some(member) = providers::find_member(tx, organization, login.id).await? else { return Ok(identifiers) };
    for connection in connections::for_organization(tx, organization).await? {
        if let Some(user) = users::for_member(tx, connection.id, member).await? {
            identifiers.scim_addresses.extend(user.resource.attributes.addresses());
            identifiers.scim_users.insert(connection.id, user.resource.id);
        }
    }
    Ok(identifiers)
}

pub(in crate::accounts) fn identify_address(email: &str) -> Identifiers {
    Identifiers { addresses: BTreeSet::from([email.to_owned()]), ..Identifiers::default() }
}

pub(crate) async fn identify_member(
    tx: &Tx,
    organization: OrganizationId,
    member: MemberId,
) -> Result<Identifiers, Error> {
    identify_login(tx, organization, &logins::for_member(tx, member).await?).await
}

/// Returns the members that match the person's identifiers, active members first.
pub(in crate::accounts) async fn find<'a>(
    tx: &Tx,
    organization: OrganizationId,
    roster: &'a Roster,
    mut person: Identifiers,
) -> Result<Vec<&'a Member>, Error> {
    let mut candidates = BTreeSet::new();
    let addresses: Vec<String> = person.all_addresses().cloned().collect();
    for connection in connections::for_organization(tx, organization).await? {
        if person.scim_users.contains_key(&connection.id) {
            continue;
        }
        for address in &addresses {
            for StoredScimUser { resource, member, .. } in users::by_any_email(tx, connection.id, address).await? {
                candidates.extend(member);
                // A SCIM user with this address and no member yet is the same person.
                if member.is_none() {
                    person.scim_addresses.extend(resource.attributes.addresses());
                    person.scim_users.entry(connection.id).or_insert(resource.id);
                }
            }
        }
    }
    let addresses: BTreeSet<&String> = person.all_addresses().collect();
    candidates.extend(roster.members().filter(|member| addresses.contains(&member.email)).map(|member| member.id));
    candidates.extend(providers::members_by_email(tx, organization, addresses).await?);
    let mut found = Vec::new();
    for member in candidates.into_iter().filter_map(|id| roster.member(id)) {
        if person.is_same_person(&identify_member(tx, organization, member.id).await?) {
            found.push(member);
        }
    }
    found.sort_by_key(|member| !member.active);
    Ok(found)
}

/// Returns the other members that match the person's identifiers and aren't yet marked as the same person as `member`.
pub(in crate::accounts) async fn find_unmarked<'a>(
    tx: &Tx,
    organization: OrganizationId,
    roster: &'a Roster,
    member: MemberId,
    person: Identifiers,
) -> Result<Vec<&'a Member>, Error> {
    let mut found = find(tx, organization, roster, person).await?;
    found.retain(|other| roster.counted_as(other.id) != roster.counted_as(member));
    Ok(found)
}

/// Returns whether anyone has ever accessed the member's account. SCIM creates members before their first login.
pub(super) async fn is_in_use(tx: &Tx, member: MemberId) -> Result<bool, Error> {
    let login = logins::for_member(tx, member).await?;
    Ok(login.has_password()
        || is_verified(tx, login.id).await?
        || !providers::for_login(tx, login.id).await?.is_empty())
}

/// Updates a member's duplicate marks after new data from a provider, and returns the updated roster. `known_duplicate`
/// is treated as the same person regardless of email addresses.
pub(super) async fn merge(
    sync: MemberSync<'_>,
    member: MemberId,
    known_duplicate: Option<MemberId>,
) -> Result<Roster, Error> {
    let MemberSync { tx, organization, .. } = sync;
    let person = identify_member(tx, organization, member).await?;
    let roster = &unmark_other_people(sync, member, &person).await?;
    let others = find_unmarked(tx, organization, roster, member, person).await?;
    let same = others.iter().map(|other| other.id).chain(known_duplicate).chain([member]);
    let counted: BTreeSet<MemberId> = same.map(|id| roster.counted_as(id)).collect();
    let primary = choose_primary(sync, roster, &counted).await?;
    for duplicate in counted.iter().flat_map(|id| roster.same_person(*id)).filter(|id| *id != primary) {
        users::reassign(tx, duplicate, primary).await?;
        if roster.counted_as(duplicate) != primary {
            mark_duplicate(sync, duplicate, primary).await?;
            scim::deactivate_duplicate(sync, duplicate).await?;
        }
    }
    if counted.len() == 1 { Ok(roster.clone()) } else { facts::roster(tx, organization).await }
}

/// Marks the newer of two members as a duplicate of the older. Both stay active, so that an admin can choose.
pub(super) async fn mark_pair(sync: MemberSync<'_>, pair: [MemberId; 2]) -> Result<(), Error> {
    let [one, other] = pair.map(|id| sync.roster.counted_as(id));
    if one == other || pair.iter().any(|id| sync.roster.active(*id).is_none()) {
        return Ok(());
    }
    for duplicate in sync.roster.same_person(one.max(other)) {
        mark_duplicate(sync, duplicate, one.min(other)).await?;
    }
    Ok(())
}

/// Removes the duplicate marks between a member and any members that a provider now identifies as different people.
async fn unmark_other_people(sync: MemberSync<'_>, member: MemberId, person: &Identifiers) -> Result<Roster, Error> {
    let MemberSync { tx, organization, roster, .. } = sync;
    for (duplicate, counted) in
        roster.duplicates().filter(|(duplicate, counted)| [*duplicate, *counted].contains(&member))
    {
        let other = if duplicate == member { counted } else { duplicate };
        if person.is_other_person(&identify_member(tx, organization, other).await?) {
            members::set_duplicate_of(tx, duplicate, None).await?;
            let change = t!(
                single_sign_on.other_people,
                one = member_email(roster, duplicate),
                other = member_email(roster, counted)
            );
            sync.log_change(roster.member_name(duplicate), change).await?;
        }
    }
    facts::roster(tx, organization).await
}

/// Chooses which of several duplicates to keep. Prefers, in order: active, owner, linked to a provider, in use, managed
/// by SCIM, oldest.
async fn choose_primary(
    sync: MemberSync<'_>,
    roster: &Roster,
    members: &BTreeSet<MemberId>,
) -> Result<MemberId, Error> {
    if let [only] = Vec::from_iter(members)[..] {
        return Ok(*only);
    }
    let mut ranked = Vec::new();
    for &id in members {
        let known = identify_member(sync.tx, sync.organization, id).await?;
        let (linked, managed) = (!known.subjects.is_empty(), !known.scim_users.is_empty());
        let in_use = is_in_use(sync.tx, id).await?;
        ranked
            .push((Reverse([roster.active(id).is_some(), grants::is_owner(roster, id), linked, in_use, managed]), id));
    }
    ranked.into_iter().min().map(|(_, id)| id).ok_or(Error::NotFound(t!(errors.member)))
}

async fn mark_duplicate(sync: MemberSync<'_>, duplicate: MemberId, kept: MemberId) -> Result<(), Error> {
    let roster = sync.roster;
    members::set_duplicate_of(sync.tx, duplicate, Some(kept)).await?;
    let change =
        t!(single_sign_on.same_person, duplicate = member_email(roster, duplicate), kept = member_email(roster, kept));
    sync.log_change(roster.member_name(duplicate), change).await
}

fn member_email(roster: &Roster, member: MemberId) -> &str {
    roster.member(member).map_or("", |member| &member.email)
}
