//! Connecting a cluster, and changing its gate.

use super::{GateFixture, open_gate, protected_gate};
use crate::support::changes::assert_cancelled;
use crate::support::{error_text, field_error, world_with_cast};
use governance::request::Verdict;
use governance::wire::cluster_gates::ConnectionBody;
use governance::wire::policies::ChangeOutcome;
use serde_json::json;
use service::{cluster_gates, directory, requests};

const SCALE: &str = "scale.try1-denied";

#[tokio::test]
async fn new_gate_observes_at_once_and_enforcing_needs_approval() {
    let (world, cast) = world_with_cast().await;
    let mut gate = GateFixture { world, cast, url: Default::default() };
    gate.protect("Policy changes", &["environment.policy_update"], json!({})).await;
    let observing = gate.connect(false).await;
    assert!(observing.contains("failurePolicy: Ignore") && !observing.contains("Fail\n"), "{observing}");
    assert_eq!(gate.connect(false).await, observing);

    let body = ConnectionBody { enforce: true, ..ConnectionBody::default() };
    let waiting = cluster_gates::connect(gate.system(), &gate.cast.di, gate.cast.eu_1, &body).await.unwrap();
    assert_eq!(waiting.configuration, None);
    gate.decide(&gate.cast.bo, waiting.change.request().unwrap(), Verdict::Approve).await.unwrap();
    assert!(gate.connect(false).await.contains("failurePolicy: Fail"), "connecting never weakens the mode");
}

#[tokio::test]
async fn weakening_is_a_change_of_policy() {
    let gate = protected_gate().await;
    gate.protect("Policy changes", &["environment.policy_update"], json!({ "scope": "environment" })).await;
    let mut ids = Vec::new();
    for (body, line) in [
        (json!({ "mode": "off" }), "Mode: off (was: enforce)"),
        (json!({ "mode": "observe" }), "Mode: observe (was: enforce)"),
        (json!({ "exemptNamespaces": ["countersign", "default"] }), "Exempt the namespace default: yes (was: no)"),
        (json!({ "trustedUsers": ["ana@example.com"] }), "Trust the user ana@example.com: yes (was: no)"),
    ] {
        let change = cluster_gates::update(
            gate.system(),
            &gate.cast.di,
            gate.cast.eu_1,
            serde_json::from_value(body).unwrap(),
            "",
        );
        let ChangeOutcome::Pending { request, .. } = change.await.unwrap() else { panic!("{line} took effect") };
        let detail = requests::detail(gate.system(), &gate.cast.bo, request).await.unwrap();
        assert_eq!(detail.changes[0].line(), format!("Change the gate of eu-1. Weaker. {line}"));
        assert_eq!(detail.request.target.name, "eu-1");
        gate.replay(SCALE).await.expect_denied("needs 1 approval");
        ids.push(request);
    }
    gate.decide(&gate.cast.bo, ids[3], Verdict::Approve).await.unwrap();
    gate.replay(SCALE).await.expect_allowed();
    let log = gate.world.audit_lines(&gate.cast.di).await;
    assert!(
        log.contains(&"Di changed the gate. Trust the user ana@example.com: yes (was: no) [cluster eu-1]".to_owned()),
        "{log:#?}"
    );

    assert_cancelled(gate.system(), &gate.cast.di, ids[0], "someone changed this gate in the meantime").await;
}

#[tokio::test]
async fn deleting_a_resource_does_not_turn_the_gate_off() {
    let gate = open_gate().await;
    let (system, di) = (gate.system(), &gate.cast.di);
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    assert!(
        error_text(directory::environments::delete(system, di, gate.cast.production, "").await)
            .contains("maps a namespace")
    );
    gate.change(json!({ "namespaces": {} })).await.unwrap();
    directory::environments::delete(system, di, gate.cast.production, "").await.unwrap();
    assert!(error_text(directory::clusters::delete(system, di, gate.cast.eu_1).await).contains("Turn it off"));
    gate.change(json!({ "mode": "off" })).await.unwrap();
    directory::clusters::delete(system, di, gate.cast.eu_1).await.unwrap();
    assert!(cluster_gates::authenticate(system, &gate.url.0, None, "").await.is_err());
}

