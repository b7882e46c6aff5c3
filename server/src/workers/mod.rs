//! Background work: timers that call operations of `service`, and the outboxes.

pub mod outbox;
mod retention;
pub(crate) mod rounds;

use std::path::PathBuf;
use std::time::Duration;

use futures::FutureExt;
use service::accounts::sessions;
use service::directory::erasure;
use service::outbox::{AccountMails, Executions, Mails, Outbox, Reruns, SlackMessages, Webhooks};
use service::{Error, System, audit, cluster_gates, insights, live, notifications, requests, restores};
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tracing::Instrument;

use crate::code_hosts::RerunTransport;
use crate::mail::Mailer;
use crate::outgoing::HttpSender;
use crate::slack::SlackApp;
use outbox::Transport;
use rounds::{Backoff, Rounds};

const SECOND: u64 = 1;
const MINUTE: u64 = 60;
const HOUR: u64 = 60 * MINUTE;

/// A relay that has run for this long had recovered from its earlier failures.
const HEALTHY_RELAY_DURATION: Duration = Duration::from_secs(30);

/// Starts all workers. Once `shutdown` is cancelled, each worker finishes its current round and stops. Old payloads are
/// exported to the folder `exports` before they are removed.
pub fn start(
    system: &System,
    sender: HttpSender,
    mailer: Option<Mailer>,
    slack: &SlackApp,
    exports: Option<PathBuf>,
    shutdown: &CancellationToken,
) -> JoinSet<()> {
    let mut workers = start_timers(system, shutdown);
    workers.spawn_timer("retention", HOUR, move |system| {
        let exports = exports.clone();
        async move { retention::run(&system, exports.as_deref()).await }
    });

    workers.spawn_outbox(Webhooks, Some(&sender));
    workers.spawn_outbox(Executions, Some(&sender));
    workers.spawn_outbox(Reruns, Some(&RerunTransport));
    workers.spawn_outbox(AccountMails, mailer.as_ref());
    workers.spawn_outbox(Mails::Urgent, mailer.as_ref());
    workers.spawn_outbox(Mails::Ordinary, mailer.as_ref());
    workers.spawn_outbox(SlackMessages, Some(slack.client()));

    let WorkerSet { mut tasks, system, shutdown } = workers;
    tasks.spawn(slack.clone().run(system, shutdown));
    tasks
}

/// Starts only the workers that touch nothing but the database, because a backup has production's addresses.
pub fn start_for_drill(system: &System, shutdown: &CancellationToken) -> JoinSet<()> {
    start_timers(system, shutdown).tasks
}

fn start_timers(system: &System, shutdown: &CancellationToken) -> WorkerSet {
    let mut workers = WorkerSet { tasks: JoinSet::new(), system: system.clone(), shutdown: shutdown.clone() };

    workers.spawn_timer("upkeep", 5 * SECOND, async |system| requests::upkeep::run(&system).await);
    let stop = shutdown.clone();
    // A round can take long, because it pauses for other writers. The next start goes on with what is left.
    workers.spawn_timer("notifications", SECOND, move |system| {
        let round = async move { notifications::late::run(&system).await };
        stop.clone().run_until_cancelled_owned(round).map(Option::transpose)
    });
    workers.spawn_timer("permits", SECOND, async |system| cluster_gates::upkeep::run(&system).await);
    workers.spawn_timer("gate users", HOUR, async |system| cluster_gates::upkeep::purge_users(&system).await);
    workers.spawn_timer("audit", MINUTE, async |system| audit::upkeep::run(&system).await);
    workers.spawn_timer("insights", 5 * SECOND, async |system| insights::upkeep::run(&system).await);
    workers.spawn_timer("sessions", HOUR, async |system| sessions::delete_expired(&system).await);
    workers.spawn_timer("erasure", MINUTE, async |system| erasure::run(&system).await);
    workers.spawn_timer("connections", 10 * SECOND, async |system| system.store.close_spare_connections().await);
    workers.spawn_timer("failover", SECOND, async |system| restores::record_if_log_went_back(&system).await);
    let (system, shutdown) = (system.clone(), shutdown.clone());
    workers.tasks.spawn(async move { shutdown.run_until_cancelled(run_relay(&system)).await.unwrap_or_default() });
    workers
}

struct WorkerSet {
    tasks: JoinSet<()>,
    system: System,
    shutdown: CancellationToken,
}

impl WorkerSet {
    fn spawn_timer<T, F>(&mut self, name: &str, period_seconds: u64, round: impl Fn(System) -> F + Send + 'static)
    where
        F: Future<Output = Result<T, Error>> + Send,
    {
        let (system, shutdown, period) =
            (self.system.clone(), self.shutdown.clone(), Duration::from_secs(period_seconds));
        // Stagger the first round, so that processes that start together don't run at the same time.
        let offset = period.mul_f64(f64::from(std::process::id() % 100) / 100.0);
        let mut rounds = Rounds::new(name, Instant::now() + offset, period);
        let run = async move {
            while shutdown.run_until_cancelled(rounds.next()).await.is_some() {
                rounds.finish(round(system.clone()).await, "failed to run a job. The next round retries");
            }
        };
        self.tasks.spawn(run.instrument(tracing::error_span!("job", name)));
    }

    /// Spawns the outbox's purge timer and its send loop. Without a transport, only the purge timer runs.
    fn spawn_outbox<O: Outbox>(
        &mut self,
        outbox: O,
        transport: Option<&impl Transport<O::Message, Attempt = O::Attempt>>,
    ) {
        self.spawn_timer(&format!("{} purge", O::NAME), 5 * MINUTE, move |system| async move {
            outbox.purge(&system).await
        });
        if let Some(transport) = transport {
            self.tasks.spawn(outbox::run(outbox, transport.clone(), self.system.clone(), self.shutdown.clone()));
        }
    }
}

/// Relays the changes that other server processes make in the same database to the open pages of this process.
#[tracing::instrument(name = "job", level = "error", skip_all, fields(name = "relay"))]
async fn run_relay(system: &System) {
    let mut backoff = Backoff::new();
    loop {
        let started = Instant::now();
        let Err(error) = live::relay(system).await else { return };
        if started.elapsed() >= HEALTHY_RELAY_DURATION {
            backoff.succeed();
        }
        let message = "lost contact with other processes. Until it's back, open pages poll for changes";
        tokio::time::sleep(backoff.fail(&error, message)).await;
    }
}
