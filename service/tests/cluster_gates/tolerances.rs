//! The tolerances of a gate, and which of its calls fail closed.

use super::{CLUSTER_ACTIONS, GateFixture, edited, open_gate, protected_gate, sent_by};
use governance::organization::resources::GATE_TOLERANCES;
use governance::request::Verdict;
use serde_json::{Value, json};
use service::cluster_gates::{self, GateState};
use service::requests;

const SCALE: &str = "scale.try1-denied";

async fn state(gate: &GateFixture) -> GateState {
    cluster_gates::states(gate.system(), &gate.cast.el).await.unwrap()[&gate.cast.eu_1]
}

#[tokio::test]
async fn earlier_gate_gets_tolerances_only_by_a_change_that_names_them() {
    let gate = protected_gate().await;
    let (system, di, cluster) = (gate.system(), &gate.cast.di, gate.cast.eu_1);
    gate.remove_tolerances().await;
    gate.change(json!({ "mode": "enforce", "freePaths": ["spec.priority"] })).await.unwrap();
    gate.protect("Policy changes", &["environment.policy_update"], json!({})).await;
    let upgrade = sent_by(SCALE, "eks:node-manager");
    gate.send(&upgrade).await.expect_denied("doesn't know");
    let configuration = cluster_gates::configuration(system, di, cluster, "", "").await.unwrap().configuration.unwrap();
    assert!(!configuration.contains("eks") && !configuration.contains("unprotected"), "{configuration}");

    let request =
        cluster_gates::connect(system, di, cluster, &Default::default()).await.unwrap().change.request().unwrap();
    let line = requests::detail(system, &gate.cast.bo, request).await.unwrap().changes[0].line();
    assert!(line.contains("Weaker") && GATE_TOLERANCES.iter().all(|name| line.contains(name)), "{line}");
    gate.send(&upgrade).await.expect_denied("doesn't know");
    gate.decide(&gate.cast.bo, request, Verdict::Approve).await.unwrap();
    gate.send(&upgrade).await.expect_allowed();
    assert_eq!(cluster_gates::show(system, di, cluster).await.unwrap().settings.free_paths.unwrap(), ["spec.priority"]);
}

#[tokio::test]
async fn replacing_the_free_paths_keeps_the_tolerances() {
    let gate = open_gate().await;
    gate.change(json!({ "freePaths": [] })).await.unwrap();
    assert!(state(&gate).await.has_tolerances);
    assert!(state(&gate).await.has_release_tolerances);
    assert!(gate.change(json!({ "freePaths": ["(tolerances 1)"] })).await.is_err());
}

#[tokio::test]
async fn new_binding_outdates_the_namespaces_that_fail_closed() {
    let mut gate = open_gate().await;
    gate.change(json!({ "namespaces": { "shop": "api/production", "test": "api/staging" } })).await.unwrap();
    gate.replay(SCALE).await.expect_allowed();
    assert!(!state(&gate).await.has_old_split);

    let weekends = json!({ "scope": "environment", "conditions": { "weekdays": ["sun"] } });
    gate.protect("Production", &["token.issue"], weekends).await;
    let outdated = state(&gate).await;
    assert!(outdated.has_old_split && !outdated.has_old_settings);
    let configuration = gate.connect(true).await;
    assert!(configuration.contains("shop") && !configuration.contains("test"), "{configuration}");
    gate.replay(SCALE).await.expect_allowed();
    assert!(!state(&gate).await.has_old_split);

    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.staging, "").await.unwrap();
    assert!(state(&gate).await.has_old_split);
}

#[tokio::test]
async fn test_mode_lists_whom_enforcing_or_an_outage_would_stop() {
    let gate = open_gate().await;
    gate.change(json!({ "mode": "observe", "namespaces": { "shop": "api/production" } })).await.unwrap();
    gate.protect("Production", &CLUSTER_ACTIONS[3..4], json!({ "scope": "environment" })).await;
    let send = async |name: &str, user: &str, namespace: &str| {
        let edit = |request: &mut Value| {
            (request["namespace"], request["userInfo"]) = (namespace.into(), json!({ "username": user }));
        };
        gate.send(&edited(name, edit)).await.expect_allowed();
    };
    send(SCALE, "autoscaler", "shop").await;
    send(SCALE, "elsewhere", "default").await;
    for _ in 0..2 {
        send("patch.try1-denied", "database", "shop").await;
    }
    let users = cluster_gates::show(gate.system(), &gate.cast.di, gate.cast.eu_1).await.unwrap().users;
    let users: Vec<_> = users.iter().map(|user| (user.name.as_str(), user.changes)).collect();
    assert_eq!(users, [("autoscaler", 1), ("database", 0)]);
}

#[tokio::test]
async fn enforcing_with_trusted_users_is_neither_weaker_nor_stronger() {
    let gate = open_gate().await;
    gate.change(json!({ "mode": "observe" })).await.unwrap();
    gate.protect("Policy changes", &["environment.policy_update"], json!({})).await;
    let request = gate.change(json!({ "mode": "enforce", "trustedUsers": ["flux"] })).await.unwrap().request().unwrap();
    let line = requests::detail(gate.system(), &gate.cast.bo, request).await.unwrap().changes[0].line();
    assert!(!line.contains("eaker") && !line.contains("Stronger"), "{line}");
}
