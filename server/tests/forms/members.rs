//! Settings for members, teams and org roles.

use axum::http::Method;
use serde_json::json;

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::steps::open_request;

async fn count_inactive_members(acme: &Installation) -> usize {
    let members = acme.rest.get("/members").await;
    members["items"].as_array().unwrap().iter().filter(|member| member["active"] == false).count()
}

#[tokio::test]
async fn a_team_is_created_edited_and_deleted() {
    let acme = acme().await;
    acme.join("Ana").await;
    let owner = acme.owner().await;
    owner.open("/settings/teams").await;
    owner.save_for_axe();
    owner.follow("New team").await;
    owner.fill("Name", "SRE");
    owner.group("Members").check("Ana");
    owner.press("Create team").await;
    owner.assert_notice("The team SRE was created.");

    owner.follow("SRE").await;
    assert!(owner.group("Members").field("Ana").is_checked());
    owner.fill("Name", "Reliability");
    owner.group("Members").check("olivia");
    owner.press("Save team").await;
    owner.assert_notice("The team Reliability was saved.");
    assert_eq!(owner.heading().text(), "Reliability");
    assert!(owner.group("Members").field("olivia").is_checked());

    owner.open_dialog("Delete team…", "Delete the team Reliability?").press("Delete team").await;
    owner.main().assert_shows("No teams yet");
}

#[tokio::test]
async fn an_org_role_grants_permissions_to_its_members_who_can_be_deactivated_and_reactivated() {
    let acme = acme().await;
    let ana = acme.join("Ana").await;
    let owner = acme.owner().await;
    owner.open("/settings/org-roles").await;
    owner.follow("New org role").await;
    owner.fill("Name", "tech-lead");
    owner.group("Permissions").check("audit.read");
    owner.save_for_axe();
    owner.press("Create org role").await;
    owner.assert_notice("The org role tech-lead was created.");

    assert_eq!(ana.try_open("/audit").await, 403);
    ana.save_for_axe();
    owner.open("/settings/members").await;
    owner.follow("Ana").await;
    owner.fill("Name", "Ana Ruiz");
    owner.group("Org roles").check("tech-lead");
    owner.press("Save member").await;
    owner.assert_notice("Ana Ruiz was saved.");
    ana.open("/audit").await;
    ana.main().assert_contains("Ana");

    owner.follow("Deactivate member…").await;
    owner.main().assert_shows("This change won't block any approvals");
    owner.press("Deactivate member").await;
    owner.assert_notice("Ana Ruiz was deactivated.");
    ana.open("/approvals").await;
    assert_eq!(ana.url().path(), "/login");
    owner.press("Reactivate member").await;
    owner.assert_notice("Ana Ruiz is active again.");
    assert_eq!(count_inactive_members(&acme).await, 0);

    // A role that a member holds can't be deleted.
    owner.open("/settings/org-roles").await;
    owner.follow("tech-lead").await;
    owner.open_dialog("Delete org role…", "Delete the org role tech-lead?").press("Delete org role").await;
    owner.find("[role=alert]").assert_shows("The org role wasn't deleted");
}

#[tokio::test]
async fn an_org_role_is_edited_and_deleted() {
    let acme = acme().await;
    let role = acme.create("/org-roles", json!({ "name": "tech-lead", "permissions": [] })).await;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/org-roles/{role}")).await;
    owner.fill("Name", "compliance");
    owner.group("Permissions").check("audit.read");
    owner.press("Save org role").await;
    owner.assert_notice("The org role compliance was saved.");
    assert_eq!(acme.rest.get(&format!("/org-roles/{role}")).await["permissions"], json!(["audit.read"]));

    owner.open_dialog("Delete org role…", "Delete the org role compliance?").press("Delete org role").await;
    owner.assert_notice("The org role was deleted.");
    owner.main().assert_lacks("compliance");
}

#[tokio::test]
async fn a_change_that_makes_a_policy_unsatisfiable_shows_a_warning_and_needs_confirmation() {
    let acme = acme().await;
    acme.create_teams_and_role().await;
    acme.join_as("Ana", &["member"], &["SRE"]).await;
    acme.join("Bo").await;
    let quorum = json!({ "minApprovals": 1, "requiredTeamIds": ["SRE"] });
    acme.protect_production(merged(one_approval(), json!({ "name": "SRE gate", "quorum": quorum }))).await;
    let request = open_request(&acme.rest, deployment()).await;

    let owner = acme.owner().await;
    owner.open("/settings/members").await;
    owner.follow("Ana").await;
    owner.group("Teams").uncheck("SRE");
    owner.press("Save member").await;
    owner.main().assert_shows("This change will block some approvals");
    assert!(!owner.group("Teams").field("SRE").is_checked());
    owner.save_for_axe();

    owner.open(owner.url().path()).await;
    owner.follow("Deactivate member…").await;
    assert_eq!(owner.heading().text(), "Deactivate Ana?");
    owner.main().assert_shows("This change will block some approvals");
    owner.main().link("SRE gate").assert_shown();
    assert_eq!(owner.main().link(&format!("#{} ", request.number)).attribute("href"), request.page);
    owner.save_for_axe();
    assert_eq!(count_inactive_members(&acme).await, 0);
    owner.press("Deactivate anyway").await;
    owner.assert_notice("Ana was deactivated.");
    assert_eq!(count_inactive_members(&acme).await, 1);
}

