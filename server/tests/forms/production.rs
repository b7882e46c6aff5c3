//! One meaning of "production": what an environment counts as, schedules for that name, and what is shown as protected.

use axum::http::Method;
use serde_json::{Value, json};

use super::acme::{Installation, acme, merged, one_approval};
use crate::driver::Page;

/// Returns a schedule for production that is closed now.
pub fn freeze() -> Value {
    let window =
        json!({ "kind": "deny", "start": "2026-01-01T00:00", "end": "2026-01-02T00:00", "repeat": "FREQ=DAILY" });
    json!({ "schedule": { "name": "Freeze", "windows": [window] }, "bindings": [{ "organization": true }], "environments": ["production"] })
}

async fn protect(acme: &Installation, actions: &[&str]) {
    let rule = json!({ "scope": "organization", "actions": actions, "conditions": { "environments": ["production"] } });
    acme.bind(merged(one_approval(), rule), json!({ "organization": true })).await;
}

/// Returns the path of `shop / prod`.
async fn create_shop(acme: &Installation, counts_as: Option<&str>) -> String {
    acme.create("/projects", json!({ "slug": "shop", "name": "Shop" })).await;
    acme.create("/environments", json!({ "project": "shop", "name": "staging" })).await;
    let id = acme.create("/environments", json!({ "project": "shop", "name": "prod", "countsAs": counts_as })).await;
    format!("/environments/{id}")
}

async fn deploy(acme: &Installation, environment: &str) -> (u16, Value) {
    let body = json!({ "action": "release.deploy", "target": { "project": "shop", "environment": environment } });
    acme.rest.call(Method::POST, "/requests", Some(body)).await
}

async fn approve(by: &Page, change: &Value) {
    by.open(&format!("/approvals/{}", change["request"].as_str().unwrap())).await;
    by.assert_contains("Limit to environments");
    by.press("Approve").await;
}

#[tokio::test]
async fn gap_closes_when_the_environment_counts_as_production() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    let path = create_shop(&acme, None).await;
    protect(&acme, &["release.deploy", "promotion.execute", "rollback.execute"]).await;
    let owner = acme.owner().await.main();
    owner.open("/environments").await;
    owner.follow("Close this gap…").await;
    owner.save_for_axe();
    owner.press("Count as production").await;
    owner.assert_lacks("without approval");
    let cell = owner.find(".coverage-cell").containing("1 approval");
    cell.assert_contains("No requests yet");

    let (_, request) = deploy(&acme, "prod").await;
    assert_eq!(request["state"], "pending");
    owner.reload().await;
    cell.assert_lacks("No requests yet");
    assert_eq!(acme.rest.put(&path, json!({ "name": "prod" })).await["countsAs"], "production");
    assert_eq!(acme.rest.get("/projects/shop").await["environments"][0]["countsAs"], "production");

    owner.open(&format!("/settings{path}")).await;
    owner.fill("Counts as", "");
    owner.press("Save environment").await;
    assert_eq!(acme.rest.get(&path).await["countsAs"], "production", "the form asks first");
    super::acme::approve_as(&bo, acme.rest.put(&path, json!({ "name": "prod", "countsAs": null })).await).await;
    assert_eq!(deploy(&acme, "prod").await.1["state"], "approved");
    let found = acme.rest.get("/requests?environment=production&type=release").await;
    assert_eq!(found["items"][0]["id"], request["id"], "a request keeps the names of its time");
}

#[tokio::test]
async fn protected_environment_cannot_stop_counting_as_production_nor_come_back_without_it() {
    let acme = acme().await;
    acme.join("Bo").await;
    let path = create_shop(&acme, Some("production")).await;
    protect(&acme, &["release.deploy", "environment.policy_update"]).await;
    assert_eq!(acme.rest.call(Method::PUT, &path, Some(json!({ "name": "prod", "countsAs": null }))).await.0, 202);

    acme.rest.put(&path, json!({ "name": "blue" })).await;
    acme.rest.delete(&path).await;
    for name in ["prod", "blue"] {
        let (status, problem) = acme
            .rest
            .call(Method::POST, "/environments", Some(json!({ "project": "shop", "name": name, "countsAs": null })))
            .await;
        assert_eq!(status, 409);
        assert!(problem["detail"].as_str().unwrap().contains("count as production"), "{problem}");
    }
    let list = json!({ "list": "project,environments\nweb,blue\nshop,blue" });
    let (_, problem) = acme.rest.call(Method::POST, "/project-imports", Some(list)).await;
    assert!(problem["detail"].as_str().unwrap().starts_with("Row 3:"), "{problem}");
}

