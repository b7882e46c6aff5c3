//! The loop that empties the outbox.

use std::collections::HashMap;
use std::time::Duration;

use governance::ids::WebhookId;
use service::System;
use service::webhooks::sending::{self, DueDelivery};
use tokio::task::{Id, JoinSet};
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use super::{Sender, log};

/// How often the outbox is looked at: nothing waits longer that could be sent.
const LOOK: Duration = Duration::from_millis(500);

/// With this many deliveries under way, each further webhook gets one at a time. A hard limit would let receivers that hang
/// delay all others.
const SHARED_CAPACITY: usize = 64;

/// Sends what is due until `closing` is cancelled, and then finishes what it has begun.
pub async fn run(system: System, sender: Sender, closing: CancellationToken) {
    let mut looks = interval(LOOK);
    looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut sending = JoinSet::new();
    // A webhook that is being sent to gets no more until that is done, so a slow one keeps no other waiting.
    let mut busy: HashMap<Id, WebhookId> = HashMap::new();
    loop {
        tokio::select! {
            () = closing.cancelled() => break,
            Some(done) = sending.join_next_with_id() => {
                // By its id, so that a task that panicked counts as done, too.
                let task = done.map_or_else(|error| error.id(), |(task, ())| task);
                busy.remove(&task);
                continue;
            }
            _ = looks.tick() => {}
        }
        let capacity = SHARED_CAPACITY.saturating_sub(sending.len());
        let taken = match sending::take_up_to(&system, &busy.values().copied().collect::<Vec<_>>(), capacity).await {
            Ok(taken) => taken,
            Err(error) => {
                log(&error, "outbox", "the outbox couldn't be read. Trying again");
                continue;
            }
        };
        for delivery in taken {
            let webhook = delivery.webhook;
            let task = sending.spawn(deliver(system.clone(), sender.clone(), delivery));
            busy.insert(task.id(), webhook);
        }
    }
    while sending.join_next().await.is_some() {}
}

async fn deliver(system: System, sender: Sender, delivery: DueDelivery) {
    let attempt = sender.send(&system, delivery.outgoing()).await;
    if let Err(error) = sending::settle(&system, &delivery, &attempt).await {
        log(&error, "outbox", "the result of a delivery couldn't be saved, so it's made again");
    }
}
