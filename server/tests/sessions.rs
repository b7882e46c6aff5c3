//! Browser sessions: their lifetime and their cookie.

use crate::site::codes::totp_code;
use crate::site::{PASSWORD, config, current_organization, secret, session_cookie, sign_in, site_with, value};
use axum::http::StatusCode;
use axum_test::TestResponse;
use chrono::TimeDelta;
use governance::wire::directory::{MemberBody, OrganizationBody};
use service::accounts::factors::{self, Proof};
use service::accounts::{login, organizations, recovery};
use service::directory::{self, members};
use tracing::instrument::WithSubscriber;

/// Returns the `name=value` part of a response's session cookie.
fn cookie_pair(response: &TestResponse) -> String {
    session_cookie(response).unwrap().split(';').next().unwrap().to_owned()
}

#[tokio::test]
async fn cookie_is_http_only_and_same_site() {
    let site = crate::site::site().await;
    site.owner().await;
    let cookie = session_cookie(&sign_in(&site.browser(), "di@example.com", PASSWORD).await).unwrap();
    assert!(cookie.starts_with("countersign="), "{cookie}");
    for part in ["HttpOnly", "SameSite=Lax", "Path=/", "Max-Age=43200"] {
        assert!(cookie.contains(part), "{part} in {cookie}");
    }
    assert!(!cookie.contains("Secure"), "{cookie}");
    assert!(!cookie.contains("Domain"), "{cookie}");
}

#[tokio::test]
async fn cookie_is_secure_and_host_only_over_https() {
    let site = site_with(&["--public-url", "https://countersign.example"]).await;
    site.owner().await;
    let cookie = session_cookie(&sign_in(&site.browser(), "di@example.com", PASSWORD).await).unwrap();
    assert!(cookie.starts_with("__Host-countersign="), "{cookie}");
    assert!(cookie.contains("Secure"), "{cookie}");
}

#[tokio::test]
async fn a_visitor_who_is_not_signed_in_leaves_no_session_behind() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.browser();
    for page in ["/", "/login", "/approvals", "/nowhere", "/healthz"] {
        let answer = browser.get(page).await;
        assert_eq!(session_cookie(&answer), None, "{page}");
    }
    browser.post("/theme").form(&[("theme", "dark")]).await;
    browser.post("/logout").await;
    sign_in(&browser, "di@example.com", "wrong password").await.assert_status_unauthorized();
    assert_eq!(site.purge_sessions().await, 0);
}

#[tokio::test]
async fn signing_in_gives_a_new_session_id_and_ends_the_old_one() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.browser();
    let old = cookie_pair(&sign_in(&browser, "di@example.com", PASSWORD).await);
    let new = cookie_pair(&sign_in(&browser, "di@example.com", PASSWORD).await);
    assert_ne!(old, new);
    site.browser().get("/api/v1/session").add_header("cookie", value(&old)).await.assert_status_unauthorized();
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
    assert_eq!(site.purge_sessions().await, 1);
}

#[tokio::test]
async fn an_unused_session_ends_after_twelve_hours() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    site.clock.advance(TimeDelta::hours(11));
    assert!(current_organization(&browser).await.is_some());
    site.clock.advance(TimeDelta::hours(11));
    assert!(current_organization(&browser).await.is_some(), "it was used in between");
    site.clock.advance(TimeDelta::hours(12));
    assert!(current_organization(&browser).await.is_none());
}

#[tokio::test]
async fn a_session_ends_after_seven_days_however_much_it_is_used() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    for _ in 0..15 {
        site.clock.advance(TimeDelta::hours(11));
        assert!(current_organization(&browser).await.is_some());
    }
    site.clock.advance(TimeDelta::hours(3));
    assert!(current_organization(&browser).await.is_none());
}

