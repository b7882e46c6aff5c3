//! Second factors (passkeys, authenticator apps and recovery codes), and step-up confirmation.

pub mod passkey;

use crate::break_glass::hour;
use crate::support::codes::code;
use crate::support::mails::{lease_mails, settle_mail};
use crate::support::{Cast, PASSWORD, World, field, no, password, secret as secret_of, world_with_cast};
use chrono::TimeDelta;
use governance::ids::{LoginId, RequestId};
use governance::policy::PolicyBody;
use governance::policy::draft::QuorumBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::directory::OrganizationBody;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, ReviewBody, TargetBody};
use governance::{Confirmation, Factor, Refusal, StateName};
use messages::mail::Outcome;
use passkey::Passkey;
use service::accounts::factors::{self, Answer, Proof};
use service::accounts::{login, recovery};
use service::{Caller, Error, bindings, break_glass, directory, policies, requests};
use std::net::{IpAddr, Ipv4Addr};

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

impl World {
    /// Logs in with this email address and returns the login's id.
    async fn login(&self, email: &str) -> LoginId {
        login::login(&self.system, email, &password(PASSWORD), HERE).await.unwrap().login
    }

    /// Returns proof of a login that just happened, optionally with a second factor.
    fn proof(&self, by: Option<Factor>) -> Option<Proof> {
        Some(Proof { at: self.system.now(), by })
    }

    /// Returns the current one-time code for this secret.
    fn code(&self, secret: &str) -> String {
        code(secret, self.system.now())
    }

    /// Adds an authenticator app to a login without second factors. Returns the app's secret and the recovery codes.
    async fn add_app(&self, login: LoginId) -> (String, Vec<String>) {
        let app = factors::new_app(&self.system, login, None).await.unwrap();
        let shown = (app.secret.as_str(), self.code(&app.secret));
        let added =
            factors::add_app(&self.system, login, self.proof(None), "Phone", (shown.0, &shown.1)).await.unwrap();
        (app.secret, added.recovery_codes)
    }

    /// Adds a passkey to a login, using proof of a fresh password login.
    async fn add_passkey(&self, login: LoginId) -> Passkey {
        let (mut passkey, challenge) = (Passkey::new(), factors::challenge());
        let made = passkey.created(&challenge);
        factors::add_passkey(&self.system, login, self.proof(None), "", (&challenge, &made)).await.unwrap();
        passkey.owner = Some(login);
        passkey
    }

    async fn log_in_with(&self, passkey: &mut Passkey) -> Result<LoginId, Error> {
        let challenge = factors::challenge();
        let signed = passkey.signed(&challenge);
        factors::log_in(&self.system, (&challenge, &signed), HERE).await.map(|(signed_in, _)| signed_in.login)
    }
}

#[tokio::test]
async fn an_app_is_added_with_a_code_that_it_shows_by_who_just_proved_who_they_are() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login("ana@example.com").await);
    let app = factors::new_app(system, ana, None).await.unwrap();
    assert_eq!(factors::new_app(system, ana, Some(app.secret.clone())).await.unwrap(), app);
    assert!(app.address.contains("ana@example.com") && app.address.contains(&app.secret), "{}", app.address);

    let (code, fresh) = (world.code(&app.secret), world.proof(None));
    let add = async |proof, code: &str| factors::add_app(system, ana, proof, " Phone ", (&app.secret, code)).await;
    assert!(field(add(fresh, "12345").await, "code").starts_with("isn't right"));
    assert!(field(add(None, &code).await, "password").starts_with("is required again"));
    let late = fresh.map(|proof| Proof { at: proof.at - TimeDelta::minutes(6), ..proof });
    assert!(field(add(late, &code).await, "password").starts_with("is required again"));
    assert_eq!(add(fresh, &code).await.unwrap().recovery_codes.len(), 10);

    let own = factors::own(system, ana).await.unwrap();
    assert_eq!((own.factors[0].name.as_str(), own.recovery_codes), ("Phone", 10));
    assert!(own.has(Factor::Code) && !own.has(Factor::Passkey));
    assert_eq!(world.told(&cast.di).await.last().unwrap(), "Ana added the authenticator app Phone [member Ana]");

    // From now on, the password isn't enough.
    assert!(matches!(add(late, &code).await, Err(Error::Refused(Refusal::StepUpRequired))));
    let confirmed = login::confirm_password(system, ana, &password(PASSWORD)).await;
    assert!(matches!(confirmed, Err(Error::Refused(Refusal::StepUpRequired))));
    let strong = world.proof(Some(Factor::Code));
    assert_eq!(no(add(strong, &code).await), "you already added this second factor");
    let other = factors::new_app(system, ana, None).await.unwrap().secret;
    let second = factors::add_app(system, ana, strong, "Tablet", (&other, &world.code(&other))).await.unwrap();
    assert_eq!(second.recovery_codes, Vec::<String>::new(), "the first ones stay");
}