#[tokio::test]
async fn schedule_keeps_its_limit_until_a_change_of_it_is_approved() {
    let acme = acme().await;
    let bo = acme.join("Bo").await.main();
    create_shop(&acme, Some("production")).await;
    let path = format!("/schedules/{}", acme.create("/schedules", freeze()).await);
    let mut released = freeze();
    released.as_object_mut().unwrap().remove("environments");
    released["schedule"]["description"] = "Year end".into();
    acme.rest.put(&path, released).await;
    let statuses = async || [deploy(&acme, "prod").await.0, deploy(&acme, "staging").await.0];
    assert_eq!(statuses().await, [422, 201]);

    protect(&acme, &["environment.policy_update"]).await;
    let widened = acme.rest.put(&path, merged(freeze(), json!({ "environments": [] }))).await;
    assert_eq!(statuses().await, [422, 201]);
    approve(&bo, &widened).await;
    assert_eq!(statuses().await, [422, 422]);

    let narrowed = acme.rest.put(&path, merged(freeze(), json!({ "environments": ["staging"] }))).await;
    bo.open(&format!("/approvals/{}", narrowed["request"].as_str().unwrap())).await;
    bo.assert_contains("Weaker");
    approve(&bo, &narrowed).await;
    assert_eq!(statuses().await, [201, 422]);
    let versions = acme.rest.get(&format!("{path}/versions")).await;
    assert_eq!(
        versions["items"][0]["changes"],
        json!([{ "field": "Limit to environments", "was": "None", "is": "staging" }])
    );
}

#[tokio::test]
async fn unprotected_promotion_and_a_clusters_weakest_critical_action_are_gaps() {
    let acme = acme().await;
    acme.join("Bo").await;
    create_shop(&acme, Some("production")).await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe", "environment": "production" })).await;
    protect(&acme, &["release.deploy", "manifest.apply", "command.execute", "resource.delete"]).await;
    let owner = acme.owner().await.main();
    owner.open("/").await;
    owner.assert_contains("2 production environments and clusters can be changed without approval");
    owner.follow("View environments").await;
    owner.find("tbody").assert_contains("For Promotion Execute");
    owner.card("Clusters").assert_contains("Unprotected");
    owner.card("Clusters").assert_contains("For Token Issue");
    owner.follow("prod").await;
    owner.follow("Freeze…").await;
    owner.button("Freeze prod").assert_shown();
}

#[tokio::test]
async fn checklist_ends_with_notifications_and_a_reviewer() {
    let acme = acme().await;
    create_shop(&acme, Some("production")).await;
    let owner = acme.owner().await.main();
    let done = owner.find(".step-done .step-title");
    owner.open("/").await;
    assert_eq!(done.texts(), ["Add a project"]);

    acme.join_as("Bo", &["admin"], &[]).await;
    acme.rest
        .post(
            "/webhooks",
            json!({ "name": "Chat", "url": "https://chat.example.com/hook", "events": ["request.opened"] }),
        )
        .await;
    owner.reload().await;
    assert!(done.texts().ends_with(&["Notify approvers", "Prepare for emergencies"].map(String::from)));
}

#[tokio::test]
async fn policy_file_carries_a_limit_through_a_rename_and_says_when_it_only_keeps_one() {
    let acme = acme().await;
    create_shop(&acme, Some("production")).await;
    acme.create("/schedules", freeze()).await;
    let exported = acme.rest.get("/policy-set/file").await;
    assert_eq!(exported["schedules"][0]["environments"], json!(["production"]));
    assert_eq!(acme.rest.get("/policy-set/file?limits=true").await, exported);

    let mut without_limit = exported.clone();
    without_limit["schedules"][0].as_object_mut().unwrap().remove("environments");
    let plan = acme.rest.post("/policy-set/plan", without_limit).await;
    assert_eq!(plan["changes"], json!([]));
    assert_eq!(plan["warnings"][0]["code"], "keeps-limit");

    let renamed = exported.to_string().replace("Freeze", "Year end");
    let mut file: Value = serde_json::from_str(&renamed).unwrap();
    acme.rest.put("/policy-set?prune=true", file.clone()).await;
    assert_eq!([deploy(&acme, "prod").await.0, deploy(&acme, "staging").await.0], [422, 201]);
    file["schedules"][0]["environments"] = json!(["prod-us"]);
    assert!(acme.rest.post("/policy-set/plan", file.clone()).await.to_string().contains("unknown-environment"));
    file["schedules"][0]["environments"] = json!([]);
    acme.rest.put("/policy-set", file).await;
    assert_eq!(deploy(&acme, "staging").await.0, 422);
}

