//! Live updates for open pages: access control, contents, and resuming without missed events.

use service::directory::projects;
use std::time::Duration;

use crate::site::{Site, session_cookie, sign_in, site};
use axum::body::{Body, BodyDataStream};
use axum::http::{Request, StatusCode, header};
use futures::StreamExt;
use governance::wire::live::LiveUpdate;
use governance::wire::requests::{OpenBody, TargetBody};
use server::router::router;
use service::requests;
use tokio::time::timeout;
use tower::ServiceExt;

/// Signs in and returns the session cookie.
async fn login_cookie(site: &Site, email: &str) -> String {
    let answer = sign_in(&site.browser(), email, crate::site::PASSWORD).await;
    session_cookie(&answer).unwrap().split(';').next().unwrap().to_owned()
}

/// Opens the event stream, as a browser does.
async fn subscribe(site: &Site, cookie: &str, path: &str, last_event_id: Option<&str>) -> (StatusCode, BodyDataStream) {
    let mut request = Request::get(path).header(header::COOKIE, cookie).header(header::ACCEPT, "text/event-stream");
    if let Some(last_event_id) = last_event_id {
        request = request.header("last-event-id", last_event_id);
    }
    let answer = router(site.state.clone()).oneshot(request.body(Body::empty()).unwrap()).await.unwrap();
    (answer.status(), answer.into_body().into_data_stream())
}

/// Returns the ID and contents of the next update, or `None` if the stream has ended.
async fn next_update(stream: &mut BodyDataStream) -> Option<(String, LiveUpdate)> {
    let chunk = timeout(Duration::from_secs(10), stream.next()).await.expect("no update arrived in time")?;
    let text = String::from_utf8(chunk.unwrap().to_vec()).unwrap();
    let line = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).unwrap_or_default().trim();
    Some((line("id:").to_owned(), serde_json::from_str(line("data:")).unwrap()))
}

/// Creates a project and opens a request for it that needs no approval.
async fn open_request(site: &Site, owner: &service::Caller, slug: &str) {
    let body = governance::wire::directory::ProjectBody { slug: slug.into(), name: slug.into(), aliases: None };
    service::directory::projects::create(&site.system, owner, &projects::NewProject::new(body, Vec::new()), None)
        .await
        .unwrap();
    let target = TargetBody { project: Some(slug.into()), ..TargetBody::default() };
    let body = OpenBody { action: "project.delete".into(), target, ..OpenBody::default() };
    requests::open(&site.system, owner, requests::Submission::new(body), None).await.unwrap();
}

#[tokio::test]
async fn live_updates_require_login() {
    let site = site().await;
    site.owner().await;
    let (status, _) = subscribe(&site, "", "/live", None).await;
    assert_eq!(status, StatusCode::UNAUTHORIZED);
    site.browser().get("/live").await.assert_status(StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn stream_sends_counts_then_events_and_resumes_after_reconnect() {
    let site = site().await;
    let owner = site.owner().await;
    let cookie = login_cookie(&site, "di@example.com").await;
    let (status, mut stream) = subscribe(&site, &cookie, "/live", None).await;
    assert_eq!(status, StatusCode::OK);
    let (first, numbers) = next_update(&mut stream).await.unwrap();
    assert_eq!((numbers.events.len(), numbers.counts.waiting), (0, 0));
    open_request(&site, &owner, "api").await;
    let (_, news) = next_update(&mut stream).await.unwrap();
    assert!(news.events[0].description.starts_with("Di opened the request"), "{news:?}");
    drop(stream);

    open_request(&site, &owner, "web").await;
    // `Last-Event-ID` takes precedence over the `since` parameter that the page was rendered with.
    let (_, mut stream) = subscribe(&site, &cookie, "/live?since=999999", Some(&first)).await;
    let (_, missed) = next_update(&mut stream).await.unwrap();
    let opened = missed.events.iter().filter(|event| event.description.contains("opened")).count();
    assert_eq!(opened, 2, "{missed:?}");
}

#[tokio::test]
async fn updates_can_be_polled_instead_of_streamed() {
    let site = site().await;
    let owner = site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    let before: LiveUpdate = browser.get("/live").await.json();
    assert_eq!(before.events, []);
    open_request(&site, &owner, "api").await;
    let after: LiveUpdate = browser.get(&format!("/live?since={}", before.last)).await.json();
    assert!(!after.events.is_empty() && after.last > before.last);
    browser.get("/live?since=yesterday").await.assert_status(StatusCode::BAD_REQUEST);
}

#[tokio::test]
async fn updates_for_another_member_are_refused() {
    let site = site().await;
    let owner = site.owner().await;
    let bo = site.join(&owner, "bo@example.com").await;
    let cookie = login_cookie(&site, "di@example.com").await;
    for (reader, status) in [(owner.member, StatusCode::OK), (bo.member, StatusCode::UNAUTHORIZED)] {
        let address = format!("/live?since=0&member={reader}");
        assert_eq!(subscribe(&site, &cookie, &address, None).await.0, status);
        let answer = site.browser().get(&address).add_header(header::COOKIE, crate::site::value(&cookie)).await;
        answer.assert_status(status);
    }
}

#[tokio::test]
async fn stream_ends_on_logout_and_on_shutdown() {
    let site = site().await;
    let owner = site.owner().await;
    let browser = site.browser();
    let answer = sign_in(&browser, "di@example.com", crate::site::PASSWORD).await;
    let cookie = session_cookie(&answer).unwrap().split(';').next().unwrap().to_owned();
    let (_, mut stream) = subscribe(&site, &cookie, "/live", None).await;
    next_update(&mut stream).await.unwrap();
    browser.post("/logout").await;
    open_request(&site, &owner, "api").await;
    assert!(next_update(&mut stream).await.is_none(), "nothing is told to who has logged out");

    let cookie = self::login_cookie(&site, "di@example.com").await;
    let (_, mut stream) = subscribe(&site, &cookie, "/live", None).await;
    next_update(&mut stream).await.unwrap();
    site.state.shutdown.cancel();
    assert!(next_update(&mut stream).await.is_none());
}

#[tokio::test]
async fn live_refresh_does_not_consume_the_flash_message() {
    let site = site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    let name = [("name", "Data"), ("slug", "data")];
    let done = browser.post("/forms/projects/create").add_header(header::ACCEPT, "text/html").form(&name).await;
    let page = done.headers()[header::LOCATION].to_str().unwrap().to_owned();
    let partial = browser.get(&page).add_header("x-live", "true").await;
    partial.assert_status_ok();
    assert!(!partial.text().contains("class=\"flash\""));
    assert!(browser.get(&page).await.text().contains("class=\"flash\""));
}
