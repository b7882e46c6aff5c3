//! The audit log: filters, event details, exports and verification.

use chrono::TimeDelta;
use serde_json::json;

use super::acme::{Installation, acme, deployment, merged, one_approval};

#[tokio::test]
async fn invalid_filters_are_reported_and_can_be_removed() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/audit?kind=request.opend&session=none&kind=organization.created").await;
    owner.main().assert_shows("“request.opend” is not a kind of event.");
    owner.main().assert_shows("“none” is not the id of a break-glass session.");
    owner.save_for_axe();

    owner.main().follow("Remove them").await;
    assert_eq!(owner.path(), "/audit?kind=organization.created");
    owner.main().assert_shows("created the organization");
}

#[tokio::test]
async fn a_group_of_kinds_combines_with_a_period() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/audit?kind=people").await;
    owner.main().press("Period").await;
    owner.group("Period").follow("Today").await;
    assert_eq!(owner.path(), "/audit?kind=people&from=2026-01-07&until=2026-01-07");

    owner.main().follow("People: all events").await;
    assert_eq!(owner.path(), "/audit?from=2026-01-07&until=2026-01-07");
}

#[tokio::test]
async fn an_event_shows_its_hash_and_the_public_key_can_be_downloaded() {
    let acme = acme().await;
    service::audit::installation_key(&acme.site.system).await.unwrap();
    let events = acme.rest.get("/audit-events").await;
    let events = events["items"].as_array().unwrap();
    let hash = events.last().unwrap()["hash"].as_str().unwrap();
    assert_eq!(hash.len(), 64);
    let owner = acme.owner().await;
    owner.open("/audit").await;
    let first = owner.find("#event-1");
    assert!(first.find("time").text().starts_with("12:00:00"), "{first}");
    first.expand(&first.find("summary").text());
    first.assert_shows(hash);
    owner.save_for_axe();

    owner.press("Export").await;
    owner.main().assert_shows(&format!("The whole log: {} event", events.len()));
    owner.link("JSONL").assert_shows("Signed");
    owner.save_for_axe();
    let key = owner.download("Public key").await;
    key.assert_header("content-disposition", r#"attachment; filename="countersign-audit.pem""#);

    owner.follow("Verify an export").await;
    assert_eq!((owner.status(), owner.path().as_str()), (200, "/audit/verify"));
}

#[tokio::test]
async fn the_log_can_be_verified_on_demand() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    let count = acme.rest.get("/audit-events").await["items"].as_array().unwrap().len();
    owner.open("/audit").await;
    owner.main().assert_shows("Not verified yet");

    owner.press("Verify now").await;
    owner.assert_notice(&format!("The whole audit log is verified, up to #{count}. Nothing was changed."));
    owner.main().assert_shows(&format!("Intact: {count} events verified"));
}

/// Opens a deployment, and returns the path of its page.
async fn request_deployment(acme: &Installation, environment: &str) -> String {
    let target = json!({ "target": { "project": "api", "environment": environment } });
    format!("/approvals/{}", acme.create("/requests", merged(deployment(), target)).await)
}

#[tokio::test]
async fn a_request_is_one_row_across_days_and_important_events_stay_in_view() {
    let acme = acme().await;
    let policy = acme.protect_production(one_approval()).await.policy;
    let request = request_deployment(&acme, "production").await;
    acme.site.clock.advance(TimeDelta::hours(13));
    let bo = acme.join("Bo").await;
    bo.open(&request).await;
    bo.press("Approve").await;
    let mut file = acme.rest.get("/policy-set/file").await;
    let name = file["policies"][0]["name"].clone();
    let bindings = json!(["api/production", "api/staging"].map(|path| json!({ "policy": name, "environment": path })));
    for bindings in [bindings, json!([])] {
        file["bindings"] = bindings;
        let change = acme.rest.put("/policy-set?prune=true", file.clone()).await;
        if change["outcome"] == "pending" {
            super::acme::approve_as(&bo, change).await;
        }
    }
    assert_eq!(acme.rest.get(&format!("/approval-policies/{policy}")).await["bindings"], json!([]));

    let owner = acme.owner().await;
    owner.open("/audit").await;
    let row = owner.find("li[id^=change-]").containing("Bo approved").containing("Deploy");
    assert_eq!((row.count(), row.find("li").count()), (1, 0));
    row.assert_shows("· Approved");
    row.assert_shows("requested it on 7 Jan 2026, 12:00 · Bo approved");
    owner.main().assert_shows("unbound the policy from api / production");
    owner.main().assert_shows("unbound One approval from api / staging");
    owner.save_for_axe();

    row.expand(&row.find("summary").text());
    row.follow("Show its 3 events").await;
    assert_eq!(owner.find("li[id^=event-]").count(), 3);
    owner.main().assert_shows("requested approval");
}

#[tokio::test]
async fn the_report_leads_with_its_exceptions_and_names_what_a_filter_leaves_out() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create("/environments", json!({ "project": "api", "name": "prod-us", "countsAs": null })).await;
    for environment in ["staging", "production", "prod-us"] {
        let path = request_deployment(&acme, environment).await.replace("approvals", "requests");
        let digest = acme.rest.get(&path).await["payload"]["digest"].clone();
        let claimed = acme.rest.post(&format!("{path}/claim"), json!({ "payloadDigest": digest })).await;
        if environment == "prod-us" {
            let result = json!({ "claimId": claimed["claimId"], "status": "failed" });
            acme.rest.post(&format!("{path}/result"), result).await;
        }
    }
    service::audit::installation_key(&acme.site.system).await.unwrap();
    let owner = acme.owner().await.main();
    owner.open("/audit/report?environment=production").await;
    owner.assert_shows("1 of 1 change in production needs your attention");
    owner.assert_shows("This report leaves out prod-us");
    owner.assert_lacks("Periods of weaker protection");
    owner.save_for_axe();
    owner.follow("Report on all environments").await;
    owner.assert_shows("2 of 2 changes in production need your attention");
    owner.find(".report-legend").assert_shows("2 without approval");
    let lines = owner.find(".report-line");
    assert_eq!((lines.count(), lines.containing("No policy required one").count()), (2, 2));
    lines.containing("Deploy api / prod-us").assert_shows("Failed");
    lines.containing("Deploy api / production").assert_lacks("Failed");
}

