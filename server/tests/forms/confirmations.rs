//! New accounts and tokens count as their maker until someone else confirms them, and honest teams hardly notice.

use axum::http::Method;
use serde_json::{Value, json};
use service::accounts::confirmations;

use super::acme::{Installation, OWNER_EMAIL, acme, acme_with, deployment, merged, one_approval, two_approvals};
use super::break_glass::start_session;
use super::single_sign_on::{log_in_at, provider_flags};
use super::steps::{OpenedRequest, open_request};
use crate::driver::{Page, Rest};
use crate::pipelines::start_mock_issuer;
use crate::single_sign_on::provider::Provider;
use crate::site::{PASSWORD, secret};

/// Protects production, and lets Bo approve the organization's first request. Returns Bo's browser.
async fn finish_setup(acme: &Installation) -> Page {
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    assert_eq!(approve(&bo, &open_request(&acme.rest, deployment()).await).await, "approved");
    bo
}

/// Returns the request's state, or the kind of the refusal.
async fn approve(member: &Page, request: &OpenedRequest) -> String {
    let path = format!("/requests/{}/reviews", request.id);
    let (_, answer) = member.rest().call(Method::POST, &path, Some(json!({ "verdict": "approve" }))).await;
    let text = answer["state"].as_str().or(answer["type"].as_str()).unwrap();
    text.trim_start_matches("/api/docs#problem-").to_owned()
}

async fn unconfirmed(rest: &Rest) -> Vec<Value> {
    rest.get("/confirmations").await["items"].as_array().unwrap().clone()
}

async fn create_account(acme: &Installation) -> String {
    let account = acme.create("/service-accounts", json!({ "name": "CI", "scopes": ["requests.open"] })).await;
    format!("/service-accounts/{account}")
}

async fn job_of(job: &Rest, starter: &str) -> OpenedRequest {
    open_request(job, merged(deployment(), json!({ "triggeredBy": starter }))).await
}

#[tokio::test]
async fn a_team_of_two_needs_no_confirmation_for_the_token_of_its_setup() {
    let acme = acme().await;
    let issued = acme.rest.post(&format!("{}/tokens", create_account(&acme).await), json!({ "name": "deploy" })).await;
    let job = acme.rest_with(issued["secret"].as_str().unwrap());
    let bo = finish_setup(&acme).await;

    assert_eq!(approve(&acme.owner().await, &job_of(&job, "bo@acme.example").await).await, "approved");
    assert_eq!(approve(&bo, &job_of(&job, OWNER_EMAIL).await).await, "approved");
    assert!(unconfirmed(&acme.rest).await.is_empty());
}

#[tokio::test]
async fn a_team_of_two_confirms_each_new_secret_once_on_the_request() {
    let acme = acme().await;
    let bo = finish_setup(&acme).await;
    let owner = acme.owner().await;
    let issued = acme.rest.post(&format!("{}/tokens", create_account(&acme).await), json!({ "name": "deploy" })).await;
    let job = acme.rest_with(issued["secret"].as_str().unwrap());
    assert_eq!(approve(&bo, &job_of(&job, OWNER_EMAIL).await).await, "approved");

    let request = job_of(&job, "bo@acme.example").await;
    assert_eq!(approve(&owner, &request).await, "same-person");
    owner.open(&request.page).await;
    owner.main().assert_shows("The token “deploy” of CI counts as olivia until someone else confirms it.");
    owner.main().assert_shows("Bo can confirm it.");
    owner.save_for_axe();
    bo.open(&request.page).await;
    bo.save_for_axe();
    bo.main().press("Confirm").await;
    assert_eq!(bo.path(), request.page);
    assert_eq!(approve(&owner, &request).await, "approved");

    let rotated =
        acme.rest.post(&format!("/tokens/{}/secret", issued["token"]["id"].as_str().unwrap()), json!({})).await;
    let new_job = acme.rest_with(rotated["secret"].as_str().unwrap());
    assert_eq!(approve(&owner, &job_of(&job, "bo@acme.example").await).await, "approved");
    assert_eq!(approve(&owner, &job_of(&new_job, "bo@acme.example").await).await, "same-person");
}

