//! Erasing the personal data of a member who left, and removing old payloads.

use crate::audit::chain::helpers::{open_deployment, protect_production, review, run_sql, tampering_connection};
use crate::break_glass::one_hour_session;
use crate::identity::factors::passkey::Passkey;
use crate::support::codes::totp_code;
use crate::support::mails::lease_mails;
use crate::support::{
    PASSWORD, SampleOrganization, World, error_text, field_error, link_secret, password, world_with_cast,
};
use chrono::TimeDelta;
use governance::Factor;
use governance::audit::{
    Erasure, Fault, FaultKind, Hash, Header, PublicKey, Seal, SigningKey, TrustedKeys, VerificationSummary, Verifier,
};
use governance::ids::{DelegationId, EventId, MemberId, RequestId};
use governance::organization::people::Delegation;
use governance::organization::scim::User;
use governance::request::Verdict;
use governance::wire::audit::VerificationStatus;
use governance::wire::delegations::DelegationBody;
use governance::wire::directory::{MemberBody, MemberView, OrgRoleBody, TokenBody};
use governance::wire::privacy::{ErasureBody, Retention};
use governance::wire::requests::{OpenBody, PayloadBody, TargetBody};
use governance::wire::service_accounts::CodeHostNames;
use governance::wire::single_sign_on::ScimBody;
use messages::webhooks::WebhookBody;
use sea_orm::{ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, QueryFilter, Statement};
use service::accounts::browsers::{self, Browser};
use service::accounts::factors::{self, Proof};
use service::accounts::providers::{self, Identity, Provider};
use service::accounts::sessions::{self, Record};
use service::accounts::{code_hosts, email, login, recovery};
use service::audit::export::{self, Format};
use service::audit::{self, AuditFilter};
use service::directory::{erasure, members, org_roles};
use service::outbox::{Outbox, Webhooks};
use service::store::audit::{SecretLocation, first_fault, insert_key, parse_entry};
use service::store::entities::events;
use service::store::organization::delegations::insert;
use service::{Caller, Error, System, break_glass, delegations, requests, retention, tokens, webhooks};
use sha2::{Digest, Sha256};
use std::net::{IpAddr, Ipv4Addr};
use uuid::Uuid;

const CLIENT_IP: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

fn erasure_body(name: &str, erase_texts: bool) -> ErasureBody {
    ErasureBody { member_name: name.to_owned(), reason: "They asked for it".to_owned(), texts: erase_texts }
}

async fn erase(
    world: &World,
    cast: &SampleOrganization,
    member: MemberId,
    name: &str,
    erase_texts: bool,
) -> MemberView {
    world.deactivate(&cast.di, member).await;
    erasure::erase(&world.system, &cast.di, member, &erasure_body(name, erase_texts)).await.unwrap()
}

async fn rename_member(world: &World, cast: &SampleOrganization, member: &Caller, name: &str) {
    let body = MemberBody { name: Some(name.to_owned()), ..MemberBody::default() };
    members::update(&world.system, &cast.di, member.member, body, None).await.unwrap();
}

/// Returns every database column that contains the text, as "table.column".
async fn columns_containing(world: &World, text: &str) -> Vec<String> {
    let tx = world.system.store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let columns = if backend == DatabaseBackend::Sqlite {
        "SELECT t.name, c.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table' \
         AND (lower(c.type) LIKE '%char%' OR lower(c.type) LIKE '%text%')"
    } else {
        "SELECT table_name::text, column_name::text FROM information_schema.columns WHERE table_schema = 'public' \
         AND data_type IN ('text', 'character varying')"
    };
    let mut found = Vec::new();
    for row in tx.query_all_raw(Statement::from_string(backend, columns)).await.unwrap() {
        let (table, column): (String, String) = (row.try_get_by_index(0).unwrap(), row.try_get_by_index(1).unwrap());
        let sql = format!("SELECT 1 FROM \"{table}\" WHERE lower(\"{column}\") LIKE '%{text}%' LIMIT 1");
        if tx.query_one_raw(Statement::from_string(backend, sql)).await.unwrap().is_some() {
            found.push(format!("{table}.{column}"));
        }
    }
    found
}

