//! Form input submitted after the session ended is restored once the same user logs in again, never for anyone else.

use crate::site::{PASSWORD, Site, current_organization, session_cookie, sign_in, site, value};
use axum::http::{StatusCode, header};
use axum_test::{TestResponse, TestServer};
use chrono::TimeDelta;
use service::accounts::organizations;

const PAGE_PATH: &str = "/settings/projects/new";
const FORM_PATH: &str = "/forms/projects/create";

/// Returns a browser whose session ended while the form page was open.
async fn logged_out_browser(site: &Site) -> TestServer {
    let browser = site.signed_in("di@example.com").await;
    browser.get(PAGE_PATH).await.assert_status_ok();
    browser.delete("/api/v1/session").await.assert_status(StatusCode::NO_CONTENT);
    browser
}

async fn submit_project_form(browser: &TestServer, accept: &str, name: &str) -> TestResponse {
    browser
        .post(FORM_PATH)
        .add_header(header::ACCEPT, value(accept))
        .add_header(header::REFERER, value(&format!("http://countersign.test{PAGE_PATH}")))
        .form(&[("name", name), ("slug", "data"), ("password", "hunter2")])
        .await
}

#[tokio::test]
async fn input_is_restored_once_after_logging_in_again() {
    let site = site().await;
    site.owner().await;
    let browser = logged_out_browser(&site).await;
    let answer = submit_project_form(&browser, "text/html", "The data lake").await;
    answer.assert_header("location", "/login?next=%2Fsettings%2Fprojects%2Fnew");
    assert!(!browser.get("/login").await.text().contains("data lake"));
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    browser.get("/approvals").await.assert_status_ok();
    let page = browser.get(PAGE_PATH).await.text();
    assert!(page.contains(r#"value="The data lake""#) && page.contains("You were logged out"), "{page}");
    assert!(!page.contains("hunter2"));
    assert!(!browser.get(PAGE_PATH).await.text().contains("data lake"));
}

#[tokio::test]
async fn input_of_json_submissions_is_not_saved() {
    let site = site().await;
    site.owner().await;
    let browser = logged_out_browser(&site).await;
    let answer = submit_project_form(&browser, "application/json", "The data lake").await;
    answer.assert_status_unauthorized();
    assert_eq!(answer.json::<app::AppError>().message, "You're logged out.");
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    assert!(!browser.get(PAGE_PATH).await.text().contains("data lake"));
}

#[tokio::test]
async fn input_is_not_restored_for_another_user_or_after_it_expires() {
    let site = site().await;
    let owner = site.owner().await;
    site.join(&owner, "bo@example.com").await;
    let browser = logged_out_browser(&site).await;
    submit_project_form(&browser, "text/html", "The data lake").await;
    for email in ["bo@example.com", "di@example.com"] {
        sign_in(&browser, email, PASSWORD).await.assert_status(StatusCode::CREATED);
        assert!(!browser.get(PAGE_PATH).await.text().contains("data lake"), "{email}");
    }

    let browser = logged_out_browser(&site).await;
    submit_project_form(&browser, "text/html", "The data lake").await;
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    site.clock.advance(TimeDelta::hours(2));
    assert!(!browser.get(PAGE_PATH).await.text().contains("data lake"));
}

#[tokio::test]
async fn input_is_restored_in_its_original_organization() {
    let site = site().await;
    site.owner().await;
    site.verify("di@example.com").await;
    organizations::create(&site.system, "Aardvark", "di@example.com").await.unwrap();
    let browser = site.browser();
    let acme = serde_json::json!({ "email": "di@example.com", "password": PASSWORD, "organization": "acme" });
    browser.post("/api/v1/session").json(&acme).await.assert_status(StatusCode::CREATED);
    browser.get(PAGE_PATH).await.assert_status_ok();
    browser.delete("/api/v1/session").await;
    submit_project_form(&browser, "text/html", "The data lake").await;
    sign_in(&browser, "di@example.com", PASSWORD).await;
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Aardvark"));
    assert!(browser.get(PAGE_PATH).await.text().contains(r#"value="The data lake""#));
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn anonymous_submission_creates_no_session() {
    let site = site().await;
    site.owner().await;
    let answer = submit_project_form(&site.browser(), "text/html", "The data lake").await;
    answer.assert_status(StatusCode::SEE_OTHER);
    assert_eq!(session_cookie(&answer), None);
    assert_eq!(site.purge_sessions().await, 0);
}
