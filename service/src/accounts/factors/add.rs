//! Adds passkeys and authenticator apps.

use super::passkey::{self, NewPasskey, RelyingParty, invalid_passkey_error};
use super::{FactorActor, Proof, codes, lock_for_change, record_and_notify, require_recent_proof};
use crate::store::identity::factors::{self, StoredFactor};
use crate::store::identity::logins;
use crate::{Error, System, input};
use governance::event::EventDetail;
use governance::ids::LoginId;
use governance::{Confirmation, Factor, FieldErrors};
use serde_json::Value;

const MAX_FACTORS_PER_LOGIN: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddedFactor {
    /// The use of the factor during registration, which confirms the user's identity only if `can_confirm` is true.
    pub confirmation: Confirmation,
    /// False for a passkey that didn't verify its user with a PIN or biometrics.
    pub can_confirm: bool,
    /// New recovery codes, to be shown once. Empty unless this is the login's first factor.
    pub recovery_codes: Vec<String>,
}

/// Returns the options for `navigator.credentials.create`, or `None` if passkeys can't work at the server's URL.
#[operation]
pub async fn creation_options(system: &System, login: LoginId, challenge: &str) -> Result<Option<Value>, Error> {
    let Some(site) = RelyingParty::for_system(system) else { return Ok(None) };
    let tx = system.store.read().await?;
    let owner = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    let known: Vec<_> =
        factors::list_for_login(&tx, login).await?.into_iter().filter_map(|own| own.credential).collect();
    Ok(Some(site.creation_options(challenge, &owner, &known)))
}

/// Adds the passkey that a browser created for `challenge`. Requires a recent [`Proof`].
///
/// Fails with [`Error::Conflict`] if the passkey is already registered.
#[operation]
pub async fn add_passkey(
    system: &System,
    login: LoginId,
    proof: Option<Proof>,
    name: &str,
    (challenge, answer): (&str, &str),
) -> Result<AddedFactor, Error> {
    let answer = passkey::PasskeyResponse::parse(answer)?;
    let registered = RelyingParty::for_system(system).and_then(|site| site.verify_registration(challenge, &answer));
    let NewPasskey { credential, key, first_use } = registered.ok_or_else(invalid_passkey_error)?;
    let new = StoredFactor {
        id: system.new_id(),
        login,
        factor: Factor::Passkey,
        name: validate_factor_name(name, t!(second_factor.passkey_name))?,
        credential: Some(credential),
        key,
        counter: first_use.counter,
        verifies_user: Some(first_use.verified),
        created_at: system.now(),
        used_at: None,
    };
    insert_factor(system, proof, new).await
}

/// The details for setting up an authenticator app.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthenticatorSetup {
    /// The secret, for manual entry.
    pub secret: String,
    /// The `otpauth://` URI, for the QR code.
    pub address: String,
}

/// Returns the setup details for an authenticator app. Generates a secret if `secret` is `None`.
#[operation]
pub async fn new_app(system: &System, login: LoginId, secret: Option<String>) -> Result<AuthenticatorSetup, Error> {
    let owner = logins::find(&system.store.read().await?, login).await?.ok_or(Error::Unauthenticated)?;
    let secret = secret.unwrap_or_else(codes::new_secret);
    Ok(AuthenticatorSetup { address: codes::provisioning_uri(&secret, &owner.email, system.base_url()), secret })
}

/// Adds the authenticator app with `secret`, if `code` is correct. Requires a recent [`Proof`].
///
/// Fails with [`Error::Conflict`] if the app is already registered.
#[operation]
pub async fn add_app(
    system: &System,
    login: LoginId,
    proof: Option<Proof>,
    name: &str,
    (secret, code): (&str, &str),
) -> Result<AddedFactor, Error> {
    let now = system.now();
    let step = codes::matching_step(secret, code, -1, now)?
        .ok_or_else(|| Error::field("code", t!(second_factor.first_code_wrong)))?;
    let new = StoredFactor {
        id: system.new_id(),
        login,
        factor: Factor::Code,
        name: validate_factor_name(name, t!(second_factor.app_name))?,
        credential: None,
        key: secret.to_owned(),
        counter: step,
        verifies_user: None,
        created_at: now,
        used_at: None,
    };
    insert_factor(system, proof, new).await
}

async fn insert_factor(system: &System, proof: Option<Proof>, new: StoredFactor) -> Result<AddedFactor, Error> {
    let tx = system.store.write().await?;
    let existing = lock_for_change(&tx, new.login).await?;
    require_recent_proof(proof, !existing.is_empty(), system.now())?;
    if existing.len() >= MAX_FACTORS_PER_LOGIN {
        return Err(Error::Conflict(t!(second_factor.too_many, most = MAX_FACTORS_PER_LOGIN)));
    }
    // If an app were registered twice, each of its codes would work twice.
    if existing.iter().any(|own| own.key == new.key) {
        return Err(Error::Conflict(t!(second_factor.already_added).to_owned()));
    }
    factors::insert(&tx, &new).await?;
    let recovery_codes = if existing.is_empty() { codes::new_recovery_codes() } else { Vec::new() };
    if !recovery_codes.is_empty() {
        factors::replace_recovery_codes(&tx, new.login, &codes::fingerprints(&recovery_codes)).await?;
    }
    let detail = EventDetail::FactorAdded { factor: new.factor, name: new.name.clone() };
    record_and_notify(&tx, system, new.login, FactorActor::Owner, &detail).await?;
    tx.commit().await?;
    let confirmation = Confirmation { by: new.factor, at: new.created_at };
    Ok(AddedFactor { confirmation, can_confirm: new.verifies_user != Some(false), recovery_codes })
}

/// Validates a factor's name, using `fallback` if the name is blank.
pub(super) fn validate_factor_name(name: &str, fallback: &str) -> Result<String, Error> {
    let name = if name.trim().is_empty() { fallback } else { name };
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", name);
    Ok(errors.or(name)?)
}
