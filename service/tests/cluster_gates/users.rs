//! The member that a Kubernetes user acts as, and the users that pass unasked.

use super::{CLUSTER_ACTIONS, captures, edited, open_gate, protected_gate, sent_by};
use serde_json::json;
use service::{cluster_gates, service_accounts};

const SCALE: &str = "scale.try1-denied";

#[tokio::test]
async fn controllers_pass_but_cluster_admins_are_asked() {
    let gate = protected_gate().await;
    for (_, review) in captures("system-").into_iter().chain(captures("can-i")).chain(captures("whoami")) {
        gate.send(&review).await.expect_allowed();
    }
    gate.replay("masters-are-asked").await.expect_denied("doesn't know the Kubernetes user \"admin\"");
    gate.send(&sent_by(SCALE, "system:serviceaccount:shop:default")).await.expect_denied("doesn't know");
    gate.send(&edited(SCALE, |request| request["namespace"] = "countersign".into())).await.expect_allowed();
}

#[tokio::test]
async fn patterns_trust_and_map_users_but_never_replace_a_members_address() {
    let gate = protected_gate().await;
    gate.change(json!({
        "trustedUsers": ["eks:*"],
        "trustedGroups": ["system:serviceaccounts:flux-*"],
        "users": { "role/*": "bo@example.com", "role/ci/*": "el@example.com" },
        "userPrefix": "role/*/",
    }))
    .await
    .unwrap();
    gate.send(&sent_by(SCALE, "eks:node-manager")).await.expect_allowed();
    let in_group =
        |group: &str| edited(SCALE, |request| request["userInfo"] = json!({ "username": "x", "groups": [group] }));
    gate.send(&in_group("system:serviceaccounts:flux-system")).await.expect_allowed();
    gate.send(&in_group("system:serviceaccounts:shop")).await.expect_denied("doesn't know");
    gate.send(&sent_by(SCALE, "not-eks:node-manager")).await.expect_denied("doesn't know");
    for (user, name) in [("role/ci/cy-example.com", "Cy"), ("role/ci/not-cy-example.com", "El"), ("role/other", "Bo")] {
        assert_eq!(gate.ask(&sent_by(SCALE, user)).await.requester.name, name, "{user}");
    }
    gate.world.deactivate(&gate.cast.di, gate.cast.cy.member).await;
    gate.send(&sent_by(SCALE, "role/ci/cy-example.com")).await.expect_denied("doesn't know");
}

#[tokio::test]
async fn unknown_user_is_listed_until_an_admin_maps_or_trusts_them() {
    let gate = protected_gate().await;
    let (system, di, cluster) = (gate.system(), &gate.cast.di, gate.cast.eu_1);
    for user in ["oidc:cy@example.com", "cy-example.com", "cy-example.com", "flux"] {
        gate.send(&sent_by(SCALE, user)).await.expect_denied(&format!("/settings/clusters/{cluster}/gate"));
    }
    assert!(cluster_gates::show(system, &gate.cast.el, cluster).await.unwrap().users.is_empty());

    gate.change(json!({ "userPrefix": "oidc:", "trustedGroups": ["emergency"] })).await.unwrap();
    gate.change(json!({ "users": { "cy-example.com": "cy@example.com" }, "trustedUsers": ["flux"] })).await.unwrap();
    let seen = cluster_gates::show(system, di, cluster).await.unwrap().users.into_iter();
    let seen: Vec<_> = seen
        .map(|user| {
            format!("{} {} {:?} {}", user.name, user.changes, user.member.map(|member| member.name), user.trusted)
        })
        .collect();
    assert_eq!(
        seen,
        ["cy-example.com 2 Some(\"Cy\") false", "flux 1 None true", "oidc:cy@example.com 1 Some(\"Cy\") false"]
    );

    gate.send(&sent_by(SCALE, "flux")).await.expect_allowed();
    gate.send(&edited(SCALE, |request| request["userInfo"]["groups"] = json!(["emergency"]))).await.expect_allowed();
    assert_eq!(gate.get_approved(&sent_by(SCALE, "cy-example.com")).await.requester.name, "Cy");
    gate.send(&sent_by(SCALE, "oidc:cy@example.com")).await.expect_denied("needs 1 approval");
    for without_prefix in ["other:cy@example.com", "cy@example.com"] {
        gate.send(&sent_by(SCALE, without_prefix)).await.expect_denied("doesn't know");
    }
    gate.replay("argocd-sync.try1-denied").await.expect_denied("needs 1 approval");

    gate.world.deactivate(di, gate.cast.cy.member).await;
    gate.send(&sent_by(SCALE, "cy-example.com")).await.expect_denied("doesn't know");
    let erasure = serde_json::from_value(json!({ "memberName": "Cy", "reason": "Asked for it" })).unwrap();
    service::directory::erasure::erase(system, di, gate.cast.cy.member, &erasure).await.unwrap();
    let view = cluster_gates::show(system, di, cluster).await.unwrap();
    assert_eq!((view.settings.users.unwrap().len(), view.users.len()), (0, 1));
}

#[tokio::test]
async fn member_needs_the_permission_to_request() {
    let gate = protected_gate().await;
    gate.world.join(&gate.cast.di, "fe@example.com", &["tech-lead"]).await;
    gate.send(&sent_by(SCALE, "fe@example.com")).await.expect_denied("Fe doesn't have the permission requests.open");
}

#[tokio::test]
async fn service_account_is_blocked_unless_the_policy_allows_unknown_triggers() {
    let gate = open_gate().await;
    gate.protect("Deleting", &["resource.delete"], json!({})).await;
    gate.protect("Scaling", &["cluster.scale"], json!({ "conditions": { "unknownTrigger": "allow" } })).await;
    let account = serde_json::from_value(json!({ "name": "robot", "scopes": ["requests.open"] })).unwrap();
    service_accounts::create(gate.system(), &gate.cast.di, account, &[], None).await.unwrap();
    gate.change(json!({ "users": { "ci": "robot" } })).await.unwrap();
    gate.send(&sent_by("delete.try1-denied", "ci")).await.expect_denied("set unknownTrigger: allow");
    assert_eq!(gate.get_approved(&sent_by(SCALE, "ci")).await.requester.name, "robot");
    gate.send(&sent_by(SCALE, "ci")).await.expect_allowed();
}

#[tokio::test]
async fn observing_gate_allows_everything_and_lists_who_would_be_asked() {
    let gate = open_gate().await;
    gate.protect("Cluster", &CLUSTER_ACTIONS, json!({})).await;
    gate.change(json!({ "mode": "observe" })).await.unwrap();
    let requests = async || service::requests::counts(gate.system(), &gate.cast.bo).await.unwrap();
    let before = requests().await;
    for (_, review) in captures("") {
        gate.send(&review).await.expect_allowed();
    }
    gate.wait(3).await;
    assert_eq!(
        gate.replay(SCALE).await.text,
        "Countersign is in test mode. Otherwise this change would need 1 approval."
    );
    assert_eq!(requests().await, before);
    let seen = async || cluster_gates::show(gate.system(), &gate.cast.di, gate.cast.eu_1).await.unwrap().users;
    let ana = seen().await.remove(0);
    assert_eq!((ana.name.as_str(), ana.last_change.as_str()), ("ana@example.com", "Scale Deployment default/api"));

    gate.change(json!({ "mode": "off" })).await.unwrap();
    assert_eq!(gate.replay(SCALE).await.text, "");
    gate.wait(31 * 24 * 3600).await;
    cluster_gates::upkeep::purge_users(gate.system()).await.unwrap();
    assert!(seen().await.is_empty());
}
