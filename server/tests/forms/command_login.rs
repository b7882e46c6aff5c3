//! The page that logs the command in, and the exchange of its code.

use super::acme::{Installation, acme};
use crate::driver::Page;
use axum_test::TestServer;
use chrono::TimeDelta;
use serde_json::json;

/// The example of RFC 7636, appendix B.
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const PAGE: &str = "/login/command?challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

async fn copy_code(browser: &Page) -> String {
    browser.open(PAGE).await;
    browser.press("Log in the command").await;
    browser.assert_contains("Never pass this code on.");
    browser.find("pre").text().trim().to_owned()
}

/// Returns the command's client, if the code logs it in.
async fn exchange(acme: &Installation, code: &str, verifier: &str) -> Option<TestServer> {
    let command = acme.site.browser();
    let response = command.post("/api/v1/session/command").json(&json!({ "code": code, "verifier": verifier })).await;
    assert!([201, 401].contains(&response.status_code().as_u16()), "{}", response.text());
    (response.status_code() == 201).then_some(command)
}

#[tokio::test]
async fn code_works_once_for_two_minutes_and_only_with_its_verifier() {
    let acme = acme().await;
    let browser = acme.owner().await;
    let code = copy_code(&browser).await;
    browser.save_for_axe();
    assert!(exchange(&acme, &code, "another-verifier").await.is_none());
    assert!(exchange(&acme, &code, VERIFIER).await.is_none());

    let code = copy_code(&browser).await;
    acme.site.clock.advance(TimeDelta::minutes(2));
    assert!(exchange(&acme, &code, VERIFIER).await.is_none());

    let code = copy_code(&browser).await;
    assert!(exchange(&acme, &code, VERIFIER).await.is_some());
    assert!(exchange(&acme, &code, VERIFIER).await.is_none());
}

#[tokio::test]
async fn session_ends_with_the_browsers_but_not_the_other_way_round() {
    let acme = acme().await;
    let browser = acme.owner().await;
    let first = exchange(&acme, &copy_code(&browser).await, VERIFIER).await.unwrap();
    first.delete("/api/v1/session").await.assert_status_success();

    let second = exchange(&acme, &copy_code(&browser).await, VERIFIER).await.unwrap();
    second.get("/api/v1/session").await.assert_status_ok();
    let unused = copy_code(&browser).await;
    browser.open("/").await;
    super::login::log_out(&browser).await;
    second.get("/api/v1/session").await.assert_status_unauthorized();
    assert!(exchange(&acme, &unused, VERIFIER).await.is_none());
}

#[tokio::test]
async fn code_goes_only_to_this_machine_and_only_after_a_click() {
    let acme = acme().await;
    let visitor = acme.visitor();
    visitor.open(PAGE).await;
    assert_eq!(visitor.url().path(), "/login");

    let browser = acme.owner().await;
    for query in ["port=80", "port=4000@other.example", "port=other.example", "port=4000&state=a%26b"] {
        browser.open(&format!("{PAGE}&{query}")).await;
        browser.main().assert_contains("in your terminal, and open its link.");
        browser.find("main form").assert_absent();
    }
    browser.open(&format!("{PAGE}&port=4000&state=abc&host=other.example")).await;
    assert!(!browser.main().html().contains("code="));
    browser.save_for_axe();
    browser.press("Log in the command").await;
    let link = browser.find("a[href*='code=']").attribute("href");
    assert!(link.starts_with("http://127.0.0.1:4000/?code=") && link.ends_with("&state=abc"), "{link}");
}
