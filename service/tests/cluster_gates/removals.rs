//! What an approved Helm release can remove, and what helps if it can't finish.

use super::helm::{create, deployment, object, password, release, write};
use super::{CLUSTER_ACTIONS, GateFixture, open_gate, protected_gate};
use crate::support::changes::Approved;
use governance::Action;
use governance::organization::resources::{GATE_TOLERANCES, RELEASE_TOLERANCES};
use governance::payloads::danger::Danger;
use governance::request::Verdict;
use serde_json::{Value, json};
use service::{cluster_gates, requests};

pub(super) fn claim() -> Value {
    object("PersistentVolumeClaim", "data", json!({}))
}

pub(super) fn delete(object: &Value) -> Value {
    write(object, &Value::Null)
}

pub(super) fn without_replicas(mut workload: Value) -> Value {
    workload["spec"].as_object_mut().unwrap().remove("replicas");
    workload
}

fn definition() -> Value {
    let mut definition = object("CustomResourceDefinition", "queues.example.com", json!({}));
    definition["apiVersion"] = "apiextensions.k8s.io/v1".into();
    definition
}

impl GateFixture {
    /// Stores the settings as release 0.4.0 did.
    pub(super) async fn remove_release_tolerances(&self) {
        self.keep_free_paths(|path| path != "(tolerances 2)").await;
    }
}

#[tokio::test]
async fn first_enforced_upgrade_shows_what_it_deletes_of_a_release_from_test_mode() {
    let gate = open_gate().await;
    gate.change(json!({ "mode": "observe" })).await.unwrap();
    let install = release(1, &[deployment("1", 1), claim(), password("correct-horse")]);
    for review in [install.start(), install.end("deployed")] {
        gate.send(&review).await.expect_allowed();
    }
    assert!(!gate.stored().await.contains("Y29ycmVjdC1ob3JzZQ"));
    gate.change(json!({ "mode": "enforce" })).await.unwrap();
    gate.protect("Cluster", &CLUSTER_ACTIONS, json!({})).await;

    let request = gate.start(&release(2, &[deployment("1", 1), password("correct-horse")])).await;
    let summary = request.payload.summary.unwrap();
    assert_eq!(summary.headline, "Destroys 1");
    assert!(summary.lines[0].text.contains("PersistentVolumeClaim data"), "{summary:?}");
    let orphan = object("ConfigMap", "orphan", json!({}));
    let denial = gate.send(&delete(&orphan)).await;
    denial.expect_denied("didn't show that it deletes ConfigMap orphan").expect_denied("delete it with kubectl");
    assert!(!denial.text.contains("it again"), "{denial:?}");
    gate.send(&delete(&claim())).await.expect_allowed();
}

#[tokio::test]
async fn deletion_from_an_unknown_release_needs_its_own_approval() {
    let gate = protected_gate().await;
    let request = gate.start(&release(7, &[deployment("2", 1)])).await;
    assert!(request.payload.summary.unwrap().notes[0].contains("needs its own approval"));
    gate.send(&write(&deployment("1", 1), &deployment("2", 1))).await.expect_allowed();
    let id = gate.send(&delete(&claim())).await.expect_denied("On its own, this change needs 1 approval:").link();
    gate.wait(3).await;
    let deletion = gate.decide(&gate.cast.bo, id, Verdict::Approve).await.unwrap();
    assert_eq!(deletion.action, Action::ResourceDelete);
    assert!(deletion.payload.dangers.contains(Danger::Destroy));
    gate.send(&delete(&claim())).await.expect_allowed();
}

#[tokio::test]
async fn rollback_shows_and_deletes_what_a_failed_upgrade_left() {
    let gate = protected_gate().await;
    gate.deploy(&release(1, &[deployment("1", 1)])).await;
    let failed = release(2, &[deployment("2", 1), claim()]);
    gate.start(&failed).await;
    gate.send(&failed.end("failed")).await.expect_allowed();
    gate.wait(3600).await;

    let back = release(3, &[deployment("1", 1)]).roll_back();
    assert_eq!(gate.get_approved(&back).await.payload.summary.unwrap().headline, "Destroys 1");
    gate.send(&back).await.expect_allowed();
    gate.send(&delete(&claim())).await.expect_allowed();
}

