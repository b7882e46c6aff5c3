//! Linking a provider account to the logged-in member.

use axum_test::TestServer;
use chrono::TimeDelta;
use serde_json::{Value, json};

use super::provider::Provider;
use super::{location, log_in, site_with_okta, submit_form};
use crate::site::{PASSWORD, Site};

/// Sets up an organization that everyone from example.com can join. Returns the owner's browser, too.
async fn joinable_organization() -> (Site, Provider, TestServer) {
    let (site, provider) = site_with_okta(&[]).await;
    let di = site.signed_in("di@example.com").await;
    let rules = json!({ "joining": [{ "domain": "example.com", "orgRole": "member" }] });
    di.put("/api/v1/single-sign-on").json(&rules).await.assert_status_ok();
    (site, provider, di)
}

fn as_account(subject: &'static str, email: &'static str) -> impl FnOnce(&mut Value) {
    move |claims| (claims["sub"], claims["email"]) = (json!(subject), json!(email))
}

async fn current_member_id(browser: &TestServer) -> Value {
    browser.get("/api/v1/session").await.json::<Value>()["member"]["id"].clone()
}

async fn count_members(browser: &TestServer) -> usize {
    browser.get("/api/v1/members").await.json::<Value>()["items"].as_array().unwrap().len()
}

#[tokio::test]
async fn an_account_with_another_address_is_linked_and_makes_no_second_member() {
    for is_verified in [true, false] {
        let (site, provider, di) = joinable_organization().await;
        let lopez = |claims: &mut Value| {
            (claims["email"], claims["email_verified"]) = (json!("di.lopez@example.com"), json!(is_verified));
        };
        let before = current_member_id(&di).await;
        log_in(&site, &provider, &di, lopez).await;
        assert_eq!((current_member_id(&di).await, count_members(&di).await), (before.clone(), 1));
        assert!(!di.get("/account").await.text().contains("Link your account"));

        let later = site.browser();
        log_in(&site, &provider, &later, lopez).await;
        assert_eq!((current_member_id(&later).await, count_members(&di).await), (before, 1));
    }
}

#[tokio::test]
async fn linking_another_members_account_shows_an_error() {
    let (site, provider, di) = joinable_organization().await;
    log_in(&site, &provider, &site.browser(), as_account("fi", "fi@example.com")).await;
    let before = current_member_id(&di).await;
    // The first subject is linked to Fi. The second only has her email address.
    for subject in ["fi", "unknown"] {
        let answer = log_in(&site, &provider, &di, as_account(subject, "fi@example.com")).await;
        assert_eq!(location(&answer), "/account#single-sign-on");
        let page = di.get("/account").await.text();
        assert!(page.contains("This Okta account belongs to another member") && page.contains("Link your account"));
        assert_eq!(current_member_id(&di).await, before);
    }
}

#[tokio::test]
async fn linking_requires_a_recent_identity_confirmation() {
    let (site, provider, di) = joinable_organization().await;
    site.clock.advance(TimeDelta::minutes(6));
    log_in(&site, &provider, &di, as_account("eve", "eve@example.com")).await;
    let page = di.get("/account").await.text();
    assert!(
        page.contains("Confirm that it's you before you link an account")
            && page.contains("To link your account, first")
    );
    assert_eq!(count_members(&di).await, 1);

    submit_form(&di, "factors/confirm", &[("password", PASSWORD)]).await;
    log_in(&site, &provider, &di, as_account("di", "di.lopez@example.com")).await;
    di.get("/account").await.assert_text_contains("di.lopez@example.com");
}

#[tokio::test]
async fn provider_login_while_logged_in_never_creates_a_member() {
    let (site, provider, di) = joinable_organization().await;
    log_in(&site, &provider, &di, |_| ()).await;
    log_in(&site, &provider, &di, as_account("second", "di.lopez@example.com")).await;
    di.get("/account").await.assert_text_contains("You're logged in as di@example.com");
    assert_eq!(count_members(&di).await, 1);
}

#[tokio::test]
async fn account_of_a_deactivated_member_can_be_relinked() {
    let (site, provider, di) = joinable_organization().await;
    let lopez = || as_account("di", "di.lopez@example.com");
    log_in(&site, &provider, &site.browser(), lopez()).await;
    let second = di.get("/api/v1/members?q=lopez").await.json::<Value>()["items"][0]["id"].clone();
    let second = format!("/api/v1/members/{}", second.as_str().unwrap());
    di.patch(&second).json(&json!({ "active": false })).await.assert_status_ok();

    log_in(&site, &provider, &di, lopez()).await;
    let later = site.browser();
    log_in(&site, &provider, &later, lopez()).await;
    assert_eq!(current_member_id(&later).await, current_member_id(&di).await);
    di.patch(&second).json(&json!({ "active": true })).await.assert_status_unprocessable_entity();
}

#[tokio::test]
async fn fresh_login_as_a_second_member_marks_a_duplicate_until_separated() {
    let (site, provider, di) = joinable_organization().await;
    let lopez = || as_account("di", "di.lopez@example.com");
    log_in(&site, &provider, &site.browser(), lopez()).await;
    let duplicates = async || di.get("/api/v1/duplicate-members").await.json::<Value>()["items"].take();
    // Without a fresh login, the provider's session could belong to a colleague, so no duplicate is marked.
    log_in(&site, &provider, &di, lopez()).await;
    assert_eq!(duplicates().await, json!([]));

    let fresh = |claims: &mut Value| {
        lopez()(claims);
        claims["auth_time"] = json!(site.system.now().timestamp());
    };
    log_in(&site, &provider, &di, fresh).await;
    let second = duplicates().await[0].take();
    assert_eq!(
        (&second["email"], &second["duplicateOf"]["id"]),
        (&json!("di.lopez@example.com"), &current_member_id(&di).await)
    );
    di.post(&format!("/api/v1/members/{}/separation", second["id"].as_str().unwrap())).await.assert_status_ok();
    assert_eq!(duplicates().await, json!([]));
}
