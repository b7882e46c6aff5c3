//! Custom and ready-made actions in the settings.

use axum::http::Method;
use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval};
use super::policy_editor::scoped;
use super::steps::open_request;
use crate::driver::Page;

async fn archive_dns_change(page: &Page) {
    page.open_dialog("Archive action…", "Archive the action DNS change?").press("Archive action").await;
}

#[tokio::test]
async fn ready_made_action_is_turned_on_and_protected() {
    let acme = acme().await;
    acme.create_api_project().await;
    let approvers = [acme.join("Ana").await, acme.join("Bo").await];
    let owner = acme.owner().await;

    owner.open("/settings").await;
    owner.main().follow("Actions").await;
    owner.button("Turn on").containing("Terraform Apply").click().await;
    owner.assert_notice("Terraform Apply is on. Create a policy to require approval for it.");
    owner.save_for_axe();

    owner.find("table").named("Your actions").follow("Create policy").await;
    assert_eq!(owner.field("Actions").find("[selected]").text(), "Terraform Apply");
    assert_eq!(scoped(&owner).field("Environments").value(), "named:production");
    owner.fill("Approvals", "2");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");

    let request = open_request(&acme.rest, merged(deployment(), json!({ "action": "terraform.apply" }))).await;
    let path = format!("/requests/{}", request.id);
    for approver in approvers {
        assert_eq!(acme.rest.get(&path).await["state"], "pending");
        approver.rest().post(&format!("{path}/reviews"), json!({ "verdict": "approve" })).await;
    }
    assert_eq!(acme.rest.get(&path).await["state"], "approved");

    owner.open("/audit?kind=action.created").await;
    owner.main().follow("action terraform.apply").await;
    assert_eq!(owner.heading().text(), "Terraform Apply");
}

#[tokio::test]
async fn action_is_defined_changed_archived_and_restored() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;

    owner.open("/settings/actions").await;
    owner.follow("New action").await;
    owner.fill("Verb", "Change DNS records of");
    owner.group("Targets").uncheck("Environment");
    owner.group("Targets").check("Project");
    owner.press("Create action").await;
    owner.field("Key").assert_described("Enter a key");
    assert_eq!(owner.field("Verb").value(), "Change DNS records of");
    owner.fill("Key", "dns.change");
    owner.save_for_axe();
    owner.press("Create action").await;
    owner.assert_notice("The action Dns Change was created.");

    owner.fill("Name", "DNS change");
    owner.group("Risk").check("Critical");
    owner.save_for_axe();
    owner.press("Save action").await;
    owner.assert_notice("The action DNS change was saved.");
    let action = acme.rest.get("/actions/dns.change").await;
    assert_eq!(action["name"], "DNS change");
    assert_eq!(action["risk"], "critical");
    assert_eq!(action["targets"], json!(["project"]));
    assert_eq!(action["blockedByFreeze"], true);

    // An action can't be archived while a policy uses it.
    let policy = merged(one_approval(), json!({ "name": "DNS", "scope": "project", "actions": ["dns.change"] }));
    let policy = acme.bind(policy, json!({ "project": "api" })).await.policy;
    archive_dns_change(&owner).await;
    owner.find("[role=alert]").shown().assert_contains("The action wasn't archived");
    assert_eq!(acme.rest.call(Method::POST, &format!("/approval-policies/{policy}/archival"), None).await.0, 200);
    archive_dns_change(&owner).await;
    owner.assert_notice("The action DNS change was archived.");
    owner.save_for_axe();

    let option = owner.field("Action").find("option[value='dns.change']");
    owner.open("/requests/new").await;
    option.assert_absent();
    owner.open("/settings/actions/dns.change").await;
    owner.press("Restore action").await;
    owner.assert_notice("The action DNS change was restored.");
    owner.open("/requests/new").await;
    option.assert_shown();
}

#[tokio::test]
async fn member_who_cannot_manage_policies_sees_the_actions_read_only() {
    let acme = acme().await;
    for number in 1..=40 {
        acme.rest.post("/actions", json!({ "key": format!("job.run_{number}") })).await;
    }
    let ana = acme.join("Ana").await;

    ana.open("/settings/actions").await;
    ana.link("Job Run 17").assert_shown();
    ana.button("Turn on").assert_absent();
    assert_eq!(ana.try_open("/settings/new-action").await, 403);
}