#[tokio::test]
async fn a_code_works_once() {
    let (world, _) = world_with_cast().await;
    let ana = world.login("ana@example.com").await;
    let (secret, _) = world.add_app(ana).await;
    let confirm = async |code: &str| factors::confirm(&world.system, ana, Answer::Code(code)).await;
    assert!(field(confirm(&world.code(&secret)).await, "code").contains("was used before"), "it added the app");
    world.clock.advance(TimeDelta::seconds(30));
    let code = world.code(&secret);
    let now = world.system.now();
    assert_eq!(confirm(&code).await.unwrap(), Confirmation { by: Factor::Code, at: now });
    assert!(field(confirm(&code).await, "code").contains("was used before"));
    let bo = world.login("bo@example.com").await;
    world.clock.advance(TimeDelta::seconds(30));
    let others = factors::confirm(&world.system, bo, Answer::Code(&world.code(&secret))).await;
    assert!(field(others, "code").starts_with("isn't right"));
}

#[tokio::test]
async fn a_recovery_code_logs_in_once_and_confirms_nothing() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login("ana@example.com").await);
    let (_, codes) = world.add_app(ana).await;
    let code = codes[3].to_uppercase();
    assert!(factors::confirm(system, ana, Answer::Code(&code)).await.is_err());
    let log_in = async |code: &str| factors::prove(system, ana, Answer::Code(code)).await;
    assert_eq!(log_in(&code).await.unwrap(), None);
    assert!(field(log_in(&code).await, "code").contains("was used before"));
    assert_eq!(factors::own(system, ana).await.unwrap().recovery_codes, 9);
    let told = world.told(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Ana used a recovery code (9 codes left) [member Ana]");

    let proof = world.proof(Some(Factor::Code));
    let new = factors::renew_recovery_codes(system, ana, proof).await.unwrap();
    assert!(log_in(&codes[0]).await.is_err(), "the old ones end");
    assert_eq!(log_in(&new[0]).await.unwrap(), None);
}

#[tokio::test]
async fn codes_can_be_tried_as_often_as_passwords() {
    let (world, _) = world_with_cast().await;
    let ana = world.login("ana@example.com").await;
    let (secret, _) = world.add_app(ana).await;
    world.clock.advance(TimeDelta::seconds(30));
    let confirm = async |code: &str| factors::confirm(&world.system, ana, Answer::Code(code)).await;
    for _ in 0..10 {
        assert!(matches!(confirm("0").await, Err(Error::Invalid(_))));
    }
    assert!(matches!(confirm(&world.code(&secret)).await, Err(Error::TooMany(1..=30))));
    world.clock.advance(TimeDelta::seconds(30));
    confirm(&world.code(&secret)).await.unwrap();
}

