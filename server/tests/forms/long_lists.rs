//! Pages that would list hundreds of things show a part, and lead to the rest.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval};

#[tokio::test]
async fn tokens_have_pages() {
    let acme = acme().await;
    for number in 0..55 {
        acme.rest.post("/tokens", json!({ "name": format!("Job {number}."), "scopes": ["requests.read"] })).await;
    }
    let owner = acme.owner().await.main();
    owner.open("/settings/tokens").await;
    assert_eq!(owner.find("tbody tr").count(), 50);
    owner.assert_contains("Job 5.");
    owner.assert_lacks("Job 4.");

    owner.follow("Older").await;
    owner.assert_contains("Job 4.");
    owner.assert_lacks("Job 5.");
    owner.follow("Newest").await;
    owner.assert_contains("Job 54.");

    for after in ["junk", "00000000-0000-7000-8000-000000000000"] {
        owner.open(&format!("/settings/tokens?after={after}")).await;
        owner.assert_contains("Job 54.");
    }
}

#[tokio::test]
async fn change_that_weakens_comes_first_among_many() {
    let acme = acme().await;
    acme.join("Ana").await;
    acme.protect_production(merged(one_approval(), json!({ "name": "Zulu" }))).await;
    let policies = (0..40).map(|number| merged(one_approval(), json!({ "name": format!("New {number}") })));
    let file = json!({ "policies": Vec::from_iter(policies), "bindings": [] });
    let pending = acme.rest.put("/policy-set?prune=true&reason=Start+again", file).await;

    let owner = acme.owner().await.main();
    owner.open(&format!("/approvals/{}", pending["request"].as_str().unwrap())).await;
    let changes = owner.card("Changes to policies");
    changes.assert_contains("changes, in 2 parts. At least");
    changes.assert_contains("Changes 1 to 25 of");
    changes.find("li").nth(0).assert_contains("Zulu");
    changes.follow("Next changes").await;
    changes.assert_contains("Changes 26 to");
    changes.assert_lacks("Zulu");
}

#[tokio::test]
async fn every_environment_and_policy_of_many_can_be_reached() {
    let acme = acme().await;
    let api = acme.create_api_project().await;
    acme.create("/projects", json!({ "slug": "web", "name": "Web" })).await;
    for number in 0..200 {
        acme.create("/environments", json!({ "project": "web", "name": format!("preview-{number}") })).await;
    }
    for number in 0..15 {
        let policy =
            merged(one_approval(), json!({ "name": format!("Other {number}"), "actions": ["rollback.execute"] }));
        acme.bind(policy, json!({ "environment": "web/preview-0" })).await;
    }
    let owner = acme.owner().await.main();

    owner.open("/audit").await;
    owner.find("#resource").assert_lacks("api / production");
    owner.open(&format!("/audit?resource=project:{}", api.project)).await;
    owner.find("#resource").assert_contains("api / production");
    owner.find("#resource").assert_lacks("web / preview-7");
    owner.open(&format!("/audit/report?project={}", api.project)).await;
    owner.find("#environment").assert_contains("api / production");
    owner.find("#environment").assert_lacks("web / preview-7");

    owner.open(&format!("/simulator?action=release.deploy&environment={}", api.production)).await;
    assert_eq!([owner.find("#project").value(), owner.find("#environment").value()], ["api", "production"]);
    owner.fill("Environment", "staging");
    owner.press("Simulate").await;
    owner.assert_contains("api / staging");
    owner.assert_contains("3 more policies");
    assert_eq!(owner.find("a").containing("Other ").count(), 15);
}

#[tokio::test]
async fn among_hundreds_of_members_a_person_is_typed() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    for number in 0..201 {
        acme.join(&format!("Colleague{number}")).await;
    }
    let page = acme.owner().await;
    let owner = page.main();

    owner.open("/settings/teams/new").await;
    assert_eq!(owner.find("input[type=checkbox]").count(), 0);
    owner.fill("Name", "Search");
    owner.fill("Add members", "Colleague7, colleague200@acme.example, Colleague999");
    owner.press("Create team").await;
    owner.assert_contains("Colleague999");
    owner.fill("Add members", "Colleague7, colleague200@acme.example");
    owner.press("Create team").await;
    owner.follow("Search").await;
    owner.uncheck("Colleague7");
    owner.fill("Add members", "Colleague8");
    owner.press("Save team").await;
    let team = &acme.rest.get("/teams").await["items"][0];
    let names = Vec::from_iter(team["members"].as_array().unwrap().iter().map(|member| &member["name"]));
    assert_eq!(names, ["Colleague200", "Colleague8"]);

    let request = acme.rest.post("/requests", deployment()).await;
    owner.open(&format!("/approvals/{}", request["id"].as_str().unwrap())).await;
    owner.expand("Ask an approver");
    owner.fill("Approver's name or email address", "Colleague999");
    owner.press("Ask for approval").await;
    owner.find("#approver-error").assert_contains("Colleague999");
    owner.fill("Approver's name or email address", "colleague8@acme.example");
    owner.press("Ask for approval").await;
    page.assert_notice(&format!("You asked Colleague8 to review #{}.", request["number"]));
}
