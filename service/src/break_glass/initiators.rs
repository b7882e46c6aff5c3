//! Lists the members who can start a break-glass session, so that others know whom to call.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::support::names::sort_key;

/// Returns their names, sorted. Every member can see them.
#[operation]
pub async fn initiators(system: &System, caller: &Caller) -> Result<Vec<String>, Error> {
    super::reject_api_token(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let members = roster.members().filter(|member| roster.has_permission(member.id, Permission::BreakGlassInitiate));
    let mut names = Vec::from_iter(members.map(|member| member.name.clone()));
    names.sort_by_cached_key(|name| sort_key(name));
    Ok(names)
}
