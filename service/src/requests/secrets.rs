//! Says who can see the secrets in a request's payload.

use crate::store::{facts, requests};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;

/// Everyone can, unless the target is restricted. Then only the requester, the owner of their token, the approvers and
/// members with `requests.manage` can.
#[operation]
pub async fn can_reveal_secrets(system: &System, caller: &Caller, id: RequestId) -> Result<bool, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    if !roster.has_restrictions() {
        return Ok(true);
    }
    Ok(requests::read(&tx, caller.reader(), id, system.now()).await?.can_reveal_secrets(caller.member, &roster))
}
