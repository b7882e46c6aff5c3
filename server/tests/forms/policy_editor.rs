//! The policy editor: its preview, its pickers and its errors.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval, two_approvals};
use super::steps::open_request;
use crate::driver::Page;

const FURTHER_TEAMS: &str = "Also one from each of these teams";
const REMIND: &str = "Remind after … hours";
const ESCALATE: &str = "Escalate after … hours";

pub fn preview(page: &Page) -> Page {
    page.find("aside").named("Preview")
}

/// Leaves a new policy unbound, and picks its scope.
pub fn bind_later(page: &Page, scope: &str) {
    page.check("Save without a binding");
    page.expand("Scope");
    page.group("Scope").check(scope);
}

/// Protects only these actions.
pub fn choose_actions(page: &Page, actions: &[&str]) {
    page.select("What it protects", "Chosen actions");
    for action in actions {
        page.group("Actions").check(action);
    }
}

#[tokio::test]
async fn preview_updates_as_the_form_changes() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create_teams_and_role().await;
    acme.join_as("Ana", &["member"], &["SRE"]).await;
    acme.join_as("Bo", &["member"], &["platform"]).await;
    let owner = acme.owner().await;
    let preview = preview(&owner);

    owner.open("/approval-policies/new").await;
    preview.assert_contains(
        "Every action in production of all projects, except starting break-glass and changing policies, needs 1 approval, at any time; \
         the requester can't approve.",
    );
    assert_eq!(preview.link("Name").attribute("href"), "#name");

    owner.card("Conditions").assert_contains("Days and hours");
    owner.card("Approvers").assert_contains("Reminders");
    assert!(!owner.card("Conditions").text().contains("Who can approve"));

    owner.fill("Name", "Production nights");
    bind_later(&owner, "Environment");
    choose_actions(&owner, &["Release Deploy"]);
    owner.fill("Approvals", "2");
    owner.field("Required team").shown().assert_absent();
    owner.expand("Require a team");
    owner.select("Required team", "SRE");
    owner.expand("Days and hours");
    owner.group("Weekdays").check("Sat");
    owner.group("Weekdays").check("Sun");
    owner.fill("From hour", "18");
    owner.fill("To hour", "9");
    owner.fill("Time zone", "America/New_York");
    owner.press("Preview").await;
    preview.assert_contains(
        "Deployments to production need 2 approvals, including 1 from SRE, at weekends 18:00–09:00 (America/New_York); \
         the requester can't approve.",
    );
    preview.assert_contains("In America/New_York.");
    preview.assert_contains("Saturday, Sunday");
    preview.assert_contains("00:00 to 09:00 and 18:00 to 24:00");
    preview.assert_contains("would also apply there if either days or hours were enough");
    preview.assert_contains("3 people can approve, 1 of them in SRE.");
    preview.assert_contains("Some requests can't be approved");
    preview.assert_contains("Requests from Ana can't be approved");
    preview.assert_contains("Member of SRE");
    preview.assert_lacks("Needed to save");

    owner.group("Day and hours").check("Either");
    owner.expand("Who must approve");
    owner.group(FURTHER_TEAMS).check("platform");
    owner.fill("Approvals", "9");
    owner.press("Preview").await;
    preview.assert_contains("at weekends and daily 18:00–09:00 (America/New_York)");
    preview.assert_contains("Monday to Friday");
    preview.assert_contains("Not enough people can approve this");
    preview.assert_contains("needs 9 approvers, but only 3 can approve");

    owner.fill("To hour", "");
    owner.press("Preview").await;
    preview.assert_contains("Needed to save");
    preview.assert_contains("To hour: Is required with “From hour”.");
    owner.field("To hour").assert_described("required");

    owner.fill("To hour", "9");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");
}

