//! Tests of executors and the execution state machine: retries, callbacks and time limits.

use crate::rules::fixtures::{approved_by, freeze, org_facts, policy_needing};
use chrono::TimeDelta;
use governance::delivery::execution::{
    ExecutionClosed, ExecutionProgress, ExecutionState as S, Report, ReportEffect, SendAttemptResult,
};
use governance::event::EventDetail;
use governance::ids::ClaimId;
use governance::payloads::payload;
use governance::policy::Scope;
use governance::samples::{ANA, API, EU_1, PRODUCTION, noon, resources};
use governance::wire::executors::{ExecutorBody, ExecutorChange};
use governance::{Place, Refusal, StateName, Timestamp};
use serde_json::json;
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));

fn minutes(minutes: i64) -> TimeDelta {
    TimeDelta::minutes(minutes)
}

/// Returns an execution that was claimed at noon, with a limit of 20 minutes.
fn claimed_execution() -> ExecutionProgress {
    ExecutionProgress::waiting(minutes(20)).claimed(noon())
}

/// Applies an HTTP status to the first attempt. A retry would be due in five seconds.
fn first_attempt_result(status: Option<u16>) -> SendAttemptResult {
    claimed_execution().on_response(status, 1, noon(), retry_time())
}

fn retry_time() -> Timestamp {
    noon() + TimeDelta::seconds(5)
}

fn running_execution() -> ExecutionProgress {
    match claimed_execution().on_report(Report::Running, noon() + minutes(5)).unwrap() {
        ReportEffect::Running(course) => course,
        ReportEffect::Ended(_) => panic!("expected a running execution"),
    }
}

#[test]
fn any_2xx_status_acknowledges_and_starts_the_time_limit() {
    for status in [200, 202, 204, 299] {
        let SendAttemptResult::Acknowledged(course) = first_attempt_result(Some(status)) else { panic!("{status}") };
        assert_eq!((course.state, course.deadline), (S::Acknowledged, Some(noon() + minutes(20))));
        assert!(!course.can_send(noon()));
    }
}

#[test]
fn permanent_4xx_status_fails_and_other_errors_are_retried() {
    for status in 300..=599 {
        let definite = (400..500).contains(&status) && ![408, 425, 429].contains(&status);
        match first_attempt_result(Some(status)) {
            SendAttemptResult::Refused(why) => {
                assert_eq!((why.message(), definite), (format!("refused by the executor: HTTP {status}"), true))
            }
            SendAttemptResult::Again(at) => assert_eq!((at, definite), (retry_time(), false), "{status}"),
            other => panic!("{status}: {other:?}"),
        }
    }
    assert_eq!(first_attempt_result(None), SendAttemptResult::Again(retry_time()), "there was no answer");
}

#[test]
fn status_4xx_on_a_retry_does_not_fail_the_execution() {
    // The executor might only be rejecting a duplicate of a request that it already has.
    for status in [400, 404, 409, 410, 422] {
        assert_eq!(
            claimed_execution().on_response(Some(status), 2, noon(), retry_time()),
            SendAttemptResult::Again(retry_time()),
            "{status}"
        );
    }
}

#[test]
fn retry_is_never_scheduled_past_the_deadline() {
    let tomorrow = noon() + TimeDelta::days(1);
    assert_eq!(
        claimed_execution().on_response(Some(503), 1, noon(), tomorrow),
        SendAttemptResult::Again(noon() + minutes(20))
    );
}

#[test]
fn unacknowledged_execution_fails_after_its_limit_or_at_most_an_hour() {
    let failure_message = |limit: i64, after: i64| {
        ExecutionProgress::waiting(minutes(limit))
            .claimed(noon())
            .overdue(noon() + minutes(after))
            .map(|why| why.message())
    };
    assert_eq!(failure_message(20, 19), None);
    assert_eq!(failure_message(20, 20).unwrap(), "the executor did not acknowledge the request within 20 minutes");
    assert_eq!(failure_message(600, 59), None);
    assert_eq!(failure_message(600, 60).unwrap(), "the executor did not acknowledge the request within 1 hour");
    assert!(!claimed_execution().can_send(noon() + minutes(20)));
}

