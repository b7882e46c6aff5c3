//! Projects with their teams: the form, the import, and who then approves.

use axum::http::Method;
use serde_json::{Value, json};

use super::acme::{Installation, acme, merged, two_approvals};
use crate::driver::Page;

const TEAMS: [&str; 6] = ["Payments", "Search", "Data", "Mobile", "Web", "Platform"];

async fn import(acme: &Installation, list: &str) -> Value {
    acme.rest.post("/project-imports", json!({ "list": list })).await
}

async fn deploy(by: &Page, project: &str, environment: &str) -> (u16, Value) {
    let body = json!({ "action": "release.deploy", "target": { "project": project, "environment": environment } });
    by.rest().call(Method::POST, "/requests", Some(body)).await
}

#[tokio::test]
async fn one_list_and_one_policy_let_each_team_approve_its_own_services_and_later_ones() {
    let acme = acme().await;
    let owner = acme.owner().await.main();
    let rows = (0..40).map(|number| format!("app-{number}\t{}\tprod-eu, staging, dev\tci\n", TEAMS[number % 6]));
    let list = format!("Project\tTeam\tEnvironments\tService account\n{}", String::from_iter(rows));
    owner.open("/").await;
    owner.follow("Import a list").await;
    owner.fill("List", &list);
    owner.press("Preview").await;
    owner.assert_contains("6 new teams. Check their spelling");
    owner.assert_contains("prod-eu (counts as production), staging, dev");
    owner.assert_contains("Fewer than two approvers: Data, Mobile");
    owner.save_for_axe();
    assert_eq!(acme.rest.get("/projects").await["items"], json!([]));
    owner.press("Import").await;
    owner.assert_notice("Created 40 projects, 120 environments, 6 teams and 1 service account.");

    let ana = acme.join_as("Ana", &["member"], &["Payments"]).await;
    acme.join_as("Bo", &["member"], &["Payments"]).await;
    let cy = acme.join_as("Cy", &["member"], &["Search"]).await;
    owner.open("/approval-policies/new").await;
    owner.card("Summary").assert_contains("The project's team");
    owner.assert_contains("The project's team, or else everyone who can review");
    owner.fill("Name", "Production");
    owner.press("Create policy").await;
    owner.open("/environments").await;
    owner.follow("Protection").await;
    owner.select("Team", "Payments");
    owner.press("Filter").await;
    assert_eq!(owner.find("tbody tr").count(), 7);
    assert_eq!(owner.find("tbody tr").containing("Approvers: Payments").count(), 7);

    let (_, request) = deploy(&ana, "app-0", "prod-eu").await;
    let eligible = request["policies"][0]["eligible"].as_array().unwrap();
    assert_eq!(Vec::from_iter(eligible.iter().map(|member| &member["name"])), ["Bo"]);
    assert_eq!(deploy(&cy, "app-0", "prod-eu").await.0, 403);

    acme.create("/schedules", super::production::freeze()).await;
    owner.open("/settings/projects/new").await;
    owner.fill("Name", "Ledger");
    owner.fill("Slug", "ledger");
    owner.fill("Environments", "prod-us, staging");
    owner.fill("Team", "payments");
    owner.press("Create project").await;
    owner.assert_contains("Counts as production");
    owner.assert_contains("No pipeline can deploy this project");
    owner.assert_lacks("This project's team has");
    assert_eq!(acme.rest.get("/coverage?environment=ledger/prod-us").await["items"][0]["approvers"], "Payments");
    assert_eq!(deploy(&ana, "ledger", "prod-us").await.1["violations"][0]["code"], "window-closed");
    assert_eq!(deploy(&ana, "ledger", "staging").await.1["state"], "approved");

    for (list, name) in [("/settings/teams", "Payments"), ("/settings/members", "Ana")] {
        owner.open(list).await;
        owner.follow(name).await;
        assert_eq!(owner.card("Projects").find("a").count(), 8);
    }
}

