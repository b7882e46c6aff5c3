//! Restricting a project to its teams and service accounts.

use serde_json::json;

use super::acme::{acme, deployment};
use super::steps::open_request;

#[tokio::test]
async fn an_admin_restricts_a_project_sees_who_is_refused_and_adds_a_pipeline() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    for name in ["Payments", "Contractors"] {
        acme.create("/teams", json!({ "name": name })).await;
    }
    open_request(&acme.rest, deployment()).await;

    let owner = acme.owner().await;
    let access = owner.card("Access");
    owner.open(&format!("/settings/projects/{project}")).await;
    access.check("Restricted");
    access.group("Teams and service accounts").check("Payments");
    access.expand("Access to single environments");
    access.check("Contractors in staging");
    access.press("Save access").await;
    access.assert_shows("This change will refuse 1 recent requester");
    owner.save_for_axe();
    access.check("Make this change anyway");
    access.press("Save access").await;
    owner.assert_notice("Access was saved.");
    assert!(access.field("Contractors in staging").is_checked());

    owner.open("/settings/service-accounts/new").await;
    owner.fill("Name", "payments-ci");
    owner.check("project api");
    owner.press("Create service account").await;
    owner.assert_notice("payments-ci");
    let grants = json!([
        { "team": "Contractors", "level": "request", "environments": ["staging"] },
        { "team": "Payments", "level": "request" },
        { "serviceAccount": "payments-ci", "level": "request" },
    ]);
    let stored = acme.rest.get(&format!("/projects/{project}/access")).await;
    assert_eq!(stored, json!({ "mode": "restricted", "grants": grants }));
}

#[tokio::test]
async fn an_admin_makes_a_project_private_and_gives_its_team_a_channel() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    for name in ["Payments", "Support"] {
        acme.create("/teams", json!({ "name": name })).await;
    }

    let owner = acme.owner().await;
    let access = owner.card("Access");
    owner.open(&format!("/settings/projects/{project}")).await;
    access.check("Private");
    access.group("Teams and service accounts").check("Payments");
    access.expand("Read-only access");
    access.group("Can only read").check("Support");
    access.press("Save access").await;
    owner.assert_notice("Access was saved.");
    owner.save_for_axe();
    let grants = json!([{ "team": "Payments", "level": "request" }, { "team": "Support", "level": "read" }]);
    let stored = acme.rest.get(&format!("/projects/{project}/access")).await;
    assert_eq!(stored, json!({ "mode": "private", "grants": grants }));

    let body =
        json!({ "name": "Team", "url": "https://hooks.example.com/a", "events": ["request.*"], "enabled": false });
    let created = acme.rest.post("/webhooks", body).await;
    let webhook = created["webhook"]["id"].as_str().unwrap();
    owner.open(&format!("/settings/webhooks/{webhook}")).await;
    owner.expand("Limit to projects and clusters");
    owner.group("Projects").check("api");
    owner.card("Settings").press("Save").await;
    owner.main().assert_shows("project api");
    let stored = acme.rest.get(&format!("/webhooks/{webhook}")).await;
    assert_eq!(stored["projects"], json!(["api"]));
    assert_eq!(stored["clusters"], json!([]));
}
