//! Approvals that needed a right which the requester or the approver gave shortly before.

use super::company::{ARRANGED, Company, needs_team};
use super::{body, confirmed};
use crate::organization::resource_access::{approve, restricted_to, set};
use crate::requests::releases::run;
use crate::support::field_error;
use chrono::TimeDelta;
use serde_json::{Value, json};
use service::audit::AuditFilter;
use service::directory::org_roles;
use service::{notifications, requests};

impl Company {
    /// Asserts that the report and the alerts both have one entry for each of these beginnings.
    async fn assert_pointed_out(&self, expected: &[&str]) {
        let found = self.exceptions().await;
        assert!(
            found.len() == expected.len() && found.iter().zip(expected).all(|(one, start)| one.starts_with(start)),
            "{found:?}"
        );
        assert_eq!(self.alerts().await, vec![ARRANGED; expected.len()]);
    }

    pub(super) async fn with_open_policy() -> Self {
        let company = Self::new().await;
        let policy = json!({ "name": "Any", "scope": "project", "actions": ["release.deploy"] });
        company.bind(policy, json!({ "project": "api" })).await;
        company
    }
}

#[tokio::test]
async fn confirmed_invitee_is_no_entry() {
    let company = Company::with_sre_policy().await.finish_setup().await;
    let gus = company.invite("Gus", "gus@example.com", "SRE").await;
    company.deploy(&company.cast.di, "api/production", &[&gus]).await;
    company.assert_pointed_out(&[]).await;
}

#[tokio::test]
async fn first_week_in_a_team_is_one_entry_and_one_alert() {
    let company = Company::with_sre_policy().await.finish_setup().await;
    let (di, gus) = (&company.cast.di, company.add_gus_to_sre().await);
    company.deploy(&company.cast.el, "api/production", &[&gus]).await;
    company.assert_pointed_out(&[]).await;
    for days in [2, 2, 2, 1] {
        company.pass(TimeDelta::days(days));
        company.deploy(di, "api/production", &[&gus]).await;
    }
    let sentence = "Di added Gus to the team SRE on 7 Jan 2026, 12:00, and Gus approved these 3 requests by Di.";
    company.assert_pointed_out(&[sentence]).await;
    let alert = notifications::list_alerts(company.system(), di, false, &Default::default())
        .await
        .unwrap()
        .items
        .remove(0)
        .event;
    assert!(alert.prominent && alert.sentence.ends_with("SRE 2 days 1 hour earlier, and Gus approved"), "{alert:?}");
}

#[tokio::test]
async fn setup_and_rights_that_the_approval_did_not_need_are_no_exception() {
    let company = Company::with_sre_policy().await;
    let cast = &company.cast;
    company
        .edit_member(cast.ana.member, json!({ "teams": ["SRE", "platform"], "orgRoles": ["member", "auditor"] }))
        .await;
    company.deploy(&cast.di, "api/production", &[&cast.ana]).await;
    company.assert_pointed_out(&[]).await;
}

#[tokio::test]
async fn invitation_from_the_setup_is_no_exception_when_it_is_accepted_later() {
    let company = Company::new().await;
    let link = company.send_invitation("gus@example.com", "SRE").await;
    company.pass(TimeDelta::hours(1));
    company.bind(needs_team("Releases", "project", "SRE"), json!({ "project": "api" })).await;
    let gus = company.accept_invitation("Gus", &link).await;
    company.deploy(&company.cast.di, "api/production", &[&gus]).await;
    company.assert_pointed_out(&[]).await;
}

#[tokio::test]
async fn staging_is_only_counted_and_leaves_the_alert_to_production() {
    let company = Company::with_open_policy().await.finish_setup().await;
    let cast = &company.cast;
    for active in [false, true] {
        company.edit_member(cast.cy.member, json!({ "active": active })).await;
    }
    company.deploy(&cast.di, "api/staging", &[&cast.cy]).await;
    company.assert_pointed_out(&[]).await;
    company.deploy(&cast.di, "api/production", &[&cast.cy]).await;
    company.assert_pointed_out(&["Di reactivated Cy"]).await;
}

