//! Allowing an older request to run after a newer one.

use super::act::act;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;

/// Allows an approved request to run although a newer one for the same has run since its approval: one's own request,
/// or any with `requests.manage`. What Countersign runs itself runs at once.
///
/// # Errors
/// [`Error::Conflict`] where no newer request stands in its way; a missing permission.
#[tracing::instrument(skip_all)]
pub async fn allow_older(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.scope(TokenScope::RequestsClaim)?;
    act(system, caller, id, |request, facts| {
        let allowed = request.allow_older(facts, caller.actor(), system.now())?;
        allowed.ok_or_else(|| Error::Conflict(t!(requests.not_superseded).to_owned()))
    })
    .await
}
