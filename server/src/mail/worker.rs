//! The loop that empties the mail outbox.

use std::time::Duration;

use messages::mail::Outcome;
use service::System;
use service::mail::sending::{self, Parcel};
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use super::Mailing;
use super::lane::Lane;
use super::message::message;
use crate::workers::log;

/// How often the outbox is looked at.
const LOOK: Duration = Duration::from_secs(2);

/// Sends what is due until `closing` is cancelled, and then finishes what it has begun to send.
pub async fn run(system: System, mailing: Mailing, closing: CancellationToken) {
    let mut looks = interval(LOOK);
    looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut sending = JoinSet::new();
    // Alerts have a lane of their own, so that no other mail delays them.
    let (mut urgent, mut ordinary) = (Lane::default(), Lane::default());
    loop {
        tokio::select! {
            () = closing.cancelled() => break,
            Some(done) = sending.join_next_with_id() => {
                let task = done.map_or_else(|error| error.id(), |(task, ())| task);
                urgent.finish(task);
                ordinary.finish(task);
            }
            _ = looks.tick(), if !urgent.has_backlog() => {
                let taken = if ordinary.has_backlog() { sending::take_urgent(&system).await } else { sending::take(&system).await };
                let taken = taken.inspect_err(|error| log(error, "mail", "the mail outbox couldn't be read. Trying again"));
                for parcel in taken.unwrap_or_default() {
                    if parcel.is_urgent { urgent.push(parcel) } else { ordinary.push(parcel) }
                }
            }
            // A call can have stalled meanwhile, which frees its place.
            () = tokio::time::sleep(LOOK), if urgent.has_backlog() => {}
        }
        for lane in [&mut urgent, &mut ordinary] {
            lane.start(system.now(), |parcel| sending.spawn(deliver(system.clone(), mailing.clone(), parcel)).id());
        }
    }
    // The leases of unsent mails run out, and the mails are then taken again.
    while sending.join_next().await.is_some() {}
}

async fn deliver(system: System, mailing: Mailing, parcel: Parcel) {
    let outcome = match message(&parcel, &mailing.from, system.now()) {
        Ok(message) => mailing.transport.send(parcel.id, message).await,
        Err(says) => Outcome::Refused(t!(email.not_created, why = says)),
    };
    if let Some(says) = outcome.error() {
        tracing::warn!(worker = "mail", mail = %parcel.id, says, "an email wasn't sent");
    }
    if let Err(error) = sending::settle(&system, &parcel, &outcome).await {
        log(&error, "mail", "the result of an email couldn't be saved, so it's sent again");
    }
}
