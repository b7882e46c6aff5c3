//! The first job of a new owner: production needs two people, one of them from SRE.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval};

#[tokio::test]
async fn example_protects_production_in_three_clicks_before_there_is_a_team_or_an_environment() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;

    owner.find("nav").link("Policies").nth(0).click().await;
    owner.link("Use example").containing("Production Deploy Gate").click().await;
    assert_eq!(owner.field("Where it applies").value(), "named:production");
    owner.main().assert_contains(
        "Covers every environment that is named or counts as production, in all projects. New ones are included.",
    );
    assert_eq!(owner.field("New team").value(), "SRE");
    owner.save_for_axe();
    owner.press("Create policy").await;
    owner.assert_notice("Policy created. It applies to new requests from now on.");
    owner.main().assert_lacks("Never active");
    owner.save_for_axe();

    acme.create_api_project().await;
    let to_staging = merged(deployment(), json!({ "target": { "project": "api", "environment": "staging" } }));
    assert_eq!(acme.rest.post("/requests", deployment()).await["state"], "pending");
    assert_eq!(acme.rest.post("/requests", to_staging).await["state"], "approved");
}

#[tokio::test]
async fn policy_from_scratch_takes_six_clicks_with_a_new_team() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;

    owner.find("nav").link("Policies").nth(0).click().await;
    owner.follow("Create policy").await;
    // Without any teams, the form offers only a new team.
    owner.field("Required team").assert_absent();
    owner.fill("Approvals", "2");
    owner.fill("New team", "SRE");
    owner.fill("Name", "Production");
    owner.press("Create policy").await;

    owner.assert_notice("Policy created.");
    owner.card("Summary").assert_contains("2 approvals, including 1 from SRE");
    assert_eq!(acme.rest.get("/teams").await["items"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn everyone_sees_a_pending_binding_in_the_policy_list_until_it_is_decided() {
    let acme = acme().await;
    let guard = json!({ "name": "Guard", "actions": ["environment.policy_update"] });
    acme.protect_production(merged(one_approval(), guard)).await;
    let bo = acme.join("Bo").await;
    let policy = acme.create("/approval-policies", merged(one_approval(), json!({ "name": "Deploys" }))).await;
    acme.rest.post("/policy-bindings", json!({ "policy": policy, "environment": "api/production" })).await;
    let request = &acme.rest.get("/requests?status=pending").await["items"][0];
    let id = request["id"].as_str().unwrap();
    let number = format!("#{}", request["number"]);

    for page in [&acme.owner().await, &bo] {
        page.open("/approval-policies").await;
        page.find("tr").containing("Deploys").link(&format!("Waiting for approval · {number}")).assert_shown();
    }
    bo.save_for_axe();
    bo.open(&format!("/approval-policies/{policy}")).await;
    bo.main().assert_contains("Bind to api / production");
    assert_eq!(bo.main().link(&number).attribute("href"), format!("/approvals/{id}"));

    bo.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;
    bo.open("/approval-policies").await;
    bo.main().assert_lacks("Waiting for approval");
    bo.find("tr").containing("Deploys").assert_contains("api / production");
}
