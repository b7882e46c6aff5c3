//! Verification detects and classifies each kind of tampering with the database.

use crate::audit::chain::helpers::{open_deployment, protect_production, review, run_sql, tampering_connection};
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::audit::FaultKind::{self, CheckpointMismatch, Cut, Edited, ForgedCheckpoint, Inserted, Missing};
use governance::audit::FaultKind::{Reordered, UnknownKey, Unreadable};
use governance::request::Verdict;
use governance::wire::audit::VerificationStatus;
use sea_orm::DatabaseConnection;
use service::{Caller, audit};

/// A database with audit history, and a connection that can tamper with it.
struct TamperingFixture {
    world: World,
    cast: SampleOrganization,
    zoe: Caller,
    intruder: DatabaseConnection,
    /// The number of events in the organization Acme.
    event_count: u64,
}

impl TamperingFixture {
    /// Creates two organizations with several checkpoints each, and saves a copy of the audit tables.
    async fn new() -> Self {
        let (world, cast) = world_with_cast().await;
        let zoe = world.other_owner().await;
        audit::upkeep::run(&world.system).await.unwrap();
        protect_production(&world, &cast).await;
        let id = open_deployment(&world, &cast.ana, "api", "production").await;
        world.create_project(&zoe, "shop").await;
        audit::upkeep::run(&world.system).await.unwrap();
        review(&world, &cast.bo, id, Verdict::Approve).await;
        world.create_project(&zoe, "stock").await;
        audit::upkeep::run(&world.system).await.unwrap();
        let count = audit::verification(&world.system, &cast.di).await.unwrap().count;
        let intruder = tampering_connection(&world).await;
        let kept = AUDIT_TABLES.map(|table| format!("CREATE TABLE saved_{table} AS SELECT * FROM {table}"));
        run_sql(&intruder, &kept.each_ref().map(String::as_str)).await;
        Self { world, cast, zoe, intruder, event_count: count }
    }

    /// Runs the statements, returns the fault found in each organization, and restores the tables.
    async fn faults_after(&self, statements: &[&str]) -> [Option<(u64, FaultKind)>; 2] {
        run_sql(&self.intruder, statements).await;
        let mut found = [None, None];
        for (auditor, found) in [&self.cast.di, &self.zoe].into_iter().zip(&mut found) {
            let seen = audit::verify(&self.world.system, auditor).await.unwrap();
            assert_eq!(seen.fault.is_some(), seen.status == VerificationStatus::Broken, "{statements:?}: {seen:?}");
            *found = seen.fault.map(|fault| {
                assert!(fault.description.contains('#'), "{fault:?}");
                (fault.sequence, fault.kind)
            });
        }
        self.restore_tables().await;
        found
    }

    async fn restore_tables(&self) {
        let mut statements = vec!["DELETE FROM alerts".to_owned()];
        for table in AUDIT_TABLES {
            statements.push(format!("DELETE FROM {table}"));
            statements.push(format!("INSERT INTO {table} SELECT * FROM saved_{table}"));
        }
        statements.push(
            "UPDATE organizations SET event_sequence = \
             (SELECT max(sequence) FROM events WHERE events.organization_id = organizations.id)"
                .to_owned(),
        );
        run_sql(&self.intruder, &statements.iter().map(String::as_str).collect::<Vec<_>>()).await;
    }
}

const AUDIT_TABLES: [&str; 3] = ["events", "audit_checkpoints", "audit_checks"];

const WHERE_SEVENTH_EVENT: &str = "WHERE organization_id = ACME AND sequence = 7";

#[tokio::test]
async fn edit_of_any_column_is_detected() {
    let scene = TamperingFixture::new().await;
    let later = if scene.world.database.url.starts_with("sqlite") {
        "at = replace(at, '12:', '13:')"
    } else {
        "at = at + interval '1 hour'"
    };
    let edits = [
        "id = organization_id",
        later,
        "actor_id = id",
        "actor_id = NULL",
        "token_id = id",
        "kind = 'team.created'",
        "subject = 'nobody'",
        "request_id = id",
        "session_id = id",
        "project_id = id",
        "environment_id = id",
        "cluster_id = id",
        "prominent = NOT prominent",
        "hash = ''",
        "hash = (SELECT hash FROM events WHERE organization_id = ACME AND sequence = 6)",
        "salt = NULL",
        "salt = 'nothing'",
        "salt = NULL, erased = 'nothing'",
        "erased = 'nothing'",
        "happening = replace(happening, '\"kind\"', '\"kind\":\"team.created\",\"kind\"')",
        "happening = 'nothing'",
        "happening = '{\"kind\":\"request.rejected\"}', kind = 'request.rejected'",
    ];
    for edit in edits {
        let found = scene.faults_after(&[&format!("UPDATE events SET {edit} {WHERE_SEVENTH_EVENT}")]).await;
        assert_eq!(found, [Some((7, Edited)), None], "{edit}");
    }
    let seventh_moved =
        scene.faults_after(&[&format!("UPDATE events SET sequence = 1000 {WHERE_SEVENTH_EVENT}")]).await;
    assert_eq!(seventh_moved, [Some((7, Reordered)), None]);
    assert_eq!(scene.faults_after(&[]).await, [None, None], "as it was, all is well");
}

