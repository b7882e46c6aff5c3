//! Single sign-on: who can log in through an identity provider, and how its groups map to teams and roles.

use crate::identity::factors::passkey::Passkey;
use crate::support::mails::lease_mails;
use crate::support::{
    PASSWORD, SampleOrganization, World, error_text, field_error, link_secret, password, world_with_cast,
};
use chrono::TimeDelta;
use governance::authoring::impact::Impact;
use governance::samples::production_gate_body;
use governance::wire::directory::{AcceptBody, InvitationBody, MemberBody, TeamBody};
use governance::wire::policies::BindBody;
use governance::wire::single_sign_on::{GroupBody, JoiningBody, SignOnBody};
use service::accounts::factors::{self, FactorResponse, Proof};
use service::accounts::providers::{self, Identity, Provider, ProviderManagedFields, login_link, rules};
use service::accounts::sessions::Record;
use service::accounts::{SignedIn, email, invitations, login, recovery, sessions};
use service::directory::{members, teams};
use service::store::identity::logins;
use service::{Caller, Error, System, bindings, policies};
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};

const OKTA_ISSUER: &str = "https://acme.okta.example";
const CLIENT_IP: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Creates the sample organization on a server with Okta. Ana and Bo have verified their email addresses.
async fn world_with_okta() -> (World, SampleOrganization) {
    let (mut world, cast) = world_with_cast().await;
    world.system = world.system.with_providers(vec![okta()]);
    for email in ["ana@example.com", "bo@example.com"] {
        world.verify_email(email).await;
    }
    (world, cast)
}

fn okta() -> Provider {
    Provider { name: "Okta".into(), issuer: OKTA_ISSUER.into(), domains: Vec::new(), sends_groups: true }
}

/// Signs in through the provider, from a browser without a session.
async fn sign_in(system: &System, identity: Identity, invitation: Option<&str>) -> Result<SignedIn, Error> {
    providers::sign_in(system, identity, invitation, None).await
}

/// Builds a verified Okta identity whose subject is the part of the email address before the `@`.
fn identity(email: &str, groups: &[&str]) -> Identity {
    Identity {
        issuer: OKTA_ISSUER.into(),
        subject: email.split('@').next().unwrap().into(),
        email: email.into(),
        is_verified: true,
        name: String::new(),
        groups: Some(groups.iter().map(|group| (*group).to_owned()).collect()),
    }
}

fn domain_rule(domain: &str, role: &str) -> JoiningBody {
    JoiningBody { domain: Some(domain.into()), org_role: role.into(), ..JoiningBody::default() }
}

fn group_rule(group: &str, teams: &[&str], roles: &[&str]) -> GroupBody {
    let texts = |all: &[&str]| all.iter().map(|one| (*one).to_owned()).collect();
    GroupBody { provider: None, group: group.into(), teams: texts(teams), org_roles: texts(roles) }
}

/// Saves the sign-on rules, and confirms their impact if necessary.
async fn save_rules(system: &System, caller: &Caller, joining: Vec<JoiningBody>, groups: Vec<GroupBody>) {
    let body = SignOnBody { joining, groups };
    let saved = match rules::save(system, caller, body.clone(), None).await {
        Err(Error::Unconfirmed(impact)) => rules::save(system, caller, body, Some(impact.digest())).await,
        saved => saved,
    };
    saved.unwrap();
}

/// Returns the names of the signed-in member's teams and org roles.
async fn teams_and_roles(system: &System, signed_in: SignedIn) -> (Vec<String>, Vec<String>) {
    let caller = login::caller(system, signed_in.login, Some(signed_in.organization)).await.unwrap();
    let view = members::show(system, &caller, caller.member).await.unwrap();
    let names = |things: Vec<governance::wire::Ref>| things.into_iter().map(|thing| thing.name).collect();
    (names(view.teams), names(view.org_roles))
}

