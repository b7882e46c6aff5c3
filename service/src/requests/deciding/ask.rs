//! Asks one chosen approver to decide.

use crate::requests::transition::{commit_with_view, record_outcome};
use crate::store::requests::nudges;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::ids::{MemberId, RequestId};
use governance::wire::requests::RequestView;

/// Notifies a member whose approval a pending request needs. Needs `requests.manage`, unless it's the caller's own
/// request. Not available to tokens.
///
/// Fails if that member's approval wouldn't help, or if they or too many others were asked recently.
#[operation]
pub async fn ask(system: &System, caller: &Caller, id: RequestId, approver: MemberId) -> Result<RequestView, Error> {
    caller.require_in_person(t!(errors.nudge))?;
    let (tx, now) = (system.store.write_as(caller).await?, system.now());
    let current = RequestWithFacts::load(&tx, caller.reader(), id, now).await?;
    let earlier = nudges::list(&tx, id).await?;
    let outcome = current.loaded.request.clone().ask(&current.facts, caller.member, approver, &earlier, now)?;
    let done = record_outcome(&tx, system, current, &outcome).await?;
    commit_with_view(tx, system, caller, done).await
}
