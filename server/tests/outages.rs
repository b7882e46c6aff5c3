//! Responses to browsers and API clients while the database is unavailable or read-only.

use crate::site::{PASSWORD, Site, sign_in, site, value};
use app::AppError;
use axum::http::header;
use axum_test::{TestResponse, TestServer};
use chrono::TimeDelta;
use sea_orm::ConnectionTrait;
use serde_json::Value;

const UNAVAILABLE_MESSAGE: &str = "The database can't be reached right now. Try again in a moment.";

/// Submits an invalid form. Without JavaScript, the server must store it in the session to show it again.
async fn submit_invalid_form(browser: &TestServer, accept: &str) -> TestResponse {
    browser.post("/forms/projects/create").add_header(header::ACCEPT, value(accept)).form(&[("name", "")]).await
}

/// Asserts a 503 response with a `Retry-After` header.
fn assert_unavailable(response: &TestResponse) {
    response.assert_status_service_unavailable();
    response.assert_header(header::RETRY_AFTER, "3");
}

#[tokio::test]
async fn signed_in_user_gets_503_while_the_database_is_unavailable() {
    let site = site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    site.system.store.clone().close().await.unwrap();
    let page = browser.get("/approvals").add_header(header::ACCEPT, value("text/html")).await;
    assert_unavailable(&page);
    assert_eq!(page.text(), format!("{UNAVAILABLE_MESSAGE}\n"));
    let problem = browser.get("/api/v1/session").await;
    assert_unavailable(&problem);
    assert_eq!(problem.json::<Value>()["type"], "/api/docs#problem-database-unavailable");
    let island = submit_invalid_form(&browser, "application/json").await;
    assert_unavailable(&island);
    assert_eq!(island.json::<AppError>(), AppError::new(503, UNAVAILABLE_MESSAGE));
    browser.get("/readyz").await.assert_text("the database does not answer\n");
}

/// Makes the database read-only. SQLite's `query_only` applies per connection, so it's set on every one.
async fn make_read_only(site: &Site) {
    let mut all = vec![site.system.store.write().await.unwrap()];
    for _ in 0..16 {
        all.push(site.system.store.read().await.unwrap());
    }
    for connection in &all {
        connection.execute_unprepared("PRAGMA query_only = true").await.unwrap();
    }
}

#[tokio::test]
async fn pages_still_load_while_the_database_is_read_only() {
    let site = site().await;
    if !site.state.config.database_url.starts_with("sqlite") {
        return;
    }
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    make_read_only(&site).await;
    // After this delay, each request tries to record the session's last use.
    site.clock.advance(TimeDelta::minutes(11));
    for address in ["/approvals", "/settings/teams", "/api/v1/session"] {
        browser.get(address).await.assert_status_ok();
    }
    // Requests that need to write report the outage.
    let refused = submit_invalid_form(&browser, "text/html").await;
    assert_unavailable(&refused);
    assert_eq!(refused.text(), format!("{UNAVAILABLE_MESSAGE}\n"));
    assert_unavailable(&sign_in(&site.browser(), "di@example.com", PASSWORD).await);
}