/// Returns whether a login exists for this email address. Creates an invitation to find out.
async fn has_login(world: &World, cast: &SampleOrganization, email: &str) -> bool {
    let body = InvitationBody { email: email.into(), ..InvitationBody::default() };
    let invited = invitations::create(&world.system, &cast.di, body, None).await.unwrap();
    invitations::show(&world.system, link_secret(&invited.url)).await.unwrap().has_login
}

#[tokio::test]
async fn account_is_linked_by_verified_email_then_recognized_by_subject() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    let first = sign_in(system, identity("Bo@Example.com", &[]), None).await.unwrap();
    let caller = login::caller(system, first.login, None).await.unwrap();
    assert_eq!(caller.member, cast.bo.member);
    assert_eq!(world.audit_lines(&cast.di).await.last().unwrap(), "Bo linked their account at Okta [member Bo]");

    // The provider changes the account's email address, and gives the old one to someone else.
    let renamed = Identity { email: "robert@example.com".into(), ..identity("Bo@example.com", &[]) };
    assert_eq!(sign_in(system, renamed, None).await.unwrap(), first);
    let other = Identity { subject: "another".into(), ..identity("bo@example.com", &[]) };
    let says = "another Okta account is already linked to bo@example.com. The server's administrator can unlink it";
    assert_eq!(error_text(sign_in(system, other.clone(), None).await), says);
    let linked = providers::linked(system, first.login).await.unwrap();
    assert_eq!(linked[0].account.as_ref().unwrap().0, "robert@example.com");

    providers::unlink(system, "Bo@example.com").await.unwrap();
    let says = "The server's administrator unlinked the member's provider accounts [member Bo]";
    assert_eq!(world.audit_lines(&cast.di).await.last().unwrap(), says);
    assert_eq!(
        error_text(providers::unlink(system, "bo@example.com").await),
        "no provider account is linked to bo@example.com"
    );
    assert_eq!(sign_in(system, other, None).await.unwrap(), first);
}

#[tokio::test]
async fn login_with_unverified_email_is_linked_only_from_its_own_session() {
    let (world, _) = world_with_okta().await;
    let system = &world.system;
    let login_of = async |email| login::login(system, email, &password(PASSWORD), CLIENT_IP).await.unwrap().login;
    let cy = || identity("cy@example.com", &[]);
    let says = "cy@example.com already has an account here. Log in with its password, and link Okta in your account";
    assert_eq!(error_text(sign_in(system, cy(), None).await), says);
    let ana = login_of("ana@example.com").await;
    assert_eq!(error_text(providers::sign_in(system, cy(), None, Some(ana)).await), says);

    let holder = login_of("cy@example.com").await;
    let linked = providers::sign_in(system, cy(), None, Some(holder)).await.unwrap();
    assert_eq!(linked.login, holder);
    assert_eq!(sign_in(system, cy(), None).await.unwrap(), linked);
    assert!(email::account(system, holder).await.unwrap().verified, "Okta vouches for the address");
}

#[tokio::test]
async fn email_owner_takes_over_an_unverified_login_if_passwords_are_off() {
    let (mut world, _) = world_with_okta().await;
    let cy = login::login(&world.system, "cy@example.com", &password(PASSWORD), CLIENT_IP).await.unwrap().login;
    let with_passwords = world.system.clone();
    let link = recovery::link_by_administrator(&with_passwords, "cy@example.com").await.unwrap();
    world.system = world.system.without_passwords();
    let system = &world.system;
    let now = system.now();
    let record = Record {
        key: sessions::key("old"),
        login: Some(cy),
        data: Vec::new(),
        created_at: now,
        expires_at: now + TimeDelta::hours(1),
    };
    sessions::create(system, &record).await.unwrap();
    assert_eq!(sign_in(system, identity("cy@example.com", &[]), None).await.unwrap().login, cy);
    assert!(sessions::load(system, "old").await.unwrap().is_none());
    assert_eq!(error_text(recovery::show(&with_passwords, link_secret(&link.url)).await), "password link not found");
    let tx = system.store.read().await.unwrap();
    assert!(!logins::find(&tx, cy).await.unwrap().unwrap().has_password(), "also once passwords are back");
}

