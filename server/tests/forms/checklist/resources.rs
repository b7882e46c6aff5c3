//! Production is covered under every name, and a change of a resource that lifts a policy needs its approvals.

use axum::http::Method;
use serde_json::{Value, json};

use super::{
    approve_change, command_on, deployment, follow_checklist, host_production, id_of, list, member, request_body,
    waiting_request,
};
use crate::forms::acme::{Installation, OWNER_EMAIL, acme, merged, one_approval};

const APPROVERS: &[&str] = &["ada", "sam"];

async fn state_of(acme: &Installation, body: Value) -> Value {
    acme.rest.post("/requests", body).await["state"].clone()
}

#[tokio::test]
async fn targets_from_rest_count_as_production_unless_they_say_null() {
    let acme = follow_checklist().await;
    for (name, given, state) in
        [("prod-us", json!({}), "pending"), ("prod-lab", json!({ "countsAs": null }), "approved")]
    {
        acme.create("/environments", merged(json!({ "project": "till", "name": name }), given)).await;
        let target = json!({ "project": "till", "environment": name });
        assert_eq!(state_of(&acme, request_body("release.deploy", target)).await, state, "{name}");
    }

    let cluster = json!({ "slug": "prod-eu", "name": "Europe" });
    acme.create("/clusters", cluster.clone()).await;
    assert_eq!(acme.rest.put("/clusters/prod-eu", cluster).await["environment"], "production");
    assert_eq!(state_of(&acme, command_on("prod-eu")).await, "pending");
}

#[tokio::test]
async fn a_cluster_keeps_the_policies_of_production_until_its_approvers_agree() {
    let acme = follow_checklist().await;
    let path = host_production(&acme).await;
    assert_eq!(state_of(&acme, command_on("eu-1")).await, "pending");

    let moved = acme.rest.put(&path, json!({ "name": "production", "cluster": null })).await;
    let renamed = acme.rest.put("/clusters/eu-1", json!({ "slug": "eu-old", "name": "Europe" })).await;
    let deleted = acme.rest.delete(&path).await;
    assert_eq!(renamed["outcome"], "pending");
    assert_eq!(state_of(&acme, command_on("eu-1")).await, "pending");

    assert_eq!(approve_change(&acme, &deleted, APPROVERS).await, "succeeded");
    assert_eq!(waiting_request(&acme, &moved).await["state"], "cancelled");
    assert_eq!(state_of(&acme, command_on("eu-1")).await, "approved");
}

#[tokio::test]
async fn the_form_asks_before_clearing_counts_as_and_then_waits() {
    let acme = follow_checklist().await;
    let id = acme.create("/environments", json!({ "project": "till", "name": "prod-eu" })).await;
    let owner = acme.owner().await.main();
    let page = format!("/settings/environments/{id}");
    owner.open(&page).await;
    owner.fill("Counts as", "");
    owner.press("Save environment").await;
    owner.check("Make this change anyway");
    owner.press("Save environment").await;
    owner.assert_contains("This change is waiting for approval");

    let request = list(&acme, "/requests?status=pending").await.remove(0);
    owner.open(&page).await;
    owner.assert_contains(&format!("Change the environment till / prod-eu · #{}", request["number"]));
    owner.open(&format!("/approvals/{}", id_of(&request))).await;
    owner.assert_contains("Takes till / prod-eu out of Production Deploy Gate.");

    let change = json!({ "outcome": "pending", "request": request["id"] });
    assert_eq!(approve_change(&acme, &change, APPROVERS).await, "succeeded");
    assert_eq!(acme.rest.get(&format!("/environments/{id}")).await["countsAs"], Value::Null);
}

#[tokio::test]
async fn a_time_zone_waits_and_the_other_settings_do_not() {
    let acme = acme().await;
    acme.join("Bo").await;
    acme.protect_production(merged(one_approval(), json!({ "conditions": { "weekdays": ["sun"] } }))).await;

    let body = json!({ "name": "Acme Two", "timezone": "Asia/Tokyo", "requestTtlHours": 168, "approvalTtlHours": 24 });
    let change = acme.rest.put("/organization", body).await;
    let now = acme.rest.get("/organization").await;
    assert_eq!((&now["name"], &now["timezone"]), (&json!("Acme Two"), &json!("UTC")));
    assert_eq!(approve_change(&acme, &change, &["bo"]).await, "succeeded");
    assert_eq!(acme.rest.get("/organization").await["timezone"], "Asia/Tokyo");
}

fn restricted_to(teams: &[&str]) -> Value {
    let grants = Vec::from_iter(teams.iter().map(|team| json!({ "team": team, "level": "request" })));
    json!({ "mode": "restricted", "grants": grants })
}

/// Restricts `till` to the team Till. Mel is in Others.
async fn restricted_checklist() -> Installation {
    let acme = follow_checklist().await;
    acme.create("/teams", json!({ "name": "Till", "members": [OWNER_EMAIL, "ada@acme.example"] })).await;
    acme.create("/teams", json!({ "name": "Others", "members": ["mel@acme.example"] })).await;
    assert_eq!(acme.rest.put("/projects/till/access", restricted_to(&["Till"])).await["mode"], "restricted");
    acme
}

