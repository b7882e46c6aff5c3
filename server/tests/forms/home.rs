//! The home page: onboarding steps, the last day in production, and the requests that need the user's action.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval, two_approvals};
use super::releases::{deploy, release};
use super::steps::open_request;

const ONBOARDING: &str = "Set up your first approval policy";

#[tokio::test]
async fn shows_onboarding_steps_until_the_first_approval_and_lists_requests_that_need_action() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let steps = owner.card(ONBOARDING);

    owner.open("/").await;
    steps.assert_contains("0 of 7 steps done");
    steps.link("Add project").assert_shown();
    owner.save_for_axe();

    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&acme.rest, deployment()).await;
    let number = format!("#{}", request.number);
    owner.open("/").await;
    steps.assert_contains("4 of 7 steps done");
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
async fn shows_what_ran_in_production_in_the_last_24_hours() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    // The binding is a change in production, too.
    acme.site.clock.advance(chrono::TimeDelta::hours(25));
    let bo = acme.join("Bo").await;
    let card = bo.card("Last 24 hours in production");
    bo.open("/").await;
    card.assert_shows("No changes to show.");

    deploy(&acme, &bo, release("1.0")).await;
    let request = deploy(&acme, &bo, release("1.1")).await;
    bo.open("/").await;
    let row = card.find("li").containing(&format!("#{}", request.number));
    row.assert_contains("1.0 → 1.1");
    row.assert_contains("Succeeded");
    bo.save_for_axe();
}