#[tokio::test]
async fn account_takeover_removes_the_previous_second_factors() {
    let (mut world, cast) = world_with_okta().await;
    let cy = login::login(&world.system, "cy@example.com", &password(PASSWORD), CLIENT_IP).await.unwrap().login;
    let (passkey, challenge) = (Passkey::new(), factors::challenge());
    let (made, proof) = (passkey.registration_response(&challenge), Proof { at: world.system.now(), by: None });
    factors::add_passkey(&world.system, cy, Some(proof), "", (&challenge, &made)).await.unwrap();
    world.system = world.system.without_passwords().with_mail("Countersign <countersign@example.com>");
    assert_eq!(sign_in(&world.system, identity("cy@example.com", &[]), None).await.unwrap().login, cy);
    assert_eq!(factors::list(&world.system, cy).await.unwrap(), factors::OwnFactors::default());
    let told = world.audit_lines(&cast.di).await;
    assert!(told.iter().any(|event| event == "Cy removed a passkey [member Cy]"), "{told:?}");
    let mails = lease_mails(&world.system).await.unwrap();
    let removed = |subject: &str| subject == "Second factor removed in Countersign";
    assert!(mails.iter().any(|mail| mail.to_address == "cy@example.com" && removed(&mail.letter.subject)));
}

#[tokio::test]
async fn passwordless_sso_user_can_log_in_only_through_the_provider() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    save_rules(system, &cast.di, vec![domain_rule("example.com", "member")], Vec::new()).await;
    let fi = sign_in(system, identity("fi@example.com", &[]), None).await.unwrap().login;

    let (mut passkey, challenge) = (Passkey::new(), factors::challenge());
    passkey.owner = Some(fi);
    let made = passkey.registration_response(&challenge);
    let proof = Some(Proof { at: system.now(), by: None });
    factors::add_passkey(system, fi, proof, "", (&challenge, &made)).await.unwrap();
    let challenge = factors::challenge();
    let signed = passkey.assertion_response(&challenge);
    let refused = factors::log_in(system, (&challenge, &signed), CLIENT_IP).await;
    assert_eq!(field_error(refused, "passkey"), "isn't enough for your account. Log in with Okta");
}

#[tokio::test]
async fn passwordless_user_gets_no_reset_and_changes_email_after_a_fresh_login() {
    let (mut world, cast) = world_with_okta().await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let system = &world.system;
    save_rules(system, &cast.di, vec![domain_rule("example.com", "member")], Vec::new()).await;
    let fi = sign_in(system, identity("fi@example.com", &[]), None).await.unwrap().login;
    assert!(!providers::has_password(system, fi).await.unwrap());

    let change = async |proof| email::request_change(system, fi, "fi@new.example", &password(""), proof).await;
    let proof = Proof { at: system.now(), by: None };
    let late = Proof { at: proof.at - TimeDelta::minutes(6), ..proof };
    for none in [None, Some(late)] {
        assert_eq!(error_text(change(none).await), "confirm your identity first");
    }
    change(Some(proof)).await.unwrap();
    recovery::request(system, "fi@example.com", CLIENT_IP).await.unwrap();
    let mails = lease_mails(system).await.unwrap();
    let told = |to: &str| {
        let its = mails.iter().filter(|mail| mail.to_address == to);
        its.map(|mail| mail.letter.subject.as_str()).collect::<Vec<_>>()
    };
    assert_eq!(told("fi@new.example"), ["Verify your email address for Countersign"]);
    assert_eq!(told("fi@example.com"), ["You have no Countersign password"]);
}

