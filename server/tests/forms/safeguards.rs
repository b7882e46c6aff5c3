//! No way to approve skips an objection, and no page calls a run or an approval valid that isn't.

use serde_json::json;

use super::acme::{Installation, acme, deployment, deployment_of, merged, one_approval, two_approvals};
use super::steps::{OpenedRequest, open_request};
use crate::driver::Page;

async fn request_changes(member: &Page, request: &OpenedRequest) {
    let body = json!({ "comment": "Keep the bucket.", "changesRequested": true });
    member.rest().post(&format!("/requests/{}/comments", request.id), body).await;
}

async fn approve(member: &Page, request: &OpenedRequest) {
    member.rest().post(&format!("/requests/{}/reviews", request.id), json!({ "verdict": "approve" })).await;
}

async fn objections(acme: &Installation, request: &OpenedRequest) -> serde_json::Value {
    acme.rest.get(&format!("/requests/{}", request.id)).await["objections"].take()
}

#[tokio::test]
async fn request_for_changes_carries_over_to_resubmissions_until_its_author_reviews() {
    let acme = acme().await;
    acme.protect_production(two_approvals()).await;
    let (ana, bo) = (acme.join("Ana").await, acme.join("Bo").await);
    let first = open_request(&acme.rest, deployment()).await;
    request_changes(&bo, &first).await;
    let resubmit = async |earlier: &OpenedRequest| {
        acme.rest.post(&format!("/requests/{}/cancellation", earlier.id), json!({})).await;
        open_request(&acme.rest, merged(deployment(), json!({ "resubmissionOf": earlier.id }))).await
    };
    let third = resubmit(&resubmit(&first).await).await;

    ana.open(&third.page).await;
    let objection = format!("Bo requested changes to #{}, which this resubmits: Keep the bucket.", first.number);
    ana.open_dialog("Approve #", "Approve #").assert_contains(&objection);
    approve(&bo, &third).await;
    assert!(objections(&acme, &third).await.is_null());
}

#[tokio::test]
async fn answered_request_for_changes_does_not_return_with_a_retraction() {
    let acme = acme().await;
    acme.protect_production(two_approvals()).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&acme.rest, deployment()).await;
    request_changes(&bo, &request).await;
    assert_eq!(objections(&acme, &request).await, json!(["Bo requested changes: Keep the bucket."]));
    approve(&bo, &request).await;
    bo.rest().call(axum::http::Method::DELETE, &format!("/requests/{}/reviews", request.id), None).await;
    let shown = acme.rest.get(&format!("/requests/{}", request.id)).await;
    assert!(shown["reviews"] == json!([]) && shown["objections"].is_null(), "{shown}");
}

#[tokio::test]
async fn review_together_leaves_out_a_superseded_request_and_stops_at_a_new_objection() {
    let acme = acme().await;
    let policy = acme.protect_production(one_approval()).await.policy;
    let region = acme.create("/environments", json!({ "project": "api", "name": "eu" })).await;
    acme.create("/policy-bindings", json!({ "policy": policy, "environment": region })).await;
    let (ana, bo) = (acme.join("Ana").await, acme.join("Bo").await);
    let superseded = open_request(&acme.rest, deployment_of("api 1.4.2")).await;
    let newer = open_request(&acme.rest, deployment_of("api 1.4.2")).await;
    let eu =
        open_request(&acme.rest, merged(deployment_of("api 1.4.2"), json!({ "target": { "environment": region } })))
            .await;

    ana.open(&format!("/approvals/bulk?request={}&request={}&request={}", superseded.id, newer.id, eu.id)).await;
    ana.card("Left out").assert_contains(&format!("#{} ", superseded.number));
    request_changes(&bo, &eu).await;
    ana.press("Approve all 2").await;
    ana.main().assert_contains("This is new since you opened the page: Bo requested changes");
    for (request, state) in [(&superseded, "pending"), (&newer, "approved"), (&eu, "pending")] {
        assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["state"], state);
    }
}

#[tokio::test]
async fn only_the_person_who_started_a_request_is_told_to_go_ahead() {
    let acme = acme().await;
    acme.create_api_project().await;
    let (owner, bo) = (acme.owner().await, acme.join("Bo").await);
    let request = open_request(&bo.rest(), deployment()).await;
    for member in [&owner, &bo] {
        member.open(&request.page).await;
    }
    bo.press("Start deployment").await;
    bo.assert_notice("has started");
    owner.press("Start deployment").await;
    owner.assert_notice(&format!("Bo has already started #{}.", request.number));
}

#[tokio::test]
async fn approval_of_a_deactivated_member_is_marked_also_after_the_run() {
    let acme = acme().await;
    acme.protect_production(two_approvals()).await;
    let [ana, bo, carl] = [acme.join("Ana").await, acme.join("Bo").await, acme.join("Carl").await];
    let request = open_request(&acme.rest, deployment()).await;
    approve(&carl, &request).await;
    let id = carl.rest().get("/session").await["member"]["id"].take();
    acme.owner().await.rest().patch(&format!("/members/{}", id.as_str().unwrap()), json!({ "active": false })).await;
    approve(&ana, &request).await;
    approve(&bo, &request).await;
    let digest = acme.rest.get(&format!("/requests/{}", request.id)).await["payload"]["digest"].take();
    acme.rest.post(&format!("/requests/{}/claim", request.id), json!({ "payloadDigest": digest })).await;

    ana.open(&request.page).await;
    assert_eq!(ana.find(".seat-taken bdi").texts(), ["Ana", "Bo"]);
    ana.find("#timeline").assert_shows("Doesn't count: Carl is deactivated");
}