#[test]
fn running_callback_acknowledges_and_repeats_do_not_extend_the_deadline() {
    let course = running_execution();
    assert_eq!((course.state, course.deadline), (S::Running, Some(noon() + minutes(25))));
    assert_eq!(course.on_report(Report::Running, noon() + minutes(20)), Ok(ReportEffect::Running(course)));
    assert_eq!(
        course.overdue(noon() + minutes(25)).unwrap().message(),
        "the executor reported no result within 20 minutes"
    );
}

#[test]
fn result_needs_no_earlier_callback_but_is_rejected_after_the_limit() {
    assert_eq!(claimed_execution().on_report(Report::Succeeded, noon()), Ok(ReportEffect::Ended(true)));
    assert_eq!(running_execution().on_report(Report::Failed, noon() + minutes(24)), Ok(ReportEffect::Ended(false)));
    assert_eq!(running_execution().on_report(Report::Succeeded, noon() + minutes(25)), Err(ExecutionClosed));
    for state in [S::Waiting, S::Succeeded, S::Failed] {
        assert_eq!(
            ExecutionProgress { state, ..claimed_execution() }.on_report(Report::Succeeded, noon()),
            Err(ExecutionClosed),
            "{state:?}"
        );
    }
}

#[test]
fn http_response_after_a_callback_is_ignored() {
    assert_eq!(running_execution().on_response(Some(410), 1, noon(), retry_time()), SendAttemptResult::Late);
}

#[test]
fn claim_for_an_executor_records_the_executor_and_runs_the_claim_checks() {
    let facts = org_facts([policy_needing(1)]);
    let executor_name = "project api (deploy.example.com)";
    let decision = approved_by(&facts, &[ANA])
        .claim_for_executor(&facts, executor_name, CLAIM, payload::digest(None), noon())
        .unwrap();
    assert_eq!(decision.answer, Ok(CLAIM));
    let claimed = &decision.outcome.events()[0].detail;
    assert_eq!(*claimed, EventDetail::RequestClaimed { claim: CLAIM, executor: Some(executor_name.to_owned()) });
    assert_eq!(claimed.sentence(), format!("sent the request to the executor of {executor_name}"));
    let mut frozen = facts.clone();
    freeze(&mut frozen, PRODUCTION, "Quarter end");
    let decision = approved_by(&facts, &[ANA])
        .claim_for_executor(&frozen, executor_name, CLAIM, payload::digest(None), noon())
        .unwrap();
    assert!(matches!(decision.answer, Err(Refusal::Violations(_))));
    assert_eq!(decision.outcome.request.state.name(), StateName::Approved);
}

#[test]
fn an_executor_belongs_to_one_project_or_one_cluster() {
    let place = |project: &str, cluster: &str| {
        let body = ExecutorBody { project: Some(project.into()), cluster: Some(cluster.into()), ..Default::default() };
        body.place(&resources()).map_err(|errors| (errors.0[0].field.clone(), errors.0[0].message.clone()))
    };
    let field_error = |field: &str, text: &str| Err((field.to_owned(), text.to_owned()));
    assert_eq!(place("api", ""), Ok(Place::Project(API)));
    assert_eq!(place("", "eu-1"), Ok(Place::Cluster(EU_1)));
    assert_eq!(place("", " "), field_error("project", "is required without a cluster"));
    assert_eq!(place("api", "eu-1"), field_error("cluster", "can't be combined with a project"));
    assert_eq!(place("nope", ""), field_error("project", &resources().project_lookup_error("nope")));
    assert_eq!(place("", "nope"), field_error("cluster", &resources().cluster_lookup_error("nope")));
    assert_eq!(Place::Project(API).scope(), Scope::Project);
}

#[test]
fn executor_update_with_a_missing_field_is_refused_instead_of_defaulted() {
    let whole = json!({
        "url": "https://deploy.example.com/", "actions": ["release.deploy"], "timeLimitMinutes": 5, "enabled": false,
    });
    assert!(serde_json::from_value::<ExecutorChange>(whole.clone()).is_ok());
    for field in ["url", "actions", "timeLimitMinutes", "enabled"] {
        let mut part = whole.clone();
        part.as_object_mut().unwrap().remove(field);
        let message = serde_json::from_value::<ExecutorChange>(part).unwrap_err().to_string();
        assert!(message.contains(field), "{message}");
    }
}
