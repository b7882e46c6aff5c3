//! Password resets, email address changes, and emails about new logins.

use crate::support::mails::{lease_mails, settle_mail};
use crate::support::{Cast, PASSWORD, World, field, no, password, secret, world_with_cast};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::LoginId;
use governance::wire::directory::{AcceptBody, InvitationBody, MemberBody};
use messages::mail::Outcome;
use service::accounts::browsers::{self, Browser};
use service::accounts::sessions::Record;
use service::accounts::{email, invitations, is_verified, login, organizations, recovery, sessions};
use service::outbox::OutgoingMail;
use service::{Caller, Error, directory};
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const NEW: &str = "battery staple";

/// Returns the standard test world with email configured.
async fn mailing() -> (World, Cast) {
    let (mut world, cast) = world_with_cast().await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    (world, cast)
}

/// Marks all due emails as sent, and returns them.
async fn sent(world: &World) -> Vec<OutgoingMail> {
    let parcels = lease_mails(&world.system).await.unwrap();
    for parcel in &parcels {
        settle_mail(&world.system, parcel, &Outcome::Sent).await.unwrap();
    }
    parcels
}

/// Sends all due emails. Returns a sorted `address: subject` line for each.
async fn told(world: &World) -> Vec<String> {
    let mut told: Vec<_> =
        sent(world).await.iter().map(|parcel| format!("{}: {}", parcel.to_address, parcel.letter.subject)).collect();
    told.sort();
    told
}

/// Returns the secret from the link in an email.
fn link(parcel: &OutgoingMail) -> &str {
    let links = parcel.letter.text.split_whitespace().filter(|word| word.starts_with("https://"));
    secret(links.max_by_key(|url| url.len()).unwrap())
}

async fn login_of(world: &World, email: &str) -> LoginId {
    login::login(&world.system, email, &password(PASSWORD), HERE).await.unwrap().login
}

async fn verified(world: &World, login: LoginId) -> bool {
    is_verified(&world.system.store.read().await.unwrap(), login).await.unwrap()
}

fn session(id: &str, login: LoginId, now: Timestamp) -> Record {
    Record {
        key: sessions::key(id),
        login: Some(login),
        data: Vec::new(),
        created_at: now,
        expires_at: now + TimeDelta::hours(1),
    }
}

#[tokio::test]
async fn a_forgotten_password_is_reset_by_a_mailed_link_that_works_once_and_ends_every_session() {
    let (world, _) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    sessions::create(system, &session("old", bo, system.now())).await.unwrap();
    recovery::request(system, " Bo@example.com", HERE).await.unwrap();
    let [mail] = &sent(&world).await[..] else { panic!("one") };
    assert_eq!((mail.to_name.as_str(), mail.to_address.as_str()), ("Bo", "bo@example.com"));
    let secret = link(mail);
    assert_eq!(recovery::show(system, secret).await.unwrap(), "bo@example.com");
    let short = recovery::reset(system, secret, &password("short")).await;
    assert_eq!(field(short, "password"), "must have at least 8 characters");
    assert!(!verified(&world, bo).await);
    recovery::reset(system, secret, &password(NEW)).await.unwrap();

    assert!(sessions::load(system, "old").await.unwrap().is_none());
    assert!(login::login(system, "bo@example.com", &password(PASSWORD), HERE).await.is_err());
    login::login(system, "bo@example.com", &password(NEW), HERE).await.unwrap();
    assert!(verified(&world, bo).await, "only the reader of the email has the link");
    assert_eq!(no(recovery::reset(system, secret, &password(PASSWORD)).await), "password link not found");
    assert_eq!(told(&world).await, ["bo@example.com: Your Countersign password was changed"]);
}

#[tokio::test]
async fn a_link_for_a_new_password_ends_after_an_hour_and_with_the_next_change_of_the_password() {
    let (world, _) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    let gone = "password link not found";
    recovery::request(system, "bo@example.com", HERE).await.unwrap();
    let late = sent(&world).await;
    world.clock.advance(TimeDelta::minutes(59));
    recovery::show(system, link(&late[0])).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    assert_eq!(no(recovery::show(system, link(&late[0])).await), gone);

    recovery::request(system, "bo@example.com", HERE).await.unwrap();
    let other = sent(&world).await;
    login::change_password(system, bo, &password(PASSWORD), &password(NEW), None).await.unwrap();
    assert_eq!(no(recovery::show(system, link(&other[0])).await), gone);
}

