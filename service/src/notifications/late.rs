//! Sends deferred notifications. A request with very many approvers notifies them in batches, soon after it's stored.

use crate::blocking::blocking;
use crate::store::notifications::{
    DeferredNotifications, RequestKey, find_deferred, list_deferred, write_deferred_batch,
};
use crate::store::{Reader, facts, requests};
use crate::{Error, System};
use governance::StateName;

const MAX_REQUESTS_PER_ROUND: u64 = 50;

/// The number of members notified in one transaction. Other writers wait for that transaction.
const MEMBER_BATCH_SIZE: usize = 500;

/// Runs one round, and returns the number of requests whose notifications were sent. A failure with one request is
/// logged and doesn't affect the others.
#[operation]
pub async fn run(system: &System) -> Result<usize, Error> {
    let waiting = list_deferred(&system.store.read().await?, MAX_REQUESTS_PER_ROUND).await?;
    let mut done = 0;
    for about in waiting {
        match notify_approvers(system, about).await {
            Ok(()) => done += 1,
            Err(error) => drop(error.log(&format!("failed to notify the approvers of request {}", about.request))),
        }
    }
    Ok(done)
}

async fn notify_approvers(system: &System, about: RequestKey) -> Result<(), Error> {
    loop {
        let tx = system.store.write().await?;
        let roster = facts::load_for_change(&tx, about.organization).await?.roster;
        let request = requests::load_for_update(&tx, Reader::system(about.organization), about.request, system.now())
            .await?
            .request;
        let Some(late) = find_deferred(&tx, about.request).await? else { return Ok(()) };
        // Correct `ended` if the request has returned to pending since its notifications were deferred.
        let late = DeferredNotifications { ended: late.ended && request.state.name() != StateName::Pending, ..late };
        let approvers = blocking(move || request.awaited_approvers(&roster)).await?;
        let is_complete = write_deferred_batch(&tx, about, &late, approvers, MEMBER_BATCH_SIZE).await?;
        tx.commit().await?;
        if is_complete {
            return Ok(());
        }
    }
}
