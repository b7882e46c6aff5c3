//! Single sign-on with an OpenID Connect provider, in a browser without JavaScript.

mod claims;
mod linking;
mod proof;
pub mod provider;

use std::collections::BTreeMap;

use axum::http::{StatusCode, header};
use axum_test::{TestResponse, TestServer};
use governance::wire::directory::OrganizationBody;
use provider::Provider;
use reqwest::Url;
use serde_json::{Value, json};
use service::accounts::factors::{self, Proof};
use service::accounts::providers::{login_link, rules};
use service::accounts::{invitations, login};
use service::directory::{self, members};

use crate::site::codes::totp_code;
use crate::site::{PASSWORD, Site, current_organization, secret, sign_in, site_with, value};

/// Creates a site with a provider named Okta. Its owner, di@example.com, has a verified address.
async fn site_with_okta(extra_flags: &[&str]) -> (Site, Provider) {
    let provider = Provider::start().await;
    let mut flags = vec!["--oidc-issuer", &provider.issuer, "--oidc-name", "Okta", "--oidc-client-id", "countersign"];
    flags.extend(["--oidc-client-secret", "secret", "--oidc-group-claim", "groups"]);
    flags.extend(["--oidc-networks", "127.0.0.0/8"]);
    flags.extend(extra_flags);
    let site = site_with(&flags).await;
    site.owner().await;
    site.verify("di@example.com").await;
    (site, provider)
}

async fn submit_form(browser: &TestServer, form: &str, fields: &[(&str, &str)]) -> TestResponse {
    browser
        .post(&format!("/forms/{form}"))
        .add_header(header::ACCEPT, value("text/html"))
        .add_header(header::HOST, value("countersign.test"))
        .add_header(header::ORIGIN, value("http://countersign.test"))
        .form(fields)
        .await
}

/// Asserts a redirect and returns its location.
fn location(response: &TestResponse) -> String {
    response.assert_status(StatusCode::SEE_OTHER);
    response.header(header::LOCATION).to_str().unwrap().to_owned()
}

/// Starts a login and returns the query parameters of the redirect to the provider.
async fn start_authorization(browser: &TestServer, page: &str) -> BTreeMap<String, String> {
    let url = Url::parse(&location(&browser.get(page).await)).unwrap();
    url.query_pairs().into_owned().collect()
}

/// Returns the claims of Di's ID token for a login with these authorization parameters.
fn claims_for_di(site: &Site, provider: &Provider, params: &BTreeMap<String, String>) -> Value {
    let now = site.system.now().timestamp();
    json!({
        "iss": provider.issuer, "aud": "countersign", "sub": "di", "nonce": params["nonce"], "iat": now, "exp": now + 300,
        "email": "di@example.com", "email_verified": true, "name": "Di", "groups": []
    })
}

async fn visit_callback(browser: &TestServer, code: &str, params: &BTreeMap<String, String>) -> TestResponse {
    browser.get(&format!("/login/callback?code={code}&state={}", params["state"])).await
}

/// Runs a full login at the provider. The ID token has Di's claims, modified by `change`.
pub async fn log_in(
    site: &Site,
    provider: &Provider,
    browser: &TestServer,
    change: impl FnOnce(&mut Value),
) -> TestResponse {
    let asked = start_authorization(browser, "/login/with/okta").await;
    let mut claims = claims_for_di(site, provider, &asked);
    change(&mut claims);
    visit_callback(browser, &provider.issue_code(&claims, &asked["code_challenge"]), &asked).await
}

