//! Opening a request in the browser, and running it once it's approved.

use chrono::TimeDelta;
use serde_json::json;

use super::acme::{acme, approve_as, merged, one_approval};
use super::steps::open_request;
use crate::driver::Page;

async fn request_deployment(page: &Page) {
    page.open("/requests/new").await;
    page.select("Action", "Release Deploy");
    page.select("Environment", "api / production");
    page.fill("Reason", "Fix checkout");
    page.press("Open request").await;
}

#[tokio::test]
async fn request_opened_in_the_browser_can_be_run_in_the_browser() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let rosa = acme.join("Rosa").await;
    request_deployment(&rosa).await;
    let page = rosa.path();
    let id = page.strip_prefix("/approvals/").unwrap();
    bo.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;
    bo.open(&page).await;
    bo.main().assert_contains("Rosa runs this.");
    bo.button("Start deployment").assert_absent();

    rosa.reload().await;
    rosa.save_for_axe();
    rosa.press("Start deployment").await;
    rosa.assert_notice("has started. Report here how it went.");
    rosa.save_for_axe();
    rosa.fill("What happened", "12 pods are new.");
    rosa.press("Succeeded").await;
    let number = &acme.rest.get(&format!("/requests/{id}")).await["number"];
    rosa.assert_notice(&format!("You reported that #{number} succeeded"));
    rosa.main().assert_contains("12 pods are new.");

    let owner = acme.owner().await;
    owner.open(&page).await;
    owner.main().assert_contains("Succeeded");
}

#[tokio::test]
async fn request_without_an_enforced_policy_is_approved_at_once_and_test_mode_blocks_nothing() {
    let acme = acme().await;
    acme.create_api_project().await;
    let trial = json!({ "name": "Trial", "scope": "environment", "quorum": { "minApprovals": 2 } });
    let policy = acme.create("/approval-policies", trial).await;
    let owner = acme.owner().await;
    owner.open(&format!("/approval-policies/{policy}")).await;
    owner.check("api/production");
    owner.check("Test mode");
    owner.press("Bind").await;
    owner.assert_notice("Bound in test mode");

    request_deployment(&owner).await;
    owner.assert_notice("needed no approval: no policy applies.");
    owner.main().assert_contains("Would have required approval.");

    owner.press("More actions").await;
    owner.open_dialog("Cancel request…", "Cancel request #").press("Cancel request #").await;
    owner.assert_notice("is cancelled.");
}

#[tokio::test]
async fn built_in_action_that_a_new_policy_stopped_can_be_run_once_that_policy_is_unbound() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    let production = acme.create_api_project().await.production;
    let guard = |name| merged(one_approval(), json!({ "name": name, "actions": ["environment.freeze"] }));
    acme.bind(guard("Guard"), json!({ "environment": production })).await;
    let freeze = acme.rest.post(&format!("/environments/{production}/freeze"), json!({ "reason": "Sale" })).await;
    let id = freeze["request"].as_str().unwrap();
    let late = acme.bind(guard("Late guard"), json!({ "environment": production })).await;
    bo.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;
    approve_as(&bo, acme.rest.delete(&format!("/policy-bindings/{}", late.binding)).await).await;

    let owner = acme.owner().await;
    owner.open(&format!("/approvals/{id}")).await;
    owner.card("Outcome").assert_shows("Countersign couldn't run this right away.");
    owner.press("Run now").await;
    owner.assert_notice("Countersign has run #");
    owner.card("Outcome").assert_shows("The environment is frozen.");
    assert_eq!(acme.rest.get(&format!("/requests/{id}")).await["state"], "succeeded");
}

#[tokio::test]
async fn request_that_waits_for_its_turn_can_run_without_waiting() {
    let acme = acme().await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Frankfurt" })).await;
    let owner = acme.owner().await;
    let start = acme.site.system.now() + TimeDelta::minutes(10);
    let migration = json!({ "action": "manifest.apply", "target": { "cluster": "eu-1" }, "notBefore": start });
    open_request(&owner.rest(), migration.clone()).await;
    let second = open_request(&owner.rest(), migration).await;
    acme.site.clock.set(start);
    service::requests::upkeep::run(&acme.site.system).await.unwrap();

    owner.open(&second.page).await;
    let outcome = owner.card("Outcome");
    outcome.button("Start").assert_absent();
    owner.find("#checks").press("Run without waiting").await;
    outcome.assert_shows("You run this yourself.");
    outcome.button("Start").assert_shown();
}