#[tokio::test]
async fn preview_saves_nothing_and_keeps_what_was_typed() {
    let acme = acme().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new?preset=nothing-like-it").await;
    owner.fill("Name", "Gate");
    owner.select("Which environments", "all environments");
    owner.fill("Approvals", "4");
    owner.press("Preview").await;
    owner.assert_shows("Nothing is saved yet.");
    assert_eq!(owner.field("Name").value(), "Gate");
    assert_eq!(owner.field("Approvals").value(), "4");

    owner.open("/approval-policies").await;
    owner.assert_shows("Nothing needs approval yet");
}

#[tokio::test]
async fn preview_uses_current_time_zone_rules() {
    let acme = acme().await;
    acme.site.clock.advance(chrono::TimeDelta::days(350));
    let owner = acme.owner().await;

    owner.open("/approval-policies/new").await;
    owner.expand("Days and hours");
    owner.fill("From hour", "9");
    owner.fill("To hour", "17");
    // It's December 2026. Both zones stopped changing their clocks earlier that year.
    for (zone, offset) in [("america/vancouver", "(UTC-7)"), ("Africa/Casablanca", "(UTC)")] {
        owner.fill("Time zone", zone);
        owner.press("Preview").await;
        preview(&owner).assert_contains(offset);
    }

    owner.fill("Time zone", "Europe/Instanbul");
    owner.press("Preview").await;
    owner.field("Time zone").assert_described("Did you mean Europe/Istanbul?");
}

#[tokio::test]
async fn teams_of_a_long_list_are_picked_by_name() {
    let acme = acme().await;
    let crews = (1..=11).map(|number| format!("crew-{number}"));
    for name in crews.chain(["SRE".into(), "payments".into()]) {
        acme.create("/teams", json!({ "name": name, "members": [] })).await;
    }
    let owner = acme.owner().await;
    let teams = owner.group(FURTHER_TEAMS);

    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Payments");
    bind_later(&owner, "Project");
    owner.expand("Who must approve");
    teams.fill("Add teams", "SRE, payments, nobody");
    owner.press("Create policy").await;
    teams.field("Add teams").assert_described("Team “nobody” not found");
    assert_eq!(teams.field("Add teams").value(), "SRE, payments, nobody");
    teams.find("[type=checkbox]").assert_absent();

    teams.fill("Add teams", "SRE, payments");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");
    owner.follow("Edit").await;
    assert_eq!(owner.find("select[aria-label^='Required team'] [selected]").texts(), ["SRE", "payments"]);
    preview(&owner).assert_contains("needs 1 more member of SRE");
}

#[tokio::test]
async fn reminders_and_escalation_are_validated_previewed_and_saved() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create_teams_and_role().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Reminded");
    bind_later(&owner, "Environment");
    owner.expand("Reminders");
    owner.fill(REMIND, "4");
    owner.fill(ESCALATE, "3");
    owner.select("Escalate to team", "SRE");
    owner.press("Create policy").await;
    owner.field(ESCALATE).assert_described("Must be later than the reminder");
    assert_eq!(owner.field(REMIND).value(), "4");

    owner.fill(ESCALATE, "24");
    owner.press("Preview").await;
    preview(&owner).assert_contains("after 4 hours approvers are reminded, after 24 hours SRE is notified.");
    owner.save_for_axe();
    owner.press("Create policy").await;
    owner.assert_shows("After 4 hours approvers are reminded, after 24 hours SRE is notified");
}

#[tokio::test]
async fn field_shows_its_error_until_it_is_fixed() {
    let acme = acme().await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Reminded");
    bind_later(&owner, "Environment");
    owner.expand("Reminders");
    owner.fill(REMIND, "e5-");
    owner.fill(ESCALATE, "24");
    owner.press("Preview").await;
    owner.field(REMIND).assert_described("Must be a whole number of hours from 1 to 168.");
    // An invalid number isn't compared with the escalation time.
    preview(&owner).assert_lacks("Must be later than the reminder");

    owner.fill(REMIND, "4");
    owner.press("Create policy").await;
    owner.find(".field").containing(REMIND).assert_lacks("Must be");
    assert_eq!(owner.find("[role=alert] li").texts(), ["Escalate to team: Is required with “Escalate after … hours”."]);
    owner.field("Escalate to team").assert_described("Is required with “Escalate after … hours”.");
}