/// Asserts that the audit log verifies, both on the server and as an export checked with `key`.
async fn assert_log_intact(world: &World, cast: &SampleOrganization, key: &str) -> VerificationSummary {
    let seen = audit::verify(&world.system, &cast.di).await.unwrap();
    assert_eq!((seen.status, &seen.fault), (VerificationStatus::Intact, &None));
    verify_export(world, cast, &[key]).await.unwrap()
}

/// Exports the audit log and verifies the export with these public keys.
async fn verify_export(world: &World, cast: &SampleOrganization, keys: &[&str]) -> Result<VerificationSummary, Fault> {
    let mut export = export::begin(&world.system, &cast.di, &AuditFilter::default(), Format::Jsonl).await.unwrap();
    let mut bytes = Vec::new();
    while let Some(more) = export.next().await.unwrap() {
        bytes.extend(more);
    }
    let mut lines = bytes.split_inclusive(|byte| *byte == b'\n');
    let header = Header::read(lines.next().unwrap()).unwrap();
    let keys: TrustedKeys = keys.iter().map(|key| key.parse::<PublicKey>().unwrap()).collect();
    let mut verifier = Verifier::new(&header, keys, Vec::new())?;
    lines.try_for_each(|line| verifier.read(line))?;
    verifier.finish()
}

async fn audit_public_key(world: &World, cast: &SampleOrganization) -> String {
    audit::public_key(&world.system, &cast.di).await.unwrap().public_key
}

/// The tables that hold sign-in methods and related account data.
const SIGN_IN_TABLES: [&str; 7] =
    ["factors", "recovery_codes", "provider_links", "account_links", "account_mails", "known_browsers", "web_sessions"];

async fn non_empty_sign_in_tables(world: &World) -> Vec<&'static str> {
    let tx = world.system.store.read().await.unwrap();
    let mut filled = Vec::new();
    for table in SIGN_IN_TABLES {
        let row = Statement::from_string(tx.get_database_backend(), format!("SELECT 1 FROM {table} LIMIT 1"));
        filled.extend(tx.query_one_raw(row).await.unwrap().map(|_| table));
    }
    filled
}

/// Gives an account a new email address and every sign-in method.
async fn add_all_sign_in_methods(world: &World, owner: &Caller, email: &str) {
    let okta = "https://acme.okta.example".to_owned();
    let provider = Provider { name: "Okta".into(), issuer: okta.clone(), domains: Vec::new(), sends_groups: true };
    let system = world.system.clone().with_mail("Countersign <countersign@example.com>").with_providers(vec![provider]);
    let (system, now) = (&system, world.system.now());
    let login = login::login(system, email, &password(PASSWORD), CLIENT_IP).await.unwrap().login;
    email::request_change(system, login, "quill@example.com", &password(PASSWORD), None).await.unwrap();
    let parcels = lease_mails(system).await.unwrap();
    let mut words = parcels[0].letter.text.split_whitespace();
    let link = words.find(|word| word.contains("/account/email/")).unwrap();
    email::verify(system, login, link_secret(link)).await.unwrap();

    let account = Identity {
        issuer: okta,
        subject: "aabel".into(),
        email: "quill@example.com".into(),
        is_verified: true,
        name: "Aabel Quill".into(),
        groups: Some(["Friends of Aabel".to_owned()].into()),
    };
    providers::sign_in(system, account, None, Some(login)).await.unwrap();
    let body = ScimBody { provider: None, org_role: "member".into() };
    let token = providers::scim::connect(system, owner, &body, None).await.unwrap();
    let client = providers::scim::authenticate(system, &token.secret).await.unwrap();
    let user = User { user_name: "quill@example.com".into(), external_id: Some("aabel".into()), ..User::default() };
    providers::scim::users::create(system, &client, &user).await.unwrap();
    let app = factors::new_app(system, login, None).await.unwrap();
    let (shown, proof) = (totp_code(&app.secret, now), |by| Some(Proof { at: now, by }));
    factors::add_app(system, login, proof(None), "Aabel's phone", (&app.secret, &shown)).await.unwrap();
    let challenge = factors::challenge();
    let made = Passkey::new().registration_response(&challenge);
    let proof = proof(Some(Factor::Code));
    factors::add_passkey(system, login, proof, "Aabel's key", (&challenge, &made)).await.unwrap();

    // Queue two mails: a new-browser alert for the second browser, and a password reset link.
    for agent in ["first/1.0", "Aabel/1.0"] {
        browsers::record_login(system, login, &Browser::new(agent, CLIENT_IP), None).await.unwrap();
    }
    recovery::request(system, "quill@example.com", CLIENT_IP).await.unwrap();
    lease_mails(system).await.unwrap();
    let (key, expires_at) = (sessions::key("theirs"), now + TimeDelta::days(7));
    let session = Record { key, login: Some(login), data: Vec::new(), created_at: now, expires_at };
    sessions::create(system, &session).await.unwrap();
}

