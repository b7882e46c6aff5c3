//! Password resets, email address changes, and emails about new logins.

use crate::support::mails::{lease_mails, settle_mail};
use crate::support::{
    PASSWORD, SampleOrganization, World, error_text, field_error, link_secret, password, world_with_cast,
};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::LoginId;
use governance::wire::directory::{AcceptBody, InvitationBody};
use messages::mail::SmtpOutcome;
use service::accounts::browsers::{self, Browser};
use service::accounts::sessions::Record;
use service::accounts::{email, invitations, is_verified, login, recovery, sessions};
use service::outbox::OutgoingMail;
use service::{Error, directory};
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};

const CLIENT_IP: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const NEW_PASSWORD: &str = "battery staple";

/// Returns the standard test world with email configured.
async fn world_with_mail() -> (World, SampleOrganization) {
    let (mut world, cast) = world_with_cast().await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    (world, cast)
}

/// Marks all due emails as sent, and returns them.
async fn send_due_mails(world: &World) -> Vec<OutgoingMail> {
    let parcels = lease_mails(&world.system).await.unwrap();
    for parcel in &parcels {
        settle_mail(&world.system, parcel, &SmtpOutcome::Sent).await.unwrap();
    }
    parcels
}

/// Sends all due emails. Returns a sorted `address: subject` line for each.
async fn sent_subjects(world: &World) -> Vec<String> {
    let mut told: Vec<_> = send_due_mails(world)
        .await
        .iter()
        .map(|parcel| format!("{}: {}", parcel.to_address, parcel.letter.subject))
        .collect();
    told.sort();
    told
}

/// Returns the secret from the link in an email.
fn mailed_secret(mail: &OutgoingMail) -> &str {
    let links = mail.letter.text.split_whitespace().filter(|word| word.starts_with("https://"));
    link_secret(links.max_by_key(|url| url.len()).unwrap())
}

async fn login_id(world: &World, email: &str) -> LoginId {
    login::login(&world.system, email, &password(PASSWORD), CLIENT_IP).await.unwrap().login
}

async fn has_verified_email(world: &World, login: LoginId) -> bool {
    is_verified(&world.system.store.read().await.unwrap(), login).await.unwrap()
}

fn session_record(id: &str, login: LoginId, now: Timestamp) -> Record {
    Record {
        key: sessions::key(id),
        login: Some(login),
        data: Vec::new(),
        created_at: now,
        expires_at: now + TimeDelta::hours(1),
    }
}

#[tokio::test]
async fn emailed_reset_link_works_once_and_ends_all_sessions() {
    let (world, _) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    sessions::create(system, &session_record("old", bo, system.now())).await.unwrap();
    recovery::request(system, " Bo@example.com", CLIENT_IP).await.unwrap();
    let [mail] = &send_due_mails(&world).await[..] else { panic!("one") };
    assert_eq!((mail.to_name.as_str(), mail.to_address.as_str()), ("Bo", "bo@example.com"));
    let secret = mailed_secret(mail);
    assert_eq!(recovery::show(system, secret).await.unwrap(), "bo@example.com");
    let short = recovery::reset(system, secret, &password("short")).await;
    assert_eq!(field_error(short, "password"), "must have at least 8 characters");
    assert!(!has_verified_email(&world, bo).await);
    recovery::reset(system, secret, &password(NEW_PASSWORD)).await.unwrap();

    assert!(sessions::load(system, "old").await.unwrap().is_none());
    assert!(login::login(system, "bo@example.com", &password(PASSWORD), CLIENT_IP).await.is_err());
    login::login(system, "bo@example.com", &password(NEW_PASSWORD), CLIENT_IP).await.unwrap();
    assert!(has_verified_email(&world, bo).await, "only the reader of the email has the link");
    assert_eq!(error_text(recovery::reset(system, secret, &password(PASSWORD)).await), "password link not found");
    assert_eq!(sent_subjects(&world).await, ["bo@example.com: Your Countersign password was changed"]);
}