#[tokio::test]
async fn a_team_of_two_confirms_a_trusted_pipeline_once() {
    let issuer = start_mock_issuer().await;
    let acme = acme_with(&["--webhook-networks", "127.0.0.0/8"]).await;
    let bo = finish_setup(&acme).await;
    bo.rest().put("/code-host-names", json!({ "github": "octocat" })).await;
    let owner = acme.owner().await;
    let trust = json!({ "host": "github", "issuer": issuer.url, "repository": "acme/shop" });
    acme.rest.post(&format!("{}/pipelines", create_account(&acme).await), trust).await;
    let job_of_bo = async |id: &str| {
        let body = json!({ "idToken": issuer.id_token(&acme.site, id, &json!({})) });
        let session = acme.visitor().rest().post("/session/pipeline", body).await;
        open_request(&acme.rest_with(session["token"].as_str().unwrap()), deployment()).await
    };

    let first = job_of_bo("1").await;
    assert_eq!(approve(&owner, &first).await, "same-person");
    let ids = [acme.rest.get(&format!("/requests/{}", first.id)).await["unconfirmed"]["id"].clone()];
    assert_eq!(owner.rest().call(Method::POST, "/confirmations", Some(json!({ "ids": ids }))).await.0, 403);
    bo.rest().post("/confirmations", json!({ "ids": ids })).await;
    assert_eq!(approve(&owner, &first).await, "approved");
    assert_eq!(approve(&owner, &job_of_bo("2").await).await, "approved");
}

#[tokio::test]
async fn a_colleague_confirms_twenty_invitees_in_one_step() {
    let acme = acme().await;
    let bo = finish_setup(&acme).await;
    let mut invitees = Vec::new();
    for number in 1..=20 {
        invitees.push(acme.join(&format!("New{number}")).await);
    }
    assert_eq!(approve(&invitees[0], &open_request(&bo.rest(), deployment()).await).await, "approved");
    let request = open_request(&invitees[0].rest(), deployment()).await;
    assert_eq!(approve(&invitees[1], &request).await, "same-person");

    let owner = acme.owner().await;
    owner.open("/settings/members").await;
    owner.main().find("tr").containing("new20@acme.example").assert_shows("Unconfirmed");
    owner.card("Waiting for confirmation").assert_contains("Bo can confirm it.");
    owner.button("Confirm selected").assert_absent();
    owner.save_for_axe();

    bo.open("/settings/members").await;
    bo.save_for_axe();
    bo.press("Confirm selected").await;
    bo.assert_notice("Confirmed.");
    bo.main().assert_lacks("Unconfirmed");
    assert_eq!(approve(&invitees[1], &request).await, "approved");
    let events = acme.rest.get("/audit-events?kind=member.confirmed").await;
    assert_eq!(events["items"].as_array().unwrap().len(), 20);
}

#[tokio::test]
async fn invitees_give_one_approval_together_also_after_their_inviter_leaves() {
    let acme = acme().await;
    let ada = acme.join("Ada").await.rest();
    let path = format!("/members/{}", ada.get("/session").await["member"]["id"].as_str().unwrap());
    acme.owner().await.rest().patch(&path, json!({ "orgRoles": ["owner"] })).await;
    let bo = finish_setup(&acme).await;
    acme.create("/environments", json!({ "project": "api", "name": "prod-eu" })).await;
    acme.bind(two_approvals(), json!({ "environment": "api/prod-eu" })).await;
    let kim = acme.join("Kim").await;
    let lee = acme.join("Lee").await;
    let inviter = acme.rest.get("/session").await["member"]["id"].as_str().unwrap().to_owned();
    ada.patch(&format!("/members/{inviter}"), json!({ "active": false })).await;

    let target = json!({ "target": { "project": "api", "environment": "prod-eu" } });
    let request = open_request(&bo.rest(), merged(deployment(), target)).await;
    assert_eq!(approve(&kim, &request).await, "pending");
    assert_eq!(approve(&lee, &request).await, "same-person");
}