#[tokio::test]
async fn import_adds_what_is_missing_names_differences_and_repeats_nothing() {
    let acme = acme().await;
    import(&acme, "project,team,environments\napi,Payments,production qa").await;
    let list = "project,name,team,environments,service account,owner\napi,Our API,Search,production dev,ci\nweb";
    let result = import(&acme, list).await;
    let differences = json!([
        "api is named api. The list has Our API.",
        "api is restricted to Payments. The list has Search.",
        "api has no grant for the service account ci.",
        "api also has the environment qa.",
    ]);
    assert_eq!(result["differences"], differences);
    assert_eq!(result["projects"][0]["environments"], json!([{ "name": "dev" }]));
    assert_eq!(result["newTeams"], json!([]));
    assert!(result["warnings"][0].as_str().unwrap().contains("aren't imported: owner."));
    assert_eq!(acme.rest.get("/projects/web/access").await["mode"], "open");

    let log = acme.rest.get("/audit-events").await;
    assert_eq!(import(&acme, list).await["projects"], json!([]));
    assert_eq!(acme.rest.get("/audit-events").await, log);
}

#[tokio::test]
async fn import_creates_nothing_after_an_error_an_edit_or_without_a_permission() {
    let acme = acme().await;
    let owner = acme.owner().await.main();
    owner.open("/settings/projects/import").await;
    owner.fill("List", "project\napi\n\nmy shop");
    owner.press("Preview").await;
    owner.assert_contains("ow 4, project:");
    owner.fill("List", "project\napi");
    owner.press("Preview").await;
    owner.fill("List", "project\napi\nweb");
    owner.press("Import").await;
    owner.assert_contains("Creates 2 projects");

    acme.create("/org-roles", json!({ "name": "operator", "permissions": ["resources.manage"] })).await;
    let operator = acme.join_as("Bo", &["operator"], &[]).await.rest();
    for list in ["project,team\napi,Payments", "project,service account\napi,ci"] {
        assert_eq!(operator.call(Method::POST, "/project-imports", Some(json!({ "list": list }))).await.0, 403);
    }
    assert_eq!(acme.rest.get("/projects").await["items"], json!([]));
}

#[tokio::test]
async fn plan_editor_policy_and_request_agree_that_a_team_of_one_lacks_approvers() {
    let acme = acme().await;
    import(&acme, "project,team,service account\nbilling,Payments,ci").await;
    let ana = acme.join_as("Ana", &["member"], &["Payments"]).await;
    acme.join("Bo").await;
    acme.join("Cy").await;
    let policy = merged(two_approvals(), json!({ "requesterCanApprove": true, "actions": ["release.deploy"] }));
    let file = json!({ "policies": [policy], "bindings": [{ "policy": policy["name"], "environment": "billing/production" }] });
    let plan = acme.rest.post("/policy-set/plan", file.clone()).await;
    acme.rest.put("/policy-set", file).await;

    let (_, request) = deploy(&ana, "billing", "production").await;
    let progress = &request["policies"][0];
    let missing = format!("{} in billing", progress["infeasible"][0].as_str().unwrap());
    assert!(plan["warnings"][0]["says"].as_str().unwrap().contains(&missing), "{plan}");
    let owner = acme.owner().await.main();
    owner.open(&format!("/approval-policies/{}", progress["id"].as_str().unwrap())).await;
    owner.assert_contains("Payments (1 member)");
    owner.assert_contains(&missing[1..]);
    owner.follow("Edit").await;
    owner.find(".preview-summary").assert_contains("Quorum2 approvalsApproversPayments");
    owner.assert_contains(&missing[1..]);
    owner.open("/environments").await;
    owner.follow("billing").await;
    owner.follow("Settings").await;
    owner.assert_contains("This project's team has only 1 approver");
}

#[tokio::test]
async fn pasted_addresses_are_all_invited_or_none() {
    let acme = acme().await;
    let owner = acme.owner().await.main();
    owner.open("/settings/members?invite=people").await;
    owner.fill("Email addresses", "ana@acme.example, bo.acme.example");
    owner.press("Invite").await;
    owner.assert_contains("bo.acme.example");
    assert_eq!(acme.rest.get("/invitations").await["items"], json!([]));

    owner.fill("Email addresses", "Okafor, Ana <Ana@acme.example>; Bo <bo@acme.example>\nana@acme.example");
    owner.press("Invite").await;
    owner.assert_notice("2 people invited.");
    for address in ["ana@acme.example", "bo@acme.example"] {
        let link = &owner.card("Invitation links").find("li").containing(address).find(".secret").text();
        let visitor = acme.visitor();
        visitor.open(link).await;
        assert!(visitor.html().contains(address));
    }
}
