//! Property tests of executions. In any order of events, nothing is sent after an acknowledgement and only one result
//! is accepted.

use crate::properties::config;
use chrono::TimeDelta;
use governance::delivery::execution::{ExecutionProgress, ExecutionState, Report, ReportEffect, SendAttemptResult};
use governance::samples::noon;
use proptest::prelude::*;

/// An event in the life of an execution.
#[derive(Clone, Copy, Debug)]
enum ExecutionStep {
    /// The executor's HTTP status, or `None` if it didn't respond.
    Response(Option<u16>),
    Report(Report),
    /// The given number of minutes passes.
    Wait(i64),
}

fn any_step() -> impl Strategy<Value = ExecutionStep> {
    prop_oneof![
        prop::option::of(prop_oneof![Just(200u16), Just(500), Just(410), 300u16..600])
            .prop_map(ExecutionStep::Response),
        prop::sample::select(vec![Report::Running, Report::Succeeded, Report::Failed]).prop_map(ExecutionStep::Report),
        (0i64..40).prop_map(ExecutionStep::Wait),
    ]
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn nothing_is_sent_after_an_acknowledgement_and_one_result_is_accepted(
        limit in 1i64..120,
        steps in prop::collection::vec(any_step(), 0..40),
        seconds in 1i64..100_000,
    ) {
        let (mut now, mut course) = (noon(), ExecutionProgress::waiting(TimeDelta::minutes(limit)).claimed(noon()));
        let (mut acknowledged, mut results, mut attempts) = (false, 0, 0);
        for step in steps {
            let end = |state| ExecutionProgress { state, deadline: None, ..course };
            match step {
                ExecutionStep::Response(status) if course.can_send(now) => {
                    prop_assert!(!acknowledged && results == 0);
                    attempts += 1;
                    match course.on_response(status, attempts, now, now + TimeDelta::seconds(seconds)) {
                        SendAttemptResult::Acknowledged(next) => (course, acknowledged) = (next, true),
                        SendAttemptResult::Again(at) => prop_assert!(at >= now && Some(at) <= course.deadline),
                        SendAttemptResult::Refused(_) => (course, results) = (end(ExecutionState::Failed), results + 1),
                        SendAttemptResult::Late => prop_assert!(false, "it was sent"),
                    }
                }
                ExecutionStep::Response(_) => {}
                ExecutionStep::Report(report) => match course.on_report(report, now) {
                    Ok(ReportEffect::Running(next)) => {
                        prop_assert!(results == 0);
                        (course, acknowledged) = (next, true);
                    }
                    Ok(ReportEffect::Ended(true)) => (course, results) = (end(ExecutionState::Succeeded), results + 1),
                    Ok(ReportEffect::Ended(false)) => (course, results) = (end(ExecutionState::Failed), results + 1),
                    Err(_) => {
                        let over = course.overdue(now).is_some();
                        prop_assert!(over || results == 1);
                    }
                },
                ExecutionStep::Wait(minutes) => now += TimeDelta::minutes(minutes),
            }
            prop_assert!(results <= 1);
            prop_assert!(!course.can_send(now) || !acknowledged && results == 0);
        }
    }
}
