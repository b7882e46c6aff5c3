//! Saves an issuer's token, which turns its re-runs on.

use super::{HostAccess, HostAccount, HostError, HostErrorKind, list_tokens, record_token_change};
use crate::service_accounts::authorize;
use crate::store::Tx;
use crate::store::identity::code_host_tokens::{self, CodeHostToken};
use crate::store::organization::facts;
use crate::store::outgoing::request_jobs;
use crate::{Caller, Error, System};
use governance::reporting::evidence::TokenChange;
use governance::wire::service_accounts::CodeHostTokenView;
use governance::{CodeHost, Member, Roster};
use secrecy::{ExposeSecret, SecretString};

const MAX_SECRET_BYTES: usize = 1_000;

/// Asks the code host for the token's account, and saves the token in place of an earlier one. Re-runs that have
/// failed are tried again.
///
/// Fails with [`Error::Invalid`] on `issuer` if no pipeline trusts it, and on `secret` if the host doesn't confirm the
/// token, or if its account is a member's.
#[operation]
pub async fn save_token(
    system: &System,
    caller: &Caller,
    issuer: &str,
    secret: &SecretString,
) -> Result<CodeHostTokenView, Error> {
    let CodeHostTokenView { host, issuer, .. } = find_issuer(&system.store.read().await?, caller, issuer).await?;
    let access = HostAccess::new(host, &issuer, parse_secret(secret)?);
    let account = system.code_hosts()?.identify(&access).await.map_err(|error| explain(&access, error))?;

    let tx = system.store.write_as(caller).await?;
    let before = find_issuer(&tx, caller, &issuer).await?.account;
    // Countersign ignores the account as a job's starter, so a member who owns it could approve their own job.
    if let Some(member) = find_owner(host, &account, &facts::roster(&tx, caller.organization).await?) {
        return Err(Error::field("secret", t!(reruns.members_account, account = account.name, member = member.name)));
    }
    let api_host = host.api_host(&issuer);
    let change = match before {
        Some(before) => t!(reruns.replaced, host = api_host, before, after = account.name),
        None => t!(reruns.saved, host = api_host, account = account.name),
    };
    let token = CodeHostToken {
        organization: caller.organization,
        host,
        issuer,
        secret: access.token,
        account_id: account.id,
        account_name: account.name,
        saved_at: system.now(),
        refusal: None,
        paused_until: None,
    };
    code_host_tokens::save(&tx, &token).await?;
    request_jobs::try_new_token(&tx, &token).await?;
    record_token_change(&tx, caller.organization, caller.actor(), TokenChange::Saved, change, token.saved_at).await?;
    let saved = find_issuer(&tx, caller, &token.issuer).await?;
    tx.commit().await?;
    Ok(saved)
}

async fn find_issuer(tx: &Tx, caller: &Caller, issuer: &str) -> Result<CodeHostTokenView, Error> {
    authorize(tx, caller).await?;
    let found = list_tokens::find(tx, caller.organization, issuer).await?;
    found.ok_or_else(|| Error::field("issuer", t!(reruns.unknown_issuer)))
}

fn parse_secret(secret: &SecretString) -> Result<SecretString, Error> {
    // Copying a token can add invisible characters around it.
    let text = secret.expose_secret().trim_matches(|character: char| !character.is_ascii_graphic());
    if text.is_empty() {
        return Err(Error::field("secret", t!(errors.required)));
    }
    if text.len() > MAX_SECRET_BYTES || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(Error::field("secret", t!(reruns.not_a_token)));
    }
    Ok(text.into())
}

fn explain(access: &HostAccess, HostError { kind, answer, .. }: HostError) -> Error {
    let url = &access.api_url;
    let message = match kind {
        HostErrorKind::TokenRefused | HostErrorKind::Refused => t!(reruns.not_accepted, url, answer),
        HostErrorKind::Unavailable => t!(reruns.not_checked, url, answer),
    };
    Error::field("secret", message)
}

fn find_owner<'a>(host: CodeHost, account: &HostAccount, roster: &'a Roster) -> Option<&'a Member> {
    let by_email = account.email.as_deref().and_then(|email| roster.find_by_identity(email));
    roster.member_at(host, &account.name).or(by_email)
}
