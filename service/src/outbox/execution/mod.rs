//! The outbox of executions: claims approved requests, sends them to their executors, and fails those that time out.
//!
//! Claiming and sending are separate transactions, so any process can send what another one claimed. Once the executor
//! has acknowledged a request, it's never sent again.

mod claim;
mod fail;

use super::{HttpAttempt, HttpMessage, HttpPost, Limits, Outbox};
use crate::store::Tx;
use crate::store::outgoing::executions::{self, DueExecution, Execution};
use crate::store::outgoing::executors;
use crate::{Error, System};
use chrono::TimeDelta;
use claim::claim;
use fail::fail;
use governance::Timestamp;
use governance::delivery::execution::{ExecutionState, GiveUpReason, SendAttemptResult};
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
    due: DueExecution,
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
    type Due = DueExecution;
    type Message = OutgoingExecution;
    type Attempt = HttpAttempt;

    async fn due(self, system: &System, busy: &[Self::Receiver]) -> Result<Vec<(Self::Receiver, DueExecution)>, Error> {
        let busy: Vec<ExecutorId> = busy.iter().flatten().copied().collect();
        let due = executions::due(&system.store.read().await?, system.now(), MAX_EXECUTIONS_PER_POLL, &busy).await?;
        Ok(due.into_iter().map(|due| (due.executor, due)).collect())
    }

    async fn lease(self, system: &System, due: DueExecution) -> Result<Vec<OutgoingExecution>, Error> {
        match due.state {
            ExecutionState::Waiting if claim(system, due).await? => lease_claimed(system, due).await,
            ExecutionState::Sent => lease_claimed(system, due).await,
            ExecutionState::Acknowledged | ExecutionState::Running => {
                fail(system, due, Execution::timeout_reason).await.map(|()| Vec::new())
            }
            ExecutionState::Waiting | ExecutionState::Succeeded | ExecutionState::Failed => Ok(Vec::new()),
        }
    }

    async fn postpone(self, tx: &Tx, due: DueExecution, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        executions::postpone(tx, due, now, until).await
    }

    async fn settle(self, system: &System, outgoing: &OutgoingExecution, attempt: &HttpAttempt) -> Result<(), Error> {
        let now = system.now();
        let tx = system.store.write().await?;
        let Some(mut execution) = executions::lock(&tx, outgoing.due.id).await? else { return Ok(()) };
        let retry_at = attempt.outcome.retry_at(outgoing.number, now, rand::random());
        let result = execution.progress().on_response(attempt.status, outgoing.number, now, retry_at);
        let is_current = execution.attempts == outgoing.number;
        execution.last_status = attempt.status;
        match result {
            SendAttemptResult::Acknowledged(progress) => execution.acknowledge(progress, now),
            SendAttemptResult::Again(at) if is_current => {
                execution.last_error = attempt.outcome.error().map(str::to_owned);
                execution.next_at = Some(at);
            }
            SendAttemptResult::Refused(reason) if is_current => {
                executions::update(&tx, &execution).await?;
                tx.commit().await?;
                let sent = DueExecution { state: ExecutionState::Sent, ..outgoing.due };
                return fail(system, sent, |_, _| Some(reason)).await;
            }
            // A newer attempt has begun, or the executor's callback came first.
            SendAttemptResult::Again(_) | SendAttemptResult::Refused(_) | SendAttemptResult::Late => return Ok(()),
        }
        executions::update(&tx, &execution).await?;
        tx.commit().await
    }
}

/// Leases an execution that is claimed and not acknowledged. Fails it if it's overdue or its executor is gone.
async fn lease_claimed(system: &System, due: DueExecution) -> Result<Vec<OutgoingExecution>, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let Some(execution) = executions::lease(&tx, due.id, now, now + LEASE_DURATION).await? else {
        return Ok(Vec::new());
    };
    let executor = executors::find_enabled(&tx, execution.executor).await?;
    let should_send = execution.progress().can_send(now);
    if let (true, Some(executor), Some(url), Some(body)) = (should_send, executor, execution.url, execution.body) {
        tx.commit().await?;
        let secrets = executor.secrets.valid(now);
        return Ok(vec![OutgoingExecution { due, number: execution.attempts, url, body, secrets }]);
    }
    // Rolls back the lease, so that no attempt is counted.
    drop(tx);
    let sent = DueExecution { state: ExecutionState::Sent, ..due };
    fail(system, sent, |execution, now| Some(execution.timeout_reason(now).unwrap_or(GiveUpReason::Removed))).await?;
    Ok(Vec::new())
}
