//! Second factors (passkeys, authenticator apps and recovery codes), and step-up confirmation.

pub mod passkey;

use crate::break_glass::one_hour_session;
use crate::support::codes::totp_code;
use crate::support::mails::{lease_mails, settle_mail};
use crate::support::{
    PASSWORD, SampleOrganization, World, error_text, field_error, link_secret as secret_of, password, world_with_cast,
};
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
use messages::mail::SmtpOutcome;
use passkey::Passkey;
use service::accounts::factors::{self, FactorResponse, Proof};
use service::accounts::{login, recovery};
use service::{Caller, Error, bindings, break_glass, directory, policies, requests};
use std::net::{IpAddr, Ipv4Addr};

const CLIENT_IP: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

impl World {
    /// Logs in with this email address and returns the login's id.
    async fn login_id(&self, email: &str) -> LoginId {
        login::login(&self.system, email, &password(PASSWORD), CLIENT_IP).await.unwrap().login
    }

    /// Returns proof of a login that just happened, optionally with a second factor.
    fn fresh_proof(&self, second_factor: Option<Factor>) -> Option<Proof> {
        Some(Proof { at: self.system.now(), by: second_factor })
    }

    fn current_code(&self, secret: &str) -> String {
        totp_code(secret, self.system.now())
    }

    /// Adds an authenticator app to a login without second factors. Returns the app's secret and the recovery codes.
    async fn add_app(&self, login: LoginId) -> (String, Vec<String>) {
        let app = factors::new_app(&self.system, login, None).await.unwrap();
        let shown = (app.secret.as_str(), self.current_code(&app.secret));
        let added =
            factors::add_app(&self.system, login, self.fresh_proof(None), "Phone", (shown.0, &shown.1)).await.unwrap();
        (app.secret, added.recovery_codes)
    }

    /// Adds a passkey to a login, using proof of a fresh password login.
    async fn add_passkey(&self, login: LoginId) -> Passkey {
        let (mut passkey, challenge) = (Passkey::new(), factors::challenge());
        let made = passkey.registration_response(&challenge);
        factors::add_passkey(&self.system, login, self.fresh_proof(None), "", (&challenge, &made)).await.unwrap();
        passkey.owner = Some(login);
        passkey
    }

    async fn log_in_with(&self, passkey: &mut Passkey) -> Result<LoginId, Error> {
        let challenge = factors::challenge();
        let signed = passkey.assertion_response(&challenge);
        factors::log_in(&self.system, (&challenge, &signed), CLIENT_IP).await.map(|(signed_in, _)| signed_in.login)
    }
}

#[tokio::test]
async fn adding_an_authenticator_app_needs_a_valid_code_and_a_recent_login() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login_id("ana@example.com").await);
    let app = factors::new_app(system, ana, None).await.unwrap();
    assert_eq!(factors::new_app(system, ana, Some(app.secret.clone())).await.unwrap(), app);
    assert!(app.address.contains("ana@example.com") && app.address.contains(&app.secret), "{}", app.address);

    let (code, fresh) = (world.current_code(&app.secret), world.fresh_proof(None));
    let add = async |proof, code: &str| factors::add_app(system, ana, proof, " Phone ", (&app.secret, code)).await;
    assert!(field_error(add(fresh, "12345").await, "code").starts_with("isn't right"));
    assert!(field_error(add(None, &code).await, "password").starts_with("is required again"));
    let late = fresh.map(|proof| Proof { at: proof.at - TimeDelta::minutes(6), ..proof });
    assert!(field_error(add(late, &code).await, "password").starts_with("is required again"));
    assert_eq!(add(fresh, &code).await.unwrap().recovery_codes.len(), 10);

    let own = factors::list(system, ana).await.unwrap();
    assert_eq!((own.factors[0].name.as_str(), own.recovery_codes), ("Phone", 10));
    assert!(own.has(Factor::Code) && !own.has(Factor::Passkey));
    assert_eq!(world.audit_lines(&cast.di).await.last().unwrap(), "Ana added the authenticator app Phone [member Ana]");

    // From now on, the password isn't enough.
    assert!(matches!(add(late, &code).await, Err(Error::Refused(Refusal::StepUpRequired))));
    let confirmed = login::confirm_password(system, ana, &password(PASSWORD)).await;
    assert!(matches!(confirmed, Err(Error::Refused(Refusal::StepUpRequired))));
    let strong = world.fresh_proof(Some(Factor::Code));
    assert_eq!(error_text(add(strong, &code).await), "you already added this second factor");
    let other = factors::new_app(system, ana, None).await.unwrap().secret;
    let second = factors::add_app(system, ana, strong, "Tablet", (&other, &world.current_code(&other))).await.unwrap();
    assert_eq!(second.recovery_codes, Vec::<String>::new(), "the first ones stay");
}

