//! Passwords, email addresses and emails about new logins.

use messages::mail::SmtpOutcome;
use serde_json::json;

use super::acme::{Installation, OWNER_EMAIL, acme, acme_with};
use super::login::{assert_logged_out, log_in};
use crate::driver::Page;
use crate::site::PASSWORD;
use crate::world::mails::{lease_mails, settle_mail};

const NEW_PASSWORD: &str = "another-long-password";
const CHROME: &str =
    "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36";

/// No worker runs, so emails stay in the outbox and the folder stays empty.
async fn acme_with_mail() -> Installation {
    let folder = tempfile::tempdir().unwrap();
    let url = format!("file://{}", folder.path().display());
    acme_with(&["--smtp-url", &url, "--mail-from", "Countersign <gate@acme.example>"]).await
}

/// Asserts that exactly this email is due, and returns its text.
async fn receive_mail(acme: &Installation, to: &str, subject: &str) -> String {
    let mut mails = lease_mails(&acme.site.system).await.unwrap();
    let headers: Vec<_> = mails.iter().map(|mail| (mail.to_address.as_str(), mail.letter.subject.as_str())).collect();
    assert!(headers.len() == 1 && headers[0].0 == to && headers[0].1.contains(subject), "{headers:?}");
    let mail = mails.remove(0);
    settle_mail(&acme.site.system, &mail, &SmtpOutcome::Sent).await.unwrap();
    mail.letter.text
}

fn find_link<'a>(mail: &'a str, path: &str) -> &'a str {
    mail.split_whitespace().find(|word| word.starts_with("http:") && word.contains(path)).expect(mail)
}

#[tokio::test]
async fn changing_the_password_ends_every_other_session() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let elsewhere = acme.owner().await;
    elsewhere.open("/approvals").await;
    owner.open("/account").await;
    owner.fill("Current password", "wrong");
    owner.fill("New password", NEW_PASSWORD);
    owner.press("Change password").await;
    assert_eq!(owner.field("Current password").attribute("aria-invalid"), "true");

    owner.fill("Current password", PASSWORD);
    owner.fill("New password", NEW_PASSWORD);
    owner.press("Change password").await;
    owner.assert_notice("Password changed.");
    assert_logged_out(&elsewhere).await;
}

#[tokio::test]
async fn a_user_resets_a_forgotten_password_by_email() {
    let acme = acme_with_mail().await;
    let owner = acme.owner().await;
    let page = acme.visitor();
    page.open("/login").await;
    page.follow("Forgot your password?").await;
    assert_eq!(page.heading().text(), "Reset your password");
    page.save_for_axe();
    page.fill("Email address", "nobody");
    page.press("Send link").await;
    page.field("Email address").assert_described("Isn't an email address");

    // The response doesn't reveal whether an account exists.
    for email in ["nobody@acme.example", OWNER_EMAIL] {
        page.open("/login/forgot-password").await;
        page.fill("Email address", email);
        page.press("Send link").await;
        page.assert_notice(&format!("If {email} has an account, we've sent it a link."));
    }

    let mail = receive_mail(&acme, OWNER_EMAIL, "Reset your Countersign password").await;
    let link = find_link(&mail, "/login/reset-password/");
    page.open(link).await;
    page.save_for_axe();
    page.fill("New password", "short");
    page.press("Change password").await;
    assert_eq!(page.field("New password").attribute("aria-invalid"), "true");
    page.field("New password").assert_described("8 characters");
    page.fill("New password", NEW_PASSWORD);
    page.press("Change password").await;
    page.assert_notice("Password changed. Log in with your new password.");
    assert_eq!(page.try_open(link).await, 404);
    page.save_for_axe();

    assert_logged_out(&owner).await;
    log_in(&owner, OWNER_EMAIL, NEW_PASSWORD).await;
    assert_eq!(owner.path(), "/approvals");
}

