//! Executors: their settings on the project's page, and their progress on the request's page.

use axum::http::StatusCode;
use reqwest::Url;
use serde_json::json;
use service::outbox::Executions;

use super::acme::{acme, deployment, one_approval};
use super::outgoing::{Receiver, acme_allowing_loopback, http_sender, read_signing_secret, send_due};
use super::steps::open_request;

#[tokio::test]
async fn a_loopback_url_is_refused_by_default() {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    let loopback_url = Receiver::start().await.url.replace("http:", "https:");
    let owner = acme.owner().await;
    owner.open(&format!("/settings/projects/{}", api.project)).await;
    owner.expand("Run requests with a webhook");
    owner.fill("URL", &loopback_url);
    owner.press("Use this webhook").await;
    owner.field("URL").assert_described("can't be called");
    owner.save_for_axe();
}

#[tokio::test]
async fn an_executor_is_added_runs_an_approved_request_and_is_removed() {
    let acme = acme_allowing_loopback().await;
    let api = acme.create_api_project().await;
    acme.bind(one_approval(), json!({ "environment": api.production })).await;
    let receiver = Receiver::start().await;
    receiver.answer_with(StatusCode::ACCEPTED);
    let owner = acme.owner().await;
    owner.open(&format!("/settings/projects/{}", api.project)).await;
    owner.expand("Run requests with a webhook");
    owner.press("Use this webhook").await;
    owner.assert_notice("Fix 1 field to continue");
    owner.fill("URL", &receiver.url);
    owner.press("Use this webhook").await;
    owner.assert_notice("The webhook now runs approved requests.");
    owner.save_for_axe();
    let secret = read_signing_secret(&owner).await;

    let request = open_request(&acme.rest, deployment()).await;
    let ana = acme.join("Ana").await;
    ana.open(&request.page).await;
    ana.press("Approve #").await;
    send_due(&acme, Executions, &http_sender(&acme)).await;
    let execution = receiver.take_one();
    execution.assert_signed_with(&secret);

    let callback = Url::parse(execution.event()["data"]["callback"]["url"].as_str().unwrap()).unwrap();
    let executor = acme.site.browser();
    let report = |body| executor.post(callback.path()).json(&body);
    report(json!({ "status": "running", "detail": "Pods 1 of 3" })).await.assert_status_ok();
    ana.reload().await;
    ana.main().assert_shows("Pods 1 of 3");
    ana.save_for_axe();
    report(json!({ "status": "succeeded" })).await.assert_status_ok();
    report(json!({ "status": "failed" })).await.assert_status(StatusCode::GONE);
    ana.reload().await;
    ana.main().assert_shows("Succeeded");
    let terms = ana.main().find("dt").texts();
    assert!(!terms.iter().any(|term| term == "Expires" || term == "Approval expires"), "{terms:?}");

    owner.reload().await;
    owner.main().assert_shows("Recent runs");
    owner.save_for_axe();
    owner.open_dialog("Remove executor…", "Remove the executor?").press("Remove executor").await;
    owner.main().assert_shows("Run requests with a webhook");
}

#[tokio::test]
async fn an_executor_gets_a_new_url_and_a_new_secret() {
    let acme = acme_allowing_loopback().await;
    let api = acme.create_api_project().await;
    let old_receiver = Receiver::start().await;
    let new_receiver = Receiver::start().await;
    let created = acme.rest.post("/executors", json!({ "project": "api", "url": old_receiver.url })).await;
    let old_secret = created["secret"].as_str().unwrap();
    let owner = acme.owner().await;
    owner.open(&format!("/settings/projects/{}", api.project)).await;
    owner.fill("URL", &new_receiver.url);
    owner.fill("Time limit (minutes)", "7");
    owner.press("Save executor").await;
    owner.assert_notice("The executor was saved.");
    assert_eq!(owner.field("Time limit (minutes)").value(), "7");

    let dialog = owner.open_dialog("Rotate secret…", "Rotate the secret of the executor?");
    dialog.select("The current secret stays valid for", "1 hour");
    dialog.press("Rotate secret").await;
    owner.assert_notice("The secret was rotated.");
    let new_secret = read_signing_secret(&owner).await;
    assert_ne!(new_secret, old_secret);

    open_request(&acme.rest, deployment()).await;
    send_due(&acme, Executions, &http_sender(&acme)).await;
    let execution = new_receiver.take_one();
    execution.assert_signed_with(&new_secret);
    execution.assert_signed_with(old_secret);
}

#[tokio::test]
async fn the_new_request_form_says_who_will_run_the_request() {
    let acme = acme_allowing_loopback().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    let preview = owner.find("aside").named("Approvals required");
    owner.open("/requests/new").await;
    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / production");
    preview.press("Preview").await;
    preview.assert_shows("You run it yourself:");

    let receiver = Receiver::start().await;
    acme.rest.post("/executors", json!({ "project": "api", "url": receiver.url })).await;
    preview.press("Preview").await;
    preview.assert_shows("The executor of project api runs it.");
}
