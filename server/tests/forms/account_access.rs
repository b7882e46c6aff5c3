//! The projects that a service account can deploy.

use axum::http::Method;
use serde_json::{Value, json};

use super::acme::{Installation, OWNER_EMAIL, acme};
use crate::driver::{Page, Rest};

/// Imports 40 services. Payments has those with an odd number, and Search the others.
async fn with_services() -> Installation {
    let acme = acme().await;
    let rows =
        (0..40).map(|number| format!("app-{number},{},production staging\n", ["Search", "Payments"][number % 2]));
    let list = format!("project,team,environments\n{}", String::from_iter(rows));
    acme.rest.post("/project-imports", json!({ "list": list })).await;
    acme
}

/// Takes three clicks.
async fn create_token(acme: &Installation, owner: &Page) -> Rest {
    let card = owner.card("Where does your pipeline run?");
    card.expand("Somewhere else");
    card.fill("Name", "runner");
    card.press("Create token").await;
    acme.rest_with(&owner.find(".secret").text())
}

async fn deploy(pipeline: &Rest, project: &str) -> u16 {
    let target = json!({ "project": project, "environment": "production" });
    let body = json!({ "action": "release.deploy", "target": target, "triggeredBy": OWNER_EMAIL });
    pipeline.call(Method::POST, "/requests", Some(body)).await.0
}

async fn grants(acme: &Installation, project: &str) -> Value {
    acme.rest.get(&format!("/projects/{project}/access")).await["grants"].clone()
}

#[tokio::test]
async fn new_pipeline_can_deploy_its_teams_projects_after_nine_clicks() {
    let acme = with_services().await;
    let owner = acme.owner().await;
    owner.open("/").await;
    owner.follow("Connect a pipeline").await;
    owner.fill("Name", "payments-ci");
    owner.select("Team in charge", "Payments");
    owner.press("Create service account").await;
    owner.card("Can deploy").assert_contains("and 8 more");
    let pipeline = create_token(&acme, &owner).await;

    owner.main().assert_contains("--project app-1 --environment production");
    owner.save_for_axe();
    assert_eq!([deploy(&pipeline, "app-1").await, deploy(&pipeline, "app-39").await], [201, 201]);
    assert_eq!(deploy(&pipeline, "app-0").await, 403);
}

#[tokio::test]
async fn one_step_adds_all_projects_and_taking_a_used_one_needs_a_confirmation() {
    let acme = with_services().await;
    let scopes = ["requests.open", "requests.read", "requests.claim"];
    let account = acme.create("/service-accounts", json!({ "name": "ci", "team": "Payments", "scopes": scopes })).await;
    let owner = acme.owner().await;
    let card = owner.card("Can deploy");
    owner.open(&format!("/settings/service-accounts/{account}")).await;
    card.assert_shows("The restricted ones refuse this account.");
    assert!(card.field("Its team's projects").is_checked());
    let pipeline = create_token(&acme, &owner).await;
    assert_eq!(deploy(&pipeline, "app-0").await, 403);

    card.check("All 40 restricted projects");
    card.press("Save access").await;
    owner.assert_notice("Access was saved.");
    card.assert_contains("and 28 more");
    assert_eq!(deploy(&pipeline, "app-0").await, 201);

    card.expand("Change");
    card.uncheck("project app-0");
    card.press("Save access").await;
    card.assert_shows("This change will refuse 1 recent requester");
    owner.save_for_axe();
    assert_eq!(deploy(&pipeline, "app-0").await, 201);
    card.check("Make this change anyway");
    card.press("Save access").await;
    assert_eq!([deploy(&pipeline, "app-0").await, deploy(&pipeline, "app-2").await], [403, 201]);
    assert_eq!(grants(&acme, "app-0").await, json!([{ "team": "Search", "level": "request" }]));
}

#[tokio::test]
async fn saving_keeps_limited_and_read_only_grants_and_needs_the_permission() {
    let acme = with_services().await;
    let account = acme.create("/service-accounts", json!({ "name": "ci", "scopes": ["requests.open"] })).await;
    let limited = json!([{ "serviceAccount": "ci", "level": "request", "environments": ["staging"] }]);
    let reading = json!([{ "serviceAccount": "ci", "level": "read" }]);
    acme.rest.put("/projects/app-0/access", json!({ "mode": "restricted", "grants": limited })).await;
    acme.rest.put("/projects/app-1/access", json!({ "mode": "private", "grants": reading })).await;
    let path = format!("/settings/service-accounts/{account}");
    let owner = acme.owner().await;
    let card = owner.card("Can deploy");

    owner.open(&path).await;
    card.expand("Change");
    card.fill("Add resources", "app-2, app-99");
    card.press("Save access").await;
    card.field("Add resources").assert_described("“app-99” isn't one of the choices.");
    card.fill("Add resources", "app-2");
    card.press("Save access").await;
    assert_eq!(card.find("a").texts(), ["app-0 (staging)", "app-2"]);
    assert_eq!(grants(&acme, "app-0").await, limited);
    assert_eq!(grants(&acme, "app-1").await, reading);
    create_token(&acme, &owner).await;
    owner.main().assert_contains("--project app-2 --environment production");

    acme.create("/org-roles", json!({ "name": "keeper", "permissions": ["members.manage", "tokens.manage"] })).await;
    let keeper = acme.join_as("Bo", &["keeper"], &[]).await;
    keeper.open(&path).await;
    keeper.card("Can deploy").assert_contains("app-2");
    keeper.button("Save access").assert_absent();
}

#[tokio::test]
async fn preset_gives_no_more_than_the_team_has_and_nothing_to_an_account_that_only_reads() {
    let acme = with_services().await;
    let staging_only = json!([{ "team": "Payments", "level": "request", "environments": ["staging"] }]);
    acme.rest.put("/projects/app-0/access", json!({ "mode": "restricted", "grants": staging_only })).await;
    let owner = acme.owner().await;
    for can_request in [false, true] {
        owner.open("/settings/service-accounts/new").await;
        owner.fill("Name", &format!("ci-{can_request}"));
        owner.select("Team in charge", "Payments");
        if !can_request {
            owner.uncheck("Request approval");
        }
        owner.press("Create service account").await;
        assert_eq!(grants(&acme, "app-0").await, staging_only);
        assert_eq!(grants(&acme, "app-1").await.to_string().contains("serviceAccount"), can_request);
    }
}

#[tokio::test]
async fn form_that_was_open_for_long_undoes_no_other_change() {
    let acme = with_services().await;
    let account = acme.create("/service-accounts", json!({ "name": "ci", "scopes": ["requests.open"] })).await;
    let granted = json!({ "mode": "restricted", "grants": [{ "serviceAccount": "ci", "level": "request" }] });
    acme.rest.put("/projects/app-0/access", granted.clone()).await;
    let owner = acme.owner().await;
    let card = owner.card("Can deploy");
    owner.open(&format!("/settings/service-accounts/{account}")).await;

    acme.rest.put("/projects/app-0/access", json!({ "mode": "restricted", "grants": [] })).await;
    acme.rest.put("/projects/app-1/access", granted).await;
    card.expand("Change");
    card.fill("Add resources", "app-2");
    card.press("Save access").await;
    assert_eq!(card.find("a").texts(), ["app-1", "app-2"]);
}
