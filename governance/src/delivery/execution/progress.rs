//! The state machine of an execution, from approval to result. Callers pass in the current time and retry times.

use crate::Timestamp;
use crate::timing::time::length_in_words;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;

/// The time for which delivery is retried without an acknowledgement, unless the executor's time limit is shorter.
pub const ACKNOWLEDGEMENT_TIMEOUT: TimeDelta = TimeDelta::hours(1);

/// The allowed range for an executor's time limit, in minutes.
pub const LIMIT_MINUTES: RangeInclusive<u32> = 1..=1440;

pub const DEFAULT_LIMIT_MINUTES: u32 = 60;

/// The state of an execution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum ExecutionState {
    /// The request is approved, but not claimed yet.
    Waiting,
    /// The request is claimed, and is being sent until the executor acknowledges it.
    Sent,
    /// The executor acknowledged the request.
    Acknowledged,
    /// The executor is running the request.
    Running,
    Succeeded,
    Failed,
}

impl ExecutionState {
    /// All states, in lifecycle order.
    pub const fn is_final(self) -> bool {
        matches!(self, Self::Succeeded | Self::Failed)
    }
}

/// The current state and deadline of an execution.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExecutionProgress {
    pub state: ExecutionState,
    /// The time allowed between the acknowledgement and the result.
    pub limit: TimeDelta,
    /// The time by which the executor must acknowledge (in the `Sent` state) or report a result (in later states).
    pub deadline: Option<Timestamp>,
}

/// The status that an executor reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Report {
    /// The request is running. Can be repeated.
    Running,
    Succeeded,
    Failed,
}

/// The reason for an execution failure that the executor didn't report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", tag = "because")]
pub enum GiveUpReason {
    /// The executor didn't acknowledge the request in time.
    Unacknowledged { minutes: i64 },
    /// The executor acknowledged the request, but reported no result within the time limit.
    Unreported { minutes: i64 },
    /// The executor rejected the request with this HTTP status.
    Refused { status: u16 },
    /// The executor was removed or disabled before it acknowledged the request.
    Removed,
}

impl GiveUpReason {
    /// Returns the detail for the failed result, as a sentence without a full stop.
    pub fn message(&self) -> String {
        match self {
            Self::Unacknowledged { minutes } => {
                t!(requests.executor_unacknowledged, duration = format_minutes(*minutes))
            }
            Self::Unreported { minutes } => t!(requests.executor_unreported, duration = format_minutes(*minutes)),
            Self::Refused { status } => t!(requests.executor_refused, status),
            Self::Removed => t!(requests.executor_removed).to_owned(),
        }
    }

    /// Describes what Countersign did, as a sentence that follows its name. `place` names the executor's project or
    /// cluster: "project api".
    pub fn sentence(&self, place: &str) -> String {
        match self {
            Self::Unacknowledged { minutes } => {
                let after = format_minutes(*minutes);
                t!(events.gave_up_unacknowledged, place, duration = after)
            }
            Self::Unreported { minutes } => {
                let after = format_minutes(*minutes);
                t!(events.gave_up_unreported, place, duration = after)
            }
            Self::Refused { status } => {
                t!(events.executor_refused, place, status)
            }
            Self::Removed => {
                t!(events.executor_gone, place)
            }
        }
    }
}

fn format_minutes(minutes: i64) -> String {
    length_in_words(TimeDelta::minutes(minutes))
}

/// The result of an attempt to send a request to its executor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SendAttemptResult {
    /// The executor has the request, so it isn't sent again.
    Acknowledged(ExecutionProgress),
    /// The request is retried at this time at the earliest. Nothing is sent once the deadline is reached.
    Again(Timestamp),
    /// The executor rejected the request, so the execution failed.
    Refused(GiveUpReason),
    /// The execution was acknowledged or finished in the meantime, so the response is ignored.
    Late,
}

