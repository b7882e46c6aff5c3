//! The table of environments, an environment's page, and forms in an organization of 60 projects.

use serde_json::json;

use super::acme::{Installation, acme, approve_as, merged, one_approval};
use crate::driver::{Page, Rest};

/// One test, because creating the projects takes most of its time.
#[tokio::test]
async fn among_60_projects_an_admin_closes_12_gaps_and_no_form_lists_all_projects() {
    let acme = acme().await;
    acme.join("Bo").await;
    let policy = create_projects(&acme).await;
    let owner = acme.owner().await.main();

    close_the_gaps_in_four_clicks(&owner, &acme.rest).await;
    select_across_pages_and_searches(&owner).await;
    bind_by_name(&owner, &acme.rest, &policy).await;
    freeze_all_of_production(&owner, &acme.rest).await;
    start_break_glass_by_name(&owner).await;
}

/// In the last 12 projects, production needs approval only at weekends. Returns the policy that the others have.
async fn create_projects(acme: &Installation) -> String {
    let deployments = merged(one_approval(), json!({ "actions": governance::request::RELEASE_ACTIONS }));
    let always = acme.create("/approval-policies", merged(deployments.clone(), json!({ "name": "Always" }))).await;
    let weekends = json!({ "name": "Weekends", "conditions": { "weekdays": ["sat", "sun"] } });
    let weekends = acme.create("/approval-policies", merged(deployments, weekends)).await;
    for number in 1..=60 {
        let project = format!("app-{number}");
        let name = if number % 5 == 0 { "prod" } else { "production" };
        let policy = if number > 48 { &weekends } else { &always };
        acme.create("/projects", json!({ "slug": project, "name": project })).await;
        acme.create("/environments", json!({ "project": project, "name": name })).await;
        acme.create("/environments", json!({ "project": project, "name": "staging" })).await;
        acme.create("/policy-bindings", json!({ "policy": policy, "environment": format!("{project}/{name}") })).await;
    }
    always
}

async fn close_the_gaps_in_four_clicks(owner: &Page, rest: &Rest) {
    let rows = owner.find("table tr");
    owner.open("/").await;
    owner.assert_contains("12 production environments can deploy without approval");
    owner.follow("View environments").await;
    assert_eq!(rows.containing("No approval Mon–Fri").count(), 12);
    rows.nth(12).assert_contains("No approval Mon–Fri");
    owner.save_for_axe();

    owner.follow("Close these 12 gaps…").await;
    owner.check("Always: protects 12 of 12");
    owner.press("Bind policy").await;
    assert_eq!(rows.containing("1 approval").count(), 50);
    let coverage = rest.get("/coverage?production=true").await;
    let needs: Vec<_> = coverage["items"].as_array().unwrap().iter().map(|item| &item["needsApproval"]).collect();
    assert_eq!(needs, ["always"; 60]);
    owner.open("/").await;
    owner.assert_lacks("without approval");
}

async fn select_across_pages_and_searches(owner: &Page) {
    owner.open("/environments").await;
    owner.press("Next").await;
    owner.find("tbody tr").nth(0).assert_contains("app-32");
    owner.follow("Protection").await;
    owner.check("Select app-1 / staging");
    owner.press("Next").await;
    assert!(owner.path().contains("page=2"), "{owner}");
    owner.find("tr").last().check("staging");
    owner.fill("Search projects and environments", "app-3 /");
    owner.press("Filter").await;
    owner.assert_contains("2 more selected");
    owner.check("Select app-3 / staging");
    owner.press("Bind a policy…").await;
    assert_eq!(owner.heading().text(), "Bind a policy to 3 targets");
    owner.follow("Cancel").await;
    assert!(owner.field("Select app-1 / staging").is_checked());

    // A command on a cluster can't target these environments.
    owner.open(&owner.path().replace("release.deploy", "command.execute")).await;
    owner.assert_lacks("more selected");
}

async fn bind_by_name(owner: &Page, rest: &Rest, policy: &str) {
    let path = format!("/approval-policies/{policy}");
    owner.open(&path).await;
    owner.group("Environments").fill("Add environments", "app-1/staging, app-2/stagin,");
    owner.press("Bind").await;
    owner.find("[role=alert]").assert_shows("Did you mean “staging”?");

    owner.group("Environments").fill("Add environments", "app-1/staging, app-2/staging,");
    owner.press("Bind").await;
    owner.assert_notice("Bound.");
    assert_eq!(rest.get(&path).await["bindings"].as_array().unwrap().len(), 62);
}

