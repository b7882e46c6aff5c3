//! An approved change passes at most once, and only as it was approved.

use super::{CLUSTER_ACTIONS, capture, captures, edited, open_gate, protected_gate, sent_by};
use crate::support::error_text;
use governance::event::EventKind;
use governance::wire::requests::ClaimBody;
use governance::{Action, StateName};
use sea_orm::{ConnectionTrait, EntityTrait, PaginatorTrait};
use serde_json::json;
use service::store::Store;
use service::store::entities::alerts;
use service::{System, executors, requests};
use std::sync::Arc;

#[tokio::test]
async fn every_repeated_command_passes_once_after_its_approval() {
    let gate = protected_gate().await;
    let all = captures("");
    let firsts = all.iter().filter(|(name, _)| name.contains(".try1-denied") && !name.ends_with("-02"));
    let mut actions = std::collections::BTreeSet::new();
    for (name, first) in firsts.filter(|(name, _)| {
        !name.starts_with("helm") && !name.contains("unchanged") && !name.contains("after-client-side")
    }) {
        let request = gate.get_approved(first).await;
        let second = captures(&format!("{}.try2", name.split_once('.').unwrap().0));
        for (name, review) in &second {
            assert!(gate.send(review).await.allowed, "{name}");
        }
        gate.wait(60).await;
        let again = gate.send(first).await.link();
        assert_ne!(again, request.id, "{name}");
        service::cluster_gates::discard_draft(gate.system(), &gate.cast.ana, again).await.unwrap();
        actions.insert(request.action);
    }
    assert_eq!(actions.len(), 7, "all but a rollback: {actions:?}");
}

#[tokio::test]
async fn approval_covers_no_other_value_field_user_or_time() {
    let gate = protected_gate().await;
    let name = "apply-update.try2-allowed";
    let id = gate.get_approved(&capture(name)).await.id;
    let others = [
        edited(name, |request| {
            request["object"]["spec"]["template"]["spec"]["containers"][0]["image"] = "evil:1".into()
        }),
        edited(name, |request| request["object"]["spec"]["template"]["spec"]["hostNetwork"] = true.into()),
        sent_by(name, "cy@example.com"),
    ];
    for other in &others {
        assert_ne!(gate.send(other).await.link(), id);
    }
    assert_eq!(gate.request(id).await.state, StateName::Approved);
    gate.wait(24 * 3600).await;
    assert_ne!(gate.replay(name).await.link(), id);
}

