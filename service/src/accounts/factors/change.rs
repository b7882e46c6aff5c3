//! Renames and removes second factors, and renews recovery codes.

use super::add::validate_factor_name;
use super::{FactorActor, Proof, codes, lock_for_change, record_and_notify, require_recent_proof};
use crate::store::Tx;
use crate::store::identity::{factors, logins};
use crate::{Error, System, input};
use governance::FieldErrors;
use governance::event::EventDetail;
use governance::ids::LoginId;
use uuid::Uuid;

#[operation]
pub async fn rename(system: &System, login: LoginId, id: Uuid, name: &str) -> Result<(), Error> {
    let name = validate_factor_name(name, "")?;
    let tx = system.store.write().await?;
    factors::rename(&tx, login, id, &name).await?;
    tx.commit().await
}

/// Removes a second factor. Removing the last one also deletes the recovery codes. Requires a recent [`Proof`].
#[operation]
pub async fn remove(system: &System, login: LoginId, proof: Option<Proof>, id: Uuid) -> Result<(), Error> {
    let tx = system.store.write().await?;
    let existing = lock_for_change(&tx, login).await?;
    require_recent_proof(proof, !existing.is_empty(), system.now())?;
    let factor = existing.iter().find(|existing| existing.id == id).ok_or(Error::NotFound(t!(errors.second_factor)))?;
    delete_and_record(&tx, system, factor, FactorActor::Owner).await?;
    if existing.len() == 1 {
        factors::replace_recovery_codes(&tx, login, &[]).await?;
    }
    tx.commit().await
}

async fn delete_and_record(
    tx: &Tx,
    system: &System,
    stored: &factors::StoredFactor,
    actor: FactorActor,
) -> Result<(), Error> {
    factors::delete(tx, stored.id).await?;
    let detail = EventDetail::FactorRemoved { factor: stored.factor, name: stored.name.clone() };
    record_and_notify(tx, system, stored.login, actor, &detail).await
}

/// Removes all second factors of a user who lost them, and returns their number. Only for the server administrator.
#[operation]
pub async fn remove_all(system: &System, email: &str) -> Result<usize, Error> {
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", email);
    errors.or(())?;
    let tx = system.store.write().await?;
    let login = logins::by_email(&tx, &email).await?.ok_or(Error::NotFound(t!(errors.account)))?.id;
    let count = delete_all_and_record(&tx, system, login, FactorActor::Administrator).await?;
    tx.commit().await?;
    Ok(count)
}

/// Removes all second factors when the verified owner of an email address takes over an unverified login. Otherwise the
/// owner would be asked for the previous holder's factors.
pub(in crate::accounts) async fn remove_all_on_takeover(tx: &Tx, system: &System, login: LoginId) -> Result<(), Error> {
    delete_all_and_record(tx, system, login, FactorActor::Owner).await.map(drop)
}

async fn delete_all_and_record(tx: &Tx, system: &System, login: LoginId, actor: FactorActor) -> Result<usize, Error> {
    let existing = lock_for_change(tx, login).await?;
    for factor in &existing {
        delete_and_record(tx, system, factor, actor).await?;
    }
    factors::replace_recovery_codes(tx, login, &[]).await?;
    Ok(existing.len())
}

/// Replaces all recovery codes and returns the new ones, which are shown once. Requires a recent [`Proof`].
///
/// Fails with [`Error::Conflict`] if the login has no second factor.
#[operation]
pub async fn renew_recovery_codes(system: &System, login: LoginId, proof: Option<Proof>) -> Result<Vec<String>, Error> {
    let tx = system.store.write().await?;
    if lock_for_change(&tx, login).await?.is_empty() {
        return Err(Error::Conflict(t!(second_factor.add_one_first).to_owned()));
    }
    require_recent_proof(proof, true, system.now())?;
    let recovery_codes = codes::new_recovery_codes();
    factors::replace_recovery_codes(&tx, login, &codes::fingerprints(&recovery_codes)).await?;
    record_and_notify(&tx, system, login, FactorActor::Owner, &EventDetail::RecoveryCodesRenewed).await?;
    tx.commit().await?;
    Ok(recovery_codes)
}
