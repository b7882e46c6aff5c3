//! Reads a request's bound inputs: the files and the command line that its approval covers.

use crate::store::organization::facts;
use crate::store::requests::{self, bound_inputs as store};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::payloads::payload::BoundInputs;
use governance::wire::directory::TokenScope;

/// Returns a request's bound inputs, which are empty for most requests. Hides the command's secrets from
/// a caller who [can't reveal](governance::Request::can_reveal_secrets) them.
#[operation]
pub async fn bound_inputs(system: &System, caller: &Caller, id: RequestId) -> Result<BoundInputs, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.reader(), id, system.now()).await?;
    let can_reveal = request.can_reveal_secrets(caller.member, &facts::roster(&tx, caller.organization).await?);
    let bound = store::read(&tx, id).await?;
    Ok(if can_reveal { bound } else { reader::hide_command_secrets(&bound) })
}