#[tokio::test]
async fn logout_invalidates_copies_of_the_cookie() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.browser();
    let copied = cookie_pair(&sign_in(&browser, "di@example.com", PASSWORD).await);
    let thief = || site.browser().get("/api/v1/session").add_header("cookie", value(&copied));
    thief().await.assert_status_ok();
    let answer = browser.post("/logout").await;
    answer.assert_status(StatusCode::SEE_OTHER);
    answer.assert_header("location", "/login");
    assert!(current_organization(&browser).await.is_none());
    thief().await.assert_status_unauthorized();
    assert_eq!(site.purge_sessions().await, 0);
}

#[tokio::test]
async fn deactivated_member_is_logged_out_immediately() {
    let site = crate::site::site().await;
    let owner = site.owner().await;
    let bo = site.join(&owner, "bo@example.com").await;
    let browser = site.signed_in("bo@example.com").await;
    assert!(current_organization(&browser).await.is_some());
    let body = MemberBody { active: Some(false), ..MemberBody::default() };
    members::update(&site.system, &owner, bo.member, body, None).await.unwrap();
    assert!(current_organization(&browser).await.is_none());
}

#[tokio::test]
async fn member_can_switch_only_to_their_own_organizations() {
    let site = crate::site::site().await;
    let owner = site.owner().await;
    site.verify("di@example.com").await;
    organizations::create(&site.system, "Branch", "di@example.com").await.unwrap();
    let browser = site.signed_in("di@example.com").await;
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
    let login = login::login(&site.system, "di@example.com", &PASSWORD.into(), [127, 0, 0, 1].into()).await.unwrap();
    let all = login::memberships(&site.system, login.login).await.unwrap();
    let branch = all.iter().find(|held| held.organization.name == "Branch").unwrap().organization.id;

    let answer = browser.post("/organization").form(&[("organization", branch.to_string())]).await;
    answer.assert_status(StatusCode::SEE_OTHER);
    answer.assert_header("location", "/");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Branch"));

    let bo = site.join(&owner, "bo@example.com").await;
    let other = site.signed_in("bo@example.com").await;
    other.post("/organization").form(&[("organization", branch.to_string())]).await;
    assert_eq!(current_organization(&other).await.as_deref(), Some("Acme"), "{bo:?} is no member of Branch");
}

#[tokio::test]
async fn user_without_a_second_factor_can_open_organizations_that_require_none() {
    let site = crate::site::site().await;
    let owner = site.owner().await;
    site.verify("di@example.com").await;
    organizations::create(&site.system, "Branch", "di@example.com").await.unwrap();
    let browser = site.signed_in("di@example.com").await;
    let show = directory::organization::show(&site.system, &owner).await.unwrap();
    let body = OrganizationBody {
        name: show.name,
        timezone: show.timezone,
        request_ttl_hours: show.request_ttl_hours,
        approval_ttl_hours: show.approval_ttl_hours,
        require_second_factor: Some(true),
        ..OrganizationBody::default()
    };
    directory::organization::update(&site.system, &owner, body, "").await.unwrap();

    let page = browser.get("/login").await.text();
    assert!(page.contains("Add a second factor") && page.contains("Open Branch"), "{page}");
    assert!(!page.contains("Open Acme"), "{page}");
    let login = login::login(&site.system, "di@example.com", &PASSWORD.into(), [127, 0, 0, 1].into()).await.unwrap();
    let open = factors::memberships_not_requiring_factor(&site.system, login.login).await.unwrap();
    let branch = open[0].organization.id.to_string();
    assert!(page.contains(&format!("value=\"{branch}\"")), "{page}");
    browser.post("/organization").form(&[("organization", branch)]).await.assert_header("location", "/");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Branch"));
}