/// Creates a member whose name appears in every place that can store it.
async fn member_named_everywhere(world: &World, cast: &SampleOrganization) -> Caller {
    let (system, di) = (&world.system, &cast.di);
    let permissions = ["break_glass.initiate", "tokens.manage"].map(str::to_owned).to_vec();
    let fire = OrgRoleBody { name: "fire".into(), permissions };
    org_roles::create(system, di, fire, None).await.unwrap();
    let hook = WebhookBody {
        name: "All".into(),
        format: None,
        url: "https://hooks.example.com/".into(),
        events: vec!["*".into()],
        enabled: true,
        cdevents: None,
        chat: None,
        projects: None,
        clusters: None,
    };
    webhooks::create(system, di, hook, None).await.unwrap();
    protect_production(world, cast).await;
    let who = world.join(di, "aabel@example.com", &["member", "fire"]).await;
    rename_member(world, cast, &who, "Aabel Quill").await;
    add_all_sign_in_methods(world, di, "aabel@example.com").await;
    world.create_team(di, "data", &[&who]).await;
    let token =
        TokenBody { name: "Aabel's laptop".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
    tokens::issue(system, &who, token, None).await.unwrap();
    // A CI job mentions the GitHub name before it's linked to the member.
    let pipeline = world.token(di, &["requests.open"]).await;
    let job = OpenBody { triggered_by: Some("github:aabel-q".into()), ..deployment_body() };
    requests::open(system, &pipeline, requests::Submission::new(job), None).await.unwrap();
    let names = CodeHostNames { github: Some("aabel-q".into()), gitlab: None };
    code_hosts::set(system, &who, &names).await.unwrap();
    let today = system.now().date_naive();
    let away = DelegationBody { delegate: "Cy".into(), first_day: today, last_day: today, note: "Skiing".into() };
    delegations::create(system, &who, away, None).await.unwrap();
    let waiting = open_deployment(world, &cast.ana, "api", "production").await;
    world.clock.advance(TimeDelta::days(2));
    requests::nudge(system, &cast.ana, waiting).await.unwrap();
    review(world, &who, waiting, Verdict::Approve).await;
    open_deployment(world, &who, "api", "staging").await;
    break_glass::start(system, &who, &one_hour_session(), None).await.unwrap();
    for _ in 0..20 {
        Webhooks.lease_due(system, &[]).await.unwrap();
    }
    who
}

#[tokio::test]
async fn erasure_removes_the_name_everywhere_and_keeps_the_log_intact() {
    let (world, cast) = world_with_cast().await;
    let who = member_named_everywhere(&world, &cast).await;
    let everywhere = columns_containing(&world, "aabel").await;
    for place in [
        "members.name",
        "scim_users.attributes",
        "factors.name",
        "events.subject",
        "events.happening",
        "deliveries.body",
    ] {
        assert!(everywhere.iter().any(|found| found == place), "{place}: {everywhere:?}");
    }
    assert_eq!(non_empty_sign_in_tables(&world).await, SIGN_IN_TABLES);
    let before = assert_log_intact(&world, &cast, &audit_public_key(&world, &cast).await).await;
    assert_eq!(before.erased, 0);

    let erased = erase(&world, &cast, who.member, "Aabel Quill", false).await;
    assert_eq!((erased.name.as_str(), erased.active), ("Erased person 1", false));
    for name in ["aabel", "quill"] {
        assert_eq!(columns_containing(&world, name).await, Vec::<String>::new());
    }
    assert_eq!(non_empty_sign_in_tables(&world).await, Vec::<&str>::new());
    let after = assert_log_intact(&world, &cast, &audit_public_key(&world, &cast).await).await;
    assert!(after.erased >= 6, "{after:?}");
    assert_eq!(after.omitted, 0);

    let told = world.audit_lines(&cast.di).await;
    let told = |line: &str| assert!(told.iter().any(|told| told.starts_with(line)), "{line}: {told:?}");
    told("Di erased the member's personal data [Erased person 1]");
    told("Erased person 1 joined [member Erased person 1]");
    told("Di deactivated the member [member Erased person 1]");
    told("Erased person 1 added the authenticator app Erased person 1 [member Erased person 1]");
    told("Erased person 1 approved [#");
}

#[tokio::test]
async fn reasons_and_comments_are_erased_only_on_request() {
    let (world, cast) = world_with_cast().await;
    protect_production(&world, &cast).await;
    for (number, who, name, texts) in [(1, &cast.bo, "Bo", false), (2, &cast.cy, "Cy", true)] {
        let id = open_deployment(&world, who, "api", "production").await;
        let other = open_deployment(&world, &cast.ana, "api", "staging").await;
        requests::comment(&world.system, who, other, "Look at this", None).await.unwrap();
        erase(&world, &cast, who.member, name, texts).await;
        let own = requests::show(&world.system, &cast.di, id).await.unwrap();
        assert_eq!(own.requester.name, format!("Erased person {number}"));
        assert_eq!(own.reason == "Erased", texts);
        let timeline = requests::detail(&world.system, &cast.di, other).await.unwrap().timeline;
        let comment = timeline.iter().rev().find_map(|event| event.text.clone()).unwrap();
        assert_eq!(comment, if texts { "Erased" } else { "Look at this" });
    }
    assert_log_intact(&world, &cast, &audit_public_key(&world, &cast).await).await;
}

#[tokio::test]
async fn erasing_a_person_ends_their_delegations() {
    for is_away in [true, false] {
        let (world, cast) = world_with_cast().await;
        let (system, today) = (&world.system, world.system.now().date_naive());
        let (bo, cy) = (cast.bo.member, cast.cy.member);
        let (from, to) = if is_away { (bo, cy) } else { (cy, bo) };
        world.deactivate(&cast.di, bo).await;
        // Deactivation ends all delegations, so insert one to simulate a leftover.
        let left =
            Delegation { id: DelegationId(Uuid::now_v7()), from, to, first: today, last: today, note: String::new() };
        let tx = system.store.write().await.unwrap();
        insert(&tx, cast.organization, &left, true, system.now()).await.unwrap();
        tx.commit().await.unwrap();
        assert_eq!(delegations::list(system, &cast.di).await.unwrap().len(), 1);

        erasure::erase(system, &cast.di, bo, &erasure_body("Bo", false)).await.unwrap();
        assert_eq!(delegations::list(system, &cast.di).await.unwrap(), []);
        let told = world.audit_lines(&cast.di).await;
        let ended = told.iter().find(|line| line.starts_with("Di ended the delegation: ")).unwrap();
        assert!(ended.contains("Erased person 1") && ended.contains("Cy") && !ended.contains("Bo"), "{ended}");
    }
}

#[tokio::test]
async fn only_owners_can_erase_and_must_confirm_the_member_name() {
    let (world, cast) = world_with_cast().await;
    let (system, di, bo) = (&world.system, &cast.di, cast.bo.member);
    let erase = async |caller: &Caller, body: ErasureBody| erasure::erase(system, caller, bo, &body).await;
    assert!(matches!(erase(&cast.ana, erasure_body("Bo", false)).await, Err(Error::Forbidden(_))));
    let admin = world.join(di, "ada@example.com", &["admin"]).await;
    assert!(matches!(erase(&admin, erasure_body("Bo", false)).await, Err(Error::OwnersOnly)));
    let token = world.token(di, &["directory.manage"]).await;
    assert_eq!(error_text(erase(&token, erasure_body("Bo", false)).await), "API tokens can't erase personal data");
    assert_eq!(field_error(erase(di, erasure_body("Cy", false)).await, "memberName"), "must be Bo");
    let silent = ErasureBody { reason: " ".into(), ..erasure_body("Bo", false) };
    assert_eq!(field_error(erase(di, silent).await, "reason"), "is required");
    assert_eq!(error_text(erase(di, erasure_body("Bo", false)).await), "Bo is active. Deactivate them first");
    let zoe = world.other_owner().await;
    assert_eq!(error_text(erase(&zoe, erasure_body("Bo", false)).await), "member not found");

    world.deactivate(di, bo).await;
    erase(di, erasure_body("bo", false)).await.unwrap();
    assert_eq!(
        error_text(erase(di, erasure_body("Erased person 1", false)).await),
        "their personal data is already erased"
    );
    let back = MemberBody { active: Some(true), ..MemberBody::default() };
    assert_eq!(error_text(members::update(system, di, bo, back, None).await), "Erased person 1 can't be changed");
}

#[tokio::test]
async fn erased_member_keeps_login_in_other_organizations_and_can_rejoin() {
    let (world, cast) = world_with_cast().await;
    let zoe = world.other_owner().await;
    let sign_in = async |email: &str| login::login(&world.system, email, &password(PASSWORD), CLIENT_IP).await;
    world.join(&zoe, "bo@example.com", &["member"]).await;
    erase(&world, &cast, cast.bo.member, "Bo", false).await;
    erase(&world, &cast, cast.cy.member, "Cy", false).await;
    assert_eq!(sign_in("bo@example.com").await.unwrap().organization, zoe.organization);
    assert!(matches!(sign_in("cy@example.com").await, Err(Error::BadCredentials)));
    for email in ["bo@example.com", "cy@example.com"] {
        let again = world.join(&cast.di, email, &["member"]).await;
        assert_eq!(again.organization, cast.organization);
    }
}

#[tokio::test]
async fn legacy_events_without_salts_are_erased_too() {
    let (world, cast) = world_with_cast().await;
    let who = member_named_everywhere(&world, &cast).await.member;
    // By now, deliveries and notifications refer to the events.
    world.migrate_again_since("m0014_chain").await;
    let ids = async || {
        let tx = world.system.store.read().await.unwrap();
        let rows = events::Entity::find().all(&*tx).await.unwrap();
        rows.into_iter().map(|row| (row.id, row.salt, row.subject)).collect::<Vec<_>>()
    };
    let before = ids().await;
    assert!(before.iter().all(|(_, salt, _)| salt.is_none()));
    erase(&world, &cast, who, "Aabel Quill", false).await;
    let after = ids().await;
    let renewed = before.iter().filter(|(id, ..)| !after.iter().any(|(other, ..)| other == id)).count();
    assert!(renewed >= 3, "their digests can't be compared with guesses: {renewed}");
    assert_eq!(columns_containing(&world, "quill").await, Vec::<String>::new());
    assert!(assert_log_intact(&world, &cast, &audit_public_key(&world, &cast).await).await.erased >= renewed as u64);
}

#[tokio::test]
async fn erasures_before_a_key_rotation_need_the_old_key_to_verify() {
    let (mut world, cast) = world_with_cast().await;
    erase(&world, &cast, cast.bo.member, "Bo", false).await;
    let former = audit_public_key(&world, &cast).await;
    world.system = world.system.with_audit_key(SigningKey::from_bytes(&[7; 32]));
    let new = audit_public_key(&world, &cast).await;
    assert_ne!(former, new);
    assert_eq!(verify_export(&world, &cast, &[&new]).await.unwrap_err().kind, FaultKind::UnknownKey);
    assert!(verify_export(&world, &cast, &[&former, &new]).await.unwrap().erased > 0);
}

/// Forges an erasure of the seventh event that changes its subject to Bo. Returns the event's `happening` column and
/// the erasure.
async fn forge_erasure(world: &World, cast: &SampleOrganization, foreign_key: &SigningKey) -> (String, Erasure) {
    let tx = world.system.store.read().await.unwrap();
    let seventh = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(cast.organization.0))
        .filter(events::Column::Sequence.eq(7))
        .one(&*tx)
        .await
        .unwrap()
        .unwrap();
    let entry = parse_entry(&seventh).unwrap();
    let detail = entry.detail.clone();
    let entry = entry.erased("member Bo".into(), detail, EventId(Uuid::nil()), foreign_key);
    let Seal::Erased(erasure) = entry.seal else { panic!("{entry:?}") };
    (seventh.happening, erasure)
}

