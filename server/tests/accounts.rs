//! Setup, login, invitations and account settings, in a browser without JavaScript.

use crate::site::codes::totp_code;
use crate::site::{PASSWORD, Site, current_organization, secret, session_cookie, sign_in, site_with, value};
use axum::http::{StatusCode, header};
use axum_test::{TestResponse, TestServer};
use governance::wire::directory::InvitationBody;
use serde_json::json;
use service::Caller;
use service::accounts::{invitations, setup};
use service::outbox::{AccountMails, Outbox, OutgoingMail};

/// Submits a form from `page` and asserts that the response is a redirect.
async fn submit(browser: &TestServer, page: &str, form: &str, fields: &[(&str, &str)]) -> TestResponse {
    let answer = browser
        .post(&format!("/forms/{form}"))
        .add_header(header::ACCEPT, value("text/html"))
        .add_header(header::HOST, value("countersign.test"))
        .add_header(header::ORIGIN, value("http://countersign.test"))
        .add_header(header::REFERER, value(&format!("http://countersign.test{page}")))
        .form(fields)
        .await;
    answer.assert_status(StatusCode::SEE_OTHER);
    answer
}

/// Returns the path of a new setup page, and its secret.
async fn setup_page(site: &Site) -> (String, String) {
    let url = setup::link(&site.system).await.unwrap();
    let secret = secret(&url).to_owned();
    (format!("/setup/{secret}"), secret)
}

#[tokio::test]
async fn setup_link_works_once_and_signs_in_the_owner() {
    let site = crate::site::site().await;
    let (page, secret) = setup_page(&site).await;
    let browser = site.browser();
    browser.get(&page).await.assert_text_contains("Set up Countersign");

    let fields = |password| {
        [
            ("secret", secret.as_str()),
            ("organization", "Acme & Söhne"),
            ("name", "Di"),
            ("email", "di@example.com"),
            ("password", password),
            ("timezone", "Europe/Istanbul"),
        ]
    };
    submit(&browser, &page, "accounts/set-up", &fields("short")).await.assert_header("location", &page);
    let again = browser.get(&page).await.text();
    assert!(again.contains("Must have at least 8 characters."), "{again}");
    assert!(again.contains("Acme &amp; Söhne") && !again.contains("short\""), "{again}");

    let done = submit(&browser, &page, "accounts/set-up", &fields(PASSWORD)).await;
    done.assert_header("location", "/");
    assert!(session_cookie(&done).is_some());
    let home = browser.get("/").await;
    home.assert_status_ok();
    home.assert_text_contains("Countersign is set up");
    home.assert_text_contains("0 of 7 steps done");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme & Söhne"));

    let late = site.browser();
    late.get(&page).await.assert_text_contains("expire after 30 minutes");
    submit(&late, &page, "accounts/set-up", &fields(PASSWORD)).await.assert_header("location", &page);
    assert_eq!(current_organization(&late).await, None);
}

#[tokio::test]
async fn setup_link_expires_after_30_minutes() {
    let site = crate::site::site().await;
    let (page, _) = setup_page(&site).await;
    site.clock.advance(chrono::TimeDelta::minutes(30));
    site.browser().get(&page).await.assert_text_contains("expire after 30 minutes");
}

#[tokio::test]
async fn login_redirects_to_the_requested_page() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.browser();
    let page = "/login?next=%2Fsettings%3Fall%3Dyes";
    let login = |password| [("email", "di@example.com"), ("password", password), ("next", "/settings?all=yes")];

    let refused = submit(&browser, page, "accounts/log-in", &login("wrong password")).await;
    refused.assert_header("location", page);
    let again = browser.get(page).await.text();
    assert!(again.contains("The email address or the password is wrong."), "{again}");
    assert!(again.contains("di@example.com") && !again.contains("wrong password"), "{again}");

    let done = submit(&browser, page, "accounts/log-in", &login(PASSWORD)).await;
    done.assert_header("location", "/settings?all=yes");
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn login_never_redirects_to_another_site() {
    let site = crate::site::site().await;
    site.owner().await;
    for elsewhere in ["https://evil.example/", "//evil.example", "/\\evil.example"] {
        let fields = [("email", "di@example.com"), ("password", PASSWORD), ("next", elsewhere)];
        submit(&site.browser(), "/login", "accounts/log-in", &fields).await.assert_header("location", "/");
    }
}

#[tokio::test]
async fn accepting_an_invitation_signs_in_the_new_member() {
    let site = crate::site::site().await;
    let owner = site.owner().await;
    let body = InvitationBody { email: "bo@example.com".into(), org_roles: vec!["member".into()], teams: Vec::new() };
    let url = invitations::create(&site.system, &owner, body, None).await.unwrap().url;
    let page = format!("/invitations/{}", secret(&url));
    let browser = site.browser();
    browser.get(&page).await.assert_text_contains("bo@example.com");
    let fields = [("secret", secret(&url)), ("name", "Bo"), ("password", PASSWORD)];
    submit(&browser, &page, "invitations/accept", &fields).await;
    assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
}

