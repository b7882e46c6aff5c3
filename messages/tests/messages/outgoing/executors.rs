//! Tests of executor settings, request bodies and retries.

use super::cloud_events::organization;
use chrono::TimeDelta;
use governance::ids::{ClaimId, ExecutionId};
use governance::organization::action::Actions;
use governance::samples::{facts, noon, request_input, resources, roster};
use governance::wire::executors::ExecutorChange;
use governance::{Payload, Request};
use messages::outgoing::{DeliveryOutcome, ExecutionHandover, ExecutorSettings, TransportError, execution_event};
use serde_json::json;
use uuid::Uuid;

#[test]
fn execution_body_has_everything_an_executor_needs() {
    let request = Request::open(request_input(), &facts(), noon()).unwrap().request;
    let sent = r#"{"build":900719925474099301,"image":"api:42"}"#;
    let payload = Payload::Json { json: sent.parse().unwrap(), before: None };
    let handover = ExecutionHandover {
        id: ExecutionId(Uuid::from_u128(91)),
        request: &request,
        payload: Some(&payload),
        claim: ClaimId(Uuid::from_u128(81)),
        claimed_at: noon(),
        callback_url: "https://countersign.example/api/v1/execution-callbacks/secret",
        callback_until: noon() + TimeDelta::minutes(20),
        limit_minutes: 20,
    };
    let body = execution_event(&handover, &organization(), &resources(), &roster(), "https://countersign.example");
    let body = body.unwrap();
    assert!(body.contains(&format!("\"json\":{sent}")), "{body}");
    let body: serde_json::Value = serde_json::from_str(&body).unwrap();
    assert_eq!((&body["specversion"], &body["type"]), (&json!("1.0"), &json!("dev.countersign.execution.requested")));
    assert_eq!((&body["id"], &body["subject"]), (&json!(handover.id), &json!(request.id)));
    let data = &body["data"];
    assert_eq!(data["request"]["url"], format!("https://countersign.example/approvals/{}", request.id));
    assert_eq!((&data["action"], &data["target"]["environment"]), (&json!("release.deploy"), &json!("production")));
    assert_eq!((&data["requester"]["name"], &data["claimId"]), (&json!("El"), &json!(handover.claim)));
    assert_eq!(
        (&data["payload"]["json"], &data["payloadDigest"]),
        (&json!({ "build": 900_719_925_474_099_301_u64, "image": "api:42" }), &json!(request.digest))
    );
    let callback = json!({ "url": handover.callback_url, "expiresAt": "2026-01-07T12:20:00Z" });
    assert_eq!((&data["callback"], &data["timeLimitMinutes"]), (&callback, &json!(20)));
}

#[test]
fn every_invalid_executor_field_is_reported() {
    let change = ExecutorChange {
        url: "http://10.0.0.1/".into(),
        actions: vec!["release.deploy".into(), "environment.freeze".into(), "nope".into()],
        time_limit_minutes: 1441,
        enabled: true,
    };
    let errors = ExecutorSettings::validate(&change, &Actions::default(), &[]).unwrap_err();
    assert_eq!(errors.message_for("url"), Some("must begin with https://"));
    assert_eq!(errors.message_for("actions"), Some("Countersign runs environment.freeze itself"));
    assert_eq!(errors.message_for("timeLimitMinutes"), Some("must be from 1 to 1440"));
    let good = ExecutorChange {
        url: "https://deploy.example.com/".into(),
        actions: Vec::new(),
        time_limit_minutes: 1,
        ..change
    };
    assert!(ExecutorSettings::validate(&good, &Actions::default(), &[]).unwrap().actions.is_empty());
}

#[test]
fn unaccepted_execution_is_retried_with_backoff_even_after_a_410() {
    let refused = DeliveryOutcome::from_response(410, None, noon());
    let silent = DeliveryOutcome::from_transport_error(&TransportError::Timeout(15));
    for (outcome, attempts, seconds) in [(&refused, 1, 5), (&refused, 2, 10), (&silent, 2, 10), (&silent, 40, 86_400)] {
        assert_eq!((outcome.retry_at(attempts, noon(), 20) - noon()).num_seconds(), seconds, "{outcome:?} {attempts}");
    }
}