#[tokio::test]
async fn whether_an_address_has_an_account_is_told_to_its_reader_alone() {
    let (world, cast) = mailing().await;
    let system = &world.system;
    world.deactivate(&cast.di, cast.cy.member).await;
    let mut work = BTreeSet::new();
    for email in ["nobody@example.com", "cy@example.com", "bo@example.com"] {
        let before = system.store.statements();
        recovery::request(system, email, HERE).await.unwrap();
        work.insert(system.store.statements() - before);
    }
    assert_eq!(work.len(), 1, "it asks the database as often: {work:?}");
    assert_eq!(told(&world).await, ["bo@example.com: Reset your Countersign password"]);
    assert_eq!(field(recovery::request(system, "no address", HERE).await, "email"), "isn't an email address");
}

#[tokio::test]
async fn somebody_who_asks_again_and_again_gets_one_email_and_then_has_to_wait() {
    let (world, _) = mailing().await;
    for email in ["bo@example.com", "nobody@example.com"] {
        for _ in 0..5 {
            recovery::request(&world.system, email, HERE).await.unwrap();
        }
        let refused = recovery::request(&world.system, email, HERE).await;
        assert!(matches!(refused, Err(Error::TooMany(600))), "{email}: {refused:?}");
    }
    assert_eq!(sent(&world).await.len(), 1);
}

#[tokio::test]
async fn an_email_that_could_not_be_sent_is_tried_again_with_a_link_of_its_own() {
    let (world, _) = mailing().await;
    recovery::request(&world.system, "bo@example.com", HERE).await.unwrap();
    let first = lease_mails(&world.system).await.unwrap();
    let failed = Outcome::Failed("the connection broke".into());
    settle_mail(&world.system, &first[0], &failed).await.unwrap();
    assert_eq!(sent(&world).await.len(), 0);
    world.clock.advance(TimeDelta::minutes(2));
    let second = sent(&world).await;
    assert_ne!(first[0].id, second[0].id);
    assert_ne!(link(&first[0]), link(&second[0]));
    for parcel in [&first[0], &second[0]] {
        recovery::show(&world.system, link(parcel)).await.unwrap();
    }
    // An email that wasn't sent in time is dropped.
    recovery::request(&world.system, "bo@example.com", HERE).await.unwrap();
    world.clock.advance(TimeDelta::hours(2));
    assert_eq!(sent(&world).await.len(), 0);
}

#[tokio::test]
async fn without_a_mail_server_nobody_is_promised_an_email() {
    let (world, _) = world_with_cast().await;
    let refused = no(recovery::request(&world.system, "bo@example.com", HERE).await);
    assert_eq!(refused, "this server sends no email. Ask an admin of your organization");
    let bo = login_of(&world, "bo@example.com").await;
    assert_eq!(no(email::request_verification(&world.system, bo).await), "no mail server is configured");
}

#[tokio::test]
async fn an_administrator_makes_a_link_that_is_told_to_the_member_and_in_the_log() {
    let (world, cast) = mailing().await;
    let system = &world.system;
    let made = recovery::link_for(system, &cast.di, cast.bo.member).await.unwrap();
    assert_eq!(made.expires_at, system.now() + TimeDelta::hours(24));
    let told = world.told(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Di created a link with which Bo can choose a new password [member Bo]");
    let alerts = service::notifications::bell(system, &cast.bo).await.unwrap().alerts;
    assert_eq!(alerts, 1);
    assert_eq!(self::told(&world).await, ["bo@example.com: Password link created"]);

    recovery::reset(system, secret(&made.url), &password(NEW)).await.unwrap();
    let signed_in = login::login(system, "bo@example.com", &password(NEW), HERE).await.unwrap();
    assert!(!verified(&world, signed_in.login).await, "anybody could have had the link");
    assert_eq!(no(recovery::show(system, secret(&made.url)).await), "password link not found");
}

#[tokio::test]
async fn nobody_gets_a_link_for_more_than_they_could_do_themselves() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let link = async |caller: &Caller, of: &Caller| recovery::link_for(system, caller, of.member).await;
    assert!(matches!(link(&cast.bo, &cast.el).await, Err(Error::Forbidden(_))));
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    assert!(matches!(link(&admin, &cast.di).await, Err(Error::OwnersOnly)));
    link(&admin, &cast.bo).await.unwrap();
    assert_eq!(no(link(&admin, &admin).await), "you can change your own password in your account");
    let token = world.token(&cast.di, &["directory.manage"]).await;
    assert_eq!(no(link(&token, &cast.bo).await), "API tokens can't create password links");
    assert!(matches!(link(&world.other_owner().await, &cast.bo).await, Err(Error::NotFound(_))));
    world.deactivate(&cast.di, cast.cy.member).await;
    assert!(matches!(link(&cast.di, &cast.cy).await, Err(Error::Conflict(_))));
}