#[tokio::test]
async fn reset_link_expires_after_an_hour_or_a_password_change() {
    let (world, _) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    let gone = "password link not found";
    recovery::request(system, "bo@example.com", CLIENT_IP).await.unwrap();
    let late = send_due_mails(&world).await;
    world.clock.advance(TimeDelta::minutes(59));
    recovery::show(system, mailed_secret(&late[0])).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    assert_eq!(error_text(recovery::show(system, mailed_secret(&late[0])).await), gone);

    recovery::request(system, "bo@example.com", CLIENT_IP).await.unwrap();
    let other = send_due_mails(&world).await;
    login::change_password(system, bo, &password(PASSWORD), &password(NEW_PASSWORD), None).await.unwrap();
    assert_eq!(error_text(recovery::show(system, mailed_secret(&other[0])).await), gone);
}

#[tokio::test]
async fn reset_request_does_not_reveal_whether_an_account_exists() {
    let (world, cast) = world_with_mail().await;
    let system = &world.system;
    world.deactivate(&cast.di, cast.cy.member).await;
    let mut work = BTreeSet::new();
    for email in ["nobody@example.com", "cy@example.com", "bo@example.com"] {
        let before = system.store.statement_count();
        recovery::request(system, email, CLIENT_IP).await.unwrap();
        work.insert(system.store.statement_count() - before);
    }
    assert_eq!(work.len(), 1, "it asks the database as often: {work:?}");
    assert_eq!(sent_subjects(&world).await, ["bo@example.com: Reset your Countersign password"]);
    assert_eq!(
        field_error(recovery::request(system, "no address", CLIENT_IP).await, "email"),
        "isn't an email address"
    );
}

#[tokio::test]
async fn repeated_reset_requests_send_one_email_and_are_rate_limited() {
    let (world, _) = world_with_mail().await;
    for email in ["bo@example.com", "nobody@example.com"] {
        for _ in 0..5 {
            recovery::request(&world.system, email, CLIENT_IP).await.unwrap();
        }
        let refused = recovery::request(&world.system, email, CLIENT_IP).await;
        assert!(matches!(refused, Err(Error::TooMany(600))), "{email}: {refused:?}");
    }
    assert_eq!(send_due_mails(&world).await.len(), 1);
}

#[tokio::test]
async fn failed_email_is_retried_with_a_new_link() {
    let (world, _) = world_with_mail().await;
    recovery::request(&world.system, "bo@example.com", CLIENT_IP).await.unwrap();
    let first = lease_mails(&world.system).await.unwrap();
    let failed = SmtpOutcome::Failed("the connection broke".into());
    settle_mail(&world.system, &first[0], &failed).await.unwrap();
    assert_eq!(send_due_mails(&world).await.len(), 0);
    world.clock.advance(TimeDelta::minutes(2));
    let second = send_due_mails(&world).await;
    assert_ne!(first[0].id, second[0].id);
    assert_ne!(mailed_secret(&first[0]), mailed_secret(&second[0]));
    for parcel in [&first[0], &second[0]] {
        recovery::show(&world.system, mailed_secret(parcel)).await.unwrap();
    }
    // An email that wasn't sent in time is dropped.
    recovery::request(&world.system, "bo@example.com", CLIENT_IP).await.unwrap();
    world.clock.advance(TimeDelta::hours(2));
    assert_eq!(send_due_mails(&world).await.len(), 0);
}

#[tokio::test]
async fn reset_and_verification_requests_fail_without_a_mail_server() {
    let (world, _) = world_with_cast().await;
    let refused = error_text(recovery::request(&world.system, "bo@example.com", CLIENT_IP).await);
    assert_eq!(refused, "this server sends no email. Ask the server's administrator");
    let bo = login_id(&world, "bo@example.com").await;
    assert_eq!(error_text(email::request_verification(&world.system, bo).await), "no mail server is configured");
}

#[tokio::test]
async fn admin_created_reset_link_notifies_the_member_and_is_audited() {
    let (world, cast) = world_with_mail().await;
    let system = &world.system;
    assert_eq!(error_text(recovery::link_by_administrator(system, "nobody@example.com").await), "account not found");
    let made = recovery::link_by_administrator(system, "Bo@example.com").await.unwrap();
    assert_eq!(made.expires_at, system.now() + TimeDelta::hours(24));
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told.last().unwrap(),
        "The server's administrator created a link with which Bo can choose a new password [member Bo]"
    );
    let alerts = service::notifications::bell(system, &cast.bo).await.unwrap().alerts;
    assert_eq!(alerts, 1);
    assert_eq!(sent_subjects(&world).await, ["bo@example.com: Password link created"]);

    recovery::reset(system, link_secret(&made.url), &password(NEW_PASSWORD)).await.unwrap();
    let signed_in = login::login(system, "bo@example.com", &password(NEW_PASSWORD), CLIENT_IP).await.unwrap();
    assert!(!has_verified_email(&world, signed_in.login).await, "anybody could have had the link");
    assert_eq!(error_text(recovery::show(system, link_secret(&made.url)).await), "password link not found");
}

