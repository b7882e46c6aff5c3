//! Renames and removes second factors, and renews recovery codes.

use super::add::checked;
use super::{Proof, Who, check, codes, tell};
use crate::store::{Tx, factors, logins};
use crate::{Error, System, input};
use governance::FieldErrors;
use governance::event::Happening;
use governance::ids::LoginId;
use uuid::Uuid;

/// Renames a second factor.
#[tracing::instrument(skip_all)]
pub async fn rename(system: &System, login: LoginId, id: Uuid, name: &str) -> Result<(), Error> {
    let name = checked(name, "")?;
    let tx = system.store.write().await?;
    factors::rename(&tx, login, id, &name).await?;
    tx.commit().await
}

/// Removes a second factor. Removing the last one also deletes the recovery codes. Requires a recent [`Proof`].
#[tracing::instrument(skip_all)]
pub async fn remove(system: &System, login: LoginId, proof: Option<Proof>, id: Uuid) -> Result<(), Error> {
    let tx = system.store.write().await?;
    let known = factors::for_change(&tx, login).await?;
    check(proof, !known.is_empty(), system.now())?;
    let gone = known.iter().find(|known| known.id == id).ok_or(Error::NotFound(t!(errors.second_factor)))?;
    remove_in(&tx, system, gone, Who::Owner).await?;
    if known.len() == 1 {
        factors::replace_recovery_codes(&tx, login, &[]).await?;
    }
    tx.commit().await
}

async fn remove_in(tx: &Tx, system: &System, gone: &factors::Stored, by: Who) -> Result<(), Error> {
    factors::delete(tx, gone.id).await?;
    let happening = Happening::FactorRemoved { factor: gone.factor, name: gone.name.clone() };
    tell(tx, system, gone.login, by, &happening).await
}

/// Removes all second factors of a user who lost them, and returns their number. Only for the server administrator.
#[tracing::instrument(skip_all)]
pub async fn remove_all(system: &System, email: &str) -> Result<usize, Error> {
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", email);
    errors.or(())?;
    let tx = system.store.write().await?;
    let login = logins::by_email(&tx, &email).await?.ok_or(Error::NotFound(t!(errors.account)))?.id;
    let count = remove_every(&tx, system, login, Who::Administrator).await?;
    tx.commit().await?;
    Ok(count)
}

/// Removes all second factors when the real owner of an email address takes over its login. Otherwise they would be
/// asked for the previous holder's factors.
pub(in crate::accounts) async fn remove_of_earlier_holder(
    tx: &Tx,
    system: &System,
    login: LoginId,
) -> Result<(), Error> {
    remove_every(tx, system, login, Who::Owner).await.map(drop)
}

async fn remove_every(tx: &Tx, system: &System, login: LoginId, by: Who) -> Result<usize, Error> {
    let known = factors::for_change(tx, login).await?;
    for gone in &known {
        remove_in(tx, system, gone, by).await?;
    }
    factors::replace_recovery_codes(tx, login, &[]).await?;
    Ok(known.len())
}

/// Replaces all recovery codes and returns the new ones, which are shown once. Requires a recent [`Proof`].
///
/// Fails with [`Error::Conflict`] if the login has no second factor.
#[tracing::instrument(skip_all)]
pub async fn renew_recovery_codes(system: &System, login: LoginId, proof: Option<Proof>) -> Result<Vec<String>, Error> {
    let tx = system.store.write().await?;
    if factors::for_change(&tx, login).await?.is_empty() {
        return Err(Error::Conflict(t!(second_factor.add_one_first).to_owned()));
    }
    check(proof, true, system.now())?;
    let recovery_codes = codes::new_recovery_codes();
    factors::replace_recovery_codes(&tx, login, &codes::fingerprints(&recovery_codes)).await?;
    tell(&tx, system, login, Who::Owner, &Happening::RecoveryCodesRenewed).await?;
    tx.commit().await?;
    Ok(recovery_codes)
}
