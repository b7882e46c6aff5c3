//! Outgoing work: mails, Slack messages, webhook deliveries, executions and re-runs of jobs.
//!
//! Each kind has a table, whose rows are written in the transaction that causes them (`store/outgoing/reactions.rs`). Workers of
//! any process lease due rows, send them, and settle the result (`store/outgoing/lease.rs`). If a process dies, its leases
//! expire, so everything is sent at least once. One loop drives every [`Outbox`]: `server/src/workers/outbox.rs`.

mod account_mail;
mod ages;
mod execution;
mod http;
mod mail;
mod rerun;
mod slack;
mod webhook;

pub use crate::store::outgoing::executions::DueExecution;
pub use account_mail::AccountMails;
pub use ages::{oldest_message_ages, unsent_message_ages};
pub use execution::{Executions, OutgoingExecution};
pub use http::{HttpAttempt, HttpMessage, HttpPost};
pub use mail::{MAIL_SEND_TIMEOUT, Mails, OutgoingMail};
pub use rerun::{OutgoingRerun, RerunAttempt, Reruns};
pub use slack::{OutgoingSlackMessage, SLACK_SEND_TIMEOUT, SlackAttempt, SlackMessages, SlackRecipient};
pub use webhook::{DueDelivery, OutgoingDelivery, Webhooks};

use crate::store::Tx;
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Timestamp;
use std::fmt::Debug;
use std::time::Duration;

/// Returns the delay for work that has failed, so that it doesn't hold up other work. An outage is no fault of the work.
pub(crate) const fn postpone_delay(error: &Error) -> TimeDelta {
    TimeDelta::seconds(if matches!(error, Error::Unavailable(_)) { 10 } else { 60 })
}

/// The time for which finished rows are kept for inspection.
const RETENTION: TimeDelta = TimeDelta::days(30);

const PURGE_BATCH_SIZE: u64 = 1_000;

/// One kind of outgoing work.
pub trait Outbox: Copy + Send + Sync + 'static {
    /// The name in logs.
    const NAME: &'static str;
    const LIMITS: Limits;

    /// The destination of messages. Limits apply per receiver, because a receiver can be slow.
    type Receiver: Clone + Ord + Send + Sync;
    /// Identifies work that is due and isn't leased yet.
    type Due: Copy + Debug + Send + Sync;
    /// Leased work, ready to be sent.
    type Message: Send + Sync + 'static;
    /// The result of sending a message once.
    type Attempt: Send + Sync;

    /// Finds due work in the order in which to send it, leaving out the `busy` receivers.
    fn due(self, system: &System, busy: &[Self::Receiver])
    -> impl Future<Output = Result<DueList<Self>, Error>> + Send;

    /// Leases the work in its own transaction, and composes its messages. Returns none if another process leased it
    /// first.
    fn lease(self, system: &System, due: Self::Due) -> impl Future<Output = Result<Vec<Self::Message>, Error>> + Send;

    /// Delays the work until `until` if it's still due, without counting an attempt.
    fn postpone(
        self,
        tx: &Tx,
        due: Self::Due,
        now: Timestamp,
        until: Timestamp,
    ) -> impl Future<Output = Result<(), Error>> + Send;

    /// Stores the result of an attempt: the message is done, retried later or given up.
    fn settle(
        self,
        system: &System,
        message: &Self::Message,
        attempt: &Self::Attempt,
    ) -> impl Future<Output = Result<(), Error>> + Send;

    /// Deletes old rows, and returns how many.
    fn purge(self, _system: &System) -> impl Future<Output = Result<u64, Error>> + Send {
        async { Ok(0) }
    }

    /// Returns whether sending could outlast the lease. Such a message is left for the next lease.
    fn is_late(_message: &Self::Message, _now: Timestamp) -> bool {
        false
    }

    /// Like [`lease`](Self::lease), but logs a failure and postpones the work.
    fn lease_or_postpone(self, system: &System, due: Self::Due) -> impl Future<Output = Vec<Self::Message>> + Send {
        async move {
            let error = match self.lease(system, due).await {
                Ok(messages) => return messages,
                Err(error) => error,
            };
            error.log(&format!("failed to lease {due:?}"));
            let postpone = async {
                let (now, tx) = (system.now(), system.store.write().await?);
                self.postpone(&tx, due, now, now + postpone_delay(&error)).await?;
                tx.commit().await
            };
            if let Err(error) = postpone.await {
                error.log(&format!("failed to postpone {due:?}"));
            }
            Vec::new()
        }
    }

    /// Leases all work that [`due`](Self::due) finds, regardless of [`Limits`].
    fn lease_due(
        self,
        system: &System,
        busy: &[Self::Receiver],
    ) -> impl Future<Output = Result<Vec<Self::Message>, Error>> + Send {
        async move {
            let mut messages = Vec::new();
            for (_, due) in self.due(system, busy).await? {
                messages.extend(self.lease_or_postpone(system, due).await);
            }
            Ok(messages)
        }
    }
}

/// Due work, each item with its receiver.
pub type DueList<O> = Vec<(<O as Outbox>::Receiver, <O as Outbox>::Due)>;

/// One process's polling interval and concurrency limits for an outbox.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub poll_interval: Duration,
    pub max_per_receiver: usize,
    /// Once this many sends are in flight, only idle receivers get another, so hanging receivers can't starve others.
    pub max_shared: usize,
    /// The limit on in-flight sends that began in the last few seconds. Protects a server that handles all sends, such
    /// as a mail server.
    pub max_active: usize,
    /// The limit on all sends in flight, including stalled ones.
    pub max_in_flight: usize,
}
