//! Reviews whose objects don't fit in the memory budget.

use super::{capture, edited, open_gate, protected_gate};
use serde_json::{Value, json};

fn with_ports(name: &str, count: usize) -> Value {
    edited(name, |request| request["object"]["ports"] = vec![json!({ "port": 1 }); count].into())
}

/// Returns a review of 1 MB, which takes 70 MB as soon as it's parsed.
fn large_review() -> Value {
    with_ports("apply-create.try1-denied", 95_000)
}

#[tokio::test]
async fn object_beyond_the_budget_passes_only_where_nothing_can_protect_it() {
    let gate = open_gate().await;
    gate.protect("Tokens", &["token.issue"], json!({})).await;
    gate.send(&large_review()).await.expect_allowed();
    gate.protect("Dangers", &["manifest.apply"], json!({ "conditions": { "changes": ["privilege"] } })).await;
    gate.send(&large_review()).await.expect_denied("COUNTERSIGN_MEMORY_MIB");
    gate.break_glass(&["manifest.apply"]).await;
    gate.send(&large_review()).await.expect_denied("COUNTERSIGN_MEMORY_MIB");
}

#[tokio::test]
async fn more_memory_makes_a_large_object_approvable() {
    let gate = protected_gate().await;
    // A quarter of the large review, for a quarter of the default budget.
    let review = with_ports("apply-create.try1-denied", 24_000);
    gate.send_to(&gate.system().clone().with_memory(128), &review).await.expect_denied("COUNTERSIGN_MEMORY_MIB");
    gate.send_to(&gate.system().clone().with_memory(256), &review).await.link();
}

#[tokio::test]
async fn while_payloads_take_their_share_only_large_reviews_wait_and_get_the_reason() {
    let gate = protected_gate().await;
    let taken = gate.system().memory().reserve_payload(usize::MAX).await.unwrap();
    for name in ["apply-create.try1-denied", "helm4-install.try1-denied"] {
        gate.send(&capture(name)).await.link();
    }
    gate.send(&with_ports("apply-create.try1-denied", 10_000)).await.link();
    let large = with_ports("apply-create.try1-denied", 30_000);
    gate.send(&large).await.expect_denied("short of memory");
    drop(taken);
    gate.send(&large).await.link();
}

#[tokio::test]
async fn unread_helm_release_counts_for_every_namespace() {
    let gate = open_gate().await;
    gate.change(json!({ "namespaces": { "elsewhere": "api/production" } })).await.unwrap();
    gate.protect("Deletions", &["resource.delete"], json!({ "scope": "environment" })).await;
    gate.send(&with_ports("helm4-install.try1-denied", 95_000)).await.expect_denied("too many values");
}

#[tokio::test]
async fn unread_end_of_a_release_passes_for_its_user_only() {
    let gate = protected_gate().await;
    let mut end = with_ports("helm4-install.try2-allowed-17", 95_000);
    gate.send(&end).await.expect_denied("too many values");
    let id = gate.get_approved(&capture("helm4-install.try1-denied")).await.id;
    gate.replay("helm4-install.try2-allowed-01").await.expect_allowed();
    let user = std::mem::replace(&mut end["request"]["userInfo"]["username"], "cy@example.com".into());
    gate.send(&end).await.expect_denied("too many values");
    end["request"]["userInfo"]["username"] = user;
    gate.send(&end).await.expect_allowed();
    assert!(gate.result(id).await.starts_with("succeeded"));
}
