//! The outbox of executions: claims approved requests, sends them to their executors, and fails those that take too long.
//!
//! Claiming and sending are separate transactions, so any process can send what another one claimed. Once the executor has
//! acknowledged a request, it's never sent again.

mod claim;
mod fail;

use super::{HttpAttempt, HttpMessage, HttpPost, Limits, Outbox};
use crate::store::executions::{self, Due, Execution};
use crate::store::{Tx, executors};
use crate::{Error, System};
use chrono::TimeDelta;
use claim::claim;
use fail::fail;
use governance::Timestamp;
use governance::execution::{Answered, ExecutionState, GivenUp};
use governance::ids::{ExecutionId, ExecutorId};
use messages::outgoing::{Format, WebhookSecret};
use std::time::Duration;

const MAX_EXECUTIONS_PER_POLL: u64 = 100;

/// The lease lasts longer than an attempt can take.
const LEASE_DURATION: TimeDelta = TimeDelta::seconds(60);

#[derive(Clone, Copy, Debug)]
pub struct Executions;

/// A leased execution.
#[derive(Clone, Debug)]
pub struct OutgoingExecution {
    /// The due row that was leased.
    due: Due,
    /// The number of this attempt, from 1.
    pub number: u32,
    pub url: String,
    pub body: String,
    /// The signing secrets, the current one first.
    pub secrets: Vec<WebhookSecret>,
}

impl OutgoingExecution {
    pub fn id(&self) -> ExecutionId {
        self.due.id
    }
}

impl HttpMessage for OutgoingExecution {
    fn post(&self) -> HttpPost<'_> {
        HttpPost {
            id: self.due.id.0,
            format: Format::Standard,
            url: &self.url,
            body: &self.body,
            secrets: &self.secrets,
        }
    }
}

impl Outbox for Executions {
    const NAME: &'static str = "executions";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_millis(500),
        max_per_receiver: 16,
        max_shared: 512,
        max_active: 1_000,
        max_in_flight: 1_000,
    };

    /// `None` if the executor was deleted.
    type Receiver = Option<ExecutorId>;
    type Due = Due;
    type Message = OutgoingExecution;
    type Attempt = HttpAttempt;

    async fn due(self, system: &System, busy: &[Self::Receiver]) -> Result<Vec<(Self::Receiver, Due)>, Error> {
        let busy: Vec<ExecutorId> = busy.iter().flatten().copied().collect();
        let due = executions::due(&system.store.read().await?, system.now(), MAX_EXECUTIONS_PER_POLL, &busy).await?;
        Ok(due.into_iter().map(|due| (due.executor, due)).collect())
    }

    async fn lease(self, system: &System, due: Due) -> Result<Vec<OutgoingExecution>, Error> {
        match due.state {
            ExecutionState::Waiting if claim(system, due).await? => lease_claimed(system, due).await,
            ExecutionState::Sent => lease_claimed(system, due).await,
            ExecutionState::Acknowledged | ExecutionState::Running => {
                fail(system, due, Execution::overdue).await.map(|()| Vec::new())
            }
            ExecutionState::Waiting | ExecutionState::Succeeded | ExecutionState::Failed => Ok(Vec::new()),
        }
    }

    async fn postpone(self, tx: &Tx, due: Due, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        executions::postpone(tx, due, now, until).await
    }

    async fn settle(self, system: &System, outgoing: &OutgoingExecution, attempt: &HttpAttempt) -> Result<(), Error> {
        let now = system.now();
        let tx = system.store.write().await?;
        let Some(mut execution) = executions::lock(&tx, outgoing.due.id).await? else { return Ok(()) };
        let again = attempt.outcome.again(outgoing.number, now, rand::random());
        let answered = execution.course().answered(attempt.status, outgoing.number, now, again);
        let current = execution.attempts == outgoing.number;
        execution.last_status = attempt.status;
        match answered {
            Answered::Acknowledged(course) => execution.acknowledge(course, now),
            Answered::Again(at) if current => {
                execution.last_error = attempt.outcome.error().map(str::to_owned);
                execution.next_at = Some(at);
            }
            Answered::Refused(why) if current => {
                executions::update(&tx, &execution).await?;
                tx.commit().await?;
                let sent = Due { state: ExecutionState::Sent, ..outgoing.due };
                return fail(system, sent, |_, _| Some(why)).await;
            }
            // A newer attempt has begun, or the executor's callback came first.
            Answered::Again(_) | Answered::Refused(_) | Answered::Late => return Ok(()),
        }
        executions::update(&tx, &execution).await?;
        tx.commit().await
    }
}

/// Leases an execution that is claimed and not acknowledged. Fails it if it's overdue or its executor is gone.
async fn lease_claimed(system: &System, due: Due) -> Result<Vec<OutgoingExecution>, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let Some(execution) = executions::lease(&tx, due.id, now, now + LEASE_DURATION).await? else {
        return Ok(Vec::new());
    };
    let executor = executors::enabled(&tx, execution.executor).await?;
    let sends = execution.course().sends(now);
    if let (true, Some(executor), Some(url), Some(body)) = (sends, executor, execution.url, execution.body) {
        tx.commit().await?;
        let secrets = executor.secrets.valid(now);
        return Ok(vec![OutgoingExecution { due, number: execution.attempts, url, body, secrets }]);
    }
    // Rolls back the lease, so that no attempt is counted.
    drop(tx);
    let sent = Due { state: ExecutionState::Sent, ..due };
    fail(system, sent, |execution, now| Some(execution.overdue(now).unwrap_or(GivenUp::Removed))).await?;
    Ok(Vec::new())
}
