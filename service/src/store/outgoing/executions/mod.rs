//! Stores executions: requests that are handed to an executor. A request has at most one, inserted in the transaction
//! that approves it.
//!
//! Every write of a request calls [`sync_with_request`] to keep its execution consistent. All other changes come from
//! the workers and the executor. Lock an execution before changing it. If you also lock its request, lock the request
//! first.

mod due;
mod lifecycle;
mod queries;

pub use due::{DueExecution, due, lease, postpone};
pub(in crate::store) use lifecycle::sync_with_request;
pub use lifecycle::{set_claim_time, withdraw, withdraw_all, withdraw_unhandled};
pub use queries::{find_by_callback_hash, find_by_request, find_if_hinted, list_for_executor, lock, update};

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::executions as rows;
use crate::{Error, OrInternal};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::delivery::execution::{ExecutionProgress, ExecutionState, GiveUpReason};
use governance::ids::{ClaimId, ExecutionId, ExecutorId, OrganizationId, RequestId};
use rows::Column as C;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Execution {
    pub id: ExecutionId,
    pub organization: OrganizationId,
    pub request: RequestId,
    /// `None` if the executor has been deleted.
    pub executor: Option<ExecutorId>,
    /// The executor's project or cluster as display text, such as "project api".
    pub executor_label: String,
    /// The host name of the executor's URL.
    pub host: String,
    /// The executor's URL at the time of the claim, stored until sending ends. Retries never go to another URL, because
    /// the receiver at this URL might have started the work.
    pub url: Option<String>,
    pub state: ExecutionState,
    /// The number of attempts to send the request that were started.
    pub attempts: u32,
    /// The executor's time limit for reporting a result.
    pub limit_minutes: u32,
    /// The claim that was made for the executor.
    pub claim: Option<ClaimId>,
    /// The hash of the secret in the callback URL.
    pub callback_hash: Option<String>,
    /// The body to send, identical for all attempts. Cleared when sending ends.
    pub body: Option<String>,
    /// The latest message from the executor, or from the person who reported the result instead.
    pub detail: String,
    /// The reason why the execution failed without a report from the executor.
    pub given_up: Option<GiveUpReason>,
    pub last_status: Option<u16>,
    /// The error of the claim or of the last attempt.
    pub last_error: Option<String>,
    pub created_at: Timestamp,
    /// The time when a worker next has to claim, send or fail the execution.
    pub next_at: Option<Timestamp>,
    pub deadline: Option<Timestamp>,
    pub acknowledged_at: Option<Timestamp>,
    pub ended_at: Option<Timestamp>,
}

impl Execution {
    /// Returns the state, time limit and deadline.
    pub fn progress(&self) -> ExecutionProgress {
        let limit = TimeDelta::minutes(self.limit_minutes.into());
        ExecutionProgress { state: self.state, limit, deadline: self.deadline }
    }

    /// Returns the reason for failing the execution if its deadline has passed.
    pub fn timeout_reason(&self, now: Timestamp) -> Option<GiveUpReason> {
        self.progress().overdue(now)
    }

    pub fn set_progress(&mut self, progress: ExecutionProgress) {
        self.state = progress.state;
        self.deadline = progress.deadline;
    }

    /// Records the executor's acknowledgement. Sending ends, and the execution is next due at its deadline.
    pub fn acknowledge(&mut self, progress: ExecutionProgress, now: Timestamp) {
        self.set_progress(progress);
        self.next_at = progress.deadline;
        self.acknowledged_at.get_or_insert(now);
        (self.url, self.body) = (None, None);
        self.last_error = None;
    }

    /// Moves the execution to a final state.
    pub fn end(&mut self, state: ExecutionState, now: Timestamp) {
        self.state = state;
        (self.next_at, self.deadline) = (None, None);
        (self.url, self.body) = (None, None);
        self.ended_at = Some(now);
    }
}

fn from_row(tx: &Tx, row: rows::Model) -> Result<Execution, Error> {
    Ok(Execution {
        id: ExecutionId(row.id),
        organization: OrganizationId(row.organization_id),
        request: RequestId(row.request_id),
        executor: row.executor_id.map(ExecutorId),
        executor_label: row.executor_of,
        host: row.host,
        url: row.url.map(|url| tx.open(&url)).transpose()?,
        state: json::parse_variant(&row.state)?,
        attempts: row.attempts.unsigned_abs(),
        limit_minutes: row.limit_minutes.unsigned_abs(),
        claim: row.claim_id.map(ClaimId),
        callback_hash: row.callback_hash,
        body: row.body.map(|body| tx.open(&body)).transpose()?,
        detail: row.detail,
        given_up: row.given_up.as_deref().map(json::deserialize).transpose()?,
        last_status: row.last_status.and_then(|status| u16::try_from(status).ok()),
        last_error: row.last_error,
        created_at: row.created_at,
        next_at: row.next_at,
        deadline: row.deadline,
        acknowledged_at: row.acknowledged_at,
        ended_at: row.ended_at,
    })
}

fn to_row(tx: &Tx, execution: &Execution) -> Result<rows::Model, Error> {
    let execution = execution.clone();
    Ok(rows::Model {
        id: execution.id.0,
        organization_id: execution.organization.0,
        request_id: execution.request.0,
        executor_id: execution.executor.map(|id| id.0),
        executor_of: execution.executor_label,
        host: execution.host,
        url: execution.url.map(|url| tx.seal(&url)).transpose()?,
        state: execution.state.into_str().to_owned(),
        attempts: i32::try_from(execution.attempts).or_internal()?,
        limit_minutes: i32::try_from(execution.limit_minutes).or_internal()?,
        claim_id: execution.claim.map(|id| id.0),
        callback_hash: execution.callback_hash,
        body: execution.body.map(|body| tx.seal(&body)).transpose()?,
        detail: execution.detail,
        given_up: execution.given_up.as_ref().map(json::serialize).transpose()?,
        last_status: execution.last_status.map(i32::from),
        last_error: execution.last_error,
        created_at: execution.created_at,
        next_at: execution.next_at,
        deadline: execution.deadline,
        acknowledged_at: execution.acknowledged_at,
        ended_at: execution.ended_at,
    })
}
