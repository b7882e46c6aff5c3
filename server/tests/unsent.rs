//! Form input submitted after the session ended. It's restored once the same user logs in again, and never for anyone
//! else.

use crate::site::{PASSWORD, Site, organization, session_cookie, sign_in, site, value};
use axum::http::{StatusCode, header};
use axum_test::{TestResponse, TestServer};
use chrono::TimeDelta;
use service::accounts::organizations;

const PAGE: &str = "/settings/projects/new";
const FORM: &str = "/forms/projects/create";

/// Returns a browser whose session ended while the form page was open.
async fn logged_out(site: &Site) -> TestServer {
    let browser = site.signed_in("di@example.com").await;
    browser.get(PAGE).await.assert_status_ok();
    browser.delete("/api/v1/session").await.assert_status(StatusCode::NO_CONTENT);
    browser
}

async fn submit(browser: &TestServer, accept: &str, name: &str) -> TestResponse {
    browser
        .post(FORM)
        .add_header(header::ACCEPT, value(accept))
        .add_header(header::REFERER, value(&format!("http://countersign.test{PAGE}")))
        .form(&[("name", name), ("slug", "data"), ("password", "hunter2")])
        .await
}

#[tokio::test]
async fn who_logs_in_again_finds_what_they_wrote_once() {
    let site = site().await;
    site.owner().await;
    let browser = logged_out(&site).await;
    let answer = submit(&browser, "text/html", "The data lake").await;
    answer.assert_header("location", "/login?next=%2Fsettings%2Fprojects%2Fnew");
    assert!(!browser.get("/login").await.text().contains("data lake"));
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    browser.get("/approvals").await.assert_status_ok();
    let page = browser.get(PAGE).await.text();
    assert!(page.contains(r#"value="The data lake""#) && page.contains("You were logged out"), "{page}");
    assert!(!page.contains("hunter2"));
    assert!(!browser.get(PAGE).await.text().contains("data lake"));
}

#[tokio::test]
async fn what_scripts_ask_is_not_kept() {
    let site = site().await;
    site.owner().await;
    let browser = logged_out(&site).await;
    let answer = submit(&browser, "application/json", "The data lake").await;
    answer.assert_status_unauthorized();
    assert_eq!(answer.json::<app::Refused>().message, "You're logged out.");
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    assert!(!browser.get(PAGE).await.text().contains("data lake"));
}

#[tokio::test]
async fn nobody_else_finds_it_and_nobody_who_comes_too_late() {
    let site = site().await;
    let owner = site.owner().await;
    site.join(&owner, "bo@example.com").await;
    let browser = logged_out(&site).await;
    submit(&browser, "text/html", "The data lake").await;
    for email in ["bo@example.com", "di@example.com"] {
        sign_in(&browser, email, PASSWORD).await.assert_status(StatusCode::CREATED);
        assert!(!browser.get(PAGE).await.text().contains("data lake"), "{email}");
    }

    let browser = logged_out(&site).await;
    submit(&browser, "text/html", "The data lake").await;
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    site.clock.advance(TimeDelta::hours(2));
    assert!(!browser.get(PAGE).await.text().contains("data lake"));
}

#[tokio::test]
async fn it_comes_back_in_the_organization_in_which_it_was_written() {
    let site = site().await;
    site.owner().await;
    site.verify("di@example.com").await;
    organizations::create(&site.system, "Aardvark", "di@example.com").await.unwrap();
    let browser = site.browser();
    let acme = serde_json::json!({ "email": "di@example.com", "password": PASSWORD, "organization": "acme" });
    browser.post("/api/v1/session").json(&acme).await.assert_status(StatusCode::CREATED);
    browser.get(PAGE).await.assert_status_ok();
    browser.delete("/api/v1/session").await;
    submit(&browser, "text/html", "The data lake").await;
    sign_in(&browser, "di@example.com", PASSWORD).await;
    assert_eq!(organization(&browser).await.as_deref(), Some("Aardvark"));
    assert!(browser.get(PAGE).await.text().contains(r#"value="The data lake""#));
    assert_eq!(organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn strangers_leave_nothing_behind() {
    let site = site().await;
    site.owner().await;
    let answer = submit(&site.browser(), "text/html", "The data lake").await;
    answer.assert_status(StatusCode::SEE_OTHER);
    assert_eq!(session_cookie(&answer), None);
    assert_eq!(site.forget_sessions().await, 0);
}
