//! Isolation between organizations.

use std::process::Command;

use serde_json::json;
use service::accounts::organizations;

use super::acme::{Installation, OWNER_EMAIL, acme, deployment, one_approval};
use super::steps::open_request;
use crate::driver::Page;
use crate::site::{PASSWORD, secret};

/// Accepts the invitation whose link is in `output`, in a new browser.
async fn accept_invitation(acme: &Installation, output: &str, name: &str) -> Page {
    let link = output.split_whitespace().find(|word| word.contains("/invitations/")).expect(output);
    let acceptance = format!("/invitations/{}/acceptance", secret(link));
    let page = acme.visitor();
    page.rest().post(&acceptance, json!({ "name": name, "password": PASSWORD })).await;
    page
}

#[tokio::test]
async fn a_user_switches_between_organizations_and_each_shows_only_its_own_data() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    // The owner's email address isn't verified, so the command prints an invitation.
    let output = Command::new(env!("CARGO_BIN_EXE_server"))
        .args(["admin", "organization", "Globex", "--owner", OWNER_EMAIL])
        .env("DATABASE_URL", &acme.site.state.config.database_url)
        .current_dir(&acme.site.folder)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    accept_invitation(&acme, &String::from_utf8_lossy(&output.stdout), "Olivia").await;

    owner.open("/environments").await;
    owner.main().assert_shows("Public API");
    owner.press("Switch organization").await;
    owner.press("Globex").await;
    owner.find("header.frame-bar").assert_shows("Globex");
    owner.open("/environments").await;
    owner.main().assert_shows("No projects yet");
}

#[tokio::test]
async fn another_organizations_ids_return_404() {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    acme.create_teams_and_role().await;
    let cluster = acme.create("/clusters", json!({ "slug": "eu-1", "name": "Frankfurt" })).await;
    let policy = acme.bind(one_approval(), json!({ "environment": "api/production" })).await.policy;
    let request = open_request(&acme.rest, deployment()).await.id;
    let windows = json!([{ "kind": "deny", "start": "2020-12-24T00:00", "end": "2020-12-27T00:00" }]);
    let holidays = json!({ "name": "Holidays", "windows": windows });
    let schedule = acme.create("/schedules", json!({ "schedule": holidays, "bindings": [] })).await;
    let organization = acme.rest.get("/organization").await["id"].as_str().unwrap().to_owned();
    let first_id = async |path| acme.rest.get(path).await["items"][0]["id"].as_str().unwrap().to_owned();
    let member = first_id("/members").await;
    let team = first_id("/teams").await;
    let role = first_id("/org-roles").await;

    let output = organizations::create(&acme.site.system, "Globex", "greta@globex.example").await.unwrap();
    let greta = accept_invitation(&acme, &output, "Greta").await;
    greta.open("/environments").await;
    for path in [
        format!("/approvals/{request}"),
        format!("/requests/new?from={request}"),
        format!("/approval-policies/{policy}"),
        format!("/approval-policies/{policy}/edit"),
        format!("/approval-policies/{policy}/versions"),
        format!("/schedules/{schedule}"),
        format!("/schedules/{schedule}/edit"),
        format!("/calendar?environment={}", api.production),
        format!("/resources/organization/{organization}"),
        format!("/resources/project/{}", api.project),
        format!("/resources/environment/{}", api.production),
        format!("/resources/cluster/{cluster}"),
        format!("/settings/members/{member}"),
        format!("/settings/members/{member}/deactivate"),
        format!("/settings/teams/{team}"),
        format!("/settings/org-roles/{role}"),
        format!("/settings/projects/{}", api.project),
        format!("/settings/environments/{}", api.production),
        format!("/settings/clusters/{cluster}"),
        format!("/settings/clusters/{cluster}/gate"),
    ] {
        assert_eq!(greta.try_open(&path).await, 404, "{path}");
        for text in ["Public API", "Fix checkout", "One approval", "SRE"] {
            greta.main().assert_lacks(text);
        }
    }
}
