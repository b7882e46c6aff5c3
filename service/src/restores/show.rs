//! Shows the last restore, and the requests that it holds.

use crate::store::Reader;
use crate::store::database::restores;
use crate::store::organization::{facts, organizations};
use crate::{Caller, Error, System};
use governance::Timestamp;
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RestoreOverview {
    pub at: Timestamp,
    pub is_checked: bool,
    /// The oldest first.
    pub held: Vec<HeldRequest>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldRequest {
    pub id: RequestId,
    pub can_confirm: bool,
}

/// Returns `None` if the organization was never restored. Every member can see it.
#[operation]
pub async fn show(system: &System, caller: &Caller) -> Result<Option<RestoreOverview>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let Some(restore) = facts.resources.restore() else { return Ok(None) };
    let approved = restores::list_approved(&tx, caller.reader(), restore, system.now()).await?;
    let held = approved.iter().filter(|request| request.is_held_by_restore(&facts)).map(|request| HeldRequest {
        id: request.id,
        can_confirm: request.check_can_confirm(caller.member, &facts).is_ok(),
    });
    Ok(Some(RestoreOverview { at: restore.at, is_checked: restore.is_checked, held: held.collect() }))
}

/// Returns the time of the last restore, unless an admin has checked the organization since.
#[operation]
pub async fn unchecked_since(system: &System, caller: &Caller) -> Result<Option<Timestamp>, Error> {
    let resources = facts::resources(&system.store.read().await?, caller.organization).await?;
    Ok(resources.restore().filter(|restore| !restore.is_checked).map(|restore| restore.at))
}

/// Counts the requests that restores hold, in all organizations. Only for the server's administrator.
#[operation]
pub async fn count_held(system: &System) -> Result<usize, Error> {
    let (tx, mut count) = (system.store.for_long_work().read().await?, 0);
    for organization in organizations::list_ids(&tx).await? {
        let facts = facts::load(&tx, organization).await?;
        let Some(restore) = facts.resources.restore() else { continue };
        let approved = restores::list_approved(&tx, Reader::system(organization), restore, system.now()).await?;
        count += approved.iter().filter(|request| request.is_held_by_restore(&facts)).count();
    }
    Ok(count)
}