#[tokio::test]
async fn ending_one_or_all_other_sessions_keeps_the_current_session() {
    let site = crate::site::site().await;
    site.owner().await;
    let desk = site.signed_in("di@example.com").await;
    let mut others = Vec::new();
    for _ in 0..3 {
        others.push(site.signed_in("di@example.com").await);
    }
    let page = desk.get("/account").await.text();
    let keys: Vec<_> = page.split(r#"name="session" value=""#).skip(1).collect();
    assert_eq!(keys.len(), 3, "{page}");
    let key = keys[0].split('"').next().unwrap();
    let one = submit(&desk, "/account", "accounts/end-session", &[("session", key)]).await;
    one.assert_header("location", "/account#sessions");
    let mut left = 0;
    for other in &others {
        left += usize::from(current_organization(other).await.is_some());
    }
    assert_eq!(left, 2);

    submit(&desk, "/account", "accounts/end-other-sessions", &[]).await;
    for other in &others {
        assert_eq!(current_organization(other).await, None);
    }
    assert_eq!(current_organization(&desk).await.as_deref(), Some("Acme"));
}

/// Returns a site with email configured, and its owner.
async fn site_with_mail() -> (Site, Caller) {
    let site = site_with(&["--smtp-url", "file:///nowhere", "--mail-from", "countersign@example.com"]).await;
    let owner = site.owner().await;
    (site, owner)
}

/// Leases the due account emails. Returns the subject and first link of each.
async fn lease_due_mails(site: &Site) -> Vec<(String, String)> {
    let parcels = AccountMails.lease_due(&site.system, &[]).await.unwrap();
    let letter = |parcel: &OutgoingMail| {
        let text = &parcel.letter.text;
        let link = text.split_whitespace().find_map(|word| word.strip_prefix(site.system.base_url()));
        (parcel.letter.subject.clone(), link.unwrap().to_owned())
    };
    parcels.iter().map(letter).collect()
}

#[tokio::test]
async fn forgotten_password_is_reset_by_email() {
    let (site, _) = site_with_mail().await;
    let (browser, before) = (site.browser(), site.signed_in("di@example.com").await);
    browser.get("/login").await.assert_text_contains("Forgot your password?");
    let page = "/login/forgot-password";
    browser.get(page).await.assert_text_contains("Send link");
    for email in ["di@example.com", "nobody@example.com"] {
        let done = submit(&browser, page, "accounts/request-password-reset", &[("email", email)]).await;
        done.assert_header("location", "/login");
        let login = browser.get("/login").await.text();
        assert!(login.contains(&format!("If {email} has an account, we've sent it a link.")), "{login}");
    }
    let letters = lease_due_mails(&site).await;
    let [(_, page)] = &letters[..] else { panic!("one: {letters:?}") };
    browser.get(page).await.assert_text_contains("di@example.com");
    let fields = |password| [("secret", secret(page)), ("password", password)];
    submit(&browser, page, "accounts/reset-password", &fields("short")).await.assert_header("location", page);
    browser.get(page).await.assert_text_contains("Must have at least 8 characters.");
    let done = submit(&browser, page, "accounts/reset-password", &fields("battery staple")).await;
    done.assert_header("location", "/login");
    browser.get("/login").await.assert_text_contains("Password changed. Log in with your new password.");
    assert_eq!(current_organization(&before).await, None);
    sign_in(&browser, "di@example.com", "battery staple").await.assert_status(StatusCode::CREATED);
    browser.get(page).await.assert_status_not_found();
}

#[tokio::test]
async fn email_change_is_confirmed_through_an_emailed_link() {
    let (site, _) = site_with_mail().await;
    let browser = site.signed_in("di@example.com").await;
    let page = browser.get("/account").await.text();
    assert!(page.contains("Not verified") && page.contains("Change email address"), "{page}");
    let fields = |password| [("newEmail", "di@new.example"), ("emailPassword", password)];
    submit(&browser, "/account", "accounts/change-email", &fields("wrong")).await;
    browser.get("/account").await.assert_text_contains("your current password.");
    submit(&browser, "/account", "accounts/change-email", &fields(PASSWORD)).await;
    let letters = lease_due_mails(&site).await;
    let (_, link) = &letters[0];
    site.browser().get(link).await.assert_status(StatusCode::FOUND);
    browser.get(link).await.assert_text_contains("di@new.example");
    let done = submit(&browser, link, "accounts/verify-email", &[("secret", secret(link))]).await;
    done.assert_header("location", "/account");
    browser.get("/account").await.assert_text_contains("di@new.example is your verified email address.");
    sign_in(&site.browser(), "di@new.example", PASSWORD).await.assert_status(StatusCode::CREATED);
}

#[tokio::test]
async fn login_from_an_unknown_browser_sends_an_email() {
    let (site, _) = site_with_mail().await;
    let firefox = value("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0");
    let log_in = async |browser: &TestServer| {
        let body = json!({ "email": "di@example.com", "password": PASSWORD });
        let answer = browser.post("/api/v1/session").add_header(header::USER_AGENT, firefox.clone()).json(&body).await;
        answer.assert_status(StatusCode::CREATED);
        lease_due_mails(&site).await
    };
    let (desk, phone) = (site.browser(), site.browser());
    assert!(log_in(&desk).await.is_empty(), "the first one");
    assert!(log_in(&desk).await.is_empty());
    let told = log_in(&phone).await;
    assert_eq!(told, [("New login to Countersign".to_owned(), "/account#sessions".to_owned())]);
    assert!(log_in(&phone).await.is_empty());
    let page = desk.get("/account").add_header(header::USER_AGENT, firefox.clone()).await.text().replace("<!>", "");
    assert_eq!(page.matches("Firefox on Linux</span>").count(), 2, "{page}");
    submit(&desk, "/account", "accounts/mail-new-logins", &[("wanted", "false")]).await;
    assert!(log_in(&site.browser()).await.is_empty());
}

#[tokio::test]
async fn password_change_ends_all_sessions_but_the_current_one() {
    let site = crate::site::site().await;
    site.owner().await;
    let (desk, phone) = (site.signed_in("di@example.com").await, site.signed_in("di@example.com").await);
    let fields = [("oldPassword", PASSWORD), ("newPassword", "battery staple")];
    submit(&desk, "/account", "accounts/change-password", &fields).await.assert_header("location", "/account");
    assert_eq!(current_organization(&desk).await.as_deref(), Some("Acme"));
    assert_eq!(current_organization(&phone).await, None);
}

#[tokio::test]
async fn login_page_lists_demo_logins_only_in_demo_mode() {
    let mut site = crate::site::site().await;
    let demo = server::demo::seed(&site.system).await.unwrap();
    assert!(!site.browser().get("/login").await.text().contains("northwind"));
    site.state = site.state.clone().with_demo_logins(demo.logins.clone());
    let page = site.browser().get("/login").await.text();
    for login in &demo.logins.0 {
        assert!(page.contains(&login.email) && page.contains(&login.role), "{page}");
    }
}

/// Returns the text between the first `opening_tag` and the next closing tag.
fn element_text<'a>(page: &'a str, opening_tag: &str) -> &'a str {
    let rest = page.split_once(opening_tag).unwrap_or_else(|| panic!("no {opening_tag} in {page}")).1;
    rest.split_once("</").unwrap().0.trim_end_matches("<!>")
}

