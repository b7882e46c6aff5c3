//! Finds what an approver must know before they approve, beyond the request's view.

use crate::store::Tx;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::superseding;
use crate::{Caller, Error};
use governance::Timestamp;
use governance::ids::RequestId;
use governance::timing::superseding::Cutoff;

/// Returns a sentence if break-glass or a later plan has outdated the request or its planned start has passed, and for
/// each policy that the caller's approval as a delegate would leave without enough approvers.
pub(in crate::requests) async fn load_warnings(
    tx: &Tx,
    caller: &Caller,
    current: &RequestWithFacts,
    now: Timestamp,
) -> Result<Vec<String>, Error> {
    let (request, facts) = (&current.loaded.request, &current.facts);
    let fix = find_outdating_request(tx, current, now).await?;
    let outdated = fix.map(|(id, number)| match current.loaded.request.outage_record == Some(id) {
        true => t!(requests.outdated_by_outage, number),
        false if current.loaded.request.verified_run.plan.is_some() => t!(requests.outdated_by_plan, number),
        false => t!(requests.outdated_by_break_glass, number),
    });
    let start = outdated.or_else(|| request.late_start_warning(facts, now));
    let access = request.lost_access_warning(facts);
    Ok(start.into_iter().chain(access).chain(request.delegate_warnings(caller.member, &facts.roster)).collect())
}

/// Returns the request that would hold a pending one even after its approval.
pub(in crate::requests) async fn find_outdating_request(
    tx: &Tx,
    current: &RequestWithFacts,
    now: Timestamp,
) -> Result<Option<(RequestId, u64)>, Error> {
    if current.loaded.hints.absent.newer_run {
        return Ok(None);
    }
    superseding::find_newer_run(tx, current.loaded.organization, &current.loaded.request, Cutoff::reviewed(now), now)
        .await
}
