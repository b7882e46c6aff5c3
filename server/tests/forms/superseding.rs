//! Superseded and stale requests.

use axum::http::Method;
use chrono::TimeDelta;
use serde_json::{Value, json};

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::steps::{OpenedRequest, open_request, reject};

/// Requests two deployments to production as the owner.
async fn open_older_and_newer(acme: &Installation) -> (OpenedRequest, OpenedRequest) {
    acme.protect_production(one_approval()).await;
    let older = open_request(&acme.rest, deployment()).await;
    let newer = open_request(&acme.rest, merged(deployment(), json!({ "reason": "Fix checkout, really" }))).await;
    (older, newer)
}

async fn claim(acme: &Installation, request: &OpenedRequest) -> (u16, Value) {
    let path = format!("/requests/{}", request.id);
    let digest = &acme.rest.get(&path).await["payload"]["digest"];
    acme.rest.call(Method::POST, &format!("{path}/claim"), Some(json!({ "payloadDigest": digest }))).await
}

#[tokio::test]
async fn approving_a_superseded_request_needs_confirmation_and_keeps_the_comment() {
    let acme = acme().await;
    let (older, newer) = open_older_and_newer(&acme).await;
    let bo = acme.join("Bo").await;
    bo.open("/approvals").await;
    let row =
        |request: &OpenedRequest| bo.main().find("li").shown().containing(&format!("production #{}", request.number));
    row(&older).assert_absent();
    bo.expand("1 superseded request");
    row(&older).assert_contains(&format!("Superseded by #{}", newer.number));
    row(&newer).assert_lacks("Superseded");

    bo.open(&older.page).await;
    assert_eq!(bo.main().link(&format!("request #{}", newer.number)).attribute("href"), newer.page);
    bo.main().assert_contains(&format!("opened #{}, which supersedes this request", newer.number));
    bo.save_for_axe();
    bo.fill("Comment", "The older build is the right one.");
    bo.press("Approve #").await;
    bo.find("[role=alert]").assert_shows(&format!("Superseded by #{}", newer.number));
    assert_eq!(bo.field("Comment").value(), "The older build is the right one.");
    bo.check(&format!("Approve older request #{} anyway", older.number));
    bo.press("Approve #").await;
    bo.assert_notice(&format!("You approved #{}. It was the last approval needed.", older.number));
}

#[tokio::test]
async fn rejecting_a_superseded_request_needs_no_confirmation() {
    let acme = acme().await;
    let (older, _) = open_older_and_newer(&acme).await;
    let bo = acme.join("Bo").await;
    bo.open(&older.page).await;
    reject(&bo, "The newer one.").await;
    bo.assert_notice(&format!("You rejected #{}. It is closed.", older.number));
}

#[tokio::test]
async fn stale_page_must_confirm_again_if_an_even_newer_request_exists() {
    let acme = acme().await;
    let (older, _) = open_older_and_newer(&acme).await;
    let bo = acme.join("Bo").await;
    bo.open(&older.page).await;
    let newest = open_request(&acme.rest, merged(deployment(), json!({ "reason": "And once more" }))).await;
    let confirmation = format!("Approve older request #{} anyway", older.number);
    bo.check(&confirmation);
    bo.press("Approve #").await;
    bo.find("[role=alert]").assert_shows(&format!("#{}", newest.number));
    assert!(!bo.field(&confirmation).is_checked());

    bo.check(&confirmation);
    bo.press("Approve #").await;
    bo.assert_notice(&format!("You approved #{}.", older.number));
}

#[tokio::test]
async fn older_request_can_run_after_a_newer_one_only_if_someone_allows_it() {
    let acme = acme().await;
    let (older, newer) = open_older_and_newer(&acme).await;
    let bo = acme.join("Bo").await.rest();
    for (request, superseded_by) in [(&older, Some(newer.number)), (&newer, None)] {
        let approval = json!({ "verdict": "approve", "supersededBy": superseded_by });
        let (status, _) = bo.call(Method::POST, &format!("/requests/{}/reviews", request.id), Some(approval)).await;
        assert_eq!(status, 201);
    }
    assert_eq!(claim(&acme, &newer).await.0, 200);
    let (_, problem) = claim(&acme, &older).await;
    assert_eq!(problem["violations"].as_array().unwrap().len(), 1);
    assert_eq!(problem["violations"][0]["code"], "newer-released");

    let owner = acme.owner().await;
    owner.open(&older.page).await;
    owner.find("#checks").assert_shows(&format!("Superseded by #{}, which has already run", newer.number));
    owner.save_for_axe();
    owner.press("Allow this superseded request").await;
    owner.assert_notice(&format!("You allowed #{} to run.", older.number));
    assert_eq!(claim(&acme, &older).await.0, 200);
}

#[tokio::test]
async fn organization_can_cancel_superseded_requests_automatically() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/settings/organization").await;
    let setting = owner.group("When a newer request has the same action and target");
    assert!(setting.field("Mark older ones").is_checked());
    setting.check("Cancel older ones");
    owner.press("Save organization").await;
    owner.assert_notice("The organization was saved.");
    owner.save_for_axe();

    let (older, newer) = open_older_and_newer(&acme).await;
    owner.open(&older.page).await;
    owner.main().assert_contains("Cancelled");
    owner.main().assert_contains(&format!("Superseded by #{}", newer.number));
}

#[tokio::test]
async fn manager_can_nudge_the_approvers_of_a_stale_request_with_a_cooldown() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    acme.join("Bo").await;
    let rosa = acme.join("Rosa").await;
    open_request(&rosa.rest(), deployment()).await;
    acme.site.clock.advance(TimeDelta::hours(25));

    let owner = acme.owner().await;
    owner.open("/approvals?view=pending&stale=true").await;
    owner.find("#inbox > .row").containing("Stale").follow("Fix checkout").await;
    owner.expand("Pending for more than a day");
    let stale = owner.find("#check-stale");
    owner.save_for_axe();
    stale.press("Nudge ").await;
    owner.assert_notice("You nudged ");
    stale.assert_contains("Last nudged just now");
    stale.assert_contains("You can nudge them again in 4 hours");
    owner.expand("Pending for more than a day");
    stale.button("Nudge").assert_absent();
}

#[tokio::test]
async fn overtaken_request_is_listed_under_decided_and_leaves_home() {
    let acme = acme().await;
    let (older, newer) = open_older_and_newer(&acme).await;
    let bo = acme.join("Bo").await;
    bo.rest().post(&format!("/requests/{}/reviews", newer.id), json!({ "verdict": "approve" })).await;
    let result = json!({ "claimId": claim(&acme, &newer).await.1["claimId"], "status": "succeeded" });
    acme.rest.post(&format!("/requests/{}/result", newer.id), result).await;

    let row = || bo.find(&format!("#request-{}", older.id));
    bo.open("/approvals?view=pending").await;
    row().assert_absent();
    bo.open("/approvals?view=decided").await;
    row().assert_shows(&format!("Superseded by #{}", newer.number));
    bo.open("/").await;
    bo.main().assert_lacks("waiting for other people");
    let owner = acme.owner().await;
    owner.open("/").await;
    owner.find(&format!("#request-{}", older.id)).assert_absent();
    assert_eq!(acme.rest.get("/requests?status=pending").await["items"][0]["number"], older.number);
}