#[tokio::test]
async fn login_with_authenticator_app_takes_a_code_or_a_recovery_code() {
    let site = crate::site::site().await;
    site.owner().await;
    let browser = site.signed_in("di@example.com").await;
    let page = "/account/authenticator";
    let shown = browser.get(page).await.text();
    let secret = element_text(&shown, r#"<code class="secret">"#).replace(' ', "");
    submit(&browser, page, "factors/add-app", &[("code", "000000"), ("name", "Phone")]).await;
    let again = browser.get(page).await.text();
    assert_eq!(element_text(&again, r#"<code class="secret">"#).replace(' ', ""), secret);
    assert!(again.contains("Enter the newest code that the app shows"), "{again}");
    let right = totp_code(&secret, site.system.now());
    let fields = [("code", right.as_str()), ("name", "Phone")];
    submit(&browser, page, "factors/add-app", &fields).await.assert_header("location", "/account/recovery-codes");
    let codes = browser.get("/account/recovery-codes").await.text();
    let recovery_code = element_text(&codes, r#"<pre class="secret">"#).lines().next().unwrap().to_owned();
    browser.get("/account/recovery-codes").await.assert_header("location", "/account#second-factor");
    browser.get("/account").await.assert_text_contains("You have 10 recovery codes left.");

    site.clock.advance(chrono::TimeDelta::seconds(30));
    for right in [totp_code(&secret, site.system.now()), recovery_code] {
        let (browser, page) = (site.browser(), "/login?next=%2Fsettings");
        let login = [("email", "di@example.com"), ("password", PASSWORD), ("next", "/settings")];
        submit(&browser, page, "accounts/log-in", &login).await;
        assert_eq!(current_organization(&browser).await, None);
        browser.get(page).await.assert_text_contains("Confirm it's you");
        let wrong = [("code", "000000"), ("next", "/settings")];
        submit(&browser, page, "factors/finish-login", &wrong).await.assert_header("location", page);
        let step = [("code", right.as_str()), ("next", "/settings")];
        submit(&browser, page, "factors/finish-login", &step).await.assert_header("location", "/settings");
        assert_eq!(current_organization(&browser).await.as_deref(), Some("Acme"));
    }
}
