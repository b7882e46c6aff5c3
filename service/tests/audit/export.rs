//! Signed audit exports that anyone can verify offline.

use crate::support::{SampleOrganization, World, world_with_cast};
use governance::audit::{Header, PublicKey, VerificationSummary, Verifier};
use governance::event::EventKind;
use sea_orm::{ConnectionTrait, TransactionTrait};
use service::audit::export::{self, Format};
use service::audit::{self, AuditFilter};
use std::time::Duration;

/// Returns the lines of a complete JSONL export.
async fn export_lines(world: &World, cast: &SampleOrganization, filter: &AuditFilter) -> Vec<String> {
    let mut export = export::begin(&world.system, &cast.di, filter, Format::Jsonl).await.unwrap();
    let mut bytes = Vec::new();
    while let Some(more) = export.next().await.unwrap() {
        bytes.extend(more);
    }
    String::from_utf8(bytes).unwrap().lines().map(str::to_owned).collect()
}

/// Verifies an export offline against a public key.
fn verify_export(lines: &[String], key: &str) -> Result<VerificationSummary, governance::audit::Fault> {
    let header = Header::read(lines[0].as_bytes()).unwrap();
    let mut verifier = Verifier::new(&header, key.parse::<PublicKey>().unwrap(), Vec::new())?;
    for line in &lines[1..] {
        verifier.read(line.as_bytes())?;
    }
    verifier.finish()
}

async fn public_key_pem(world: &World, cast: &SampleOrganization) -> String {
    audit::public_key(&world.system, &cast.di).await.unwrap().public_key
}

#[tokio::test]
async fn full_export_verifies_up_to_its_own_audit_event() {
    let (world, cast) = world_with_cast().await;
    audit::verify(&world.system, &cast.di).await.unwrap();
    world.create_team(&cast.di, "data", &[]).await;
    let lines = export_lines(&world, &cast, &AuditFilter::default()).await;
    let intact = verify_export(&lines, &public_key_pem(&world, &cast).await).unwrap();
    let last = lines.iter().rev().find(|line| line.contains("\"kind\"")).unwrap();
    assert!(last.contains("audit.exported"), "{last}");
    assert_eq!((intact.first, intact.omitted), (1, 0));
    assert_eq!(intact.shown, intact.last);
    assert!(intact.checkpoints >= 2, "{intact:?}");
}

#[tokio::test]
async fn export_verification_does_not_block_writers() {
    let (world, cast) = world_with_cast().await;
    audit::verify(&world.system, &cast.di).await.unwrap();
    let url = &world.database.url;
    // SQLite has no table-level locks.
    if !url.starts_with("postgres") {
        return;
    }
    let connection = sea_orm::Database::connect(url).await.unwrap();
    let blocker = connection.begin().await.unwrap();
    blocker.execute_unprepared("LOCK TABLE audit_checkpoints IN ACCESS EXCLUSIVE MODE").await.unwrap();
    let (system, auditor) = (world.system.clone(), cast.di.clone());
    let export = tokio::spawn(async move {
        export::begin(&system, &auditor, &AuditFilter::default(), Format::Jsonl).await.map(drop)
    });
    world.database.wait_for_sessions(1, "wait_event_type = 'Lock'").await;
    assert!(!export.is_finished(), "it waits for the checkpoints");
    let appended = tokio::time::timeout(Duration::from_secs(5), world.create_team(&cast.di, "data", &[])).await;
    assert!(appended.is_ok(), "the export makes others wait");
    blocker.rollback().await.unwrap();
    export.await.unwrap().unwrap();
}

#[tokio::test]
async fn filtered_export_verifies_by_digests_and_detects_changes() {
    let (world, cast) = world_with_cast().await;
    let filter = AuditFilter { kinds: vec![EventKind::TeamCreated], ..AuditFilter::default() };
    let lines = export_lines(&world, &cast, &filter).await;
    let key = public_key_pem(&world, &cast).await;
    let intact = verify_export(&lines, &key).unwrap();
    assert_eq!(intact.shown, 3, "SRE, platform, security");
    assert!(intact.omitted > 10 && lines[0].contains("events of the kind “Team created”"), "{}", lines[0]);

    let edited: Vec<String> = lines.iter().map(|line| line.replace("team SRE", "team SRF")).collect();
    assert!(verify_export(&edited, &key).is_err());
    let cut = &lines[..lines.len() - 2];
    assert!(verify_export(cut, &key).is_err());
}

#[tokio::test]
async fn export_without_matches_still_proves_the_event_count() {
    let (world, cast) = world_with_cast().await;
    let lines =
        export_lines(&world, &cast, &AuditFilter { actor: Some("nobody".into()), ..AuditFilter::default() }).await;
    let intact = verify_export(&lines, &public_key_pem(&world, &cast).await).unwrap();
    assert_eq!((intact.shown, intact.omitted), (0, intact.last));
}
