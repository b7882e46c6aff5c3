//! Sends deferred notifications. A request with very many approvers notifies them in batches, soon after it's stored.

use crate::blocking::blocking;
use crate::store::notifications::{About, Late, due, of_request, write_some};
use crate::store::{facts, requests};
use crate::{Error, System};
use governance::StateName;

const REQUESTS: u64 = 50;

/// The number of members notified in one transaction. Other writers wait for that transaction.
const MEMBERS: usize = 500;

/// Runs one round, and returns the number of requests whose notifications were sent. A failure with one request is
/// logged and doesn't affect the others.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<usize, Error> {
    let waiting = due(&system.store.read().await?, REQUESTS).await?;
    let mut done = 0;
    for about in waiting {
        match notify(system, about).await {
            Ok(()) => done += 1,
            Err(error) => {
                let error = &error as &dyn std::error::Error;
                tracing::error!(request = %about.request, error, "failed to notify the approvers of a request");
            }
        }
    }
    Ok(done)
}

async fn notify(system: &System, about: About) -> Result<(), Error> {
    loop {
        let tx = system.store.write().await?;
        let roster = facts::load_for_change(&tx, about.organization).await?.roster;
        let request = requests::load(&tx, about.organization, about.request, system.now()).await?.request;
        let Some(late) = of_request(&tx, about.request).await? else { return Ok(()) };
        // The request can have returned to pending since it ended.
        let late = Late { ended: late.ended && request.state.name() != StateName::Pending, ..late };
        let on = blocking(move || request.waits_for(&roster)).await?;
        let all = write_some(&tx, about, &late, on, MEMBERS).await?;
        tx.commit().await?;
        if all {
            return Ok(());
        }
    }
}
