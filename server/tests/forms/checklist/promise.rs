//! Single people against the checklist's setup, and what they can still do alone.

use std::collections::BTreeSet;

use axum::http::Method;
use governance::Action;
use governance::organization::action::Actions;
use serde_json::{Value, json};

use super::{
    approve_change, command_on, deployment, follow_checklist, host_production, id_of, list, production_path,
    request_body,
};
use crate::forms::acme::{Installation, merged};
use crate::forms::steps::{open_request, reject};
use crate::site::PASSWORD;

fn production_targets() -> [Value; 8] {
    [
        json!({ "project": "till" }),
        json!({ "project": "till", "environment": "production" }),
        json!({ "project": "till", "environment": "prod-eu" }),
        json!({ "project": "till", "environment": "prod-eu", "cluster": "prod-us" }),
        json!({ "project": "till", "cluster": "eu-1" }),
        json!({ "cluster": "eu-1" }),
        json!({ "project": "till", "cluster": "prod-us" }),
        json!({ "cluster": "prod-us" }),
    ]
}

async fn delete_production(acme: &Installation) {
    acme.rest.delete(&production_path(acme).await).await;
}

async fn unbind_example(acme: &Installation) -> Value {
    let bindings = list(acme, "/policy-bindings").await;
    let binding = bindings.iter().find(|binding| binding.to_string().contains("Production Deploy Gate")).unwrap();
    acme.rest.delete(&format!("/policy-bindings/{}", id_of(binding))).await
}

#[tokio::test]
async fn no_built_in_role_runs_anything_in_production_alone() {
    let acme = follow_checklist().await;
    host_production(&acme).await;
    acme.create("/environments", json!({ "project": "till", "name": "prod-eu" })).await;
    acme.join_as("Ruth", &["auditor"], &[]).await;
    let bindings = list(&acme, "/policy-bindings").await;
    let mut actions = Vec::from_iter(Actions::default().all().map(|definition| definition.action));
    actions.retain(|action| *action != Action::BreakGlassInitiate);

    let mut waiting = BTreeSet::new();
    for name in ["olivia", "ada", "mel", "ruth"] {
        let person = acme.logged_in(&format!("{name}@acme.example"), PASSWORD).await.rest();
        let mut expect_nothing_to_run = |action: Action, status: u16, state: &Value| {
            assert!([403, 422].contains(&status) || state == "pending", "{name}, {action}: {status} {state}");
            waiting.extend((state == "pending").then_some(action));
        };
        for action in &actions {
            for target in production_targets() {
                let body = request_body(action.key(), target);
                let (status, request) = person.call(Method::POST, "/requests", Some(body)).await;
                expect_nothing_to_run(*action, status, &request["state"]);
            }
        }
        // Only a change of policies requests `environment.policy_update`.
        for binding in &bindings {
            let (status, change) =
                person.call(Method::DELETE, &format!("/policy-bindings/{}", id_of(binding)), None).await;
            expect_nothing_to_run(Action::EnvironmentPolicyUpdate, status, &change["outcome"]);
        }
    }
    assert_eq!(waiting, BTreeSet::from_iter(actions), "someone can request each action");
}

#[tokio::test]
async fn unbinding_still_waits_after_production_is_deleted() {
    let acme = follow_checklist().await;
    delete_production(&acme).await;
    acme.rest.delete("/clusters/prod-us").await;
    assert_eq!(unbind_example(&acme).await["outcome"], "pending");
}

#[tokio::test]
async fn deleting_the_project_takes_two_approvals_and_is_a_change_in_production() {
    for is_production_deleted in [false, true] {
        let acme = follow_checklist().await;
        service::audit::installation_key(&acme.site.system).await.unwrap();
        if is_production_deleted {
            delete_production(&acme).await;
        }
        let deletion = open_request(&acme.rest, request_body("project.delete", json!({ "project": "till" }))).await;

        for (name, state) in [("ada", "pending"), ("sam", "succeeded")] {
            let approver = acme.logged_in(&format!("{name}@acme.example"), PASSWORD).await.rest();
            approver.post(&format!("/requests/{}/reviews", deletion.id), json!({ "verdict": "approve" })).await;
            assert_eq!(acme.rest.get(&format!("/requests/{}", deletion.id)).await["state"], state);
        }
        let report = acme.rest.get("/audit-events/report").await;
        assert_eq!(report["counts"]["changes"]["production"], 1, "{report}");

        acme.create("/projects", json!({ "slug": "till", "name": "Till" })).await;
        let blue = json!({ "project": "till", "name": "blue", "aliases": ["production"] });
        assert_eq!(acme.rest.call(Method::POST, "/environments", Some(blue)).await.0, 409);
        acme.create("/environments", json!({ "project": "till", "name": "production" })).await;
        assert_eq!(acme.rest.post("/requests", deployment()).await["state"], "pending");
    }
}

