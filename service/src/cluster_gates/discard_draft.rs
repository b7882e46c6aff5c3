//! Deletes a draft.

use super::draft;
use crate::store::cluster_gates::permits;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Refusal;
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;

/// Needs `requests.manage`, unless it's the caller's own draft. No event records it, since no one was asked.
#[operation]
pub async fn discard_draft(system: &System, caller: &Caller, id: RequestId) -> Result<(), Error> {
    caller.require_scope(TokenScope::RequestsOpen)?;
    let tx = system.store.write_as(caller).await?;
    let permit = permits::find(&tx, caller.organization, id).await?.ok_or(Refusal::RequestNotFound)?;
    draft::check_can_manage(&permit, caller.member, &facts::load(&tx, caller.organization).await?)?;
    if !permit.stage.is_draft() {
        return Err(Error::Conflict(t!(cluster_gate.draft_opened).to_owned()));
    }
    permits::delete(&tx, id).await?;
    tx.commit().await
}
