//! Actions that Countersign runs itself are subject to policies like any other.

use axum::http::Method;
use serde_json::{Value, json};

use super::acme::{acme, deployment, merged, one_approval};
use super::steps::approve_and_confirm;
use crate::driver::Page;

const LOCKOUT_FIELD: &str = "Type “I understand” to do it anyway";

/// Requires one approval to freeze or unfreeze an environment, or to change its policies.
fn guard_policy() -> Value {
    let actions = ["environment.freeze", "environment.unfreeze", "environment.policy_update"];
    merged(one_approval(), json!({ "name": "Guard", "actions": actions }))
}

/// Covers its own removal and break-glass too, so it would lock out a lone owner.
fn all_actions_policy() -> Value {
    json!({ "name": "Everything", "scope": "organization", "exceptActions": [], "quorum": { "minApprovals": 1 } })
}

fn deploy_policy() -> Value {
    merged(one_approval(), json!({ "name": "Deploys" }))
}

fn production() -> Value {
    json!({ "environment": "api/production" })
}

/// Expects that the submitted change needs approval, and returns the path of its request.
#[track_caller]
fn pending_change(page: &Page) -> String {
    page.assert_notice("This change is waiting for approval");
    page.main().link("request #").attribute("href")
}

async fn approve(page: &Page) {
    page.press("Approve #").await;
    page.assert_notice("Countersign has run it.");
}

#[tokio::test]
async fn freeze_waits_for_approval_then_takes_effect_and_blocks_deployments() {
    let acme = acme().await;
    let environment = acme.create_api_project().await.production;
    acme.bind(guard_policy(), production()).await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;
    let settings = format!("/settings/environments/{environment}");

    owner.open(&settings).await;
    owner.fill("Reason", "Quarter-end close");
    owner.press("Freeze production").await;
    owner.save_for_axe();
    assert_eq!(acme.rest.get(&format!("/environments/{environment}")).await.get("freeze"), None);

    bo.open(&pending_change(&owner)).await;
    approve(&bo).await;
    bo.main().assert_contains("Countersign ran this · ");
    owner.open(&settings).await;
    owner.main().assert_contains("Quarter-end close");
    owner.save_for_axe();
    assert_eq!(acme.rest.call(Method::POST, "/requests", Some(deployment())).await.0, 422);

    owner.press("Unfreeze production").await;
    bo.open(&pending_change(&owner)).await;
    approve(&bo).await;
    assert_eq!(acme.rest.call(Method::POST, "/requests", Some(deployment())).await.0, 201);
}

#[tokio::test]
async fn freeze_that_needs_no_approval_takes_effect_at_once() {
    let acme = acme().await;
    let staging = acme.create_api_project().await.staging;
    let owner = acme.owner().await;

    owner.open(&format!("/settings/environments/{staging}")).await;
    owner.press("Freeze staging").await;
    owner.assert_notice("Environment frozen.");
    owner.press("Unfreeze staging").await;
    owner.assert_notice("Environment unfrozen.");
}

#[tokio::test]
async fn change_of_bindings_waits_for_approval_and_then_takes_effect() {
    let acme = acme().await;
    let environment = acme.create_api_project().await.production;
    let policy = acme.bind(deploy_policy(), production()).await.policy;
    acme.bind(guard_policy(), production()).await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;
    let row = owner.find("tr").containing("api / production");

    owner.open(&format!("/approval-policies/{policy}")).await;
    let dialog = row.open_dialog("Unbind", "Unbind Deploys from api / production?");
    dialog.fill("Reason", "The project moves away.");
    dialog.press("Unbind").await;
    row.assert_contains("Enforced");

    bo.open(&pending_change(&owner)).await;
    approve(&bo).await;
    owner.open(&format!("/approval-policies/{policy}")).await;
    row.assert_absent();
    owner.open(&format!("/resources/environment/{environment}")).await;
    owner.main().assert_contains("Guard");
    owner.card("Bound here").assert_lacks("Deploys");
    owner.save_for_axe();
}

#[tokio::test]
async fn new_version_of_a_policy_waits_for_approval_and_the_approver_sees_what_it_weakens() {
    let acme = acme().await;
    let strict = merged(deploy_policy(), json!({ "quorum": { "minApprovals": 2 } }));
    let policy = format!("/approval-policies/{}", acme.protect_production(strict).await.policy);
    acme.bind(guard_policy(), production()).await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;

    owner.open(&format!("{policy}/edit")).await;
    owner.fill("Approvals", "1");
    owner.fill("Reason for this change", "Two are too many.");
    owner.press("Save new version").await;
    owner.card("Summary").assert_contains("2 approvals");
    owner.save_for_axe();

    bo.open(&pending_change(&owner)).await;
    let changes = bo.card("Changes to policies");
    changes.assert_contains("Save version 2 of Deploys");
    changes.assert_contains("Weaker");
    changes.assert_contains("1 (was: 2)");
    bo.main().assert_contains("Two are too many.");
    bo.save_for_axe();
    approve(&bo).await;
    assert_eq!(acme.rest.get(&policy).await["policy"]["quorum"]["minApprovals"], 1);
    owner.open(&policy).await;
    owner.card("Summary").assert_contains("1 approval");
}

