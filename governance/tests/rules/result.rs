//! Tests of reporting the result of an execution (docs/reference/rules.md, section 8).

use crate::rules::fixtures::{approved_by, deactivate, event_kinds, open_request, org_facts, policy_needing};
use chrono::TimeDelta;
use governance::delivery::execution::GiveUpReason;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::ClaimId;
use governance::payloads::payload;
use governance::request::{Outcome, State};
use governance::samples::{ANA, BO, DI, EL, noon};
use governance::{Facts, Permission, Refusal, Request, StateName};
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));
const OTHER_CLAIM: ClaimId = ClaimId(Uuid::from_u128(82));

fn executing_request(facts: &Facts) -> Request {
    let claimed = approved_by(facts, &[ANA]).claim(facts, Actor::member(EL), CLAIM, payload::digest(None), noon());
    claimed.unwrap().outcome.request
}

fn report(facts: &Facts, claim: ClaimId, result: Result<&str, &str>) -> Result<Outcome, Refusal> {
    let result = result.map(str::to_owned).map_err(str::to_owned);
    executing_request(facts).report(facts, Actor::member(EL), claim, result, noon())
}

#[test]
fn an_execution_succeeds_or_fails_with_a_detail() {
    let facts = org_facts([policy_needing(1)]);
    let outcome = report(&facts, CLAIM, Ok("api:1.4.2 is live")).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::RequestSucceeded]);
    let detail = "api:1.4.2 is live".to_owned();
    assert_eq!(outcome.request.state, State::Succeeded { at: noon(), claim: CLAIM, detail });
    let outcome = report(&facts, CLAIM, Err("exit 1")).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::RequestFailed]);
    assert_eq!(outcome.request.state, State::Failed { at: noon(), claim: CLAIM, detail: "exit 1".to_owned() });
}

#[test]
fn result_event_names_the_executor_or_says_that_countersign_gave_up() {
    let facts = org_facts([policy_needing(1)]);
    let executor_name = "project api";
    let describe = |outcome: &Outcome| {
        let detail = &outcome.events()[0].detail;
        (format!("{} {}", detail.system_actor_name(), detail.sentence()), detail.text().map(str::to_owned))
    };
    let failed = executing_request(&facts)
        .report_for_executor(&facts, executor_name, CLAIM, Err("exit 1".into()), noon())
        .unwrap();
    let expected = "The executor of project api reported failure".to_owned();
    assert_eq!(describe(&failed), (expected, Some("exit 1".to_owned())));
    let why = GiveUpReason::Unacknowledged { minutes: 60 };
    let timed_out = executing_request(&facts).give_up_on_executor(&facts, executor_name, CLAIM, why, noon()).unwrap();
    let expected = "Countersign gave up waiting for the executor of project api after 1 hour: it did not acknowledge the \
                request";
    assert_eq!(describe(&timed_out), (expected.to_owned(), None));
    assert_eq!(timed_out.request.state, State::Failed { at: noon(), claim: CLAIM, detail: why.message() });
    let stored = serde_json::to_value(&timed_out.events()[0].detail).unwrap();
    assert_eq!(stored["detail"]["givenUp"], serde_json::json!({ "because": "unacknowledged", "minutes": 60 }));
    assert_eq!(serde_json::from_value::<EventDetail>(stored).unwrap(), timed_out.events()[0].detail);
    assert_eq!(describe(&report(&facts, CLAIM, Ok("")).unwrap()), ("Countersign reported success".to_owned(), None));
}

#[test]
fn result_must_reference_the_requests_claim() {
    let facts = org_facts([policy_needing(1)]);
    assert_eq!(report(&facts, OTHER_CLAIM, Ok("")), Err(Refusal::ClaimNotFound));
    let unclaimed = open_request(&facts).report(&facts, Actor::member(EL), CLAIM, Ok(String::new()), noon());
    assert_eq!(unclaimed, Err(Refusal::ClaimNotFound));
}

#[test]
fn result_can_be_reported_only_once() {
    let facts = org_facts([policy_needing(1)]);
    let failed = report(&facts, CLAIM, Err("exit 1")).unwrap().request;
    let again = failed.report(&facts, Actor::member(EL), CLAIM, Ok(String::new()), noon());
    assert_eq!(again, Err(Refusal::Closed(StateName::Failed)));
}

#[test]
fn reporting_requires_being_the_requester_or_having_requests_manage() {
    let facts = org_facts([policy_needing(1)]);
    let by = |actor| executing_request(&facts).report(&facts, actor, CLAIM, Ok(String::new()), noon());
    assert!(by(Actor::member(DI)).is_ok());
    assert!(by(Actor::System).is_ok());
    assert_eq!(by(Actor::member(BO)), Err(Refusal::MayNot(Permission::RequestsManage)));
}

#[test]
fn result_can_be_reported_late_and_after_an_approver_left() {
    let mut facts = org_facts([policy_needing(1)]);
    let executing = executing_request(&facts);
    deactivate(&mut facts, ANA);
    let late = noon() + TimeDelta::days(30);
    let outcome = executing.report(&facts, Actor::member(EL), CLAIM, Ok(String::new()), late).unwrap();
    assert_eq!(outcome.request.state.name(), StateName::Succeeded);
}
