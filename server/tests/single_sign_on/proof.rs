//! Provider logins as proof of the user's presence (`auth_time`), and the parameters that request a fresh login.

use axum_test::TestServer;
use chrono::TimeDelta;
use serde_json::{Value, json};

use super::{log_in, site_with_okta, start_authorization};
use crate::site::{PASSWORD, sign_in};

async fn can_add_a_factor(browser: &TestServer) -> bool {
    browser.get("/account").await.text().contains("Add authenticator app")
}

#[tokio::test]
async fn only_an_auth_time_within_five_minutes_proves_presence() {
    let (site, provider) = site_with_okta(&[]).await;
    let now = site.system.now().timestamp();
    for (auth_time, is_proof) in
        [(Value::Null, false), (json!(now - 8 * 3600), false), (json!(now + 3600), false), (json!(now - 60), true)]
    {
        let browser = site.browser();
        log_in(&site, &provider, &browser, |claims| claims["auth_time"] = auth_time.clone()).await;
        assert_eq!(can_add_a_factor(&browser).await, is_proof, "{auth_time}");
    }

    let browser = site.browser();
    log_in(&site, &provider, &browser, |claims| claims["auth_time"] = json!(now - 240)).await;
    site.clock.advance(TimeDelta::seconds(61));
    assert!(!can_add_a_factor(&browser).await, "the five minutes run from the time at the provider");
}

#[tokio::test]
async fn reauthentication_requests_a_fresh_login_and_reports_a_stale_one() {
    let (site, provider) = site_with_okta(&[]).await;
    let browser = site.browser();
    let first = start_authorization(&browser, "/login/with/okta").await;
    assert_eq!((first.get("max_age"), first.get("prompt")), (None, None));
    log_in(&site, &provider, &browser, |_| ()).await;

    let again = start_authorization(&browser, "/login/with/okta").await;
    assert_eq!((again["max_age"].as_str(), again["prompt"].as_str()), ("60", "login"));
    log_in(&site, &provider, &browser, |_| ()).await;
    browser.get("/account").await.assert_text_contains("Okta didn't confirm that you logged in just now.");
    let now = site.system.now().timestamp();
    log_in(&site, &provider, &browser, |claims| claims["auth_time"] = json!(now)).await;
    assert!(can_add_a_factor(&browser).await);
}

#[tokio::test]
async fn after_a_refusal_the_provider_is_asked_for_another_account() {
    let (site, provider) = site_with_okta(&[]).await;
    let browser = site.browser();
    let private = |claims: &mut Value| (claims["sub"], claims["email"]) = (json!("di2"), json!("di@private.example"));
    log_in(&site, &provider, &browser, private).await;
    browser.get("/login").await.assert_text_contains("No organization here has di@private.example");
    assert_eq!(
        start_authorization(&browser, "/login/with/okta").await.get("prompt").map(String::as_str),
        Some("login")
    );
}

#[tokio::test]
async fn starting_sso_does_not_count_toward_the_password_rate_limit() {
    let (site, _provider) = site_with_okta(&[]).await;
    let browser = site.browser();
    for _ in 0..70 {
        start_authorization(&browser, "/login/with/okta").await;
    }
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status_success();
}
