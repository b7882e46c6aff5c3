//! Proving with a second factor who one is.

use super::passkey::{self, Signed, Site, Verification, handle, refused};
use super::{Who, codes, tell, wrong_codes};
use crate::accounts::login::memberships;
use crate::accounts::recovery::provider_of;
use crate::accounts::{SignedIn, password};
use crate::store::factors::{self, Stored};
use crate::store::{Tx, logins};
use crate::{Error, System};
use governance::event::Happening;
use governance::ids::LoginId;
use governance::{Confirmation, Factor};
use serde_json::Value;
use std::net::IpAddr;

/// What someone proves it with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer<'a> {
    /// A code that an app shows.
    Code(&'a str),
    /// What a passkey signed, with the challenge that the browser got.
    Passkey { challenge: &'a str, signed: &'a str },
}

/// What `navigator.credentials.get` takes: to confirm with the passkeys of a login, or to log in with any. `None` where browsers
/// have none. Strangers are counted by their network address: each gets a session.
///
/// # Errors
/// [`Error::TooMany`] attempts from the address.
#[tracing::instrument(skip_all)]
pub async fn request_options(
    system: &System,
    login: Option<LoginId>,
    challenge: &str,
    address: IpAddr,
) -> Result<Option<Value>, Error> {
    let Some(site) = Site::of(system) else { return Ok(None) };
    let known = match login {
        Some(login) => credentials(system, login).await?,
        None => system.attempts().from(address).map(|()| Vec::new())?,
    };
    Ok(Some(site.request(challenge, &known, Verification::Required)))
}

/// The same for the second step of a login, for which a key needs no PIN.
#[tracing::instrument(skip_all)]
pub async fn second_step_options(system: &System, login: LoginId, challenge: &str) -> Result<Option<Value>, Error> {
    let known = credentials(system, login).await?;
    Ok(Site::of(system).map(|site| site.request(challenge, &known, Verification::Preferred)))
}

async fn credentials(system: &System, login: LoginId) -> Result<Vec<String>, Error> {
    let own = factors::of_login(&system.store.read().await?, login).await?;
    Ok(own.into_iter().filter_map(|own| own.credential).collect())
}

/// Confirms an act of someone who is logged in. A passkey must check who uses it: anyone at the computer can touch a key.
///
/// # Errors
/// [`Error::Invalid`] with the field `code` or `passkey`, [`Error::TooMany`] attempts.
#[tracing::instrument(skip_all)]
pub async fn confirm(system: &System, login: LoginId, answer: Answer<'_>) -> Result<Confirmation, Error> {
    let confirmation = use_factor(system, login, answer).await?;
    confirmation.ok_or_else(|| Error::field("passkey", t!(second_factor.passkey_cannot_confirm)))
}

/// Checks a code or a signature. Returns `None` for a passkey that only saw that someone is there.
async fn use_factor(system: &System, login: LoginId, answer: Answer<'_>) -> Result<Option<Confirmation>, Error> {
    system.attempts().with_code(login)?;
    let tx = system.store.write().await?;
    let by = match answer {
        Answer::Code(code) => {
            wrong_codes::check(&tx, system, login).await?;
            match check_code(&tx, system, login, code).await {
                Err(wrong @ Error::Invalid(_)) => {
                    wrong_codes::note(tx, system, login).await?;
                    return Err(wrong);
                }
                checked => Some(checked?),
            }
        }
        Answer::Passkey { challenge, signed } => {
            let answer = passkey::Answer::read(signed)?;
            let own = find(&tx, &answer).await?.filter(|own| own.login == login).ok_or_else(unknown)?;
            check_passkey(&tx, system, &own, challenge, &answer).await?.verified.then_some(Factor::Passkey)
        }
    };
    tx.commit().await?;
    Ok(by.map(|by| Confirmation { by, at: system.now() }))
}

