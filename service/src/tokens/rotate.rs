//! Rotates the secret of an API token.

use super::issue::{ensure_no_escalation, validate_lifetime};
use super::secret;
use crate::secret::fingerprint;
use crate::service_accounts::check_can_grant_scopes;
use crate::store::audit::events;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::{makers, tokens};
use crate::store::organization::facts;
use crate::{Caller, Error, Idempotency, System};
use chrono::TimeDelta;
use governance::event::EventDetail;
use governance::ids::TokenId;
use governance::support::fields::check_hours;
use governance::wire::directory::{RotateTokenBody, TokenIssued};
use governance::{FieldErrors, Permission};

/// Replaces a token's secret. The replaced secret stays valid for a while, so that pipelines can switch over. Any older
/// secret stops working immediately.
///
/// Only the owner can rotate a token, because the new secret acts as the owner. A service account's token needs the
/// permission to manage members instead.
///
/// Fails with:
///
/// - [`Error::NotYourToken`] for another member's token.
/// - [`Error::TokenForbidden`] if the calling token has fewer scopes or an earlier expiry than the rotated one.
/// - [`Error::Conflict`] if the token is revoked, expired or has no secret, or the idempotency key already rotated it.
#[operation]
pub async fn rotate(
    system: &System,
    caller: &Caller,
    id: TokenId,
    body: RotateTokenBody,
    key: Option<&Idempotency>,
) -> Result<TokenIssued, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::TokensManage).await?;
        let mut token = tokens::lock(&tx, caller.organization, id).await?;
        if find_created(&tx, caller, key).await?.is_some() {
            let message = t!(tokens.already_rotated);
            return Err(Error::Conflict(message.to_owned()));
        }
        let roster = facts::roster(&tx, caller.organization).await?;
        if roster.service_account(token.owner).is_some() {
            tx.authorize(caller, Permission::MembersManage).await?;
            check_can_grant_scopes(caller, &token.scopes, &roster)?;
        } else if token.owner != caller.member {
            return Err(Error::NotYourToken);
        }
        if token.pipeline.is_some() {
            return Err(Error::Conflict(t!(tokens.no_secret).to_owned()));
        }
        let now = system.now();
        if !token.is_usable(now) {
            return Err(Error::Conflict(t!(tokens.revoked_or_expired).to_owned()));
        }
        let mut errors = FieldErrors::default();
        let hours = check_hours(&mut errors, "keepPreviousHours", body.keep_previous_hours);
        validate_lifetime(&mut errors, body.expires_in_days);
        errors.or(())?;
        if let Some(days) = body.expires_in_days {
            token.expires_at = Some(now + TimeDelta::days(days));
        }
        ensure_no_escalation(&tx, caller, &token.scopes, token.expires_at).await?;

        let secret = secret::new();
        let previous = std::mem::replace(&mut token.secret_hash, fingerprint(&secret));
        token.prefix = secret::display_prefix(&secret);
        token.previous = (hours > 0).then(|| (previous, now + TimeDelta::hours(hours.into())));
        token.previous_used_at = None;
        if roster.service_account(token.owner).is_some() {
            let secret_id = system.new_id();
            token.previous_secret_id = token.secret_id.replace(secret_id);
            makers::save_secret(&tx, caller, token.id, secret_id).await?;
            tx.evidence().create_token_secret(token.id);
            tx.evidence().set_token_owner(token.owner);
        }
        tokens::save_rotation(&tx, &token).await?;
        let detail = EventDetail::TokenRotated { previous_hours: hours };
        events::record(&tx, system, caller, t!(subjects.token, name = token.name), detail).await?;
        record_created(&tx, caller, key, token.id.0, now).await?;
        tx.commit().await?;
        Ok(TokenIssued { token: token.into_view(&roster, now), secret })
    })
    .await
}
