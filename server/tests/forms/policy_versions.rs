//! Saving, comparing and restoring the versions of a policy.

use serde_json::json;

use super::acme::{acme, merged, one_approval, two_approvals};
use super::policy_editor::preview;

#[tokio::test]
async fn each_save_creates_a_version_and_concurrent_edits_are_detected() {
    let acme = acme().await;
    let policy = acme.create("/approval-policies", one_approval()).await;
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.fill("Description", "What I think of it.");
    acme.rest.post(&format!("/approval-policies/{policy}/versions"), json!({ "policy": two_approvals() })).await;
    owner.press("Save new version").await;
    owner.assert_shows("Not saved. Someone else changed this policy");
    assert_eq!(owner.field("Description").value(), "What I think of it.");
    owner.save_for_axe();

    owner.press("Save new version").await;
    owner.assert_notice("Saved as version 3.");
    owner.follow("Compare all 3 versions").await;
    for text in ["created version 1", "saved version 2", "saved version 3"] {
        owner.main().assert_contains(text);
    }
    owner.save_for_axe();
}

#[tokio::test]
async fn two_versions_are_compared_and_an_earlier_one_is_restored() {
    let acme = acme().await;
    let policy = acme.protect_production(two_approvals()).await.policy;
    let versions = format!("/approval-policies/{policy}/versions");
    for description in ["", "Why not one."] {
        let policy = merged(one_approval(), json!({ "description": description }));
        acme.rest.post(&versions, json!({ "policy": policy })).await;
    }
    let owner = acme.owner().await;

    owner.open(&versions).await;
    let form = owner.find("form").named("Compare two versions");
    form.select("Old version", "Version 1");
    form.select("New version", "Version 2");
    form.press("Compare").await;
    assert_eq!(owner.url().query(), Some("from=1&to=2"));
    let comparison = owner.card("From version 1 to version 2");
    comparison.assert_contains("This version is weaker");
    comparison.assert_contains("1 (was: 2)");
    owner.save_for_axe();

    owner.open_dialog("Restore version 1", "Restore version 1?").press("Restore version 1").await;
    owner.assert_notice("Saved as version 4.");
    owner.card("Summary").assert_contains("2 approvals");
}

#[tokio::test]
async fn editor_warns_if_an_edit_weakens_the_policy() {
    let acme = acme().await;
    let policy = acme.protect_production(two_approvals()).await.policy;
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.fill("Approvals", "1");
    owner.press("Preview").await;
    preview(&owner).assert_contains("This version is weaker");
    owner.save_for_axe();
}

#[tokio::test]
async fn missing_reason_that_a_policy_requires_is_reported_at_its_field() {
    let acme = acme().await;
    let guard = json!({
        "name": "Guard",
        "actions": ["environment.policy_update"],
        "conditions": { "requireReason": true },
    });
    let policy = acme.protect_production(merged(one_approval(), guard)).await.policy;
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.fill("Description", "Why.");
    owner.press("Save new version").await;
    let alert = owner.find("[role=alert]").shown();
    alert.assert_contains("Fix 1 field to continue");
    assert_eq!(alert.link("Reason for this change: Guard requires a reason.").attribute("href"), "#reason");
    owner.field("Reason for this change").assert_described("Guard requires a reason.");
    assert_eq!(owner.field("Description").value(), "Why.");
    owner.save_for_axe();

    owner.fill("Reason for this change", "To be understood");
    owner.press("Save new version").await;
    owner.assert_shows("This change is waiting for approval");
}
