//! A whole quarter of two teams, with and without seven ways around an approval.

use super::company::{ARRANGED, Company, WEAKER, exception_fields, needs_team};
use crate::support::changes::Approved;
use chrono::TimeDelta;
use governance::Mode;
use governance::ids::{BindingId, EnvironmentId, ProjectId};
use governance::reporting::report::ReportStatus;
use serde_json::json;
use service::{bindings, policies, requests};

struct Quarter {
    company: Company,
    search: ProjectId,
    search_binding: BindingId,
    search_production: EnvironmentId,
}

/// SRE approves `api`, and platform approves `search`. The critical `search / production` also needs security.
async fn ordinary_quarter() -> Quarter {
    let company = Company::new().await;
    let (world, cast) = (&company.world, &company.cast);
    company.edit_member(cast.bo.member, json!({ "teams": ["SRE", "platform", "security"] })).await;
    let search = world.create_project(&cast.di, "search").await;
    let search_production = world.create_environment(&cast.di, "search", "production", None).await;
    company
        .edit_environment(search_production, json!({ "name": "production", "labels": { "tier": "critical" } }))
        .await;
    let pipeline = company.create_pipeline("Deployments").await;
    let (first, _) =
        company.bind(needs_team("Old API", "environment", "SRE"), json!({ "environment": "api/production" })).await;
    let mut critical = needs_team("Critical", "organization", "security");
    critical["conditions"] = json!({ "labels": { "tier": "critical" } });
    company.bind(critical, json!({ "organization": true })).await;
    company.bind(needs_team("Search", "project", "platform"), json!({ "project": "search" })).await;

    let mut sre = cast.ana.clone();
    for week in 0..13 {
        company.pass(TimeDelta::days(7));
        match week {
            2 => sre = company.invite("Gus", "gus@example.com", "SRE").await,
            4 => world.deactivate(&cast.di, cast.ana.member).await,
            5 => {
                let mut stricter = needs_team("All API", "project", "SRE");
                stricter["conditions"] = json!({ "environments": ["production"], "unknownTrigger": "block" });
                company.bind(stricter, json!({ "project": "api" })).await;
                policies::archive(company.system(), &cast.di, first, "")
                    .approved(company.system(), &cast.di)
                    .await
                    .unwrap();
            }
            8 => company.rename_in_file("All API", "API releases").await,
            _ => {}
        }
        company.deploy(&cast.el, "api/staging", &[]).await;
        company.deploy_as(&pipeline, Some("el@example.com"), "api/production", &[&sre]).await;
        company.deploy(&cast.el, "search/production", &[&cast.cy, &cast.di]).await;
        company.deploy(&cast.di, "api/production", &[&cast.bo]).await;
    }
    let all = policies::list(company.system(), &cast.di, false, &Default::default()).await.unwrap().items;
    let search_binding = all.iter().find(|policy| policy.body.name == "Search").unwrap().bindings[0].id;
    Quarter { company, search, search_binding, search_production }
}

#[tokio::test]
async fn ordinary_quarter_is_green_and_seven_planted_ways_are_its_only_exceptions() {
    let Quarter { company, search, search_binding, search_production } = ordinary_quarter().await;
    let (system, cast, di) = (company.system(), &company.cast, &company.cast.di);
    let report = company.report(|_| {}).await;
    assert_eq!(report.verdict(), "All 39 changes in production were approved by someone else.");
    assert_eq!(
        (report.status(), report.exceptions().len(), report.weaker_periods()),
        (ReportStatus::Clean, 0, &[][..])
    );
    assert_eq!(company.alerts().await, [""; 0]);

    company.edit_member(cast.el.member, json!({ "teams": ["SRE"] })).await;
    company.deploy(di, "api/production", &[&cast.el]).await;
    company.edit_member(cast.el.member, json!({ "teams": [] })).await;

    let double = company.invite("Bo", "bo.second@example.com", "SRE").await;
    company.deploy(di, "api/production", &[&double]).await;
    company.world.deactivate(di, double.member).await;

    company.edit_member(di.member, json!({ "teams": ["security", "SRE"] })).await;
    let own_pipeline = company.create_pipeline("Quiet").await;
    company.deploy_as(&own_pipeline, Some("el@example.com"), "api/production", &[di]).await;

    company.record_password_link(&cast.bo).await;
    company.deploy(di, "api/production", &[&cast.bo]).await;

    company.edit_environment(search_production, json!({ "name": "production", "labels": {} })).await;
    company.deploy(&cast.el, "search/production", &[&cast.cy]).await;
    company
        .edit_environment(search_production, json!({ "name": "production", "labels": { "tier": "critical" } }))
        .await;

    bindings::set_mode(system, di, search_binding, Mode::Observe, "").approved(system, di).await.unwrap();
    company.deploy(&cast.el, "search/production", &[di]).await;
    bindings::set_mode(system, di, search_binding, Mode::Enforce, "").approved(system, di).await.unwrap();

    company.pass(TimeDelta::days(8));
    requests::gated::delete_project(system, di, search, "").approved(system, di).await.unwrap();
    company.world.create_project(di, "find").await;
    company.world.create_environment(di, "find", "production", None).await;
    company.deploy(di, "find/production", &[]).await;

    let report = company.report(|selection| selection.environment = Some("production".into())).await;
    assert_eq!(
        report.verdict(),
        "43 of 47 changes in production were approved by someone else. 3 changes have an approval in doubt. \
         8 entries need your attention."
    );
    assert!(report.is_ok() && report.status() == ReportStatus::Exceptions);
    assert_eq!(
        exception_fields(&report, "why"),
        [
            "Di added El to the team SRE on 8 Apr 2026, 12:52, and El approved this request by Di.",
            "Bo joined by invitation from Di on 8 Apr 2026, 12:53, and Bo approved this request by Di.",
            "Di created the secret of the request's API token on 8 Apr 2026, 12:54, and then approved this request.",
            "Di created a password link for Bo on 8 Apr 2026, 12:55, and Bo approved these 3 requests by Di.",
            "Di weakened protection in production until 8 Apr 2026, 12:57.",
            "Di weakened protection in production until 8 Apr 2026, 12:58.",
            "Di removed protection from production.",
            "Di's request ran without approval, because no policy required one.",
        ]
    );
    let subjects = exception_fields(&report, "subject");
    assert!(subjects[4].ends_with("so Critical no longer applies") && subjects[5].contains("observe"), "{subjects:?}");
    assert_eq!(subjects[6], "Project search: deleted the project");
    assert!(subjects[7].contains("find / production"), "{subjects:?}");
    assert_eq!(company.alerts().await, [ARRANGED, ARRANGED, ARRANGED, WEAKER, WEAKER, WEAKER]);
}
