//! Checks whether a caller can see the secrets in a draft's payload.

use super::draft;
use crate::directory::begin_read;
use crate::memory::MAX_WAIT;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::RequestId;

/// Only those who can submit the draft can.
#[operation]
pub async fn can_reveal_draft_secrets(system: &System, caller: &Caller, id: RequestId) -> Result<bool, Error> {
    let tx = begin_read(system, caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let Some(found) = draft::read(system, caller.organization, id, MAX_WAIT).await? else { return Ok(false) };
    Ok(draft::check_can_manage(&found.permit, caller.member, &facts).is_ok())
}
