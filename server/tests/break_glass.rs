//! The break-glass pages, as served to a browser.

use crate::site::site;
use axum::http::StatusCode;
use governance::wire::break_glass::{RevokeBody, ScopeBody, StartBody, Started};
use governance::wire::directory::{MemberBody, OrgRoleBody};
use service::{Caller, System, break_glass, directory};
use std::collections::BTreeSet;

async fn start_and_end_session(system: &System, holder: &Caller) {
    let body = StartBody {
        reason: "The disk is full".into(),
        actions: vec!["release.deploy".into()],
        scope: ScopeBody { organization: true, ..ScopeBody::default() },
        minutes: 60,
        tokens: Vec::new(),
        understood: true,
    };
    let Started::Active { session } = break_glass::start(system, holder, &body, None).await.unwrap() else { panic!() };
    break_glass::revoke(system, holder, session.id, &RevokeBody::default()).await.unwrap();
}

fn listed_session_ids(html: &str) -> BTreeSet<String> {
    html.split(r#"id="session-"#).skip(1).filter_map(|rest| rest.get(..36)).map(str::to_owned).collect()
}

/// Returns the URL of the first link that starts with `prefix`.
fn find_link(html: &str, prefix: &str) -> Option<String> {
    let rest = html.split(&format!(r#"href="{prefix}"#)).nth(1)?;
    Some(format!("{prefix}{}", rest.split('"').next()?).replace("&amp;", "&"))
}

#[tokio::test]
async fn sessions_awaiting_review_are_paginated() {
    let site = site().await;
    let owner = site.owner().await;
    for _ in 0..52 {
        start_and_end_session(&site.system, &owner).await;
    }
    let browser = site.signed_in("di@example.com").await;
    let first = browser.get("/break-glass?status=owing").await.text();
    assert_eq!(listed_session_ids(&first).len(), 50);
    let next =
        find_link(&first, "/break-glass?status=owing&amp;after=").expect("the list has no link to the next page");
    let second = browser.get(&next).await.text();
    assert_eq!(listed_session_ids(&second).len(), 2);
    assert!(listed_session_ids(&first).is_disjoint(&listed_session_ids(&second)));
    assert_eq!(find_link(&second, "/break-glass?status=owing&amp;after="), None, "it ends here");
    assert!(second.contains("Oldest"), "and leads back");
}

#[tokio::test]
async fn last_month_filter_and_its_export_list_the_same_sessions() {
    let site = site().await;
    let owner = site.owner().await;
    start_and_end_session(&site.system, &owner).await;
    // Advance from 7 January to 1 February, so that the first session falls in the previous month.
    site.clock.advance(chrono::TimeDelta::days(25));
    start_and_end_session(&site.system, &owner).await;
    let browser = site.signed_in("di@example.com").await;
    let all = browser.get("/break-glass").await.text();
    assert_eq!(listed_session_ids(&all).len(), 2);
    let last_month =
        find_link(&all, "/break-glass?from=2026-01-01&amp;until=2026-01-31").expect("a link to last month");
    let page = browser.get(&last_month).await.text();
    assert_eq!(listed_session_ids(&page).len(), 1);
    let table = find_link(&page, "/api/v1/break-glass-sessions/export?").expect("a link to the table");
    assert_eq!(browser.get(&table).await.text().lines().count(), 2, "{table}");
    // The list ignores an unknown parameter.
    browser.get("/break-glass?owing=1767787200000000_0193a5f0-0000-7000-8000-000000000000").await.assert_status_ok();
    assert!(browser.get("/break-glass?status=late").await.text().contains("“late” is not a state of a session"));
    let reversed = browser.get("/break-glass?from=2020-01-02&until=2020-01-01").await.text();
    assert!(reversed.contains("“From” is later than “Until”") && !reversed.contains("No one skipped approvals"));
    assert_eq!(listed_session_ids(&reversed), listed_session_ids(&all), "it is ignored");
}

#[tokio::test]
async fn initiate_permission_is_enough_to_start_a_session() {
    let site = site().await;
    let owner = site.owner().await;
    let bo = site.join(&owner, "bo@example.com").await;
    let body = OrgRoleBody { name: "breaker".into(), permissions: vec!["break_glass.initiate".into()] };
    directory::org_roles::create(&site.system, &owner, body, None).await.unwrap();
    let body = MemberBody { org_roles: Some(vec!["breaker".into()]), ..MemberBody::default() };
    directory::members::update(&site.system, &owner, bo.member, body, None).await.unwrap();

    let browser = site.signed_in("bo@example.com").await;
    assert!(browser.get("/break-glass").await.text().contains(r#"href="/break-glass/start""#));
    let page = browser.get("/break-glass/start").await;
    page.assert_status(StatusCode::OK);
    assert!(!page.text().contains("You can't start a session now"), "{}", page.text());
    let fields = [
        ("reason", "The disk is full"),
        ("actions[]", "release.deploy"),
        ("scope", "organization"),
        ("minutes", "60"),
        ("understood", "true"),
    ];
    browser.post("/forms/break-glass/start").form(&fields).await;
    let page = browser.get("/break-glass?status=active").await.text();
    assert_eq!(listed_session_ids(&page).len(), 1, "it is active");
}
