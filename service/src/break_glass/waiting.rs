//! Lists the requests that the holder of a break-glass session can let through.

use super::reject_api_token;
use crate::store::break_glass;
use crate::store::organization::facts;
use crate::{Caller, Error, System, requests};
use governance::wire::requests::RequestView;

/// Returns the newest waiting requests that the caller's active session covers, also private ones.
#[operation]
pub async fn waiting_requests(system: &System, caller: &Caller) -> Result<Vec<RequestView>, Error> {
    reject_api_token(caller)?;
    let (tx, now) = (system.store.read().await?, system.now());
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let Some(session) = facts.sessions.for_holder(caller.member, now) else { return Ok(Vec::new()) };
    let near = break_glass::waiting_near(&tx, caller.reader(), &session.grant, now).await?;
    drop(tx);
    let ids =
        Vec::from_iter(near.iter().filter(|request| request.is_within(session, &facts)).map(|request| request.id));
    if ids.is_empty() { Ok(Vec::new()) } else { requests::show_all(system, caller, &ids).await }
}
