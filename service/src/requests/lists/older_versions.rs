//! Counts pending requests that still use an older version of a policy.

use crate::store::database::cache::open_requests::{PolicyVersionKey, with_open_requests};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::StateName;
use governance::ids::TemplateId;
use governance::wire::directory::TokenScope;

/// Returns the number of pending requests that can be re-evaluated, because the policy has a newer version.
#[operation]
pub async fn count_on_older_versions(system: &System, caller: &Caller, policy: TemplateId) -> Result<u64, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let policies = facts::load(&tx, caller.organization).await?.policies;
    let is_older = |(id, version): &PolicyVersionKey| {
        *id == policy && policies.newer_version(policy, version.unsigned_abs()).is_some()
    };
    let now = system.now();
    let limit = caller.reader().limit(&tx).await?;
    with_open_requests(&tx, caller.organization, |all| {
        let readable = all.readable_under(limit.as_ref());
        all.iter()
            .filter(|request| readable.includes(request))
            .filter(|request| {
                request.is_in_state(StateName::Pending, now) && request.pending_policies.iter().any(is_older)
            })
            .count() as u64
    })
    .await
}
