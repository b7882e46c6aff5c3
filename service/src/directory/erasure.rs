//! Erasing the personal data of a member who left.
//!
//! They stay a member, as an erased person with a number, since the history refers to them. Their account, login,
//! tokens and delegations go at once, together with the event that tells of it. The log is gone through afterwards, a
//! piece at a time. If the process ends meanwhile, a worker goes on.

use super::{grants, members};
use crate::audit::signing_key;
use crate::store::erasures::{self, OpenErasure};
use crate::store::scim::{connections, users};
use crate::store::{Tx, events, facts};
use crate::{Caller, Error, System, delegations};
use governance::audit::SigningKey;
use governance::event::Happening;
use governance::ids::MemberId;
use governance::wire::directory::MemberView;
use governance::wire::privacy::ErasureBody;
use governance::{Member, Permission, Roster};

/// Erases a member's name and address wherever Countersign keeps them. For owners in person, and for good.
///
/// # Errors
/// [`Error::NotFound`], a missing permission, [`Error::OwnersOnly`]; [`Error::Invalid`] with the fields of
/// [`ErasureBody`]; [`Error::Conflict`] for a member who is active here or at a provider, one who is erased already, and
/// where there is no key to sign what replaces the words of events.
#[tracing::instrument(skip_all)]
pub async fn erase(system: &System, caller: &Caller, id: MemberId, body: &ErasureBody) -> Result<MemberView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    erasable(&tx, system, caller, id, body).await?;
    drop(tx);
    let key = signing_key(system).await?;
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let (member, roster, reason) = erasable(&tx, system, caller, id, body).await?;
    if body.texts {
        erasures::erase_texts(&tx, id).await?;
    }
    let (texts, now) = (body.texts, system.now());
    delegations::end_of_member(&tx, system, caller.organization, caller.actor(), id, &roster).await?;
    let person = erasures::begin(&tx, caller.organization, &member, &roster, texts, now).await?;
    events::tell(&tx, system, caller, person.alias(), Happening::MemberErased { reason, texts }).await?;
    tx.commit().await?;
    finish(system, &key).await?;
    members::show(system, caller, id).await
}

/// The member, everyone, and the reason, if the caller can erase them.
async fn erasable(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    id: MemberId,
    body: &ErasureBody,
) -> Result<(Member, Roster, String), Error> {
    let roster = facts::roster(tx, caller.organization).await?;
    let member = roster.member(id).cloned().ok_or(Error::NotFound(t!(errors.member)))?;
    caller.in_person(t!(errors.erase_personal_data))?;
    if !grants::is_owner(&roster, caller.member) {
        return Err(Error::OwnersOnly);
    }
    let reason = body.check(&member.name)?;
    if member.active {
        return Err(Error::Conflict(t!(directory.erase_active, name = member.name)));
    }
    if erasures::is_erased(tx, id).await? {
        return Err(Error::Conflict(t!(directory.already_erased).to_owned()));
    }
    // Their duplicate would count as a person of its own afterwards.
    if let Some(duplicate) = roster.same_person(id).find_map(|other| roster.active(other))
        && roster.duplicate_of(id).is_none()
    {
        return Err(Error::Conflict(t!(directory.erase_with_duplicate, email = duplicate.email, name = member.name)));
    }
    // The provider would send them again, and they would be a new, active member.
    for connection in connections::of_organization(tx, caller.organization).await? {
        let Some(provider) = system.provider(&connection.issuer) else { continue };
        if users::of_member(tx, connection.id, id).await?.is_some_and(|user| user.active) {
            let says = t!(directory.erase_active_at_provider, name = member.name, provider = provider.name);
            return Err(Error::Conflict(says));
        }
    }
    Ok((member, roster, reason))
}

/// Goes on with all that was begun. A worker calls it.
///
/// # Errors
/// The database cannot be read or written; [`Error::Conflict`] where there is something to do and no key.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<(), Error> {
    if erasures::open(&system.store.read().await?).await?.is_empty() {
        return scrub(system).await;
    }
    finish(system, &signing_key(system).await?).await
}

async fn finish(system: &System, key: &SigningKey) -> Result<(), Error> {
    let open = erasures::open(&system.store.read().await?).await?;
    for erasure in open {
        go_through_log(system, erasure, key).await?;
    }
    scrub(system).await
}

/// Removes leftover copies from the database file: also after a crash, and for erasures of earlier releases.
async fn scrub(system: &System) -> Result<(), Error> {
    let members = erasures::unscrubbed(&system.store.read().await?).await?;
    if members.is_empty() {
        return Ok(());
    }
    // A failure is logged and not retried, because each attempt makes all writers wait.
    system.store.rebuild_file().await;
    let tx = system.store.write().await?;
    for member in members {
        erasures::mark_scrubbed(&tx, member).await?;
    }
    tx.commit().await
}

async fn go_through_log(system: &System, mut erasure: OpenErasure, key: &SigningKey) -> Result<(), Error> {
    loop {
        let found = erasures::look(&system.store.read().await?, &erasure).await?;
        let tx = system.store.write().await?;
        erasures::erase(&tx, &mut erasure, &found, key).await?;
        if found.all {
            erasures::finish(&tx, &erasure).await?;
        }
        tx.commit().await?;
        if found.all {
            return Ok(());
        }
    }
}
