//! The caller's permissions, for navigation only. Each operation checks permissions in its own transaction.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use std::collections::BTreeSet;

/// Returns the permissions that the caller currently has through org roles.
///
/// Fails with [`Error::Unauthenticated`] if the caller is no longer an active member.
#[operation]
pub async fn permissions(system: &System, caller: &Caller) -> Result<BTreeSet<Permission>, Error> {
    system.store.read().await?.permissions(caller).await
}

#[operation]
pub async fn is_service_account(system: &System, caller: &Caller) -> Result<bool, Error> {
    let roster = facts::roster(&system.store.read().await?, caller.organization).await?;
    Ok(roster.service_account(caller.member).is_some())
}
