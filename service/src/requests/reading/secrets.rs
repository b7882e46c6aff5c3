//! Checks whether a caller can see the secrets in a request's payload.

use crate::directory::begin_read;
use crate::store::organization::facts;
use crate::store::requests;
use crate::{Caller, Error, System};
use governance::ids::RequestId;

/// Everyone can, unless the target is restricted. Then only the requester, the owner of their token, the approvers and
/// members with `requests.manage` can.
#[operation]
pub async fn can_reveal_secrets(system: &System, caller: &Caller, id: RequestId) -> Result<bool, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    if !roster.has_restrictions() {
        return Ok(true);
    }
    Ok(requests::read(&tx, caller.reader(), id, system.now()).await?.can_reveal_secrets(caller.member, &roster))
}
