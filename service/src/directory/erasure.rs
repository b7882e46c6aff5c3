//! Erases the personal data of a member who has left.
//!
//! The member remains as a numbered "erased person", because the history refers to them. Their account, login, tokens
//! and delegations are removed in the transaction that records the erasure. The audit log is then redacted in batches.
//! If the process stops before that is done, a worker resumes.

use super::{grants, members};
use crate::audit::signing_key;
use crate::store::Tx;
use crate::store::audit::erasures::{self, OpenErasure};
use crate::store::audit::events;
use crate::store::identity::scim::{connections, users};
use crate::store::organization::facts;
use crate::{Caller, Error, System, delegations};
use governance::audit::SigningKey;
use governance::event::EventDetail;
use governance::ids::MemberId;
use governance::wire::directory::MemberView;
use governance::wire::privacy::ErasureBody;
use governance::{Member, Permission, Roster};

/// Permanently erases a member's name and email address wherever Countersign stores them. Only owners can do this, and
/// not through a token.
///
/// Fails with [`Error::Conflict`] if the member is active here or at a provider, is already erased, or if there is no
/// key to sign the redacted events.
#[operation]
pub async fn erase(system: &System, caller: &Caller, id: MemberId, body: &ErasureBody) -> Result<MemberView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    check_erasable(&tx, system, caller, id, body).await?;
    drop(tx);
    let key = signing_key(system).await?;
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let (member, roster, reason) = check_erasable(&tx, system, caller, id, body).await?;
    if body.texts {
        erasures::erase_texts(&tx, id).await?;
    }
    let (texts, now) = (body.texts, system.now());
    delegations::end_all_for_member(&tx, system, caller.organization, caller.actor(), id, &roster).await?;
    let person = erasures::begin(&tx, caller.organization, &member, &roster, texts, now).await?;
    events::record(&tx, system, caller, person.alias(), EventDetail::MemberErased { reason, texts }).await?;
    tx.commit().await?;
    finish_open_erasures(system, &key).await?;
    members::show(system, caller, id).await
}

/// Checks that the caller can erase the member. Returns the member, the roster and the validated reason.
async fn check_erasable(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    id: MemberId,
    body: &ErasureBody,
) -> Result<(Member, Roster, String), Error> {
    let roster = facts::roster(tx, caller.organization).await?;
    let member = roster.member(id).cloned().ok_or(Error::NotFound(t!(errors.member)))?;
    caller.require_in_person(t!(errors.erase_personal_data))?;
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
    // After the erasure, the member's active duplicate would count as a separate person.
    if let Some(duplicate) = roster.same_person(id).find_map(|other| roster.active(other))
        && roster.duplicate_of(id).is_none()
    {
        return Err(Error::Conflict(t!(directory.erase_with_duplicate, email = duplicate.email, name = member.name)));
    }
    // A provider that still lists the person as active would provision them again as a new member.
    for connection in connections::for_organization(tx, caller.organization).await? {
        let Some(provider) = system.provider(&connection.issuer) else { continue };
        if users::for_member(tx, connection.id, id).await?.is_some_and(|user| user.active) {
            let message = t!(directory.erase_active_at_provider, name = member.name, provider = provider.name);
            return Err(Error::Conflict(message));
        }
    }
    Ok((member, roster, reason))
}

/// Resumes unfinished erasures. Called by a worker.
///
/// Fails with [`Error::Conflict`] if an erasure is unfinished and there is no signing key.
#[operation]
pub async fn run(system: &System) -> Result<(), Error> {
    if erasures::list_open(&system.store.read().await?).await?.is_empty() {
        return scrub_database_file(system).await;
    }
    finish_open_erasures(system, &signing_key(system).await?).await
}

async fn finish_open_erasures(system: &System, key: &SigningKey) -> Result<(), Error> {
    let open = erasures::list_open(&system.store.read().await?).await?;
    for erasure in open {
        redact_audit_log(system, erasure, key).await?;
    }
    scrub_database_file(system).await
}

/// Removes leftover copies of erased data from the database file. Also covers erasures that a crash interrupted or that
/// an earlier release made.
async fn scrub_database_file(system: &System) -> Result<(), Error> {
    let members = erasures::unscrubbed(&system.store.read().await?).await?;
    if members.is_empty() {
        return Ok(());
    }
    // A failed rebuild is logged and not retried, because each attempt makes all writers wait.
    system.store.rebuild_file().await;
    let tx = system.store.write().await?;
    for member in members {
        erasures::mark_scrubbed(&tx, member).await?;
    }
    tx.commit().await
}

async fn redact_audit_log(system: &System, mut erasure: OpenErasure, key: &SigningKey) -> Result<(), Error> {
    loop {
        let batch = erasures::scan_next_batch(&system.store.read().await?, &erasure).await?;
        let tx = system.store.write().await?;
        erasures::erase_from_events(&tx, &mut erasure, &batch, key).await?;
        if batch.is_complete {
            erasures::finish(&tx, &erasure).await?;
        }
        tx.commit().await?;
        if batch.is_complete {
            return Ok(());
        }
    }
}
