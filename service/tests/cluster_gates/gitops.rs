//! Syncs, with the reviews that a running Argo CD caused.

use super::{CLUSTER_ACTIONS, GateFixture, capture, edited, open_gate};
use chrono::TimeDelta;
use governance::request::Verdict;
use governance::{Action, StateName};
use serde_json::{Value, json};

const CONTROLLER: &str = "system:serviceaccount:argocd:argocd-application-controller";

fn real(name: &str) -> Value {
    capture(&format!("argocd-real-{name}"))
}

/// Returns a gate that protects only this namespace. Argo CD's controller acts as Cy.
pub(super) async fn gate_for(namespace: &str) -> GateFixture {
    let gate = open_gate().await;
    let users = json!({ "ana": "ana@example.com", CONTROLLER: "cy@example.com" });
    gate.change(json!({ "namespaces": { namespace: "api/production" }, "users": users })).await.unwrap();
    gate.protect("Production", &CLUSTER_ACTIONS, json!({ "scope": "environment" })).await;
    gate
}

#[tokio::test]
async fn request_shows_both_commits_and_what_is_out_of_sync() {
    let (gate, sync) = (gate_for("shop").await, real("sync"));
    let from = sync["request"]["oldObject"]["status"]["history"][0]["revision"].as_str().unwrap();
    let to = sync["request"]["object"]["operation"]["sync"]["revision"].as_str().unwrap();
    let request = gate.get_approved(&sync).await;
    let commits =
        format!("From {} to {}. Compare: https://git.example.com/shop/compare/{from}...{to}", &from[..8], &to[..8]);
    assert_eq!(request.payload.summary.unwrap().notes[..2], [&commits, "Out of sync: Deployment shop/checkout."]);
    gate.send(&sync).await.expect_allowed();
    gate.send(&real("sync-finished")).await.expect_allowed();
    assert_eq!(gate.request(request.id).await.state, StateName::Succeeded);
}

#[tokio::test]
async fn healing_and_bookkeeping_pass_in_a_freeze_and_syncs_do_not() {
    let gate = gate_for("shop").await;
    service::requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.production, "").await.unwrap();
    for name in ["heal", "heal-respecting", "dry-run", "auto-off", "notified", "refresh", "object-create", "hook-sync"]
    {
        assert!(gate.send(&real(name)).await.allowed, "{name}");
    }
    for name in ["sync", "stray-sync", "rollback", "auto-retry", "heal-after-dry-run", "heal-after-commit"] {
        gate.send(&real(name)).await.expect_denied("production is frozen");
    }
    gate.send(&real("sync-unrefreshed")).await.expect_denied("Refresh the Application");
}

#[tokio::test]
async fn request_to_heal_names_the_option_that_lets_healing_pass() {
    let request = gate_for("shop").await.get_approved(&real("heal-after-commit")).await;
    assert!(request.payload.summary.unwrap().notes[1].ends_with("RespectIgnoreDifferences=true."));
}

#[tokio::test]
async fn healing_after_a_commit_needs_approval_for_what_argo_cd_did_not_compare() {
    type Edit = fn(&mut Value);
    let cases: [(Edit, &str); 4] = [
        (
            |application| {
                let object = &mut application["status"]["resources"][0];
                (object["hook"], object["requiresPruning"]) = (true.into(), true.into());
            },
            "in this commit. It runs this commit's hooks",
        ),
        (
            |application| {
                let ignored = json!([{ "group": "apps", "kind": "Deployment", "jsonPointers": ["/spec/replicas"] }]);
                application["status"]["sync"]["comparedTo"]["ignoreDifferences"] = ignored.clone();
                application["spec"]["ignoreDifferences"] = ignored;
            },
            "the Application's ignoreDifferences",
        ),
        (
            |application| application["status"]["resources"][0]["requiresPruning"] = true.into(),
            "(no longer in the source)",
        ),
        (
            |application| {
                if let Some(object) = application.pointer_mut("/status/operationState/syncResult/resources/0") {
                    object["hookType"] = "PreSync".into();
                }
            },
            "It runs this commit's hooks",
        ),
    ];
    for (edit, note) in cases {
        let mut heal = real("heal-respecting");
        heal["request"]["object"]["operation"]["sync"]["prune"] = true.into();
        let gate = gate_for("shop").await;
        gate.send(&heal).await.expect_allowed();
        edit(&mut heal["request"]["oldObject"]);
        edit(&mut heal["request"]["object"]);
        let notes = gate.get_approved(&heal).await.payload.summary.unwrap().notes;
        assert!(notes[1].starts_with("Argo CD is healing") && notes[1].contains(note), "{notes:?}");
        gate.send(&heal).await.expect_allowed();
    }
}