#[tokio::test]
async fn twenty_wrong_codes_in_a_day_end_codes_until_the_password_is_reset_or_the_day_is_over() {
    let (world, _) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login("ana@example.com").await);
    let (secret, codes) = world.add_app(ana).await;
    let mut passkey = world.add_passkey(ana).await;
    let prove = async |code: &str| factors::prove(system, ana, Answer::Code(code)).await;
    let fail = async |times: usize| {
        for _ in 0..times {
            world.clock.advance(TimeDelta::seconds(30));
            assert!(field(prove("0").await, "code").starts_with("isn't right"));
        }
    };
    fail(19).await;
    world.clock.advance(TimeDelta::seconds(30));
    prove(&world.code(&secret)).await.unwrap();
    fail(1).await;
    world.clock.advance(TimeDelta::seconds(30));
    for code in [&world.code(&secret), &codes[0]] {
        assert!(field(prove(code).await, "code").starts_with("can't be used now, because too many wrong ones"));
    }
    assert_eq!(world.log_in_with(&mut passkey).await.unwrap(), ana);

    let link = recovery::link_by_administrator(system, "ana@example.com").await.unwrap();
    recovery::reset(system, secret_of(&link.url), &password("battery staple")).await.unwrap();
    world.clock.advance(TimeDelta::seconds(30));
    prove(&world.code(&secret)).await.unwrap();
    fail(20).await;
    world.clock.advance(TimeDelta::days(1));
    prove(&world.code(&secret)).await.unwrap();
}

#[tokio::test]
async fn wrong_codes_are_mailed_once_a_day() {
    let (mut world, _) = world_with_cast().await;
    let ana = world.login("ana@example.com").await;
    world.add_app(ana).await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let mailed = async |wrong: &str| {
        assert!(factors::prove(&world.system, ana, Answer::Code(wrong)).await.is_err());
        let sent = lease_mails(&world.system).await.unwrap();
        for mail in &sent {
            settle_mail(&world.system, mail, &Outcome::Sent).await.unwrap();
        }
        sent.into_iter().map(|mail| (mail.to_address, mail.letter.subject)).collect::<Vec<_>>()
    };
    let mail = [("ana@example.com".to_owned(), "Wrong code entered in Countersign".to_owned())];
    assert_eq!(mailed("0").await, mail);
    world.clock.advance(TimeDelta::hours(23));
    assert!(mailed("aaaa-aaaa-aaaa-aaaa").await.is_empty());
    world.clock.advance(TimeDelta::hours(1));
    assert_eq!(mailed("0").await, mail, "also where the last one was less than a day ago");
}

#[tokio::test]
async fn a_passkey_logs_in_alone() {
    let (world, cast) = world_with_cast().await;
    let ana = world.login("ana@example.com").await;
    let mut passkey = world.add_passkey(ana).await;
    assert_eq!(world.told(&cast.di).await.last().unwrap(), "Ana added a passkey [member Ana]");
    assert_eq!(world.log_in_with(&mut passkey).await.unwrap(), ana);
    let unknown = world.log_in_with(&mut Passkey::new()).await;
    assert!(field(unknown, "passkey").starts_with("isn't known here"));

    // A passkey without user verification works as a second factor, but can't replace the password.
    passkey.verifies = false;
    assert!(field(world.log_in_with(&mut passkey).await, "passkey").starts_with("didn't check who you are"));
    let challenge = factors::challenge();
    let signed = passkey.signed(&challenge);
    let answer = Answer::Passkey { challenge: &challenge, signed: &signed };
    assert_eq!(factors::prove(&world.system, ana, answer).await.unwrap(), None);
    let bo = world.login("bo@example.com").await;
    assert!(field(factors::confirm(&world.system, bo, answer).await, "passkey").starts_with("isn't known here"));

    world.deactivate(&cast.di, cast.ana.member).await;
    passkey.verifies = true;
    assert!(matches!(world.log_in_with(&mut passkey).await, Err(Error::BadCredentials)));
}

