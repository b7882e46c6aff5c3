//! Authentication and browser security: CSRF protection, login rate limits, API tokens and security headers.

use crate::site::{PASSWORD, current_organization, sign_in, site_with, value};
use axum::http::StatusCode;
use axum_test::{TestRequest, TestServer};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use chrono::TimeDelta;
use governance::wire::directory::TokenBody;
use serde_json::json;
use service::tokens;

/// Returns requests that another site could make a browser send: plain forms, a server function, and REST calls with
/// the session cookie.
fn forgeable_requests(browser: &TestServer) -> Vec<TestRequest> {
    let host = |request: TestRequest| request.add_header("host", value("countersign.test"));
    vec![
        host(browser.post("/logout")),
        host(browser.post("/theme").form(&[("theme", "dark")])),
        host(browser.post("/organization").form(&[("organization", "x")])),
        host(browser.post("/forms/requests/review").form(&[("verdict", "approve")])),
        host(browser.post("/api/v1/requests").json(&json!({ "action": "release.deploy" }))),
        host(browser.post("/api/v1/session").json(&json!({ "email": "di@example.com", "password": PASSWORD }))),
        host(browser.delete("/api/v1/session")),
    ]
}

#[tokio::test]
async fn cross_site_requests_with_a_cookie_are_refused() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    for foreign in ["cross-site", "same-site"] {
        for request in forgeable_requests(&browser) {
            request.add_header("sec-fetch-site", value(foreign)).await.assert_status_forbidden();
        }
    }
    // Browsers that don't send `Sec-Fetch-Site` still send `Origin`.
    for foreign in ["https://evil.example", "http://countersign.test:8080", "null"] {
        for request in forgeable_requests(&browser) {
            request.add_header("origin", value(foreign)).await.assert_status_forbidden();
        }
    }
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn same_origin_requests_are_accepted() {
    let site = site_with(&["--public-url", "https://countersign.example"]).await;
    let browser = site.browser();
    let theme = || browser.post("/theme").add_header("host", value("proxied.internal")).form(&[("theme", "dark")]);
    theme().add_header("sec-fetch-site", value("same-origin")).await.assert_status(StatusCode::SEE_OTHER);
    theme().add_header("origin", value("http://proxied.internal")).await.assert_status(StatusCode::SEE_OTHER);
    // A reverse proxy can rewrite the host, so the public URL is accepted too.
    theme().add_header("origin", value("https://countersign.example")).await.assert_status(StatusCode::SEE_OTHER);
    theme().add_header("origin", value("https://countersign.example.evil")).await.assert_status_forbidden();
}

#[tokio::test]
async fn login_over_plain_http_names_the_public_url() {
    let site = site_with(&["--public-url", "https://countersign.example"]).await;
    site.owner().await;
    for (host, is_refused) in [("lan.example:3000", true), ("localhost:3000", false), ("cs.localhost:3000", false)] {
        let request = site.browser().post("/forms/accounts/log-in").add_header("host", value(host));
        let request = request.add_header("origin", format!("http://{host}")).add_header("accept", "text/html");
        let request = request.add_header("referer", format!("http://{host}/login"));
        let answer = request.form(&[("email", "di@example.com"), ("password", crate::site::PASSWORD)]).await;
        // A new browser has no cookie, as if it had dropped the secure one.
        let page = site.browser().get(answer.header("location").to_str().unwrap()).await.text();
        assert_eq!(page.contains("Open https://countersign.example, and log in"), is_refused, "{host}");
    }
}

