//! The policy editor: its preview, its pickers and its errors.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval, two_approvals};
use super::steps::open_request;
use crate::driver::Page;

pub const REQUIRED_TEAMS: &str = "Including one from each of these teams";
const REMIND: &str = "Remind after … hours";
const ESCALATE: &str = "Escalate after … hours";

pub fn preview(page: &Page) -> Page {
    page.find("aside").named("Preview")
}

/// Returns the text of a row of the summary.
pub fn summary_row(page: &Page, term: &str) -> String {
    let summary = page.card("Summary");
    let position = summary.find("dt").texts().iter().position(|text| text == term);
    summary.find("dd").nth(position.unwrap_or_else(|| panic!("no row {term}: {summary}"))).text()
}

/// Finds the fields that the styles show for the chosen scope.
pub fn scoped(page: &Page) -> Page {
    let scope = page.find("[name=scope][checked], [name=scope][type=hidden]").attribute("value");
    page.find(&format!("[data-scopes~={scope}]"))
}

/// Leaves a new policy unbound, and picks its scope.
pub fn bind_later(page: &Page, scope: &str) {
    page.group("Scope").check(scope);
    page.check("Not yet");
}

/// Protects only these actions.
pub fn choose_actions(page: &Page, actions: &[&str]) {
    page.select("Actions", "Chosen actions");
    for action in actions {
        page.group("Chosen actions").check(action);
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
    assert_eq!(
        preview.card("Summary").find("dd").texts(),
        [
            "Every action except starting break-glass and changing policies",
            "In production",
            "The whole organization",
            "1 approval",
            "Everyone who can review requests",
            "Can't approve their own request",
        ]
    );
    preview.assert_lacks("Needed to save");
    owner.press("Preview").await;
    assert_eq!(preview.link("Name").attribute("href"), "#name");

    owner.fill("Name", "Production nights");
    bind_later(&owner, "Project");
    choose_actions(&owner, &["Release Deploy"]);
    owner.fill("Approvals", "2");
    owner.group(REQUIRED_TEAMS).check("SRE");
    owner.expand("Days and hours");
    owner.group("Weekdays").check("Sat");
    owner.group("Weekdays").check("Sun");
    owner.fill("From hour", "18");
    owner.fill("To hour", "9");
    owner.fill("Time zone", "America/New_York");
    owner.group("Day and hours").check("Both");
    owner.press("Preview").await;
    assert_eq!(summary_row(&preview, "Protects"), "Deploy");
    assert_eq!(summary_row(&preview, "Bound to"), "Nothing yet");
    assert_eq!(summary_row(&preview, "Quorum"), "2 approvals, including 1 from SRE");
    preview.assert_contains("In production, on Saturday, Sunday from 18:00 to 09:00 (America/New_York)");
    preview.assert_contains("In America/New_York.");
    preview.assert_contains("Saturday, Sunday");
    preview.assert_contains("00:00 to 09:00 and 18:00 to 24:00");
    preview.assert_contains("would also apply there if either days or hours were enough");
    preview.assert_contains("3 people can approve, 1 of them in SRE.");
    preview.assert_contains("Some requests can't be approved");
    preview.assert_contains("Requests from Ana can't be approved");
    preview.card("Who can approve").assert_contains("Ana, Bo, olivia");
    preview.assert_lacks("Needed to save");

    owner.group("Day and hours").check("Either");
    owner.group(REQUIRED_TEAMS).check("platform");
    owner.fill("Approvals", "9");
    owner.press("Preview").await;
    preview.assert_contains("on Saturday, Sunday, or from 18:00 to 09:00 (America/New_York)");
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
    scoped(&owner).select("Environments", "All environments");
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
    let teams = owner.group(REQUIRED_TEAMS);

    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Payments");
    bind_later(&owner, "Project");
    teams.fill("Add teams", "SRE, payments, nobody");
    owner.press("Create policy").await;
    teams.field("Add teams").assert_described("Team “nobody” not found");
    assert_eq!(teams.field("Add teams").value(), "SRE, payments, nobody");
    teams.find("[type=checkbox]").assert_absent();

    teams.fill("Add teams", "SRE, payments");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");
    owner.follow("Edit").await;
    assert_eq!(teams.find("label:has([checked])").texts(), ["SRENo members yet.", "paymentsNo members yet."]);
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
    owner.expand("reminders");
    owner.fill(REMIND, "4");
    owner.fill(ESCALATE, "3");
    owner.select("Escalate to team", "SRE");
    owner.press("Create policy").await;
    owner.field(ESCALATE).assert_described("Must be later than the reminder");
    assert_eq!(owner.field(REMIND).value(), "4");

    owner.fill(ESCALATE, "24");
    owner.press("Preview").await;
    preview(&owner).assert_contains("After 4 hours approvers are reminded, after 24 hours SRE is notified");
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
    owner.expand("reminders");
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
async fn summary_page_and_history_name_the_place() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "eu-1" })).await;
    let owner = acme.owner().await;
    for (scope, environments, resource, place) in [
        ("Project", "production", "api", "production of api"),
        ("Organization", "staging", "The whole organization", "staging of all projects"),
        ("Cluster", "All environments", "eu-1", "eu-1"),
        ("Organization", "All environments", "The whole organization", "the organization"),
    ] {
        owner.open("/approval-policies/new").await;
        owner.fill("Name", &format!("{environments} {resource}"));
        owner.group("Scope").check(scope);
        scoped(&owner).select("Environments", environments);
        if scope != "Organization" {
            scoped(&owner).select("Bind to", resource);
        }
        owner.press("Preview").await;
        assert_eq!(summary_row(&owner, "Bound to"), resource);
        owner.press("Create policy").await;
        owner.card("Summary").assert_contains(&format!("In {place}"));
        assert_eq!(owner.card("Bindings").find("a.cell-title").text().to_lowercase(), place);
        owner.find("#history").assert_contains(&format!("bound the policy to {place} #"));
        owner.follow("Edit").await;
        assert_eq!(summary_row(&owner, "Bound to"), resource);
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
    scoped(&owner).select("Environments", "Chosen environments");
    owner.fill("Add environments", "staging");
    owner.press("Save new version").await;
    owner.card("Bindings").assert_contains("production or staging of api");
    owner.find("#history").assert_contains("bound the policy to production of api #");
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
async fn a_fold_starts_open_if_it_has_a_value_or_an_error() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let open_folds = || owner.find("#policy details[open] > summary").texts();

    owner.open("/approval-policies/new").await;
    let steps = owner.find("#policy h2").texts();
    assert_eq!(steps, ["Name and scope", "Approvers", "Quorum", "Conditions", "Save and bind"]);
    assert!(open_folds().is_empty());

    owner.link("Use example: Off-Hours Change Gate").click().await;
    assert_eq!(open_folds(), ["Days and hours", "Reason, ticket and timing"]);
    assert_eq!(summary_row(&owner, "Reason"), "Required");

    owner.expand("Labels and changes");
    owner.fill("Labels", "tier");
    owner.press("Create policy").await;
    assert_eq!(open_folds(), ["Days and hours", "Labels and changes", "Reason, ticket and timing"]);
    owner.link("Use example").assert_absent();
}

