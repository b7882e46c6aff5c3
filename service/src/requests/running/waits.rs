//! Records when approved requests begin and stop to wait, which moves their deadlines and wakes their executors.

use super::execute;
use crate::outbox::postpone_delay;
use crate::store::outgoing::request_jobs;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, queue, waits};
use crate::store::{Reader, Tx};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::{OrganizationId, RequestId};

const BATCH_SIZE: u64 = 200;

/// If a check is later than this, no server ran when it was due. A wait that began then is recorded from then on.
const MAX_LATENESS: TimeDelta = TimeDelta::minutes(1);

/// Records a change of the request's wait, if there is one.
pub(crate) async fn update(tx: &Tx, mut current: RequestWithFacts, now: Timestamp) -> Result<RequestWithFacts, Error> {
    let request = &current.loaded.request;
    let is_approved = request.state.name() == governance::StateName::Approved;
    if let Some(outcome) = is_approved.then(|| request.clone().update_wait(&current.facts, now)).flatten() {
        return current.record(tx, &outcome, now).await;
    }
    // A wait for the executor turns into one for a freeze without an event, because neither has a known end.
    if is_approved && request.wait.is_some() && !request.waits_only_for_executor() {
        queue::join(tx, &mut current.loaded).await?;
    }
    Ok(current)
}

/// Checks the requests that are due, and returns how many changed. A failure with one is logged and doesn't affect the
/// others.
pub(in crate::requests) async fn run(system: &System) -> Result<usize, Error> {
    let due = waits::due(&system.store.read().await?, system.now(), BATCH_SIZE).await?;
    let mut changed = 0;
    for (organization, id, due_at) in due {
        match check(system, organization, id, due_at).await {
            Ok(has_changed) => changed += usize::from(has_changed),
            Err(error) => {
                error.log(&format!("failed to check whether request {id} waits"));
                let tx = system.store.write().await?;
                waits::set_wake_time(&tx, id, Some(system.now() + postpone_delay(&error))).await?;
                tx.commit().await?;
            }
        }
    }
    Ok(changed)
}

async fn check(system: &System, organization: OrganizationId, id: RequestId, due_at: Timestamp) -> Result<bool, Error> {
    let (tx, now) = (system.store.write().await?, system.now());
    if now - due_at > MAX_LATENESS {
        let RequestWithFacts { loaded, facts } =
            RequestWithFacts::load(&tx, Reader::system(organization), id, due_at).await?;
        let unrecorded = Some(&loaded.request).filter(|request| request.wait.is_none());
        if let Some(outcome) = unrecorded.and_then(|request| request.clone().update_wait_as_of(&facts, due_at, now)) {
            requests::record(&tx, &loaded, &outcome, &facts).await?;
        }
    }
    let current = RequestWithFacts::load(&tx, Reader::system(organization), id, now).await?;
    let before = current.loaded.request.wait;
    let current = update(&tx, current, now).await?;
    let after = current.loaded.request.wait;
    waits::set_wake_time(&tx, id, current.loaded.request.next_wait_check(&current.facts, now)).await?;
    if before.is_some() && after.is_none() {
        request_jobs::keep_overdue(&tx, id, due_at, now).await?;
        execute::run_if_approved(&tx, system, current).await?;
    }
    tx.commit().await?;
    Ok(before != after)
}