#[tokio::test]
async fn page_and_its_files_have_the_same_events_in_the_readers_time_zone() {
    let acme = acme().await;
    service::audit::installation_key(&acme.site.system).await.unwrap();
    // These are on 7 January in the organization's zone. In Tokyo, it's the 8th from the second one on.
    for name in ["early", "late", "later"] {
        acme.site.clock.advance(TimeDelta::hours(2));
        acme.create("/teams", json!({ "name": name, "members": [] })).await;
    }
    let owner = acme.owner().await.main();
    for (choice, zone, day, start, count) in [
        ("Asia/Tokyo", "Asia/Tokyo", "2026-01-08", "8 Jan 2026, 00:00", 2),
        ("The browser's time zone", "UTC", "2026-01-07", "7 Jan 2026, 00:00", 3),
    ] {
        owner.open("/account").await;
        owner.select("Show times in", choice);
        owner.press("Use this time zone").await;
        owner.open(&format!("/audit?kind=team.created&from={day}")).await;
        owner.assert_shows(&format!("Times in {zone}"));
        let rows = owner.find("li[id^=event-]");
        let shown =
            Vec::from_iter((0..rows.count()).rev().map(|row| rows.nth(row).attribute("id").replace("event-", "")));
        assert_eq!(shown.len(), count);

        owner.press("Export").await;
        let csv = owner.download("For spreadsheets. Not signed.").await.text();
        assert_eq!(Vec::from_iter(csv.lines().skip(1).map(|row| row.split(',').next().unwrap())), shown);
        let jsonl = owner.download("JSONL").await.text();
        let events = jsonl.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        let events = events.filter(|line| line.get("subject").is_some()).map(|event| event["sequence"].to_string());
        assert_eq!(Vec::from_iter(events), shown);

        owner.open(&format!("/audit/report?from={day}")).await;
        owner.assert_shows(&format!("Times in {zone}"));
        owner.press("Export").await;
        let file = owner.download("HTML").await.text();
        assert!(
            file.contains(&format!("<dd>From {start}</dd>")) && file.contains(&format!("<dd>{zone}</dd>")),
            "{file}"
        );
        owner.open("/calendar").await;
        owner.assert_shows("Times are in UTC.");
    }
}

#[tokio::test]
async fn deleted_project_can_be_chosen_apart_from_the_one_that_has_its_slug_now() {
    let acme = acme().await;
    service::audit::installation_key(&acme.site.system).await.unwrap();
    let project = acme.create_api_project().await.project;
    let path = request_deployment(&acme, "production").await.replace("approvals", "requests");
    let request = acme.rest.get(&path).await;
    acme.rest.post(&format!("{path}/claim"), json!({ "payloadDigest": request["payload"]["digest"] })).await;
    acme.rest.delete(&format!("/projects/{project}")).await;
    acme.create("/projects", json!({ "slug": "api", "name": "Another" })).await;

    let owner = acme.owner().await.main();
    let deleted = "api (deleted 7 Jan 2026)";
    for (choice, is_found) in [(deleted, true), ("api", false)] {
        owner.open("/audit/report").await;
        owner.expand("Filter");
        owner.select("Project", choice);
        owner.press("Apply").await;
        owner.assert_shows(&format!("Project: {choice}"));
        assert_eq!(owner.text().contains("Deploy api / production"), is_found, "{owner}");

        owner.open("/audit").await;
        owner.expand("Filter");
        owner.select("Target", choice);
        owner.press("Apply").await;
        assert_eq!(owner.text().contains("Deploy api / production"), is_found, "{owner}");
    }
}

#[tokio::test]
async fn searches_find_a_request_by_its_id() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let wanted = request_deployment(&acme, "production").await;
    request_deployment(&acme, "staging").await;
    let id = wanted.trim_start_matches("/approvals/");
    let found = acme.rest.get(&format!("/audit-events?q={id}")).await;
    assert_eq!(found["items"], acme.rest.get(&format!("/audit-events?request={id}")).await["items"]);
    assert_eq!(found["items"][0]["request"]["id"], id);
    let owner = acme.owner().await.main();
    owner.open(&format!("/search?q={id}")).await;
    assert!(owner.html().contains(&wanted));
}

#[tokio::test]
async fn consecutive_reports_share_a_row_which_says_whether_a_file_left() {
    let acme = acme().await;
    service::audit::installation_key(&acme.site.system).await.unwrap();
    let owner = acme.owner().await;
    let rows = owner.find("li[id^=change-]");
    for _ in 0..3 {
        owner.open("/audit/report").await;
    }

    owner.open("/audit").await;
    rows.assert_shows("viewed the report");
    rows.expand("3 events");
    rows.follow("Show its 3 events").await;
    assert_eq!(owner.find("li.event").containing("viewed the report, up to #").count(), 3);

    owner.rest().get("/audit-events/report").await;
    owner.open("/audit").await;
    rows.assert_shows("exported the report");
    rows.assert_shows("4 events");
}
