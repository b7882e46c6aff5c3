//! Payload downloads, and pages and forms with large payloads.

use crate::site::{Site, site, value};
use app::AppError;
use axum::http::{StatusCode, header};
use axum_test::{TestResponse, TestServer};
use governance::Digest;
use governance::wire::directory::{EnvironmentBody, ProjectBody};
use governance::wire::requests::{MAX_PAYLOAD_BYTES, OpenBody, PayloadBody, RequestView, TargetBody};
use serde_json::json;
use server::router::MAX_PAYLOAD_BODY_BYTES;
use service::directory::projects;
use service::{Caller, directory, requests};

/// Opens a deploy request as the owner, creating its project and environment if needed.
async fn open_request(site: &Site, owner: &Caller, payload: Option<PayloadBody>) -> RequestView {
    let system = &site.system;
    let project = ProjectBody { slug: "api".into(), name: "API".into(), aliases: None };
    directory::projects::create(system, owner, &projects::NewProject::new(project, Vec::new()), None).await.ok();
    let environment = EnvironmentBody {
        project: "api".into(),
        name: "production".into(),
        cluster: None,
        aliases: None,
        labels: None,
        counts_as: None,
    };
    directory::environments::create(system, owner, environment, None).await.ok();
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix".into(),
        payload,
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    };
    requests::open(system, owner, requests::Submission::new(body), None).await.unwrap().request.view
}

fn text_payload(media_type: &str, text: &str, before: Option<&str>) -> Option<PayloadBody> {
    Some(PayloadBody {
        media_type: Some(media_type.into()),
        text: Some(text.into()),
        before: before.map(Into::into),
        json: None,
    })
}

#[tokio::test]
async fn download_matches_the_digest_and_is_never_served_as_html() {
    let site = site().await;
    let owner = site.owner().await;
    let html = "<script>alert(1)</script>\r\n\u{202e}\u{feff}é";
    let request = open_request(&site, &owner, text_payload("text/html", html, Some("was"))).await;
    let browser = site.signed_in("di@example.com").await;
    let address = format!("/approvals/{}/payload", request.id);
    let answer = browser.get(&address).await;
    answer.assert_status_ok();
    assert_eq!(answer.as_bytes(), html.as_bytes());
    assert_eq!(answer.header(header::CONTENT_TYPE), "text/plain; charset=utf-8");
    assert_eq!(answer.header(header::X_CONTENT_TYPE_OPTIONS), "nosniff");
    assert_eq!(answer.header(header::CONTENT_DISPOSITION), "attachment; filename=\"request-1.txt\"");
    let before = browser.get(&format!("{address}?side=before")).await;
    assert_eq!((before.status_code(), before.text()), (StatusCode::OK, "was".to_owned()));

    let json = Some(PayloadBody { json: Some(json!({ "b": 1.0, "a": "é" }).into()), ..PayloadBody::default() });
    let request = open_request(&site, &owner, json).await;
    let answer = browser.get(&format!("/approvals/{}/payload", request.id)).await;
    assert_eq!(Digest::compute(answer.as_bytes()), request.payload.digest);
    assert_eq!(answer.header(header::CONTENT_DISPOSITION), "attachment; filename=\"request-2.json\"");
    let before = browser.get(&format!("/approvals/{}/payload?side=before", request.id)).await;
    before.assert_status_not_found();
}

#[tokio::test]
async fn download_requires_access_to_the_request() {
    let site = site().await;
    let owner = site.owner().await;
    let request = open_request(&site, &owner, text_payload("text/plain", "secret", None)).await;
    let address = format!("/approvals/{}/payload", request.id);
    let stranger = site.browser().get(&address).await;
    assert_eq!(stranger.status_code(), StatusCode::SEE_OTHER);
    assert!(stranger.header(header::LOCATION).to_str().unwrap().starts_with("/login?next="));

    let invited = service::accounts::organizations::create(&site.system, "Other", "zoe@other.example").await.unwrap();
    let url = invited.split_whitespace().find(|word| word.contains("/invitations/")).unwrap();
    let body = governance::wire::directory::AcceptBody { name: "Zoe".into(), password: crate::site::PASSWORD.into() };
    service::accounts::invitations::accept(&site.system, crate::site::secret(url), body).await.unwrap();
    let zoe = site.signed_in("zoe@other.example").await;
    zoe.get(&address).await.assert_status_not_found();
    zoe.get("/approvals/nonsense/payload").await.assert_status_not_found();

    let none = open_request(&site, &owner, None).await;
    let browser = site.signed_in("di@example.com").await;
    browser.get(&format!("/approvals/{}/payload", none.id)).await.assert_status_not_found();
}

