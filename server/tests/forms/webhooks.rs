//! Creating, testing, rotating and retrying webhooks.

use axum::http::StatusCode;
use serde_json::json;
use service::outbox::Webhooks;

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::outgoing::{ReceivedWebhook, Receiver, acme_allowing_loopback, http_sender, read_signing_secret, send_due};
use super::steps::open_request;
use crate::driver::Page;

async fn deliver(acme: &Installation, receiver: &Receiver) -> ReceivedWebhook {
    send_due(acme, Webhooks, &http_sender(acme)).await;
    receiver.take_one()
}

fn checked_events(page: &Page) -> usize {
    page.group("Events").find("[type=checkbox][checked]").shown().count()
}

#[tokio::test]
async fn the_form_shows_errors_beside_its_fields_and_keeps_the_input() {
    let acme = acme().await;
    let loopback_url = Receiver::start().await.url.replace("http:", "https:");
    let owner = acme.owner().await;
    owner.open("/settings/webhooks").await;
    owner.main().assert_shows("No webhooks yet");
    owner.save_for_axe();
    owner.follow("New webhook").await;
    owner.follow("Use example: Decisions").await;
    assert_eq!(checked_events(&owner), 4);
    owner.group("Events").expand("Choose events for teams");
    owner.group("Events").check("Team created");
    owner.fill("URL", &loopback_url);
    owner.press("Create webhook").await;

    owner.find("[role=alert]").shown().assert_shows("Fix 2 fields to continue");
    owner.field("Name").assert_described("Enter a name");
    owner.field("URL").assert_described("can't be called: it is a loopback address");
    assert_eq!(owner.field("URL").value(), loopback_url);
    assert_eq!(checked_events(&owner), 5);
    owner.save_for_axe();
}

#[tokio::test]
async fn a_webhook_is_created_tested_rotated_disabled_by_its_receiver_enabled_and_deleted() {
    let acme = acme_allowing_loopback().await;
    let receiver = Receiver::start().await;
    let owner = acme.owner().await;
    owner.open("/settings/webhooks/new").await;
    owner.follow("Use example: Decisions").await;
    owner.expand("Choose events for teams");
    owner.check("Team created");
    owner.press("Create webhook").await;
    owner.assert_notice("Fix 2 fields to continue");
    owner.fill("Name", "Pipeline");
    owner.fill("URL", &receiver.url);
    owner.press("Create webhook").await;
    owner.assert_notice("The webhook Pipeline was created.");
    owner.save_for_axe();
    let first_secret = read_signing_secret(&owner).await;
    let webhook = owner.path();

    owner.press("Send a test").await;
    owner.assert_notice("Sending a test.");
    let probe = deliver(&acme, &receiver).await;
    probe.assert_signed_with(&first_secret);
    owner.reload().await;
    owner.main().assert_shows("The receiver answered 200.");
    owner.main().assert_contains("thank you");
    owner.main().assert_contains(r#""type": "dev.countersign.webhook.test""#);
    owner.save_for_axe();

    owner.press("Send again").await;
    owner.assert_notice("Sending it again.");
    assert_eq!(deliver(&acme, &receiver).await.id(), probe.id());

    // Both secrets verify during the grace period.
    owner.open(&webhook).await;
    let dialog = owner.open_dialog("Rotate secret…", "Rotate the secret of Pipeline?");
    dialog.select("The current secret stays valid for", "1 hour");
    owner.save_for_axe();
    dialog.press("Rotate secret").await;
    owner.assert_notice("The secret was rotated.");
    let second_secret = read_signing_secret(&owner).await;
    assert_ne!(second_secret, first_secret);
    owner.main().assert_shows("signed with the new and the previous secret");
    owner.press("Send a test").await;
    let signed_with_both = deliver(&acme, &receiver).await;
    signed_with_both.assert_signed_with(&first_secret);
    signed_with_both.assert_signed_with(&second_secret);
    assert_ne!(signed_with_both.id(), probe.id());

    // A 410 disables the webhook until someone enables it again.
    receiver.answer_with(StatusCode::GONE);
    owner.open(&webhook).await;
    owner.press("Send a test").await;
    let failed = deliver(&acme, &receiver).await;
    owner.reload().await;
    owner.main().assert_shows("Failed");
    owner.open(&webhook).await;
    owner.main().assert_shows("Countersign disabled this webhook");
    owner.main().assert_shows("The receiver answered 410: it wants no more events.");
    owner.button("Send a test").assert_absent();
    owner.save_for_axe();

    receiver.answer_with(StatusCode::NO_CONTENT);
    owner.check("Enabled");
    owner.press("Save webhook").await;
    owner.assert_notice("The webhook Pipeline was saved.");
    let failures = owner.main().link("Failed");
    assert_eq!(failures.find(".count").text(), "1");
    failures.click().await;
    assert!(owner.path().contains("state=dead"));
    assert_eq!(owner.main().find("table").link("Test").count(), 1);
    owner.press("Retry all").await;
    owner.assert_notice("Resending 1 delivery.");
    assert_eq!(deliver(&acme, &receiver).await.id(), failed.id());
    owner.open("/settings/webhooks").await;
    owner.main().assert_shows("Delivered");
    owner.save_for_axe();

    owner.follow("Pipeline").await;
    owner.open_dialog("Delete webhook…", "Delete the webhook Pipeline?").press("Delete webhook").await;
    owner.main().assert_shows("No webhooks yet");
}

#[tokio::test]
async fn a_slack_channel_is_notified_of_a_request_and_its_approval_and_its_url_is_not_shown_again() {
    let acme = acme_allowing_loopback().await;
    acme.protect_production(one_approval()).await;
    let receiver = Receiver::start().await;
    let ana = acme.join("Ana").await;
    let owner = acme.owner().await;
    owner.open("/settings/webhooks/new").await;
    owner.follow("Use example: Slack channel").await;
    owner.fill("Name", "#deployments");
    owner.fill("URL", &receiver.url);
    owner.save_for_axe();
    owner.press("Create webhook").await;
    owner.assert_notice("The webhook #deployments was created.");
    assert!(!owner.main().html().contains(&receiver.url));
    owner.save_for_axe();

    let request = open_request(&acme.rest, deployment()).await;
    let pending = deliver(&acme, &receiver).await;
    assert!(!pending.headers.contains_key("webhook-signature"));
    assert!(pending.event()["text"].as_str().unwrap().contains(&format!("#{} needs approval", request.number)));
    ana.open(&request.page).await;
    ana.press("Approve #").await;
    let approved = deliver(&acme, &receiver).await;
    assert!(approved.event()["text"].as_str().unwrap().contains(&format!("#{} is approved", request.number)));
}

#[tokio::test]
async fn webhooks_and_policies_are_sorted_ignoring_case_and_accents() {
    let acme = acme_allowing_loopback().await;
    let receiver = Receiver::start().await;
    let sorted = ["alerts", "Équipe", "Zoo"].map(String::from);
    for name in &sorted {
        acme.rest.post("/webhooks", json!({ "name": name, "url": receiver.url, "events": ["team.*"] })).await;
        acme.create("/approval-policies", merged(one_approval(), json!({ "name": name }))).await;
    }
    let owner = acme.owner().await;
    for path in ["/settings/webhooks", "/approval-policies"] {
        owner.open(path).await;
        let mut names = owner.main().find("a[href]").shown().texts();
        names.retain(|name| sorted.contains(name));
        // The warnings above the list also link to policies.
        assert!(names.ends_with(&sorted), "{path}: {names:?}");
    }
}