#[tokio::test]
async fn change_for_the_organization_asks_the_policy_of_a_cluster_without_environments() {
    let acme = acme().await;
    acme.join("Bo").await;
    create_shop(&acme, None).await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe", "environment": "production" })).await;
    let path = format!("/schedules/{}", acme.create("/schedules", freeze()).await);
    let mut everywhere = merged(freeze(), json!({ "environments": [] }));
    everywhere["schedule"]["name"] = "Everywhere".into();
    let unlimited = format!("/schedules/{}", acme.create("/schedules", everywhere).await);
    let policy = merged(one_approval(), json!({ "scope": "organization", "actions": ["manifest.apply"] }));
    let policy = acme.bind(policy, json!({ "organization": true })).await.policy;
    let guard = json!({ "name": "Guard", "scope": "cluster", "actions": ["environment.policy_update"] });
    let guard = merged(one_approval(), guard);
    acme.bind(guard, json!({ "cluster": "eu-1" })).await;
    assert_eq!(acme.rest.call(Method::DELETE, &path, None).await.0, 202);
    assert_eq!(acme.rest.call(Method::DELETE, &unlimited, None).await.0, 202);
    assert_eq!(acme.rest.call(Method::POST, &format!("/approval-policies/{policy}/archival"), None).await.0, 202);
}

#[tokio::test]
async fn forms_ask_before_they_take_a_target_out_of_a_freeze() {
    let acme = acme().await;
    let environment = create_shop(&acme, Some("production")).await;
    let cluster = json!({ "slug": "eu-1", "name": "Europe", "environment": "production" });
    let cluster = format!("/clusters/{}", acme.create("/clusters", cluster).await);
    acme.create("/schedules", freeze()).await;
    let owner = acme.owner().await.main();
    for (path, field, label, button) in [
        (environment, "countsAs", "Counts as", "Save environment"),
        (cluster, "environment", "Counts as environment", "Save cluster"),
    ] {
        owner.open(&format!("/settings{path}")).await;
        owner.fill(label, "");
        owner.press(button).await;
        owner.assert_contains("The schedule Freeze:");
        assert_eq!(acme.rest.get(&path).await[field], "production");
        owner.check("Make this change anyway");
        owner.press(button).await;
        assert_eq!(acme.rest.get(&path).await[field], Value::Null);
    }
}

#[tokio::test]
async fn cluster_that_hosts_production_is_a_gap_until_a_policy_covers_its_actions() {
    let acme = acme().await;
    acme.join("Bo").await;
    service::audit::installation_key(&acme.site.system).await.unwrap();
    let cluster = acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    acme.create("/clusters", json!({ "slug": "lab", "name": "Lab" })).await;
    acme.create("/projects", json!({ "slug": "shop", "name": "Shop" })).await;
    acme.create("/environments", json!({ "project": "shop", "name": "production", "cluster": "eu-1" })).await;
    acme.create("/environments", json!({ "project": "shop", "name": "staging", "cluster": "lab" })).await;
    protect(&acme, &["release.deploy", "promotion.execute", "rollback.execute"]).await;
    let delete = async |cluster: &str| {
        let body = json!({ "action": "resource.delete", "target": { "cluster": cluster }, "reason": "Tidy" });
        acme.rest.post("/requests", body).await
    };
    for name in ["eu-1", "lab"] {
        let request = delete(name).await;
        let claim = json!({ "payloadDigest": request["payload"]["digest"] });
        acme.rest.post(&format!("/requests/{}/claim", request["id"].as_str().unwrap()), claim).await;
    }
    for filter in ["", "?environment=production"] {
        let report = acme.rest.get(&format!("/audit-events/report{filter}")).await;
        assert_eq!(report["exceptions"].as_array().unwrap().len(), 1, "{report}");
        assert_eq!(report["exceptions"][0]["subject"], "#2 resource.delete to eu-1");
    }
    let coverage = acme.rest.get("/coverage?action=resource.delete&production=true").await;
    let gaps = coverage["items"].as_array().unwrap().iter().filter(|item| item["needsApproval"] != "always");
    assert_eq!(Vec::from_iter(gaps.map(|item| &item["target"]["name"])), ["shop / production", "eu-1"]);

    let owner = acme.owner().await.main();
    owner.open(&format!("/settings/clusters/{cluster}")).await;
    assert_eq!(owner.field("Counts as environment").value(), "production");
    owner.field("Counts as environment").assert_described("Suggested, because this cluster hosts production");
    owner.open("/").await;
    owner.assert_shows("1 production cluster can be changed without approval");
    let policy = json!({ "name": "All", "scope": "organization", "conditions": { "environments": ["production"] } });
    acme.bind(policy, json!({ "organization": true })).await;
    owner.reload().await;
    owner.assert_lacks("without approval");
    assert_eq!(delete("eu-1").await["state"], "pending");
    assert_eq!(delete("lab").await["state"], "approved");
}
