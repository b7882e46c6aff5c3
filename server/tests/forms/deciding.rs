//! Deciding one request after another, or several together.

use serde_json::json;

use super::acme::{Installation, acme, deployment, deployment_of, merged, one_approval};
use super::steps::{OpenedRequest, approve_and_confirm, open_request, reject};

/// Opens one request per reason as the owner, each with the same change for its own environment.
async fn open_in_regions<const N: usize>(acme: &Installation, reasons: [&str; N]) -> [OpenedRequest; N] {
    let policy = acme.protect_production(one_approval()).await.policy;
    let change = json!({
        "mediaType": "application/yaml",
        "text": "replicas: 6\nimage: api:1.5.1\n",
        "before": "replicas: 4\nimage: api:1.5.0\n",
    });
    let mut requests = Vec::new();
    for (index, reason) in reasons.iter().enumerate() {
        let region = acme.create("/environments", json!({ "project": "api", "name": format!("region-{index}") })).await;
        acme.create("/policy-bindings", json!({ "policy": policy, "environment": region })).await;
        let fields = json!({ "target": { "environment": region }, "reason": reason, "payload": change });
        requests.push(open_request(&acme.rest, merged(deployment(), fields)).await);
    }
    requests.try_into().ok().unwrap()
}

#[tokio::test]
async fn each_decision_opens_the_next_request_until_none_is_left() {
    let acme = acme().await;
    let [one, two, three] = open_in_regions(&acme, ["The first", "The second", "The third"]).await;
    let bo = acme.join("Bo").await;
    bo.open("/approvals").await;
    bo.main().follow("The third").await;
    let sidebar = bo.find("nav").named("Requests");
    assert_eq!(sidebar.find("li").count(), 3);
    assert_eq!(sidebar.link("The third").attribute("aria-current"), "page");
    bo.save_for_axe();

    bo.press("Approve #").await;
    assert_eq!(bo.url().path(), two.page);
    let confirmation = bo.find("[role=status]").containing(&format!("You approved #{}.", three.number));
    assert_eq!(confirmation.link("View it").attribute("href"), three.page);
    reject(&bo, "Not this one.").await;
    assert_eq!(bo.url().path(), one.page);
    approve_and_confirm(&bo).await;
    bo.assert_notice(&format!("You approved #{}.", one.number));
    assert_eq!(bo.url().path(), one.page);
    sidebar.assert_absent();
    assert_eq!(acme.rest.get(&format!("/requests/{}", two.id)).await["state"], "rejected");
}

#[tokio::test]
async fn a_decision_from_a_link_stays_on_the_request() {
    let acme = acme().await;
    let [one, two, _] = open_in_regions(&acme, ["The first", "The second", "The third"]).await;
    let bo = acme.join("Bo").await;

    bo.open(&one.page).await;
    bo.press("Approve #").await;
    assert_eq!(bo.path(), one.page);
    bo.card("Outcome").assert_shows("Approved by Bo");

    bo.open(&two.page).await;
    bo.fill("Comment", "Is this planned?");
    bo.press("Comment").await;
    reject(&bo, "Not this one.").await;
    assert_eq!(bo.path(), two.page);
    bo.card("Outcome").assert_shows("Rejected by Bo · just now");
}

#[tokio::test]
async fn list_beside_a_request_keeps_its_filters() {
    let acme = acme().await;
    let [checkout, ..] = open_in_regions(&acme, ["Fix checkout", "More room", "Fix search"]).await;
    let bo = acme.join("Bo").await;
    bo.open("/approvals?q=fix").await;
    bo.main().follow("Fix search").await;
    let rows = bo.find("nav").named("Requests").find("li");
    assert_eq!(rows.count(), 2);
    bo.expand("What will change");
    bo.card("What will change").follow("Side by side").await;
    assert_eq!(rows.count(), 2);
    bo.press("Approve #").await;
    assert_eq!(bo.path(), format!("{}?view=waiting&q=fix", checkout.page));
    bo.main().assert_contains("Fix checkout");
}

