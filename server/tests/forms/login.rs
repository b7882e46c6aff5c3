//! Logging in and out.

use axum::http::Method;
use serde_json::json;
use service::accounts::providers::login_link;

use super::acme::{OWNER_EMAIL, acme};
use crate::driver::Page;
use crate::site::PASSWORD;

/// Submits the displayed login form.
pub async fn log_in(page: &Page, email: &str, password: &str) {
    page.fill("Email address", email);
    page.fill("Password", password);
    page.press("Log in").await;
}

pub async fn log_out(page: &Page) {
    page.press("Account of").await;
    page.press("Log out").await;
}

pub async fn assert_logged_out(page: &Page) {
    page.open("/approvals").await;
    assert_eq!(page.url().path(), "/login");
}

#[tokio::test]
async fn logging_in_redirects_to_the_requested_page_and_logging_out_ends_the_session() {
    let acme = acme().await;
    let page = acme.visitor();
    page.open("/audit").await;
    assert_eq!(page.path(), "/login?next=%2Faudit");
    page.save_for_axe();

    // The response doesn't reveal whether an account exists.
    for email in [OWNER_EMAIL, "nobody@acme.example"] {
        log_in(&page, email, "not-the-password").await;
        page.find("[role=alert]").assert_shows("The email address or the password is wrong.");
        assert_eq!(page.field("Email address").value(), email);
        assert_eq!(page.field("Password").value(), "");
    }

    log_in(&page, OWNER_EMAIL, PASSWORD).await;
    assert_eq!(page.heading().text(), "Audit");

    log_out(&page).await;
    assert_eq!(page.path(), "/login");
    assert_eq!(page.status(), 200);
    assert_logged_out(&page).await;
}

#[tokio::test]
async fn too_many_wrong_passwords_block_login_even_with_the_right_password() {
    let acme = acme().await;
    let page = acme.visitor();
    let wrong = json!({ "email": OWNER_EMAIL, "password": "not-the-password" });
    let mut attempts = 0;
    while page.rest().call(Method::POST, "/session", Some(wrong.clone())).await.0 != 429 {
        attempts += 1;
        assert!(attempts < 100, "wrong passwords aren't limited");
    }

    page.open("/login").await;
    log_in(&page, OWNER_EMAIL, PASSWORD).await;
    page.find("[role=alert]").assert_shows("Too many");
    assert_eq!(page.path(), "/login");
}

#[tokio::test]
async fn a_login_link_lets_an_owner_in_once() {
    let acme = acme().await;
    let link = login_link::create(&acme.site.system, OWNER_EMAIL).await.unwrap();
    let page = acme.visitor();
    page.open(&link).await;
    page.press("Log in").await;
    page.button("Account of olivia").assert_shown();
    assert_eq!(acme.visitor().try_open(&link).await, 404);
}

#[tokio::test]
async fn logging_out_all_others_ends_every_other_session() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let elsewhere = acme.owner().await;
    owner.open("/account").await;
    owner.press("Log out all others").await;
    owner.assert_notice("You're logged out everywhere else.");
    assert_logged_out(&elsewhere).await;
    owner.open("/approvals").await;
    assert_eq!(owner.path(), "/approvals");
}

#[tokio::test]
async fn correct_logins_dont_use_up_an_accounts_attempts() {
    let acme = acme().await;
    for _ in 0..20 {
        acme.owner().await;
    }

    let wrong = json!({ "email": OWNER_EMAIL, "password": "not-the-password" });
    for expected in [[401; 10].as_slice(), &[429]].concat() {
        assert_eq!(acme.visitor().rest().call(Method::POST, "/session", Some(wrong.clone())).await.0, expected);
    }
}
