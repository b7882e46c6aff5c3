//! Property tests on random organizations, policies and request histories. Results are compared with a slow but
//! obviously correct oracle.
//!
//! `PROPTEST_CASES` sets the number of cases. A failure prints a minimal case. Add that case to `tests/rules` as a
//! regression test.

mod access;
mod analysis;
mod archive_advice;
mod audience;
mod audit;
mod binding;
mod break_glass;
mod changes;
mod commits;
mod comparison;
mod conditions;
mod custom_actions;
mod delegation;
mod executions;
mod feasibility;
mod files;
mod finish;
mod gaps;
mod histories;
mod lifecycle;
mod next_days;
mod oracle;
mod payloads;
mod policies;
mod protection;
mod quorum;
mod reach;
mod reminders;
mod schedules;
mod simulation;
mod world;

use proptest::prelude::ProptestConfig;

/// Returns the default proptest configuration, without regression files.
fn config() -> ProptestConfig {
    ProptestConfig { failure_persistence: None, ..ProptestConfig::default() }
}