async fn freeze_all_of_production(owner: &Page, rest: &Rest) {
    owner.open("/schedules/new").await;
    assert_eq!(owner.find("[type=checkbox]:not([name='actions[]'])").count(), 1);
    owner.fill("Name", "Weekend");
    owner.fill("Start time", "16:00");
    owner.fill("End time", "08:00");
    owner.press("Save schedule").await;
    owner.assert_contains("every Friday 16:00 to Monday 08:00");
    owner.assert_contains("Next freeze: ");
    assert_eq!(rest.get("/schedules").await["items"][0]["environments"], json!(["production"]));

    owner.follow("Edit").await;
    let targets = owner.group("Bound to").find("label:has([type=checkbox])");
    assert_eq!(targets.texts(), ["All production, including later environments"]);
}

async fn start_break_glass_by_name(owner: &Page) {
    owner.open("/break-glass/start").await;
    owner.card("Targets").find("[type=checkbox]").assert_absent();
    owner.fill("Reason", "Checkout is down");
    owner.check("Release Deploy");
    owner.group("Environments").fill("Add environments", "app-7/production,");
    owner.check("I understand");
    owner.press("Start").await;
    owner.assert_contains("app-7 / production");
}

#[tokio::test]
async fn environment_page_shows_a_closed_schedule_and_a_history_but_no_policy_that_cannot_match() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    let production = acme.create_api_project().await.production;
    let critical = json!({
        "name": "Critical only",
        "scope": "project",
        "conditions": { "labels": { "tier": "critical" } },
    });
    acme.bind(merged(one_approval(), critical), json!({ "project": "api" })).await;
    let binding = acme.bind(one_approval(), json!({ "environment": "api/production" })).await.binding;
    approve_as(&bo, acme.rest.delete(&format!("/policy-bindings/{binding}")).await).await;
    let window = json!({ "kind": "deny", "start": "2025-01-01T00:00", "end": "2027-06-01T08:00" });
    let schedule = json!({ "name": "Long freeze", "windows": [window] });
    acme.rest.post("/schedules", json!({ "schedule": schedule, "bindings": [{ "project": "api" }] })).await;
    let owner = acme.owner().await;

    owner.open(&format!("/resources/environment/{production}")).await;
    owner.main().assert_contains("Frozen until Tue 1 Jun 2027");
    owner.main().assert_contains("1 June");
    let protection = owner.card("What needs approval");
    protection.find("tr").containing("Deployments").assert_contains("Unprotected");
    protection.assert_lacks("Critical only");
    owner.card("History").assert_contains("unbound");
    owner.card("History").assert_contains("One approval");
    owner.save_for_axe();
}

#[tokio::test]
async fn environments_lists_every_project_and_members_has_the_invitations() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create("/projects", json!({ "slug": "idea", "name": "Next big thing" })).await;
    let owner = acme.owner().await;

    owner.open("/environments").await;
    owner.link("New project").assert_shown();
    owner.find("tbody tr").containing("idea").assert_contains("No environments yet");
    for (search, slug) in [("big thing", "idea"), ("public", "api")] {
        owner.open(&format!("/environments?q={search}")).await;
        assert_eq!(owner.find("tbody th a").texts(), [slug]);
    }
    owner.find("tbody th a").click().await;
    owner.heading().assert_shows("Public API");
    owner.main().follow("Settings").await;
    owner.button("Save project").assert_shown();

    owner.open("/settings/members?invite=people").await;
    owner.fill("Email addresses", "ana@acme.example");
    owner.press("Invite").await;
    owner.open("/settings/members").await;
    owner.card("Pending invitations").assert_contains("ana@acme.example");
    owner.field("Email addresses").assert_absent();

    let bo = acme.join("Bo").await;
    bo.open("/settings/members?invite=people").await;
    bo.heading().assert_shows("Members");
    bo.main().assert_lacks("ana@acme.example");
    bo.field("Email addresses").assert_absent();
    bo.open("/environments").await;
    bo.link("New project").assert_absent();
}

#[tokio::test]
async fn renamed_project_is_found_by_each_of_its_names() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    acme.rest.post("/requests", super::acme::deployment()).await;
    let renamed = json!({ "slug": "storefront", "name": "Storefront", "aliases": ["api"] });
    acme.rest.put(&format!("/projects/{project}"), renamed).await;
    let owner = acme.owner().await;
    owner.open("/approvals?view=mine&q=storefront").await;
    owner.main().assert_contains("Fix checkout");
    owner.open("/environments?q=api").await;
    owner.main().assert_contains("storefront");
    owner.open("/environments?page=9").await;
    owner.main().assert_lacks("No projects yet");
}
