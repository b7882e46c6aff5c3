//! Who the bearer of a secret is.

use crate::store::tokens::{self, Opened};
use crate::{Caller, Error, System, TokenCaller, secret};
use chrono::TimeDelta;

/// How often a secret's last use is noted at most.
const PAUSE: TimeDelta = TimeDelta::minutes(1);

/// On whose behalf the bearer of a secret acts.
///
/// # Errors
/// [`Error::Unauthenticated`] where the token is unknown, expired or revoked, or its owner is not
/// active; [`Error::RateLimited`].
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
