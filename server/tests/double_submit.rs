//! Double form submissions. The second one creates nothing, and gets the same response as the first.

use crate::site::{site, value};
use axum::http::{StatusCode, header};
use axum_test::TestServer;
use serde_json::Value;

/// Submits a form as a browser does, and returns the redirect location.
async fn submit(browser: &TestServer, form: &str, fields: &[(&str, &str)]) -> String {
    let answer = browser.post(form).add_header(header::ACCEPT, value("text/html")).form(fields).await;
    answer.assert_status(StatusCode::SEE_OTHER);
    answer.header("location").to_str().unwrap().to_owned()
}

/// A form's path, the REST list of the items it creates, its fields, and text expected on the next page.
type FormCase = (&'static str, &'static str, &'static [(&'static str, &'static str)], &'static str);

#[tokio::test]
async fn second_submission_creates_nothing_and_redirects_like_the_first() {
    let site = site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    let forms: [FormCase; 5] = [
        ("/forms/teams/create", "/teams", &[("name", "SRE")], "The team SRE was created."),
        (
            "/forms/policies/create",
            "/approval-policies",
            &[("name", "Gate"), ("scope", "environment"), ("binding", "later"), ("quorum.minApprovals", "1")],
            "Policy created.",
        ),
        (
            "/forms/tokens/issue",
            "/tokens",
            &[("name", "CI"), ("scopes[]", "requests.read")],
            r#"<code class="secret">csn_"#,
        ),
        (
            "/forms/service-accounts/create",
            "/service-accounts",
            &[("name", "Deployments"), ("scopes[]", "requests.read")],
            "The service account Deployments was created.",
        ),
        (
            "/forms/webhooks/create",
            "/webhooks",
            &[("name", "Pipeline"), ("format", "standard"), ("url", "https://hooks.example.com/"), ("events[]", "*")],
            r#"<code class="secret">whsec_"#,
        ),
    ];
    for (form, list, fields, says) in forms {
        let once = [fields, &[("once", "a rendering")]].concat();
        let next = submit(&browser, form, &once).await;
        assert_eq!(submit(&browser, form, &once).await, next, "{form}");
        let page = browser.get(&next).await.text();
        assert!(page.contains(says), "{form}: {page}");
        let all: Value = browser.get(&format!("/api/v1{list}")).await.json();
        assert_eq!(all["items"].as_array().unwrap().len(), 1, "{form}: {all}");
    }
}
