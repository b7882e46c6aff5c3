//! First-time setup and invitations.

use serde_json::json;
use service::accounts::setup;

use super::acme::{Installation, OWNER_EMAIL, acme};
use crate::site::{PASSWORD, secret, site};

#[tokio::test]
async fn the_setup_link_creates_the_organization_and_its_owner_and_works_only_once() {
    let empty = Installation::new(site().await);
    let link = setup::link(&empty.site.system).await.unwrap();
    let page = empty.visitor();
    page.open("/").await;
    page.main().assert_shows("Countersign isn't set up yet");
    page.save_for_axe();

    page.open(&link).await;
    page.save_for_axe();
    page.fill("Organization", "Acme");
    page.fill("Time zone", "Mars/Olympus");
    page.fill("Your name", "Olivia Hart");
    page.fill("Email address", OWNER_EMAIL);
    page.fill("Password", "short");
    page.press("Create organization").await;
    for (label, error) in [("Time zone", "time zone"), ("Password", "8 characters")] {
        assert_eq!(page.field(label).attribute("aria-invalid"), "true");
        page.field(label).assert_described(error);
    }
    assert_eq!(page.field("Your name").value(), "Olivia Hart");
    assert_eq!(page.field("Password").value(), "");
    page.save_for_axe();

    page.fill("Time zone", "Europe/Istanbul");
    page.fill("Password", PASSWORD);
    page.press("Create organization").await;
    page.assert_notice("Countersign is set up. You're the owner of this organization.");
    assert_eq!(page.path(), "/");
    page.find("header.frame-bar").assert_shows("Acme");

    assert_eq!(page.try_open(&link).await, 404);
    assert_eq!(page.heading().text(), "This link doesn't work");
    page.save_for_axe();
}

#[tokio::test]
async fn an_invitation_lets_someone_join_and_works_only_once() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/settings/members?invite=people").await;
    owner.fill("Email address", "bo@acme.example");
    owner.group("Org roles").check("member");
    owner.press("Invite").await;
    owner.assert_notice("bo@acme.example invited.");
    let link = owner.find(".secret").text();
    owner.save_for_axe();

    let bo = acme.visitor();
    bo.open(&link).await;
    assert_eq!(bo.heading().text(), "Join Acme");
    bo.save_for_axe();
    bo.fill("Your name", "Bo");
    bo.fill("Password", "short");
    bo.press("Join").await;
    assert_eq!(bo.field("Password").attribute("aria-invalid"), "true");
    bo.field("Password").assert_described("8 characters");
    assert_eq!(bo.field("Your name").value(), "Bo");
    bo.fill("Password", PASSWORD);
    bo.press("Join").await;
    bo.assert_notice("Welcome.");

    assert_eq!(bo.try_open(&link).await, 404);
    owner.open("/settings/members?invite=people").await;
    owner.assert_lacks(secret(&link));
}

#[tokio::test]
async fn an_invitation_can_be_revoked() {
    let acme = acme().await;
    acme.create_teams_and_role().await;
    let body = json!({ "email": "cy@acme.example", "teams": ["SRE"], "orgRoles": ["member"] });
    let invitation = acme.rest.post("/invitations", body).await;
    let owner = acme.owner().await;
    owner.open("/settings/members?invite=people").await;
    owner.press("Revoke the invitation for cy@acme.example").await;
    owner.assert_notice("Invitation revoked.");
    assert_eq!(acme.visitor().try_open(invitation["url"].as_str().unwrap()).await, 404);
}
