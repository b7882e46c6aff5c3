//! Allows an older request to run after a newer one.

use crate::requests::transition::apply_transition;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;

/// Allows an approved request to run even though a newer request for the same action and target has run since its
/// approval. Needs `requests.manage`, unless it's the caller's own request. If Countersign is the executor, the request
/// runs immediately.
///
/// Fails with [`Error::Conflict`] if no newer request blocks it.
#[operation]
pub async fn allow_older(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    apply_transition(system, caller, id, |request, facts| {
        let allowed = request.allow_older(facts, caller.actor(), system.now())?;
        allowed.ok_or_else(|| Error::Conflict(t!(requests.not_superseded).to_owned()))
    })
    .await
}
