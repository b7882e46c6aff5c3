//! The loop that hands approved requests to their executors.

use std::collections::HashMap;
use std::time::Duration;

use governance::ids::ExecutorId;
use service::System;
use service::executors::sending::{self, Handout};
use tokio::task::{Id, JoinSet};
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use super::{Sender, log};

/// How often there is a look for what is due: nothing waits longer that could be sent.
const LOOK: Duration = Duration::from_millis(500);

/// How many requests this process sends to one executor at once. There is no limit for all together, so that an executor that
/// hangs delays no other.
const MAX_PER_EXECUTOR: usize = 16;

/// Claims and sends what is due until `closing` is cancelled, and then finishes what it has begun.
pub async fn run(system: System, sender: Sender, closing: CancellationToken) {
    let mut looks = interval(LOOK);
    looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut sending = JoinSet::new();
    let mut receivers: HashMap<Id, Option<ExecutorId>> = HashMap::new();
    loop {
        tokio::select! {
            () = closing.cancelled() => break,
            Some(done) = sending.join_next_with_id() => {
                receivers.remove(&done.map_or_else(|error| error.id(), |(task, ())| task));
                continue;
            }
            _ = looks.tick() => {}
        }
        let all = match sending::due_except(&system, &saturated(&receivers)).await {
            Ok(all) => all,
            Err(error) => {
                log(&error, "executions", "due executions couldn't be read. Trying again");
                continue;
            }
        };
        for due in all {
            if closing.is_cancelled() {
                break;
            }
            if due.executor.is_some_and(|executor| saturated(&receivers).contains(&executor)) {
                continue;
            }
            // Sent at once: while the others are looked at, it could be acknowledged, or not be ours any more.
            if let Some(handout) = sending::step(&system, due).await {
                let task = sending.spawn(hand_over(system.clone(), sender.clone(), handout));
                receivers.insert(task.id(), due.executor);
            }
        }
    }
    while sending.join_next().await.is_some() {}
}

/// The executors that get nothing more until one of their calls ends.
fn saturated(receivers: &HashMap<Id, Option<ExecutorId>>) -> Vec<ExecutorId> {
    let mut calls: HashMap<ExecutorId, usize> = HashMap::new();
    for executor in receivers.values().flatten() {
        *calls.entry(*executor).or_default() += 1;
    }
    calls.into_iter().filter(|(_, calls)| *calls >= MAX_PER_EXECUTOR).map(|(executor, _)| executor).collect()
}

async fn hand_over(system: System, sender: Sender, handout: Handout) {
    let attempt = sender.send(&system, handout.outgoing()).await;
    if let Err(error) = sending::settle(&system, &handout, &attempt).await {
        log(&error, "executions", "the result of an attempt couldn't be saved, so it's made again");
    }
}