#[tokio::test]
async fn deleted_inserted_and_reordered_events_are_detected() {
    let scene = TamperingFixture::new().await;
    let up = [
        "UPDATE events SET sequence = -sequence - 1 WHERE organization_id = ACME AND sequence > 7",
        MAKE_SEQUENCES_POSITIVE,
    ];
    let down = [
        "UPDATE events SET sequence = 1 - sequence WHERE organization_id = ACME AND sequence > 7",
        MAKE_SEQUENCES_POSITIVE,
    ];
    let remove = format!("DELETE FROM events {WHERE_SEVENTH_EVENT}");
    let copy = "INSERT INTO events (id, organization_id, sequence, at, kind, subject, happening, prominent, hash) \
                SELECT organization_id, organization_id, 8, at, kind, subject, happening, prominent, hash \
                FROM events WHERE organization_id = ACME AND sequence = 7";
    let more = "UPDATE organizations SET event_sequence = event_sequence + 1 WHERE name = 'Acme'";
    let less = "UPDATE organizations SET event_sequence = event_sequence - 1 WHERE name = 'Acme'";
    let cases: [(&str, Vec<&str>, (u64, FaultKind)); 6] = [
        ("deleted", vec![&remove], (7, Missing)),
        ("deleted, with what follows moved up", vec![&remove, down[0], down[1], less], (7, Missing)),
        ("put in", vec![up[0], up[1], copy, more], (8, Inserted)),
        (
            "swapped",
            vec![
                "UPDATE events SET sequence = -sequence WHERE organization_id = ACME AND sequence IN (7, 8)",
                "UPDATE events SET sequence = sequence + 15 WHERE organization_id = ACME AND sequence < 0",
            ],
            (7, Reordered),
        ),
        ("added at the end", vec![APPEND_FORGED_EVENT], (scene.event_count + 1, Edited)),
        ("counted wrongly", vec![less], (scene.event_count, Inserted)),
    ];
    for (name, statements, expected) in cases {
        assert_eq!(scene.faults_after(&statements).await, [Some(expected), None], "{name}");
    }
}

const MAKE_SEQUENCES_POSITIVE: &str = "UPDATE events SET sequence = -sequence WHERE sequence < 0";

/// Inserts a forged event after the newest one.
const APPEND_FORGED_EVENT: &str = "INSERT INTO events (id, organization_id, sequence, at, kind, subject, happening, prominent, hash) \
     SELECT organization_id, organization_id, sequence + 1, at, kind, subject, happening, prominent, hash \
     FROM events WHERE organization_id = ACME ORDER BY sequence DESC LIMIT 1";

#[tokio::test]
async fn truncation_is_detected_even_if_checkpoints_and_counter_are_adjusted() {
    let scene = TamperingFixture::new().await;
    let last = scene.event_count - 3;
    let cut = format!("DELETE FROM events WHERE organization_id = ACME AND sequence > {last}");
    let signed = format!("DELETE FROM audit_checkpoints WHERE organization_id = ACME AND sequence > {last}");
    let counter = format!("UPDATE organizations SET event_sequence = {last} WHERE name = 'Acme'");
    let expected = [Some((last + 1, Cut)), None];
    assert_eq!(scene.faults_after(&[&cut]).await, expected);
    assert_eq!(scene.faults_after(&[&cut, &signed]).await, expected);
    assert_eq!(scene.faults_after(&[&cut, &counter]).await, expected);
    assert_eq!(scene.faults_after(&[&cut, &signed, &counter]).await, expected);
}

#[tokio::test]
async fn truncation_is_detected_after_new_events_reuse_the_sequence_numbers() {
    let scene = TamperingFixture::new().await;
    let last = scene.event_count - 3;
    let cut = [
        format!("DELETE FROM events WHERE organization_id = ACME AND sequence > {last}"),
        format!("DELETE FROM audit_checkpoints WHERE organization_id = ACME AND sequence > {last}"),
        format!("UPDATE organizations SET event_sequence = {last} WHERE name = 'Acme'"),
    ];
    run_sql(&scene.intruder, &cut.each_ref().map(String::as_str)).await;
    for name in ["one", "two", "three", "four"] {
        scene.world.create_team(&scene.cast.di, name, &[]).await;
    }
    let seen = audit::verify(&scene.world.system, &scene.cast.di).await.unwrap();
    let fault = seen.fault.unwrap();
    let before = seen.checkpoint.unwrap().sequence;
    assert_eq!((fault.sequence, fault.kind), (before + 1, CheckpointMismatch), "{fault:?}");
}