#[tokio::test]
async fn provider_login_redirects_to_the_requested_page() {
    let (site, provider) = site_with_okta(&[]).await;
    let browser = site.browser();
    let page = browser.get("/login?next=%2Fsettings%3Fall%3Dyes").await.text();
    assert!(page.contains("Continue with Okta") && page.contains(r#"type="password""#), "{page}");
    let link = "/login/with/okta?next=%2Fsettings%3Fall%3Dyes";
    assert!(page.contains(&format!(r#"href="{link}""#)), "{page}");

    let asked = start_authorization(&browser, link).await;
    for (name, value) in [
        ("response_type", "code"),
        ("client_id", "countersign"),
        ("redirect_uri", "http://127.0.0.1:3000/login/callback"),
        ("scope", "openid profile email"),
        ("code_challenge_method", "S256"),
    ] {
        assert_eq!(asked[name], value);
    }
    let code = provider.issue_code(&claims_for_di(&site, &provider, &asked), &asked["code_challenge"]);
    assert_eq!(location(&visit_callback(&browser, &code, &asked).await), "/settings?all=yes");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
    browser.get("/account").await.assert_text_contains("Accounts that you can log in with.");
}

#[tokio::test]
async fn provider_login_works_under_a_base_path() {
    let (site, provider) = site_with_okta(&["--public-url", "https://tools.example.com/sign"]).await;
    let browser = site.browser();
    browser.get("/sign/login").await.assert_text_contains(r#"href="/sign/login/with/okta?next=%2F""#);
    let asked = start_authorization(&browser, "/sign/login/with/okta?next=%2Fsettings").await;
    assert_eq!(asked["redirect_uri"], "https://tools.example.com/sign/login/callback");
    let code = provider.issue_code(&claims_for_di(&site, &provider, &asked), &asked["code_challenge"]);
    let back = browser.get(&format!("/sign/login/callback?code={code}&state={}", asked["state"])).await;
    assert_eq!(location(&back), "/sign/settings");
}

#[tokio::test]
async fn untrusted_id_token_is_refused_with_a_reason_and_links_no_account() {
    let (site, provider) = site_with_okta(&[]).await;
    let now = site.system.now().timestamp();
    for (claim, wrong, says) in [
        ("iss", json!("https://other.example"), "The answer came from a provider other than Okta."),
        ("aud", json!("other"), "The answer from Okta was for another application."),
        ("aud", json!(["countersign", "other"]), "The answer from Okta was for another application."),
        ("nonce", json!("another"), "The answer from Okta belongs to another login."),
        ("nonce", Value::Null, "The answer from Okta belongs to another login."),
        ("exp", json!(now - 121), "The answer from Okta has expired."),
        ("iat", json!(now + 121), "The answer from Okta has expired."),
        ("email_verified", json!(false), "Okta hasn't verified the address di@example.com."),
        ("email_verified", Value::Null, "Okta hasn't verified the address di@example.com."),
        ("email", json!("fi@example.com"), "No organization here has fi@example.com as an active member."),
    ] {
        let browser = site.browser();
        provider.set_user_info(json!({ "sub": "di" }));
        let refused = log_in(&site, &provider, &browser, |claims| claims[claim] = wrong.clone()).await;
        assert_eq!(location(&refused), "/login?next=%2F", "{claim}");
        let page = browser.get("/login").await.text();
        assert!(page.contains("Login failed") && page.contains(says), "{claim} {wrong}: {page}");
        assert_eq!(current_organization(&browser).await, None);
    }

    let browser = site.browser();
    let asked = start_authorization(&browser, "/login/with/okta").await;
    let forged = provider.issue_code_signed_with(&claims_for_di(&site, &provider, &asked), &asked["code_challenge"], 9);
    visit_callback(&browser, &forged, &asked).await;
    browser.get("/login").await.assert_text_contains("The answer doesn't have a valid signature from Okta.");
    assert_eq!(current_organization(&browser).await, None);

    let owner = site.signed_in("di@example.com").await;
    let account = owner.get("/account").await.text();
    assert!(account.contains("Link your account"), "{account}");
}

#[tokio::test]
async fn code_and_state_work_once_and_only_in_the_original_browser() {
    let (site, provider) = site_with_okta(&[]).await;
    let (browser, other) = (site.browser(), site.browser());
    let asked = start_authorization(&browser, "/login/with/okta").await;
    let code = provider.issue_code(&claims_for_di(&site, &provider, &asked), &asked["code_challenge"]);
    let used = "This login was already used, or took too long.";
    visit_callback(&other, &code, &asked).await;
    other.get("/login").await.assert_text_contains(used);
    assert_eq!(location(&visit_callback(&browser, &code, &asked).await), "/");

    // Replay the same URL, and then the same code with a new state.
    visit_callback(&other, &code, &asked).await;
    other.get("/login").await.assert_text_contains(used);
    let again = start_authorization(&other, "/login/with/okta").await;
    visit_callback(&other, &code, &again).await;
    other.get("/login").await.assert_text_contains("Okta refused this login. It was already used, or took too long.");
    assert_eq!(current_organization(&other).await, None);

    let late = start_authorization(&other, "/login/with/okta").await;
    let code = provider.issue_code(&claims_for_di(&site, &provider, &late), &late["code_challenge"]);
    site.clock.advance(chrono::TimeDelta::minutes(15));
    visit_callback(&other, &code, &late).await;
    other.get("/login").await.assert_text_contains(used);
}

#[tokio::test]
async fn callback_iss_parameter_must_match_the_provider() {
    let (site, provider) = site_with_okta(&[]).await;
    provider.advertise_iss_parameter();
    for (issuer, says) in [
        (None, "The answer doesn't say that it came from Okta."),
        (Some("https://other.example"), "The answer came from a provider other than Okta."),
        (Some(provider.issuer.as_str()), ""),
    ] {
        let browser = site.browser();
        let asked = start_authorization(&browser, "/login/with/okta").await;
        let code = provider.issue_code(&claims_for_di(&site, &provider, &asked), &asked["code_challenge"]);
        let named = issuer.map(|issuer| format!("&iss={issuer}")).unwrap_or_default();
        visit_callback(&browser, &format!("{code}{named}"), &asked).await;
        assert_eq!(current_organization(&browser).await.is_some(), says.is_empty(), "{issuer:?}");
        if !says.is_empty() {
            browser.get("/login").await.assert_text_contains(says);
        }
    }
    assert_eq!(provider.call_count("token"), 1, "no one else's code is sent to it");
}

#[tokio::test]
async fn login_tolerates_small_clock_skew_and_key_rotation() {
    let (site, provider) = site_with_okta(&[]).await;
    let now = site.system.now().timestamp();
    for (claim, at) in [("exp", now - 60), ("iat", now + 60)] {
        let answer = log_in(&site, &provider, &site.browser(), |claims| claims[claim] = json!(at)).await;
        assert_eq!(location(&answer), "/", "{claim}");
    }
    assert_eq!(provider.call_count("keys"), 1, "keys are kept");
    provider.rotate();
    assert_eq!(location(&log_in(&site, &provider, &site.browser(), |_| ()).await), "/");
    assert_eq!(provider.call_count("keys"), 2);
}

#[tokio::test]
async fn updated_at_claim_can_be_a_string_as_auth0_sends_it() {
    let (site, provider) = site_with_okta(&[]).await;
    let since = |claims: &mut Value| claims["updated_at"] = json!("2026-01-02T03:04:05.678Z");
    assert_eq!(location(&log_in(&site, &provider, &site.browser(), since).await), "/");
}

#[tokio::test]
async fn password_login_works_while_the_provider_is_down() {
    let (site, provider) = site_with_okta(&[]).await;
    provider.set_down(true);
    let browser = site.browser();
    assert_eq!(location(&browser.get("/login/with/okta?next=%2Fsettings").await), "/login?next=%2Fsettings");
    browser.get("/login").await.assert_text_contains("Okta isn't responding. Try again in a few minutes.");
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
    provider.set_down(false);
    assert_eq!(location(&log_in(&site, &provider, &site.browser(), |_| ()).await), "/");
}

#[tokio::test]
async fn provider_in_a_private_network_is_not_called_unless_allowed() {
    let provider = Provider::start().await;
    let flags = ["--oidc-issuer", &provider.issuer, "--oidc-name", "Okta", "--oidc-client-id", "x"];
    let site = site_with(&[&flags[..], &["--oidc-client-secret", "x"]].concat()).await;
    site.owner().await;
    let browser = site.browser();
    assert_eq!(location(&browser.get("/login/with/okta").await), "/login?next=%2F");
    browser.get("/login").await.assert_text_contains("Okta isn't responding.");
    assert_eq!(provider.call_count("configuration"), 0);
}

#[tokio::test]
async fn claims_missing_from_the_id_token_come_from_user_info() {
    let (site, provider) = site_with_okta(&[]).await;
    let owner = login::caller(&site.system, owner_login_id(&site).await, None).await.unwrap();
    let body = json!({
        "joining": [{ "domain": "example.com", "orgRole": "member" }], "groups": [{ "group": "sre", "orgRoles": ["auditor"] }]
    });
    rules::save(&site.system, &owner, serde_json::from_value(body).unwrap(), None).await.unwrap();
    provider.set_user_info(json!({
        "sub": "fi", "email": "fi@example.com", "email_verified": true, "name": "Fi", "groups": ["sre"]
    }));
    let browser = site.browser();
    let thin = |claims: &mut Value| {
        claims["sub"] = json!("fi");
        for left_out in ["email", "email_verified", "name", "groups"] {
            claims.as_object_mut().unwrap().remove(left_out);
        }
    };
    assert_eq!(location(&log_in(&site, &provider, &browser, thin).await), "/");
    let found = members::list(
        &site.system,
        &owner,
        &members::MemberFilter { text: Some("fi@".into()), ..Default::default() },
        &service::page::PageRequest::first(),
    )
    .await
    .unwrap();
    let roles: Vec<_> = found.items[0].org_roles.iter().map(|role| role.name.as_str()).collect();
    assert_eq!((found.items[0].name.as_str(), roles), ("Fi", vec!["auditor", "member"]));

    // User info for a different subject is refused.
    provider.set_user_info(json!({ "sub": "di", "email": "di@example.com", "email_verified": true }));
    let other = site.browser();
    assert_eq!(location(&log_in(&site, &provider, &other, thin).await), "/login?next=%2F");
    assert_eq!(current_organization(&other).await, None);
}

async fn owner_login_id(site: &Site) -> governance::ids::LoginId {
    let here = std::net::Ipv4Addr::LOCALHOST.into();
    login::login(&site.system, "di@example.com", &PASSWORD.to_owned().into(), here).await.unwrap().login
}

#[tokio::test]
async fn invitation_can_be_accepted_with_a_provider_login() {
    let (site, provider) = site_with_okta(&[]).await;
    let owner = login::caller(&site.system, owner_login_id(&site).await, None).await.unwrap();
    let body = serde_json::from_value(json!({ "email": "fi@example.com" })).unwrap();
    let url = invitations::create(&site.system, &owner, body, None).await.unwrap().url;
    let page = format!("/invitations/{}", secret(&url));
    let browser = site.browser();
    let link = format!("/login/with/okta?invitation={}", secret(&url));
    browser.get(&page).await.assert_text_contains(format!(r#"href="{link}""#));

    let asked = start_authorization(&browser, &link).await;
    let code = provider.issue_code(&claims_for_di(&site, &provider, &asked), &asked["code_challenge"]);
    assert_eq!(location(&visit_callback(&browser, &code, &asked).await), page);
    browser.get(&page).await.assert_text_contains("This invitation is for fi@example.com, and you logged in as di@");
    let asked = start_authorization(&browser, &link).await;
    let mut fi = claims_for_di(&site, &provider, &asked);
    (fi["sub"], fi["email"]) = (json!("fi"), json!("fi@example.com"));
    let code = provider.issue_code(&fi, &asked["code_challenge"]);
    assert_eq!(location(&visit_callback(&browser, &code, &asked).await), "/");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn logout_offers_to_end_the_provider_session() {
    let (site, provider) = site_with_okta(&[]).await;
    let browser = site.browser();
    log_in(&site, &provider, &browser, |_| ()).await;
    let post = browser.post("/logout").add_header(header::HOST, value("countersign.test"));
    assert_eq!(location(&post.add_header(header::ORIGIN, value("http://countersign.test")).await), "/login");
    assert_eq!(current_organization(&browser).await, None);
    let page = browser.get("/login").await.text();
    assert!(page.contains("You're still logged in at Okta.") && page.contains("Log out of Okta"), "{page}");
    assert!(page.contains(&format!(r#"href="{}/logout?id_token_hint="#, provider.issuer)), "{page}");
    assert!(!browser.get("/login").await.text().contains("still logged in"), "it is said once");
}

#[tokio::test]
async fn with_passwords_disabled_an_owner_can_use_a_login_link() {
    let (site, _) = site_with_okta(&["--disable-passwords"]).await;
    let browser = site.browser();
    let page = browser.get("/login").await.text();
    assert!(page.contains("Continue with Okta") && !page.contains(r#"type="password""#), "{page}");
    sign_in(&browser, "di@example.com", PASSWORD).await.assert_status(StatusCode::CONFLICT);

    let url = login_link::create(&site.system, "di@example.com").await.unwrap();
    let page = format!("/login/link/{}", secret(&url));
    browser.get(&page).await.assert_text_contains("This link works once.");
    assert_eq!(current_organization(&browser).await, None, "looking at it logs nobody in");
    assert_eq!(location(&submit_form(&browser, "accounts/use-login-link", &[("secret", secret(&url))]).await), "/");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
    browser.get(&page).await.assert_text_contains("Login links work once and expire after 30 minutes.");
}

#[tokio::test]
async fn member_with_unverified_address_must_link_after_a_password_login() {
    let (site, provider) = site_with_okta(&[]).await;
    let owner = login::caller(&site.system, owner_login_id(&site).await, None).await.unwrap();
    site.join(&owner, "bo@example.com").await;
    let bo = |claims: &mut Value| (claims["sub"], claims["email"]) = (json!("bo"), json!("bo@example.com"));
    let stranger = site.browser();
    assert_eq!(location(&log_in(&site, &provider, &stranger, bo).await), "/login?next=%2F");
    let says = "Log in with its password, and link Okta in your account.";
    stranger.get("/login").await.assert_text_contains(says);

    let holder = site.signed_in("bo@example.com").await;
    holder.get("/account").await.assert_text_contains(r#"href="/login/with/okta?next=%2Faccount""#);
    for browser in [holder, stranger] {
        assert_eq!(location(&log_in(&site, &provider, &browser, bo).await), "/");
        assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
    }
}

#[tokio::test]
async fn provider_login_skips_the_second_factor_unless_the_org_requires_one() {
    let (site, provider) = site_with_okta(&[]).await;
    let (system, di) = (&site.system, owner_login_id(&site).await);
    let app = factors::new_app(system, di, None).await.unwrap();
    let (shown, proof) = (totp_code(&app.secret, system.now()), Proof { at: system.now(), by: None });
    factors::add_app(system, di, Some(proof), "Phone", (&app.secret, &shown)).await.unwrap();
    let browser = site.browser();
    assert_eq!(location(&log_in(&site, &provider, &browser, |_| ()).await), "/");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));

    let owner = login::caller(system, di, None).await.unwrap();
    let show = directory::organization::show(system, &owner).await.unwrap();
    let body = OrganizationBody {
        name: show.name,
        timezone: show.timezone,
        request_ttl_hours: show.request_ttl_hours,
        approval_ttl_hours: show.approval_ttl_hours,
        require_second_factor: Some(true),
        ..OrganizationBody::default()
    };
    directory::organization::update(system, &owner, body, "").await.unwrap();
    assert_eq!(current_organization(&browser).await, None);
    browser.get("/login").await.assert_text_contains("Confirm it's you");
    site.clock.advance(chrono::TimeDelta::seconds(30));
    let next = totp_code(&app.secret, system.now());
    let step = [("code", next.as_str()), ("next", "/settings")];
    assert_eq!(location(&submit_form(&browser, "factors/finish-login", &step).await), "/settings");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn a_session_from_a_provider_ends_sooner_than_one_from_a_password() {
    let (site, provider) = site_with_okta(&["--oidc-session-hours", "3"]).await;
    let (with_provider, with_password) = (site.browser(), site.signed_in("di@example.com").await);
    log_in(&site, &provider, &with_provider, |_| {}).await;
    for lasts in [true, false] {
        site.clock.advance(chrono::TimeDelta::hours(2));
        assert_eq!(current_organization(&with_provider).await.is_some(), lasts);
        assert!(current_organization(&with_password).await.is_some());
    }
}
