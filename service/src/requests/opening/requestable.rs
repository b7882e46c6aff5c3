//! Finds the actions and targets that the caller can request.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::gate::Requestable;

/// Needs `requests.open`.
#[operation]
pub async fn requestable(system: &System, caller: &Caller) -> Result<Requestable, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    Ok(Requestable::for_member(caller.member, &facts, system.now()))
}
