//! Who carries out what is approved: callers, or a webhook.

mod card;
mod executions;
mod fields;

pub use card::{Executing, ExecutionSection};
pub use executions::{ExecutionBadge, ExecutionTable, last_answer};
pub use fields::ExecutorFields;

/// The form's fields, as the reader knows them.
const LABELS: [(&str, &str); 3] = [
    ("url", t!(executors.url)),
    ("actions", t!(executors.actions)),
    ("timeLimitMinutes", t!(executors.time_limit_in_errors)),
];