#[tokio::test]
async fn reset_link_that_a_member_made_no_longer_works() {
    let (world, _) = world_with_cast().await;
    let system = &world.system;
    let made = recovery::link_by_administrator(system, "bo@example.com").await.unwrap();
    recovery::show(system, link_secret(&made.url)).await.unwrap();
    world.execute_sql("UPDATE account_links SET made_by = (SELECT id FROM members WHERE name = 'Di')").await;
    assert_eq!(error_text(recovery::show(system, link_secret(&made.url)).await), "password link not found");
}

#[tokio::test]
async fn email_change_needs_verification_and_notifies_the_old_address() {
    let (world, cast) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    let change = async |to: &str, word: &str| email::request_change(system, bo, to, &password(word), None).await;
    assert_eq!(field_error(change("BO@example.com", PASSWORD).await, "email"), "is already your address");
    assert_eq!(field_error(change("bo@new.example", "wrong").await, "password"), "isn't your current password");
    change("Bo@new.example", PASSWORD).await.unwrap();
    assert_eq!(email::account(system, bo).await.unwrap().email, "bo@example.com", "nothing changed yet");

    let mails = send_due_mails(&world).await;
    assert_eq!(mails[0].to_address, "bo@new.example");
    let secret = mailed_secret(&mails[0]);
    let ana = login_id(&world, "ana@example.com").await;
    assert_eq!(
        error_text(email::verify(system, ana, secret).await),
        "verification link not found",
        "it is for Bo alone"
    );
    assert_eq!(email::show(system, bo, secret).await.unwrap(), "bo@new.example");
    assert_eq!(email::verify(system, bo, secret).await.unwrap(), "bo@new.example");
    assert!(email::verify(system, bo, secret).await.is_err());

    assert!(has_verified_email(&world, bo).await);
    assert_eq!(login_id(&world, "bo@new.example").await, bo);
    let member = directory::members::show(system, &cast.di, cast.bo.member).await.unwrap();
    assert_eq!(member.email, "bo@new.example");
    let says = "Bo changed the email address from bo@example.com to bo@new.example [member Bo]";
    assert_eq!(world.audit_lines(&cast.di).await.last().unwrap(), says);
    assert_eq!(sent_subjects(&world).await, ["bo@example.com: Your Countersign email address was changed"]);
}

#[tokio::test]
async fn email_cannot_be_changed_to_an_address_in_use() {
    let (world, _) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    email::request_change(system, bo, "ana@example.com", &password(PASSWORD), None).await.unwrap();
    assert_eq!(sent_subjects(&world).await, ["ana@example.com: Your email address already has a Countersign account"]);

    // Someone else can also take the address between the request and its verification.
    email::request_change(system, bo, "free@example.com", &password(PASSWORD), None).await.unwrap();
    let mails = send_due_mails(&world).await;
    let ana = login_id(&world, "ana@example.com").await;
    email::request_change(system, ana, "free@example.com", &password(PASSWORD), None).await.unwrap();
    let first = send_due_mails(&world).await;
    email::verify(system, ana, mailed_secret(&first[0])).await.unwrap();
    assert_eq!(
        error_text(email::verify(system, bo, mailed_secret(&mails[0])).await),
        "this address already has an account"
    );
}

#[tokio::test]
async fn member_can_verify_their_current_address() {
    let (world, cast) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    assert!(!email::is_member_verified(system, &cast.di, cast.bo.member).await.unwrap());
    assert_eq!(email::request_verification(system, bo).await.unwrap(), "bo@example.com");
    let mails = send_due_mails(&world).await;
    email::verify(system, bo, mailed_secret(&mails[0])).await.unwrap();
    assert!(email::is_member_verified(system, &cast.di, cast.bo.member).await.unwrap());
    assert_eq!(error_text(email::request_verification(system, bo).await), "your email address is already verified");
    assert_eq!(sent_subjects(&world).await, Vec::<String>::new(), "the address is the same");
    let zoe = world.other_owner().await;
    assert!(matches!(email::is_member_verified(system, &zoe, cast.bo.member).await, Err(Error::NotFound(_))));
}