#[tokio::test]
async fn an_invitee_reviews_their_inviters_break_glass_once_the_administrator_confirms() {
    let acme = acme().await;
    finish_setup(&acme).await;
    let auditor = acme.join_as("Kim", &["auditor"], &[]).await.rest();
    let owner = acme.owner().await;
    let session = start_session(&owner).await.replace("/break-glass", "/break-glass-sessions");
    owner.rest().post(&format!("{session}/revocation"), json!({})).await;
    let body = json!({ "account": "The database was down, and the fix was urgent.", "justified": true });
    let review = async || auditor.call(Method::POST, &format!("{session}/review"), Some(body.clone())).await;
    let (status, refusal) = review().await;
    assert_eq!(status, 403);
    assert!(refusal["detail"].as_str().unwrap().contains("Kim counts as olivia"), "{refusal}");

    let system = &acme.site.system;
    let listed = confirmations::list_for_administrator(system, None).await.unwrap();
    assert!(matches!(&listed[..], [line] if line.ends_with("Kim (kim@acme.example) counts as olivia")), "{listed:?}");
    confirmations::confirm_as_administrator(system, None, "kim@acme.example").await.unwrap();
    assert!(review().await.0 < 300);
}

#[tokio::test]
async fn people_from_a_provider_need_a_confirmation_only_if_it_has_no_email_domains() {
    for (domains, expected) in [(&["--oidc-email-domains", "acme.example"][..], "approved"), (&[], "same-person")] {
        let provider = Provider::start().await;
        let acme = acme_with(&[&provider_flags(&provider), domains].concat()).await;
        finish_setup(&acme).await;
        let owner = acme.owner().await.rest();
        let scim = owner.post("/single-sign-on/scim", json!({ "orgRole": "member" })).await;
        let create_user =
            acme.site.browser().post("/scim/v2/Users").authorization_bearer(scim["secret"].as_str().unwrap());
        create_user.json(&json!({ "userName": "sent@acme.example" })).await.assert_status_success();
        let rule = json!({ "domain": "acme.example", "orgRole": "member" });
        owner.put("/single-sign-on", json!({ "joining": [rule], "groups": [] })).await;
        acme.join("Invited").await;
        acme.site.verify("invited@acme.example").await;

        for email in ["sent@acme.example", "joined@acme.example", "invited@acme.example"] {
            let member = log_in_at(&acme, &provider, email).await;
            assert_eq!(approve(&member, &open_request(&owner, deployment()).await).await, expected, "{email}");
        }
        assert_eq!(unconfirmed(&owner).await.is_empty(), !domains.is_empty());
    }
}

#[tokio::test]
async fn what_an_unconfirmed_admin_made_counts_as_both_after_their_confirmation() {
    let acme = acme().await;
    let bo = finish_setup(&acme).await.rest();
    let kim = acme.join_as("Kim", &["admin"], &[]).await;
    let invited = kim.rest().post("/invitations", json!({ "email": "lee@acme.example", "orgRoles": ["member"] })).await;
    bo.post("/confirmations", json!({ "ids": [unconfirmed(&bo).await[0]["id"]] })).await;

    let lee = acme.visitor();
    let acceptance = format!("/invitations/{}/acceptance", secret(invited["url"].as_str().unwrap()));
    lee.rest().post(&acceptance, json!({ "name": "Lee", "password": PASSWORD })).await;
    for (requester, expected) in [(&acme.rest, "same-person"), (&kim.rest(), "same-person"), (&bo, "approved")] {
        assert_eq!(approve(&lee, &open_request(requester, deployment()).await).await, expected);
    }
}

#[tokio::test]
async fn self_approval_is_possible_only_under_the_requesters_own_account() {
    let acme = acme().await;
    finish_setup(&acme).await;
    acme.create("/environments", json!({ "project": "api", "name": "prod-eu" })).await;
    acme.bind(
        merged(one_approval(), json!({ "name": "Own", "requesterCanApprove": true })),
        json!({ "environment": "api/prod-eu" }),
    )
    .await;
    let target = json!({ "target": { "project": "api", "environment": "prod-eu" } });
    let request = open_request(&acme.rest, merged(deployment(), target)).await;
    assert_eq!(approve(&acme.join("Kim").await, &request).await, "same-person");
    assert_eq!(approve(&acme.owner().await, &request).await, "approved");
}
