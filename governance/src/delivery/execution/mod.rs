//! Executors: webhooks that run approved requests in place of the caller.
//!
//! An executor belongs to one project or one cluster. Once a request is approved, [`find_executor`] selects its
//! executor, if any. The server claims the request like any other caller, sends it to the executor, and accepts the
//! executor's reports. [`ExecutionProgress`] tracks that process.
//!
//! # Rules
//!
//! - Actions that Countersign runs itself (docs/reference/rules.md, section 8) have no executor.
//! - Delivery is retried until the first acknowledgement, which is a 2xx response or a report. After that, the request
//!   is never sent again, so nothing runs twice.
//! - A final report is accepted once. Reports after that, or after a deadline, change nothing.

mod progress;
mod routing;

pub use progress::{
    ACKNOWLEDGEMENT_TIMEOUT, DEFAULT_LIMIT_MINUTES, ExecutionClosed, ExecutionProgress, ExecutionState, GiveUpReason,
    LIMIT_MINUTES, Report, ReportEffect, SendAttemptResult,
};
pub use routing::{ExecutorRoute, find_executor};