#[tokio::test]
async fn a_login_that_organizations_share_is_reset_by_none_of_them() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let made = recovery::link_for(system, &cast.di, cast.bo.member).await.unwrap();
    recovery::show(system, secret(&made.url)).await.unwrap();
    world.verify("bo@example.com").await;
    organizations::create(system, "Branch", "bo@example.com").await.unwrap();
    let refused = no(recovery::link_for(system, &cast.di, cast.bo.member).await);
    assert!(refused.starts_with("this login also belongs to another organization"), "{refused}");
    assert_eq!(no(recovery::show(system, secret(&made.url)).await), "password link not found");

    let made = recovery::link_by_administrator(system, "Bo@example.com").await.unwrap();
    let told = world.told(&cast.di).await;
    let says = "The server's administrator created a link with which Bo can choose a new password [member Bo]";
    assert_eq!(told.last().unwrap(), says);
    recovery::reset(system, secret(&made.url), &password(NEW)).await.unwrap();
    login::login(system, "bo@example.com", &password(NEW), HERE).await.unwrap();
    assert_eq!(no(recovery::link_by_administrator(system, "nobody@example.com").await), "account not found");
}

#[tokio::test]
async fn a_link_ends_with_the_rights_of_who_made_it() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let made = recovery::link_for(system, &admin, cast.bo.member).await.unwrap();
    let body = MemberBody { org_roles: Some(vec!["member".into()]), ..MemberBody::default() };
    directory::members::update(system, &cast.di, admin.member, body, None).await.unwrap();
    assert_eq!(no(recovery::show(system, secret(&made.url)).await), "password link not found");
}

#[tokio::test]
async fn an_address_changes_when_its_reader_opens_the_link_and_the_old_one_is_told() {
    let (world, cast) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    let change = async |to: &str, word: &str| email::request_change(system, bo, to, &password(word), None).await;
    assert_eq!(field(change("BO@example.com", PASSWORD).await, "email"), "is already your address");
    assert_eq!(field(change("bo@new.example", "wrong").await, "password"), "isn't your current password");
    change("Bo@new.example", PASSWORD).await.unwrap();
    assert_eq!(email::account(system, bo).await.unwrap().email, "bo@example.com", "nothing changed yet");

    let mails = sent(&world).await;
    assert_eq!(mails[0].to_address, "bo@new.example");
    let secret = link(&mails[0]);
    let ana = login_of(&world, "ana@example.com").await;
    assert_eq!(no(email::verify(system, ana, secret).await), "verification link not found", "it is for Bo alone");
    assert_eq!(email::show(system, bo, secret).await.unwrap(), "bo@new.example");
    assert_eq!(email::verify(system, bo, secret).await.unwrap(), "bo@new.example");
    assert!(email::verify(system, bo, secret).await.is_err());

    assert!(verified(&world, bo).await);
    assert_eq!(login_of(&world, "bo@new.example").await, bo);
    let member = directory::members::show(system, &cast.di, cast.bo.member).await.unwrap();
    assert_eq!(member.email, "bo@new.example");
    let says = "Bo changed the email address from bo@example.com to bo@new.example [member Bo]";
    assert_eq!(world.told(&cast.di).await.last().unwrap(), says);
    assert_eq!(told(&world).await, ["bo@example.com: Your Countersign email address was changed"]);
}