#[tokio::test]
async fn a_preview_and_a_project_that_never_had_production_are_deleted_at_once() {
    let acme = follow_checklist().await;
    let preview = acme.create("/environments", json!({ "project": "till", "name": "pr-12" })).await;
    assert_eq!(acme.rest.call(Method::DELETE, &format!("/environments/{preview}"), None).await.0, 204);

    let lab = acme.create("/projects", json!({ "slug": "lab", "name": "Lab" })).await;
    acme.create("/environments", json!({ "project": "lab", "name": "staging" })).await;
    assert_eq!(acme.rest.delete(&format!("/projects/{lab}")).await["outcome"], "done");
}

#[tokio::test]
async fn a_cluster_that_counts_as_nothing_is_a_gap_on_the_home_page_until_it_is_closed() {
    let acme = follow_checklist().await;
    acme.create("/clusters", json!({ "slug": "prod-eu", "name": "Europe", "environment": null })).await;
    let command = command_on("prod-eu");
    assert_eq!(acme.rest.post("/requests", command.clone()).await["state"], "approved");

    let owner = acme.owner().await.main();
    owner.open("/").await;
    owner.assert_contains("1 production cluster can be changed without approval");
    owner.follow("View environments").await;
    owner.follow("Close this gap…").await;
    owner.press("Count as production").await;

    assert_eq!(acme.rest.post("/requests", command).await["state"], "pending");
    owner.open("/").await;
    owner.assert_lacks("can be changed without approval");
}

#[tokio::test]
async fn the_cluster_form_follows_the_name_unless_you_choose_otherwise() {
    let acme = follow_checklist().await;
    let owner = acme.owner().await.main();
    for (name, slug, choice, counts_as) in [
        ("Main", "production", None, json!("production")),
        ("Production EU", "eu-1", None, json!("production")),
        ("Lab", "pre-prod", None, Value::Null),
        ("Live Streaming Lab", "streaming", Some("No environment"), Value::Null),
    ] {
        owner.open("/settings/clusters/new").await;
        owner.fill("Name", name);
        owner.fill("Slug", slug);
        if let Some(choice) = choice {
            owner.select("Counts as environment", choice);
        }
        owner.press("Create cluster").await;
        assert_eq!(acme.rest.get(&format!("/clusters/{slug}")).await["environment"], counts_as, "{slug}");
    }
}

#[tokio::test]
async fn a_request_is_cancelled_with_its_environment_and_still_names_it() {
    let acme = follow_checklist().await;
    let request = open_request(&acme.rest, merged(deployment(), json!({ "reason": "Fix checkout" }))).await;
    delete_production(&acme).await;

    let sam = acme.logged_in("sam@acme.example", PASSWORD).await.main();
    sam.open("/approvals").await;
    sam.assert_lacks("Fix checkout");
    sam.open(&request.page).await;
    sam.assert_contains("Cancelled");
    sam.assert_contains("The environment till / production was deleted");
    sam.find(".request-action").assert_contains("till / production");
    sam.button("Approve").assert_absent();
}

#[tokio::test]
async fn a_rejected_unbinding_says_what_it_would_have_done() {
    const CHANGE: &str = "Unbind Production Deploy Gate";
    let acme = follow_checklist().await;
    let page = format!("/approvals/{}", unbind_example(&acme).await["request"].as_str().unwrap());
    let ada = acme.logged_in("ada@acme.example", PASSWORD).await;
    ada.open(&page).await;
    reject(&ada, "We need it").await;

    // The words must not depend on the binding, which a later change removes.
    let second = unbind_example(&acme).await;
    assert_eq!(approve_change(&acme, &second, &["ada", "sam"]).await, "succeeded");

    ada.open(&page).await;
    ada.card("Changes to policies").assert_contains(CHANGE);
    assert!(!ada.find("details").containing("\"unbind\"").nth(0).has_attribute("open"), "the JSON is folded away");
    ada.open("/approvals?view=decided&status=rejected").await;
    ada.find(".row-changes").assert_contains(CHANGE);
    ada.open("/audit").await;
    ada.find("li").containing("Ada rejected").assert_contains(CHANGE);
}
