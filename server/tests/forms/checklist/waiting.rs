//! A change that waits for approval is visible, and either takes effect or is cancelled in time.

use axum::http::Method;
use serde_json::{Value, json};

use super::{
    approve_change, follow_checklist, host_production, id_of, list, only_policy, save_policy, waiting_request,
};
use crate::forms::acme::{Installation, acme, merged, one_approval};
use crate::forms::production::freeze;

const APPROVERS: &[&str] = &["ada", "sam"];

async fn change_quorum(acme: &Installation, approvals: u32) -> Value {
    save_policy(acme, &only_policy(acme).await, json!({ "quorum": { "minApprovals": approvals } })).await
}

async fn assert_cancelled(acme: &Installation, change: &Value, why: &str) {
    let request = waiting_request(acme, change).await;
    assert_eq!(request["state"], "cancelled");
    let owner = acme.owner().await.main();
    owner.open(&format!("/approvals/{}", id_of(&request))).await;
    owner.assert_contains(&format!("This change can no longer be applied: {why}"));
}

#[tokio::test]
async fn a_change_needs_only_the_approvals_of_the_policy_that_it_lifts() {
    let acme = acme().await;
    acme.join("Bo").await;
    let conditions = json!({ "weekdays": ["sun"], "requireReason": true, "requireTicket": { "prefixes": ["OPS-"] } });
    let waits =
        json!({ "conditions": conditions, "waitMinutes": 60, "requireSuccessIn": { "environments": ["staging"] } });
    let bound = acme.protect_production(merged(one_approval(), waits)).await;
    acme.bind(merged(one_approval(), json!({ "name": "Other" })), json!({ "environment": "api/production" })).await;

    let change = acme.rest.patch(&format!("/policy-bindings/{}", bound.binding), json!({ "mode": "observe" })).await;
    let policies = waiting_request(&acme, &change).await["policies"].clone();
    assert_eq!(Vec::from_iter(policies.as_array().unwrap().iter().map(|one| &one["name"])), ["One approval"]);
    assert_eq!(approve_change(&acme, &change, &["bo"]).await, "succeeded");
}

#[tokio::test]
async fn previews_come_and_go_without_waiting_or_failing_a_change() {
    let acme = follow_checklist().await;
    host_production(&acme).await;
    let everywhere = json!({ "name": "Everywhere", "scope": "organization" });
    acme.bind(everywhere, json!({ "organization": true })).await;
    acme.create("/clusters", json!({ "slug": "lab", "name": "Lab" })).await;
    let of_project = json!({ "name": "All of till", "scope": "project" });
    acme.bind(of_project, json!({ "project": "till" })).await;
    let policy = list(&acme, "/approval-policies").await.pop().unwrap();
    let change = save_policy(&acme, id_of(&policy), json!({ "quorum": { "minApprovals": 1 } })).await;

    for (name, cluster) in [("pr-7-live-search", "eu-1"), ("pr-12", "lab"), ("pr-12", "lab")] {
        let body = json!({ "project": "till", "name": name, "cluster": cluster });
        let preview = acme.rest.post("/environments", body).await;
        assert_eq!(preview["countsAs"], Value::Null);
        let (status, answer) =
            acme.rest.call(Method::DELETE, &format!("/environments/{}", id_of(&preview)), None).await;
        assert_eq!(status, 204, "{answer}");
    }
    acme.create("/environments", json!({ "project": "till", "name": "pr-13" })).await;
    assert_eq!(approve_change(&acme, &change, APPROVERS).await, "succeeded");
}

#[tokio::test]
async fn the_editor_shows_another_edit_which_then_cancels_this_one() {
    let acme = follow_checklist().await;
    let first = change_quorum(&acme, 1).await;
    let owner = acme.owner().await.main();
    owner.open(&format!("/approval-policies/{}/edit", only_policy(&acme).await)).await;
    owner.assert_contains(&format!("Save version 2 · #{}", first["number"]));

    let second = change_quorum(&acme, 3).await;
    assert_eq!(approve_change(&acme, &first, APPROVERS).await, "succeeded");
    assert_cancelled(&acme, &second, "someone else saved version 2").await;
}

#[tokio::test]
async fn a_change_that_comes_to_need_another_policy_is_cancelled() {
    let acme = follow_checklist().await;
    let change = change_quorum(&acme, 1).await;
    let for_changes = json!({ "name": "Changes", "scope": "organization", "actions": ["environment.policy_update"] });
    acme.bind(for_changes, json!({ "organization": true })).await;
    assert_cancelled(&acme, &change, "it now also needs the approvals of Changes").await;
}

#[tokio::test]
async fn a_schedule_that_a_policy_names_waits_in_view() {
    let acme = acme().await;
    acme.join("Bo").await;
    let mut body = json!({ "schedule": freeze()["schedule"], "bindings": [] });
    let path = format!("/schedules/{}", acme.create("/schedules", body.clone()).await);
    acme.protect_production(merged(one_approval(), json!({ "conditions": { "during": "Freeze" } }))).await;

    body["schedule"]["windows"][0]["end"] = json!("2026-01-01T01:00");
    let change = acme.rest.put(&path, body).await;
    let owner = acme.owner().await.main();
    for page in ["/schedules", &path] {
        owner.open(page).await;
        owner.assert_contains("Waiting for approval");
        owner.assert_contains(&format!("Freeze · #{}", change["number"]));
    }
    assert_eq!(approve_change(&acme, &change, &["bo"]).await, "succeeded");
}

#[tokio::test]
async fn policy_apply_with_a_token_names_who_started_the_job() {
    let acme = follow_checklist().await;
    let scopes = ["requests.open", "requests.read", "policies.manage"];
    let account = acme.create("/service-accounts", json!({ "name": "Policies", "scopes": scopes })).await;
    let token = acme.rest.post(&format!("/service-accounts/{account}/tokens"), json!({ "name": "ci" })).await;
    let (url, folder) = (acme.listen().await, tempfile::tempdir().unwrap());
    let file = folder.path().join("policies.yaml").display().to_string();
    std::fs::write(&file, "policies: []\nbindings: []\n").unwrap();
    let apply = ["policy", "apply", &file, "--prune", "--url", &url, "--token", token["secret"].as_str().unwrap()];

    let (status, out) = super::countersign(&apply).await;
    assert!(status != 0 && out.contains("add --triggered-by EMAIL"), "{status}: {out}");
    let (status, out) = super::countersign(&[&apply[..], &["--triggered-by", "ada@acme.example"]].concat()).await;
    assert_eq!(status, 20, "{out}");

    let request = list(&acme, "/requests?status=pending").await.remove(0);
    assert_eq!(request["requester"]["name"], "Ada");
    let change = json!({ "outcome": "pending", "request": request["id"] });
    assert_eq!(approve_change(&acme, &change, &["mel", "sam"]).await, "succeeded");
}
