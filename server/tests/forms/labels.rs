//! Policies that match environments by label.

use serde_json::json;

use super::acme::{acme, deployment, merged};
use super::policy_editor::scoped;

#[tokio::test]
async fn policy_covers_labelled_environments_including_those_labelled_later() {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    let owner = acme.owner().await;

    owner.open(&format!("/settings/environments/{}", api.production)).await;
    owner.fill("Labels", "critical");
    owner.press("Save environment").await;
    owner.field("Labels").assert_described("needs a value");
    owner.fill("Labels", "tier=critical\nteam: payments");
    owner.press("Save environment").await;
    owner.assert_notice("The environment production was saved.");
    assert_eq!(owner.field("Labels").value(), "team: payments\ntier: critical");
    owner.save_for_axe();
    owner.follow("Overview").await;
    owner.card("About").assert_contains("team: payments, tier: critical");

    owner.open("/approval-policies/new").await;
    scoped(&owner).select("Environments", "All environments");
    owner.expand("Labels");
    owner.fill("Labels", "tier: critical, high");
    owner.fill("Name", "Critical systems");
    owner.save_for_axe();
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");
    owner.card("Summary").assert_contains("In the organization, where tier is critical or high");

    let to_staging = merged(deployment(), json!({ "target": { "project": "api", "environment": "staging" } }));
    assert_eq!(acme.rest.post("/requests", deployment()).await["state"], "pending");
    assert_eq!(acme.rest.post("/requests", to_staging.clone()).await["state"], "approved");
    let labelled = json!({ "name": "staging", "labels": { "tier": "high" } });
    acme.rest.put(&format!("/environments/{}", api.staging), labelled).await;
    assert_eq!(acme.rest.post("/requests", to_staging).await["state"], "pending");
}