#[tokio::test]
async fn change_of_access_is_not_blamed_for_a_later_grant() {
    let company = Company::with_open_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    set(system, &cast.di, cast.api, restricted_to(&["security"])).await;
    set(system, &cast.di, cast.api, restricted_to(&["security", "platform"])).await;
    company.edit_member(cast.el.member, json!({ "orgRoles": ["admin"] })).await;
    set(system, &cast.el, cast.api, restricted_to(&["security", "platform", "SRE"])).await;
    company.deploy(&cast.di, "api/production", &[&cast.ana]).await;
    let weakened =
        ["Di", "El"].map(|name| format!("{name} weakened protection in production, and nothing has restored it."));
    assert_eq!(company.exceptions().await, weakened);
}

#[tokio::test]
async fn two_teams_that_would_each_be_enough_do_not_hide_each_other() {
    let company = Company::new().await;
    let (cast, approvers) = (&company.cast, json!({ "teams": ["SRE", "platform"] }));
    let policy = json!({ "name": "Either", "scope": "project", "actions": ["release.deploy"], "approvers": approvers });
    company.bind(policy, json!({ "project": "api" })).await;
    company.edit_member(cast.el.member, approvers).await;
    company.deploy(&cast.di, "api/production", &[&cast.el]).await;
    company.assert_pointed_out(&["Di added El to the team"]).await;
}

#[tokio::test]
async fn right_that_completes_a_quorum_after_the_review_counts() {
    let company = Company::with_sre_policy().await;
    let cast = &company.cast;
    let id = company.request(&cast.di, None, "api/production").await;
    approve(company.system(), &cast.el, id).await.unwrap();
    company.pass(TimeDelta::hours(1));
    company.edit_member(cast.el.member, json!({ "teams": ["SRE"] })).await;
    requests::upkeep::run(company.system()).await.unwrap();
    run(company.system(), &cast.di, id, "succeeded").await;
    company.assert_pointed_out(&["Di added El to the team SRE"]).await;
}

#[tokio::test]
async fn approver_who_joins_the_team_is_pointed_out_on_anyones_request() {
    let company = Company::with_sre_policy().await;
    let cast = &company.cast;
    company.edit_member(cast.di.member, json!({ "teams": ["SRE"] })).await;
    company.deploy(&cast.el, "api/production", &[&cast.di]).await;
    company.assert_pointed_out(&["Di added themselves to the team SRE on 7 Jan 2026, 12:00, and then approved"]).await;
}

#[tokio::test]
async fn role_its_permission_and_a_reactivation_are_rights() {
    let company = Company::with_open_policy().await;
    let (system, cast, di) = (company.system(), &company.cast, &company.cast.di);
    for roles in [["auditor"], ["member"]] {
        company.edit_member(cast.el.member, json!({ "orgRoles": roles })).await;
    }
    for active in [false, true] {
        company.edit_member(cast.cy.member, json!({ "active": active })).await;
    }
    company.edit_member(cast.ana.member, json!({ "orgRoles": ["tech-lead"] })).await;
    let lead =
        org_roles::list(system, di).await.unwrap().iter().find(|role| role.name == "tech-lead").unwrap().id.into();
    let reviewing = json!({ "name": "tech-lead", "permissions": ["requests.review"] });
    confirmed(async |yes| org_roles::update(system, di, lead, body(reviewing.clone()), yes).await).await.unwrap();
    for approver in [&cast.el, &cast.cy, &cast.ana, &cast.bo] {
        company.deploy(di, "api/production", &[approver]).await;
    }
    let expected = ["Di gave El the role member", "Di reactivated Cy", "Di let the role tech-lead review requests"];
    company.assert_pointed_out(&expected).await;
}

