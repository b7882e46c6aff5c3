//! Tests of a request's lifecycle: cancellation, expiry, comments and stored states (docs/reference/rules.md, section 7).

use crate::rules::fixtures::{
    approve, approved_by, deactivate, event_kinds, grant, open_request, org_facts, policy_needing, state,
};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::{ClaimId, TokenId};
use governance::payloads::payload;
use governance::request::State;
use governance::samples::{ANA, BO, CY, DI, EL, noon};
use governance::{Permission, Refusal, Request, StateName};
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));

#[test]
fn the_requester_cancels_a_pending_or_an_approved_request() {
    let facts = org_facts([policy_needing(1)]);
    for request in [open_request(&facts), approved_by(&facts, &[ANA])] {
        let outcome = request.cancel(&facts, Actor::member(EL), " not needed ", noon()).unwrap();
        assert_eq!(event_kinds(&outcome), [EventKind::RequestCancelled]);
        assert_eq!(outcome.request.state, State::Cancelled { at: noon(), by: EL });
        assert_eq!(outcome.events()[0].detail.text(), Some("not needed"));
    }
}

#[test]
fn cancelling_another_members_request_needs_requests_manage() {
    let mut facts = org_facts([policy_needing(2)]);
    let by = |facts: &_, member| open_request(facts).cancel(facts, Actor::member(member), "", noon());
    assert!(by(&facts, DI).is_ok(), "an owner");
    assert_eq!(by(&facts, BO), Err(Refusal::MayNot(Permission::RequestsManage)));
    grant(&mut facts, &[BO], &[Permission::RequestsManage]);
    assert!(by(&facts, BO).is_ok());
    deactivate(&mut facts, BO);
    assert_eq!(by(&facts, BO), Err(Refusal::MayNot(Permission::RequestsManage)));
}

#[test]
fn deactivated_requester_cannot_cancel() {
    let mut facts = org_facts([policy_needing(2)]);
    let request = open_request(&facts);
    deactivate(&mut facts, EL);
    let refused = request.cancel(&facts, Actor::member(EL), "", noon());
    assert_eq!(refused, Err(Refusal::MayNot(Permission::RequestsManage)));
}

#[test]
fn cancellation_through_a_token_records_the_token_and_its_owner() {
    let facts = org_facts([policy_needing(1)]);
    let actor = Actor::Member { id: EL, token: Some(TokenId(Uuid::from_u128(71))) };
    let outcome = open_request(&facts).cancel(&facts, actor, "", noon()).unwrap();
    assert_eq!(outcome.events()[0].actor, actor);
}

#[test]
fn cancelled_expired_or_executing_request_cannot_be_cancelled() {
    let facts = org_facts([policy_needing(1)]);
    let cancel = |request: Request, when| request.cancel(&facts, Actor::member(EL), "", when);
    let cancelled = cancel(open_request(&facts), noon()).unwrap().request;
    assert_eq!(cancel(cancelled, noon()), Err(Refusal::RequestNotFound));
    let late = noon() + TimeDelta::days(7);
    assert_eq!(cancel(open_request(&facts), late), Err(Refusal::Closed(StateName::Expired)));
    let approved = approved_by(&facts, &[ANA]);
    let digest = payload::digest(None);
    let executing = approved.claim(&facts, Actor::member(EL), CLAIM, digest, noon()).unwrap().outcome.request;
    assert_eq!(cancel(executing, noon()), Err(Refusal::Closed(StateName::Executing)));
}

#[test]
fn pending_request_expires_exactly_at_its_deadline() {
    let facts = org_facts([policy_needing(1)]);
    let deadline = noon() + TimeDelta::days(7);
    let before = deadline - TimeDelta::nanoseconds(1);
    assert_eq!(open_request(&facts).state_at(before), StateName::Pending);
    assert_eq!(open_request(&facts).state_at(deadline), StateName::Expired);
    assert_eq!(open_request(&facts).expire(&facts, before), None);
    let outcome = open_request(&facts).expire(&facts, deadline).unwrap();
    assert_eq!(outcome.request.state, State::Expired { at: deadline, approved: false, refused: false });
    assert_eq!(outcome.events()[0].detail, EventDetail::RequestExpired { approved: false, session_over: false });
    assert_eq!(outcome.events()[0].actor, Actor::System);
}

#[test]
fn approval_expires_at_its_deadline_and_the_event_says_it_was_approved() {
    let facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    let deadline = noon() + TimeDelta::hours(24);
    assert_eq!(approved.state_at(deadline - TimeDelta::nanoseconds(1)), StateName::Approved);
    assert_eq!(approved.state_at(deadline), StateName::Expired);
    let outcome = approved.expire(&facts, deadline).unwrap();
    assert_eq!(outcome.events()[0].detail, EventDetail::RequestExpired { approved: true, session_over: false });
}

