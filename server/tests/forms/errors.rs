//! The exact messages of the four errors in docs/reference/rules.md, section 13, on the pages and in the REST API.

use axum::http::Method;
use serde_json::{Value, json};

use super::acme::{Installation, acme, deployment, merged};
use super::steps::{OpenedRequest, open_request, reject};
use crate::driver::Page;

fn by_sre() -> Value {
    json!({
        "name": "By SRE",
        "scope": "environment",
        "actions": ["release.deploy"],
        "approvers": { "teams": ["SRE"] },
        "quorum": { "minApprovals": 2 },
        "conditions": { "requireReason": true },
    })
}

/// Opens a request that needs two approvals from SRE. Returns it with the browser of Ana, who is in that team.
async fn request_for_ana(acme: &Installation) -> (OpenedRequest, Page) {
    acme.create_teams_and_role().await;
    let ana = acme.join_as("Ana", &["member"], &["SRE"]).await;
    acme.protect_production(by_sre()).await;
    (open_request(&acme.rest, deployment()).await, ana)
}

async fn review_over_rest(reviewer: &Page, request: &OpenedRequest, verdict: &str) -> (u16, Value) {
    let path = format!("/requests/{}/reviews", request.id);
    reviewer.rest().call(Method::POST, &path, Some(json!({ "verdict": verdict }))).await
}

#[tokio::test]
async fn policy_violations_are_422() {
    let acme = acme().await;
    let production = acme.create_api_project().await.production;
    acme.create_teams_and_role().await;
    acme.bind(by_sre(), json!({ "environment": "api/production" })).await;
    acme.rest.post(&format!("/environments/{production}/freeze"), json!({ "reason": "Quarter-end close" })).await;

    let without_reason = merged(deployment(), json!({ "reason": " " }));
    let (status, problem) = acme.rest.call(Method::POST, "/requests", Some(without_reason)).await;
    assert_eq!(status, 422);
    assert_eq!(problem["detail"], "policy violations");
    let violations = problem["violations"].as_array().unwrap();
    let mut codes: Vec<_> = violations.iter().map(|violation| violation["code"].as_str().unwrap()).collect();
    codes.sort_unstable();
    assert_eq!(codes, ["environment-frozen", "reason-required"]);

    let owner = acme.owner().await;
    owner.open("/requests/new").await;
    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / production (frozen)");
    owner.press("Open request").await;
    let alert = owner.find("[role=alert]").containing("policy violations");
    alert.assert_shows("By SRE requires a reason");
    alert.assert_shows("production is frozen: Quarter-end close");
    assert_eq!(owner.field("Action").value(), "release.deploy");
}

#[tokio::test]
async fn not_an_eligible_approver_is_403() {
    let acme = acme().await;
    let (request, ana) = request_for_ana(&acme).await;
    let bo = acme.join_as("Bo", &["member"], &["platform"]).await;
    let (status, problem) = review_over_rest(&bo, &request, "approve").await;
    assert_eq!(status, 403);
    assert_eq!(problem["detail"], "you are not an eligible approver for this request");
    bo.open(&request.page).await;
    bo.main().assert_contains("This policy requires other approvers.");
    bo.button("Approve").assert_absent();

    // Ana has the page open while she leaves the team.
    ana.open(&request.page).await;
    let members = acme.rest.get("/members").await;
    let member = members["items"].as_array().unwrap().iter().find(|member| member["name"] == "Ana").unwrap();
    acme.rest.patch(&format!("/members/{}", member["id"].as_str().unwrap()), json!({ "teams": [] })).await;
    ana.press("Approve #").await;
    ana.find("[role=alert]").assert_shows("you are not an eligible approver for this request");
}

#[tokio::test]
async fn already_reviewed_is_409() {
    let acme = acme().await;
    let (request, ana) = request_for_ana(&acme).await;
    let second_tab = ana.new_tab();
    ana.open(&request.page).await;
    second_tab.open(&request.page).await;
    ana.press("Approve #").await;
    ana.assert_notice("1 more approval needed.");
    reject(&second_tab, "Not today.").await;
    second_tab.find("[role=alert]").assert_shows("You already approved this request");

    let (status, problem) = review_over_rest(&ana, &request, "reject").await;
    assert_eq!(status, 409);
    assert_eq!(problem["detail"], "already reviewed");
}

#[tokio::test]
async fn request_not_found_is_404() {
    let acme = acme().await;
    let (request, ana) = request_for_ana(&acme).await;
    ana.open(&request.page).await;
    ana.fill("Comment", "Looks right.");
    acme.rest.post(&format!("/requests/{}/cancellation", request.id), json!({ "comment": "Not needed" })).await;
    ana.press("Approve #").await;
    ana.find("[role=alert]").assert_shows("cancelled this request just now. Your text is still here");

    let (status, problem) = review_over_rest(&ana, &request, "approve").await;
    assert_eq!(status, 404);
    assert_eq!(problem["detail"], "request not found");

    let owner = acme.owner().await;
    for unknown in ["019aa000-0000-7000-8000-000000000000", "nonsense"] {
        assert_eq!(acme.rest.call(Method::GET, &format!("/requests/{unknown}"), None).await.0, 404);
        assert_eq!(owner.try_open(&format!("/approvals/{unknown}")).await, 404);
        owner.heading().assert_shown();
        owner.save_for_axe();
    }
}