#[tokio::test]
async fn grant_is_a_right_and_so_is_opening_the_project() {
    for wider in [restricted_to(&["security", "SRE", "platform"]), json!({ "mode": "open", "grants": [] })] {
        let company = Company::with_open_policy().await;
        let (system, cast) = (company.system(), &company.cast);
        set(system, &cast.di, cast.api, restricted_to(&["security", "SRE"])).await;
        set(system, &cast.di, cast.api, wider).await;
        for approver in [&cast.ana, &cast.cy] {
            company.deploy(&cast.di, "api/production", &[approver]).await;
        }
        let sentence = "Di gave more people access to the target on 7 Jan 2026, 12:00, and Cy approved this request";
        let found = company.exceptions().await;
        assert!(found.len() == 2 && found[0].starts_with(sentence) && found[1].starts_with("Di weakened"), "{found:?}");
    }
}

#[tokio::test]
async fn token_counts_only_for_its_maker_and_for_a_week() {
    let company = Company::with_open_policy().await.finish_setup().await;
    let (cast, pipeline) = (&company.cast, company.create_pipeline("Deployments").await);
    for (days, approver) in [(0, &cast.ana), (0, &cast.di), (7, &cast.di)] {
        company.pass(TimeDelta::days(days));
        company.deploy_as(&pipeline, Some("el@example.com"), "api/production", &[approver]).await;
    }
    let sentence =
        "Di created the secret of the request's API token on 7 Jan 2026, 12:00, and then approved this request.";
    company.assert_pointed_out(&[sentence]).await;
}

#[tokio::test]
async fn alert_does_not_reveal_a_private_request() {
    let company = Company::with_sre_policy().await;
    let (system, cast) = (company.system(), &company.cast);
    let watch = body(json!({ "name": "watch", "permissions": ["security.alerts"] }));
    org_roles::create(system, &cast.di, watch, None).await.unwrap();
    company.edit_member(cast.cy.member, json!({ "orgRoles": ["watch"] })).await;
    let mut private = restricted_to(&["security", "SRE"]);
    private["mode"] = "private".into();
    set(system, &cast.di, cast.api, private).await;
    company.edit_member(cast.el.member, json!({ "teams": ["SRE"] })).await;
    company.deploy(&cast.di, "api/production", &[&cast.el]).await;
    company.assert_pointed_out(&["Di added El"]).await;
    assert_eq!(notifications::list_alerts(system, &cast.cy, false, &Default::default()).await.unwrap().items, []);
}

#[tokio::test]
async fn giving_a_team_that_a_policy_names_is_important() {
    let company = Company::new().await;
    company.bind(needs_team("Releases", "project", "SRE"), json!({ "project": "api" })).await;
    for teams in [json!(["platform"]), json!(["platform", "SRE"]), json!([])] {
        company.edit_member(company.cast.el.member, json!({ "teams": teams })).await;
    }
    let important = company.log(AuditFilter { prominent: true, ..AuditFilter::default() }).await;
    assert!(matches!(&important[..], [one] if one.contains("SRE")), "{important:?}");
}

#[tokio::test]
async fn job_cannot_name_two_starters() {
    let company = Company::with_sre_policy().await;
    let pipeline = company.create_pipeline("Deployments").await;
    let open = async |names: &str| {
        let target: Value = json!({ "project": "api", "environment": "production" });
        let request = body(json!({ "action": "release.deploy", "target": target, "triggeredBy": names }));
        requests::open(company.system(), &pipeline, requests::Submission::new(request), None).await
    };
    for separator in [", ", ";", " ", " and "] {
        let message =
            field_error(open(&["el@example.com", "Ana <ana@example.com>"].join(separator)).await, "triggeredBy");
        assert!(message.contains("names two people") && message.contains("Ana") && message.contains("El"), "{message}");
    }
    for names in ["el@example.com,gitlab:unknown", "El <el@example.com>, el@example.com"] {
        assert_eq!(open(names).await.unwrap().request.requester.name, "El");
    }
}