#[tokio::test]
async fn update_repeats_after_a_conflict_for_a_minute() {
    let gate = protected_gate().await;
    let id = gate.get_approved(&capture("conflict-scale-01")).await.id;
    gate.replay("conflict-scale-01").await.expect_allowed();
    assert_eq!(gate.result(id).await, "succeeded: Let through: 1 of 1.");
    gate.wait(59).await;
    gate.replay("conflict-scale-02").await.expect_allowed();
    // The gate doesn't depend on the worker.
    gate.world.clock.advance(chrono::TimeDelta::seconds(1));
    gate.replay("conflict-scale-02").await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn eviction_repeats_until_the_permit_ends() {
    let gate = protected_gate().await;
    gate.get_approved(&capture("eviction")).await;
    for seconds in [599, 1] {
        gate.replay("eviction").await.expect_allowed();
        gate.wait(seconds).await;
    }
    gate.replay("eviction").await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn equal_commands_at_once_make_one_token() {
    let gate = protected_gate().await;
    let token = capture("create-token.try2-allowed");
    let id = gate.get_approved(&token).await.id;
    // Another process has its own connections and caches.
    let store = Store::connect(&gate.world.database.url).await.unwrap();
    let other = System::new(store, Arc::new(gate.world.clock.clone()), "https://countersign.example");
    let calls = [gate.system(), &other].into_iter().cycle().take(8).map(|system| gate.send_to(system, &token));
    let (allowed, denied): (Vec<_>, Vec<_>) =
        futures::future::join_all(calls).await.into_iter().partition(|reply| reply.allowed);
    assert_eq!(allowed.len(), 1);
    assert!(denied.iter().all(|reply| reply.expect_denied("already used").link() == id));
    gate.wait(2).await;
    assert_ne!(gate.send(&token).await.link(), id);
}

#[tokio::test]
async fn dry_run_opens_and_claims_nothing_but_gets_no_token() {
    let gate = protected_gate().await;
    gate.get_approved(&capture("create-token.try1-denied")).await;
    gate.get_approved(&capture("scale.try1-denied")).await;
    let before = gate.stored().await;
    let approved = edited("scale.try1-denied", |request| request["dryRun"] = true.into());
    for review in [capture("apply-dry-run-server"), capture("eviction-dry-run-in-body"), approved] {
        let reply = gate.send(&review).await;
        assert_eq!(
            (reply.allowed, reply.text.as_str()),
            (true, "Without the dry run, this change would need 1 approval.")
        );
    }
    gate.replay("create-token-dry-run").await.expect_denied("working token");
    assert_eq!(gate.stored().await, before);
}

#[tokio::test]
async fn debugging_includes_one_attach_to_its_container() {
    let gate = protected_gate().await;
    gate.get_approved(&capture("debug.try1-denied")).await;
    let debug = capture("debug.try2-allowed");
    gate.send(&debug).await.expect_allowed();
    let attach = |container: &serde_json::Value| {
        edited("attach.try2-allowed", |request| {
            request["name"] = debug["request"]["name"].clone();
            request["object"]["container"] = container.clone();
        })
    };
    let debugger =
        &debug["request"]["object"]["spec"]["ephemeralContainers"].as_array().unwrap().last().unwrap()["name"];
    gate.wait(120).await;
    gate.send(&attach(&json!("api"))).await.expect_denied("needs 1 approval");
    gate.send(&attach(debugger)).await.expect_allowed();
    gate.send(&attach(debugger)).await.expect_denied("already used");
}

#[tokio::test]
async fn freeze_denies_without_a_policy_and_during_a_permit() {
    let gate = open_gate().await;
    gate.protect("Scaling", &["cluster.scale"], json!({})).await;
    gate.change(json!({ "namespaces": { "default": "api/production" } })).await.unwrap();
    gate.get_approved(&capture("scale.try1-denied")).await;
    gate.replay("scale.try2-allowed").await.expect_allowed();
    gate.freeze_default_namespace().await;
    for name in ["scale.try2-allowed", "delete.try1-denied"] {
        gate.replay(name).await.expect_denied("this change: production is frozen: Quarter end. Run it again");
    }
}

#[tokio::test]
async fn break_glass_passes_at_once_with_one_alert_for_a_burst() {
    let gate = open_gate().await;
    gate.protect("Reasons", &CLUSTER_ACTIONS, json!({ "conditions": { "requireReason": true } })).await;
    gate.freeze_default_namespace().await;
    gate.wait(1).await;
    gate.break_glass(&["manifest.apply", "command.execute"]).await;
    let alerts = async || alerts::Entity::find().count(&*gate.system().store.read().await.unwrap()).await.unwrap();
    let at_start = alerts().await;
    for (name, _) in captures("apply-twelve") {
        gate.send(&sent_by(&name, "di@example.com")).await.expect_allowed();
    }
    let after_file = alerts().await;
    for _ in 0..2 {
        gate.send(&sent_by("exec.try2-allowed", "di@example.com")).await.expect_allowed();
    }
    assert_eq!((after_file, alerts().await), (at_start + 1, at_start + 2));
    let page = service::page::PageRequest { after: None, limit: Some(200) };
    let log = service::audit::list(gate.system(), &gate.cast.di, &Default::default(), &page).await.unwrap().items;
    let bypasses: Vec<_> = log.iter().filter(|event| event.kind == Some(EventKind::BreakGlassBypassed)).collect();
    assert!(bypasses.len() == 14 && bypasses.iter().all(|event| event.prominent), "{}", bypasses.len());

    gate.send(&sent_by("delete.try1-denied", "di@example.com")).await.expect_denied("frozen");
    gate.replay("exec.try2-allowed").await.expect_denied("frozen");
    gate.wait(60).await;
    gate.send(&sent_by("exec.try2-allowed", "di@example.com")).await.expect_allowed();
    assert_eq!(alerts().await, at_start + 3);
}

#[tokio::test]
async fn policy_added_after_approval_leads_to_a_new_request() {
    let gate = protected_gate().await;
    let id = gate.get_approved(&capture("scale.try1-denied")).await.id;
    gate.protect("Later", &["cluster.scale"], json!({})).await;
    let newer = gate.replay("scale.try2-allowed").await.expect_denied("is approved, but can't run").link();
    assert_eq!(gate.replay("scale.try2-allowed").await.link(), newer);
    let timeline = requests::detail(gate.system(), &gate.cast.di, id).await.unwrap().timeline;
    assert_eq!(timeline.iter().filter(|event| event.kind == Some(EventKind::ClaimRefused)).count(), 1);
    assert_ne!(newer, id);
}

#[tokio::test]
async fn approver_who_left_no_longer_counts() {
    let gate = protected_gate().await;
    let id = gate.get_approved(&capture("scale.try1-denied")).await.id;
    gate.world.deactivate(&gate.cast.di, gate.cast.bo.member).await;
    assert_eq!(gate.replay("scale.try2-allowed").await.expect_denied("still needs 1 approval").link(), id);
}

#[tokio::test]
async fn only_the_gate_claims_its_request() {
    let gate = protected_gate().await;
    let executor = serde_json::from_value(json!({ "cluster": "eu-1", "url": "https://deploy.example.com/" })).unwrap();
    executors::create(gate.system(), &gate.cast.di, executor, None).await.unwrap();
    let request = gate.get_approved(&capture("scale.try1-denied")).await;
    assert_eq!((request.action, request.execution, request.executor), (Action::ClusterScale, None, None));
    let claim = requests::claim(
        gate.system(),
        &gate.cast.ana,
        request.id,
        requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
        None,
    );
    assert!(error_text(claim.await).contains("Run the command again"));
    gate.replay("scale.try2-allowed").await.expect_allowed();
}

#[tokio::test]
async fn error_never_allows() {
    let gate = protected_gate().await;
    gate.get_approved(&capture("scale.try1-denied")).await;
    let tx = gate.system().store.write().await.unwrap();
    tx.execute_unprepared("UPDATE gate_changes SET reuse = 'damaged'").await.unwrap();
    tx.commit().await.unwrap();
    gate.replay("scale.try2-allowed").await.expect_denied("couldn't decide on this change");
}

#[tokio::test]
async fn recorded_outage_outdates_an_approved_change() {
    let gate = protected_gate().await;
    let change = capture("apply-update.try2-allowed");
    let approved = gate.get_approved(&change).await;
    let record = json!({
        "reason": "By hand", "actions": [approved.action], "scope": { "organization": true },
        "from": "2026-01-07T09:00", "until": "2026-01-07T09:30",
    });
    let record = serde_json::from_value(record).unwrap();
    service::break_glass::record_later(gate.system(), &gate.cast.di, &record, None).await.unwrap();
    let next = gate.send(&change).await.expect_denied("during an outage").link();
    assert_ne!(next, approved.id, "the change needs a new approval");
    assert!(!gate.send(&change).await.allowed);
}
