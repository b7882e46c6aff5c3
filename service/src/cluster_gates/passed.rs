//! Lists the changes that passed under a request whose payload doesn't show them.

use crate::store::cluster_gates::{permits, records};
use crate::store::organization::facts;
use crate::store::requests::{self, issued_credentials};
use crate::{Caller, Error, System};
use governance::StateName;
use governance::ids::RequestId;
use governance::wire::cluster_gates::PassedChanges;
use governance::wire::directory::TokenScope;

/// Returns the changes under approved access, or those that a Helm release included. Every member can see them.
#[operation]
pub async fn passed(system: &System, caller: &Caller, id: RequestId) -> Result<PassedChanges, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let (tx, now) = (system.store.read().await?, system.now());
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.reader(), id, now).await?;
    let mut passed = PassedChanges { items: records::list(&tx, id).await?, ..PassedChanges::default() };
    if request.is_access() && request.state_at(now) == StateName::Executing {
        passed.access_ends_at = match issued_credentials::find(&tx, &request).await? {
            Some(issued) => Some(issued.expires_at),
            None => permits::find(&tx, caller.organization, id).await?.map(|permit| permit.due_at),
        };
        passed.can_end_access = request.can_end_access(caller.member, &facts::load(&tx, caller.organization).await?);
    }
    Ok(passed)
}
