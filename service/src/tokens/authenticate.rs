//! Authenticates API calls by their bearer token.

use crate::store::tokens::{self, Opened};
use crate::{Caller, Error, System, TokenCaller, secret};
use chrono::TimeDelta;

/// The minimum time between two updates of a secret's last use.
const PAUSE: TimeDelta = TimeDelta::minutes(1);

/// Returns the caller that a token's secret acts for.
///
/// Fails with [`Error::Unauthenticated`] if the token is unknown, expired or revoked, or its owner is inactive. Fails
/// with [`Error::RateLimited`] if the token has exceeded its rate limit.
#[tracing::instrument(skip_all)]
pub async fn authenticate(system: &System, secret: &str) -> Result<Caller, Error> {
    let now = system.now();
    let tx = system.store.read_single().await?;
    let found = tokens::by_hash(&tx, &secret::fingerprint(secret), now).await?;
    let found = found.filter(|found| found.token.usable(now)).ok_or(Error::Unauthenticated)?;
    let Opened { token, owner, previous, started_by } = found;
    drop(tx);
    system.count_token(token.id)?;
    let noted = if previous { token.previous_used_at } else { token.last_used_at };
    if noted.is_none_or(|at| at + PAUSE <= now) {
        let tx = system.store.write().await?;
        tokens::used(&tx, token.id, previous, now, PAUSE).await?;
        tx.commit().await?;
    }
    Ok(Caller {
        organization: token.organization,
        member: token.owner,
        name: owner,
        token: Some(TokenCaller { id: token.id, scopes: token.scopes, started_by }),
        on_page: false,
        confirmed: None,
    })
}