#[tokio::test]
async fn invalid_settings_name_the_field_and_the_fix() {
    let gate = open_gate().await;
    gate.world.create_cluster(&gate.cast.di, "us-1", None).await;
    gate.world.create_environment(&gate.cast.di, "api", "america", Some("us-1")).await;
    for (field, value, message) in [
        ("namespaces", json!({ "Shop": "api/production" }), "isn't a namespace"),
        ("namespaces", json!({ "shop": "api/prod" }), "prod"),
        ("namespaces", json!({ "shop": "api/america" }), "runs on the cluster us-1"),
        ("namespaces", json!({ "countersign": "api/production" }), "is exempt"),
        ("users", json!({ "ci": "no one" }), "no member or service account"),
        ("trustedUsers", json!(["system:*"]), "matches too many names"),
        ("users", json!({ "*": "ana@example.com" }), "matches too many names"),
        ("trustedUsers", (0..51).map(|number| format!("robot-{number}:*")).collect(), "at most 50 patterns"),
        ("trustedGroups", json!(["system:auth*"]), "would turn the gate off"),
        ("userPrefix", json!("role/*"), "must end with / or :"),
        ("trustedUsers", json!(vec!["a"; 1001]), "at most 1000"),
        ("trustedGroups", json!(["system:authenticated"]), "would turn the gate off"),
        ("freePaths", json!(["spec"]), "isn't a field's path"),
        ("argocdNamespace", json!("argo cd"), "isn't a namespace"),
    ] {
        let error = field_error(gate.change(json!({ field: value })).await, field);
        assert!(error.contains(message), "{error}");
    }
    for (field, value, message) in [
        ("gateUrl", "http://countersign.example", "https URL"),
        ("gateUrl", "https://me@countersign.example", "without a user"),
        ("caCertificate", "-----BEGIN PRIVATE KEY-----", "private key"),
        ("caCertificate", "-----BEGIN CERTIFICATE-----\nMII", "complete PEM"),
    ] {
        let body = serde_json::from_value(json!({ field: value })).unwrap();
        let error =
            field_error(cluster_gates::connect(gate.system(), &gate.cast.di, gate.cast.eu_1, &body).await, field);
        assert!(error.contains(message), "{error}");
    }
    let configuration = cluster_gates::configuration(gate.system(), &gate.cast.el, gate.cast.eu_1, "", "").await;
    assert!(error_text(configuration).contains("policies.manage"));
}

#[tokio::test]
async fn gate_knows_its_last_call_and_an_outdated_configuration() {
    let mut gate = open_gate().await;
    let state = async |gate: &GateFixture| {
        let view = cluster_gates::show(gate.system(), &gate.cast.el, gate.cast.eu_1).await.unwrap();
        (view.last_seen_at, view.outdated)
    };
    assert_eq!(state(&gate).await, (None, false));
    gate.replay(SCALE).await.expect_allowed();
    let now = Some(gate.system().now());
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    assert_eq!(state(&gate).await, (now, false));
    gate.change(json!({ "trustedUsers": ["flux"] })).await.unwrap();
    assert_eq!(state(&gate).await, (now, true));
    gate.connect(true).await;
    gate.replay(SCALE).await.expect_allowed();
    assert_eq!(state(&gate).await, (now, false));
}

#[tokio::test]
async fn old_key_works_until_the_cluster_uses_the_new_one() {
    let mut gate = open_gate().await;
    let old = gate.url.0.clone();
    let accepts = async |gate: &GateFixture, key: &str, token: Option<&str>| {
        cluster_gates::authenticate(gate.system(), key, token, "").await.is_ok()
    };
    for _ in 0..2 {
        cluster_gates::rotate_key(gate.system(), &gate.cast.di, gate.cast.eu_1).await.unwrap();
    }
    gate.wait(7 * 24 * 3600).await;
    assert!(
        accepts(&gate, &old, None).await && !accepts(&gate, "other", None).await && !accepts(&gate, "\0", None).await
    );
    gate.connect(true).await;
    let new = gate.url.0.clone();
    assert!(accepts(&gate, &new, Some("for another webhook")).await && accepts(&gate, &old, None).await);
    gate.wait(600).await;
    assert!(!accepts(&gate, &old, None).await);

    gate.change(json!({ "requireToken": true })).await.unwrap();
    assert!(!gate.connect(true).await.contains(&new));
    assert!(!accepts(&gate, &new, None).await && accepts(&gate, &gate.url.0, Some(&new)).await);
}
