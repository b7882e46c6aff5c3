//! Authenticates users with a second factor.

use super::passkey::{self, PasskeyUse, RelyingParty, UserVerification, invalid_passkey_error, user_handle};
use super::{FactorActor, codes, lock_for_change, record_and_notify, wrong_codes};
use crate::accounts::login::memberships;
use crate::accounts::recovery::required_provider;
use crate::accounts::{SignedIn, password};
use crate::store::Tx;
use crate::store::identity::factors::{self, StoredFactor};
use crate::store::identity::logins;
use crate::{Error, System};
use governance::event::EventDetail;
use governance::ids::LoginId;
use governance::{Confirmation, Factor};
use serde_json::Value;
use std::net::IpAddr;

/// A user's response to a second-factor prompt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FactorResponse<'a> {
    /// A code from an authenticator app, or a recovery code.
    Code(&'a str),
    /// A passkey's signed response, with the challenge that the browser received.
    Passkey { challenge: &'a str, signed: &'a str },
}

/// Returns the options for `navigator.credentials.get`, or `None` if browsers don't support passkeys at the base URL.
///
/// With a `login`, only its passkeys are allowed. Without one, any passkey can log in, and the call is rate-limited by
/// IP address because each call creates a session.
#[operation]
pub async fn request_options(
    system: &System,
    login: Option<LoginId>,
    challenge: &str,
    address: IpAddr,
) -> Result<Option<Value>, Error> {
    let Some(site) = RelyingParty::for_system(system) else { return Ok(None) };
    let known = match login {
        Some(login) => load_credential_ids(system, login).await?,
        None => system.login_attempts().count_from_address(address).map(|()| Vec::new())?,
    };
    Ok(Some(site.request_options(challenge, &known, UserVerification::Required)))
}

/// Returns the `navigator.credentials.get` options for the second step of a login, where a security key needs no PIN.
#[operation]
pub async fn second_step_options(system: &System, login: LoginId, challenge: &str) -> Result<Option<Value>, Error> {
    let known = load_credential_ids(system, login).await?;
    Ok(RelyingParty::for_system(system)
        .map(|site| site.request_options(challenge, &known, UserVerification::Preferred)))
}

async fn load_credential_ids(system: &System, login: LoginId) -> Result<Vec<String>, Error> {
    let own = factors::list_for_login(&system.store.read().await?, login).await?;
    Ok(own.into_iter().filter_map(|own| own.credential).collect())
}

/// Confirms an action by a logged-in user. A passkey must verify its user by PIN or biometrics, because anyone at the
/// computer can touch a security key.
#[operation]
pub async fn confirm(system: &System, login: LoginId, answer: FactorResponse<'_>) -> Result<Confirmation, Error> {
    let confirmation = verify_factor(system, login, answer).await?;
    confirmation.ok_or_else(|| Error::field("passkey", t!(second_factor.passkey_cannot_confirm)))
}

/// Verifies a code or a passkey signature. Returns `None` for a passkey that confirmed user presence without verifying
/// the user.
async fn verify_factor(
    system: &System,
    login: LoginId,
    answer: FactorResponse<'_>,
) -> Result<Option<Confirmation>, Error> {
    system.login_attempts().count_second_factor(login)?;
    let tx = system.store.write().await?;
    let by = match answer {
        FactorResponse::Code(code) => {
            wrong_codes::check_limit(&tx, system, login).await?;
            match check_code(&tx, system, login, code).await {
                Err(wrong @ Error::Invalid(_)) => {
                    wrong_codes::record_and_commit(tx, system, login).await?;
                    return Err(wrong);
                }
                checked => Some(checked?),
            }
        }
        FactorResponse::Passkey { challenge, signed } => {
            let answer = passkey::PasskeyResponse::parse(signed)?;
            let own =
                find_passkey(&tx, &answer).await?.filter(|own| own.login == login).ok_or_else(unknown_passkey_error)?;
            check_passkey(&tx, system, &own, challenge, &answer).await?.verified.then_some(Factor::Passkey)
        }
    };
    tx.commit().await?;
    system.login_attempts().refund_second_factor(login);
    Ok(by.map(|by| Confirmation { by, at: system.now() }))
}

