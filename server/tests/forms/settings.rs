//! Settings for projects, environments, clusters, tokens and the organization.

use axum::http::Method;
use serde_json::json;

use super::acme::acme;

#[tokio::test]
async fn projects_environments_and_clusters_are_created_and_edited() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/settings/clusters/new").await;
    owner.fill("Name", "Frankfurt");
    owner.fill("Slug", "eu-1");
    owner.select("Counts as environment", "production");
    owner.press("Create cluster").await;
    owner.assert_notice("The cluster Frankfurt was created.");

    owner.open("/settings/projects/new").await;
    owner.fill("Name", "Public API");
    owner.fill("Slug", "api");
    owner.fill("Environments", "");
    owner.press("Create project").await;
    owner.assert_notice("The project Public API was created.");
    let environment = owner.find("details").containing("New environment");
    environment.fill("Name", "production");
    environment.select("Hosting cluster", "Frankfurt (eu-1)");
    environment.press("Add environment").await;
    owner.assert_notice("The environment production was created.");
    owner.save_for_axe();

    owner.main().follow("production").await;
    owner.fill("Name", "prod");
    owner.fill("Other names", "prod/eu\nreview/login");
    owner.press("Save environment").await;
    owner.assert_notice("The environment prod was saved.");
    assert_eq!(owner.field("Other names").value(), "prod/eu\nreview/login");
    owner.follow("Overview").await;
    owner.heading().assert_shows("prod");
    owner.save_for_axe();

    // A cluster that hosts an environment can't be deleted.
    owner.open("/settings/clusters").await;
    owner.follow("Frankfurt").await;
    owner.open_dialog("Delete cluster…", "Delete the cluster Frankfurt?").press("Delete cluster").await;
    owner.find("[role=alert]").assert_shows("The cluster wasn't deleted");
}

#[tokio::test]
async fn a_cluster_is_renamed_and_deleted() {
    let acme = acme().await;
    let cluster = acme.create("/clusters", json!({ "slug": "eu-1", "name": "Frankfurt" })).await;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/clusters/{cluster}")).await;
    owner.fill("Name", "Dublin");
    owner.fill("Slug", "eu-2");
    owner.press("Save cluster").await;
    owner.assert_notice("The cluster Dublin was saved.");
    assert_eq!(acme.rest.get(&format!("/clusters/{cluster}")).await["slug"], "eu-2");

    owner.open_dialog("Delete cluster…", "Delete the cluster Dublin?").press("Delete cluster").await;
    owner.assert_notice("The cluster was deleted.");
    owner.main().assert_shows("No clusters yet");
}

#[tokio::test]
async fn a_project_is_renamed_loses_an_environment_and_is_deleted() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/projects/{project}")).await;
    owner.fill("Name", "Shop");
    owner.fill("Slug", "shop");
    owner.press("Save project").await;
    owner.assert_notice("The project Shop was saved.");
    assert_eq!(acme.rest.get(&format!("/projects/{project}")).await["slug"], "shop");

    owner.follow("staging").await;
    owner.open_dialog("Delete environment…", "/ staging?").press("Delete environment").await;
    owner.assert_notice("The environment was deleted.");
    assert_eq!(owner.card("Environments").find("table a").texts(), ["production"]);

    owner.open_dialog("Delete project…", "Delete the project Shop?").press("Delete project").await;
    owner.assert_notice("The project was deleted.");
    owner.main().assert_shows("No projects yet");
}

#[tokio::test]
async fn a_tokens_secret_is_shown_once_works_and_can_be_rotated_and_revoked() {
    let acme = acme().await;
    acme.create_api_project().await;
    let status = async |token: &str, path: &str| acme.rest_with(token).call(Method::GET, path, None).await.0;
    let owner = acme.owner().await;
    owner.open("/settings/tokens/new").await;
    owner.press("Create token").await;
    assert_eq!(owner.field("Name").attribute("aria-invalid"), "true");
    owner.fill("Name", "pipeline");
    owner.group("Scopes").uncheck("requests.claim");
    owner.press("Create token").await;
    owner.assert_notice("The token pipeline was created.");
    let first = owner.find(".secret").text();
    assert!(first.starts_with("csn_"), "{first}");
    assert!(owner.button("Copy secret").is_disabled());
    owner.save_for_axe();
    assert_eq!(status(&first, "/requests").await, 200);
    assert_eq!(status(&first, "/audit-events").await, 403);

    owner.open("/settings/tokens").await;
    owner.assert_lacks(&first);

    // Both secrets work during the grace period.
    let dialog = owner.open_dialog("Rotate pipeline", "Rotate the secret of pipeline?");
    owner.save_for_axe();
    dialog.press("Rotate secret").await;
    owner.assert_notice("The token pipeline was rotated.");
    let second = owner.find(".secret").text();
    assert_ne!(second, first);
    assert_eq!(status(&first, "/requests").await, 200);
    assert_eq!(status(&second, "/requests").await, 200);
    owner.open("/settings/tokens").await;
    owner.main().assert_shows("Rotated. The previous secret is valid until");

    owner.open_dialog("Revoke pipeline", "Revoke the token pipeline?").press("Revoke token").await;
    owner.assert_notice("Token revoked.");
    assert_eq!(status(&first, "/requests").await, 401);
}

#[tokio::test]
async fn organization_settings_are_validated_and_saved() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/settings/organization").await;
    owner.fill("Name", "Acme Industries");
    owner.fill("Requests expire after (hours)", "0");
    owner.press("Save organization").await;
    assert_eq!(owner.field("Requests expire after (hours)").attribute("aria-invalid"), "true");
    assert_eq!(owner.field("Name").value(), "Acme Industries");
    owner.save_for_axe();

    owner.fill("Requests expire after (hours)", "48");
    owner.fill("Time zone", "Europe/Istanbul");
    owner.press("Save organization").await;
    owner.assert_notice("The organization was saved.");
    owner.find("header.frame-bar").assert_shows("Acme Industries");
}

#[tokio::test]
async fn an_organization_chooses_whether_messages_summarize_changes() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/settings/organization").await;
    owner.uncheck("Summarize what a payload changes");
    owner.press("Save message settings").await;
    owner.assert_notice("The organization was saved.");
    assert_eq!(acme.rest.get("/message-settings").await["showChanges"], false);

    owner.check("Summarize what a payload changes");
    owner.press("Save message settings").await;
    assert_eq!(acme.rest.get("/message-settings").await["showChanges"], true);
}

#[tokio::test]
async fn a_member_without_permissions_sees_no_forms() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    let ana = acme.join("Ana").await;
    ana.open(&format!("/settings/projects/{project}")).await;
    ana.main().assert_shows("production");
    ana.main().find("button").assert_absent();
    ana.open("/settings").await;
    ana.main().link("API tokens").assert_absent();
    for path in ["/settings/tokens", "/settings/service-accounts", "/settings/teams/new", "/approval-policies/new"] {
        assert_eq!(ana.try_open(path).await, 403, "{path}");
        ana.heading().assert_shown();
    }
}

#[tokio::test]
async fn the_theme_is_remembered() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;
    owner.press("Theme").await;
    owner.press("Dark").await;
    assert_eq!(owner.find("html").attribute("data-theme"), "dark");
    owner.open("/audit").await;
    assert_eq!(owner.find("html").attribute("data-theme"), "dark");
}