#[tokio::test]
async fn an_invitation_verifies_the_address_only_by_the_link_that_was_mailed() {
    let (world, cast) = world_with_mail().await;
    let system = &world.system;
    let join = async |email: &str, mailed: bool| {
        let body = InvitationBody { email: email.into(), ..InvitationBody::default() };
        let invited = invitations::create(system, &cast.di, body, None).await.unwrap();
        let mails = send_due_mails(&world).await;
        assert_eq!(mails[0].letter.subject, "Join Acme on Countersign");
        assert_ne!(mailed_secret(&mails[0]), link_secret(&invited.url), "the inviter doesn't see it");
        let link = if mailed { mailed_secret(&mails[0]) } else { link_secret(&invited.url) };
        let body = AcceptBody { name: "Gil".into(), password: PASSWORD.into() };
        let signed_in = invitations::accept(system, link, body).await.unwrap();
        for link in [mailed_secret(&mails[0]), link_secret(&invited.url)] {
            assert!(invitations::show(system, link).await.is_err(), "it works once");
        }
        has_verified_email(&world, signed_in.login).await
    };
    assert!(join("gil@example.com", true).await);
    assert!(!join("hal@example.com", false).await);
}

#[tokio::test]
async fn only_a_login_from_a_new_browser_sends_an_email() {
    let (world, _) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    let firefox = Browser::new("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", CLIENT_IP);
    let note = async |browser: &Browser, mark: Option<&str>| {
        browsers::record_login(system, bo, browser, mark).await.unwrap();
        sent_subjects(&world).await.len()
    };
    assert_eq!(note(&firefox, Some("desk")).await, 0, "the first one");
    assert_eq!(note(&firefox, Some("desk")).await, 0);
    assert_eq!(note(&firefox, Some("phone")).await, 1);
    assert_eq!(note(&firefox, Some("phone")).await, 0);
    // API clients have no cookies, so their user agent and IP address identify them.
    let program = |address: [u8; 4]| Browser::new("countersign/0.2.0", address.into());
    assert_eq!(note(&program([10, 0, 0, 1]), None).await, 1);
    assert_eq!(note(&program([10, 0, 0, 1]), None).await, 0);
    assert_eq!(note(&program([10, 0, 0, 2]), None).await, 1);
    assert_eq!(note(&firefox, Some("countersign/0.2.0 from 10.0.0.1")).await, 1, "a cookie that names a program");
    browsers::mail_new_logins(system, bo, false).await.unwrap();
    assert_eq!(note(&firefox, Some("library")).await, 0);
}

#[tokio::test]
async fn new_browser_email_is_sent_after_years_without_a_login() {
    let (world, _) = world_with_mail().await;
    let system = &world.system;
    let bo = login_id(&world, "bo@example.com").await;
    let firefox = Browser::new("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", CLIENT_IP);
    let note = async |mark: &str| {
        browsers::record_login(system, bo, &firefox, Some(mark)).await.unwrap();
        sent_subjects(&world).await.len()
    };
    assert_eq!(note("desk").await, 0, "the first one");
    world.clock.advance(TimeDelta::days(800));
    sessions::delete_expired(system).await.unwrap();
    assert_eq!(note("phone").await, 1);
    // Now the old browser is purged.
    sessions::delete_expired(system).await.unwrap();
    assert_eq!(note("desk").await, 1);
}

#[tokio::test]
async fn only_its_own_login_can_end_a_session() {
    let (world, _) = world_with_cast().await;
    let system = &world.system;
    let (bo, ana) = (login_id(&world, "bo@example.com").await, login_id(&world, "ana@example.com").await);
    sessions::create(system, &session_record("phone", bo, system.now())).await.unwrap();
    let key = sessions::key("phone");
    assert_eq!(error_text(sessions::end(system, ana, &key).await), "session not found");
    sessions::end(system, bo, &key).await.unwrap();
    assert!(sessions::load(system, "phone").await.unwrap().is_none());
}
