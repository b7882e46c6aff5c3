//! Issues a service account's API tokens: tokens with a secret, and tokens that trust a pipeline's ID tokens.

use super::{begin_authorized_write, check_can_grant_scopes, event_subject};
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::makers;
use crate::store::identity::service_accounts::{self as store, ServiceAccountRecord};
use crate::store::identity::tokens as kept;
use crate::store::identity::tokens::Token;
use crate::tokens::{build_token, ensure_no_escalation, insert_and_record, new_secret, validate_lifetime};
use crate::{Caller, Error, Idempotency, System, input};
use chrono::TimeDelta;
use governance::delivery::pipelines::TrustedPipelineBody;
use governance::event::EventDetail;
use governance::ids::{MemberId, TokenId};
use governance::organization::people::Roster;
use governance::wire::directory::{TokenIssued, TokenView};
use governance::wire::service_accounts::AccountTokenBody;
use governance::{CodeHost, FieldErrors, Timestamp};
use messages::outgoing::Endpoint;

/// Issues an API token with the service account's scopes. The caller needs every permission that the scopes carry.
///
/// Fails with [`Error::Conflict`] if the service account is inactive, or if the idempotency key has already issued a
/// token, whose secret can't be shown again.
#[operation]
pub async fn issue(
    system: &System,
    caller: &Caller,
    id: MemberId,
    body: AccountTokenBody,
    key: Option<&Idempotency>,
) -> Result<TokenIssued, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let (tx, roster) = begin_authorized_write(system, caller).await?;
        let account = store::find(&tx, caller.organization, id).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let message = t!(tokens.account_token_already_created, id);
            return Err(Error::Conflict(message));
        }
        let mut errors = FieldErrors::default();
        let name = input::name(&mut errors, "name", &body.name);
        validate_lifetime(&mut errors, body.expires_in_days);
        errors.or(())?;
        let expires_at = body.expires_in_days.map(|days| system.now() + TimeDelta::days(days));
        check_can_issue(&tx, caller, &account, expires_at, &roster).await?;
        let secret = new_secret();
        let secret_id = system.new_id();
        let base = build_token(system, caller.organization, id, name, &secret, account.scopes, expires_at);
        let token = Token { secret_id: Some(secret_id), ..base };
        tx.evidence().create_token_secret(token.id);
        tx.evidence().set_token_owner(id);
        insert_and_record(&tx, system, caller.actor(), &token).await?;
        makers::save_secret(&tx, caller, token.id, secret_id).await?;
        record_created(&tx, caller, key, token.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(TokenIssued { token: token.into_view(&roster, system.now()), secret })
    })
    .await
}

/// Makes a service account trust a pipeline, whose jobs can then exchange their ID tokens for secrets ([`super::job`]).
/// The trust is stored as a token, and ends when that token is revoked. Requires the same permissions as [`issue`].
#[operation]
pub async fn trust(
    system: &System,
    caller: &Caller,
    id: MemberId,
    body: TrustedPipelineBody,
    key: Option<&Idempotency>,
) -> Result<TokenView, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let (tx, roster) = begin_authorized_write(system, caller).await?;
        let account = store::find(&tx, caller.organization, id).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let token = kept::lock(&tx, caller.organization, TokenId(id)).await?;
            return Ok(token.into_view(&roster, system.now()));
        }
        let pipeline = body.check()?;
        let bots = body.check_bots()?;
        // The server fetches keys from the issuer, so the egress rules apply.
        Endpoint::validate("issuer", &pipeline.issuer, system.egress())?;
        check_can_issue(&tx, caller, &account, None, &roster).await?;
        let allow_merge_queue = body.allow_merge_queue && pipeline.host == CodeHost::GitHub;
        let mut description = pipeline.describe();
        if allow_merge_queue {
            description = t!(tokens.with_merge_queue, pipeline = description);
        }
        if !bots.is_empty() {
            description = t!(tokens.with_bots, pipeline = description, bots = bots.join(", "));
        }
        // The secret is discarded, so no one can authenticate with it.
        let base =
            build_token(system, caller.organization, id, description.clone(), &new_secret(), account.scopes, None);
        let secret_id = system.new_id();
        let token = Token {
            prefix: String::new(),
            pipeline: Some(pipeline),
            allow_merge_queue,
            bots,
            secret_id: Some(secret_id),
            ..base
        };
        kept::insert(&tx, &token).await?;
        makers::save_secret(&tx, caller, token.id, secret_id).await?;
        let detail = EventDetail::ServiceAccountChanged {
            change: t!(tokens.trusted_jobs, name = account.name, pipeline = description),
        };
        events::record(&tx, system, caller, event_subject(&account.name), detail).await?;
        record_created(&tx, caller, key, token.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(token.into_view(&roster, system.now()))
    })
    .await
}

/// Checks that the service account is active, and that its new token grants no more access than the caller has.
async fn check_can_issue(
    tx: &Tx,
    caller: &Caller,
    account: &ServiceAccountRecord,
    expires_at: Option<Timestamp>,
    roster: &Roster,
) -> Result<(), Error> {
    if !account.active {
        return Err(Error::Conflict(t!(tokens.account_inactive, name = account.name)));
    }
    check_can_grant_scopes(caller, &account.scopes, roster)?;
    ensure_no_escalation(tx, caller, &account.scopes, expires_at).await
}
