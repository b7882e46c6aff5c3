//! Schedules, planned starts and stages. The clock shows noon on 7 January 2026.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval};
use super::steps::open_request;

const CALENDAR: &str = "\
BEGIN:VCALENDAR
BEGIN:VEVENT
UID:1
SUMMARY:Launch day
DTSTART;VALUE=DATE:20270615
END:VEVENT
END:VCALENDAR";

#[tokio::test]
async fn admin_writes_a_schedule_without_a_rule_imports_events_and_archives_it() {
    let acme = acme().await;
    let production = acme.create_api_project().await.production;
    let owner = acme.owner().await;
    let window = owner.group("Window 1");

    owner.open("/schedules").await;
    owner.follow("New schedule").await;
    owner.fill("Name", "Month end");
    window.select("Repeat", "on the last day of each month");
    window.fill("Start", "2027-01-30T16:00");
    window.fill("End", "2027-01-31T23:00");
    owner.check("api/production");
    owner.press("Save schedule").await;
    window.field("Start").assert_described("31 January");
    window.fill("Start", "2027-01-31T16:00");

    owner.expand("Import a calendar file");
    owner.fill("Calendar text", CALENDAR);
    owner.press("Add its events").await;
    owner.main().assert_contains("Added 1 window");
    owner.press("Add window").await;
    owner.press("Remove window 3").await;
    owner.press("Preview").await;
    assert_eq!(owner.card("Next freezes").find("li").count(), 5);
    owner.main().assert_contains("covers none of the requests");
    owner.save_for_axe();
    owner.press("Save schedule").await;
    owner.assert_notice("Schedule saved.");
    owner.main().assert_contains("on the last day of each month 16:00 to 23:00");

    owner.open(&format!("/calendar?environment={production}&from=2027-06-14")).await;
    owner.main().link("All day").containing("Month end").click().await;
    owner.follow("Edit").await;
    assert_eq!(window.field("Repeat").value(), "last-day");
    owner.press("Remove window 2").await;
    owner.press("Save schedule").await;
    owner.card("Versions").assert_contains("Launch day");

    owner.open_dialog("Archive…", "Month end").press("Archive schedule").await;
    owner.main().assert_contains("No schedules yet");
}

#[tokio::test]
async fn planned_request_shows_its_start_its_ticket_and_the_way_of_its_artifact() {
    let acme = acme().await;
    let production = acme.create_api_project().await.production;
    let policy = acme.bind(one_approval(), json!({ "environment": "api/production" })).await.policy;
    let owner = acme.owner().await;

    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.expand("Reason, ticket and timing");
    owner.fill("Must first succeed in", "staging");
    owner.fill("Ticket prefixes", "CHG-");
    owner.fill("Ticket link", "https://tracker.example/{ticket}");
    owner.press("Save new version").await;
    owner.main().assert_contains("Version 2");

    owner.open("/requests/new").await;
    owner.select("Action", "Release Deploy");
    owner.select("Environment", "api / production");
    owner.expand("Start time, artifact and ticket");
    owner.fill("Start at", "2026-01-09T12:00");
    owner.fill("Start by", "2026-01-08T12:00");
    owner.fill("Artifact", "api:1.4.2");
    owner.fill("Ticket", "chg-77");
    owner.press("Open request").await;
    owner.field("Start by").assert_described("after");

    owner.fill("Start by", "2026-01-09T14:00");
    owner.press("Open request").await;
    assert_eq!(owner.link("CHG-77").attribute("href"), "https://tracker.example/CHG-77");
    owner.find("#checks").assert_shows("api:1.4.2 hasn't succeeded in staging");
    owner.find("#checks").assert_shows("The planned start is Fri 9 Jan 2026, 12:00");
    owner.find("#check-start").assert_shows("Expires if it hasn't started by Fri 14:00");
    owner.find("#request-head").assert_contains("api:1.4.2");
    owner.save_for_axe();

    let ana = acme.join("Ana").await;
    ana.open("/search?q=CHG-77").await;
    assert_ne!(ana.main().find("a[href^='/approvals/']").count(), 0);
    let calendar = acme.rest.get(&format!("/calendar?environment={production}")).await;
    assert_eq!(calendar["requests"].as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn approver_of_a_later_stage_can_only_reject() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.join("Ana").await;
    let bo = acme.join("Bo").await;
    for (stage, name) in [(1, "Ana"), (2, "Bo")] {
        let policy = merged(one_approval(), json!({ "name": name, "stage": stage, "approvers": { "users": [name] } }));
        acme.bind(policy, json!({ "environment": "api/production" })).await;
    }
    let request = open_request(&acme.rest, deployment()).await;

    bo.open(&request.page).await;
    bo.button("Approve").assert_absent();
    let dialog = bo.open_dialog("Reject…", "Reject");
    dialog.fill("Reason", "Not this week");
    dialog.press(&format!("Reject #{}", request.number)).await;
    assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["state"], "rejected");
}
