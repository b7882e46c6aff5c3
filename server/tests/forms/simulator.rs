//! The simulator and policy replay.

use serde_json::json;

use super::acme::{OWNER_EMAIL, acme, deployment, merged, one_approval};
use super::steps::open_request;

#[tokio::test]
async fn simulation_explains_every_policy_and_its_url_can_be_shared() {
    let acme = acme().await;
    acme.create_teams_and_role().await;
    let ana = acme.join_as("Ana", &["member"], &["SRE"]).await;
    let from_sre = json!({ "quorum": { "minApprovals": 1, "requiredTeamIds": ["SRE"] } });
    acme.protect_production(merged(one_approval(), from_sre)).await;
    acme.bind(merged(one_approval(), json!({ "name": "Staging" })), json!({ "environment": "api/staging" })).await;
    let owner = acme.owner().await.main();

    owner.open("/approval-policies").await;
    owner.follow("Simulate").await;
    owner.heading().assert_shows("Simulator");
    owner.save_for_axe();
    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / production");
    owner.press("Simulate").await;
    owner.assert_contains("Approval required by One approval.");
    owner.assert_contains("Can be completed by: Ana");
    owner.card("Policies that apply").assert_contains("Bound to environment api / production.");
    owner.card("Policies that don't apply").assert_contains("Doesn't apply to this target.");
    owner.save_for_axe();

    owner.fill("Reviewer 1", "ana@acme.example");
    owner.press("Simulate").await;
    owner.assert_contains("Approved: its policy is satisfied.");
    owner.fill("Requester", OWNER_EMAIL);
    owner.press("Simulate").await;
    let shared = owner.path();
    owner.press("Remove review 1").await;
    owner.assert_contains("Approval required by One approval.");

    ana.open(&shared).await;
    ana.main().assert_contains("api / production");
    let stranger = acme.visitor();
    stranger.open(&shared).await;
    assert_eq!(stranger.url().path(), "/login");
    assert_eq!(acme.rest.get("/requests?type=release").await["items"], json!([]));
}

#[tokio::test]
async fn simulator_shows_errors_beside_its_fields() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;

    owner.open("/simulator?action=release.deploy&actor=nobody&by=nobody&verdict=approve").await;
    owner.field("Requester").assert_described("Member “nobody” not found");
    owner.field("Reviewer 1").assert_described("Member “nobody” not found");
}

#[tokio::test]
async fn replay_links_to_the_requests_that_would_have_needed_approval() {
    let acme = acme().await;
    acme.create_api_project().await;
    let earlier = open_request(&acme.rest, deployment()).await;
    let policy = acme.bind(one_approval(), json!({ "environment": "api/production" })).await.policy;
    let owner = acme.owner().await.main();

    owner.open(&format!("/approval-policies/{policy}")).await;
    owner.follow("Replay").await;
    owner.assert_contains("Newly need approval");
    owner.assert_contains("At api / production, approval would have been required for 1 of the");
    assert_eq!(owner.link(&format!("#{}", earlier.number)).attribute("href"), earlier.page);
    owner.save_for_axe();

    owner.select("Time", "Last 7 days");
    owner.press("Replay").await;
    assert!(owner.path().contains("days=7"), "{owner}");
    owner.assert_contains("from the last 7 days");
}

#[tokio::test]
async fn editor_replays_a_draft_against_past_requests() {
    let acme = acme().await;
    acme.create_api_project().await;
    open_request(&acme.rest, deployment()).await;
    let rollbacks = merged(one_approval(), json!({ "actions": ["rollback.execute"] }));
    let policy = acme.bind(rollbacks, json!({ "environment": "api/production" })).await.policy;
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.check("Release Deploy");
    owner.press("Preview").await;
    owner.card("The last 30 days").assert_contains("Newly need approval: 1");
}