#[tokio::test]
async fn request_says_when_the_next_reminder_comes() {
    let acme = acme().await;
    acme.protect_production(merged(one_approval(), json!({ "reminders": { "remindAfterHours": 4 } }))).await;
    let request = open_request(&acme.rest, deployment()).await;
    let owner = acme.owner().await;

    owner.open(&request.page).await;
    owner.expand("1 policy");
    owner.assert_shows("Next reminder in");
}

#[tokio::test]
async fn summary_page_and_history_name_the_place_alike() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "eu-1" })).await;
    let owner = acme.owner().await;
    for (environments, resource, place) in [
        ("production", "api", "production of api"),
        ("staging", "all projects", "staging of all projects"),
        ("all environments", "eu-1", "eu-1"),
        ("all environments", "all projects", "the organization"),
    ] {
        owner.open("/approval-policies/new").await;
        owner.fill("Name", &format!("{environments} {resource}"));
        owner.select("Which environments", environments);
        owner.select("Where it applies", resource);
        owner.press("Preview").await;
        preview(&owner).assert_contains(&format!("Every action in {place}, except"));
        owner.press("Create policy").await;
        owner.card("Summary").assert_contains(&format!("In {place}"));
        assert_eq!(owner.card("Bindings").find("a.cell-title").text().to_lowercase(), place);
        owner.find("#history").assert_contains(&format!("bound the policy to {place} ("));
        owner.follow("Edit").await;
        preview(&owner).assert_contains(&format!("Every action in {place}, except"));
    }
}

#[tokio::test]
async fn history_keeps_the_environments_of_its_time() {
    let acme = acme().await;
    acme.create_api_project().await;
    let rule = json!({ "scope": "project", "conditions": { "environments": ["production"] } });
    let policy = acme.bind(merged(one_approval(), rule), json!({ "project": "api" })).await.policy;
    acme.site.clock.advance(chrono::TimeDelta::minutes(1));
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.select("Which environments", "chosen environments");
    owner.fill("Add environments", "staging");
    owner.press("Save new version").await;
    owner.card("Bindings").assert_contains("production or staging of api");
    owner.find("#history").assert_contains("bound the policy to production of api (");
}

#[tokio::test]
async fn row_of_a_policy_change_names_the_policy_and_says_that_it_gets_weaker() {
    let acme = acme().await;
    let policy = acme.protect_production(two_approvals()).await.policy;
    let guard = json!({ "name": "Guard", "actions": ["environment.policy_update"] });
    acme.bind(merged(one_approval(), guard), json!({ "environment": "api/production" })).await;
    let bo = acme.join("Bo").await;
    let owner = acme.owner().await;

    for (verdict, is_weaker) in [("reject", false), ("approve", true)] {
        owner.open(&format!("/approval-policies/{policy}/edit")).await;
        owner.fill("Approvals", "1");
        owner.press("Save new version").await;
        let id = acme.rest.get("/requests?status=pending").await["items"][0]["id"].as_str().unwrap().to_owned();
        let row = bo.find(&format!("#request-{id}"));
        bo.open("/approvals").await;
        assert_eq!(row.find(".row-changes").text(), "Save version 2 of Two approvals");
        row.assert_contains("Weaker");

        bo.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": verdict, "comment": "Seen" })).await;
        bo.open("/approvals?view=decided").await;
        assert_eq!(row.find(".row-changes").text(), "Save version 2 of Two approvals");
        assert_eq!(row.text().contains("Weaker"), is_weaker);
    }
}

