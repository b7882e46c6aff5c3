//! The key that signs audit checkpoints: generation, replacement and loss.

use crate::audit::chain::helpers::{run_sql, tampering_connection};
use crate::support::{SampleOrganization, World, field_error, world, world_with_cast};
use governance::audit::{FaultKind, SigningKey};
use governance::wire::audit::VerificationStatus;
use service::audit::AuditFilter;
use service::audit::export::{self, Format};
use service::store::Store;
use service::{Error, System, audit};

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_processes_generate_one_key() {
    let world = world().await;
    let mut processes = Vec::new();
    for _ in 0..4 {
        let store = Store::connect(&world.database.url).await.unwrap();
        let clock = std::sync::Arc::new(world.clock.clone());
        processes.push(System::new(store, clock, "https://countersign.example"));
    }
    let keys = futures::future::join_all(processes.iter().map(audit::installation_key)).await;
    let keys: Vec<_> = keys.into_iter().map(Result::unwrap).collect();
    assert!(keys.iter().all(|key| key == &keys[0]), "{keys:?}");
    assert_eq!(audit::installation_key(&world.system).await.unwrap(), keys[0], "and it stays");
}

#[tokio::test]
async fn key_file_replaces_the_stored_key_and_old_checkpoints_still_verify() {
    let (mut world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    let former = audit::verification(&world.system, &cast.di).await.unwrap();
    let text = format!("{}\n", "07".repeat(32));
    world.system = world.system.with_audit_key(audit::read_key(&text.into()).unwrap());
    world.create_team(&cast.di, "ops", &[]).await;
    audit::upkeep::run(&world.system).await.unwrap();
    let now = audit::verification(&world.system, &cast.di).await.unwrap();
    let key = SigningKey::from_bytes(&[7; 32]).public();
    assert_eq!((now.status, &now.key), (VerificationStatus::Intact, &Some(key.id().to_string())));
    assert_ne!(now.key, former.key);
    assert_eq!(now.checkpoint.unwrap().key, key.id());
    let shown = audit::public_key(&world.system, &cast.di).await.unwrap();
    assert_eq!((shown.id, shown.public_key), (key.id().to_string(), key.to_string()));
}

/// Asserts that the log is verified but not signed, and that operations that need the key fail with `reason`.
async fn assert_works_without_key(world: &World, cast: &SampleOrganization, reason: &str) {
    let before = audit::verification(&world.system, &cast.di).await.unwrap();
    world.create_team(&cast.di, &format!("team {}", before.count), &[]).await;
    audit::upkeep::run(&world.system).await.unwrap();
    let seen = audit::verify(&world.system, &cast.di).await.unwrap();
    assert_eq!((seen.status, seen.verified, seen.fault), (VerificationStatus::Intact, seen.count, None));
    assert_eq!((seen.key, &seen.checkpoint), (None, &before.checkpoint), "nothing is signed");
    let unsigned = seen.unsigned.unwrap();
    assert!(unsigned.contains(reason), "{unsigned}");
    let needs = [
        audit::public_key(&world.system, &cast.di).await.map(drop),
        audit::installation_key(&world.system).await.map(drop),
        export::begin(&world.system, &cast.di, &AuditFilter::default(), Format::Jsonl).await.map(drop),
    ];
    for answer in needs {
        let Err(Error::Conflict(says)) = answer else { panic!("{answer:?}") };
        assert_eq!(says, format!("the audit log can't be signed: {unsigned}"));
    }
    let mut table = export::begin(&world.system, &cast.di, &AuditFilter::default(), Format::Csv).await.unwrap();
    let mut bytes = 0;
    while let Some(more) = table.next().await.unwrap() {
        bytes += more.len();
    }
    assert!(bytes > 1000, "a table needs no key");
}

#[tokio::test]
async fn lost_secret_is_reported_and_not_replaced_and_verification_continues() {
    let (world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    let signed = audit::verification(&world.system, &cast.di).await.unwrap();
    let intruder = tampering_connection(&world).await;
    run_sql(&intruder, &["CREATE TABLE saved_keys AS SELECT * FROM audit_keys"]).await;
    let other = hex::encode([9; 32]);
    for (loss, why) in [
        ("UPDATE audit_keys SET secret = NULL".to_owned(), "is no longer in the database"),
        ("UPDATE audit_keys SET secret = ''".to_owned(), "is no longer in the database"),
        ("UPDATE audit_keys SET secret = 'nothing'".to_owned(), "in the database can't be read"),
        (format!("UPDATE audit_keys SET secret = '{other}'"), "in the database belongs to another key"),
    ] {
        run_sql(&intruder, &[&loss]).await;
        assert_works_without_key(&world, &cast, why).await;
    }
    run_sql(&intruder, &["DELETE FROM audit_keys", "INSERT INTO audit_keys SELECT * FROM saved_keys"]).await;
    audit::upkeep::run(&world.system).await.unwrap();
    let seen = audit::verification(&world.system, &cast.di).await.unwrap();
    assert_eq!((seen.key, seen.unsigned), (signed.key, None));
    assert_eq!(seen.checkpoint.unwrap().sequence, seen.count, "with the key it goes on");
}

#[tokio::test]
async fn deleted_key_is_not_regenerated_if_it_signed_checkpoints() {
    let (world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    let intruder = tampering_connection(&world).await;
    run_sql(&intruder, &["DELETE FROM audit_keys"]).await;
    for _ in 0..2 {
        let seen = audit::verify(&world.system, &cast.di).await.unwrap();
        let fault = seen.fault.unwrap();
        assert_eq!(fault.kind, FaultKind::UnknownKey, "nobody knows who signed: {fault}");
        assert!(seen.unsigned.unwrap().contains("the key that signed earlier checkpoints is missing"));
        assert_eq!(seen.key, None);
    }
}

#[tokio::test]
async fn invalid_key_file_blocks_no_work_and_has_no_database_fallback() {
    let (mut world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    world.system = world.system.without_audit_key("its file is empty");
    assert_works_without_key(&world, &cast, "its file is empty").await;
}

#[test]
fn a_key_is_64_hexadecimal_digits_and_nothing_else() {
    for text in ["", "00", &"0".repeat(63), &"g".repeat(64), &"00".repeat(33)] {
        let says = field_error(audit::read_key(&text.to_owned().into()), "audit-key-file");
        assert_eq!(says, "must have 64 hexadecimal digits");
    }
}
