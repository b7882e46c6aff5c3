//! The policy editor's scope, and the binding that it allows.

use serde_json::{Value, json};

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::policy_editor::{REQUIRED_TEAMS, bind_later, scoped, summary_row};
use crate::driver::Page;

/// Returns the policy whose page is open, and the names of its bindings.
async fn saved(acme: &Installation, page: &Page) -> (Value, Vec<String>) {
    let saved = acme.rest.get(&page.path()).await;
    let name = |binding: &Value| binding["name"].as_str().unwrap().to_owned();
    (saved["policy"].clone(), saved["bindings"].as_array().unwrap().iter().map(name).collect())
}

#[tokio::test]
async fn each_scope_can_be_saved_without_a_binding() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    for scope in ["Organization", "Project", "Cluster", "Environment"] {
        owner.open("/approval-policies/new").await;
        owner.fill("Name", scope);
        bind_later(&owner, scope);
        owner.press("Create policy").await;

        let (policy, bindings) = saved(&acme, &owner).await;
        assert_eq!(policy["scope"], scope.to_lowercase());
        assert!(bindings.is_empty());
    }
}

#[tokio::test]
async fn a_policy_for_staging_does_not_keep_production() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Staging");
    owner.group("Scope").check("Project");
    scoped(&owner).select("Bind to", "api");
    owner.group("Scope").check("Environment");
    scoped(&owner).select("Bind to", "api / staging");
    owner.press("Create policy").await;

    assert_eq!(saved(&acme, &owner).await.1, ["api / staging"]);
    let to_staging = merged(deployment(), json!({ "target": { "project": "api", "environment": "staging" } }));
    assert_eq!(acme.rest.post("/requests", to_staging).await["state"], "pending");
    assert_eq!(acme.rest.post("/requests", deployment()).await["state"], "approved");
}

#[tokio::test]
async fn summary_warns_of_a_binding_where_the_conditions_never_hold() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Production");
    bind_later(&owner, "Organization");
    owner.press("Create policy").await;

    owner.follow("Edit").await;
    owner.group("Scope").check("Environment");
    scoped(&owner).select("Bind to", "api / staging");
    owner.press("Preview").await;
    owner.card("Summary").assert_contains("This policy wouldn't apply in api / staging");
    scoped(&owner).select("Bind to", "api / production");
    owner.press("Preview").await;
    owner.card("Summary").assert_lacks("wouldn't apply");
}

#[tokio::test]
async fn a_missing_choice_is_reported_with_the_other_errors() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new").await;
    owner.group("Scope").check("Project");
    owner.check("Test mode");
    owner.press("Create policy").await;
    let errors = owner.find("[role=alert] li").texts();
    assert_eq!(errors, ["Enter a name.", "Bind to: Choose the project, or set “Binding” to “Not yet”."]);
    scoped(&owner).field("Bind to").assert_described("Choose the project");
    owner.save_for_axe();

    owner.fill("Name", "Trial");
    owner.press("Create policy").await;
    assert_eq!(acme.rest.get("/approval-policies").await["items"], json!([]));

    scoped(&owner).select("Bind to", "api");
    owner.press("Preview").await;
    assert_eq!(summary_row(&owner, "Bound to"), "api · test mode");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created in test mode.");
}

#[tokio::test]
async fn with_nothing_to_choose_the_policy_is_saved_unbound() {
    let acme = acme().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new?preset=cluster-operations").await;
    scoped(&owner).containing("Bind to").assert_contains("No clusters yet.");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created. Choose where it applies");
    assert_eq!(saved(&acme, &owner).await.0["scope"], "cluster");
}

#[tokio::test]
async fn an_unbound_policy_can_change_its_scope_and_a_bound_one_gains_bindings() {
    let acme = acme().await;
    acme.create_api_project().await;
    let policy = acme.create("/approval-policies", merged(one_approval(), json!({ "scope": "organization" }))).await;
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    assert_eq!(scoped(&owner).field("Bind to").find("[selected]").text(), "Nothing yet");
    owner.group("Binding").assert_absent();
    owner.group("Scope").check("Environment");
    scoped(&owner).select("Bind to", "api / production");
    owner.press("Save new version").await;

    owner.follow("Edit").await;
    owner.group("Scope").assert_absent();
    owner.card("Save and bind").assert_contains("api / production");
    assert_eq!(owner.field("Also bind to").find("option").texts(), ["Nothing else", "api / staging"]);
    owner.select("Also bind to", "api / staging");
    owner.save_for_axe();
    owner.press("Save new version").await;
    assert_eq!(saved(&acme, &owner).await.1.len(), 2);
}

#[tokio::test]
async fn a_new_policy_asks_for_a_reason_only_if_policy_changes_need_approval() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approval-policies/new").await;
    owner.field("Reason for this change").assert_absent();

    acme.protect_production(merged(one_approval(), json!({ "actions": ["environment.policy_update"] }))).await;
    owner.reload().await;
    owner.field("Reason for this change").assert_shown();
}

#[tokio::test]
async fn the_quorum_example_is_typed_with_the_scope_environment() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create_teams_and_role().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Production Deploy Gate");
    owner.group("Scope").check("Environment");
    owner.fill("Approvals", "2");
    owner.group(REQUIRED_TEAMS).check("SRE");
    owner.expand("Different teams, roles and people");
    owner.fill("Different teams", "2");
    owner.group("One person from each role").check("tech-lead");
    scoped(&owner).select("Bind to", "api / production");
    owner.press("Create policy").await;

    let quorum = "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead";
    assert_eq!(summary_row(&owner, "Quorum"), quorum);
    assert_eq!(acme.rest.post("/requests", deployment()).await["state"], "pending");
}
