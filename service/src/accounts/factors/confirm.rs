//! Authenticates users with a second factor.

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

/// A user's response to a second-factor prompt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer<'a> {
    /// A code from an authenticator app, or a recovery code.
    Code(&'a str),
    /// A passkey's signed response, with the challenge that the browser received.
    Passkey { challenge: &'a str, signed: &'a str },
}

/// Returns the options for `navigator.credentials.get`, or `None` if browsers don't support passkeys at the base URL.
///
/// With a `login`, only its passkeys are allowed. Without one, any passkey can log in, and the call is rate-limited by
/// IP address because each call creates a session.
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

/// Returns the `navigator.credentials.get` options for the second step of a login, where a security key needs no PIN.
#[tracing::instrument(skip_all)]
pub async fn second_step_options(system: &System, login: LoginId, challenge: &str) -> Result<Option<Value>, Error> {
    let known = credentials(system, login).await?;
    Ok(Site::of(system).map(|site| site.request(challenge, &known, Verification::Preferred)))
}

async fn credentials(system: &System, login: LoginId) -> Result<Vec<String>, Error> {
    let own = factors::of_login(&system.store.read().await?, login).await?;
    Ok(own.into_iter().filter_map(|own| own.credential).collect())
}

/// Confirms an action by a logged-in user. A passkey must verify its user, because anyone at the computer can touch a
/// security key.
#[tracing::instrument(skip_all)]
pub async fn confirm(system: &System, login: LoginId, answer: Answer<'_>) -> Result<Confirmation, Error> {
    let confirmation = use_factor(system, login, answer).await?;
    confirmation.ok_or_else(|| Error::field("passkey", t!(second_factor.passkey_cannot_confirm)))
}

/// Verifies a code or a passkey signature. Returns `None` for a passkey that confirmed user presence without verifying
/// the user.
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

/// Verifies the second step of a login. A recovery code or a security key without a PIN is enough, but returns `None`
/// because neither can confirm an action. A recovery code also allows changing second factors, while such a key
/// doesn't.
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

/// Logs in with only a passkey. The passkey must verify its user, which replaces the password. Users who have a
/// provider and no password are refused, because they would bypass the provider.
///
/// Fails with [`Error::BadCredentials`] if the user has no active membership, and with [`Error::Conflict`] if passwords
/// are turned off so that everyone uses single sign-on.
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
    // The user handle is required, because nothing else identifies the user here.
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

/// Finds the passkey that sent the response, unless the response's user handle names another login.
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
    // If a passkey has a signature counter that doesn't increase, the passkey was cloned.
    let goes_on = signed.counter > own.counter || (signed.counter == 0 && own.counter == 0);
    // Keep the flag once it's set. A laptop can't verify its user while the lid is closed, but can again later.
    let own = &Stored { verifies_user: Some(signed.verified || own.verifies_user == Some(true)), ..own.clone() };
    if goes_on && factors::note_use(tx, own, signed.counter, system.now()).await? { Ok(signed) } else { Err(refused()) }
}

fn unknown() -> Error {
    Error::field("passkey", t!(second_factor.passkey_unknown))
}
