//! Cancels a request.

use crate::requests::transition::apply_transition;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::{RequestView, check_text};

/// Cancels a pending or approved request. Needs `requests.manage`, unless it's the caller's own request, or an approved
/// one that they can approve. Fails with [`governance::Refusal::Closed`] in any other state.
#[operation]
pub async fn cancel(system: &System, caller: &Caller, id: RequestId, comment: &str) -> Result<RequestView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let comment = check_text("comment", comment)?;
    apply_transition(system, caller, id, |request, facts| {
        Ok(request.cancel(facts, caller.actor(), &comment, system.now())?)
    })
    .await
}