#[tokio::test]
async fn application_has_one_open_request_which_a_newer_commit_replaces() {
    let gate = gate_for("shop").await;
    gate.send(&real("auto-first-try")).await.expect_denied("Argo CD tries again");
    gate.send(&real("auto-next-commit")).await.expect_denied("Argo CD tries again");
    let older = gate.ask(&real("auto-retry")).await;
    let with = |edit: fn(&mut Value)| edited("argocd-real-auto-retry", edit);
    let other_application = gate.send(&with(|request| request["name"] = "cart".into())).await.link();
    let by_hand = with(|request| {
        request["userInfo"] = json!({ "username": "ana@example.com" });
    });
    assert_eq!(gate.send(&by_hand).await.expect_denied("Cy has request").link(), older.id);

    let revision = real("auto-retry")["request"]["object"]["operation"]["sync"]["revision"].to_string();
    let next_commit = real("auto-retry").to_string().replace(&revision, &json!("e".repeat(40)).to_string());
    let next_commit: Value = serde_json::from_str(&next_commit).unwrap();
    let newer = gate.ask(&next_commit).await;
    assert_eq!(gate.request(older.id).await.state, StateName::Cancelled);
    assert_eq!(gate.request(other_application).await.state, StateName::Pending);
    gate.decide(&gate.cast.bo, newer.id, Verdict::Approve).await.unwrap();
    gate.send(&next_commit).await.expect_allowed();
}

#[tokio::test]
async fn hook_reaches_a_protected_namespace_only_in_a_sync_that_counted_it() {
    let gate = gate_for("hooked").await;
    gate.send(&real("hook-sync")).await.expect_allowed();
    gate.send(&real("hook-create")).await.expect_denied("Sync again to request that");

    let again = edited("argocd-real-hook-sync-again", |request| {
        for object in ["object", "oldObject"] {
            request[object]["status"]["resources"] = json!([]);
        }
    });
    gate.get_approved(&again).await;
    gate.send(&real("hook-create")).await.expect_denied("Sync again");
    gate.send(&again).await.expect_allowed();
    gate.send(&real("hook-create")).await.expect_allowed();
    let of_another = edited("argocd-real-hook-create", |request| {
        request["object"]["metadata"]["annotations"]["argocd.argoproj.io/tracking-id"] =
            "other:/ConfigMap:hooked/migrate".into();
    });
    gate.send(&of_another).await.expect_denied("Sync again");
}

#[tokio::test]
async fn secret_is_a_hook_like_any_other() {
    let gate = gate_for("hooked").await;
    let secret = real("hook-create").to_string().replace("ConfigMap", "Secret").replace("configmaps", "secrets");
    let mut secret: Value = serde_json::from_str(&secret).unwrap();
    gate.send(&secret).await.expect_denied("Sync again");
    gate.get_approved(&real("hook-sync-again")).await;
    gate.send(&real("hook-sync-again")).await.expect_allowed();
    gate.send(&secret).await.expect_allowed();

    secret["request"]["object"]["metadata"]["annotations"]["argocd.argoproj.io/hook"] = "PostDelete".into();
    gate.get_approved(&secret).await;
    gate.send(&secret).await.expect_allowed();
}