#[tokio::test]
async fn what_a_passkey_signed_for_another_site_or_before_is_refused() {
    let (world, _) = world_with_cast().await;
    let ana = world.login("ana@example.com").await;
    let mut passkey = world.add_passkey(ana).await;
    let log_in = async |challenge: &str, signed: &str| {
        factors::log_in(&world.system, (challenge, signed), HERE).await.map(|(signed_in, _)| signed_in.login)
    };
    let challenge = factors::challenge();
    let signed = passkey.signed(&challenge);
    assert_eq!(log_in(&challenge, &signed).await.unwrap(), ana);
    let refused = "couldn't be checked. Try again";
    assert_eq!(field(log_in(&challenge, &signed).await, "passkey"), refused, "a copy");
    assert_eq!(field(log_in("", &passkey.signed(&challenge)).await, "passkey"), refused, "another challenge");
    assert_eq!(field(log_in("", &passkey.signed("")).await, "passkey"), refused, "none");
    passkey.counter = 0;
    assert_eq!(field(world.log_in_with(&mut passkey).await, "passkey"), refused, "it counts back");
    passkey.counter = 10;
    passkey.origin = "https://countersign.example.attacker.example";
    assert_eq!(field(world.log_in_with(&mut passkey).await, "passkey"), refused);
    (passkey.origin, passkey.domain) = ("https://countersign.example", "example");
    assert_eq!(field(world.log_in_with(&mut passkey).await, "passkey"), refused);
    assert_eq!(
        field(log_in(&challenge, "{}").await, "passkey"),
        "isn't known here. Use another one, or log in with your password"
    );
    assert_eq!(field(log_in(&challenge, "no").await, "passkey"), refused);
    passkey.domain = "countersign.example";
    assert_eq!(world.log_in_with(&mut passkey).await.unwrap(), ana);
}

#[tokio::test]
async fn one_is_renamed_and_removed_and_the_last_takes_the_recovery_codes_along() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login("ana@example.com").await);
    world.add_app(ana).await;
    let id = factors::own(system, ana).await.unwrap().factors[0].id;
    let bo = world.login("bo@example.com").await;
    assert_eq!(no(factors::rename(system, bo, id, "Mine").await), "second factor not found");
    assert!(field(factors::rename(system, ana, id, " ").await, "name").contains("required"));
    factors::rename(system, ana, id, "Old phone").await.unwrap();
    let strong = world.proof(Some(Factor::Code));
    assert!(matches!(factors::remove(system, ana, None, id).await, Err(Error::Refused(_))));
    assert!(factors::remove(system, bo, strong, id).await.is_err());
    factors::remove(system, ana, strong, id).await.unwrap();
    assert_eq!(factors::own(system, ana).await.unwrap(), factors::OwnFactors::default());
    let told = world.told(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Ana removed the authenticator app Old phone [member Ana]");

    world.add_passkey(ana).await;
    assert_eq!(factors::remove_all(system, "ANA@example.com").await.unwrap(), 1);
    assert_eq!(factors::own(system, ana).await.unwrap(), factors::OwnFactors::default());
    let told = world.told(&cast.di).await;
    assert_eq!(told.last().unwrap(), "The server's administrator removed a passkey [member Ana]");
}

#[tokio::test]
async fn every_organization_of_a_person_is_told_and_the_person_gets_one_email() {
    let (mut world, cast) = world_with_cast().await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let zoe = world.other_owner().await;
    world.join(&zoe, "ana@example.com", &["member"]).await;
    let ana = world.login("ana@example.com").await;
    world.add_app(ana).await;
    for owner in [&cast.di, &zoe] {
        let told = world.told(owner).await;
        assert!(told.last().unwrap().starts_with("Ana added the authenticator app Phone"), "{told:?}");
    }
    world.clock.advance(TimeDelta::seconds(30));
    let sent = lease_mails(&world.system).await.unwrap();
    let sent: Vec<_> = sent.iter().map(|mail| (mail.to_address.as_str(), mail.letter.subject.as_str())).collect();
    assert_eq!(sent, [("ana@example.com", "Second factor added in Countersign")]);
}