#[tokio::test]
async fn access_that_lets_more_people_approve_waits_and_is_weaker_in_the_report() {
    let acme = restricted_checklist().await;
    service::audit::installation_key(&acme.site.system).await.unwrap();
    acme.create("/service-accounts", json!({ "name": "CI", "scopes": ["requests.open"] })).await;
    let mut harmless = restricted_to(&["Till"]);
    let further = [json!({ "serviceAccount": "CI", "level": "request" }), json!({ "team": "Others", "level": "read" })];
    harmless["grants"].as_array_mut().unwrap().extend(further);
    assert_eq!(acme.rest.put("/projects/till/access", harmless).await["mode"], "restricted");

    let change = acme.rest.put("/projects/till/access", json!({ "mode": "open", "grants": [] })).await;
    let reviews = format!("/requests/{}/reviews", acme.create("/requests", deployment()).await);
    let approval = Some(json!({ "verdict": "approve" }));
    assert_eq!(member(&acme, "mel").await.call(Method::POST, &reviews, approval).await.0, 403);
    assert_eq!(approve_change(&acme, &change, APPROVERS).await, "succeeded");

    let periods = async || acme.rest.get("/audit-events/report").await["weakerPeriods"].clone();
    let open = periods().await;
    assert!(open[0]["change"].as_str().unwrap().starts_with("Change the access to the project till. Weaker"), "{open}");
    assert_eq!(open[0]["until"], Value::Null);
    acme.rest.put("/projects/till/access", restricted_to(&["Till"])).await;
    assert!(periods().await[0]["until"].is_string());
}

#[tokio::test]
async fn the_import_moves_a_project_to_another_team_only_on_request() {
    let acme = restricted_checklist().await;
    let owner = acme.owner().await.main();
    owner.open("/settings/projects/import").await;
    owner.fill("List", "project,team\ntill,Others\n");
    owner.press("Preview").await;
    owner.assert_contains("You can also move till to Others.");
    owner.press("Import and move 1 project").await;
    owner.assert_contains("This change is waiting for approval");
    assert_eq!(acme.rest.get("/projects/till/access").await, restricted_to(&["Till"]));

    let request = list(&acme, "/requests?status=pending").await.remove(0);
    let change = json!({ "outcome": "pending", "request": request["id"] });
    assert_eq!(approve_change(&acme, &change, APPROVERS).await, "succeeded");
    assert_eq!(acme.rest.get("/projects/till/access").await, restricted_to(&["Others"]));
}

#[tokio::test]
async fn a_new_project_takes_a_restricted_name_only_with_its_teams() {
    let acme = restricted_checklist().await;
    acme.rest.put("/projects/till", json!({ "slug": "till-old", "name": "Till" })).await;

    let import = async |team: &str| {
        let list = json!({ "list": format!("project,team\ntill,{team}\n") });
        acme.rest.call(Method::POST, "/project-imports", Some(list)).await
    };
    for team in ["", "Others"] {
        let (status, refusal) = import(team).await;
        assert!(status >= 400 && refusal.to_string().contains("Fewer people could approve"), "{refusal}");
    }
    assert!(import("Till").await.0 < 300);
}

#[tokio::test]
async fn a_move_to_a_team_ends_when_that_team_is_deleted() {
    let acme = restricted_checklist().await;
    let team = acme
        .create(
            "/teams",
            json!({ "name": "New", "members": ["mel@acme.example", "sam@acme.example", "ada@acme.example"] }),
        )
        .await;
    let change = acme.rest.put("/projects/till/access", restricted_to(&["Till", "New"])).await;
    acme.rest.delete(&format!("/teams/{team}")).await;
    assert_eq!(waiting_request(&acme, &change).await["state"], "cancelled");
}

#[tokio::test]
async fn a_cluster_that_maps_a_namespace_to_production_is_not_deleted() {
    let acme = follow_checklist().await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    let settings = json!({ "mode": "observe", "namespaces": { "till": "till/production" } });
    for body in [settings, json!({ "mode": "off" })] {
        acme.rest.patch("/clusters/eu-1/gate", body).await;
    }
    let (status, refusal) = acme.rest.call(Method::DELETE, "/clusters/eu-1", None).await;
    assert!(status == 409 && refusal.to_string().contains("Remove that mapping first"), "{refusal}");
}

#[tokio::test]
async fn the_gate_of_argo_cds_cluster_needs_the_policies_of_other_clusters() {
    let acme = follow_checklist().await;
    host_production(&acme).await;
    acme.create("/clusters", json!({ "slug": "hub", "name": "Hub" })).await;
    acme.rest.patch("/clusters/hub/gate", json!({ "mode": "enforce" })).await;
    assert_eq!(acme.rest.patch("/clusters/hub/gate", json!({ "mode": "off" })).await["outcome"], "pending");
}

#[tokio::test]
async fn the_import_moves_a_project_that_still_has_a_deleted_teams_grant() {
    let acme = restricted_checklist().await;
    let gone = acme.create("/teams", json!({ "name": "Gone", "members": [] })).await;
    let mut access = restricted_to(&["Till", "Gone"]);
    access["grants"][1]["environments"] = json!(["staging"]);
    assert_eq!(acme.rest.put("/projects/till/access", access).await["mode"], "restricted");
    acme.rest.delete(&format!("/teams/{gone}")).await;

    let owner = acme.owner().await.main();
    owner.open("/settings/projects/import").await;
    owner.fill("List", "project,team\ntill,Others\n");
    owner.press("Preview").await;
    owner.press("Import and move 1 project").await;
    owner.assert_contains("This change is waiting for approval");
}
