//! Tests of executors and the execution state machine: retries, callbacks and time limits.

use crate::cast::{approved_by, everywhere, freeze, needs};
use chrono::TimeDelta;
use governance::event::Happening;
use governance::execution::{Answered, CalledBack, Course, ExecutionState as S, Report, Spent};
use governance::ids::ClaimId;
use governance::policy::Scope;
use governance::samples::{ANA, API, EU_1, PRODUCTION, directory, noon};
use governance::wire::executors::{ExecutorBody, ExecutorChange};
use governance::{Place, Refusal, StateName, Timestamp, payload};
use serde_json::json;
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));

fn minutes(minutes: i64) -> TimeDelta {
    TimeDelta::minutes(minutes)
}

/// Returns an execution that was claimed at noon, with a limit of 20 minutes.
fn sent() -> Course {
    Course::waiting(minutes(20)).claimed(noon())
}

/// Applies an HTTP status to the first attempt. A retry would be due in five seconds.
fn answer(status: Option<u16>) -> Answered {
    sent().answered(status, 1, noon(), soon())
}

fn soon() -> Timestamp {
    noon() + TimeDelta::seconds(5)
}

fn running() -> Course {
    match sent().called_back(Report::Running, noon() + minutes(5)).unwrap() {
        CalledBack::Running(course) => course,
        CalledBack::Ended(_) => panic!("expected a running execution"),
    }
}

#[test]
fn any_success_acknowledges_and_the_time_limit_counts_from_then() {
    for status in [200, 202, 204, 299] {
        let Answered::Acknowledged(course) = answer(Some(status)) else { panic!("{status}") };
        assert_eq!((course.state, course.deadline), (S::Acknowledged, Some(noon() + minutes(20))));
        assert!(!course.sends(noon()));
    }
}

#[test]
fn a_definite_refusal_fails_and_everything_else_is_tried_again() {
    for status in 300..=599 {
        let definite = (400..500).contains(&status) && ![408, 425, 429].contains(&status);
        match answer(Some(status)) {
            Answered::Refused(why) => {
                assert_eq!((why.says(), definite), (format!("refused by the executor: HTTP {status}"), true))
            }
            Answered::Again(at) => assert_eq!((at, definite), (soon(), false), "{status}"),
            other => panic!("{status}: {other:?}"),
        }
    }
    assert_eq!(answer(None), Answered::Again(soon()), "there was no answer");
}

#[test]
fn no_answer_to_a_later_attempt_is_a_refusal() {
    // The executor might only be rejecting a duplicate of a request that it already has.
    for status in [400, 404, 409, 410, 422] {
        assert_eq!(sent().answered(Some(status), 2, noon(), soon()), Answered::Again(soon()), "{status}");
    }
}

#[test]
fn a_wait_never_leads_past_the_deadline() {
    let tomorrow = noon() + TimeDelta::days(1);
    assert_eq!(sent().answered(Some(503), 1, noon(), tomorrow), Answered::Again(noon() + minutes(20)));
}

#[test]
fn what_is_not_acknowledged_within_an_hour_or_its_limit_has_failed() {
    let says = |limit: i64, after: i64| {
        Course::waiting(minutes(limit)).claimed(noon()).overdue(noon() + minutes(after)).map(|why| why.says())
    };
    assert_eq!(says(20, 19), None);
    assert_eq!(says(20, 20).unwrap(), "the executor did not acknowledge the request within 20 minutes");
    assert_eq!(says(600, 59), None);
    assert_eq!(says(600, 60).unwrap(), "the executor did not acknowledge the request within 1 hour");
    assert!(!sent().sends(noon() + minutes(20)));
}

#[test]
fn a_report_acknowledges_and_repeating_it_gains_no_time() {
    let course = running();
    assert_eq!((course.state, course.deadline), (S::Running, Some(noon() + minutes(25))));
    assert_eq!(course.called_back(Report::Running, noon() + minutes(20)), Ok(CalledBack::Running(course)));
    assert_eq!(
        course.overdue(noon() + minutes(25)).unwrap().says(),
        "the executor reported no result within 20 minutes"
    );
}

#[test]
fn a_result_may_come_without_a_word_before_and_is_late_after_the_limit() {
    assert_eq!(sent().called_back(Report::Succeeded, noon()), Ok(CalledBack::Ended(true)));
    assert_eq!(running().called_back(Report::Failed, noon() + minutes(24)), Ok(CalledBack::Ended(false)));
    assert_eq!(running().called_back(Report::Succeeded, noon() + minutes(25)), Err(Spent));
    for state in [S::Waiting, S::Succeeded, S::Failed] {
        assert_eq!(Course { state, ..sent() }.called_back(Report::Succeeded, noon()), Err(Spent), "{state:?}");
    }
}

#[test]
fn an_answer_after_a_report_changes_nothing() {
    assert_eq!(running().answered(Some(410), 1, noon(), soon()), Answered::Late);
}

#[test]
fn a_claim_for_an_executor_names_it_and_checks_everything() {
    let facts = everywhere([needs(1)]);
    let of = "project api (deploy.example.com)";
    let decision = approved_by(&facts, &[ANA]).claim_for(&facts, of, CLAIM, payload::digest(None), noon()).unwrap();
    assert_eq!(decision.answer, Ok(CLAIM));
    let told = &decision.outcome.events()[0].happening;
    assert_eq!(*told, Happening::RequestClaimed { claim: CLAIM, executor: Some(of.to_owned()) });
    assert_eq!(told.sentence(), format!("sent the request to the executor of {of}"));
    let mut frozen = facts.clone();
    freeze(&mut frozen, PRODUCTION, "Quarter end");
    let decision = approved_by(&facts, &[ANA]).claim_for(&frozen, of, CLAIM, payload::digest(None), noon()).unwrap();
    assert!(matches!(decision.answer, Err(Refusal::Violations(_))));
    assert_eq!(decision.outcome.request.state.name(), StateName::Approved);
}

#[test]
fn an_executor_belongs_to_one_project_or_one_cluster() {
    let place = |project: &str, cluster: &str| {
        let body = ExecutorBody { project: Some(project.into()), cluster: Some(cluster.into()), ..Default::default() };
        body.place(&directory()).map_err(|errors| (errors.0[0].field.clone(), errors.0[0].message.clone()))
    };
    let no = |field: &str, says: &str| Err((field.to_owned(), says.to_owned()));
    assert_eq!(place("api", ""), Ok(Place::Project(API)));
    assert_eq!(place("", "eu-1"), Ok(Place::Cluster(EU_1)));
    assert_eq!(place("", " "), no("project", "is required without a cluster"));
    assert_eq!(place("api", "eu-1"), no("cluster", "can't be combined with a project"));
    assert_eq!(place("nope", ""), no("project", &directory().no_project("nope")));
    assert_eq!(place("", "nope"), no("cluster", &directory().no_cluster("nope")));
    assert_eq!(Place::Project(API).scope(), Scope::Project);
}

#[test]
fn a_change_leaves_nothing_out_so_that_nothing_is_widened() {
    let whole = json!({
        "url": "https://deploy.example.com/", "actions": ["release.deploy"], "timeLimitMinutes": 5, "enabled": false,
    });
    assert!(serde_json::from_value::<ExecutorChange>(whole.clone()).is_ok());
    for field in ["url", "actions", "timeLimitMinutes", "enabled"] {
        let mut part = whole.clone();
        part.as_object_mut().unwrap().remove(field);
        let says = serde_json::from_value::<ExecutorChange>(part).unwrap_err().to_string();
        assert!(says.contains(field), "{says}");
    }
}