#[tokio::test]
async fn an_organization_can_require_a_second_factor() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login("ana@example.com").await);
    assert!(!factors::admit(system, &cast.ana, ana).await.unwrap());
    let show = directory::organization::show(system, &cast.di).await.unwrap();
    let body = OrganizationBody {
        name: show.name,
        timezone: show.timezone,
        request_ttl_hours: show.request_ttl_hours,
        approval_ttl_hours: show.approval_ttl_hours,
        require_second_factor: Some(true),
        ..OrganizationBody::default()
    };
    directory::organization::update(system, &cast.di, body.clone()).await.unwrap();
    let told = world.told(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Di required a second factor of members [organization Acme]");
    let silent = OrganizationBody { require_second_factor: None, ..body };
    assert!(directory::organization::update(system, &cast.di, silent).await.unwrap().require_second_factor);
    assert!(matches!(factors::admit(system, &cast.ana, ana).await, Err(Error::SecondFactorMissing)));
    world.add_app(ana).await;
    assert!(factors::admit(system, &cast.ana, ana).await.unwrap());
}

/// Opens a production request under a policy that requires one approval with step-up confirmation.
async fn strict_request(world: &World, cast: &Cast) -> RequestId {
    let quorum = QuorumBody { min_approvals: 1, ..QuorumBody::default() };
    let policy = PolicyBody { name: "Strict".into(), quorum, require_step_up: true, ..production_gate_body() };
    let policy = policies::create(&world.system, &cast.di, &policy, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    };
    requests::open(&world.system, &cast.el, body, None).await.unwrap().request.id
}

fn confirmed(world: &World, caller: &Caller, by: Factor) -> Caller {
    Caller { confirmed: Some(Confirmation { by, at: world.system.now() }), ..caller.clone() }
}

#[tokio::test]
async fn a_policy_can_require_that_an_approval_is_confirmed() {
    let (world, cast) = world_with_cast().await;
    let id = strict_request(&world, &cast).await;
    let review = async |caller: &Caller, verdict| {
        requests::review(&world.system, caller, id, ReviewBody::new(verdict, "")).await
    };
    assert!(matches!(review(&cast.ana, Verdict::Approve).await, Err(Error::Refused(Refusal::StepUpRequired))));
    let ana = confirmed(&world, &cast.ana, Factor::Passkey);
    world.clock.advance(TimeDelta::minutes(6));
    assert!(matches!(review(&ana, Verdict::Approve).await, Err(Error::Refused(Refusal::StepUpRequired))));
    let request = review(&confirmed(&world, &cast.ana, Factor::Passkey), Verdict::Approve).await.unwrap();
    assert_eq!((request.state, request.reviews[0].confirmed), (StateName::Approved, Some(Factor::Passkey)));
    assert!(request.require_step_up);
    let told = world.told(&cast.di).await;
    assert!(told.iter().any(|event| event.starts_with("Ana approved, confirmed with a passkey [#")), "{told:?}");
}

#[tokio::test]
async fn a_rejection_needs_no_confirmation() {
    let (world, cast) = world_with_cast().await;
    let id = strict_request(&world, &cast).await;
    let body = ReviewBody::new(Verdict::Reject, "Not today");
    let request = requests::review(&world.system, &cast.ana, id, body).await.unwrap();
    assert_eq!((request.state, request.reviews[0].confirmed), (StateName::Rejected, None));
}

#[tokio::test]
async fn an_organization_can_require_that_starting_break_glass_is_confirmed() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let mut limits = break_glass::limits(system, &cast.di).await.unwrap();
    assert_eq!(limits.require_step_up, Some(false));
    limits.require_step_up = Some(true);
    break_glass::set_limits(system, &cast.di, &limits).await.unwrap();
    let told = world.told(&cast.di).await;
    let says = "Di required a passkey or a code to start break-glass [organization Acme]";
    assert_eq!(told.last().unwrap(), says);
    limits.require_step_up = None;
    let limits = break_glass::set_limits(system, &cast.di, &limits).await.unwrap();
    assert_eq!(limits.require_step_up, Some(true), "what is not said stays as it is");
    let refused = break_glass::start(system, &cast.di, &hour(), None).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::StepUpRequired))), "{refused:?}");
    let di = confirmed(&world, &cast.di, Factor::Code);
    break_glass::start(system, &di, &hour(), None).await.unwrap();
}
