//! The form for a new request: its preview and its errors.

use serde_json::json;

use super::acme::{acme, one_approval};
use crate::driver::Page;

fn preview(page: &Page) -> Page {
    page.find("aside").named("Approvals required")
}

#[tokio::test]
async fn form_keeps_its_payload_after_a_validation_error() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    let payload = "{\n  \"image\": \"api:1.4.2\",\n  \"note\": \"<b>&amp;\"\n";

    owner.open("/requests/new").await;
    owner.fill("Reason", "Fix checkout");
    owner.fill("Payload", payload);
    owner.fill("Media type", "application/json");
    owner.press("Open request").await;
    owner.field("Action").assert_described("Choose an action");

    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / staging");
    owner.press("Open request").await;
    owner.field("Payload").assert_described("Invalid JSON");
    assert_eq!(owner.field("Action").value(), "release.deploy");
    assert_eq!(owner.field("Environment").find("[selected]").text(), "api / staging");
    assert_eq!(owner.field("Reason").value(), "Fix checkout");
    assert_eq!(owner.field("Payload").value(), payload);
    assert_eq!(owner.field("Media type").value(), "application/json");
    owner.save_for_axe();

    owner.fill("Payload", &format!("{payload}}}"));
    owner.press("Open request").await;
    owner.assert_notice("needed no approval: no policy applies.");
}

#[tokio::test]
async fn form_previews_the_required_approvals() {
    let acme = acme().await;
    acme.join("Bo").await;
    acme.protect_production(one_approval()).await;
    let owner = acme.owner().await;

    owner.open("/requests/new").await;
    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / production");
    owner.press("Preview").await;
    preview(&owner).assert_contains("Approval needed");
    preview(&owner).assert_contains("Can approve: Bo.");
    assert_eq!(owner.field("Action").value(), "release.deploy");

    owner.select("Action", "Choose an action");
    owner.press("Preview").await;
    preview(&owner).assert_contains("Choose an action and a target");
}

#[tokio::test]
async fn form_describes_the_target_and_payload_of_an_action() {
    let acme = acme().await;
    acme.create_api_project().await;
    let schema = json!({ "type": "object", "required": ["record"] });
    acme.rest.post("/actions", json!({ "key": "dns.change", "targets": ["project"], "payloadSchema": schema })).await;
    let owner = acme.owner().await;

    owner.open("/requests/new").await;
    owner.select("Action", "Dns Change");
    owner.press("Preview").await;
    preview(&owner).assert_contains("Target: a project.");
    preview(&owner).assert_contains("The payload must be JSON that matches its schema.");
    assert_eq!(owner.field("Payload").value(), "{\n  \"record\": null\n}");
    assert_eq!(owner.field("Media type").value(), "application/json");

    owner.expand("Choose a project or cluster instead");
    owner.select("Project", "Public API");
    owner.fill("Payload", "{}");
    owner.press("Open request").await;
    owner.field("Payload").assert_described(r#""record" is a required property"#);

    owner.fill("Payload", r#"{ "record": "api.example.com" }"#);
    owner.press("Open request").await;
    owner.assert_notice("needed no approval: no policy applies.");
    owner.main().assert_lacks("helm template");
}

#[tokio::test]
async fn environment_of_another_project_is_refused_without_its_id() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create("/projects", json!({ "slug": "web", "name": "Website" })).await;
    let owner = acme.owner().await;
    owner.open("/requests/new").await;
    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / staging");
    owner.expand("Choose a project or cluster instead");
    owner.select("Project", "Website");
    owner.press("Open request").await;
    owner.field("Environment").assert_described("belongs to another project");
}
