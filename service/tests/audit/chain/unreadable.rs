//! An unreadable event is marked as such, and doesn't hide other events.

use crate::audit::chain::helpers::{open_deployment, protect_production, review, run_sql, tampering_connection};
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::audit::{FaultKind, Header, Verifier};
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::request::Verdict;
use governance::wire::events::EventView;
use sea_orm::DatabaseConnection;
use service::audit::AuditFilter;
use service::audit::export::{self, Format};
use service::page::PageRequest;
use service::{audit, live, notifications, requests};

/// Creates a log with three unreadable events: the seventh one, a request's approval, and a tampering alert.
async fn world_with_unreadable_events() -> (World, SampleOrganization, RequestId, DatabaseConnection) {
    let (world, cast) = world_with_cast().await;
    protect_production(&world, &cast).await;
    let id = open_deployment(&world, &cast.ana, "api", "production").await;
    review(&world, &cast.bo, id, Verdict::Approve).await;
    audit::upkeep::run(&world.system).await.unwrap();
    let intruder = tampering_connection(&world).await;
    run_sql(&intruder, &["UPDATE events SET happening = 'nothing' WHERE organization_id = ACME AND sequence = 7"])
        .await;
    audit::upkeep::run(&world.system).await.unwrap();
    let later = "UPDATE events SET happening = '{\"kind\":\"moon.landed\",\"detail\":{\"feet\":2}}', \
                 kind = 'moon.landed' WHERE organization_id = ACME AND (kind = 'audit.broken' OR sequence = \
                 (SELECT max(sequence) FROM events WHERE organization_id = ACME AND kind = 'request.approved'))";
    run_sql(&intruder, &[later]).await;
    (world, cast, id, intruder)
}

fn unreadable_events(events: &[EventView]) -> Vec<&EventView> {
    let events: Vec<_> = events.iter().filter(|event| event.kind.is_none()).collect();
    for event in &events {
        assert_eq!((event.sentence.as_str(), event.prominent), (EventView::UNREADABLE, true));
    }
    events
}

async fn list_events(world: &World, cast: &SampleOrganization) -> Vec<EventView> {
    let seek = PageRequest { limit: Some(200), ..PageRequest::first() };
    audit::list(&world.system, &cast.di, &AuditFilter::default(), &seek).await.unwrap().items
}

#[tokio::test]
async fn unreadable_event_is_listed_with_its_sequence_and_readable_parts() {
    let (world, cast, id, _) = world_with_unreadable_events().await;
    let events = list_events(&world, &cast).await;
    let known = audit::verification(&world.system, &cast.di).await.unwrap();
    assert_eq!(events.len() as u64, known.count);
    let shown = unreadable_events(&events);
    assert_eq!(shown.len(), 3);
    assert_eq!((shown[2].sequence, &shown[2].detail), (7, &serde_json::Value::Null));
    assert_eq!(shown[0].detail["feet"], 2, "a kind of a later version");
    let timeline = requests::detail(&world.system, &cast.ana, id).await.unwrap().timeline;
    assert_eq!((unreadable_events(&timeline).len(), timeline.len()), (1, 3));
    assert_eq!(timeline[0].kind, Some(EventKind::RequestOpened));
}

#[tokio::test]
async fn notifications_and_live_updates_tolerate_unreadable_events() {
    let (world, cast, id, intruder) = world_with_unreadable_events().await;
    let alerts = notifications::list_alerts(&world.system, &cast.di, false, &PageRequest::first()).await.unwrap().items;
    assert!(alerts.len() == 1 && alerts[0].event.kind.is_none(), "{alerts:?}");
    notifications::bell(&world.system, &cast.di).await.unwrap();
    let news = live::load_update(&world.system, &cast.di, 0).await.unwrap();
    let told = news.events.iter().filter(|event| event.request.id == id);
    assert_eq!(
        told.map(|event| event.kind).collect::<Vec<_>>(),
        [EventKind::RequestOpened, EventKind::RequestReviewed]
    );

    run_sql(&intruder, &["UPDATE events SET happening = 'x' WHERE organization_id = ACME AND kind LIKE 'request.%'"])
        .await;
    let bell = notifications::bell(&world.system, &cast.ana).await.unwrap();
    assert!(!bell.latest.is_empty() && bell.latest.iter().all(|told| !told.sentence.is_empty()), "{bell:?}");
}

#[tokio::test]
async fn exports_mark_unreadable_events_in_place_and_continue() {
    let (world, cast, _, _) = world_with_unreadable_events().await;
    let file = async |format| {
        let mut export = export::begin(&world.system, &cast.di, &AuditFilter::default(), format).await.unwrap();
        let mut bytes = Vec::new();
        while let Some(more) = export.next().await.unwrap() {
            bytes.extend(more);
        }
        String::from_utf8(bytes).unwrap()
    };
    let table = file(Format::Csv).await;
    assert_eq!(table.matches(",this event can't be read,").count(), 3, "{table}");

    let lines = file(Format::Jsonl).await;
    let bad = lines.lines().find(|line| line.starts_with("{\"unreadable\":{\"sequence\":7,")).unwrap();
    let (_, after) = lines.split_once(bad).unwrap();
    assert!(after.contains("\"sequence\":8,"), "what follows stands there: {after}");
    let header = Header::read(lines.lines().next().unwrap().as_bytes()).unwrap();
    let mut verifier = Verifier::new(&header, header.public_key, Vec::new()).unwrap();
    let fault = lines.lines().skip(1).find_map(|line| verifier.read(line.as_bytes()).err()).unwrap();
    assert_eq!((fault.sequence, fault.kind), (7, FaultKind::Unreadable));
}

#[tokio::test]
async fn export_reports_a_forged_event_far_beyond_the_end() {
    let (world, cast) = world_with_cast().await;
    protect_production(&world, &cast).await;
    audit::upkeep::run(&world.system).await.unwrap();
    let forged = "INSERT INTO events (id, organization_id, sequence, at, kind, subject, happening, prominent, hash) \
                  SELECT organization_id, organization_id, 5000, at, kind, subject, happening, prominent, hash \
                  FROM events WHERE organization_id = ACME AND sequence = 7";
    run_sql(&tampering_connection(&world).await, &[forged]).await;
    let mut export = export::begin(&world.system, &cast.di, &AuditFilter::default(), Format::Jsonl).await.unwrap();
    let mut bytes = Vec::new();
    while let Some(more) = export.next().await.unwrap() {
        bytes.extend(more);
    }
    let lines = String::from_utf8(bytes).unwrap();
    let header = Header::read(lines.lines().next().unwrap().as_bytes()).unwrap();
    let mut verifier = Verifier::new(&header, header.public_key, Vec::new()).unwrap();
    let fault = lines.lines().skip(1).find_map(|line| verifier.read(line.as_bytes()).err()).unwrap();
    assert_eq!((fault.sequence, fault.kind), (header.head.sequence + 1, FaultKind::Unreadable));
    assert!(fault.description.contains("has events up to #5000"), "{fault}");
}

#[tokio::test]
async fn column_value_of_the_wrong_type_hides_no_other_event_on_sqlite() {
    let (world, cast, _, intruder) = world_with_unreadable_events().await;
    // PostgreSQL enforces column types, so only SQLite can store such a value.
    if world.database.url.starts_with("sqlite") {
        run_sql(&intruder, &["UPDATE events SET actor_id = 'Mallory' WHERE organization_id = ACME AND sequence = 9"])
            .await;
        let events = list_events(&world, &cast).await;
        assert_eq!(unreadable_events(&events).iter().map(|event| event.sequence).filter(|at| *at < 10).max(), Some(9));
    }
}
