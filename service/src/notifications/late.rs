//! Notifies the approvers of requests that wait for very many, soon after each request was written.

use crate::blocking::blocking;
use crate::store::notifications::{About, Late, due, of_request, write_some};
use crate::store::{facts, requests};
use crate::{Error, System};
use governance::StateName;

/// How many requests are looked at in one round.
const REQUESTS: u64 = 50;

/// How many members are notified in one transaction: others wait for it.
const MEMBERS: usize = 500;

/// One round. Gives for how many requests somebody was notified. What goes wrong with one is logged and leaves the others
/// alone.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<usize, Error> {
    let waiting = due(&system.store.read().await?, REQUESTS).await?;
    let mut done = 0;
    for about in waiting {
        match notify(system, about).await {
            Ok(()) => done += 1,
            Err(error) => {
                let error = &error as &dyn std::error::Error;
                tracing::error!(request = %about.request, error, "the approvers of a request were not notified yet");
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
        // It can wait again by now.
        let late = Late { ended: late.ended && request.state.name() != StateName::Pending, ..late };
        let on = blocking(move || request.waits_for(&roster)).await?;
        let all = write_some(&tx, about, &late, on, MEMBERS).await?;
        tx.commit().await?;
        if all {
            return Ok(());
        }
    }
}
