//! Tests of approval events against the CDEvents 0.6.0 draft (`schemas/approval*.json` in cdevents/spec). Its schemas
//! allow no keys besides those listed here.

use super::cloud_events::{organization, request_event};
use governance::event::{EventDetail, EventKind};
use governance::gate::Gate;
use governance::request::{Basis, Verdict};
use governance::samples::{ANA, PRODUCTION};
use governance::wire::Ref;
use governance::wire::events::EventView;
use messages::outgoing::{CdEventsVersion, cloud_event, event_type};
use serde_json::{Value, json};

const CONTEXT_KEYS: [&str; 5] = ["id", "source", "specversion", "timestamp", "type"];
const SUBJECT_KEYS: [&str; 3] = ["content", "id", "source"];
const DATA_KEYS: [&str; 4] = ["context", "customData", "customDataContentType", "subject"];
const CREATED_KEYS: &[&str] = &["approvalDetailsUrl", "requestor", "resourceTargetUrl"];
const UPDATED_KEYS: &[&str] = &["approvalDetailsUrl", "decision", "resourceTargetUrl", "responder"];
const CLOSED_KEYS: &[&str] = &["approvalDetailsUrl", "decision", "resourceTargetUrl", "responder", "status"];
const DECISIONS: [&str; 6] = ["approved", "deferred", "delegate", "escalated", "rejected", "requestChanges"];

fn sorted_keys(object: &Value) -> Vec<&str> {
    let mut keys: Vec<_> = object.as_object().unwrap().keys().map(String::as_str).collect();
    keys.sort_unstable();
    keys
}

/// Returns the webhook body for an event that Ana caused on a request.
fn webhook_body(detail: &EventDetail) -> Value {
    let event = EventView { actor: Some(Ref::new(ANA.0, "Ana")), ..request_event(detail) };
    cloud_event(&event, &organization(), "https://cs.example.com", CdEventsVersion::V06)
}

#[test]
fn approval_events_have_exactly_the_keys_of_the_schemas() {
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
    let reviewed = |verdict| EventDetail::RequestReviewed {
        verdict,
        comment: String::new(),
        on_behalf_of: None,
        confirmed: None,
        via: None,
    };
    for (detail, word, content, decision, status) in [
        (opened, "created", CREATED_KEYS, None, None),
        (reviewed(Verdict::Approve), "updated", UPDATED_KEYS, Some("approved"), None),
        (reviewed(Verdict::Reject), "updated", UPDATED_KEYS, Some("rejected"), None),
        (
            EventDetail::RequestApproved { basis: Basis::Quorum },
            "closed",
            CLOSED_KEYS,
            Some("approved"),
            Some("approved"),
        ),
        (EventDetail::RequestRejected, "closed", CLOSED_KEYS, Some("rejected"), Some("rejected")),
        (
            EventDetail::RequestCancelled { comment: String::new() },
            "closed",
            CLOSED_KEYS,
            Some("deferred"),
            Some("cancelled"),
        ),
        (
            EventDetail::RequestExpired { approved: false, session_over: false },
            "closed",
            CLOSED_KEYS,
            Some("deferred"),
            Some("expired"),
        ),
    ] {
        let body = webhook_body(&detail);
        let data = &body["data"];
        assert_eq!((sorted_keys(data), sorted_keys(&data["context"])), (DATA_KEYS.to_vec(), CONTEXT_KEYS.to_vec()));
        assert_eq!(sorted_keys(&data["subject"]), SUBJECT_KEYS);
        let actual = &data["subject"]["content"];
        assert_eq!(sorted_keys(actual), content);
        assert_eq!(
            (actual.get("decision"), actual.get("status")),
            (decision.map(Value::from).as_ref(), status.map(Value::from).as_ref())
        );
        assert!(decision.is_none_or(|decision| DECISIONS.contains(&decision)));
        let actor_urn = actual.get("requestor").or_else(|| actual.get("responder")).unwrap();
        assert_eq!(*actor_urn, json!(format!("urn:countersign:member:{}", ANA.0)));
        let target = format!("https://cs.example.com/settings/environments/{}", PRODUCTION.0);
        assert_eq!(actual["resourceTargetUrl"], json!(target));
        assert_eq!(data["context"]["specversion"], "0.6.0-draft");
        // The CloudEvents binding requires the envelope to repeat the context.
        assert_eq!(data["context"]["type"], json!(format!("dev.cdevents.approval.{word}.0.1.0")));
        for (outer, inner) in [("id", "id"), ("source", "source"), ("type", "type"), ("time", "timestamp")] {
            assert_eq!(body[outer], data["context"][inner]);
        }
        assert_eq!(body["subject"], data["subject"]["id"]);
    }
}

#[test]
fn draft_version_treats_only_reviews_and_escalations_as_updates() {
    let updates = |version| {
        let kinds = EventKind::ALL.iter().copied();
        kinds.filter(|kind| event_type(Some(*kind), version).contains(".updated.")).collect::<Vec<_>>()
    };
    assert_eq!(updates(CdEventsVersion::V06), [EventKind::RequestReviewed, EventKind::RequestEscalated]);
    assert_eq!(updates(CdEventsVersion::V04).len(), 9);
    let commented =
        webhook_body(&EventDetail::RequestCommented { comment: "Why now?".to_owned(), changes_requested: false });
    assert_eq!(
        (&commented["type"], &commented["data"]["text"]),
        (&json!("dev.countersign.request.commented"), &json!("Why now?"))
    );
}