#[tokio::test]
async fn missing_unverified_or_disallowed_email_is_refused() {
    let (mut world, cast) = world_with_okta().await;
    save_rules(&world.system, &cast.di, vec![domain_rule("example.com", "member")], Vec::new()).await;
    let allowed = Provider { domains: vec!["example.com".into()], ..okta() };
    world.system = world.system.with_providers(vec![allowed]);
    let events = world.audit_lines(&cast.di).await.len();
    let unverified = Identity { is_verified: false, ..identity("fi@example.com", &[]) };
    for (identity, says) in [
        (unverified, "Okta hasn't verified the address fi@example.com. Verify it there, then try again"),
        (
            Identity { email: String::new(), ..identity("fi@x", &[]) },
            "Okta didn't send your email address. Ask an admin to allow it there",
        ),
        (
            identity("fi@other.example", &[]),
            "people from other.example can't log in with Okta here. Use another account",
        ),
        (Identity { issuer: "https://other.example".into(), ..identity("fi@example.com", &[]) }, "provider not found"),
    ] {
        assert_eq!(error_text(sign_in(&world.system, identity, None).await), says);
    }
    assert_eq!(world.audit_lines(&cast.di).await.len(), events);
    assert!(!has_login(&world, &cast, "fi@example.com").await, "nothing was created");
}

#[tokio::test]
async fn only_users_who_match_a_joining_rule_can_join() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    let says = "no organization here has fi@example.com as an active member. Ask an admin for an invitation";
    assert_eq!(error_text(sign_in(system, identity("fi@example.com", &["sre"]), None).await), says);
    assert!(!has_login(&world, &cast, "fi@example.com").await);

    let leads = JoiningBody { group: Some("leads".into()), org_role: "tech-lead".into(), ..JoiningBody::default() };
    save_rules(
        system,
        &cast.di,
        vec![domain_rule("@Example.com", "member"), leads],
        vec![group_rule("sre", &["SRE"], &[])],
    )
    .await;
    let fi = Identity { name: "Fi Lind".into(), ..identity("fi@example.com", &["sre"]) };
    let fi = sign_in(system, fi, None).await.unwrap();
    assert_eq!(teams_and_roles(system, fi).await, (vec!["SRE".to_owned()], vec!["member".to_owned()]));
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(told[told.len() - 2], "Fi Lind joined [member Fi Lind]");
    assert_eq!(told[told.len() - 1], "Okta added Fi Lind to SRE; gave Fi Lind the role member [member Fi Lind]");
    let gil = sign_in(system, identity("gil@other.example", &["leads"]), None).await.unwrap();
    assert_eq!(teams_and_roles(system, gil).await, (Vec::new(), vec!["tech-lead".to_owned()]));
    assert!(sign_in(system, identity("hal@other.example", &[]), None).await.is_err());

    // SSO users have no password, so an empty one must not work.
    let guess = login::login(system, "fi@example.com", &password(""), CLIENT_IP).await;
    assert!(matches!(guess, Err(Error::BadCredentials)));
}

#[tokio::test]
async fn passkey_login_cannot_bypass_the_identity_provider() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    save_rules(system, &cast.di, vec![domain_rule("example.com", "member")], Vec::new()).await;
    let fi = sign_in(system, identity("fi@example.com", &[]), None).await.unwrap().login;
    let (mut passkey, challenge) = (Passkey::new(), factors::challenge());
    let (made, proof) = (passkey.registration_response(&challenge), Proof { at: system.now(), by: None });
    factors::add_passkey(system, fi, Some(proof), "", (&challenge, &made)).await.unwrap();

    passkey.owner = Some(fi);
    let signed = passkey.assertion_response(&challenge);
    let alone = factors::log_in(system, (&challenge, &signed), CLIENT_IP).await;
    assert_eq!(field_error(alone, "passkey"), "isn't enough for your account. Log in with Okta");
    let answer = FactorResponse::Passkey { challenge: &challenge, signed: &signed };
    factors::confirm(system, fi, answer).await.unwrap();
    let elsewhere = system.clone().with_providers(Vec::new());
    let signed = passkey.assertion_response(&challenge);
    assert_eq!(factors::log_in(&elsewhere, (&challenge, &signed), CLIENT_IP).await.unwrap().0.login, fi);
}

