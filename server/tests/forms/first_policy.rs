//! The first job of a new owner: production needs two people, one of them from SRE.

use serde_json::json;

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::policy_editor::{REQUIRED_TEAMS, scoped, summary_row};
use crate::driver::Page;

#[tokio::test]
async fn example_protects_production_in_three_clicks_before_there_is_a_team_or_an_environment() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;

    owner.find("nav").link("Approval policies").nth(0).click().await;
    owner.link("Use example").containing("Production Deploy Gate").click().await;
    assert_eq!(scoped(&owner).field("Environments").value(), "named:production");
    assert_eq!(summary_row(&owner, "Bound to"), "The whole organization");
    assert_eq!(owner.field("New team").value(), "SRE");
    owner.save_for_axe();
    owner.press("Create policy").await;
    owner.assert_notice("Policy created. It applies to new requests from now on.");
    owner.main().assert_lacks("Never active");
    owner.save_for_axe();

    acme.create_api_project().await;
    let to_staging = merged(deployment(), json!({ "target": { "project": "api", "environment": "staging" } }));
    assert_eq!(acme.rest.post("/requests", deployment()).await["state"], "pending");
    assert_eq!(acme.rest.post("/requests", to_staging).await["state"], "approved");
}

#[tokio::test]
async fn policy_from_scratch_creates_its_team() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;

    owner.find("nav").link("Approval policies").nth(0).click().await;
    owner.follow("Create policy").await;
    // Without any teams, the form offers only a new team.
    owner.group(REQUIRED_TEAMS).assert_absent();
    owner.fill("Approvals", "2");
    owner.fill("New team", "SRE");
    owner.fill("Name", "Production");
    owner.press("Create policy").await;

    owner.assert_notice("Policy created.");
    owner.card("Summary").assert_contains("2 approvals, including 1 from SRE");
    assert_eq!(acme.rest.get("/teams").await["items"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn everyone_sees_a_pending_binding_in_the_policy_list_until_it_is_decided() {
    let acme = acme().await;
    let guard = json!({ "name": "Guard", "actions": ["environment.policy_update"] });
    acme.protect_production(merged(one_approval(), guard)).await;
    let bo = acme.join("Bo").await;
    let policy = acme.create("/approval-policies", merged(one_approval(), json!({ "name": "Deploys" }))).await;
    acme.rest.post("/policy-bindings", json!({ "policy": policy, "environment": "api/production" })).await;
    let request = &acme.rest.get("/requests?status=pending").await["items"][0];
    let id = request["id"].as_str().unwrap();
    let number = format!("#{}", request["number"]);

    for page in [&acme.owner().await, &bo] {
        page.open("/approval-policies").await;
        page.find("tr").containing("Deploys").link(&format!("Waiting for approval · {number}")).assert_shown();
    }
    bo.save_for_axe();
    bo.open(&format!("/approval-policies/{policy}")).await;
    bo.main().assert_contains("Bind to api / production");
    assert_eq!(bo.main().link(&number).attribute("href"), format!("/approvals/{id}"));

    bo.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;
    bo.open("/approval-policies").await;
    bo.main().assert_lacks("Waiting for approval");
    bo.find("tr").containing("Deploys").assert_contains("api / production");
}

/// Opens the editor with an example, in two clicks.
async fn use_example(acme: &Installation, name: &str) -> Page {
    acme.create_api_project().await;
    acme.create("/projects", json!({ "slug": "web", "name": "Web" })).await;
    acme.create("/environments", json!({ "project": "web", "name": "production" })).await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;
    owner.find("nav").link("Approval policies").nth(0).click().await;
    owner.link("Use example").containing(name).click().await;
    owner
}

/// Returns the simulator's result for a deployment. `at` is in the organization's zone, UTC.
async fn simulate(owner: &Page, environment: &str, at: &str, reason: &str) -> String {
    owner.open("/simulator").await;
    owner.select("Action", "Release Deploy");
    owner.select("Environment", environment);
    owner.fill("When (UTC)", at);
    owner.fill("Reason", reason);
    owner.press("Simulate").await;
    owner.find("section").named("Result").text()
}

const MONDAY_NOON: &str = "2026-01-12T12:00";

#[tokio::test]
async fn deploy_gate_example_needs_two_people_with_one_from_sre_in_production() {
    let acme = acme().await;
    let owner = use_example(&acme, "Production Deploy Gate").await;
    owner.press("Create policy").await;

    let result = simulate(&owner, "api / production", MONDAY_NOON, "").await;
    assert!(result.contains("Approval required by Production Deploy Gate."), "{result}");
    assert!(result.contains("2 approvals, including 1 from SRE"), "{result}");
    assert!(!simulate(&owner, "api / staging", MONDAY_NOON, "").await.contains("Approval required"));
}

#[tokio::test]
async fn off_hours_example_needs_a_reason_and_an_approval_at_night_and_at_weekends() {
    let acme = acme().await;
    let owner = use_example(&acme, "Off-Hours Change Gate").await;
    owner.fill("Time zone", "Europe/Istanbul");
    owner.press("Create policy").await;

    // Istanbul is three hours ahead.
    for (at, is_off_hours) in [("2026-01-12T14:59", false), ("2026-01-12T15:00", true), ("2026-01-17T09:00", true)] {
        let result = simulate(&owner, "api / staging", at, "Hotfix").await;
        assert_eq!(result.contains("Approval required by Off-Hours Change Gate."), is_off_hours, "{at}: {result}");
    }
    let result = simulate(&owner, "api / staging", "2026-01-17T09:00", "").await;
    assert!(result.contains("requires a reason"), "{result}");
}

#[tokio::test]
async fn release_example_keeps_production_when_a_project_is_chosen() {
    let acme = acme().await;
    let owner = use_example(&acme, "Production Release Approval").await;
    owner.group("Scope").check("Project");
    scoped(&owner).select("Bind to", "api");
    owner.press("Create policy").await;

    let stored = &acme.rest.get("/approval-policies").await["items"][0]["policy"];
    assert_eq!(stored["scope"], "project");
    assert_eq!(stored["conditions"]["environments"], json!(["production"]));
    let result = simulate(&owner, "api / production", MONDAY_NOON, "").await;
    assert!(result.contains("Approval required by Production Release Approval."), "{result}");
    assert!(result.contains("2 approvals, including 1 from security"), "{result}");
    for other in ["api / staging", "web / production"] {
        assert!(!simulate(&owner, other, MONDAY_NOON, "").await.contains("Approval required"), "{other}");
    }
}
