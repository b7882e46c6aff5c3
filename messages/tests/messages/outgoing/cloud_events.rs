//! Tests of webhook bodies: CloudEvents 1.0, with CDEvents types for approvals.

use governance::Scope;
use governance::event::{EventDetail, EventKind};
use governance::gate::Gate;
use governance::ids::{BreakGlassSessionId, DeliveryId, OrganizationId, RequestId};
use governance::request::{Basis, Verdict};
use governance::samples::{ANA, EL, PRODUCTION, noon};
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::{EventView, SessionRef};
use governance::wire::requests::{RequestRef, ResourceRef};
use messages::outgoing::{CdEventsVersion, TEST_TYPE, cloud_event, test_event};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use uuid::Uuid;

pub(super) fn organization() -> OrganizationRef {
    OrganizationRef {
        id: OrganizationId(Uuid::from_u128(0xa1)),
        slug: "northwind".to_owned(),
        name: "Northwind".to_owned(),
    }
}

/// Builds the event view in the same way as the store.
fn event(detail: &EventDetail, subject: &str) -> EventView {
    let mut stored = serde_json::to_value(detail).unwrap();
    EventView {
        id: Uuid::from_u128(0xe1),
        sequence: 7,
        at: noon(),
        actor: None,
        token: None,
        kind: Some(detail.kind()),
        subject: subject.to_owned(),
        request: None,
        session: None,
        resource: None,
        sentence: detail.sentence(),
        text: detail.text().map(str::to_owned),
        prominent: false,
        detail: stored.get_mut("detail").map(Value::take).unwrap_or_default(),
        hash: String::new(),
    }
}

pub(super) fn request_event(detail: &EventDetail) -> EventView {
    EventView {
        request: Some(RequestRef { id: RequestId(Uuid::from_u128(0xb1)), number: 42 }),
        resource: Some(ResourceRef { kind: Scope::Environment, id: PRODUCTION.0 }),
        ..event(detail, "#42 release.deploy to api / production")
    }
}

fn webhook_body(event: &EventView) -> Value {
    cloud_event(event, &organization(), "https://cs.example.com", CdEventsVersion::V04)
}

fn event_type(kind: Option<EventKind>) -> String {
    messages::outgoing::event_type(kind, CdEventsVersion::V04)
}

fn parse_json(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

#[test]
fn pending_request_is_sent_as_approval_created() {
    let opened = EventDetail::RequestOpened {
        gate: Gate::Pending,
        policies: Vec::new(),
        observed: Vec::new(),
        reason: "Fix checkout".to_owned(),
        resubmission_of: None,
        triggered_by: None,
        options: Default::default(),
        observed_schedules: Vec::new(),
    };
    let opened = EventView {
        actor: Some(Ref::new(EL.0, "El")),
        token: Some("pipeline".to_owned()),
        sentence: "requested approval".to_owned(),
        ..request_event(&opened)
    };
    let expected = parse_json(
        r##"{
          "specversion": "1.0",
          "id": "00000000-0000-0000-0000-0000000000e1",
          "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
          "type": "dev.cdevents.approval.created.0.1.0",
          "subject": "00000000-0000-0000-0000-0000000000b1",
          "time": "2026-01-07T12:00:00Z",
          "datacontenttype": "application/json",
          "data": {
            "context": {
              "version": "0.4.1",
              "id": "00000000-0000-0000-0000-0000000000e1",
              "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
              "type": "dev.cdevents.approval.created.0.1.0",
              "timestamp": "2026-01-07T12:00:00Z"
            },
            "subject": {
              "id": "00000000-0000-0000-0000-0000000000b1",
              "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
              "type": "approval",
              "content": {
                "summary": "#42 release.deploy to api / production",
                "uri": "https://cs.example.com/approvals/00000000-0000-0000-0000-0000000000b1",
                "creator": "El"
              }
            },
            "customData": {
              "id": "00000000-0000-0000-0000-0000000000e1",
              "sequence": 7,
              "at": "2026-01-07T12:00:00Z",
              "actor": { "id": "00000000-0000-0000-0000-000000000005", "name": "El" },
              "token": "pipeline",
              "kind": "request.opened",
              "subject": "#42 release.deploy to api / production",
              "request": { "id": "00000000-0000-0000-0000-0000000000b1", "number": 42 },
              "resource": { "kind": "environment", "id": "00000000-0000-0000-0000-000000000034" },
              "sentence": "requested approval",
              "text": "Fix checkout",
              "prominent": false,
              "detail": { "gate": "pending", "policies": [], "reason": "Fix checkout" },
              "organization": {
                "id": "00000000-0000-0000-0000-0000000000a1", "slug": "northwind", "name": "Northwind"
              },
              "url": "https://cs.example.com/approvals/00000000-0000-0000-0000-0000000000b1"
            },
            "customDataContentType": "application/json"
          }
        }"##,
    );
    assert_eq!(webhook_body(&opened), expected);
}