#[tokio::test]
async fn joining_rule_does_not_reactivate_a_member() {
    let (world, cast) = world_with_okta().await;
    save_rules(&world.system, &cast.di, vec![domain_rule("example.com", "member")], Vec::new()).await;
    world.deactivate(&cast.di, cast.bo.member).await;
    assert!(sign_in(&world.system, identity("bo@example.com", &[]), None).await.is_err());
    assert!(!members::show(&world.system, &cast.di, cast.bo.member).await.unwrap().active);
}

#[tokio::test]
async fn invitation_admits_only_the_invited_email_address() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    let body =
        InvitationBody { email: "fi@example.com".into(), org_roles: vec!["tech-lead".into()], teams: Vec::new() };
    let invited = invitations::create(system, &cast.di, body, None).await.unwrap();
    let other = sign_in(system, identity("gil@example.com", &[]), Some(link_secret(&invited.url))).await;
    assert_eq!(error_text(other), "this invitation is for fi@example.com, and you logged in as gil@example.com");
    let fi = sign_in(system, identity("fi@example.com", &[]), Some(link_secret(&invited.url))).await.unwrap();
    assert_eq!(teams_and_roles(system, fi).await.1, ["tech-lead"]);
    let again = sign_in(system, identity("fi@example.com", &[]), Some(link_secret(&invited.url))).await;
    assert_eq!(error_text(again), "invitation not found");
}

#[tokio::test]
async fn groups_are_synced_at_each_login() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    save_rules(
        system,
        &cast.di,
        Vec::new(),
        vec![group_rule("sre", &["SRE"], &["tech-lead"]), group_rule("net", &["platform"], &[])],
    )
    .await;
    let bo = sign_in(system, identity("bo@example.com", &["sre"]), None).await.unwrap();
    assert_eq!(
        teams_and_roles(system, bo).await,
        (vec!["SRE".to_owned()], vec!["member".to_owned(), "tech-lead".to_owned()])
    );
    let told = world.audit_lines(&cast.di).await;
    let says = "Okta removed Bo from platform; gave Bo the role tech-lead [member Bo]";
    assert!(told.contains(&says.to_owned()), "{told:?}");
    sign_in(system, identity("bo@example.com", &["net"]), None).await.unwrap();
    assert_eq!(teams_and_roles(system, bo).await, (vec!["platform".to_owned()], vec!["member".to_owned()]));
    let told = world.audit_lines(&cast.di).await.len();
    sign_in(system, identity("bo@example.com", &["net"]), None).await.unwrap();
    assert_eq!(world.audit_lines(&cast.di).await.len(), told, "what stays the same is no news");
}

#[tokio::test]
async fn rule_needs_confirmation_of_affected_members_and_policies() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    let policy = policies::create(system, &cast.di, &production_gate_body(), None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(system, &cast.di, &bind, "", None).await.unwrap();
    sign_in(system, identity("ana@example.com", &["net"]), None).await.unwrap();

    let body = SignOnBody { joining: Vec::new(), groups: vec![group_rule("leads", &["security"], &["tech-lead"])] };
    let asked = async |confirmed| match rules::save(system, &cast.di, body.clone(), confirmed).await {
        Err(Error::Unconfirmed(impact)) => Some(impact),
        saved => saved.map(|_| None).unwrap(),
    };
    let impact: Impact = asked(None).await.unwrap();
    assert_eq!((impact.members.len(), impact.members[0].name.as_str()), (1, "Ana"));
    assert_eq!(impact.members[0].changes, ["loses the org role tech-lead"]);
    assert_eq!(impact.policies[0].name, "Production Deploy Gate");
    assert!(rules::show(system, &cast.di).await.unwrap().groups.is_empty(), "nothing is written");
    assert_eq!(asked(Some(impact.digest())).await, None);
    assert!(
        members::show(system, &cast.di, cast.ana.member)
            .await
            .unwrap()
            .org_roles
            .iter()
            .all(|role| role.name == "member")
    );
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told[told.len() - 2..],
        [
            "Di added the rule: the Okta group leads gives security, tech-lead [single sign-on]",
            "Okta took the role tech-lead from Ana [member Ana]"
        ]
    );
}

