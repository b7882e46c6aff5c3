use crate::{actions, capture, change, classify_with, edited};
use admission::{Classified, Obstacle, Proposal, Tool};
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
    let started_by = |name| match change(&capture(name)).tool {
        Some(Tool::ArgoCd(sync)) => sync.started_by,
        other => panic!("not a sync: {other:?}"),
    };
    assert_eq!(
        [SYNC, "argocd-sync-by-kubectl", "argocd-auto-sync"].map(started_by),
        [Some("ana@example.com".into()), None, None]
    );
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
    let with_state = |side: &str| edited(SYNC, |request| request[side]["status"]["operationState"] = state.clone());
    assert_ne!(change(&with_state("object")).digest(), approved);
    let synced_since = edited(SYNC, |request| {
        for side in ["object", "oldObject"] {
            let entry = json!({ "id": 9, "revision": "f".repeat(40), "deployedAt": "2026-12-26T05:00:09Z" });
            request[side]["status"]["history"].as_array_mut().unwrap().push(entry);
        }
    });
    assert_ne!(change(&synced_since).digest(), approved);
    // Under tolerances, a dry run in between leaves the approval valid.
    assert_eq!(change(&with_state("oldObject")).digest(), approved);
    let strict = |review: &Value| match classify_with(review, false) {
        Classified::Change(change) => change.digest(),
        other => panic!("not a change: {other:?}"),
    };
    assert_ne!(strict(&with_state("oldObject")), strict(&capture(SYNC)));
}

#[test]
fn earlier_revision_of_another_source_is_no_rollback() {
    let other =
        edited("argocd-rollback", |request| request["object"]["operation"]["sync"]["source"]["path"] = "x".into());
    assert_eq!(actions(&other), "cluster.sync");
}

#[test]
fn real_reviews_have_their_actions() {
    for (name, expected) in [
        ("sync", "cluster.sync"),
        ("sync-finished", "succeeded"),
        ("auto-retry", "cluster.sync"),
        ("rollback", "cluster.rollback"),
        ("heal", "exempt"),
        ("heal-after-commit-again", "cluster.sync"),
        ("heal-after-dry-run", "cluster.sync"),
        ("refresh", "exempt"),
        ("terminate", "exempt"),
        ("auto-on", "manifest.apply"),
        ("appset-delete", "resource.delete"),
        ("hook-create", "cluster.sync"),
    ] {
        assert_eq!(actions(&capture(&format!("argocd-real-{name}"))), expected, "{name}");
    }
}

#[test]
fn link_compares_the_commits_and_holds_no_password() {
    for (repository, link) in [
        ("https://me:secret@git.example.com:8443/a/shop.git/", Some("https://git.example.com:8443/a/shop/compare/")),
        ("git@github.com:a/shop.git", Some("https://github.com/a/shop/compare/")),
        ("ssh://git@gitlab.example.com:2222/a/shop.git", Some("https://gitlab.example.com/a/shop/-/compare/")),
        ("file:///shop", None),
    ] {
        let review = capture("argocd-real-sync").to_string().replace("https://git.example.com/shop.git", repository);
        let change = change(&serde_json::from_str(&review).unwrap());
        let notes = Proposal::new(&change, Default::default(), &Default::default()).summary().notes;
        let found = notes[0].split_once("Compare: ").map(|(_, url)| url.split_at(url.len() - 83).0);
        assert_eq!(found, link, "{notes:?}");
    }
}