#[tokio::test]
async fn login_awaiting_second_factor_is_unlisted_and_ends_on_password_reset() {
    let site = crate::site::site().await;
    site.owner().await;
    let system = &site.system;
    let there = site.signed_in("di@example.com").await;
    let di = login::login(system, "di@example.com", &PASSWORD.into(), [127, 0, 0, 1].into()).await.unwrap().login;
    let app = factors::new_app(system, di, None).await.unwrap();
    let (shown, proof) = (totp_code(&app.secret, system.now()), Proof { at: system.now(), by: None });
    factors::add_app(system, di, Some(proof), "Phone", (&app.secret, &shown)).await.unwrap();
    let listed = async || there.get("/account").await.text().matches("Unknown browser").count();
    let before = listed().await;
    assert_ne!(before, 0);

    let browser = site.browser();
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status_forbidden();
    browser.get("/login").await.assert_text_contains("Confirm it's you");
    assert_eq!(listed().await, before);
    let link = recovery::link_by_administrator(system, "di@example.com").await.unwrap();
    recovery::reset(system, secret(&link.url), &"battery staple".into()).await.unwrap();
    browser.get("/login").await.assert_text_contains("Forgot your password?");
}

#[tokio::test]
async fn logout_and_switch_without_a_session_redirect_to_login() {
    let site = crate::site::site().await;
    let browser = site.browser();
    browser.post("/logout").await.assert_header("location", "/login");
    let nobody = [("organization", uuid::Uuid::nil().to_string())];
    browser.post("/organization").form(&nobody).await.assert_header("location", "/login");
}

#[test]
fn public_origin_has_no_path() {
    assert_eq!(config(&["--public-url", "https://a.example/sign/"]).public_origin(), "https://a.example");
    assert_eq!(config(&["--listen", "127.0.0.1:4000"]).public_origin(), "http://127.0.0.1:4000");
}

#[tokio::test]
async fn session_of_a_deactivated_member_never_reaches_the_organization_again() {
    for has_other_organization in [false, true] {
        let site = crate::site::site().await;
        let owner = site.owner().await;
        let bo = site.join(&owner, "bo@example.com").await.member;
        if has_other_organization {
            site.verify("bo@example.com").await;
            organizations::create(&site.system, "Branch", "bo@example.com").await.unwrap();
        }
        let browser = site.signed_in("bo@example.com").await;
        let set_active = async |active| {
            let body = governance::wire::directory::MemberBody { active: Some(active), ..Default::default() };
            directory::members::update(&site.system, &owner, bo, body, None).await.unwrap();
        };

        set_active(false).await;
        assert_eq!(current_organization(&browser).await.as_deref(), has_other_organization.then_some("Branch"));
        let fields = [("oldPassword", PASSWORD), ("newPassword", "another long one")];
        if !has_other_organization {
            browser.post("/forms/accounts/change-password").form(&fields).await;
        }

        set_active(true).await;
        assert_eq!(current_organization(&browser).await, None);
        assert_eq!(current_organization(&site.signed_in("bo@example.com").await).await.as_deref(), Some("Acme"));
    }
}

#[tokio::test]
async fn expired_login_is_not_worth_a_warning() {
    let site = crate::site::site().await;
    site.owner().await;
    let cookie = cookie_pair(&sign_in(&site.browser(), "di@example.com", PASSWORD).await);
    site.clock.advance(TimeDelta::hours(13));

    // While there is only one subscriber, a test on another thread can turn a log statement off for all threads.
    let _second = tracing::Dispatch::new(tracing_subscriber::registry());
    for (filter, is_logged) in [("warn", true), (server::logging::DEFAULT_FILTER, false)] {
        let log = tempfile::NamedTempFile::new().unwrap();
        let subscriber = tracing_subscriber::fmt().with_env_filter(filter).with_writer(log.reopen().unwrap()).finish();
        let call = site.browser().get("/api/v1/requests").add_header("cookie", &cookie);
        call.into_future().with_subscriber(subscriber).await.assert_status(StatusCode::UNAUTHORIZED);
        assert_eq!(std::fs::read_to_string(log.path()).unwrap().contains("WARN"), is_logged, "{filter}");
    }
}