#[tokio::test]
async fn provider_managed_teams_and_roles_cannot_be_changed_manually() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    save_rules(system, &cast.di, Vec::new(), vec![group_rule("sre", &["SRE"], &["tech-lead"])]).await;
    sign_in(system, identity("bo@example.com", &["sre"]), None).await.unwrap();
    let change = async |member, body| members::update(system, &cast.di, member, body, None).await;
    let without_team = MemberBody { teams: Some(vec!["platform".into()]), ..MemberBody::default() };
    let says = "can't change for SRE, because Okta manages this. Change the groups there";
    assert_eq!(field_error(change(cast.bo.member, without_team).await, "teams"), says);
    let without_role = MemberBody { org_roles: Some(vec!["member".into()]), ..MemberBody::default() };
    assert!(
        field_error(change(cast.bo.member, without_role).await, "orgRoles").starts_with("can't change for tech-lead")
    );
    let of_team = TeamBody { name: "SRE".into(), members: vec!["ana@example.com".into()] };
    let refused = teams::update(system, &cast.di, cast.sre, of_team, None).await;
    assert!(field_error(refused, "members").starts_with("can't change for Bo, because Okta"));

    // Other memberships can be changed, as can those of members who never logged in through the provider.
    let more = MemberBody { teams: Some(vec!["SRE".into(), "security".into()]), ..MemberBody::default() };
    change(cast.bo.member, more.clone()).await.unwrap();
    change(cast.cy.member, more).await.unwrap();
    let managed = ProviderManagedFields::show(system, &cast.di).await.unwrap();
    assert_eq!((managed.team(cast.bo.member, cast.sre), managed.team(cast.cy.member, cast.sre)), (Some("Okta"), None));
    for member in [cast.bo.member, cast.cy.member] {
        let alone = ProviderManagedFields::show_member(system, &cast.di, member).await.unwrap();
        assert_eq!(alone.team(member, cast.sre), managed.team(member, cast.sre));
    }
}

#[tokio::test]
async fn rules_are_validated_and_cannot_grant_more_than_their_author_has() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    let save = async |caller: &Caller, joining, groups| {
        rules::save(system, caller, SignOnBody { joining, groups }, None).await
    };
    assert_eq!(
        error_text(save(&cast.bo, Vec::new(), Vec::new()).await),
        "you need the permission organization.manage for that"
    );
    let owners = save(&cast.di, vec![domain_rule("example.com", "owner")], Vec::new()).await;
    assert_eq!(field_error(owners, "joining[0].orgRole"), "can't be owner. Add owners in Settings → Members");
    let nothing = save(&cast.di, vec![JoiningBody::default()], vec![group_rule("", &[], &[])]).await;
    let Err(Error::Invalid(errors)) = nothing else { panic!("{nothing:?}") };
    let fields: BTreeSet<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(
        fields,
        BTreeSet::from(["joining[0].orgRole", "joining[0].domain", "groups[0].group", "groups[0].teams"])
    );
    let twice =
        save(&cast.di, Vec::new(), vec![group_rule("sre", &["SRE"], &[]), group_rule("sre", &["platform"], &[])]).await;
    assert_eq!(field_error(twice, "groups[1].group"), "already has a rule. Remove that one first");
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let fire = governance::wire::directory::OrgRoleBody {
        name: "fire".into(),
        permissions: vec!["break_glass.initiate".into()],
    };
    service::directory::org_roles::create(system, &cast.di, fire, None).await.unwrap();
    let more = save(&admin, Vec::new(), vec![group_rule("sre", &[], &["fire"])]).await;
    assert_eq!(error_text(more), "you need the permission break_glass.initiate for that");

    // One organization's rules don't affect another.
    let zoe = world.other_owner().await;
    save_rules(system, &cast.di, vec![domain_rule("example.com", "member")], Vec::new()).await;
    assert!(rules::show(system, &zoe).await.unwrap().joining.is_empty());
    let fi = sign_in(system, identity("fi@example.com", &[]), None).await.unwrap();
    assert_eq!(login::memberships(system, fi.login).await.unwrap().len(), 1);
}