/// Verifies the second step of a login. A recovery code or a security key without a PIN completes the login, but the
/// result is then `None`, because neither can confirm an action. Of the two, only a recovery code allows changing
/// second factors.
#[operation]
pub async fn verify_second_step(
    system: &System,
    login: LoginId,
    answer: FactorResponse<'_>,
) -> Result<Option<Confirmation>, Error> {
    let code = match answer {
        FactorResponse::Code(code) if codes::is_recovery_code(code) => code,
        _ => return verify_factor(system, login, answer).await,
    };
    system.login_attempts().count_second_factor(login)?;
    let tx = system.store.write().await?;
    lock_for_change(&tx, login).await?;
    wrong_codes::check_limit(&tx, system, login).await?;
    if !factors::consume_recovery_code(&tx, login, &codes::fingerprint(code)).await? {
        wrong_codes::record_and_commit(tx, system, login).await?;
        return Err(Error::field("code", t!(second_factor.recovery_code_wrong)));
    }
    let left = factors::recovery_codes_left(&tx, login).await?;
    record_and_notify(&tx, system, login, FactorActor::Owner, &EventDetail::RecoveryCodeUsed { left }).await?;
    tx.commit().await?;
    Ok(None)
}

/// Logs in with only a passkey. The passkey must verify its user, which replaces the password. Users who have a
/// provider and no password are refused, because they would bypass the provider.
///
/// Fails with [`Error::BadCredentials`] if the user has no active membership, and with [`Error::Conflict`] if passwords
/// are turned off so that everyone uses single sign-on.
#[operation]
pub async fn log_in(
    system: &System,
    (challenge, signed): (&str, &str),
    address: IpAddr,
) -> Result<(SignedIn, Confirmation), Error> {
    password::require_enabled(system)?;
    system.login_attempts().count_from_address(address)?;
    let answer = passkey::PasskeyResponse::parse(signed)?;
    let tx = system.store.write().await?;
    let own = find_passkey(&tx, &answer).await?.ok_or_else(unknown_passkey_error)?;
    // The user handle is required, because nothing else identifies the user here.
    if answer.user.is_none() {
        return Err(invalid_passkey_error());
    }
    if !check_passkey(&tx, system, &own, challenge, &answer).await?.verified {
        return Err(Error::field("passkey", t!(second_factor.passkey_unverified)));
    }
    let login = logins::find(&tx, own.login).await?.ok_or_else(unknown_passkey_error)?;
    if let Some(provider) = required_provider(&tx, system, &login).await? {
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
    for app in factors::list_for_login(tx, login).await?.into_iter().filter(|own| own.factor == Factor::Code) {
        let step = codes::matching_step(&app.key, code, app.counter, now)?;
        if let Some(step) = step
            && factors::record_use(tx, &app, step, now).await?
        {
            return Ok(Factor::Code);
        }
    }
    Err(Error::field("code", t!(second_factor.code_wrong)))
}

/// Finds the passkey that sent the response, unless the response's user handle names another login.
async fn find_passkey(tx: &Tx, answer: &passkey::PasskeyResponse) -> Result<Option<StoredFactor>, Error> {
    let found = factors::find_by_credential(tx, &answer.id).await?;
    Ok(found.filter(|own| answer.user.as_ref().is_none_or(|user| *user == user_handle(own.login))))
}

async fn check_passkey(
    tx: &Tx,
    system: &System,
    stored: &StoredFactor,
    challenge: &str,
    answer: &passkey::PasskeyResponse,
) -> Result<PasskeyUse, Error> {
    let signed = RelyingParty::for_system(system)
        .and_then(|site| site.verify_assertion(challenge, answer, &stored.key))
        .ok_or_else(invalid_passkey_error)?;
    // If a passkey has a signature counter that doesn't increase, the passkey was cloned.
    let is_counter_valid = signed.counter > stored.counter || (signed.counter == 0 && stored.counter == 0);
    // Never reset `verifies_user`. A laptop can't verify its user while the lid is closed, but can again later.
    let stored =
        &StoredFactor { verifies_user: Some(signed.verified || stored.verifies_user == Some(true)), ..stored.clone() };
    if is_counter_valid && factors::record_use(tx, stored, signed.counter, system.now()).await? {
        Ok(signed)
    } else {
        Err(invalid_passkey_error())
    }
}

fn unknown_passkey_error() -> Error {
    Error::field("passkey", t!(second_factor.passkey_unknown))
}