#[tokio::test]
async fn without_email_an_admin_creates_a_password_reset_link_for_a_member() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    bo.open("/login/forgot-password").await;
    bo.main().assert_shows("for a link");
    bo.save_for_axe();

    let link = service::accounts::recovery::link_by_administrator(&acme.site.system, "bo@acme.example").await.unwrap();
    bo.open("/notifications/alerts").await;
    bo.main().assert_shows("created a link with which Bo can choose a new password");

    let elsewhere = acme.visitor();
    elsewhere.open(&link.url).await;
    elsewhere.fill("New password", NEW_PASSWORD);
    elsewhere.press("Change password").await;
    elsewhere.assert_notice("Password changed.");
    assert_logged_out(&bo).await;
    log_in(&bo, "bo@acme.example", NEW_PASSWORD).await;
    assert_eq!(bo.heading().text(), "Approvals");
}

#[tokio::test]
async fn a_member_verifies_their_email_address() {
    let acme = acme_with_mail().await;
    let owner = acme.owner().await;
    owner.open("/account").await;
    owner.card("Email address").press("Send link").await;
    owner.assert_notice("We've sent a link to olivia@acme.example.");

    let mail = receive_mail(&acme, OWNER_EMAIL, "Verify your email address").await;
    owner.open(find_link(&mail, "/account/email/")).await;
    owner.press("Verify email address").await;
    owner.card("Profile").assert_shows("olivia@acme.example Verified");
}

#[tokio::test]
async fn an_email_address_changes_after_its_verification_link_is_opened() {
    let acme = acme_with_mail().await;
    let owner = acme.owner().await;
    owner.open("/account").await;
    owner.card("Profile").assert_shows("Not verified");
    owner.save_for_axe();
    let card = owner.card("Email address");
    card.fill("New email address", "olivia@new.example");
    card.fill("Current password", "wrong");
    card.press("Change email address").await;
    card.field("Current password").assert_described("Isn't your current password");
    assert_eq!(card.field("New email address").value(), "olivia@new.example");
    card.fill("Current password", PASSWORD);
    card.press("Change email address").await;
    owner.assert_notice("We've sent a link to olivia@new.example.");
    owner.card("Profile").assert_shows(OWNER_EMAIL);

    let mail = receive_mail(&acme, "olivia@new.example", "Verify your email address").await;
    owner.open(find_link(&mail, "/account/email/")).await;
    owner.save_for_axe();
    owner.press("Verify email address").await;
    owner.assert_notice("olivia@new.example is your verified email address.");
    owner.card("Profile").assert_shows("olivia@new.example Verified");
    let mail = receive_mail(&acme, OWNER_EMAIL, "Your Countersign email address was changed").await;
    assert!(mail.contains("olivia@new.example"), "{mail}");
}

#[tokio::test]
async fn a_login_from_a_new_browser_sends_an_email_and_another_browser_can_end_the_session() {
    let acme = acme_with_mail().await;
    let owner = acme.owner().await;
    let mut chrome = acme.site.browser();
    chrome.add_header("user-agent", CHROME);
    let elsewhere = Page::new(chrome, acme.site.system.base_url());
    elsewhere.rest().post("/session", json!({ "email": OWNER_EMAIL, "password": PASSWORD })).await;

    let mail = receive_mail(&acme, OWNER_EMAIL, "New login to Countersign").await;
    owner.open(find_link(&mail, "/account#sessions")).await;
    assert_eq!(owner.url().fragment(), Some("sessions"));
    let sessions = owner.card("Where you're logged in").find("tbody tr");
    assert_eq!(sessions.count(), 2);
    let other = sessions.containing("Chrome on Linux");
    other.assert_shows("127.0.0.1");
    other.assert_lacks("This browser");
    owner.save_for_axe();
    other.press("Log out").await;
    owner.assert_notice("That browser is logged out.");
    assert_eq!(sessions.count(), 1);
    sessions.assert_shows("This browser");
    assert_logged_out(&elsewhere).await;

    owner.card("New logins").press("Don't email me").await;
    owner.assert_notice("You won't get emails about new logins.");
    assert_eq!(owner.card("New logins").button("Don't email me").attribute("aria-pressed"), "true");
}
