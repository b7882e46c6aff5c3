//! The home page: onboarding steps, recent statistics, and the requests that need the user's action.

use axum::http::Method;
use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval, two_approvals};
use super::steps::open_request;

const ONBOARDING: &str = "Set up your first approval policy";

#[tokio::test]
async fn shows_onboarding_steps_until_the_first_approval_and_lists_requests_that_need_action() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let steps = owner.card(ONBOARDING);

    owner.open("/").await;
    steps.assert_contains("0 of 8 steps done");
    steps.link("Add project").assert_shown();
    owner.save_for_axe();

    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&acme.rest, deployment()).await;
    let number = format!("#{}", request.number);
    owner.open("/").await;
    steps.assert_contains("4 of 8 steps done");
    owner.card("My requests").assert_contains(&number);

    bo.open("/").await;
    bo.main().assert_lacks("steps done");
    bo.card("Needs you").assert_contains(&number);
    bo.save_for_axe();
    bo.card("Needs you").find("li a").nth(0).click().await;
    assert_eq!(bo.path(), request.page);

    bo.rest().post(&format!("/requests/{}/reviews", request.id), json!({ "verdict": "approve" })).await;
    bo.open("/").await;
    bo.card("Needs you").assert_contains("Nothing needs your approval");
    owner.open("/").await;
    steps.assert_absent();
    owner.card("My requests").find("li").assert_contains("Approved");
}

#[tokio::test]
async fn one_colleague_does_not_tick_the_approvers_of_a_policy_that_needs_two() {
    let acme = acme().await;
    acme.protect_production(merged(two_approvals(), json!({ "name": "Production" }))).await;
    acme.join("Bo").await;
    let owner = acme.owner().await;

    owner.open("/").await;
    let step = owner.card(ONBOARDING).find("li").containing("Invite 1 more approver");
    step.assert_contains("Production needs 2 approvals, and you can't approve your own requests.");
    step.find("[role=img]").named("To do").assert_shown();

    let request = open_request(&acme.rest, deployment()).await;
    owner.open(&request.page).await;
    owner.follow("Invite an approver").await;
    assert_eq!(owner.path(), "/settings/members?invite=approver");
}

#[tokio::test]
async fn shows_recent_statistics_to_members_who_can_see_insights() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&acme.rest, deployment()).await;
    let reviews = format!("/requests/{}/reviews", request.id);
    assert_eq!(bo.rest().call(Method::POST, &reviews, Some(json!({ "verdict": "approve" }))).await.0, 201);
    service::insights::upkeep::run(&acme.site.system).await.unwrap();
    let owner = acme.owner().await;
    let figures = owner.card("Last 7 days");
    let decided = figures.link("Requests decided");

    owner.open("/").await;
    assert_eq!(decided.find(".stat-value").text(), "1");
    decided.assert_shows("Up 1");
    figures.link("Oldest pending request").assert_contains("0 pending now");
    owner.save_for_axe();
    decided.click().await;
    owner.main().link(&format!("#{} ", request.number)).assert_shown();

    owner.open("/").await;
    figures.follow("View insights").await;
    assert_eq!(owner.path(), "/insights?period=week");

    bo.open("/").await;
    bo.card("Needs you").assert_shown();
    bo.card("Last 7 days").assert_absent();
}