#[tokio::test]
async fn leavers_tokens_are_listed_until_someone_else_rotates_them_and_a_new_admin_stands_out() {
    let acme = acme().await;
    acme.join("Bo").await;
    let marcus = acme.join_as("Marcus", &["admin", "member"], &[]).await;
    let important = acme.rest.get("/audit-events?prominent=true").await;
    let subjects = Vec::from_iter(important["items"].as_array().unwrap().iter().map(|event| &event["subject"]));
    assert_eq!(subjects, ["member Marcus"]);

    let account = acme.create("/service-accounts", json!({ "name": "Deployments", "scopes": ["requests.open"] })).await;
    let tokens = format!("/service-accounts/{account}/tokens");
    marcus.rest().post(&tokens, json!({ "name": "jenkins" })).await;
    let owner = acme.owner().await.main();
    owner.rest().post(&tokens, json!({ "name": "drone" })).await;
    let id = acme.rest.get("/members?q=Marcus").await["items"][0]["id"].clone();
    let page = format!("/settings/members/{}", id.as_str().unwrap());
    owner.open(&format!("{page}/deactivate")).await;
    owner.assert_shows("They saw the secret of 1 token that keeps working");
    owner.assert_shows("jenkins, of Deployments");
    owner.assert_lacks("drone");
    owner.save_for_axe();
    owner.press("Deactivate member").await;

    owner.open(&page).await;
    owner.open_dialog("Rotate jenkins", "Rotate the secret of jenkins?").press("Rotate secret").await;
    assert_eq!(owner.path(), format!("/settings/service-accounts/{account}"));
    owner.assert_shows("csn_");
    owner.open(&page).await;
    owner.assert_shows("The secret from before its rotation works for now.");
    acme.site.clock.advance(chrono::TimeDelta::hours(25));
    let owner = acme.owner().await.main();
    owner.open(&page).await;
    owner.assert_lacks("jenkins");
}

#[tokio::test]
async fn an_invitation_whose_sender_left_is_marked_and_can_be_replaced() {
    let acme = acme().await;
    let ada = acme.join_as("Ada", &["admin"], &[]).await.rest();
    let old = ada.post("/invitations", json!({ "email": "kim@acme.example" })).await;
    let sender = format!("/members/{}", old["invitation"]["invitedBy"]["id"].as_str().unwrap());
    acme.rest.patch(&sender, json!({ "active": false })).await;

    let owner = acme.owner().await;
    owner.open("/settings/members").await;
    owner.card("Pending invitations").assert_shows("Ada can no longer send this invitation.");
    owner.save_for_axe();
    acme.rest.post("/invitations", json!({ "email": "kim@acme.example" })).await;
    owner.reload().await;
    owner.card("Pending invitations").assert_lacks("Ada");

    acme.rest.patch(&sender, json!({ "active": true })).await;
    assert_eq!(acme.visitor().try_open(old["url"].as_str().unwrap()).await, 404);
}

#[tokio::test]
async fn a_roles_page_names_what_keeps_it_from_being_deleted() {
    let acme = acme().await;
    let role = acme.create("/org-roles", json!({ "name": "lead", "permissions": [] })).await;
    acme.rest.post("/invitations", json!({ "email": "kim@acme.example", "orgRoles": ["lead"] })).await;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/org-roles/{role}")).await;
    owner.main().assert_shows("1 pending invitation has the role lead. Revoke it first.");
    assert_eq!(acme.rest.call(Method::DELETE, &format!("/org-roles/{role}"), None).await.0, 409);

    acme.join_as("Ana", &["lead"], &[]).await;
    owner.reload().await;
    owner.main().assert_shows("1 member has the role lead: Ana.");
}

#[tokio::test]
async fn an_admin_is_asked_before_giving_up_the_right_to_manage_members() {
    let acme = acme().await;
    let ada = acme.join_as("Ada", &["admin", "member"], &[]).await;
    ada.open("/settings/members").await;
    ada.main().follow("Ada").await;
    ada.group("Org roles").uncheck("admin");
    ada.press("Save member").await;
    ada.main().assert_shows("you can no longer manage members");
    ada.rest().get("/invitations").await;

    ada.check("Make this change");
    ada.press("Save member").await;
    assert_eq!(ada.rest().call(Method::GET, "/invitations", None).await.0, 403);
}