#[tokio::test]
async fn a_template_of_each_scope_is_saved_without_a_binding() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    for scope in ["Organization", "Project", "Cluster", "Environment"] {
        owner.open("/approval-policies/new").await;
        let steps = owner.find("#policy h2").texts();
        assert_eq!(steps, ["Rule", "Name and scope", "Approvers", "Quorum", "Conditions", "Save and bind"]);
        owner.fill("Name", scope);
        bind_later(&owner, scope);
        owner.press("Create policy").await;
        let saved = acme.rest.get(&owner.path()).await;
        assert_eq!(saved["policy"]["scope"], scope.to_lowercase());
        assert_eq!(saved["bindings"], json!([]));
    }
}

#[tokio::test]
async fn a_scope_that_does_not_fit_the_binding_is_refused() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approval-policies/new?preset=production-deploy-gate").await;
    assert_eq!(owner.field("Description").value(), "");
    owner.card("Quorum").assert_contains("2 approvals, including 1 from SRE.");
    owner.expand("Scope");
    owner.group("Scope").check("Project");
    owner.press("Create policy").await;
    owner.group("Scope").assert_contains("To keep the scope project, choose “Save without a binding”");
    assert_eq!(acme.rest.get("/approval-policies").await["items"], json!([]));
}

#[tokio::test]
async fn weekend_nights_warn_until_days_or_hours_are_enough() {
    const GAP: &str = "Tuesday 22:00 and Saturday 12:00 aren't covered.";
    let acme = acme().await;
    let conditions = json!({ "weekdays": ["saturday", "sunday"], "startHour": 18, "endHour": 9 });
    let mut policy = json!({ "name": "Off-hours", "scope": "organization", "conditions": conditions });
    let created = acme.rest.post("/approval-policies", policy.clone()).await;
    let warning = &created["warnings"][0];
    assert!(warning["says"].as_str().unwrap().contains(GAP), "{created}");
    let path = format!("/approval-policies/{}", created["id"].as_str().unwrap());
    for expected in [json!([warning]), json!(null)] {
        let file = json!({ "policies": [policy], "bindings": [] });
        assert_eq!(acme.rest.post("/policy-set/plan", file.clone()).await["warnings"], expected);
        assert_eq!(acme.rest.put("/policy-set", file).await["warnings"], expected);
        assert_eq!(
            acme.rest.post(&format!("{path}/versions"), json!({ "policy": policy })).await["warnings"],
            expected
        );
        policy["conditions"]["timeMatch"] = json!("all");
    }

    let owner = acme.owner().await;
    owner.open(&format!("{path}/edit")).await;
    owner.card("Conditions").assert_shows(GAP);
    owner.save_for_axe();
    owner.press("Switch to days or hours").await;
    owner.card("Conditions").assert_lacks(GAP);
    owner.press("Save new version").await;
    assert_eq!(acme.rest.get(&path).await["policy"]["conditions"]["timeMatch"], "any");
}

#[tokio::test]
async fn the_list_says_what_a_policy_needs_and_when() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let staging = json!({ "environments": ["staging"], "soakMinutes": 60 });
    for (name, fields, expected) in [
        (
            "Usual",
            json!({ "exceptActions": ["environment.policy_update", "break_glass.initiate"] }),
            ["1 approval", ""],
        ),
        ("Unusual", json!({ "exceptActions": ["token.issue"] }), ["1 approval", "Not for Token Issue"]),
        (
            "Soaked",
            json!({ "quorum": { "minApprovals": 0 }, "requireSuccessIn": staging, "actions": ["promotion.execute"] }),
            ["1 hour in staging first", "Promotion Execute"],
        ),
        (
            "Whole",
            json!({ "conditions": { "environments": ["production"], "requireReason": true } }),
            ["1 approval · a reason", "Every action · in production"],
        ),
    ] {
        acme.create("/approval-policies", merged(json!({ "name": name, "scope": "organization" }), fields)).await;
        owner.open("/approval-policies").await;
        assert_eq!(owner.find("tbody tr").containing(name).find("td").texts()[1..3], expected);
    }
}