#[tokio::test]
async fn bearer_token_works_from_any_origin_and_never_falls_back_to_the_cookie() {
    let site = crate::site::site().await;
    let owner = site.owner().await;
    let body = TokenBody { name: "ci".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
    let token = tokens::issue(&site.system, &owner, body, None).await.unwrap().secret;
    let browser = site.signed_in("di@example.com").await;
    let read =
        |token: &str| browser.get("/api/v1/requests").add_header("authorization", value(&format!("Bearer {token}")));
    read(&token).add_header("origin", value("https://elsewhere.example")).await.assert_status_ok();
    read("csn_wrong").await.assert_status_unauthorized();

    let open = browser
        .post("/api/v1/requests")
        .add_header("authorization", value(&format!("Bearer {token}")))
        .add_header("sec-fetch-site", value("cross-site"))
        .json(&json!({ "action": "release.deploy" }))
        .await;
    open.assert_status_forbidden();
    open.assert_text_contains("requests.open");
}

#[tokio::test]
async fn token_works_as_basic_auth_password_except_cross_site() {
    let site = crate::site::site().await;
    let owner = site.owner().await;
    let body = TokenBody { name: "ci".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
    let token = tokens::issue(&site.system, &owner, body, None).await.unwrap().secret;
    let browser = site.browser();
    let basic = |credentials: &str| value(&format!("Basic {}", STANDARD.encode(credentials)));
    let read = |credentials: &str| browser.get("/api/v1/requests").add_header("authorization", basic(credentials));
    read(&format!("token:{token}")).await.assert_status_ok();
    read(&format!(":{token}")).await.assert_status_ok();
    for wrong in ["token:csn_wrong", &token, &format!("{token}:"), ""] {
        read(wrong).await.assert_status_unauthorized();
    }
    browser.get("/api/v1/requests").add_header("authorization", value("Basic %%%")).await.assert_status_unauthorized();
    let forged = browser
        .post("/api/v1/requests")
        .add_header("authorization", basic(&format!("token:{token}")))
        .add_header("sec-fetch-site", value("cross-site"))
        .json(&json!({ "action": "release.deploy" }))
        .await;
    forged.assert_status_forbidden();
    assert!(!forged.text().contains("requests.open"), "it never came so far: {}", forged.text());
}

#[tokio::test]
async fn login_is_rate_limited_without_revealing_which_accounts_exist() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.browser();
    for email in ["di@example.com", "nobody@example.com"] {
        let first = sign_in(&browser, email, "wrong password").await;
        first.assert_status_unauthorized();
        first.assert_text_contains("the email address or the password is wrong");
        let mut last = first.status_code();
        for _ in 0..15 {
            last = sign_in(&browser, email, "wrong password").await.status_code();
        }
        assert_eq!(last, StatusCode::TOO_MANY_REQUESTS, "{email}");
    }
    let blocked = sign_in(&browser, "di@example.com", PASSWORD).await;
    blocked.assert_status(StatusCode::TOO_MANY_REQUESTS);
    let wait: i64 = blocked.header("retry-after").to_str().unwrap().parse().unwrap();
    assert!((1..=30).contains(&wait), "{wait}");
    site.clock.advance(TimeDelta::seconds(wait));
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
}

#[tokio::test]
async fn forwarded_ip_is_used_only_if_the_proxy_is_trusted() {
    for (flags, last) in [(vec![], StatusCode::TOO_MANY_REQUESTS), (vec!["--trust-proxy"], StatusCode::UNAUTHORIZED)] {
        let site = site_with(&flags).await;
        let browser = site.browser();
        let mut status = StatusCode::OK;
        for number in 0..70 {
            let answer = browser
                .post("/api/v1/session")
                .add_header("x-forwarded-for", value(&format!("203.0.113.9, 198.51.100.{number}")))
                .json(&json!({ "email": format!("nobody{number}@example.com"), "password": "wrong password" }))
                .await;
            status = answer.status_code();
        }
        assert_eq!(status, last, "{flags:?}");
    }
}

#[tokio::test]
async fn protected_page_redirects_to_login_with_a_return_path() {
    let site = crate::site::site().await;
    site.owner().await;
    let answer = site.browser().get("/approvals?status=pending").await;
    answer.assert_header("location", "/login?next=%2Fapprovals%3Fstatus%3Dpending");
}

#[tokio::test]
async fn responses_have_security_headers_that_forbid_inline_scripts() {
    let site = site_with(&["--public-url", "https://countersign.example"]).await;
    site.owner().await;
    let browser = site.browser();
    for path in ["/login", "/nowhere", "/healthz", "/api/v1/session", "/api/openapi.json", "/api/docs"] {
        let answer = browser.get(path).await;
        let policy = answer.header("content-security-policy");
        let policy = policy.to_str().unwrap();
        assert!(policy.contains("default-src 'none'"), "{path}: {policy}");
        assert!(policy.contains("frame-ancestors 'none'"), "{path}: {policy}");
        assert!(!policy.contains("unsafe-inline"), "{path}: {policy}");
        answer.assert_header("x-content-type-options", "nosniff");
        answer.assert_header("x-frame-options", "DENY");
        answer.assert_header("referrer-policy", "same-origin");
        answer.assert_header("strict-transport-security", "max-age=31536000");
    }
}