#[tokio::test]
async fn rewound_counter_is_detected_and_new_events_still_append() {
    let scene = TamperingFixture::new().await;
    let back = format!("UPDATE organizations SET event_sequence = {} WHERE name = 'Acme'", scene.event_count - 2);
    run_sql(&scene.intruder, &[&back]).await;
    let seen = audit::verify(&scene.world.system, &scene.cast.di).await.unwrap();
    assert_eq!(seen.fault.map(|fault| (fault.sequence, fault.kind)), Some((scene.event_count - 1, Inserted)));
    scene.world.create_team(&scene.cast.di, "one", &[]).await;
    let seen = audit::verification(&scene.world.system, &scene.cast.di).await.unwrap();
    assert_eq!(seen.count, scene.event_count + 2, "the fault was told, and the team was made");
}

#[tokio::test]
async fn events_and_checkpoints_moved_between_organizations_are_detected() {
    let scene = TamperingFixture::new().await;
    let swap = [
        "UPDATE events SET sequence = -2 WHERE organization_id = ACME AND sequence = 2",
        "UPDATE events SET organization_id = ACME WHERE organization_id = OTHER AND sequence = 2",
        "UPDATE events SET organization_id = OTHER, sequence = 2 WHERE sequence = -2",
    ];
    assert_eq!(scene.faults_after(&swap).await, [Some((2, Edited)), Some((2, Edited))]);
    let moved = "UPDATE events SET organization_id = OTHER, sequence = 500 \
                 WHERE organization_id = ACME AND sequence = 7";
    let found = scene.faults_after(&[moved]).await;
    assert_eq!(found[0], Some((7, Missing)));
    assert!(found[1].is_some(), "{found:?}");
    let signed = "UPDATE audit_checkpoints SET organization_id = OTHER, sequence = 1 \
                  WHERE organization_id = ACME AND sequence = (SELECT max(sequence) FROM audit_checkpoints \
                  WHERE organization_id = ACME)";
    assert_eq!(scene.faults_after(&[signed]).await, [None, Some((1, ForgedCheckpoint))]);
}

#[tokio::test]
async fn edited_checkpoint_fails_signature_verification() {
    let scene = TamperingFixture::new().await;
    // An intruder could rewrite the log with consistent hashes, so that it differs from a signed checkpoint. Editing
    // the checkpoint is an easier way to cause that mismatch.
    for (edit, kind) in [
        ("hash = (SELECT hash FROM events WHERE organization_id = ACME AND sequence = 1)", ForgedCheckpoint),
        ("signature = 'nothing'", ForgedCheckpoint),
        ("key = '0000000000000000'", UnknownKey),
        ("sequence = sequence - 1", ForgedCheckpoint),
    ] {
        let first = "sequence = (SELECT min(sequence) FROM audit_checkpoints WHERE organization_id = ACME)";
        let edit = format!("UPDATE audit_checkpoints SET {edit} WHERE organization_id = ACME AND {first}");
        let found = scene.faults_after(&[&edit]).await;
        assert_eq!(found[0].map(|fault| fault.1), Some(kind), "{edit}");
    }
}

#[tokio::test]
async fn deleting_a_middle_checkpoint_does_not_hide_an_edit() {
    let scene = TamperingFixture::new().await;
    let second = "organization_id = ACME AND sequence = (SELECT min(sequence) FROM audit_checkpoints WHERE \
                  organization_id = ACME AND sequence > (SELECT min(sequence) FROM audit_checkpoints WHERE \
                  organization_id = ACME))";
    let removed = format!("DELETE FROM audit_checkpoints WHERE {second}");
    assert_eq!(scene.faults_after(&[&removed]).await, [None, None], "nothing binds checkpoints to each other");
    let edited = format!("UPDATE events SET subject = 'nobody' {WHERE_SEVENTH_EVENT}");
    assert_eq!(scene.faults_after(&[&removed, &edited]).await, [Some((7, Edited)), None]);
}

#[tokio::test]
async fn column_value_of_the_wrong_type_is_detected_on_sqlite() {
    let scene = TamperingFixture::new().await;
    // PostgreSQL enforces column types, so only SQLite can store such a value.
    if scene.world.database.url.starts_with("sqlite") {
        let found =
            scene.faults_after(&[&format!("UPDATE events SET actor_id = 'Mallory' {WHERE_SEVENTH_EVENT}")]).await;
        assert_eq!(found, [Some((7, Unreadable)), None]);
    }
}