#[tokio::test]
async fn outsiders_of_a_restricted_project_get_no_secret_on_any_page() {
    let site = site().await;
    let (system, owner) = (&site.system, site.owner().await);
    let bo = site.join(&owner, "bo@example.com").await;
    let payload = text_payload("application/yaml", "password: made-up-1", Some("password: made-up-0"));
    let id = open_request(&site, &owner, payload).await.id;
    let project = governance::ids::ProjectId(directory::projects::list(system, &owner).await.unwrap()[0].id).into();
    let access = serde_json::from_value(json!({ "mode": "restricted", "grants": [] })).unwrap();
    let Err(service::Error::Unconfirmed(impact)) =
        service::resource_access::set(system, &owner, project, &access, &Default::default()).await
    else {
        panic!("the owner would be refused");
    };
    service::resource_access::set(
        system,
        &owner,
        project,
        &access,
        &service::policies::ChangeReason::new("", Some(impact.digest())),
    )
    .await
    .unwrap();
    let cluster = serde_json::from_value(json!({ "slug": "eu-1", "name": "EU" })).unwrap();
    directory::clusters::create(system, &owner, cluster, None).await.unwrap();
    let copy = json!({ "action": "cluster.restart", "target": { "cluster": "eu-1" }, "resubmissionOf": id,
        "payload": { "mediaType": "application/sql", "text": "SELECT 1;" } });
    let copy = requests::open(system, &bo, requests::Submission::new(serde_json::from_value(copy).unwrap()), None)
        .await
        .unwrap()
        .request
        .id;
    let (outsider, requester) = (site.signed_in("bo@example.com").await, site.signed_in("di@example.com").await);
    for (path, status) in [
        (format!("/approvals/{id}?secrets=show"), 200),
        (format!("/approvals/{id}?secrets=show&as=whole"), 200),
        (format!("/approvals/{copy}?since-secrets=show"), 200),
        (format!("/approvals/{id}/payload"), 403),
        (format!("/approvals/{id}/payload?side=before"), 403),
        (format!("/api/v1/requests/{id}/payload"), 403),
        (format!("/requests/new?from={id}"), 403),
    ] {
        let answer = outsider.get(&path).await;
        assert_eq!((answer.status_code().as_u16(), answer.text().contains("made-up")), (status, false), "{path}");
        assert!(requester.get(&path).await.text().contains("made-up"), "{path}");
    }
}

/// Expects small pages for `count` lines, of which one has changed.
async fn expect_small_pages(media_type: &str, count: u32, line: fn(u32) -> String, queries: &[&str]) {
    let site = site().await;
    let owner = site.owner().await;
    let before: String = (0..count).map(line).collect();
    let after = before.replace("a value of 7500\n", "another value of 7500\n");
    let request = open_request(&site, &owner, text_payload(media_type, &after, Some(&before))).await;
    let browser = site.signed_in("di@example.com").await;
    for query in queries {
        let answer = browser.get(&format!("/approvals/{}{query}", request.id)).await;
        answer.assert_status_ok();
        assert!(answer.as_bytes().len() < 300_000, "{query}: {} bytes", answer.as_bytes().len());
    }
    let download = browser.get(&format!("/approvals/{}/payload", request.id)).await;
    assert!(download.text() == after, "the download isn't the whole payload");
}

fn yaml_line(number: u32) -> String {
    format!("key-{number}: a value of {number}\n")
}

#[tokio::test]
async fn request_page_stays_small_with_five_megabytes_of_yaml() {
    expect_small_pages("application/yaml", 150_000, yaml_line, &[""]).await;
}

#[tokio::test]
async fn every_view_of_a_long_payload_stays_small() {
    expect_small_pages("application/yaml", 15_000, yaml_line, &["?diff=split"]).await;
    // Plain text, because each view would parse the YAML again.
    let queries = ["?diff=split", "?as=whole", "?as=whole&part=5", "?line=A7501", "?context=all&line=B12000"];
    expect_small_pages("text/plain", 15_000, |line| format!("Line {line} is a value of {line}\n"), &queries).await;
}

#[tokio::test]
async fn comparison_in_which_every_line_changes_stays_small() {
    let site = site().await;
    let owner = site.owner().await;
    let text = |version: u32| String::from_iter((0..1_000).map(|number| format!("key-{number}: value-{version}\n")));
    let request = open_request(&site, &owner, text_payload("application/yaml", &text(2), Some(&text(1)))).await;
    let page = site.signed_in("di@example.com").await.get(&format!("/approvals/{}?part=2", request.id)).await;
    page.assert_text_contains("Rows 201 to 400 of 1,000");
    assert!(page.as_bytes().len() < 300_000, "{} bytes", page.as_bytes().len());
}

/// Submits the form that opens a request. `payload` must already be URL-encoded.
async fn submit(browser: &TestServer, accept: &str, payload: &str) -> TestResponse {
    let others = "action=release.deploy&target.project=api&target.environment=production&reason=Fix";
    browser
        .post("/forms/requests/open")
        .add_header(header::ACCEPT, value(accept))
        .add_header(header::REFERER, value("http://countersign.test/requests/new"))
        .text(format!("{others}&payload.text={payload}"))
        .content_type("application/x-www-form-urlencoded")
        .await
}

#[tokio::test]
async fn form_accepts_a_maximum_size_payload_of_multibyte_characters() {
    let site = site().await;
    let owner = site.owner().await;
    open_request(&site, &owner, None).await;
    let browser = site.signed_in("di@example.com").await;
    // Each character is two bytes.
    let letters = "%C3%A9".repeat(MAX_PAYLOAD_BYTES / 2);
    submit(&browser, "application/json", &letters).await.assert_status_success();
    let refused = submit(&browser, "application/json", &(letters + "%C3%A9")).await;
    refused.assert_status(StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(refused.json::<AppError>().errors["payload.text"], "Must be at most 5 MiB.");
}

#[tokio::test]
async fn oversized_form_gets_a_clear_error() {
    let site = site().await;
    site.owner().await;
    let payload = "x".repeat(MAX_PAYLOAD_BODY_BYTES);
    let browser = site.signed_in("di@example.com").await;
    let island = submit(&browser, "application/json", &payload).await;
    island.assert_status(StatusCode::PAYLOAD_TOO_LARGE);
    let says = "The form is too large to submit. A payload can be at most 5 MiB.";
    assert_eq!(island.json::<AppError>().message, says);
    submit(&browser, "text/html", &payload).await.assert_header("location", "/requests/new");
    browser.get("/requests/new").await.assert_text_contains(says);

    let stranger = site.browser();
    let island = submit(&stranger, "application/json", &payload).await;
    island.assert_status_unauthorized();
    assert_eq!(island.json::<AppError>().message, "You're logged out.");
    submit(&stranger, "text/html", &payload).await.assert_header("location", "/login?next=%2Frequests%2Fnew");
}
