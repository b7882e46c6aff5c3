//! Sends deferred notifications. A request with very many approvers notifies them in batches, soon after it's stored.
//!
//! One transaction notifies at most 100 members that a request waits for them. A worker notifies the others here, and
//! pauses between batches so that other writers get their turn.
//!
//! Only the notifications are deferred. The request is in every approver's inbox at once.

use crate::blocking::blocking;
use crate::store::organization::facts;
use crate::store::outgoing::notifications::{
    DeferredNotifications, RequestKey, find_deferred, list_deferred, members_who_muted, write_deferred_batch,
};
use crate::store::{Reader, requests};
use crate::{Error, System};
use governance::StateName;
use governance::event::NotificationKind;
use std::time::{Duration, Instant};

const MAX_REQUESTS_PER_ROUND: u64 = 50;

/// After a batch, the worker pauses this many times as long as the batch took. So most other writes find the database
/// free, however many notifications are due.
const PAUSE_FACTOR: u32 = 4;
const MAX_PAUSE: Duration = Duration::from_millis(200);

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
    // The update that the last batch was a part of, and that batch's last member.
    let mut progress = None;
    loop {
        let tx = system.store.write_in(about.organization).await?;
        let facts = facts::load_and_pin_for_change(&tx, about.organization).await?;
        let started = Instant::now();
        let loaded =
            requests::load_for_update(&tx, Reader::system(about.organization), about.request, system.now()).await?;
        let request = loaded.request;
        let muted = members_who_muted(&tx, about.organization, NotificationKind::Waiting).await?;
        let Some(late) = find_deferred(&tx, about.request).await? else { return Ok(()) };
        // Correct `ended` if the request has returned to pending since its notifications were deferred.
        let late = DeferredNotifications { ended: late.ended && request.state.name() != StateName::Pending, ..late };
        let update = (late, blocking(move || request.asked_approvers(&facts, &muted)).await?);
        // A change since the last batch can concern members who were already passed.
        let after = progress.filter(|(earlier, _)| *earlier == update).map(|(_, last)| last);
        let last = write_deferred_batch(&tx, about, &update.0, &update.1, after).await?;
        tx.commit().await?;
        tokio::time::sleep(MAX_PAUSE.min(started.elapsed() * PAUSE_FACTOR)).await;
        let Some(last) = last else { return Ok(()) };
        progress = Some((update, last));
    }
}
