//! Emails: a member's preferences, and the admins' page.

use chrono::TimeDelta;
use messages::mail::SmtpOutcome;
use server::mail::Mailer;
use service::outbox::Mails;
use tempfile::TempDir;

use super::acme::{Installation, acme_with, deployment, one_approval};
use super::outgoing::{run_workers_until, send_due};
use super::steps::open_request;
use crate::world::mails::{lease_mails, settle_mail};

/// Returns an installation, and the folder that it writes its emails to.
async fn acme_with_mailbox() -> (Installation, TempDir) {
    let mailbox = TempDir::new().unwrap();
    let url = format!("file://{}", mailbox.path().display());
    (acme_with(&["--smtp-url", &url, "--mail-from", "Countersign <gate@acme.example>"]).await, mailbox)
}

async fn send_mails(acme: &Installation) {
    let mailer = Mailer::from_config(&acme.site.state.config).unwrap().unwrap();
    send_due(acme, Mails::Urgent, &mailer).await;
    send_due(acme, Mails::Ordinary, &mailer).await;
}

/// Returns the matching emails, without the soft line breaks of quoted-printable.
fn find_mails(mailbox: &TempDir, to: &str, subject: &str) -> Vec<String> {
    let files = std::fs::read_dir(mailbox).unwrap().map(|file| file.unwrap().path());
    let mails = files.map(|path| std::fs::read_to_string(path).unwrap().replace("=\r\n", ""));
    mails.filter(|mail| has_header(mail, "To:", to) && has_header(mail, "Subject:", subject)).collect()
}

fn has_header(mail: &str, name: &str, part: &str) -> bool {
    mail.lines().any(|line| line.starts_with(name) && line.contains(part))
}

#[tokio::test]
async fn preferences_are_validated_and_saved_and_control_who_gets_an_email() {
    let (acme, mailbox) = acme_with_mailbox().await;
    acme.protect_production(one_approval()).await;
    acme.join("Bo").await;
    let cy = acme.join("Cy").await;
    cy.open("/account").await;
    let preferences = cy.card("Notifications");
    preferences.uncheck("Also by email (A request needs my approval)");
    preferences.fill("Time zone", "Berlin");
    cy.press("Save notifications").await;
    // The zone is validated even without quiet hours.
    preferences.field("Time zone").assert_described("Time zone “Berlin” not found. Did you mean Europe/Berlin?");
    assert_eq!(preferences.field("Time zone").value(), "Berlin");

    preferences.group("Notify me when").find(".choice-pair > :first-child").uncheck("Someone comments");
    preferences.fill("Time zone", "Europe/Berlin");
    preferences.select("Quiet from", "22:00");
    cy.press("Save notifications").await;
    preferences.field("Until").assert_described("Required when “Quiet from” is set.");
    cy.save_for_axe();
    preferences.select("Until", "22:00");
    cy.press("Save notifications").await;
    preferences.field("Until").assert_described("Must differ from “Quiet from”.");
    preferences.select("Until", "07:00");
    cy.press("Save notifications").await;
    cy.assert_notice("Notification settings saved.");
    assert!(!preferences.field("Also by email (A request needs my approval)").is_checked());
    // Turning off a notification also turns off its email.
    assert!(!preferences.field("Also by email (Someone comments)").is_checked());

    let request = open_request(&acme.rest, deployment()).await;
    acme.site.clock.advance(TimeDelta::minutes(1));
    run_workers_until(&acme, async || !find_mails(&mailbox, "bo@", "Deploy ").is_empty()).await;
    let mail = find_mails(&mailbox, "bo@", "Deploy ").remove(0);
    assert!(has_header(&mail, "Subject:", &format!("(#{})", request.number)), "{mail}");
    assert!(mail.contains(&format!("#{} needs your approval", request.number)), "{mail}");
    assert!(mail.contains(&request.page), "{mail}");
    send_mails(&acme).await;
    assert!(find_mails(&mailbox, "cy@", "Deploy ").is_empty());
}

#[tokio::test]
async fn an_admin_sees_that_email_is_on_and_sends_a_test() {
    let (acme, mailbox) = acme_with_mailbox().await;
    let owner = acme.owner().await;
    owner.open("/settings/members?invite=people").await;
    owner.main().assert_shows("They get a link by email.");
    owner.open("/settings/email").await;
    owner.main().assert_shows("gate@acme.example");
    owner.press("Send me a test").await;
    owner.assert_notice("Sending you a test email.");
    owner.save_for_axe();
    send_mails(&acme).await;
    assert_eq!(find_mails(&mailbox, "olivia@", "Test email").len(), 1);
}

#[tokio::test]
async fn refused_emails_are_retried_one_by_one_or_all_at_once() {
    let (acme, mailbox) = acme_with_mailbox().await;
    let owner = acme.owner().await;
    owner.open("/settings/email").await;
    owner.press("Send me a test").await;
    for button in ["Retry the email to olivia", "Retry all"] {
        let mail = lease_mails(&acme.site.system).await.unwrap().remove(0);
        settle_mail(&acme.site.system, &mail, &SmtpOutcome::Refused("no such user".into())).await.unwrap();
        owner.reload().await;
        owner.card("Failures").assert_shows("No such user.");
        owner.press(button).await;
        owner.assert_notice("Resending 1 email.");
    }
    send_mails(&acme).await;
    assert_eq!(find_mails(&mailbox, "olivia@", "Test email").len(), 1);
}
