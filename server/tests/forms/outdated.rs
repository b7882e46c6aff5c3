//! No form undoes a change that was made after its page was opened.

use std::collections::BTreeSet;

use serde_json::json;

use super::acme::{Installation, acme, merged, one_approval};
use super::production::freeze;
use super::slack::connect_slack;
use crate::driver::Page;

/// Forms whose name suggests an edit, but that send only what the user changed, or only a secret.
const SEND_ONLY_THE_CHANGE: [&str; 4] = [
    "/forms/accounts/set-up",
    "/forms/bindings/set-mode",
    "/forms/service-accounts/save-host-token",
    "/forms/service-accounts/set-access",
];

#[derive(Clone, Copy)]
enum Edit {
    /// A field's label, the newer text, and the text in the older form.
    Text(&'static str, &'static str, &'static str),
    /// The label of a checkbox or a radio button, which the older form leaves as it was.
    Toggle(&'static str),
}

const NAME: Edit = Edit::Text("Name", "newer", "older");

/// Creates one of each record, and returns each form's page, button and edit.
async fn create_records(acme: &Installation) -> Vec<(String, &'static str, Edit)> {
    let api = acme.create_api_project().await;
    let ana = acme.join("Ana").await.rest().get("/session").await["member"]["id"].as_str().unwrap().to_owned();
    let team = acme.create("/teams", json!({ "name": "SRE" })).await;
    let role = acme.create("/org-roles", json!({ "name": "lead", "permissions": [] })).await;
    let account = acme.create("/service-accounts", json!({ "name": "CI", "scopes": ["requests.open"] })).await;
    let cluster = acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    let policy = acme.create("/approval-policies", one_approval()).await;
    let schedule = acme.create("/schedules", merged(freeze(), json!({ "bindings": [], "environments": [] }))).await;
    let url = "http://127.0.0.1:9/hook";
    let webhook =
        acme.rest.post("/webhooks", json!({ "name": "Hook", "url": url, "events": ["request.opened"] })).await;
    let webhook = webhook["webhook"]["id"].as_str().unwrap();
    acme.rest.post("/executors", json!({ "project": "api", "url": url })).await;
    acme.rest.post("/actions", json!({ "key": "db.migrate", "name": "Migrate", "targets": ["project"] })).await;

    let project = format!("/settings/projects/{}", api.project);
    let organization = || "/settings/organization".to_owned();
    vec![
        (format!("/settings/members/{ana}"), "Save member", Edit::Toggle("auditor")),
        (format!("/settings/teams/{team}"), "Save team", Edit::Toggle("Ana")),
        (format!("/settings/org-roles/{role}"), "Save org role", Edit::Toggle("members.manage")),
        (format!("/settings/service-accounts/{account}"), "Save service account", Edit::Toggle("Active")),
        (project.clone(), "Save project", NAME),
        (project.clone(), "Save access", Edit::Toggle("Restricted")),
        (project, "Save executor", Edit::Text("Time limit", "11", "12")),
        (format!("/settings/environments/{}", api.staging), "Save environment", NAME),
        (format!("/settings/clusters/{cluster}"), "Save cluster", NAME),
        (
            format!("/settings/clusters/{cluster}/gate"),
            "Save gate",
            Edit::Text("Namespaces", "a = api/production", "b = api/production"),
        ),
        ("/settings/actions/db.migrate".to_owned(), "Save action", NAME),
        (format!("/approval-policies/{policy}/edit"), "Save new version", NAME),
        (format!("/schedules/{schedule}/edit"), "Save schedule", Edit::Text("Description", "newer", "older")),
        (format!("/settings/webhooks/{webhook}"), "Save webhook", NAME),
        (organization(), "Save organization", NAME),
        (organization(), "Save limits", Edit::Text("Shortest session", "20", "25")),
        (organization(), "Save retention", Edit::Text("Remove after", "11", "12")),
        (organization(), "Save message settings", Edit::Toggle("Summarize what a payload changes")),
        ("/account".to_owned(), "Save names", Edit::Text("GitHub user name", "newer", "older")),
        ("/account".to_owned(), "Save notifications", Edit::Toggle("Someone comments")),
        ("/account".to_owned(), "Save Slack settings", Edit::Toggle("Someone comments")),
    ]
}

#[tokio::test]
async fn every_form_that_edits_a_record_refuses_to_undo_a_newer_change() {
    let (acme, owner, _) = connect_slack().await;
    let mut tested = BTreeSet::from(SEND_ONLY_THE_CHANGE.map(str::to_owned));
    for (path, button, edit) in create_records(&acme).await {
        println!("{button}");
        tested.insert(assert_keeps_newer_change(&owner, &path, button, edit).await);
    }

    let is_edit =
        |path: &&str| ["/update", "/save", "/set", "/preferences", "/kinds"].iter().any(|verb| path.contains(verb));
    let edits = server_fn::axum::server_fn_paths().map(|(path, _)| path).filter(is_edit);
    assert_eq!(BTreeSet::from_iter(edits.map(str::to_owned)), tested);
}

/// Returns the path that the form posts to.
async fn assert_keeps_newer_change(owner: &Page, path: &str, button: &str, edit: Edit) -> String {
    let tabs = [owner.new_tab(), owner.new_tab()];
    let [older, newer] = tabs.each_ref().map(|tab| tab.main().find("form").containing(button));
    let read = |form: &Page| match edit {
        Edit::Text(label, ..) => form.field(label).value(),
        Edit::Toggle(label) => form.field(label).is_checked().to_string(),
    };
    older.open(path).await;
    newer.open(path).await;
    let action = older.attribute("action");

    match edit {
        Edit::Text(label, newer_text, older_text) => {
            newer.fill(label, newer_text);
            older.fill(label, older_text);
        }
        Edit::Toggle(label) if newer.field(label).is_checked() => newer.uncheck(label),
        Edit::Toggle(label) => newer.check(label),
    }
    let [typed, saved] = [&older, &newer].map(read);
    newer.press(button).await;

    older.press(button).await;
    tabs[0].assert_notice("Someone");
    assert_eq!(read(&older), typed);
    newer.open(path).await;
    assert_eq!(read(&newer), saved);

    // The user has been told, and can now replace the change.
    older.press(button).await;
    newer.open(path).await;
    assert_eq!(read(&newer), typed);
    action
}

#[tokio::test]
async fn a_form_that_is_refused_for_another_reason_stays_outdated() {
    let acme = acme().await;
    let team = acme.create("/teams", json!({ "name": "SRE" })).await;
    acme.join("Ana").await;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/teams/{team}")).await;
    owner.fill("Name", "");
    owner.press("Save team").await;
    owner.assert_notice("Fix 1 field");

    acme.rest.put(&format!("/teams/{team}"), json!({ "name": "SRE", "members": ["ana@acme.example"] })).await;
    owner.fill("Name", "Reliability");
    owner.press("Save team").await;
    owner.assert_notice("Someone changed this after you opened the page.");
    owner.save_for_axe();
    assert_eq!(acme.rest.get(&format!("/teams/{team}")).await["members"][0]["name"], "Ana");
}