#[tokio::test]
async fn matching_requests_are_approved_together_each_with_its_own_result() {
    let acme = acme().await;
    let [one, two, three] = open_in_regions(&acme, ["Fix checkout"; 3]).await;
    let bo = acme.join("Bo").await;
    let cy = acme.join("Cy").await;
    bo.open("/approvals").await;
    for request in [&one, &two, &three] {
        bo.check(&format!("Select #{}", request.number));
    }
    bo.press("Review selected…").await;
    assert_eq!(bo.heading().text(), "Review together");
    for request in [&one, &two, &three] {
        bo.card("Review 3 requests").assert_contains(&format!("#{} Deploy", request.number));
    }
    bo.card("What will change").assert_contains("image: api:1.5.1");
    bo.save_for_axe();

    // Someone else decides one of them in the meantime.
    cy.rest().post(&format!("/requests/{}/reviews", two.id), json!({ "verdict": "approve" })).await;
    bo.fill("Comment", "Read all of it.");
    bo.press("Approve all 3").await;
    bo.find("[role=status]").containing("You approved 2 requests. 1 refused").assert_shown();
    let result = |request: &OpenedRequest| bo.card("Results").find("li").containing(&format!("#{} ", request.number));
    result(&one).assert_contains("Approved");
    result(&two).assert_contains("Refused");
    result(&two).assert_contains("Cy gave the last approval that this request needed");
    result(&three).assert_contains("Approved");
    // The comment for the refused review isn't lost.
    bo.card("Your comment").assert_contains("Read all of it.");
    bo.save_for_axe();

    let approved = acme.rest.get(&format!("/requests/{}", three.id)).await;
    assert_eq!(approved["state"], "approved");
    assert_eq!(approved["reviews"].as_array().unwrap().len(), 1);
    assert_eq!(approved["reviews"][0]["comment"], "Read all of it.");
    bo.open("/approvals").await;
    bo.main().assert_contains("You're up to date");
}

#[tokio::test]
async fn matching_requests_are_rejected_together() {
    let acme = acme().await;
    let [one, two] = open_in_regions(&acme, ["Fix checkout"; 2]).await;
    let bo = acme.join("Bo").await;
    bo.open(&format!("/approvals/bulk?request={}&request={}", one.id, two.id)).await;
    reject(&bo, "Another region first.").await;
    bo.find("[role=status]").containing("You rejected 2 requests").assert_shown();
    let rejected = acme.rest.get(&format!("/requests/{}", two.id)).await;
    assert_eq!(rejected["state"], "rejected");
    assert_eq!(rejected["reviews"][0]["comment"], "Another region first.");
}

#[tokio::test]
async fn requests_with_different_payloads_cannot_be_decided_together() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let one = open_request(&acme.rest, deployment_of("api 1.4.2")).await;
    let other = open_request(&acme.rest, deployment_of("api 6.6.6")).await;
    let bo = acme.join("Bo").await;
    bo.open(&format!("/approvals/bulk?request={}&request={}", one.id, other.id)).await;
    bo.main().assert_contains("You can't review these together");
    bo.main().assert_contains(&format!("#{} has a different payload", other.number));
    bo.main().find("button").assert_absent();
    bo.save_for_axe();
}

#[tokio::test]
async fn bulk_review_omits_requests_that_the_user_cannot_approve_and_returns_404_for_unknown_ones() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let own = open_request(&bo.rest(), deployment_of("api 1.4.2")).await;
    let other = open_request(&acme.rest, deployment_of("api 1.4.2")).await;
    bo.open(&format!("/approvals/bulk?request={}&request={}", other.id, own.id)).await;
    bo.card("Left out").assert_contains(&format!("#{}", own.number));
    bo.card("Left out").assert_contains("can't approve your own request");
    assert_eq!(bo.button("Approve").text(), "Approve");
    bo.press("Approve").await;
    bo.find("[role=status]").containing("You approved 1 request").assert_shown();

    let unknown = "0198f000-0000-7000-8000-000000000000";
    assert_eq!(bo.try_open(&format!("/approvals/bulk?request={}&request={unknown}", other.id)).await, 404);
    assert_eq!(bo.try_open("/approvals/bulk?request=7").await, 404);
    bo.open("/approvals/bulk").await;
    bo.main().assert_contains("No requests selected");
}
