//! From a denial to a request.

use super::{CLUSTER_ACTIONS, capture, captures, edited, open_gate, protected_gate};
use crate::support::{error_text, field_error};
use governance::payloads::danger::Danger;
use governance::request::Verdict;
use governance::{Action, StateName};
use serde_json::json;
use service::{cluster_gates, requests};

#[tokio::test]
async fn unprotected_changes_pass_and_store_nothing() {
    let gate = open_gate().await;
    gate.protect("Deploys", &["release.deploy"], json!({})).await;
    let before = gate.stored().await;
    for (name, review) in captures("") {
        let reply = gate.send(&review).await;
        assert!(reply.allowed && reply.text.is_empty(), "{name}: {reply:?}");
    }
    assert_eq!(gate.stored().await, before);
}

#[tokio::test]
async fn twelve_objects_are_one_request() {
    let gate = protected_gate().await;
    let file = captures("apply-twelve");
    let id = gate.send(&file[0].1).await.link();
    for (_, review) in &file {
        assert_eq!(gate.send(review).await.link(), id);
        gate.wait(2).await;
    }
    let draft = cluster_gates::show_draft(gate.system(), &gate.cast.el, id).await.unwrap().unwrap();
    assert_eq!((draft.changes.len(), draft.needs.as_str(), draft.can_manage), (12, "1 approval", false));

    gate.wait(1).await;
    let request = gate.request(id).await;
    assert_eq!((request.action, request.requester.name.as_str()), (Action::ManifestApply, "Ana"));
    assert_eq!(request.payload.summary.unwrap().counts.add, 12);
    assert!(cluster_gates::show_draft(gate.system(), &gate.cast.el, id).await.unwrap().is_none());
    assert!(error_text(gate.decide(&gate.cast.ana, id, Verdict::Approve).await).contains("not an eligible approver"));
    assert_eq!(gate.send(&file[5].1).await.expect_denied("still needs 1 approval").link(), id);

    gate.decide(&gate.cast.bo, id, Verdict::Approve).await.unwrap();
    for (_, review) in &file[1..] {
        gate.send(review).await.expect_allowed();
    }
    assert_eq!(gate.request(id).await.state, StateName::Executing);
    gate.wait(600).await;
    assert_eq!(gate.result(id).await, "succeeded: Let through: 11 of 12.");
    assert_ne!(gate.send(&file[0].1).await.link(), id);
}

#[tokio::test]
async fn approvers_see_the_difference_and_its_dangers() {
    let gate = protected_gate().await;
    let request = gate.ask(&capture("scale-to-zero.try1-denied")).await;
    let (before, after) = gate.texts(request.id).await;
    let object =
        "---\nkind: Deployment  # Scale Deployment default/api\nmetadata:\n  name: api\n  namespace: default\nspec:\n";
    assert_eq!(after, format!("{object}  replicas: 0\n"));
    assert!(before.unwrap().starts_with(object));
    assert_eq!((request.payload.dangers, request.payload.doubt), (Danger::Destroy.into(), None));

    let deletion = gate.ask(&capture("delete.try1-denied")).await;
    let summary = deletion.payload.summary.unwrap();
    assert_eq!((summary.headline.as_str(), summary.doubt), ("Destroys 1", None));

    let command = gate.ask(&capture("exec.try1-denied-01")).await;
    assert!(gate.texts(command.id).await.1.contains("exec:\n  command:\n"));
    assert_eq!(command.payload.summary.unwrap().headline, "Run a command in Pod default/p1");
    assert!(command.payload.doubt.is_some(), "a command can do anything");
}