#[tokio::test]
async fn deleting_a_definition_counts_for_all_environments_of_the_cluster() {
    let mut gate = open_gate().await;
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    let cluster_wide = |mut review: Value| {
        review["request"]["namespace"] = "".into();
        review
    };
    assert!(!gate.connect(true).await.contains("apiextensions"));
    gate.protect("Production", &CLUSTER_ACTIONS, json!({ "scope": "environment" })).await;
    assert!(gate.connect(true).await.contains("apiextensions"), "an outage must stop it, too");
    gate.send(&cluster_wide(create(&definition()))).await.expect_allowed();
    let request = gate.ask(&cluster_wide(delete(&definition()))).await;
    assert_eq!(request.policies[0].name, "Production");

    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.production, "").await.unwrap();
    gate.send(&cluster_wide(delete(&definition()))).await.expect_denied("frozen");
    gate.send(&release(1, &[definition()]).end("uninstalling")).await.expect_denied("frozen");
}

#[tokio::test]
async fn approved_removal_of_replicas_passes_once_the_gate_tolerates_it() {
    for is_tolerated in [true, false] {
        let gate = protected_gate().await;
        if !is_tolerated {
            gate.remove_release_tolerances().await;
        }
        gate.deploy(&release(1, &[deployment("1", 3)])).await;
        let request = gate.start(&release(2, &[without_replicas(deployment("1", 3))])).await;
        let line = &request.payload.summary.unwrap().lines[0].text;
        assert!(line.ends_with("replicas 3 → 1"), "{line}");
        gate.send(&write(&deployment("1", 3), &deployment("1", 2))).await.expect_denied("spec.replicas");
        assert_eq!(gate.send(&write(&deployment("1", 3), &deployment("1", 1))).await.allowed, is_tolerated);
    }
}

#[tokio::test]
async fn release_that_never_had_replicas_scales_nothing() {
    let gate = protected_gate().await;
    gate.deploy(&release(1, &[without_replicas(deployment("1", 1))])).await;
    gate.start(&release(2, &[without_replicas(deployment("2", 1))])).await;
    gate.send(&write(&deployment("1", 9), &deployment("2", 1))).await.expect_denied("spec.replicas");
    gate.send(&write(&deployment("1", 9), &deployment("2", 9))).await.expect_allowed();
}

#[tokio::test]
async fn gate_of_an_earlier_release_gets_the_new_tolerances_only_by_a_change() {
    let gate = protected_gate().await;
    let (system, di, cluster) = (gate.system(), &gate.cast.di, gate.cast.eu_1);
    gate.remove_release_tolerances().await;
    gate.change(json!({ "freePaths": ["spec.priority"] })).await.unwrap();
    let state = cluster_gates::states(system, di).await.unwrap()[&cluster];
    assert!(state.has_tolerances && !state.has_release_tolerances);

    gate.protect("Policy changes", &["environment.policy_update"], json!({})).await;
    let connection =
        cluster_gates::connect(system, di, cluster, &Default::default()).approved(system, di).await.unwrap();
    let detail = requests::detail(system, &gate.cast.bo, connection.change.request().unwrap()).await.unwrap();
    let line = detail.changes[0].line();
    assert!(line.contains("Weaker") && RELEASE_TOLERANCES.iter().all(|name| line.contains(name)), "{line}");
    assert!(!line.contains(GATE_TOLERANCES[0]), "{line}");
}

#[tokio::test]
async fn denial_that_repeating_cannot_help_names_the_way_on() {
    const COMMAND: &str =
        "\n  countersign run --access 30m --action manifest.apply --allow cluster.scale,resource.delete";
    let gate = protected_gate().await;
    let generated =
        |value: &str| release(1, &[object("ConfigMap", "shop", json!({ "data": { "id": value } }))]).start();
    gate.get_approved(&generated("a")).await;
    let changed = gate.send(&generated("b")).await;
    changed.expect_denied(&format!("{COMMAND} --cluster eu-1 -- helm …\nOtherwise, this change needs"));
    gate.wait(3).await;

    gate.change(json!({ "namespaces": { "default": "api/production" } })).await.unwrap();
    gate.start(&release(2, &[deployment("1", 1)])).await;
    let mut injected = deployment("1", 1);
    injected["spec"]["template"]["spec"]["hostPID"] = true.into();
    let injected = gate.send(&create(&injected)).await;
    injected.expect_denied(&format!("{COMMAND} --environment api/production -- helm …\n"));
    let mirrored = gate.send(&create(&deployment("mirror.example.com/1", 1))).await;
    assert!(!mirrored.expect_denied("name the mirror in the chart's values").text.contains("--access"));
    for denial in [injected, mirrored] {
        assert!(!denial.text.contains("it again"), "{denial:?}");
    }
}
