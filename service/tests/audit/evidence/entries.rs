//! The report's entries for people: the worst first, repeats together, and reviewed emergencies apart.

use super::company::{Company, needs_team};
use super::{body, written};
use crate::break_glass::one_hour_session;
use crate::organization::resource_access::{approve, open};
use crate::requests::releases::run;
use chrono::TimeDelta;
use governance::ids::{BreakGlassSessionId, TemplateId};
use governance::reporting::report::{Report, ReportFormat, ReportStatus, Standing};
use governance::wire::policies::ChangeOutcome;
use serde_json::{Value, json};
use service::{Caller, break_glass, policies, requests};
use std::collections::BTreeSet;

/// Returns each table's title, and its rows as "subject: why".
fn tables(report: &Report) -> Vec<(&'static str, Vec<String>)> {
    let row = |(cells, _): (Vec<String>, _)| format!("{}: {}", cells[0], cells[2]);
    report.exceptions().into_iter().map(|section| (section.title, section.rows.map(row).collect())).collect()
}

fn as_json(report: &Report) -> Value {
    serde_json::from_str(&written(report, ReportFormat::Json)).unwrap()
}

fn billing_policy(count: u32) -> Value {
    json!({ "name": "Billing", "scope": "project", "actions": ["release.deploy"], "quorum": { "minApprovals": count } })
}

impl Company {
    /// Cy deploys under break-glass twice, and ends the session.
    async fn emergency(&self) -> BreakGlassSessionId {
        let cy = &self.cast.cy;
        break_glass::start(self.system(), cy, &one_hour_session(), None).await.unwrap();
        self.deploy(cy, "api/production", &[]).await;
        let id = self.deploy(cy, "api/production", &[]).await;
        self.pass(TimeDelta::hours(2));
        requests::upkeep::run(self.system()).await.unwrap();
        self.report(|_| {}).await.rows().find(|row| row.id == id).unwrap().session.unwrap()
    }

    async fn review(&self, session: BreakGlassSessionId, justified: bool) {
        let review = body(json!({ "account": "Checked", "justified": justified }));
        break_glass::review(self.system(), &self.cast.di, session, &review).await.unwrap();
    }

    async fn run_unapproved(&self, by: &Caller, action: &str, target: Value) {
        let request = open(self.system(), by, action, target).await.unwrap();
        run(self.system(), by, request.id, "succeeded").await;
    }
}

/// SRE approves `api`, platform `search`, and any two people `billing`. Returns the last of these policies.
async fn three_teams(company: &Company) -> TemplateId {
    let (world, cast) = (&company.world, &company.cast);
    company.edit_member(cast.cy.member, json!({ "orgRoles": ["owner"] })).await;
    world.create_cluster(&cast.di, "us-1", None).await;
    for project in ["search", "billing"] {
        world.create_project(&cast.di, project).await;
        world.create_environment(&cast.di, project, "production", Some("us-1")).await;
    }
    company.bind(needs_team("API", "project", "SRE"), json!({ "project": "api" })).await;
    company.bind(needs_team("Search", "project", "platform"), json!({ "project": "search" })).await;
    let (billing, _) = company.bind(billing_policy(2), json!({ "project": "billing" })).await;
    let guard = json!({ "name": "Guard", "scope": "project", "actions": ["environment.policy_update"], "quorum": { "minApprovals": 1 } });
    company.bind(guard, json!({ "project": "billing" })).await;
    billing
}

