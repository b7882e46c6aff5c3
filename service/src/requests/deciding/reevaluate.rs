//! Re-evaluates a request under the current policies.

use crate::requests::transition;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::RequestId;
use governance::wire::requests::RequestView;

/// Moves a pending request to the current versions of its policies. Needs `policies.manage`. Fails with
/// [`governance::Refusal::NothingNewer`] if it already uses them.
#[operation]
pub async fn reevaluate(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    let read = system.store.read().await?;
    read.authorize(caller, Permission::PoliciesManage).await?;
    drop(read);
    transition::apply_transition(system, caller, id, |request, facts| {
        Ok(request.reevaluate(facts, caller.actor(), system.now())?)
    })
    .await
}
