//! Settings for running approved requests, either by their requesters or by an executor webhook.

mod card;
mod executions;
mod fields;

pub use card::{ExecutionSection, ExecutionSectionData};
pub use executions::{ExecutionBadge, ExecutionTable, describe_last_response};
pub use fields::ExecutorFields;

/// Field names and labels, for the error summary.
const FIELD_LABELS: [(&str, &str); 3] = [
    ("url", t!(executors.url)),
    ("actions", t!(executors.actions)),
    ("timeLimitMinutes", t!(executors.time_limit_in_errors)),
];