#[test]
fn executing_and_closed_requests_have_no_deadline() {
    let facts = org_facts([policy_needing(1)]);
    let digest = payload::digest(None);
    let executing = approved_by(&facts, &[ANA]).claim(&facts, Actor::member(EL), CLAIM, digest, noon());
    let executing = executing.unwrap().outcome.request;
    let cancelled = open_request(&facts).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    let expired = open_request(&facts).expire(&facts, noon() + TimeDelta::days(7)).unwrap().request;
    let much_later = noon() + TimeDelta::days(365);
    for request in [executing, cancelled, expired] {
        assert_eq!(request.state_at(much_later), request.state.name());
        assert_eq!(request.expire(&facts, much_later), None);
    }
}

#[test]
fn a_request_is_stale_after_a_day_without_a_decision() {
    let facts = org_facts([policy_needing(1)]);
    let request = open_request(&facts);
    assert!(!request.is_stale(noon() + TimeDelta::days(1)));
    assert!(request.is_stale(noon() + TimeDelta::days(1) + TimeDelta::seconds(1)));
    assert!(!approved_by(&facts, &[ANA]).is_stale(noon() + TimeDelta::days(2)), "it was decided");
    assert!(!request.is_stale(noon() + TimeDelta::days(7)), "it has expired, recorded or not");
}

#[test]
fn comment_records_an_event_and_leaves_the_request_unchanged() {
    let facts = org_facts([policy_needing(1)]);
    let outcome = open_request(&facts).comment(CY, " why now? ", noon()).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::RequestCommented]);
    assert_eq!(outcome.request, open_request(&facts));
    assert_eq!(outcome.events()[0].detail.text(), Some("why now?"));
    let cancelled = open_request(&facts).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    assert_eq!(cancelled.comment(CY, "too late", noon()), Err(Refusal::RequestNotFound));
}

#[test]
fn requesting_changes_leaves_the_request_pending() {
    let facts = org_facts([policy_needing(1)]);
    let outcome = open_request(&facts).request_changes(&facts, ANA, " Two replicas, please. ", noon()).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::RequestCommented]);
    let detail = &outcome.events()[0].detail;
    assert_eq!((detail.sentence().as_str(), detail.text()), ("requested changes", Some("Two replicas, please.")));
    assert_eq!(outcome.request, open_request(&facts));
    assert_eq!(approve(outcome.request, &facts, ANA).unwrap().request.state.name(), StateName::Approved);
    assert_eq!(
        open_request(&facts).request_changes(&facts, EL, "Mine", noon()),
        Err(Refusal::NotEligible),
        "the requester"
    );
    let late = approved_by(&facts, &[ANA]).request_changes(&facts, BO, "Late", noon());
    assert_eq!(late, Err(Refusal::Closed(StateName::Approved)));
}

#[test]
fn comment_stored_without_the_changes_requested_flag_round_trips() {
    let stored = r#"{"kind":"request.commented","detail":{"comment":"Why now?"}}"#;
    let detail: EventDetail = serde_json::from_str(stored).unwrap();
    assert_eq!(detail, EventDetail::RequestCommented { comment: "Why now?".into(), changes_requested: false });
    assert_eq!(serde_json::to_string(&detail).unwrap(), stored);
}

#[test]
fn state_names_round_trip_and_five_of_them_are_final() {
    for name in StateName::ALL {
        assert_eq!(name.into_str().parse(), Ok(name));
    }
    let open: Vec<_> = StateName::ALL.into_iter().filter(|name| !name.is_final()).collect();
    assert_eq!(open, [StateName::Pending, StateName::Approved, StateName::Executing]);
}

#[test]
fn state_and_matched_policies_round_trip_through_json() {
    let facts = org_facts([policy_needing(1)]);
    let digest = payload::digest(None);
    let approved = approved_by(&facts, &[ANA]);
    assert_eq!(state(&approved), StateName::Approved);
    let executing = approved.clone().claim(&facts, Actor::member(EL), CLAIM, digest, noon()).unwrap().outcome.request;
    for request in [open_request(&facts), approved, executing] {
        let stored = serde_json::to_string(&request.state).unwrap();
        assert_eq!(serde_json::from_str::<State>(&stored).unwrap(), request.state, "{stored}");
        let stored = serde_json::to_string(&request.matched).unwrap();
        assert_eq!(serde_json::from_str::<Vec<governance::policy::PolicyMatch>>(&stored).unwrap(), request.matched);
    }
}