#[tokio::test]
async fn ordinary_quarter_needs_little_attention_and_three_planted_changes_come_first() {
    let company = Company::new().await;
    let billing = three_teams(&company).await;
    let system = company.system();
    let cast = &company.cast;
    let di = &cast.di;
    let mut sre = cast.ana.clone();
    let mut pipeline = company.create_pipeline("Deployments").await;
    for week in 0..13 {
        company.pass(TimeDelta::days(7));
        match week {
            // The admin's next release is the new colleague's first approval.
            2 => sre = company.add_gus_to_sre().await,
            4 => company.world.deactivate(di, cast.ana.member).await,
            5 | 9 => company.review(company.emergency().await, true).await,
            7 => sre = company.invite("Hal", "hal@example.com", "SRE").await,
            8 => {
                company.revoke_token(&pipeline).await;
                pipeline = company.create_token(pipeline.member).await;
            }
            10 => company.record_password_link(&cast.bo).await,
            _ => {}
        }
        let requester = if week == 7 { &cast.el } else { di };
        company.deploy(requester, "api/production", &[&sre]).await;
        company.pass(TimeDelta::hours(1));
        for _ in 0..2 {
            company.deploy(&cast.el, "api/production", &[&sre]).await;
            company.deploy(&cast.el, "search/production", &[&cast.cy]).await;
            company.deploy_as(&pipeline, Some("el@example.com"), "billing/production", &[&cast.bo, di]).await;
        }
        let target = json!({ "project": "search", "environment": "production", "cluster": "us-1" });
        company.run_unapproved(&cast.el, "cluster.scale", target).await;
    }
    let report = company.report(|_| {}).await;
    let ordinary = tables(&report);
    assert!(report.changes_section().unwrap().count > 100);
    assert_eq!(Vec::from_iter(ordinary.iter().map(|(_, rows)| rows.len())), [3, 2], "{ordinary:#?}");
    let shares = report.overview().unwrap().shares;
    assert!(shares.iter().all(|share| share.standing != Standing::Doubtful), "{shares:?}");
    assert!(report.verdict().starts_with("91 of 108 changes"), "{}", report.verdict());
    assert!(ordinary[0].1[0].ends_with("13 requests by El ran without approval, because no policy required one."));

    let double = company.invite("Bo", "bo.second@example.com", "SRE").await;
    company.deploy(di, "api/production", &[&double]).await;
    company.pass(TimeDelta::minutes(9));
    company.world.deactivate(di, double.member).await;
    let lowered = body(json!({ "policy": billing_policy(1) }));
    let saved = policies::save(system, di, billing, &lowered, None).await.unwrap();
    let Some(ChangeOutcome::Pending { request: change, .. }) = saved.outcome else {
        panic!("the policies are protected")
    };
    for approver in [&cast.bo, &cast.cy] {
        approve(system, approver, change).await.unwrap();
    }
    company.run_unapproved(&cast.el, "resource.delete", json!({ "cluster": "us-1" })).await;

    let report = company.report(|_| {}).await;
    assert!(
        report
            .verdict()
            .ends_with("6 entries need your attention. 2 emergencies were reviewed in time, and found justified.")
    );
    let planted = &tables(&report)[0].1;
    let endings = [
        "10 minutes after it was given, when Bo was deactivated.",
        "us-1: El's request ran without approval, because no policy required one.",
        "Approvals: 1 (was: 2). It affects billing / production. Bo, Cy approved the change.",
    ];
    assert!(planted.iter().zip(endings).all(|(row, ending)| row.ends_with(ending)), "{planted:#?}");
    assert_eq!(as_json(&report)["exceptions"].as_array().unwrap().len(), 13 + 4 + 2 + 3);

    let overview = report.overview().unwrap();
    assert_eq!(overview.notes, ["3 other entries need your attention."]);
    assert!(!overview.is_cell_one_change && overview.shares.iter().all(|share| share.cells > 0));
    let lines = Vec::from_iter(overview.groups.into_iter().flat_map(|group| group.lines));
    let first = Vec::from_iter(lines.iter().take(3).map(|line| line.standing));
    assert_eq!(first, [Standing::Doubtful, Standing::Unapproved, Standing::Weaker]);
    assert!(lines[0].explanation.ends_with(endings[0]) && lines[2].explanation.ends_with(endings[2]));
    let (rights, others): (Vec<_>, Vec<_>) = lines.iter().partition(|line| line.standing == Standing::NewRight);
    assert_eq!(rights.len(), 2, "the colleague and the token");
    assert_eq!(lines[3 + 5].standing, Standing::NewRight, "13 repeats don't hide a milder entry");
    let listed = BTreeSet::from_iter(others.iter().map(|line| line.request));
    assert_eq!(listed.len(), others.len(), "each change stands once");
    assert_eq!(others.len(), report.changes_section().unwrap().count + 1);
}

#[tokio::test]
async fn reviewed_emergency_is_green_for_people_and_stays_an_exception_for_programs() {
    let company = Company::with_sre_policy().await;
    company.edit_member(company.cast.cy.member, json!({ "orgRoles": ["owner"] })).await;
    let session = company.emergency().await;
    let report = company.report(|_| {}).await;
    assert!(report.verdict().ends_with("someone else. 1 entry needs your attention."), "{}", report.verdict());

    company.review(session, true).await;
    let report = company.report(|_| {}).await;
    assert!(report.verdict().ends_with("someone else. 1 emergency was reviewed in time, and found justified."));
    assert_eq!((report.status(), report.status_for_people()), (ReportStatus::Exceptions, ReportStatus::Clean));
    let marks = |report: &Report| {
        let exceptions = as_json(report)["exceptions"].as_array().unwrap().clone();
        Vec::from_iter(exceptions.iter().map(|one| (one["reviewed"] == true, one["rank"].as_u64().unwrap())))
    };
    assert_eq!(marks(&report), [(true, 1), (true, 1)]);

    company.review(company.emergency().await, false).await;
    let report = company.report(|_| {}).await;
    assert_eq!(marks(&report), [(true, 2), (true, 2), (false, 1), (false, 1)]);
    let html = written(&report, ReportFormat::Html);
    assert!(html.find("Not justified").unwrap() < html.find("The other 2").unwrap());
    let overview = report.overview().unwrap();
    assert_eq!((overview.figure.as_str(), overview.notes.len()), ("2 of 4", 0));
    let shares = Vec::from_iter(overview.shares.iter().map(|share| (share.standing, share.count, share.cells)));
    assert_eq!(shares, [(Standing::Justified, 2, 2), (Standing::BreakGlass, 2, 2)]);
}

#[tokio::test]
async fn overdue_review_of_an_unused_session_shows_and_changes_no_status() {
    let company = Company::with_sre_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    company.deploy(&cast.el, "api/production", &[&cast.ana]).await;
    break_glass::start(system, &cast.di, &one_hour_session(), None).await.unwrap();
    for days in [1, 20] {
        company.pass(TimeDelta::days(days));
        requests::upkeep::run(system).await.unwrap();
    }
    let report = company.report(|_| {}).await;
    assert!(report.verdict().ends_with("approved it. 1 review of break-glass is overdue."), "{}", report.verdict());
    assert_eq!((report.status(), report.has_exceptions()), (ReportStatus::Clean, false));
    assert_eq!(report.status_for_people(), ReportStatus::Exceptions);
    assert_eq!(as_json(&report)["overdueReviews"][0]["holder"], "Di");
    assert_eq!(tables(&report)[0].0, "Overdue reviews");

    company.world.create_project(&cast.di, "later").await;
    for (project, count) in [("api", 1), ("later", 0)] {
        let report = company.report(|selection| selection.project = Some(project.into())).await;
        assert_eq!(as_json(&report)["overdueReviews"].as_array().unwrap().len(), count, "{project}");
    }
}