/// Writes the forged erasure directly to the database, bypassing the server.
async fn write_forged_erasure(world: &World, detail: &str, erasure: &Erasure) {
    let forged = format!(
        "UPDATE events SET subject = 'member Bo', happening = '{detail}', salt = NULL, erased = '{}' \
         WHERE organization_id = ACME AND sequence = 7",
        serde_json::to_string(erasure).unwrap()
    );
    run_sql(&tampering_connection(world).await, &[&forged]).await;
}

/// Verifies the whole audit log and returns the first fault.
async fn first_log_fault(world: &World, cast: &SampleOrganization) -> Option<(u64, FaultKind)> {
    let tx = world.system.store.read().await.unwrap();
    first_fault(&tx, cast.organization).await.unwrap().map(|fault| (fault.sequence, fault.kind))
}

#[tokio::test]
async fn forged_erasure_is_detected() {
    let (world, cast) = world_with_cast().await;
    let (detail, mut erasure) = forge_erasure(&world, &cast, &SigningKey::from_bytes(&[9; 32])).await;
    let genuine = audit_public_key(&world, &cast).await.parse::<PublicKey>().unwrap().id();
    for (named, found) in [(erasure.key, FaultKind::UnknownKey), (genuine, FaultKind::ForgedErasure)] {
        erasure.key = named;
        write_forged_erasure(&world, &detail, &erasure).await;
        let told = audit::verify(&world.system, &cast.di).await.unwrap().fault.unwrap();
        // The first fault is reported until a full verification finds none.
        assert_eq!((told.sequence, told.kind), (7, FaultKind::UnknownKey), "{told}");
        assert_eq!(first_log_fault(&world, &cast).await, Some((7, found)));
    }
}

