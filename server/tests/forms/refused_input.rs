//! A refused form keeps its input, and shows errors beside its fields.

use super::acme::{OWNER_EMAIL, acme, deployment, one_approval};
use super::policy_editor::{REQUIRED_TEAMS, bind_later, choose_actions, scoped};
use super::steps::{open_request, reject};
use crate::driver::Page;
use crate::site::PASSWORD;

async fn log_in(page: &Page, email: &str) {
    page.fill("Email address", email);
    page.fill("Password", PASSWORD);
    page.press("Log in").await;
}

#[tokio::test]
async fn policy_editor_keeps_every_field_after_a_validation_error() {
    let acme = acme().await;
    acme.create_teams_and_role().await;
    acme.join_as("Ana", &["member"], &["SRE"]).await;
    let owner = acme.owner().await;
    let texts = [
        ("Description", "Nights and weekends."),
        ("Approvals", "3"),
        ("Different teams", "2"),
        ("Add environments", "production, staging"),
        ("From hour", "18"),
        ("To hour", "31"),
        ("Time zone", "Europe/Istambul"),
    ];
    let choices = [
        ("Who can approve", "Only these"),
        ("Approving teams", "SRE"),
        ("Approving org roles", "tech-lead"),
        ("Approving members", "Ana"),
        ("One person from each role", "owner"),
        ("Each of these people", "Ana"),
        ("Day and hours", "Either"),
    ];

    owner.open("/approval-policies/new").await;
    bind_later(&owner, "Cluster");
    choose_actions(&owner, &["Command", "Manifest Apply"]);
    owner.group(REQUIRED_TEAMS).check("platform");
    scoped(&owner).select("Environments", "Chosen environments");
    owner.expand("Different teams, roles and people");
    owner.expand("Self-approval");
    owner.check("Requesters can approve their own");
    owner.expand("Days and hours");
    owner.group("Weekdays").check("Sat");
    owner.group("Weekdays").check("Sun");
    owner.expand("Reason, ticket and timing");
    owner.check("Require a reason");
    for (label, text) in texts {
        owner.fill(label, text);
    }
    for (legend, choice) in choices {
        owner.group(legend).check(choice);
    }
    owner.press("Create policy").await;

    let summary = owner.find("[role=alert]").shown();
    summary.assert_contains("Fix 3 fields to continue");
    assert_eq!(summary.link("Enter a name.").attribute("href"), "#name");
    owner.field("Name").assert_described("Enter a name");
    owner.field("To hour").assert_described("24");
    owner.field("Time zone").assert_described("Did you mean Europe/Istanbul?");
    owner.save_for_axe();

    for (label, text) in texts {
        assert_eq!(owner.field(label).value(), text);
    }
    for (legend, choice) in choices {
        assert_eq!(owner.group(legend).find("[checked]").count(), 1, "{legend}");
        assert!(owner.group(legend).field(choice).is_checked(), "{legend}");
    }
    assert!(owner.group("Scope").field("Cluster").is_checked());
    assert!(owner.field("Not yet").is_checked());
    assert_eq!(scoped(&owner).field("Environments").value(), "chosen");
    assert_eq!(owner.field("Actions").value(), "chosen");
    assert_eq!(owner.group("Chosen actions").find("[checked]").count(), 2);
    assert!(owner.group("Chosen actions").field("Command").is_checked());
    assert!(owner.group(REQUIRED_TEAMS).field("platform").is_checked());
    assert!(owner.field("Requesters can approve their own").is_checked());
    assert_eq!(owner.group("Weekdays").find("[checked]").count(), 2);
    assert!(owner.field("Require a reason").is_checked());

    owner.fill("Name", "Commands out of hours");
    owner.fill("To hour", "9");
    owner.fill("Time zone", "Europe/Istanbul");
    owner.press("Create policy").await;
    owner.assert_notice("Policy created.");
}

#[tokio::test]
async fn project_form_keeps_its_fields_after_a_validation_error() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;

    owner.open("/settings/projects/new").await;
    owner.fill("Name", "The other API");
    owner.fill("Slug", "api");
    owner.press("Create project").await;
    owner.field("Slug").assert_described("Is the slug of another project");
    assert_eq!(owner.field("Name").value(), "The other API");
    assert_eq!(owner.field("Slug").value(), "api");
    owner.save_for_axe();

    owner.fill("Slug", "other-api");
    owner.press("Create project").await;
    owner.assert_notice("The project The other API was created.");
}

#[tokio::test]
async fn input_survives_being_logged_out_and_logging_in_again() {
    let acme = acme().await;
    let ana = acme.join("Ana").await;
    acme.protect_production(one_approval()).await;
    let request = open_request(&acme.rest, deployment()).await;

    ana.open(&request.page).await;
    ana.rest().delete("/session").await;
    reject(&ana, "Not before Monday: <b>stocktaking</b>").await;
    log_in(&ana, "ana@acme.example").await;
    assert_eq!(ana.field("Reason").value(), "Not before Monday: <b>stocktaking</b>");
    assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["state"], "pending");

    let owner = acme.owner().await;
    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Nights");
    owner.expand("Days and hours");
    owner.group("Weekdays").check("Sat");
    owner.rest().delete("/session").await;
    owner.press("Create policy").await;
    log_in(&owner, OWNER_EMAIL).await;
    assert_eq!(owner.field("Name").value(), "Nights");
    assert!(owner.group("Weekdays").field("Sat").is_checked());
}