#[tokio::test]
async fn unprotected_binding_changes_at_once_and_archiving_its_policy_removes_it() {
    let acme = acme().await;
    let policy = acme.protect_production(deploy_policy()).await.policy;
    let owner = acme.owner().await;
    let row = owner.find("tr").containing("api / production");

    owner.open(&format!("/approval-policies/{policy}")).await;
    row.open_dialog("Switch to test mode", "Switch Deploys").press("Switch to test mode").await;
    row.assert_contains("Test mode");

    let dialog = owner.main().open_dialog("Archive policy…", "Archive Deploys?");
    dialog.assert_contains("It stops applying to 1 target.");
    dialog.press("Archive policy").await;
    owner.assert_notice("Policy archived.");
    owner.open("/approval-policies?archived=true").await;
    owner.main().assert_contains("Deploys");
    assert_eq!(acme.rest.get(&format!("/policy-bindings?policy={policy}")).await["items"], json!([]));
}

#[tokio::test]
async fn deleting_a_project_waits_for_approval_if_a_policy_requires_it() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    let no_deletions = json!({ "name": "No deletions", "scope": "project", "actions": ["project.delete"] });
    acme.bind(merged(one_approval(), no_deletions), json!({ "project": "api" })).await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;

    owner.open(&format!("/settings/projects/{project}")).await;
    let dialog = owner.open_dialog("Delete project…", "Delete the project Public API?");
    dialog.fill("Reason", "No one calls it.");
    dialog.press("Delete project").await;

    bo.open(&pending_change(&owner)).await;
    approve_and_confirm(&bo).await;
    bo.assert_notice("Countersign has run it.");
    assert_eq!(acme.rest.call(Method::GET, &format!("/projects/{project}"), None).await.0, 404);
}

#[tokio::test]
async fn lone_owner_can_unbind_the_off_hours_example_at_night() {
    let acme = acme().await;
    acme.site.clock.advance(chrono::TimeDelta::hours(3 * 24 + 14));
    let owner = acme.owner().await;

    owner.open("/approval-policies/new?preset=off-hours-change-gate").await;
    assert_eq!(owner.field("Actions").value(), "except:environment.policy_update,break_glass.initiate");
    assert!(owner.group("Scope").field("Organization").is_checked());
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");

    let row = owner.find("tr").containing("organization");
    row.open_dialog("Unbind", "Unbind Off-Hours Change Gate").press("Unbind").await;
    owner.assert_notice("Unbound.");
}

#[tokio::test]
async fn binding_a_policy_that_would_lock_out_its_owner_needs_a_typed_confirmation() {
    let acme = acme().await;
    let policy = acme.create("/approval-policies", all_actions_policy()).await;
    let owner = acme.owner().await;
    let main = owner.main();

    owner.open(&format!("/approval-policies/{policy}")).await;
    owner.press("Bind").await;
    main.assert_contains(
        "No one could change or remove this policy, or start break-glass, until more people can approve",
    );
    owner.save_for_axe();

    owner.press("Bind").await;
    main.assert_contains("This could lock you out");
    main.assert_lacks("The policy wasn't bound");

    owner.fill(LOCKOUT_FIELD, "I understand");
    owner.press("Bind").await;
    owner.assert_notice("Bound.");
}

#[tokio::test]
async fn lockout_caused_by_a_dialog_is_confirmed_on_the_page() {
    let acme = acme().await;
    let policy = acme.bind(all_actions_policy(), json!({ "organization": true, "mode": "observe" })).await.policy;
    let owner = acme.owner().await;
    let row = owner.find("tr").containing("organization");

    owner.open(&format!("/approval-policies/{policy}")).await;
    let dialog = row.open_dialog("Enforce", "Enforce Everything");
    dialog.fill("Reason", "The audit asks for it");
    dialog.press("Enforce").await;

    let question = owner.main().find("form").containing("This could lock you out");
    question.fill(LOCKOUT_FIELD, "yes");
    question.press("Enforce").await;
    question.field(LOCKOUT_FIELD).assert_described("Type “I understand” to continue");
    assert_eq!(question.field(LOCKOUT_FIELD).value(), "yes");
    owner.save_for_axe();

    question.fill(LOCKOUT_FIELD, "I understand");
    question.press("Enforce").await;
    owner.assert_notice("Enforced. New requests need this approval.");
    row.assert_contains("Enforced");
}
