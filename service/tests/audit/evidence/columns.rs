//! The report's one table has what auditors ask for.

use super::company::{Company, exception_fields};
use super::{body, row, written};
use crate::break_glass::one_hour_session;
use crate::organization::resource_access::{self, approve};
use crate::requests::releases::run;
use crate::support::changes::Approved;
use chrono::TimeDelta;
use governance::Mode;
use governance::reporting::report::ReportFormat;
use serde_json::json;
use service::directory::erasure;
use service::requests::{self, Submission};
use service::{bindings, break_glass};

#[tokio::test]
async fn row_has_the_ticket_reason_artifact_requirements_and_ids_until_an_erasure() {
    let company = Company::with_sre_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    let target = json!({ "project": "api", "environment": "production" });
    let mut submission =
        Submission::new(body(json!({ "action": "release.deploy", "target": target, "reason": "Fix checkout" })));
    (submission.body.artifact, submission.body.ticket) = (Some("api:1.4.2".into()), Some("CHG-7".into()));
    let id = requests::open(system, &cast.el, submission, None).await.unwrap().request.id;
    approve(system, &cast.ana, id).await.unwrap();
    run(system, &cast.el, id, "succeeded").await;

    let report = company.report(|_| {}).await;
    let found = row(&report, id);
    assert_eq!((found.requester_id, &found.approver_ids[..]), (Some(cast.el.member), &[cast.ana.member][..]));
    for format in ReportFormat::ALL {
        let (file, ana) = (written(&report, *format), cast.ana.member.to_string());
        for text in ["CHG-7", "Fix checkout", "api:1.4.2", "Releases: 1 approval", &ana] {
            assert!(file.contains(text), "{format:?} lacks {text}");
        }
    }

    company.world.deactivate(&cast.di, cast.el.member).await;
    let request = body(json!({ "memberName": "El", "reason": "Left", "texts": true }));
    erasure::erase(system, &cast.di, cast.el.member, &request).await.unwrap();
    let erased = row(&company.report(|_| {}).await, id);
    assert_eq!((&*erased.reason, erased.requester.as_deref()), ("Erased", Some("Erased person 1")));
    assert_eq!((erased.check, erased.requester_id), (found.check, found.requester_id));
}

#[tokio::test]
async fn requirements_name_the_team_of_a_restricted_project() {
    let company = Company::new().await;
    let (system, cast) = (company.system(), &company.cast);
    let owning_team = json!({ "name": "Owning team", "scope": "organization", "actions": ["release.deploy"] });
    company.bind(owning_team, json!({ "organization": true })).await;
    let requirements = async || {
        let id = company.request(&cast.bo, None, "api/production").await;
        approve(system, &cast.ana, id).await.unwrap();
        run(system, &cast.bo, id, "succeeded").await;
        row(&company.report(|_| {}).await, id).requirements
    };
    assert_eq!(requirements().await, ["Owning team: 1 approval"]);

    resource_access::set(system, &cast.di, cast.api, resource_access::restricted_to(&["SRE"])).await;
    assert_eq!(requirements().await, ["Owning team: 1 approval (approvers: SRE)"]);
}

#[tokio::test]
async fn row_names_the_holder_who_let_it_through_and_the_date_of_a_late_review() {
    let company = Company::with_sre_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    company.edit_member(cast.cy.member, json!({ "orgRoles": ["owner"] })).await;
    let id = company.request(&cast.el, None, "api/production").await;
    break_glass::let_through(system, &cast.cy, id, body(json!({})), Some(&one_hour_session())).await.unwrap();
    run(system, &cast.el, id, "succeeded").await;
    for days in [1, 20] {
        company.pass(TimeDelta::days(days));
        requests::upkeep::run(system).await.unwrap();
    }
    let session = row(&company.report(|_| {}).await, id).session.unwrap();
    break_glass::review(system, &cast.di, session, &body(json!({ "account": "Fine", "justified": true })))
        .await
        .unwrap();

    let found = row(&company.report(|_| {}).await, id);
    assert_eq!((found.let_through_by.as_deref(), found.let_through_by_id), (Some("Cy"), Some(cast.cy.member)));
    assert_eq!((found.session_reviewed_at, found.session_review_overdue), (Some(system.now()), Some(true)));
    assert!(found.exceptions[0].starts_with("Cy let El's request through with break-glass"), "{found:?}");
    assert!(
        found.exceptions[0].ends_with("which Di found justified in an overdue review on 28 Jan 2026, 12:01."),
        "{found:?}"
    );
}

#[tokio::test]
async fn own_approval_alone_and_test_mode_say_why_they_need_attention() {
    let company = Company::new().await;
    let (system, cast) = (company.system(), &company.cast);
    let policy =
        json!({ "name": "Any", "scope": "project", "actions": ["release.deploy"], "requesterCanApprove": true });
    let (_, binding) = company.bind(policy, json!({ "project": "api" })).await;
    for path in ["api/staging", "api/production"] {
        company.deploy(&cast.el, path, &[&cast.el]).await;
    }
    bindings::set_mode(system, &cast.di, binding, Mode::Observe, "").approved(system, &cast.di).await.unwrap();
    company.deploy(&cast.el, "api/production", &[]).await;
    assert_eq!(
        exception_fields(&company.report(|_| {}).await, "why"),
        [
            "El approved their own request, and no one else did.",
            "Di weakened protection in production, and nothing has restored it.",
            "El's request ran without approval, because Any was in test mode.",
        ]
    );
}