#[tokio::test]
async fn hook_from_another_cluster_needs_a_sync_that_counted_it() {
    let mut gate = gate_for("hooked").await;
    let hook_from = |user: &str, group: &str| {
        edited("argocd-real-hook-create", |request| {
            request["userInfo"] = json!({ "username": user, "groups": [group] })
        })
    };
    let hook = hook_from("system:serviceaccount:kube-system:argocd-manager", "system:serviceaccounts:kube-system");
    // No gate asks about that Argo CD's syncs yet.
    gate.send(&hook).await.expect_allowed();

    let (spoke, spoke_url) = (gate.cast.eu_1, gate.url.clone());
    gate.cast.eu_1 = gate.world.create_cluster(&gate.cast.di, "hub", None).await;
    gate.connect(true).await;
    gate.change(json!({ "users": { "ana": "ana@example.com" } })).await.unwrap();
    let hub_url = gate.url.clone();
    let sync = |name: &str| {
        let text = real(name).to_string().replace(r#""server":"https://kubernetes.default.svc""#, r#""name":"eu-1""#);
        serde_json::from_str::<Value>(&text).unwrap()
    };
    gate.send(&sync("hook-sync")).await.expect_allowed();
    gate.url = spoke_url.clone();
    gate.send(&hook).await.expect_denied("Sync again to request that");

    gate.url = hub_url.clone();
    gate.get_approved(&sync("hook-sync-again")).await;
    gate.send(&sync("hook-sync-again")).await.expect_allowed();
    gate.url = spoke_url;
    gate.send(&hook).await.expect_allowed();
    gate.send(&hook_from("ana@example.com", "people")).await.expect_denied("needs 1 approval");

    // A gate in test mode stops no hook, so a sync counts all of its cluster.
    (gate.url, gate.cast.eu_1) = (hub_url, spoke);
    gate.change(json!({ "mode": "observe" })).await.unwrap();
    gate.send(&sync("hook-sync")).await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn hook_of_a_deletion_can_be_approved() {
    let gate = gate_for("hooked").await;
    let hook = edited("argocd-real-hook-create", |request| {
        request["object"]["metadata"]["annotations"]["argocd.argoproj.io/hook"] = "PostDelete".into();
    });
    gate.get_approved(&hook).await;
    gate.send(&hook).await.expect_allowed();
}

#[tokio::test]
async fn controller_leaves_the_draft_of_a_person_alone() {
    let gate = gate_for("shop").await;
    gate.protect("Reasons", &["cluster.sync"], json!({ "conditions": { "requireReason": true } })).await;
    let by_hand =
        edited("argocd-real-auto-retry", |request| request["userInfo"] = json!({ "username": "ana@example.com" }));
    let draft = gate.send(&by_hand).await.link();
    gate.wait(3).await;
    assert_eq!(gate.send(&real("auto-retry")).await.link(), draft);
}

#[tokio::test]
async fn unprotected_rollback_gets_a_permit_for_its_hooks() {
    let gate = open_gate().await;
    gate.change(json!({ "users": { "ana": "ana@example.com" } })).await.unwrap();
    gate.protect("Syncs", &["cluster.sync"], json!({})).await;
    gate.send(&real("rollback")).await.expect_allowed();
    let hook = edited("argocd-real-hook-create", |request| {
        request["object"]["metadata"]["annotations"]["argocd.argoproj.io/tracking-id"] =
            "shop:/ConfigMap:hooked/migrate".into();
    });
    gate.send(&hook).await.expect_allowed();
}

#[tokio::test]
async fn private_target_hides_its_draft_and_the_request_for_a_commit() {
    let gate = gate_for("shop").await;
    let (system, cast) = (gate.system(), &gate.cast);
    crate::organization::resource_access::set(
        system,
        &cast.di,
        cast.api,
        crate::organization::private_requests::private_to(&["platform"]),
    )
    .await;
    gate.ask(&real("auto-retry")).await;
    let by_hand =
        edited("argocd-real-auto-retry", |request| request["userInfo"] = json!({ "username": "ana@example.com" }));
    assert!(!gate.send(&by_hand).await.expect_denied("Its target is private").text.contains("http"));

    let draft = gate.send(&edited("scale.try1-denied", |request| request["namespace"] = "shop".into())).await.link();
    for (member, can_read, can_reveal) in [(&cast.ana, true, true), (&cast.bo, true, false), (&cast.el, false, false)] {
        assert_eq!(service::cluster_gates::show_draft(system, member, draft).await.unwrap().is_some(), can_read);
        assert_eq!(service::cluster_gates::can_reveal_draft_secrets(system, member, draft).await.unwrap(), can_reveal);
    }
}

#[tokio::test]
async fn rejected_commit_asks_again_only_through_a_person_or_another_commit() {
    let automatic = real("auto-retry");
    let revision = automatic["request"]["object"]["operation"]["sync"]["revision"].to_string();
    let next_commit = automatic.to_string().replace(&revision, &json!("e".repeat(40)).to_string());
    let by_hand =
        edited("argocd-real-auto-retry", |request| request["userInfo"] = json!({ "username": "ana@example.com" }));
    for next in [serde_json::from_str(&next_commit).unwrap(), by_hand] {
        let gate = gate_for("shop").await;
        let rejected = gate.ask(&automatic).await;
        gate.decide(&gate.cast.bo, rejected.id, Verdict::Reject).await.unwrap();
        for seconds in [1, 600, 40 * 86_400] {
            gate.wait(seconds).await;
            assert_eq!(gate.send(&automatic).await.expect_denied("push another commit").link(), rejected.id);
        }
        let newer = gate.ask(&next).await;
        service::requests::cancel(gate.system(), &gate.cast.di, newer.id, "Not now").await.unwrap();
        assert_eq!(gate.ask(&automatic).await.state, StateName::Pending);
    }
}

#[tokio::test]
async fn pruned_object_is_a_danger_with_a_line_of_its_own() {
    let claim = json!({
        "kind": "PersistentVolumeClaim", "namespace": "shop", "name": "data", "status": "OutOfSync", "requiresPruning": true,
    });
    let only_deployment = json!([{ "kind": "Deployment", "name": "checkout" }]);
    for (name, prune, chosen, is_removed) in [
        ("sync", true, json!([]), true),
        ("auto-retry", true, json!([]), true),
        ("sync", false, json!([]), false),
        ("sync", true, only_deployment, false),
    ] {
        let sync = edited(&format!("argocd-real-{name}"), |request| {
            request["object"]["operation"]["sync"]["prune"] = prune.into();
            request["object"]["operation"]["sync"]["resources"] = chosen;
            for object in ["object", "oldObject"] {
                request[object]["status"]["resources"].as_array_mut().unwrap().push(claim.clone());
            }
        });
        let summary = gate_for("shop").await.ask(&sync).await.payload.summary.unwrap();
        let has_line = summary.to_text(5).contains(&"[destroy] Remove PersistentVolumeClaim shop/data".to_owned());
        assert_eq!(has_line, is_removed, "{summary:?}");
        assert_eq!(summary.dangers.is_empty(), !is_removed);
        assert_eq!(summary.notes[1].contains("shop/data"), !is_removed);
    }
}

#[tokio::test]
async fn rollback_names_its_application_and_the_return_of_its_commit_is_a_sync() {
    let rollback = real("rollback");
    let gate = gate_for("shop").await;
    let request = gate.ask(&rollback).await;
    assert_eq!((request.action, request.verb.as_str()), (Action::ClusterRollback, "Roll back shop on"));

    let returning = edited("argocd-real-rollback", |request| {
        let history = request["oldObject"]["status"]["history"].clone();
        request["object"]["operation"]["sync"]["revision"] = history[1]["revision"].clone();
        for side in ["object", "oldObject"] {
            request[side]["status"]["history"] = json!([history[0], history[1], history[0]]);
        }
    });
    for (is_upgraded, action) in [(false, Action::ClusterSync), (true, Action::ClusterRollback)] {
        let gate = gate_for("shop").await;
        gate.keep_free_paths(|path| !is_upgraded || path != "(tolerances 3)").await;
        let request = gate.ask(&returning).await;
        assert_eq!(request.action, action);
        assert!(request.payload.summary.unwrap().notes[0].starts_with("This commit was rolled back. From 6736a840"));
    }
}

#[tokio::test]
async fn approved_confirmation_of_a_deletion_passes_with_a_later_time_but_not_a_future_one() {
    for is_upgraded in [false, true] {
        let gate = gate_for("shop").await;
        gate.keep_free_paths(|path| !is_upgraded || path != "(tolerances 3)").await;
        let confirmation = |ahead: TimeDelta| {
            edited("argocd-real-refresh", |request| {
                let time = (gate.system().now() + ahead).to_rfc3339();
                request["userInfo"] = json!({ "username": "ana@example.com" });
                request["object"]["metadata"]["annotations"] = json!({ "argocd.argoproj.io/deletion-approved": time });
            })
        };
        gate.get_approved(&confirmation(TimeDelta::zero())).await;
        gate.send(&confirmation(TimeDelta::days(1))).await.expect_denied("needs 1 approval");
        assert_eq!(gate.send(&confirmation(TimeDelta::zero())).await.allowed, !is_upgraded);
    }
}