#[tokio::test]
async fn summary_warns_if_the_policy_can_never_apply() {
    let acme = acme().await;
    acme.rest.post("/actions", json!({ "key": "dns.change", "targets": ["organization"] })).await;
    let owner = acme.owner().await;

    owner.open("/approval-policies/new?action=dns.change").await;
    preview(&owner).assert_lacks("can never apply");
    scoped(&owner).select("Environments", "production");
    owner.press("Preview").await;
    owner.card("Summary").assert_contains("This policy can never apply");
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
            ["1 approval", "Always"],
        ),
        ("Unusual", json!({ "exceptActions": ["token.issue"] }), ["1 approval", "Not for Token Issue"]),
        (
            "Soaked",
            json!({ "quorum": { "minApprovals": 0 }, "requireSuccessIn": staging, "actions": ["promotion.execute"] }),
            ["1 hour in staging first", "Promotion Execute"],
        ),
        (
            "Whole",
            json!({ "exceptActions": [], "conditions": { "environments": ["production"], "requireReason": true } }),
            ["1 approval · a reason", "Every action · in production"],
        ),
    ] {
        acme.create("/approval-policies", merged(json!({ "name": name, "scope": "organization" }), fields)).await;
        owner.open("/approval-policies").await;
        assert_eq!(owner.find("tbody tr").containing(name).find("td").texts()[1..3], expected);
    }
}

#[tokio::test]
async fn chosen_actions_need_one_and_office_hours_stay_ticked() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Nights");
    bind_later(&owner, "Project");
    choose_actions(&owner, &[]);
    owner.expand("Days and hours");
    owner.check("Outside office hours");
    owner.press("Create policy").await;
    owner.assert_contains("Choose at least one action");

    choose_actions(&owner, &["Release Deploy"]);
    owner.press("Create policy").await;
    owner.open(&format!("{}/edit", owner.url().path())).await;
    assert!(owner.find("[name=outsideOfficeHours]").is_checked());
}

#[tokio::test]
async fn deleted_team_is_shown_as_such_until_another_is_chosen() {
    let acme = acme().await;
    let team = acme.create("/teams", json!({ "name": "Platform", "members": [] })).await;
    let quorum = json!({ "quorum": { "minApprovals": 1, "requiredTeamIds": ["Platform"] } });
    let policy = acme.create("/approval-policies", merged(one_approval(), quorum)).await;
    acme.rest.delete(&format!("/teams/{team}")).await;
    acme.create("/teams", json!({ "name": "Platform", "members": [] })).await;

    let owner = acme.owner().await;
    let teams = owner.group(REQUIRED_TEAMS);
    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    teams.assert_shows("a deleted team");
    teams.assert_shows("Choose another team, or remove this one.");
    owner.press("Save new version").await;
    teams.assert_shows("This names a deleted team. Choose another team, or remove it.");
    owner.main().assert_lacks(&team);

    teams.uncheck("a deleted team");
    teams.check("Platform");
    owner.press("Save new version").await;
    assert_eq!(acme.rest.get(&format!("/approval-policies/{policy}")).await["version"], 2);
}