#[test]
fn decided_request_is_sent_as_approval_closed() {
    let approved = request_event(&EventDetail::RequestApproved { basis: Basis::Quorum });
    let expected = parse_json(
        r##"{
          "specversion": "1.0",
          "id": "00000000-0000-0000-0000-0000000000e1",
          "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
          "type": "dev.cdevents.approval.closed.0.1.0",
          "subject": "00000000-0000-0000-0000-0000000000b1",
          "time": "2026-01-07T12:00:00Z",
          "datacontenttype": "application/json",
          "data": {
            "context": {
              "version": "0.4.1",
              "id": "00000000-0000-0000-0000-0000000000e1",
              "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
              "type": "dev.cdevents.approval.closed.0.1.0",
              "timestamp": "2026-01-07T12:00:00Z"
            },
            "subject": {
              "id": "00000000-0000-0000-0000-0000000000b1",
              "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
              "type": "approval",
              "content": {
                "summary": "#42 release.deploy to api / production",
                "uri": "https://cs.example.com/approvals/00000000-0000-0000-0000-0000000000b1",
                "updatedBy": "Countersign",
                "resolution": "approved"
              }
            },
            "customData": {
              "id": "00000000-0000-0000-0000-0000000000e1",
              "sequence": 7,
              "at": "2026-01-07T12:00:00Z",
              "kind": "request.approved",
              "subject": "#42 release.deploy to api / production",
              "request": { "id": "00000000-0000-0000-0000-0000000000b1", "number": 42 },
              "resource": { "kind": "environment", "id": "00000000-0000-0000-0000-000000000034" },
              "sentence": "marked the request as approved: all requirements are met",
              "prominent": false,
              "detail": { "basis": "quorum" },
              "organization": {
                "id": "00000000-0000-0000-0000-0000000000a1", "slug": "northwind", "name": "Northwind"
              },
              "url": "https://cs.example.com/approvals/00000000-0000-0000-0000-0000000000b1"
            },
            "customDataContentType": "application/json"
          }
        }"##,
    );
    assert_eq!(webhook_body(&approved), expected);
}

#[test]
fn other_events_use_a_countersign_type() {
    let revoked = EventDetail::BreakGlassRevoked { because: "done".to_owned(), seconds: 600 };
    let holder = Ref::new(ANA.0, "Ana");
    let session = SessionRef { id: BreakGlassSessionId(Uuid::from_u128(0xc1)), holder: holder.clone() };
    let revoked = EventView {
        actor: Some(holder),
        session: Some(session),
        prominent: true,
        ..event(&revoked, "break-glass of Ana")
    };
    let expected = parse_json(
        r##"{
          "specversion": "1.0",
          "id": "00000000-0000-0000-0000-0000000000e1",
          "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
          "type": "dev.countersign.break_glass.revoked",
          "subject": "00000000-0000-0000-0000-0000000000c1",
          "time": "2026-01-07T12:00:00Z",
          "datacontenttype": "application/json",
          "data": {
            "id": "00000000-0000-0000-0000-0000000000e1",
            "sequence": 7,
            "at": "2026-01-07T12:00:00Z",
            "actor": { "id": "00000000-0000-0000-0000-000000000001", "name": "Ana" },
            "kind": "break_glass.revoked",
            "subject": "break-glass of Ana",
            "session": {
              "id": "00000000-0000-0000-0000-0000000000c1",
              "holder": { "id": "00000000-0000-0000-0000-000000000001", "name": "Ana" }
            },
            "sentence": "ended the session after 10 minutes",
            "text": "done",
            "prominent": true,
            "detail": { "because": "done", "seconds": 600 },
            "organization": {
              "id": "00000000-0000-0000-0000-0000000000a1", "slug": "northwind", "name": "Northwind"
            },
            "url": "https://cs.example.com/break-glass/00000000-0000-0000-0000-0000000000c1"
          }
        }"##,
    );
    assert_eq!(webhook_body(&revoked), expected);
}

#[test]
fn event_without_a_page_has_a_text_subject_and_no_url() {
    let body = webhook_body(&event(&EventDetail::TeamCreated, "team SRE"));
    assert_eq!((&body["subject"], &body["type"]), (&json!("team SRE"), &json!("dev.countersign.team.created")));
    assert_eq!((body["data"].get("url"), &body["data"]["detail"]), (None, &Value::Null));
}