/// Checks the second step of a login. A recovery code is enough for that, and so is a key without a PIN. Neither confirms an act,
/// so they give `None`. A recovery code is also enough to change second factors, and such a key isn't.
///
/// # Errors
/// As [`confirm`].
#[tracing::instrument(skip_all)]
pub async fn prove(system: &System, login: LoginId, answer: Answer<'_>) -> Result<Option<Confirmation>, Error> {
    let code = match answer {
        Answer::Code(code) if codes::is_recovery_code(code) => code,
        _ => return use_factor(system, login, answer).await,
    };
    system.attempts().with_code(login)?;
    let tx = system.store.write().await?;
    wrong_codes::check(&tx, system, login).await?;
    if !factors::take_recovery_code(&tx, login, &codes::fingerprint(code)).await? {
        wrong_codes::note(tx, system, login).await?;
        return Err(Error::field("code", t!(second_factor.recovery_code_wrong)));
    }
    let left = factors::recovery_codes_left(&tx, login).await?;
    tell(&tx, system, login, Who::Owner, &Happening::RecoveryCodeUsed { left }).await?;
    tx.commit().await?;
    Ok(None)
}

/// Logs in with a passkey alone, from a network address. The passkey checks who uses it, so no password is needed. It isn't
/// enough for somebody who has none and logs in with a provider: that would lead around the provider.
///
/// # Errors
/// [`Error::Invalid`] with the field `passkey`; [`Error::TooMany`] attempts; [`Error::BadCredentials`] for somebody who is
/// no active member anywhere; [`Error::Conflict`] where passwords are turned off, and so everyone uses single sign-on.
#[tracing::instrument(skip_all)]
pub async fn log_in(
    system: &System,
    (challenge, signed): (&str, &str),
    address: IpAddr,
) -> Result<(SignedIn, Confirmation), Error> {
    password::allowed(system)?;
    system.attempts().from(address)?;
    let answer = passkey::Answer::read(signed)?;
    let tx = system.store.write().await?;
    let own = find(&tx, &answer).await?.ok_or_else(unknown)?;
    // Nothing else says who wants to log in.
    if answer.user.is_none() {
        return Err(refused());
    }
    if !check_passkey(&tx, system, &own, challenge, &answer).await?.verified {
        return Err(Error::field("passkey", t!(second_factor.passkey_unverified)));
    }
    let login = logins::find(&tx, own.login).await?.ok_or_else(unknown)?;
    if let Some(provider) = provider_of(&tx, system, &login).await? {
        return Err(Error::field("passkey", t!(second_factor.passkey_not_enough, provider)));
    }
    tx.commit().await?;
    let memberships = memberships(system, own.login).await?;
    let first = memberships.first().ok_or(Error::BadCredentials)?;
    let signed_in = SignedIn { login: own.login, organization: first.organization.id };
    Ok((signed_in, Confirmation { by: Factor::Passkey, at: system.now() }))
}

async fn check_code(tx: &Tx, system: &System, login: LoginId, code: &str) -> Result<Factor, Error> {
    let now = system.now();
    for app in factors::of_login(tx, login).await?.into_iter().filter(|own| own.factor == Factor::Code) {
        let step = codes::step_of(&app.key, code, app.counter, now)?;
        if let Some(step) = step
            && factors::note_use(tx, &app, step, now).await?
        {
            return Ok(Factor::Code);
        }
    }
    Err(Error::field("code", t!(second_factor.code_wrong)))
}

/// The passkey that answered, unless it says that it's someone else's.
async fn find(tx: &Tx, answer: &passkey::Answer) -> Result<Option<Stored>, Error> {
    let found = factors::by_credential(tx, &answer.id).await?;
    Ok(found.filter(|own| answer.user.as_ref().is_none_or(|user| *user == handle(own.login))))
}

async fn check_passkey(
    tx: &Tx,
    system: &System,
    own: &Stored,
    challenge: &str,
    answer: &passkey::Answer,
) -> Result<Signed, Error> {
    let signed = Site::of(system).and_then(|site| site.signed(challenge, answer, &own.key)).ok_or_else(refused)?;
    // A passkey that counts and doesn't count on was copied.
    let goes_on = signed.counter > own.counter || (signed.counter == 0 && own.counter == 0);
    // A laptop with its lid closed verifies no one, and does again later.
    let own = &Stored { verifies_user: Some(signed.verified || own.verifies_user == Some(true)), ..own.clone() };
    if goes_on && factors::note_use(tx, own, signed.counter, system.now()).await? { Ok(signed) } else { Err(refused()) }
}

fn unknown() -> Error {
    Error::field("passkey", t!(second_factor.passkey_unknown))
}
