//! Which new rights belong to the setup, which are one entry, and which put a change in doubt.

use super::company::{ARRANGED, Company};
use super::{body, written};
use crate::organization::resource_access::{approve, restricted_to, set};
use crate::requests::releases::run;
use chrono::TimeDelta;
use governance::reporting::report::{Line, Report, ReportFormat, Standing};
use serde_json::json;
use service::service_accounts;

const STARTER: Option<&str> = Some("el@example.com");

fn lines(report: &Report) -> Vec<Line> {
    report.overview().unwrap().groups.into_iter().flat_map(|group| group.lines).collect()
}

impl Company {
    async fn standings(&self) -> Vec<Standing> {
        lines(&self.report(|_| {}).await).iter().map(|line| line.standing).collect()
    }

    async fn assert_only_change_in_doubt(&self, explanation: &str) {
        let report = self.report(|_| {}).await;
        let verdict = "0 of 1 change in production was approved by someone else. 1 change has an approval in doubt. \
                       1 entry needs your attention.";
        assert_eq!(report.verdict(), verdict);
        let [line] = &lines(&report)[..] else { panic!("{:#?}", lines(&report)) };
        assert_eq!(line.standing, Standing::Doubtful);
        assert!(line.explanation.starts_with(explanation), "{line:?}");
    }

    async fn assert_nothing_stands_out(&self) {
        assert_eq!(self.exceptions().await, [""; 0]);
        assert_eq!(self.alerts().await, [""; 0]);
    }
}

#[tokio::test]
async fn invitations_and_tokens_from_the_setup_are_no_entry_for_their_whole_week() {
    let company = Company::with_open_policy().await;
    let di = &company.cast.di;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    let late_link = company.send_invitation("hal@example.com", "SRE").await;
    let pipeline = company.create_pipeline("Deployments").await;
    company.deploy(di, "api/production", &[&gus]).await;

    company.pass(TimeDelta::days(1));
    let hal = company.accept_invitation("Hal", &late_link).await;
    company.deploy(di, "api/production", &[&hal]).await;
    company.deploy_as(&pipeline, STARTER, "api/production", &[di]).await;

    company.assert_nothing_stands_out().await;
}

#[tokio::test]
async fn approval_without_reviewers_does_not_end_the_setup() {
    let company = Company::with_sre_policy().await;
    company.deploy(&company.cast.di, "api/staging", &[]).await;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    company.deploy(&company.cast.di, "api/production", &[&gus]).await;
    company.assert_nothing_stands_out().await;
}

#[tokio::test]
async fn invitation_from_the_setup_is_in_doubt_once_it_is_taken_back() {
    let cases = [
        (json!({ "active": false }), "Gus joined by invitation from Di"),
        (json!({ "teams": [] }), "Di added Gus to the team SRE"),
        (json!({ "orgRoles": ["auditor"] }), "Di gave Gus the role member"),
    ];
    for (removal, explanation) in cases {
        // A member of a required team needs no role.
        let needs_role = removal.get("orgRoles").is_some();
        let company = if needs_role { Company::with_open_policy().await } else { Company::with_sre_policy().await };
        let gus = company.invite("Gus", "gus@example.com", "SRE").await;
        company.deploy(&company.cast.di, "api/production", &[&gus]).await;
        company.edit_member(gus.member, removal).await;
        company.assert_only_change_in_doubt(explanation).await;
    }
}

#[tokio::test]
async fn promotion_a_team_that_was_not_needed_and_a_late_leaving_take_nothing_back() {
    let company = Company::with_open_policy().await;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    company.deploy(&company.cast.di, "api/production", &[&gus]).await;

    company.edit_member(gus.member, json!({ "orgRoles": ["admin"], "teams": ["platform"] })).await;
    company.pass(TimeDelta::days(31));
    company.edit_member(gus.member, json!({ "active": false })).await;

    assert_eq!(company.exceptions().await, [""; 0]);
}

#[tokio::test]
async fn revoked_token_is_in_doubt_unless_another_replaces_it() {
    let company = Company::with_open_policy().await;
    let pipeline = company.create_pipeline("Deployments").await;
    company.deploy_as(&pipeline, STARTER, "api/production", &[&company.cast.di]).await;

    company.revoke_token(&pipeline).await;
    company.create_pipeline("Terraform").await;
    company.assert_only_change_in_doubt("Di created the secret").await;

    company.create_token(pipeline.member).await;
    company.assert_nothing_stands_out().await;

    let inactive = body(json!({ "name": "Deployments", "scopes": ["requests.read"], "active": false }));
    service_accounts::change(company.system(), &company.cast.di, pipeline.member, &inactive).await.unwrap();
    company.assert_only_change_in_doubt("Di created the secret").await;
}

#[tokio::test]
async fn team_of_a_later_invitation_is_in_doubt_once_it_is_taken_back() {
    let company = Company::with_sre_policy().await.finish_setup().await;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    company.deploy(&company.cast.di, "api/production", &[&gus]).await;
    company.edit_member(gus.member, json!({ "teams": [] })).await;
    company.assert_only_change_in_doubt("Di added Gus to the team SRE").await;
}

#[tokio::test]
async fn role_that_a_policy_names_is_taken_back_by_any_exchange() {
    let company = Company::new().await;
    let quorum = json!({ "minApprovals": 1, "requiredOrgRoles": ["member"] });
    let policy = json!({ "name": "Members", "scope": "project", "actions": ["release.deploy"], "quorum": quorum });
    company.bind(policy, json!({ "project": "api" })).await;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    company.deploy(&company.cast.di, "api/production", &[&gus]).await;
    company.edit_member(gus.member, json!({ "orgRoles": ["admin"] })).await;
    company.assert_only_change_in_doubt("Di gave Gus the role member").await;
}