#[tokio::test]
async fn real_erasure_does_not_sign_a_forged_event() {
    let (world, cast) = world_with_cast().await;
    let (detail, erasure) = forge_erasure(&world, &cast, &SigningKey::from_bytes(&[9; 32])).await;
    write_forged_erasure(&world, &detail, &erasure).await;
    erase(&world, &cast, cast.bo.member, "Bo", false).await;
    assert_eq!(first_log_fault(&world, &cast).await, Some((7, FaultKind::UnknownKey)));
}

#[tokio::test]
async fn export_does_not_trust_a_key_planted_in_the_database() {
    let (world, cast) = world_with_cast().await;
    let (genuine, stranger) = (audit_public_key(&world, &cast).await, SigningKey::from_bytes(&[9; 32]));
    let tx = world.system.store.write().await.unwrap();
    insert_key(&tx, &stranger, SecretLocation::File, world.system.now()).await.unwrap();
    tx.commit().await.unwrap();
    let (detail, erasure) = forge_erasure(&world, &cast, &stranger).await;
    write_forged_erasure(&world, &detail, &erasure).await;
    let found = verify_export(&world, &cast, &[&genuine]).await.unwrap_err();
    assert_eq!((found.sequence, found.kind), (7, FaultKind::UnknownKey), "{found}");
}

