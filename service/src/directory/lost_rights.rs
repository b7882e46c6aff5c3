//! Ends what a member holds, once they lose the right to it. It stays ended if they get that right back.

use crate::break_glass::ending::end_unauthorized_sessions;
use crate::store::organization::facts;
use crate::store::requests::{self, issued_credentials};
use crate::store::{Reader, Tx};
use crate::{Error, System};
use governance::event::Actor;
use governance::ids::OrganizationId;

/// Ends the break-glass sessions and the access whose holders can no longer have them. Call this after writing a change
/// to members, service accounts or roles. The organization must be locked.
pub(crate) async fn end_sessions_and_access(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    by: Actor,
) -> Result<(), Error> {
    end_unauthorized_sessions(tx, system, organization, by).await?;
    let mut running = issued_credentials::running_accesses(tx).await?;
    running.retain(|(owner, _)| *owner == organization);
    if running.is_empty() {
        return Ok(());
    }
    let facts = facts::load(tx, organization).await?;
    let now = system.now();
    for (_, id) in running {
        let loaded = requests::load_for_update(tx, Reader::system(organization), id, now).await?;
        if let Some(ended) = loaded.request.clone().end_access_if_holder_lost_right(&facts, by, now) {
            requests::record(tx, &loaded, &ended, &facts).await?;
        }
    }
    Ok(())
}
