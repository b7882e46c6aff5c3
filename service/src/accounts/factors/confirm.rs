//! Proving with a second factor who one is.

use super::passkey::{self, Signed, Site, handle, refused};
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

/// What `navigator.credentials.get` takes: for the passkeys of a login, or to log in with any. `None` where browsers have
/// none. Strangers are counted by their network address: each gets a session.
///
/// # Errors
/// [`Error::TooMany`] attempts from the address.
pub async fn request_options(
    system: &System,
    login: Option<LoginId>,
    challenge: &str,
    address: IpAddr,
) -> Result<Option<Value>, Error> {
    let Some(site) = Site::of(system) else { return Ok(None) };
    let Some(login) = login else {
        system.attempts().from(address)?;
        return Ok(Some(site.request(challenge, None)));
    };
    let own = factors::of_login(&system.store.read().await?, login).await?;
    let known: Vec<String> = own.into_iter().filter_map(|own| own.credential).collect();
    Ok(Some(site.request(challenge, Some(&known))))
}

/// Confirms an act of someone who is logged in.
///
/// # Errors
/// [`Error::Invalid`] with the field `code` or `passkey`, [`Error::TooMany`] attempts.
pub async fn confirm(system: &System, login: LoginId, answer: Answer<'_>) -> Result<Confirmation, Error> {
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
                checked => checked?,
            }
        }
        Answer::Passkey { challenge, signed } => {
            let answer = passkey::Answer::read(signed)?;
            let own = find(&tx, &answer).await?.filter(|own| own.login == login).ok_or_else(unknown)?;
            check_passkey(&tx, system, &own, challenge, &answer).await?;
            Factor::Passkey
        }
    };
    tx.commit().await?;
    Ok(Confirmation { by, at: system.now() })
}

/// Proves who someone is, to finish a log-in or to change second factors. A recovery code is enough for that. It confirms nothing
/// else, so it gives `None`.
///
/// # Errors
/// As [`confirm`].
pub async fn prove(system: &System, login: LoginId, answer: Answer<'_>) -> Result<Option<Confirmation>, Error> {
    let Answer::Code(code) = answer else { return confirm(system, login, answer).await.map(Some) };
    if !codes::is_recovery_code(code) {
        return confirm(system, login, answer).await.map(Some);
    }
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
    if goes_on && factors::note_use(tx, own, signed.counter, system.now()).await? { Ok(signed) } else { Err(refused()) }
}

fn unknown() -> Error {
    Error::field("passkey", t!(second_factor.passkey_unknown))
}
