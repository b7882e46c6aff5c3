//! A filter says what it leaves out, or leaves out nothing.

use super::company::{Company, exception_fields, needs_team};
use super::undo::{at, closing};
use super::{body, export};
use crate::support::changes::Approved;
use governance::reporting::report::ReportStatus;
use serde_json::json;
use service::audit::{self, AuditFilter};
use service::page::PageRequest;
use service::{policies, schedules};

#[tokio::test]
async fn report_for_production_names_the_similar_environments_that_it_leaves_out() {
    let company = Company::with_sre_policy().await;
    let cast = &company.cast;
    company.world.create_project(&cast.di, "web").await;
    let similar = company.world.create_environment(&cast.di, "web", "prod-us", None).await;
    company.edit_environment(similar, json!({ "name": "prod-us", "countsAs": null })).await;
    company.deploy(&cast.el, "api/production", &[&cast.ana]).await;
    company.deploy(&cast.el, "web/prod-us", &[]).await;
    let report = async |project: Option<&str>, environment: Option<&str>| {
        let names = (project.map(String::from), environment.map(String::from));
        company.report(|selection| (selection.project, selection.environment) = names).await
    };
    let filtered = report(None, Some("production")).await;
    assert!(filtered.left_out().unwrap().starts_with("This report leaves out prod-us,"));
    assert_eq!(filtered.status(), ReportStatus::Inconclusive);
    assert_eq!(report(Some("api"), Some("production")).await.status(), ReportStatus::Clean);
    assert_eq!(exception_fields(&report(None, None).await, "kind"), ["no_approval"]);
}

#[tokio::test]
async fn log_of_a_project_has_the_changes_of_its_policies_and_schedules() {
    let company = Company::new().await;
    let (system, di) = (company.system(), &company.cast.di);
    company.world.create_project(di, "web").await;
    let mut policy = needs_team("Releases", "environment", "SRE");
    policy["quorum"]["minApprovals"] = 2.into();
    let (id, _) = company.bind(policy, json!({ "environment": "api/production" })).await;
    let weaker = json!({ "policy": needs_team("Releases", "environment", "SRE") });
    policies::save(system, di, id, &body(weaker), None).approved(system, di).await.unwrap();
    schedules::save(system, di, None, &body(closing(&[(8, 18)], at("api/production", "enforce")))).await.unwrap();
    schedules::archive(system, di, schedules::list(system, di).await.unwrap()[0].id, "").await.unwrap();
    policies::archive(system, di, id, "").approved(system, di).await.unwrap();

    let in_project = |project: &str| AuditFilter { project: Some(project.into()), ..AuditFilter::default() };
    let important = |filter| AuditFilter { prominent: true, ..filter };
    let expected = ["saved version 2 of the policy", "archived the schedule", "archived the policy"];
    assert_eq!(company.log(important(in_project("api"))).await, expected);
    assert_eq!(company.log(important(in_project("web"))).await, [""; 0]);
    let in_staging = AuditFilter { environment: Some("api/staging".into()), ..AuditFilter::default() };
    assert_eq!(company.log(important(in_staging)).await, [""; 0]);

    let (mut paged, mut page) = (Vec::new(), PageRequest { after: None, limit: Some(3) });
    loop {
        let found = audit::list(system, di, &in_project("api"), &page).await.unwrap();
        paged.splice(..0, found.items.into_iter().rev().map(|event| event.sentence));
        page.after = found.next;
        if page.after.is_none() {
            break;
        }
    }
    assert_eq!(paged, company.log(in_project("api")).await);
    let file = String::from_utf8(export(system, di, in_project("api")).await).unwrap();
    assert_eq!(file.lines().filter(|line| line.starts_with("{\"actor\"")).count(), paged.len());
}
