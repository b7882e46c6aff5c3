//! Authenticates API calls by their bearer token.

use crate::store::identity::tokens::{self, TokenMatch};
use crate::{Caller, Error, System, TokenCaller, secret};
use chrono::TimeDelta;

/// The minimum time between two updates of a secret's last use.
const LAST_USED_UPDATE_INTERVAL: TimeDelta = TimeDelta::minutes(1);

/// Returns the caller that a token's secret acts for.
///
/// Fails with [`Error::Unauthenticated`] if the token is unknown, expired or revoked, or its owner is inactive. Fails
/// with [`Error::RateLimited`] if the token has exceeded its rate limit.
#[operation]
pub async fn authenticate(system: &System, secret: &str) -> Result<Caller, Error> {
    let now = system.now();
    let tx = system.store.read_autocommit().await?;
    let found = tokens::by_hash(&tx, &secret::fingerprint(secret), now).await?;
    let found = found.filter(|found| found.token.is_usable(now)).ok_or(Error::Unauthenticated)?;
    let TokenMatch { token, owner_name: owner, is_previous_secret: previous, started_by } = found;
    drop(tx);
    system.check_token_rate(token.id)?;
    let last_used = if previous { token.previous_used_at } else { token.last_used_at };
    if last_used.is_none_or(|at| at + LAST_USED_UPDATE_INTERVAL <= now) {
        let tx = system.store.write().await?;
        tokens::record_use(&tx, token.id, previous, now, LAST_USED_UPDATE_INTERVAL).await?;
        tx.commit().await?;
    }
    let secret = if previous { token.previous_secret_id } else { token.secret_id };
    Ok(Caller {
        organization: token.organization,
        member: token.owner,
        name: owner,
        token: Some(TokenCaller { id: token.id, secret, scopes: token.scopes, started_by }),
        on_page: false,
        confirmed: None,
        revision: None,
    })
}
