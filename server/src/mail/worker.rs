//! The loop that empties the mail outbox.

use std::time::Duration;

use messages::mail::Outcome;
use service::System;
use service::mail::sending::{self, AT_ONCE, Parcel};
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use super::Mailing;
use super::message::message;
use crate::workers::log;

/// How often the outbox is looked at.
const LOOK: Duration = Duration::from_secs(2);

/// Sends what is due until `closing` is cancelled, and then finishes what it has begun to send.
pub async fn run(system: System, mailing: Mailing, closing: CancellationToken) {
    let mut looks = interval(LOOK);
    looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            () = closing.cancelled() => return,
            _ = looks.tick() => {}
        }
        match sending::take(&system).await {
            Ok(parcels) => send_all(&system, &mailing, parcels, &closing).await,
            Err(error) => log(&error, "mail", "the mail outbox couldn't be read. Trying again"),
        }
    }
}

async fn send_all(system: &System, mailing: &Mailing, parcels: Vec<Parcel>, closing: &CancellationToken) {
    let mut sending = JoinSet::new();
    for parcel in parcels {
        if sending.len() >= AT_ONCE {
            sending.join_next().await;
        }
        if closing.is_cancelled() {
            // What was taken and not sent is given back by the passing of its time.
            break;
        }
        if parcel.is_late(system.now()) {
            continue;
        }
        sending.spawn(deliver(system.clone(), mailing.clone(), parcel));
    }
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
