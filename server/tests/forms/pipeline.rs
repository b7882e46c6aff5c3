//! Deciding on the requests that a pipeline opens with its token.

use serde_json::json;

use super::acme::{acme, deployment, one_approval};
use super::steps::{open_request, reject};

#[tokio::test]
async fn a_rejection_is_recorded_with_its_reason() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let ana = acme.join("Ana").await;
    let request = open_request(&acme.rest, deployment()).await;
    ana.open(&request.page).await;
    reject(&ana, "Not on a Friday.").await;
    ana.main().assert_contains("Ana rejected");
    let rejected = acme.rest.get(&format!("/requests/{}", request.id)).await;
    assert_eq!(rejected["state"], "rejected");
    assert_eq!(rejected["reviews"][0]["comment"], "Not on a Friday.");
}

#[tokio::test]
async fn a_request_from_before_a_freeze_can_be_approved() {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    acme.bind(one_approval(), json!({ "environment": api.production })).await;
    let ana = acme.join("Ana").await;
    let request = open_request(&acme.rest, deployment()).await;
    acme.rest.post(&format!("/environments/{}/freeze", api.production), json!({ "reason": "Incident" })).await;
    ana.open(&request.page).await;
    ana.press("Approve #").await;
    ana.main().assert_contains("Ana approved");
}
