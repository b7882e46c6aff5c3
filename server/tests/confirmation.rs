//! Plain forms for changes that make a policy impossible to satisfy. They show the impact and ask for confirmation.

use crate::site::{site, value};
use axum::http::{StatusCode, header};
use axum_test::TestServer;
use governance::wire::directory::TeamBody;
use governance::wire::policies::BindBody;
use service::directory::{members, teams};
use service::{bindings, policies};

async fn submit_form(browser: &TestServer, form: &str, page: &str, fields: &[(&str, &str)]) {
    let answer = browser
        .post(form)
        .add_header(header::ACCEPT, value("text/html"))
        .add_header(header::HOST, value("countersign.test"))
        .add_header(header::ORIGIN, value("http://countersign.test"))
        .add_header(header::REFERER, value(&format!("http://countersign.test{page}")))
        .form(fields)
        .await;
    answer.assert_status(StatusCode::SEE_OTHER);
}

#[tokio::test]
async fn deactivating_a_member_or_emptying_a_team_needs_confirmation() {
    let site = site().await;
    let owner = site.owner().await;
    let bo = site.join(&owner, "bo@example.com").await;
    let sre = TeamBody { name: "SRE".into(), members: vec![bo.member.to_string()] };
    let team = teams::create(&site.system, &owner, sre, None).await.unwrap().id;
    let mut body = governance::samples::production_gate_body();
    body.scope = "organization".into();
    body.quorum.min_approvals = 1;
    body.quorum.min_distinct_teams = 0;
    body.quorum.required_org_roles.clear();
    let policy = policies::create(&site.system, &owner, &body, None).await.unwrap();
    let bind = BindBody { policy: policy.id.to_string(), organization: Some(true), ..BindBody::default() };
    bindings::bind(&site.system, &owner, &bind, "", None).await.unwrap();
    let browser = site.signed_in("di@example.com").await;

    let member_page = format!("/settings/members/{}", bo.member);
    let page = format!("{member_page}/deactivate");
    let viewed = browser.get(&member_page).await.text();
    assert!(viewed.contains(&format!("href=\"{page}\"")) && !viewed.contains("needs 1 more"), "{viewed}");
    let asked = browser.get(&page).await.text();
    assert!(asked.contains("needs 1 more member of SRE"), "the question names it beforehand: {asked}");
    let id = bo.member.to_string();
    submit_form(&browser, "/forms/members/deactivate", &page, &[("id", &id)]).await;
    let back = browser.get(&page).await.text();
    assert!(back.contains("The member is still active") && back.contains("Deactivate anyway"), "{back}");
    assert!(!back.contains("The member wasn't deactivated"), "a preview is no error: {back}");
    assert!(back.contains(&format!("href=\"/approval-policies/{}\"", policy.id)), "{back}");

    let page = format!("/settings/teams/{team}");
    let emptied = [("id", team.to_string()), ("name", "Reliability".to_owned())];
    let emptied: Vec<(&str, &str)> = emptied.iter().map(|(name, value)| (*name, value.as_str())).collect();
    submit_form(&browser, "/forms/teams/update", &page, &emptied).await;
    let back = browser.get(&page).await.text();
    assert!(back.contains("Make this change anyway"), "{back}");
    assert!(!back.contains("Fix 1 field") && !back.contains("submit this form"), "a preview is no error: {back}");
    assert!(back.contains("value=\"Reliability\""), "nothing typed is lost: {back}");

    let seen = members::impact_of_deactivation(&site.system, &owner, bo.member).await.unwrap().digest().to_string();
    let page = format!("{member_page}/deactivate");
    let other = format!("sha256:{}", "0".repeat(64));
    submit_form(&browser, "/forms/members/deactivate", &page, &[("id", id.as_str()), ("confirmed", &other)]).await;
    assert!(members::show(&site.system, &owner, bo.member).await.unwrap().active, "that is not what was seen");
    let asked = browser.get(&page).await.text();
    assert!(asked.contains(&seen), "{asked}");
    submit_form(&browser, "/forms/members/deactivate", &page, &[("id", id.as_str()), ("confirmed", &seen)]).await;
    assert!(!members::show(&site.system, &owner, bo.member).await.unwrap().active);

    // The confirmation page redirects if the member is already deactivated or is the caller.
    browser.get(&page).await.assert_header("location", &member_page);
    let own_page = format!("/settings/members/{}", owner.member);
    browser.get(&format!("{own_page}/deactivate")).await.assert_header("location", &own_page);
    let own = browser.get(&own_page).await.text();
    assert!(own.contains("deactivate yourself") && !viewed.contains("deactivate yourself"), "{own}");
}