#[tokio::test]
async fn passwords_are_refused_when_turned_off() {
    let (mut world, cast) = world_with_okta().await;
    world.system = world.system.without_passwords();
    let system = &world.system;
    let says = "passwords are turned off here. Log in with single sign-on";
    assert_eq!(error_text(login::login(system, "bo@example.com", &password(PASSWORD), CLIENT_IP).await), says);
    let body = InvitationBody { email: "fi@example.com".into(), ..InvitationBody::default() };
    let invited = invitations::create(system, &cast.di, body, None).await.unwrap();
    let acceptance = AcceptBody { name: "Fi".into(), password: PASSWORD.into() };
    assert_eq!(error_text(invitations::accept(system, link_secret(&invited.url), acceptance).await), says);
    sign_in(system, identity("bo@example.com", &[]), None).await.unwrap();
}

#[tokio::test]
async fn owner_can_log_in_with_a_one_time_link() {
    let (world, cast) = world_with_okta().await;
    let system = &world.system;
    for email in ["bo@example.com", "nobody@example.com"] {
        assert_eq!(
            error_text(login_link::create(system, email).await),
            format!("no active owner has the email {email}")
        );
    }
    let older = login_link::create(system, "di@example.com").await.unwrap();
    let url = login_link::create(system, " Di@example.com").await.unwrap();
    assert!(url.starts_with("https://countersign.example/login/link/"), "{url}");
    let says = "The server's administrator created a one-time link to log in as this owner [member Di]";
    assert_eq!(world.audit_lines(&cast.di).await.last().unwrap(), says);
    assert_eq!(error_text(login_link::log_in(system, link_secret(&older)).await), "login link not found");
    login_link::check(system, link_secret(&url)).await.unwrap();
    let di = login_link::log_in(system, link_secret(&url)).await.unwrap();
    assert_eq!(login::caller(system, di.login, None).await.unwrap().member, cast.di.member);
    assert_eq!(error_text(login_link::log_in(system, link_secret(&url)).await), "login link not found");

    let late = login_link::create(system, "di@example.com").await.unwrap();
    world.clock.advance(TimeDelta::minutes(30));
    assert_eq!(error_text(login_link::check(system, link_secret(&late)).await), "login link not found");
}

#[tokio::test]
async fn linking_an_account_sends_mail_and_ignores_its_unverified_email() {
    let (mut world, cast) = world_with_okta().await;
    world.system = world.system.with_mail("Countersign <countersign@example.com>");
    let system = &world.system;
    let cy = login::login(system, "cy@example.com", &password(PASSWORD), CLIENT_IP).await.unwrap().login;
    let claimed = Identity { is_verified: false, ..identity("boss@example.com", &[]) };
    let limited = system.clone().with_providers(vec![Provider { domains: vec!["example.com".into()], ..okta() }]);
    let refused = providers::link(&limited, cy, &claimed, None, Some(Proof { at: system.now(), by: None })).await;
    assert!(error_text(refused).starts_with("Okta hasn't verified the address of this account"));
    providers::link(system, cy, &claimed, None, Some(Proof { at: system.now(), by: None })).await.unwrap();
    let mails = lease_mails(system).await.unwrap();
    let linked = |subject: &str| subject == "Okta was linked to your Countersign account";
    assert!(mails.iter().any(|mail| mail.to_address == "cy@example.com" && linked(&mail.letter.subject)));
    assert!(!has_login(&world, &cast, "boss@example.com").await, "the address is free to be invited");

    // When the owner of the email address takes over the login, its creator's linked account stops working.
    let system = &system.clone().without_passwords();
    assert_eq!(sign_in(system, identity("cy@example.com", &[]), None).await.unwrap().login, cy);
    assert!(sign_in(system, claimed, None).await.is_err());
}