#[tokio::test]
async fn database_allows_only_erasure_updates_to_events() {
    let (world, _) = world_with_cast().await;
    let erased = "erased = '{}', salt = NULL";
    for (change, allowed) in [
        (format!("subject = '', happening = '', {erased}"), true),
        ("subject = ''".to_owned(), false),
        ("erased = '{}'".to_owned(), false),
        (format!("actor_id = NULL, {erased}"), false),
        (format!("kind = '', {erased}"), false),
        (format!("sequence = -1, {erased}"), false),
        (format!("hash = '', {erased}"), false),
        (format!("id = organization_id, {erased}"), false),
    ] {
        let tx = world.system.store.write().await.unwrap();
        let result = tx.execute_unprepared(&format!("UPDATE events SET {change} WHERE sequence = 9")).await;
        assert_eq!(result.is_ok(), allowed, "{change}: {result:?}");
    }
}

fn deployment_body() -> OpenBody {
    OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("staging".into()), cluster: None },
        reason: "Fix".into(),
        ..OpenBody::default()
    }
}

async fn deploy(system: &System, caller: &Caller, payload: &str) -> RequestId {
    let payload = PayloadBody { json: Some(payload.parse().unwrap()), ..PayloadBody::default() };
    let body = OpenBody { payload: Some(payload), ..deployment_body() };
    requests::open(system, caller, requests::Submission::new(body), None).await.unwrap().request.id
}