#[tokio::test]
async fn authenticator_app_code_works_once() {
    let (world, _) = world_with_cast().await;
    let ana = world.login_id("ana@example.com").await;
    let (secret, _) = world.add_app(ana).await;
    let confirm = async |code: &str| factors::confirm(&world.system, ana, FactorResponse::Code(code)).await;
    assert!(
        field_error(confirm(&world.current_code(&secret)).await, "code").contains("was used before"),
        "it added the app"
    );
    world.clock.advance(TimeDelta::seconds(30));
    let code = world.current_code(&secret);
    let now = world.system.now();
    assert_eq!(confirm(&code).await.unwrap(), Confirmation { by: Factor::Code, at: now });
    assert!(field_error(confirm(&code).await, "code").contains("was used before"));
    let bo = world.login_id("bo@example.com").await;
    world.clock.advance(TimeDelta::seconds(30));
    let others = factors::confirm(&world.system, bo, FactorResponse::Code(&world.current_code(&secret))).await;
    assert!(field_error(others, "code").starts_with("isn't right"));
}

#[tokio::test]
async fn recovery_code_logs_in_once_and_cannot_be_used_for_step_up() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login_id("ana@example.com").await);
    let (_, codes) = world.add_app(ana).await;
    let code = codes[3].to_uppercase();
    assert!(factors::confirm(system, ana, FactorResponse::Code(&code)).await.is_err());
    let log_in = async |code: &str| factors::verify_second_step(system, ana, FactorResponse::Code(code)).await;
    assert_eq!(log_in(&code).await.unwrap(), None);
    assert!(field_error(log_in(&code).await, "code").contains("was used before"));
    assert_eq!(factors::list(system, ana).await.unwrap().recovery_codes, 9);
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Ana used a recovery code (9 codes left) [member Ana]");

    let proof = world.fresh_proof(Some(Factor::Code));
    let new = factors::renew_recovery_codes(system, ana, proof).await.unwrap();
    assert!(log_in(&codes[0]).await.is_err(), "the old ones end");
    assert_eq!(log_in(&new[0]).await.unwrap(), None);
}

#[tokio::test]
async fn code_attempts_are_rate_limited_like_passwords() {
    let (world, _) = world_with_cast().await;
    let ana = world.login_id("ana@example.com").await;
    let (secret, _) = world.add_app(ana).await;
    world.clock.advance(TimeDelta::seconds(30));
    let confirm = async |code: &str| factors::confirm(&world.system, ana, FactorResponse::Code(code)).await;
    for _ in 0..10 {
        assert!(matches!(confirm("0").await, Err(Error::Invalid(_))));
    }
    assert!(matches!(confirm(&world.current_code(&secret)).await, Err(Error::TooMany(1..=30))));
    world.clock.advance(TimeDelta::seconds(30));
    confirm(&world.current_code(&secret)).await.unwrap();
}

#[tokio::test]
async fn twenty_wrong_codes_lock_codes_for_a_day_or_until_a_password_reset() {
    let (world, _) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login_id("ana@example.com").await);
    let (secret, codes) = world.add_app(ana).await;
    let mut passkey = world.add_passkey(ana).await;
    let prove = async |code: &str| factors::verify_second_step(system, ana, FactorResponse::Code(code)).await;
    let fail = async |times: usize| {
        for _ in 0..times {
            world.clock.advance(TimeDelta::seconds(30));
            assert!(field_error(prove("0").await, "code").starts_with("isn't right"));
        }
    };
    fail(19).await;
    world.clock.advance(TimeDelta::seconds(30));
    prove(&world.current_code(&secret)).await.unwrap();
    fail(1).await;
    world.clock.advance(TimeDelta::seconds(30));
    for code in [&world.current_code(&secret), &codes[0]] {
        assert!(field_error(prove(code).await, "code").starts_with("can't be used now, because too many wrong ones"));
    }
    assert_eq!(world.log_in_with(&mut passkey).await.unwrap(), ana);

    let link = recovery::link_by_administrator(system, "ana@example.com").await.unwrap();
    recovery::reset(system, secret_of(&link.url), &password("battery staple")).await.unwrap();
    world.clock.advance(TimeDelta::seconds(30));
    prove(&world.current_code(&secret)).await.unwrap();
    fail(20).await;
    world.clock.advance(TimeDelta::days(1));
    prove(&world.current_code(&secret)).await.unwrap();
}