#[test]
fn custom_action_changes_have_their_own_event_types() {
    let change = "changed the risk from high to critical".to_owned();
    for (detail, kind, sentence) in [
        (EventDetail::ActionCreated, "created", "defined the action"),
        (EventDetail::ActionChanged { change: change.clone() }, "changed", &*change),
        (EventDetail::ActionArchived, "archived", "archived the action"),
        (EventDetail::ActionRestored, "restored", "restored the action"),
    ] {
        let body = webhook_body(&event(&detail, "action terraform.apply"));
        assert_eq!(body["type"], format!("dev.countersign.action.{kind}"));
        assert_eq!((&body["subject"], &body["data"]["sentence"]), (&json!("action terraform.apply"), &json!(sentence)));
    }
}

#[test]
fn request_events_map_to_cdevents_approval_types() {
    use EventKind as K;
    let kinds_for = |word: &str| -> Vec<EventKind> {
        let expected = format!("dev.cdevents.approval.{word}.0.1.0");
        K::ALL.iter().copied().filter(|kind| event_type(Some(*kind)) == expected).collect()
    };
    assert_eq!(kinds_for("created"), [K::RequestOpened]);
    assert_eq!(kinds_for("closed"), [K::RequestApproved, K::RequestRejected, K::RequestCancelled, K::RequestExpired]);
    assert_eq!(
        kinds_for("updated"),
        [
            K::RequestReviewed,
            K::ReviewRetracted,
            K::RequestCommented,
            K::RequestReopened,
            K::RequestSuperseded,
            K::RequestNudged,
            K::RequestReminded,
            K::RequestEscalated,
            K::RequestReevaluated,
        ]
    );
    let others = K::ALL.iter().copied().filter(|kind| !event_type(Some(*kind)).starts_with("dev.cdevents."));
    for kind in others {
        assert_eq!(event_type(Some(kind)), format!("dev.countersign.{}", kind.key()));
    }
}

#[test]
fn approval_event_includes_the_resolution_and_the_actor() {
    let content = |detail: &EventDetail| {
        let event = EventView { actor: Some(Ref::new(ANA.0, "Ana")), ..request_event(detail) };
        webhook_body(&event)["data"]["subject"]["content"].clone()
    };
    for (detail, resolution) in [
        (EventDetail::RequestRejected, "rejected"),
        (EventDetail::RequestCancelled { comment: String::new() }, "cancelled"),
        (EventDetail::RequestExpired { approved: false, session_over: false }, "expired"),
    ] {
        let content = content(&detail);
        assert_eq!((&content["resolution"], &content["updatedBy"]), (&json!(resolution), &json!("Ana")));
    }
    let approved = EventDetail::RequestReviewed {
        verdict: Verdict::Approve,
        comment: String::new(),
        on_behalf_of: None,
        confirmed: None,
        via: None,
    };
    let reviewed = content(&approved);
    assert_eq!((reviewed.get("resolution"), &reviewed["updatedBy"]), (None, &json!("Ana")));
}

#[test]
fn event_types_are_distinct_and_bodies_have_the_required_attributes() {
    let types: BTreeSet<String> = EventKind::ALL.iter().map(|kind| event_type(Some(*kind))).collect();
    assert_eq!(types.len(), EventKind::ALL.len() - 14 + 3, "fourteen kinds share the three types of an approval");
    assert!(!types.contains(TEST_TYPE));
    for detail in [EventDetail::RequestRejected, EventDetail::TeamDeleted] {
        let body = webhook_body(&event(&detail, "something"));
        for attribute in ["id", "source", "specversion", "type", "subject", "time", "datacontenttype"] {
            assert!(body[attribute].as_str().is_some_and(|text| !text.is_empty()), "{attribute}");
        }
    }
}

#[test]
fn test_event_is_marked_as_a_test() {
    let id = DeliveryId(Uuid::from_u128(0xd1));
    let body = test_event(id, noon(), "webhook CI", &organization(), "https://cs.example.com");
    let expected = parse_json(
        r#"{
          "specversion": "1.0",
          "id": "00000000-0000-0000-0000-0000000000d1",
          "source": "https://cs.example.com/organizations/00000000-0000-0000-0000-0000000000a1",
          "type": "dev.countersign.webhook.test",
          "subject": "webhook CI",
          "time": "2026-01-07T12:00:00Z",
          "datacontenttype": "application/json",
          "data": {
            "organization": {
              "id": "00000000-0000-0000-0000-0000000000a1", "slug": "northwind", "name": "Northwind"
            },
            "sentence": "sent a test; nothing happened"
          }
        }"#,
    );
    assert_eq!(body, expected);
}