#[tokio::test]
async fn retention_removes_old_payloads_and_keeps_their_digests() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let old = deploy(system, &cast.el, r#"{"id":12345678901234567890123,"replicas":0}"#).await;
    assert!(requests::cancel(system, &cast.el, old, "").await.unwrap().payload.summary.is_some());
    let digest = requests::show(system, di, old).await.unwrap().payload.digest;
    world.clock.advance(TimeDelta::days(40));
    let new = deploy(system, &cast.el, "1").await;
    requests::cancel(system, &cast.el, new, "").await.unwrap();
    assert!(
        retention::next_expired_batch(system).await.unwrap().is_none(),
        "payloads are kept unless someone decides otherwise"
    );

    let months = |payload_months| Retention { payload_months };
    assert_eq!(field_error(retention::change(system, di, months(121)).await, "payloadMonths"), "must be 0 to 120");
    assert!(matches!(retention::change(system, &cast.ana, months(1)).await, Err(Error::Forbidden(_))));
    assert_eq!(
        retention::change(system, di, months(1)).await.unwrap(),
        retention::show(system, &cast.ana).await.unwrap()
    );

    let outdated = retention::next_expired_batch(system).await.unwrap().unwrap();
    let (mut export, mut lines) = (outdated.export(), Vec::new());
    while let Some(line) = export.next(system).await.unwrap() {
        lines.push(line);
    }
    assert_eq!(lines.len(), 2);
    assert!(lines[0].contains(&format!("\"digest\":\"{digest}\"")), "{}", lines[0]);
    assert!(lines[0].contains("12345678901234567890123"), "{}", lines[0]);
    let signed: serde_json::Value = serde_json::from_str(&lines[1]).unwrap();
    assert_eq!(signed["signed"]["sha256"], Hash(Sha256::digest(&lines[0]).into()).to_string());

    retention::remove(system, &outdated).await.unwrap();
    assert!(!is_in_database_files(&world, "12345678901234567890123"));
    assert!(retention::next_expired_batch(system).await.unwrap().is_none());
    let left = requests::show(system, di, old).await.unwrap().payload;
    assert_eq!((left.digest, left.media_type), (digest, None));
    assert_eq!(left.removed.map(|removed| (removed.at, removed.after_months)), Some((system.now(), 1)));
    assert!(requests::payload(system, di, new).await.unwrap().1.is_some());
    let told = world.audit_lines(di).await;
    assert_eq!(told.last().unwrap(), "Countersign removed the payloads of 1 request after 1 month [organization Acme]");
    retention::remove(system, &outdated).await.unwrap();
    assert_eq!(world.audit_lines(di).await, told, "another process was faster");
    let kept = requests::show(system, di, old).await.unwrap().payload;
    assert_eq!((kept.summary, kept.dangers.words()), (None, vec!["destroy".to_owned()]), "only the dangers stay");
}

