//! Serving under a base path, such as `https://tools.example.com/sign`.

use std::collections::BTreeSet;

use crate::site::{PASSWORD, session_cookie, sign_in, site, site_with};
use axum::http::header;
use axum_test::TestServer;
use serde_json::{Value, json};
use server::public_url::RESERVED_PATH_SEGMENTS;

const PUBLIC_URL_FLAGS: [&str; 2] = ["--public-url", "https://tools.example.com/sign/"];

/// Returns the name and value of each attribute whose value starts with a slash, except `value`, which isn't a link.
fn path_attributes(html: &str) -> Vec<(&str, &str)> {
    let ends = html.match_indices("=\"/").map(|(at, _)| (&html[..at], &html[at + 2..]));
    let found = ends.map(|(before, value)| (before.rsplit(' ').next().unwrap(), value.split('"').next().unwrap()));
    found.filter(|(name, _)| *name != "value").collect()
}

/// Returns the page's HTML or, for a redirect, a link to its location.
async fn fetch_page(browser: &TestServer, path: &str) -> String {
    let answer = browser.get(path).await;
    match answer.headers().get(header::LOCATION) {
        Some(there) => format!(r#"<a href="{}">"#, there.to_str().unwrap()),
        None => {
            let status = answer.status_code();
            assert!(status.is_success() || status == 422, "{path}: {status}");
            answer.text()
        }
    }
}

#[tokio::test]
async fn every_link_on_every_page_has_the_base_path() {
    let site = site_with(&PUBLIC_URL_FLAGS).await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    let target = json!({ "project": "api", "environment": "production" });
    for (list, body) in [
        ("projects", json!({ "slug": "api", "name": "Public API" })),
        ("environments", json!({ "project": "api", "name": "production" })),
        ("requests", json!({ "action": "release.deploy", "target": target, "reason": "Fix checkout" })),
    ] {
        browser.post(&format!("/sign/api/v1/{list}")).json(&body).await.assert_status_success();
    }

    let mut seen = BTreeSet::from(["/sign/".to_owned()]);
    let mut open = vec!["/sign/".to_owned()];
    while let Some(address) = open.pop() {
        let html = fetch_page(&browser, &address).await;
        for (name, link) in path_attributes(&html) {
            assert!(link == "/sign" || link.starts_with("/sign/"), "{address}: {name}={link}");
            let path = link.split(['?', '#']).next().unwrap();
            let is_page =
                name == "href" && !path.contains('.') && !path.ends_with("/payload") && !path.contains("/api/");
            if is_page && seen.insert(path.to_owned()) {
                open.push(path.to_owned());
            }
        }
    }
    assert!(seen.len() > 25, "{seen:?}");
}

#[tokio::test]
async fn cookies_api_docs_and_problem_types_use_the_base_path() {
    let site = site_with(&PUBLIC_URL_FLAGS).await;
    site.owner().await;
    let browser = site.browser();
    let cookie = session_cookie(&sign_in(&browser, "di@example.com", PASSWORD).await).unwrap();
    assert!(cookie.starts_with("countersign=") && cookie.contains("Secure"), "{cookie}");
    assert!(cookie.contains("Path=/sign;") || cookie.ends_with("Path=/sign"), "{cookie}");

    let document: Value = browser.get("/sign/api/openapi.json").await.json();
    assert_eq!(document["servers"][0]["url"], "/sign/api/v1");
    let problem: Value = browser.get("/sign/api/v1/requests/none").await.json();
    assert!(problem["type"].as_str().unwrap().starts_with("/sign/api/docs#problem-"), "{problem}");
    let docs = browser.get("/sign/api/docs").await.text();
    assert!(docs.contains("<code>/sign/api/v1</code>") && docs.contains(r#"href="/sign/api/docs.css""#));
}

#[tokio::test]
async fn first_segment_of_every_route_is_reserved() {
    let options = site().await.state.options.clone();
    for route in leptos_axum::generate_route_list(move || app::shell::shell(options.clone(), None)) {
        let first = route.path().split('/').nth(1).unwrap_or_default();
        assert!(first.is_empty() || RESERVED_PATH_SEGMENTS.contains(&first), "`{first}` is missing in OWN");
    }
}