#[tokio::test]
async fn conditions_on_changes_use_what_the_cluster_sent() {
    let gate = open_gate().await;
    gate.protect("Dangers", &CLUSTER_ACTIONS, json!({ "conditions": { "changes": ["destroy", "privilege"] } })).await;
    for harmless in ["scale.try1-denied", "apply-create.try1-denied", "apply-update.try1-denied"] {
        gate.replay(harmless).await.expect_allowed();
    }
    for dangerous in [
        "scale-to-zero.try1-denied",
        "delete.try1-denied",
        "remove-finalizer.try1-denied",
        "eviction",
        "exec.try2-allowed",
    ] {
        gate.replay(dangerous).await.expect_denied("needs 1 approval");
    }
    let on_host = edited("apply-update.try1-denied", |request| {
        request["object"]["spec"]["template"]["spec"]["hostNetwork"] = true.into();
    });
    gate.send(&on_host).await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn change_with_two_actions_needs_the_policies_of_both() {
    let gate = open_gate().await;
    gate.protect("Manifests", &["manifest.apply"], json!({})).await;
    gate.protect(
        "Scaling",
        &["cluster.scale"],
        json!({ "quorum": { "minApprovals": 1, "requiredTeamIds": ["security"] } }),
    )
    .await;
    let both = edited("apply-replicas-only.try1-denied", |request| {
        request["object"]["metadata"]["labels"] = json!({ "a": "b" })
    });
    let request = gate.get_approved(&both).await;
    assert_eq!((request.action, request.policies.len()), (Action::ManifestApply, 2));
    assert_eq!(request.admission.unwrap().other_actions, [Action::ClusterScale]);
    gate.send(&both).await.expect_denied("from security");
    gate.decide(&gate.cast.di, request.id, Verdict::Approve).await.unwrap();
    gate.send(&both).await.expect_allowed();
}

#[tokio::test]
async fn one_request_spans_environments_and_each_freeze_holds() {
    let gate = protected_gate().await;
    gate.protect("Production", &["manifest.apply"], json!({ "scope": "environment" })).await;
    gate.change(json!({ "namespaces": { "default": "api/production", "test": "api/staging" } })).await.unwrap();
    let in_staging = edited("apply-create.try1-denied", |request| request["namespace"] = "test".into());
    gate.send(&in_staging).await.expect_denied("needs 1 approval");
    let request = gate.get_approved(&capture("apply-create.try1-denied")).await;
    assert_eq!((request.target.name.as_str(), request.policies.len()), ("eu-1", 2));

    gate.freeze_default_namespace().await;
    assert_eq!(gate.request(request.id).await.blocked_by[0].code, "environment-frozen");
    gate.send(&in_staging).await.expect_denied("has to wait: production is frozen");
}

#[tokio::test]
async fn draft_waits_for_a_required_reason() {
    let gate = open_gate().await;
    gate.protect("Reasons", &CLUSTER_ACTIONS, json!({ "conditions": { "requireReason": true } })).await;
    let (system, ana) = (gate.system(), &gate.cast.ana);
    let id = gate.replay("scale.try1-denied").await.expect_denied("needs a reason and 1 approval").link();
    gate.wait(3).await;
    assert!(requests::show(system, ana, id).await.is_err());
    assert_eq!(gate.replay("scale.try2-allowed").await.link(), id);

    assert!(
        field_error(cluster_gates::submit_draft(system, ana, id, 1, " ").await, "reason").contains("requires a reason")
    );
    assert!(
        error_text(cluster_gates::submit_draft(system, &gate.cast.bo, id, 1, "Mine").await).contains("requests.manage")
    );
    assert!(error_text(cluster_gates::submit_draft(system, ana, id, 2, "Load").await).contains("more changes"));
    let stranger = gate.world.other_owner().await;
    assert!(cluster_gates::show_draft(system, &stranger, id).await.unwrap().is_none());
    assert_eq!(error_text(cluster_gates::discard_draft(system, &stranger, id).await), "request not found");
    for _ in 0..2 {
        cluster_gates::submit_draft(system, ana, id, 1, "More load").await.unwrap();
    }
    let request = gate.request(id).await;
    assert_eq!(request.reason, "More load");
    assert!(error_text(cluster_gates::discard_draft(system, ana, id).await).contains("already a request"));

    let discarded = gate.replay("delete.try1-denied").await.link();
    cluster_gates::discard_draft(system, ana, discarded).await.unwrap();
    let forgotten = gate.replay("delete.try1-denied").await.link();
    gate.wait(3).await;
    gate.wait(24 * 3600).await;
    assert_ne!(discarded, forgotten);
    assert!(cluster_gates::show_draft(system, ana, forgotten).await.unwrap().is_none());
}

#[tokio::test]
async fn rejected_change_can_be_requested_again_after_a_pause() {
    let gate = protected_gate().await;
    let id = gate.ask(&capture("scale.try1-denied")).await.id;
    gate.decide(&gate.cast.bo, id, Verdict::Reject).await.unwrap();
    assert_eq!(gate.replay("scale.try2-allowed").await.expect_denied("Bo rejected").link(), id);
    gate.wait(300).await;
    assert!(!gate.stored().await.contains("\"requested\""), "the permit is deleted");
    assert_ne!(gate.replay("scale.try2-allowed").await.link(), id);
}

#[tokio::test]
async fn limits_deny_in_words() {
    let gate = protected_gate().await;
    let large = |name: &str, megabytes: usize| {
        edited("apply-create.try1-denied", |request| {
            request["name"] = name.into();
            request["object"]["spec"]["note"] = "x".repeat(megabytes << 20).into();
        })
    };
    gate.send(&large("a", 5)).await.expect_denied("larger than a request's limit");
    gate.send(&large("a", 3)).await.expect_denied("needs 1 approval");
    gate.send(&large("b", 3)).await.expect_denied("Run the command again to request the rest");

    let scale =
        |replicas: u32| edited("scale.try1-denied", |request| request["object"]["spec"]["replicas"] = replicas.into());
    for replicas in 101..150 {
        gate.world.clock.advance(chrono::TimeDelta::seconds(3));
        gate.send(&scale(replicas)).await.expect_denied("needs 1 approval");
    }
    gate.world.clock.advance(chrono::TimeDelta::seconds(3));
    gate.send(&scale(150)).await.expect_denied("You have 50 requests waiting");
}

#[tokio::test]
async fn values_of_secrets_are_never_stored_and_hashes_never_shown() {
    let gate = protected_gate().await;
    let secret = |value: &str| {
        edited("create-secret.try1-denied", |request| {
            request["object"]["data"] = json!({ "password": value });
            request["object"]["metadata"]["annotations"]["backup"] = value.into();
        })
    };
    gate.send(&secret("aHVudGVyMg==")).await.expect_denied("needs 1 approval");
    let drafted = gate.stored().await;
    let request = gate.get_approved(&secret("aHVudGVyMg==")).await;
    for stored in [drafted, gate.stored().await] {
        assert!(!["aHVudGVyMg", "hunter2", "hidden:"].iter().any(|part| stored.contains(part)), "{stored}");
    }
    assert!(gate.texts(request.id).await.1.contains("password: (hidden, new value)"));
    assert!(request.payload.dangers.contains(Danger::Secret));
    gate.send(&secret("b3RoZXI=")).await.expect_denied("needs 1 approval");
    gate.send(&secret("aHVudGVyMg==")).await.expect_allowed();
    let other = gate.get_approved(&secret("b3RoZXI=")).await;
    assert_ne!(other.id, request.id);
    assert_eq!(other.payload.digest, request.payload.digest, "the logged digest can't confirm a guess");
}
