//! Adds passkeys and authenticator apps.

use super::passkey::{self, Created, Site, refused};
use super::{Proof, Who, check, codes, tell};
use crate::store::factors::{self, Stored};
use crate::store::logins;
use crate::{Error, System, input};
use governance::event::Happening;
use governance::ids::LoginId;
use governance::{Confirmation, Factor, FieldErrors};
use serde_json::Value;

const MOST: usize = 20;

/// The result of adding a second factor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Added {
    /// The use of the factor during registration. Valid as a confirmation only if `can_confirm` is true.
    pub confirmation: Confirmation,
    /// False for a passkey that didn't verify its user.
    pub can_confirm: bool,
    /// New recovery codes, to be shown once. Empty unless this is the login's first factor.
    pub recovery_codes: Vec<String>,
}

/// Returns the options for `navigator.credentials.create`, or `None` if browsers don't support passkeys at the base
/// URL.
#[tracing::instrument(skip_all)]
pub async fn creation_options(system: &System, login: LoginId, challenge: &str) -> Result<Option<Value>, Error> {
    let Some(site) = Site::of(system) else { return Ok(None) };
    let tx = system.store.read().await?;
    let owner = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    let known: Vec<_> = factors::of_login(&tx, login).await?.into_iter().filter_map(|own| own.credential).collect();
    Ok(Some(site.creation(challenge, &owner, &known)))
}

/// Adds the passkey that a browser created for `challenge`. Requires a recent [`Proof`].
///
/// Fails with [`Error::Conflict`] if the passkey is already registered.
#[tracing::instrument(skip_all)]
pub async fn add_passkey(
    system: &System,
    login: LoginId,
    proof: Option<Proof>,
    name: &str,
    (challenge, answer): (&str, &str),
) -> Result<Added, Error> {
    let answer = passkey::Answer::read(answer)?;
    let made = Site::of(system).and_then(|site| site.created(challenge, &answer));
    let Created { credential, key, first_use } = made.ok_or_else(refused)?;
    let new = Stored {
        id: system.new_id(),
        login,
        factor: Factor::Passkey,
        name: checked(name, t!(second_factor.passkey_name))?,
        credential: Some(credential),
        key,
        counter: first_use.counter,
        verifies_user: Some(first_use.verified),
        created_at: system.now(),
        used_at: None,
    };
    add(system, proof, new).await
}

/// The details for setting up an authenticator app.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct App {
    /// The secret, for manual entry.
    pub secret: String,
    /// The `otpauth://` URI, for the QR code.
    pub address: String,
}

/// Returns the setup details for an authenticator app. Generates a secret if `secret` is `None`.
#[tracing::instrument(skip_all)]
pub async fn new_app(system: &System, login: LoginId, secret: Option<String>) -> Result<App, Error> {
    let owner = logins::find(&system.store.read().await?, login).await?.ok_or(Error::Unauthenticated)?;
    let secret = secret.unwrap_or_else(codes::new_secret);
    Ok(App { address: codes::address(&secret, &owner.email, system.base_url()), secret })
}

/// Adds the authenticator app with `secret`, if `code` is correct. Requires a recent [`Proof`].
///
/// Fails with [`Error::Conflict`] if the app is already registered.
#[tracing::instrument(skip_all)]
pub async fn add_app(
    system: &System,
    login: LoginId,
    proof: Option<Proof>,
    name: &str,
    (secret, code): (&str, &str),
) -> Result<Added, Error> {
    let now = system.now();
    let step = codes::step_of(secret, code, -1, now)?
        .ok_or_else(|| Error::field("code", t!(second_factor.first_code_wrong)))?;
    let new = Stored {
        id: system.new_id(),
        login,
        factor: Factor::Code,
        name: checked(name, t!(second_factor.app_name))?,
        credential: None,
        key: secret.to_owned(),
        counter: step,
        verifies_user: None,
        created_at: now,
        used_at: None,
    };
    add(system, proof, new).await
}

async fn add(system: &System, proof: Option<Proof>, new: Stored) -> Result<Added, Error> {
    let tx = system.store.write().await?;
    let known = factors::for_change(&tx, new.login).await?;
    check(proof, !known.is_empty(), system.now())?;
    if known.len() >= MOST {
        return Err(Error::Conflict(t!(second_factor.too_many, most = MOST)));
    }
    // If an app were registered twice, each of its codes would work twice.
    if known.iter().any(|own| own.key == new.key) {
        return Err(Error::Conflict(t!(second_factor.already_added).to_owned()));
    }
    factors::insert(&tx, &new).await?;
    let recovery_codes = if known.is_empty() { codes::new_recovery_codes() } else { Vec::new() };
    if !recovery_codes.is_empty() {
        factors::replace_recovery_codes(&tx, new.login, &codes::fingerprints(&recovery_codes)).await?;
    }
    let happening = Happening::FactorAdded { factor: new.factor, name: new.name.clone() };
    tell(&tx, system, new.login, Who::Owner, &happening).await?;
    tx.commit().await?;
    let confirmation = Confirmation { by: new.factor, at: new.created_at };
    Ok(Added { confirmation, can_confirm: new.verifies_user != Some(false), recovery_codes })
}

/// Validates a factor's name, using `fallback` if the name is blank.
pub(super) fn checked(name: &str, otherwise: &str) -> Result<String, Error> {
    let name = if name.trim().is_empty() { otherwise } else { name };
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", name);
    Ok(errors.or(name)?)
}
