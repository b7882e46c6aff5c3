//! The manual at `/docs`.

use axum::http::{StatusCode, header};

use crate::site::site;

#[tokio::test]
async fn everyone_can_read_and_search_the_manual() {
    let site = site().await;
    site.owner().await;
    let (visitor, member) = (site.browser(), site.signed_in("di@example.com").await);
    for (path, text) in [
        ("/docs", "<title>Documentation · Countersign</title>"),
        ("/docs/policies", r#" class="manual-text"><p>"#),
        ("/docs/search?q=policies", r#"href="/docs/policies#policies""#),
        ("/docs/search?q=%3Cxylophone%3E", "No results for “&lt;xylophone&gt;”"),
    ] {
        for browser in [&visitor, &member] {
            let answer = browser.get(path).await;
            answer.assert_status_ok();
            answer.assert_text_contains(text);
        }
        assert!(visitor.get(path).await.text().contains("Log in"), "{path}");
        assert!(member.get(path).await.text().contains("Log out"), "{path}");
    }
    visitor.get("/docs/nothing").await.assert_status(StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn menu_unfolds_the_start_and_the_pages_own_group() {
    let site = site().await;
    let browser = site.browser();
    let page = dom_query::Document::from(browser.get("/docs/changelog").await.text());
    let unfolded = page.select(".manual-contents details[open] > summary");
    let unfolded = Vec::from_iter(unfolded.iter().map(|summary| summary.text().trim().to_owned()));
    assert_eq!(unfolded, ["Start", "Operation"]);
    assert!(page.select(".manual-contents details:not([open]) a[href='/docs/rules']").exists());
}

#[tokio::test]
async fn manual_serves_images_and_example_files() {
    let site = site().await;
    let browser = site.browser();
    for (path, kind) in [
        ("/docs/approvals.png", "image/png"),
        ("/docs/workflow.svg", "image/svg+xml"),
        ("/docs/integrations/github-actions.yml", "text/plain; charset=utf-8"),
    ] {
        let answer = browser.get(path).await;
        answer.assert_status_ok();
        answer.assert_header(header::CONTENT_TYPE, kind);
        answer.assert_header(header::CACHE_CONTROL, "no-cache");
    }
}

#[tokio::test]
async fn help_links_point_to_the_matching_manual_page() {
    let site = site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    let help = |address| format!(r#"<a href="{address}" aria-label="Help""#);
    browser.get("/simulator").await.assert_text_contains(help("/docs/protection#try-a-policy"));
    browser.get("/settings/webhooks").await.assert_text_contains(help("/docs/webhooks"));
    browser.get("/account").await.assert_text_contains(help("/docs/accounts"));
}

#[tokio::test]
async fn api_docs_describe_the_fields_that_the_manual_leaves_to_them() {
    let site = site().await;
    let page = dom_query::Document::from(site.browser().get("/api/docs").await.text());
    let description_of = |field: &str, rows: &str| {
        let row = page.select(rows).iter().find(|row| row.select("th code").text().as_ref() == field).expect(field);
        row.select("td").last().text().trim().to_owned()
    };
    assert_ne!(description_of("comparison", "[id^='schema-'] tr"), "");
    assert_ne!(description_of("label", "#schema-CoverageItem tr"), "");
}
