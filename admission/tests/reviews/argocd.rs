use crate::{actions, capture, change, edited};
use admission::{Obstacle, Sync, Tool};
use serde_json::{Value, json};

const SYNC: &str = "argocd-sync.try1-denied";

fn as_ana(name: &str) -> Value {
    edited(name, |request| request["userInfo"]["username"] = "ana@example.com".into())
}

#[test]
fn operations_have_their_actions() {
    for (name, expected) in [
        (SYNC, "cluster.sync"),
        ("argocd-auto-sync", "cluster.sync"),
        ("argocd-sync-by-kubectl", "cluster.sync"),
        ("argocd-rollback", "cluster.rollback"),
        ("argocd-self-heal", "exempt"),
        ("argocd-sync-finished", "succeeded"),
    ] {
        assert_eq!(actions(&capture(name)), expected, "{name}");
    }
    let moved = edited(SYNC, |request| request["object"]["spec"]["source"]["path"] = "other".into());
    assert_eq!(actions(&moved), "cluster.sync manifest.apply");
}

#[test]
fn only_argo_cd_is_believed() {
    let sync = |started_by: Option<&str>| Some(Tool::ArgoCd(Sync { started_by: started_by.map(str::to_owned) }));
    assert_eq!(change(&capture(SYNC)).tool, sync(Some("ana@example.com")));
    assert_eq!(change(&capture("argocd-sync-by-kubectl")).tool, sync(None));
    assert_eq!(change(&capture("argocd-auto-sync")).tool, sync(None));
    assert_eq!(actions(&as_ana("argocd-self-heal")), "cluster.sync");
    assert_eq!(actions(&as_ana("argocd-sync-finished")), "manifest.apply");
    let newer = edited("argocd-self-heal", |request| {
        request["object"]["operation"]["sync"]["revision"] = "d".repeat(40).into()
    });
    assert_eq!(actions(&newer), "cluster.sync");
}

#[test]
fn refreshing_and_stopping_pass() {
    let update = |edit: fn(&mut Value)| {
        actions(&edited(SYNC, |request| {
            request["object"]["status"]["operationState"] = json!({ "phase": "Running" });
            request["oldObject"] = request["object"].clone();
            edit(&mut request["object"]);
        }))
    };
    assert_eq!(
        update(|new| new["metadata"]["annotations"] = json!({ "argocd.argoproj.io/refresh": "hard" })),
        "exempt"
    );
    assert_eq!(update(|new| new["status"]["operationState"]["phase"] = "Terminating".into()), "exempt");
    assert_eq!(update(|new| new["status"]["history"] = json!([])), "manifest.apply");
}

#[test]
fn sync_must_name_what_it_syncs() {
    let (commit, unpinned) = ("c".repeat(40), Some(Obstacle::UnpinnedRevision));
    let (git, chart) = (json!({ "path": "production" }), json!({ "chart": "shop" }));
    for (sync, expected) in [
        (json!({ "revision": commit }), None),
        (json!({ "revision": "1.2.3-rc.1", "source": chart }), None),
        (json!({ "revisions": [commit, "1.2.3"], "sources": [git, chart] }), None),
        (json!({}), unpinned),
        (json!({ "revision": "main" }), unpinned),
        (json!({ "revision": "1.2.3" }), unpinned),
        (json!({ "revision": "1.2.x", "source": chart }), unpinned),
        (json!({ "revision": "1.2.3 - 2.0.0", "source": chart }), unpinned),
        (json!({ "revisions": [commit], "sources": [git, chart] }), unpinned),
        (json!({ "revision": commit, "manifests": ["not-a-real-one"] }), Some(Obstacle::LocalManifests)),
    ] {
        let change = change(&edited(SYNC, |request| request["object"]["operation"]["sync"] = sync.clone()));
        assert_eq!(change.obstacle, expected, "{sync}");
        assert!(!format!("{change:?}").contains("not-a-real-one"));
    }
    let refreshing = edited(SYNC, |request| request["object"]["operation"]["retry"] = json!({ "refresh": true }));
    assert_eq!(change(&refreshing).obstacle, unpinned);
}

#[test]
fn digest_covers_the_operation_and_the_specification() {
    let approved = change(&capture(SYNC)).digest();
    let pruning = edited(SYNC, |request| request["object"]["operation"]["sync"]["prune"] = true.into());
    let elsewhere = edited(SYNC, |request| {
        for side in ["object", "oldObject"] {
            request[side]["spec"]["destination"]["namespace"] = "other".into();
        }
    });
    assert!([pruning, elsewhere].iter().all(|other| change(other).digest() != approved));
}

#[test]
fn approved_sync_can_neither_bring_a_state_nor_run_again() {
    let approved = change(&capture(SYNC)).digest();
    let state = json!({ "phase": "Running", "startedAt": "2026-12-26T05:00:00Z" });
    for side in ["object", "oldObject"] {
        let other = edited(SYNC, |request| request[side]["status"]["operationState"] = state.clone());
        assert_ne!(change(&other).digest(), approved, "{side}");
    }
}

#[test]
fn earlier_revision_of_another_source_is_no_rollback() {
    let other =
        edited("argocd-rollback", |request| request["object"]["operation"]["sync"]["source"]["path"] = "x".into());
    assert_eq!(actions(&other), "cluster.sync");
}
