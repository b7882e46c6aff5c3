//! Reads whose approvals counted when a request was claimed or ended.

use crate::store::organization::facts;
use crate::store::requests::{self, request_history};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;

/// Returns descriptions such as "Priya (SRE at the time)". Empty if the request is open, or ended before 0.4.0.
#[operation]
pub async fn approvers(system: &System, caller: &Caller, id: RequestId) -> Result<Vec<String>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.reader(), id, system.now()).await?;
    let history = request_history::load(&tx, caller.organization, &[id]).await?.remove(&id).unwrap_or_default();
    Ok(history.approvers(&request, &facts::load(&tx, caller.organization).await?))
}