#[tokio::test]
async fn an_address_that_has_an_account_is_not_given_to_another() {
    let (world, _) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    email::request_change(system, bo, "ana@example.com", &password(PASSWORD), None).await.unwrap();
    assert_eq!(told(&world).await, ["ana@example.com: Your email address already has a Countersign account"]);

    // Someone else can also take the address between the request and its verification.
    email::request_change(system, bo, "free@example.com", &password(PASSWORD), None).await.unwrap();
    let mails = sent(&world).await;
    let ana = login_of(&world, "ana@example.com").await;
    email::request_change(system, ana, "free@example.com", &password(PASSWORD), None).await.unwrap();
    let first = sent(&world).await;
    email::verify(system, ana, link(&first[0])).await.unwrap();
    assert_eq!(no(email::verify(system, bo, link(&mails[0])).await), "this address already has an account");
}

#[tokio::test]
async fn a_member_verifies_the_address_that_they_have() {
    let (world, cast) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    assert!(!email::is_verified_of(system, &cast.di, cast.bo.member).await.unwrap());
    assert_eq!(email::request_verification(system, bo).await.unwrap(), "bo@example.com");
    let mails = sent(&world).await;
    email::verify(system, bo, link(&mails[0])).await.unwrap();
    assert!(email::is_verified_of(system, &cast.di, cast.bo.member).await.unwrap());
    assert_eq!(no(email::request_verification(system, bo).await), "your email address is already verified");
    assert_eq!(told(&world).await, Vec::<String>::new(), "the address is the same");
    let zoe = world.other_owner().await;
    assert!(matches!(email::is_verified_of(system, &zoe, cast.bo.member).await, Err(Error::NotFound(_))));
}

#[tokio::test]
async fn an_invitation_verifies_the_address_only_by_the_link_that_was_mailed() {
    let (world, cast) = mailing().await;
    let system = &world.system;
    let join = async |email: &str, mailed: bool| {
        let body = InvitationBody { email: email.into(), ..InvitationBody::default() };
        let invited = invitations::create(system, &cast.di, body, None).await.unwrap();
        let mails = sent(&world).await;
        assert_eq!(mails[0].letter.subject, "Join Acme on Countersign");
        assert_ne!(link(&mails[0]), secret(&invited.url), "the inviter doesn't see it");
        let link = if mailed { link(&mails[0]) } else { secret(&invited.url) };
        let body = AcceptBody { name: "Gil".into(), password: PASSWORD.into() };
        let signed_in = invitations::accept(system, link, body).await.unwrap();
        for link in [self::link(&mails[0]), secret(&invited.url)] {
            assert!(invitations::show(system, link).await.is_err(), "it works once");
        }
        verified(&world, signed_in.login).await
    };
    assert!(join("gil@example.com", true).await);
    assert!(!join("hal@example.com", false).await);
}

#[tokio::test]
async fn a_new_browser_is_mailed_about_and_a_known_one_is_not() {
    let (world, _) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    let firefox = Browser::new("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", HERE);
    let note = async |browser: &Browser, mark: Option<&str>| {
        browsers::note_login(system, bo, browser, mark).await.unwrap();
        told(&world).await.len()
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
async fn someone_who_was_away_for_years_is_mailed_about_a_new_browser() {
    let (world, _) = mailing().await;
    let system = &world.system;
    let bo = login_of(&world, "bo@example.com").await;
    let firefox = Browser::new("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", HERE);
    let note = async |mark: &str| {
        browsers::note_login(system, bo, &firefox, Some(mark)).await.unwrap();
        told(&world).await.len()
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
async fn a_session_is_ended_by_its_login_alone() {
    let (world, _) = world_with_cast().await;
    let system = &world.system;
    let (bo, ana) = (login_of(&world, "bo@example.com").await, login_of(&world, "ana@example.com").await);
    sessions::create(system, &session("phone", bo, system.now())).await.unwrap();
    let key = sessions::key("phone");
    assert_eq!(no(sessions::end(system, ana, &key).await), "session not found");
    sessions::end(system, bo, &key).await.unwrap();
    assert!(sessions::load(system, "phone").await.unwrap().is_none());
}