/// Returns whether the files of a SQLite database contain the text.
fn is_in_database_files(world: &World, text: &str) -> bool {
    let Some(file) = world.database.url.strip_prefix("sqlite://") else { return false };
    // Search in another process, because closing the file in this one would release SQLite's locks on it.
    let folder = std::path::Path::new(file).parent().unwrap();
    std::process::Command::new("grep").args(["-rqaiF", text]).arg(folder).status().unwrap().success()
}

#[tokio::test]
async fn an_erased_person_is_gone_from_jobs_tokens_results_deliveries_and_the_file() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let hook = serde_json::json!({ "name": "All", "url": "https://hooks.example.com/", "events": ["*"] });
    webhooks::create(system, di, serde_json::from_value(hook).unwrap(), None).await.unwrap();
    let zoe = world.join(di, "zoe.quimby@example.com", &["admin"]).await;
    rename_member(&world, &cast, &zoe, "Zoë Quimby").await;
    let token =
        TokenBody { name: "zoë quimby laptop".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
    tokens::issue(system, &zoe, token, None).await.unwrap();
    let pipeline = world.token(di, &["requests.open"]).await;
    for starter in ["Zoë Quimby <zoe.quimby@example.com>", "Zoë Quimby"] {
        let job = OpenBody { triggered_by: Some(starter.into()), ..deployment_body() };
        requests::open(system, &pipeline, requests::Submission::new(job), None).await.unwrap();
    }
    let request =
        requests::open(system, &zoe, requests::Submission::new(deployment_body()), None).await.unwrap().request.view;
    let claim = serde_json::from_value(serde_json::json!({ "payloadDigest": request.payload.digest })).unwrap();
    let claim = requests::claim(system, &zoe, request.id, requests::ClaimCall::new(claim, None), None).await.unwrap();
    let result = serde_json::json!({ "claimId": claim.claim_id, "status": "failed", "detail": "Private result" });
    requests::report(system, &zoe, request.id, serde_json::from_value(result).unwrap()).await.unwrap();
    for _ in 0..30 {
        requests::comment(system, &zoe, request.id, "Private comment", None).await.unwrap();
    }
    // Also build deliveries concurrently with the erasure.
    let deliver = async || {
        for _ in 0..8 {
            Webhooks.lease_due(system, &[]).await.unwrap();
        }
    };
    deliver().await;
    let words = ["quimby", "private result", "private comment"];
    for word in words {
        assert!(!columns_containing(&world, word).await.is_empty(), "{word}");
    }
    tokio::join!(Box::pin(erase(&world, &cast, zoe.member, "Zoë Quimby", true)), Box::pin(deliver()));
    deliver().await;
    for word in words {
        assert_eq!(columns_containing(&world, word).await, [""; 0], "{word}");
        assert!(!is_in_database_files(&world, word), "{word}");
    }
    assert_log_intact(&world, &cast, &audit_public_key(&world, &cast).await).await;
}
