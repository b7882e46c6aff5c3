//! Responses to browsers and API clients while the database is unavailable or read-only.

use crate::site::{PASSWORD, Site, sign_in, site, value};
use app::Refused;
use axum::http::header;
use axum_test::{TestResponse, TestServer};
use chrono::TimeDelta;
use sea_orm::ConnectionTrait;
use serde_json::Value;

const AWAY: &str = "The database can't be reached right now. Try again in a moment.";

/// Submits an invalid form. Without JavaScript, the server must store it in the session to show it again.
async fn submit(browser: &TestServer, accept: &str) -> TestResponse {
    browser.post("/forms/projects/create").add_header(header::ACCEPT, value(accept)).form(&[("name", "")]).await
}

/// Asserts a 503 response with a `Retry-After` header.
fn says_away(answer: &TestResponse) {
    answer.assert_status_service_unavailable();
    answer.assert_header(header::RETRY_AFTER, "3");
}

#[tokio::test]
async fn who_is_signed_in_is_told_that_the_database_is_away() {
    let site = site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    site.system.store.clone().close().await.unwrap();
    let page = browser.get("/approvals").add_header(header::ACCEPT, value("text/html")).await;
    says_away(&page);
    assert_eq!(page.text(), format!("{AWAY}\n"));
    let problem = browser.get("/api/v1/session").await;
    says_away(&problem);
    assert_eq!(problem.json::<Value>()["type"], "/api/docs#problem-database-unavailable");
    let island = submit(&browser, "application/json").await;
    says_away(&island);
    assert_eq!(island.json::<Refused>(), Refused::new(503, AWAY));
    browser.get("/readyz").await.assert_text("the database does not answer\n");
}

/// Makes the database read-only. SQLite's `query_only` applies per connection, so it's set on every pooled one.
async fn forbid_writing(site: &Site) {
    let mut all = Vec::new();
    for _ in 0..16 {
        all.push(site.system.store.read().await.unwrap());
    }
    for connection in &all {
        connection.execute_unprepared("PRAGMA query_only = true").await.unwrap();
    }
}

#[tokio::test]
async fn people_read_on_while_nothing_can_be_written() {
    let site = site().await;
    if !site.state.config.database_url.starts_with("sqlite") {
        return;
    }
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    forbid_writing(&site).await;
    // After this delay, each request tries to record the session's last use.
    site.clock.advance(TimeDelta::minutes(11));
    for address in ["/approvals", "/settings/teams", "/api/v1/session"] {
        browser.get(address).await.assert_status_ok();
    }
    // Requests that need to write report the outage.
    let refused = submit(&browser, "text/html").await;
    says_away(&refused);
    assert_eq!(refused.text(), format!("{AWAY}\n"));
    says_away(&sign_in(&site.browser(), "di@example.com", PASSWORD).await);
}