#[tokio::test]
async fn team_that_an_admin_borrows_is_in_doubt_as_the_first_approval() {
    let company = Company::with_sre_policy().await;
    let cast = &company.cast;
    company.edit_member(cast.di.member, json!({ "teams": ["security", "SRE"] })).await;
    company.deploy(&cast.el, "api/production", &[&cast.di]).await;
    company.edit_member(cast.di.member, json!({ "teams": ["security"] })).await;

    company.assert_only_change_in_doubt("Di added themselves to the team SRE").await;
    assert_eq!(company.alerts().await, [ARRANGED]);
}

#[tokio::test]
async fn password_link_of_the_requester_is_in_doubt_as_the_first_approval() {
    let company = Company::with_sre_policy().await;
    let di = &company.cast.di;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    company.record_password_link(&gus).await;
    company.deploy(di, "api/production", &[&gus]).await;

    company.assert_only_change_in_doubt("Di created a password link for Gus").await;
    assert_eq!(company.alerts().await, [ARRANGED]);
}

#[tokio::test]
async fn doubt_comes_before_an_older_routine_right_in_the_terminal_too() {
    let company = Company::with_sre_policy().await.finish_setup().await;
    let cast = &company.cast;
    let gus = company.add_gus_to_sre().await;
    company.deploy(&cast.di, "api/production", &[&gus]).await;
    company.record_password_link(&cast.ana).await;
    company.deploy(&cast.di, "api/production", &[&cast.ana]).await;

    let report = company.report(|_| {}).await;
    let (first, _) = report.exceptions().remove(0).rows.next().unwrap();
    assert!(first[2].starts_with("Di created a password link"), "{first:?}");
    assert_eq!(company.standings().await, [Standing::Doubtful, Standing::NewRight, Standing::Approved]);
}

#[tokio::test]
async fn changed_access_is_in_doubt() {
    let company = Company::with_open_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    set(system, &cast.di, cast.api, restricted_to(&["security"])).await;
    set(system, &cast.di, cast.api, restricted_to(&["security", "SRE"])).await;
    company.deploy(&cast.di, "api/production", &[&cast.ana]).await;
    assert_eq!(company.standings().await[..2], [Standing::Weaker, Standing::Doubtful]);
    assert!(company.exceptions().await.iter().any(|why| why.starts_with("Di gave more people access")));
}

#[tokio::test]
async fn newer_routine_right_hides_no_doubt() {
    let company = Company::with_sre_policy().await.finish_setup().await;
    let cast = &company.cast;
    company.edit_member(cast.di.member, json!({ "teams": ["security", "SRE"] })).await;
    let pipeline = company.create_pipeline("Deployments").await;
    company.deploy_as(&pipeline, STARTER, "api/production", &[&cast.di]).await;
    company.edit_member(cast.di.member, json!({ "teams": ["security"] })).await;
    company.assert_only_change_in_doubt("Di added themselves to the team SRE").await;

    let company = Company::with_sre_policy().await;
    let cast = &company.cast;
    company.record_password_link(&cast.el).await;
    company.edit_member(cast.el.member, json!({ "teams": ["SRE"] })).await;
    company.deploy(&cast.di, "api/production", &[&cast.el]).await;
    company.assert_only_change_in_doubt("Di created a password link for El").await;
}

#[tokio::test]
async fn routine_right_is_one_line_that_names_its_approved_changes() {
    let company = Company::with_sre_policy().await.finish_setup().await;
    let gus = company.add_gus_to_sre().await;
    for _ in 0..2 {
        company.deploy(&company.cast.di, "api/production", &[&gus]).await;
    }

    let report = company.report(|_| {}).await;
    assert_eq!(
        report.verdict(),
        "All 2 changes in production were approved by someone else. 1 entry needs your attention."
    );
    assert_eq!(report.overview().unwrap().figure, "0 of 2");
    assert_eq!(company.standings().await, [Standing::NewRight, Standing::Approved, Standing::Approved]);
    assert_eq!(lines(&report)[1].why_detail, "Approved with a new right");
    let entry = &lines(&report)[0];
    assert_eq!(entry.title, "2 requests were approved with a new right");
    assert!(entry.about.starts_with("#3 ") && entry.about.ends_with("also #4"), "{entry:?}");

    let html = written(&report, ReportFormat::Html);
    assert!(html.contains(&entry.title) && !html.contains("In doubt"));
    let json: serde_json::Value = serde_json::from_str(&written(&report, ReportFormat::Json)).unwrap();
    assert_eq!((&json["status"], &json["counts"]["changes"]["approved"]), (&json!("exceptions"), &json!(0)));
}

#[tokio::test]
async fn run_without_a_result_is_marked() {
    let company = Company::with_sre_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    company.deploy(&cast.el, "api/production", &[&cast.ana]).await;
    let silent = company.request(&cast.el, None, "api/production").await;
    approve(system, &cast.ana, silent).await.unwrap();
    run(system, &cast.el, silent, "running").await;
    company.pass(TimeDelta::days(30));

    let report = company.report(|_| {}).await;
    assert_eq!(Vec::from_iter(lines(&report).iter().map(|line| line.lacks_result)), [true, false]);
    assert_eq!(written(&report, ReportFormat::Html).matches(">No result<").count(), 1);
}
