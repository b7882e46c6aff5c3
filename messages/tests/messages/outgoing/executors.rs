//! Tests of executor settings, request bodies and retries.

use super::cloud_events::organization;
use chrono::TimeDelta;
use governance::action::Actions;
use governance::ids::{ClaimId, ExecutionId};
use governance::samples::{directory, facts, noon, request_input, roster};
use governance::wire::executors::ExecutorChange;
use governance::{Payload, Request};
use messages::outgoing::{ExecutorSettings, Fault, Handover, Outcome, execution_event};
use serde_json::json;
use uuid::Uuid;

#[test]
fn the_body_holds_what_an_executor_needs() {
    let request = Request::open(request_input(), &facts(), noon()).unwrap().request;
    let sent = r#"{"build":900719925474099301,"image":"api:42"}"#;
    let payload = Payload::Json { json: sent.parse().unwrap(), before: None };
    let handover = Handover {
        id: ExecutionId(Uuid::from_u128(91)),
        request: &request,
        payload: Some(&payload),
        claim: ClaimId(Uuid::from_u128(81)),
        at: noon(),
        callback: "https://countersign.example/api/v1/execution-callbacks/secret",
        callback_until: noon() + TimeDelta::minutes(20),
        limit_minutes: 20,
    };
    let body = execution_event(&handover, &organization(), &directory(), &roster(), "https://countersign.example");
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
    let callback = json!({ "url": handover.callback, "expiresAt": "2026-01-07T12:20:00Z" });
    assert_eq!((&data["callback"], &data["timeLimitMinutes"]), (&callback, &json!(20)));
}

#[test]
fn each_field_that_cannot_be_accepted_is_named() {
    let change = ExecutorChange {
        url: "http://10.0.0.1/".into(),
        actions: vec!["release.deploy".into(), "environment.freeze".into(), "nope".into()],
        time_limit_minutes: 1441,
        enabled: true,
    };
    let errors = ExecutorSettings::check(&change, &Actions::default(), &[]).unwrap_err();
    assert_eq!(errors.of("url"), Some("must begin with https://"));
    assert_eq!(errors.of("actions"), Some("Countersign runs environment.freeze itself"));
    assert_eq!(errors.of("timeLimitMinutes"), Some("must be from 1 to 1440"));
    let good = ExecutorChange {
        url: "https://deploy.example.com/".into(),
        actions: Vec::new(),
        time_limit_minutes: 1,
        ..change
    };
    assert!(ExecutorSettings::check(&good, &Actions::default(), &[]).unwrap().actions.is_empty());
}

#[test]
fn what_an_executor_did_not_take_is_sent_again_however_it_refused_it() {
    let refused = Outcome::of_answer(410, None, noon());
    let silent = Outcome::of_fault(&Fault::Timeout(15));
    for (outcome, attempts, seconds) in [(&refused, 1, 5), (&refused, 2, 10), (&silent, 2, 10), (&silent, 40, 86_400)] {
        assert_eq!((outcome.again(attempts, noon(), 20) - noon()).num_seconds(), seconds, "{outcome:?} {attempts}");
    }
}
