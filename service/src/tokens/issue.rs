//! Issues API tokens.

use super::{build_token, insert_and_record, secret};
use crate::store::Tx;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::tokens;
use crate::store::organization::facts;
use crate::{Caller, Error, Idempotency, System, input};
use chrono::TimeDelta;
use governance::wire::directory::{TokenBody, TokenIssued, TokenScope};
use governance::{FieldErrors, Permission, Timestamp};
use std::collections::BTreeSet;

/// Issues a token that the caller owns.
///
/// Fails with [`Error::TokenForbidden`] if the calling token requests more scopes or a later expiry than its own. Fails
/// with [`Error::Conflict`] if the idempotency key already issued a token, because its secret can't be shown again.
#[operation]
pub async fn issue(
    system: &System,
    caller: &Caller,
    body: TokenBody,
    key: Option<&Idempotency>,
) -> Result<TokenIssued, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::TokensManage).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let message = t!(tokens.already_created, id);
            return Err(Error::Conflict(message));
        }
        let mut errors = FieldErrors::default();
        let name = input::name(&mut errors, "name", &body.name);
        let parse = |text: &str| text.parse().ok();
        let scopes: BTreeSet<TokenScope> =
            input::find_all(&mut errors, "scopes", &body.scopes, parse, t!(tokens.not_a_scope));
        if body.scopes.is_empty() {
            errors.add("scopes", t!(tokens.needs_scope));
        }
        validate_lifetime(&mut errors, body.expires_in_days);
        errors.or(())?;
        let expires_at = body.expires_in_days.map(|days| system.now() + TimeDelta::days(days));
        let scopes: Vec<_> = scopes.into_iter().collect();
        ensure_no_escalation(&tx, caller, &scopes, expires_at).await?;
        let secret = secret::new();
        let token = build_token(system, caller.organization, caller.member, name, &secret, scopes, expires_at);
        insert_and_record(&tx, system, caller.actor(), &token).await?;
        record_created(&tx, caller, key, token.id.0, system.now()).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        tx.commit().await?;
        Ok(TokenIssued { token: token.into_view(&roster, system.now()), secret })
    })
    .await
}

/// Checks that a token's lifetime is between 1 and 3,650 days.
pub(crate) fn validate_lifetime(errors: &mut FieldErrors, days: Option<i64>) {
    if days.is_some_and(|days| !(1..=3650).contains(&days)) {
        errors.add("expiresInDays", t!(tokens.days_range));
    }
}

/// Fails with [`Error::TokenForbidden`] if the calling token would hand out a secret with more scopes or a later expiry
/// than its own.
pub(crate) async fn ensure_no_escalation(
    tx: &Tx,
    caller: &Caller,
    scopes: &[TokenScope],
    expires_at: Option<Timestamp>,
) -> Result<(), Error> {
    let Some(calling_token) = &caller.token else { return Ok(()) };
    if scopes.iter().any(|scope| !calling_token.scopes.contains(scope)) {
        return Err(Error::TokenForbidden(t!(tokens.more_scopes).to_owned()));
    }
    let limit = tokens::lock(tx, caller.organization, calling_token.id).await?.expires_at;
    if limit.is_some_and(|limit| expires_at.is_none_or(|expires_at| expires_at > limit)) {
        return Err(Error::TokenForbidden(t!(tokens.expires_later).to_owned()));
    }
    Ok(())
}
