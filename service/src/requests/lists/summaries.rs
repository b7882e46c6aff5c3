//! Reads the summaries of changes that lists leave out, for rows that count their dangers.

use crate::store::requests::payloads;
use crate::{Caller, Error, System};
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;

/// Gives each request that has a danger its summary. Makes no query if none has one.
#[operation]
pub async fn add_summaries(system: &System, caller: &Caller, requests: &mut [RequestView]) -> Result<(), Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let dangerous = requests.iter().filter(|request| !request.payload.dangers.is_empty());
    let ids = Vec::from_iter(dangerous.map(|request| request.id));
    if ids.is_empty() {
        return Ok(());
    }
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let ids = caller.reader().readable(&tx, ids, system.now()).await?;
    let mut found = payloads::summaries(&tx, caller.organization, &ids).await?;
    for request in requests {
        request.payload.summary = found.remove(&request.id);
    }
    Ok(())
}