#[tokio::test]
async fn wrong_code_alert_is_mailed_at_most_once_a_day() {
    let (mut world, _) = world_with_cast().await;
    let ana = world.login_id("ana@example.com").await;
    world.add_app(ana).await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let mailed = async |wrong: &str| {
        assert!(factors::verify_second_step(&world.system, ana, FactorResponse::Code(wrong)).await.is_err());
        let sent = lease_mails(&world.system).await.unwrap();
        for mail in &sent {
            settle_mail(&world.system, mail, &SmtpOutcome::Sent).await.unwrap();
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
async fn passkey_logs_in_without_a_password() {
    let (world, cast) = world_with_cast().await;
    let ana = world.login_id("ana@example.com").await;
    let mut passkey = world.add_passkey(ana).await;
    assert_eq!(world.audit_lines(&cast.di).await.last().unwrap(), "Ana added a passkey [member Ana]");
    assert_eq!(world.log_in_with(&mut passkey).await.unwrap(), ana);
    let unknown = world.log_in_with(&mut Passkey::new()).await;
    assert!(field_error(unknown, "passkey").starts_with("isn't known here"));

    // A passkey without user verification works as a second factor, but can't replace the password.
    passkey.verifies_user = false;
    assert!(field_error(world.log_in_with(&mut passkey).await, "passkey").starts_with("didn't check who you are"));
    let challenge = factors::challenge();
    let signed = passkey.assertion_response(&challenge);
    let answer = FactorResponse::Passkey { challenge: &challenge, signed: &signed };
    assert_eq!(factors::verify_second_step(&world.system, ana, answer).await.unwrap(), None);
    let bo = world.login_id("bo@example.com").await;
    assert!(field_error(factors::confirm(&world.system, bo, answer).await, "passkey").starts_with("isn't known here"));

    world.deactivate(&cast.di, cast.ana.member).await;
    passkey.verifies_user = true;
    assert!(matches!(world.log_in_with(&mut passkey).await, Err(Error::BadCredentials)));
}

#[tokio::test]
async fn replayed_or_cross_site_passkey_signature_is_rejected() {
    let (world, _) = world_with_cast().await;
    let ana = world.login_id("ana@example.com").await;
    let mut passkey = world.add_passkey(ana).await;
    let log_in = async |challenge: &str, signed: &str| {
        factors::log_in(&world.system, (challenge, signed), CLIENT_IP).await.map(|(signed_in, _)| signed_in.login)
    };
    let challenge = factors::challenge();
    let signed = passkey.assertion_response(&challenge);
    assert_eq!(log_in(&challenge, &signed).await.unwrap(), ana);
    let refused = "couldn't be checked. Try again";
    assert_eq!(field_error(log_in(&challenge, &signed).await, "passkey"), refused, "a copy");
    assert_eq!(
        field_error(log_in("", &passkey.assertion_response(&challenge)).await, "passkey"),
        refused,
        "another challenge"
    );
    assert_eq!(field_error(log_in("", &passkey.assertion_response("")).await, "passkey"), refused, "none");
    passkey.counter = 0;
    assert_eq!(field_error(world.log_in_with(&mut passkey).await, "passkey"), refused, "it counts back");
    passkey.counter = 10;
    passkey.origin = "https://countersign.example.attacker.example";
    assert_eq!(field_error(world.log_in_with(&mut passkey).await, "passkey"), refused);
    (passkey.origin, passkey.domain) = ("https://countersign.example", "example");
    assert_eq!(field_error(world.log_in_with(&mut passkey).await, "passkey"), refused);
    assert_eq!(
        field_error(log_in(&challenge, "{}").await, "passkey"),
        "isn't known here. Use another one, or log in with your password"
    );
    assert_eq!(field_error(log_in(&challenge, "no").await, "passkey"), refused);
    passkey.domain = "countersign.example";
    assert_eq!(world.log_in_with(&mut passkey).await.unwrap(), ana);
}

#[tokio::test]
async fn factor_can_be_renamed_and_removing_the_last_deletes_recovery_codes() {
    let (world, cast) = world_with_cast().await;
    let (system, ana) = (&world.system, world.login_id("ana@example.com").await);
    world.add_app(ana).await;
    let id = factors::list(system, ana).await.unwrap().factors[0].id;
    let bo = world.login_id("bo@example.com").await;
    assert_eq!(error_text(factors::rename(system, bo, id, "Mine").await), "second factor not found");
    assert!(field_error(factors::rename(system, ana, id, " ").await, "name").contains("required"));
    factors::rename(system, ana, id, "Old phone").await.unwrap();
    let strong = world.fresh_proof(Some(Factor::Code));
    assert!(matches!(factors::remove(system, ana, None, id).await, Err(Error::Refused(_))));
    assert!(factors::remove(system, bo, strong, id).await.is_err());
    factors::remove(system, ana, strong, id).await.unwrap();
    assert_eq!(factors::list(system, ana).await.unwrap(), factors::OwnFactors::default());
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Ana removed the authenticator app Old phone [member Ana]");

    world.add_passkey(ana).await;
    assert_eq!(factors::remove_all(system, "ANA@example.com").await.unwrap(), 1);
    assert_eq!(factors::list(system, ana).await.unwrap(), factors::OwnFactors::default());
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(told.last().unwrap(), "The server's administrator removed a passkey [member Ana]");
}

#[tokio::test]
async fn new_factor_is_recorded_in_each_organization_and_mailed_once() {
    let (mut world, cast) = world_with_cast().await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let zoe = world.other_owner().await;
    world.join(&zoe, "ana@example.com", &["member"]).await;
    let ana = world.login_id("ana@example.com").await;
    world.add_app(ana).await;
    for owner in [&cast.di, &zoe] {
        let told = world.audit_lines(owner).await;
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
    let (system, ana) = (&world.system, world.login_id("ana@example.com").await);
    let enforce = async || {
        let memberships = service::accounts::login::memberships_with_requirements(system, ana).await.unwrap();
        factors::enforce_requirement(system, &cast.ana, ana, &memberships).await
    };
    assert!(!enforce().await.unwrap());
    let show = directory::organization::show(system, &cast.di).await.unwrap();
    let body = OrganizationBody {
        name: show.name,
        timezone: show.timezone,
        request_ttl_hours: show.request_ttl_hours,
        approval_ttl_hours: show.approval_ttl_hours,
        require_second_factor: Some(true),
        ..OrganizationBody::default()
    };
    directory::organization::update(system, &cast.di, body.clone(), "").await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(told.last().unwrap(), "Di required a second factor of members [organization Acme]");
    let silent = OrganizationBody { require_second_factor: None, ..body };
    assert!(directory::organization::update(system, &cast.di, silent, "").await.unwrap().view.require_second_factor);
    assert!(matches!(enforce().await, Err(Error::SecondFactorMissing)));
    world.add_app(ana).await;
    assert!(enforce().await.unwrap());
}

/// Opens a production request under a policy that requires one approval with step-up confirmation.
async fn open_step_up_request(world: &World, cast: &SampleOrganization) -> RequestId {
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
    requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.id
}

fn with_step_up(world: &World, caller: &Caller, factor: Factor) -> Caller {
    Caller { confirmed: Some(Confirmation { by: factor, at: world.system.now() }), ..caller.clone() }
}

#[tokio::test]
async fn policy_can_require_step_up_for_approvals() {
    let (world, cast) = world_with_cast().await;
    let id = open_step_up_request(&world, &cast).await;
    let review = async |caller: &Caller, verdict| {
        requests::review(&world.system, caller, id, ReviewBody::new(verdict, "")).await
    };
    assert!(matches!(review(&cast.ana, Verdict::Approve).await, Err(Error::Refused(Refusal::StepUpRequired))));
    let ana = with_step_up(&world, &cast.ana, Factor::Passkey);
    world.clock.advance(TimeDelta::minutes(6));
    assert!(matches!(review(&ana, Verdict::Approve).await, Err(Error::Refused(Refusal::StepUpRequired))));
    let request = review(&with_step_up(&world, &cast.ana, Factor::Passkey), Verdict::Approve).await.unwrap();
    assert_eq!((request.state, request.reviews[0].confirmed), (StateName::Approved, Some(Factor::Passkey)));
    assert!(request.require_step_up);
    let told = world.audit_lines(&cast.di).await;
    assert!(told.iter().any(|event| event.starts_with("Ana approved, confirmed with a passkey [#")), "{told:?}");
}

#[tokio::test]
async fn rejection_needs_no_step_up() {
    let (world, cast) = world_with_cast().await;
    let id = open_step_up_request(&world, &cast).await;
    let body = ReviewBody::new(Verdict::Reject, "Not today");
    let request = requests::review(&world.system, &cast.ana, id, body).await.unwrap();
    assert_eq!((request.state, request.reviews[0].confirmed), (StateName::Rejected, None));
}

#[tokio::test]
async fn organization_can_require_step_up_to_start_break_glass() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let mut limits = break_glass::limits(system, &cast.di).await.unwrap();
    assert_eq!(limits.require_step_up, Some(false));
    limits.require_step_up = Some(true);
    break_glass::set_limits(system, &cast.di, &limits).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    let says = "Di required a passkey or a code to start break-glass [organization Acme]";
    assert_eq!(told.last().unwrap(), says);
    limits.require_step_up = None;
    let limits = break_glass::set_limits(system, &cast.di, &limits).await.unwrap();
    assert_eq!(limits.require_step_up, Some(true), "what is not said stays as it is");
    let refused = break_glass::start(system, &cast.di, &one_hour_session(), None).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::StepUpRequired))), "{refused:?}");
    let di = with_step_up(&world, &cast.di, Factor::Code);
    break_glass::start(system, &di, &one_hour_session(), None).await.unwrap();
}