/// The effect of an executor's report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportEffect {
    /// The executor is running the request.
    Running(ExecutionProgress),
    /// The execution finished. The value is true if it succeeded.
    Ended(bool),
}

/// The error for a report that arrives after the execution has finished or timed out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(refusals.callback_spent))]
pub struct ExecutionClosed;

impl ExecutionProgress {
    /// Returns the initial progress of a request that was just approved.
    pub const fn waiting(limit: TimeDelta) -> Self {
        Self { state: ExecutionState::Waiting, limit, deadline: None }
    }

    /// Moves to the `Sent` state after a claim, and starts the acknowledgement deadline.
    #[must_use]
    pub fn claimed(self, now: Timestamp) -> Self {
        let deadline = now + ACKNOWLEDGEMENT_TIMEOUT.min(self.limit);
        Self { state: ExecutionState::Sent, deadline: Some(deadline), ..self }
    }

    /// Whether the request can be sent now. Always false after an acknowledgement.
    pub fn can_send(&self, now: Timestamp) -> bool {
        self.state == ExecutionState::Sent && self.overdue(now).is_none()
    }

    fn acknowledged(self, now: Timestamp) -> Self {
        Self { state: ExecutionState::Acknowledged, deadline: Some(now + self.limit), ..self }
    }

    /// Handles the response to a send attempt. `status` is the HTTP status, if there was a response. `attempts`
    /// includes this attempt. `retry_at` is the time of the next attempt, if one is needed.
    ///
    /// Any 2xx status acknowledges the request. On the first attempt, a 4xx status other than 408, 425 and 429 is a
    /// permanent rejection (RFC 9110 §15.5). On later attempts it isn't, because it could refer to a duplicate or come
    /// from another version of the executor, which might already be running the request.
    pub fn on_response(
        self,
        status: Option<u16>,
        attempts: u32,
        now: Timestamp,
        retry_at: Timestamp,
    ) -> SendAttemptResult {
        if self.state != ExecutionState::Sent {
            return SendAttemptResult::Late;
        }
        match status {
            Some(200..=299) => SendAttemptResult::Acknowledged(self.acknowledged(now)),
            Some(status @ 400..=499) if attempts <= 1 && !matches!(status, 408 | 425 | 429) => {
                SendAttemptResult::Refused(GiveUpReason::Refused { status })
            }
            _ => SendAttemptResult::Again(retry_at.min(self.deadline.unwrap_or(now))),
        }
    }

    /// Handles a report from the executor. The first report also counts as an acknowledgement.
    ///
    /// Fails with [`ExecutionClosed`] if nothing was sent yet, the execution has finished, or its deadline has passed
    /// (even if that isn't recorded yet).
    pub fn on_report(self, report: Report, now: Timestamp) -> Result<ReportEffect, ExecutionClosed> {
        if self.state == ExecutionState::Waiting || self.state.is_final() || self.overdue(now).is_some() {
            return Err(ExecutionClosed);
        }
        Ok(match report {
            Report::Running => {
                let deadline = self.deadline.filter(|_| self.state != ExecutionState::Sent);
                let deadline = deadline.unwrap_or(now + self.limit);
                ReportEffect::Running(Self { state: ExecutionState::Running, deadline: Some(deadline), ..self })
            }
            Report::Succeeded => ReportEffect::Ended(true),
            Report::Failed => ReportEffect::Ended(false),
        })
    }

    /// Returns the reason to give up if the deadline has passed.
    pub fn overdue(&self, now: Timestamp) -> Option<GiveUpReason> {
        if self.state.is_final() || self.deadline.is_none_or(|deadline| now < deadline) {
            return None;
        }
        Some(match self.state {
            ExecutionState::Sent => {
                GiveUpReason::Unacknowledged { minutes: ACKNOWLEDGEMENT_TIMEOUT.min(self.limit).num_minutes() }
            }
            _ => GiveUpReason::Unreported { minutes: self.limit.num_minutes() },
        })
    }
}
