//! Small teams follow the guide, and can each correct a wrong policy.

use axum::http::Method;
use serde_json::{Value, json};

use super::{add_project_and_cluster, approve_change, id_of, list, only_policy, save_policy, waiting_request};
use crate::forms::acme::{Installation, OWNER_EMAIL, acme};

/// Creates the editor's default policy, which needs one approval for production.
async fn with_first_policy() -> (Installation, String) {
    let acme = acme().await;
    let owner = acme.owner().await.main();
    add_project_and_cluster(&owner).await;
    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Production");
    owner.press("Create policy").await;
    let policy = only_policy(&acme).await;
    (acme, policy)
}

fn with_step_up() -> Value {
    json!({ "requireStepUp": true })
}

async fn assert_ways_out(acme: &Installation, change: &Value) {
    let owner = acme.owner().await.main();
    owner.open(&format!("/approvals/{}", id_of(&waiting_request(acme, change).await))).await;
    for way in ["Invite an approver", "add a colleague to a team", "break-glass", "admin unbind"] {
        owner.assert_contains(way);
    }
}

async fn deactivate(acme: &Installation, name: &str) {
    let members = list(acme, "/members").await;
    let path = format!("/members/{}", id_of(members.iter().find(|member| member["name"] == name).unwrap()));
    let (status, refusal) = acme.rest.call(Method::PATCH, &path, Some(json!({ "active": false }))).await;
    assert_eq!(status, 409, "{refusal}");
    acme.rest
        .patch(&format!("{path}?confirm={}", refusal["confirm"].as_str().unwrap()), json!({ "active": false }))
        .await;
}

#[tokio::test]
async fn an_owner_alone_corrects_a_policy_at_once() {
    let (acme, policy) = with_first_policy().await;
    assert_eq!(save_policy(&acme, &policy, with_step_up()).await["version"], 2);
}

#[tokio::test]
async fn a_quorum_that_no_one_could_ever_meet_is_corrected_at_once() {
    let (acme, policy) = with_first_policy().await;
    save_policy(&acme, &policy, json!({ "quorum": { "minApprovals": 20 } })).await;
    acme.join("Bo").await;

    assert_eq!(save_policy(&acme, &policy, json!({ "quorum": { "minApprovals": 1 } })).await["version"], 3);
    assert_eq!(save_policy(&acme, &policy, with_step_up()).await["outcome"], "pending");
}

#[tokio::test]
async fn a_team_of_two_corrects_a_policy_together() {
    let (acme, policy) = with_first_policy().await;
    acme.join("Bo").await;

    let words = json!({ "name": "Live", "description": "Check it", "reminders": { "remindAfterHours": 4 } });
    assert_eq!(save_policy(&acme, &policy, words).await["version"], 2);
    let change = save_policy(&acme, &policy, with_step_up()).await;
    assert_eq!(approve_change(&acme, &change, &["bo"]).await, "succeeded");
}

#[tokio::test]
async fn the_only_member_of_a_required_team_adds_a_colleague_to_it() {
    let (acme, policy) = with_first_policy().await;
    let team = acme.create("/teams", json!({ "name": "SRE", "members": [OWNER_EMAIL] })).await;
    save_policy(&acme, &policy, json!({ "quorum": { "requiredTeamIds": ["SRE"] } })).await;
    acme.join("Bo").await;

    let change = save_policy(&acme, &policy, json!({ "quorum": {} })).await;
    assert_ways_out(&acme, &change).await;
    acme.rest
        .put(&format!("/teams/{team}"), json!({ "name": "SRE", "members": [OWNER_EMAIL, "bo@acme.example"] }))
        .await;
    assert_eq!(approve_change(&acme, &change, &["bo"]).await, "succeeded");
}

#[tokio::test]
async fn a_policy_stays_guarded_after_its_other_approver_has_left() {
    let (acme, policy) = with_first_policy().await;
    acme.join("Bo").await;
    deactivate(&acme, "Bo").await;

    let change = save_policy(&acme, &policy, with_step_up()).await;
    assert_ways_out(&acme, &change).await;

    let owner = acme.owner().await.rest();
    let scope = json!({ "organization": true });
    let session = json!({ "reason": "Our only other approver has left", "actions": ["environment.policy_update"], "scope": scope, "minutes": 30, "understood": true });
    owner.post("/break-glass-sessions", session).await;
    let path = format!("/approval-policies/{policy}/archival");
    assert_eq!(owner.post(&path, json!({})).await["outcome"], "done");
}

#[tokio::test]
async fn a_policy_that_the_administrator_has_unbound_starts_anew() {
    let (acme, policy) = with_first_policy().await;
    acme.join("Bo").await;
    deactivate(&acme, "Bo").await;

    service::policies::force_unbind(&acme.site.system, None, "Production").await.unwrap();
    acme.create("/policy-bindings", json!({ "policy": policy, "organization": true })).await;
    assert_eq!(save_policy(&acme, &policy, with_step_up()).await["version"], 2);
}
