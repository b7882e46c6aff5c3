//! Ends approved access before its time.

use crate::requests::transition::apply_transition;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;

/// Ends running access, so that no further change passes. Its requester, its approvers and members with
/// `requests.manage` can end it.
#[operation]
pub async fn end_access(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    apply_transition(system, caller, id, |request, facts| {
        Ok(request.end_access(facts, caller.actor(), system.now())?)
    })
    .await
}
