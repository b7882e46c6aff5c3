//! Query plans of the audit timeline. Each page is read from an index in page order, so neither database scans or sorts
//! the whole log.

use crate::support::{SampleOrganization, World, WorldTemplate, world_with_cast};
use crate::timeline::Timeline;
use chrono::TimeDelta;
use governance::Place;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::organization::resources::Target;
use governance::samples::noon;
use sea_orm::sea_query::SelectStatement;
use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};
use service::store::Tx;
use service::store::audit::log::Cursor;
use service::store::audit::log::search::{EventCriteria, ScanBounds, scans, select, select_listed, select_within};
use service::store::organization::first_approval;

async fn world_with_large_log() -> (World, SampleOrganization) {
    static TEMPLATE: WorldTemplate<SampleOrganization> = WorldTemplate::new();
    TEMPLATE.copy(create_large_log()).await
}

async fn create_large_log() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let members = [cast.el.member, cast.ana.member, cast.bo.member, cast.cy.member];
    let staging = Target { project: Some(cast.api), environment: Some(cast.staging), cluster: None };
    let production = Target { environment: Some(cast.production), cluster: Some(cast.eu_1), ..staging };
    Timeline {
        organization: cast.organization,
        actors: &members,
        places: &[Target::ORGANIZATION, Target::ORGANIZATION, staging, production],
        count: 20_000,
        until: noon(),
    }
    .write(&world.system.store)
    .await;
    (world, cast)
}

pub async fn plan(tx: &Tx, query: &SelectStatement) -> Vec<String> {
    let backend = tx.get_database_backend();
    let statement = backend.build(query);
    let (explain, column) = match backend {
        DatabaseBackend::Postgres => ("EXPLAIN", 0),
        _ => ("EXPLAIN QUERY PLAN", 3),
    };
    let sql = format!("{explain} {}", statement.sql);
    let statement = Statement::from_sql_and_values(backend, sql, statement.values.unwrap().0);
    let rows = tx.query_all_raw(statement).await.unwrap();
    rows.into_iter().map(|row| row.try_get_by_index(column).unwrap()).collect()
}

fn has_table_scan(plan: &[String]) -> bool {
    plan.iter().any(|line| line.starts_with("SCAN events") || line.contains("Seq Scan on events"))
}

fn has_sort(plan: &[String]) -> bool {
    plan.iter().any(|line| line.contains("TEMP B-TREE") || line.contains("Sort Key"))
}

#[tokio::test]
async fn each_filter_uses_its_own_index_without_sorting() {
    let (world, cast) = world_with_large_log().await;
    let tx = world.system.store.read().await.unwrap();
    let at = |place| EventCriteria { targets: vec![[place].into()], ..EventCriteria::default() };
    let kind = EventCriteria { kinds: vec![EventKind::RequestApproved], ..EventCriteria::default() };
    let day = EventCriteria {
        from: Some(noon() - TimeDelta::days(3)),
        until: Some(noon() - TimeDelta::days(2)),
        ..EventCriteria::default()
    };
    let session = Timeline::session_id(0).map(BreakGlassSessionId);
    let text = Some("part 13".to_owned());
    for (criteria, index) in [
        (EventCriteria::default(), "events_organization_id_sequence"),
        (EventCriteria { text: text.clone(), ..EventCriteria::default() }, "events_organization_id_sequence"),
        (
            EventCriteria { actor: Some(cast.ana.member), ..EventCriteria::default() },
            "events_organization_id_actor_id_sequence",
        ),
        (kind.clone(), "events_organization_id_kind_sequence"),
        (EventCriteria { text: text.clone(), ..kind.clone() }, "events_organization_id_kind_sequence"),
        (at(Place::Project(cast.api)), "events_project"),
        (at(Place::Environment(cast.production)), "events_environment"),
        (at(Place::Cluster(cast.eu_1)), "events_cluster"),
        (
            EventCriteria { request: Some(RequestId(Timeline::request_id(99))), ..EventCriteria::default() },
            "events_request_id_sequence",
        ),
        (EventCriteria { session, ..EventCriteria::default() }, "events_session"),
        (EventCriteria { prominent: true, ..EventCriteria::default() }, "events_prominent"),
        (day.clone(), "events_organization_id_at_sequence"),
        (EventCriteria { until: None, ..day.clone() }, "events_organization_id_at_sequence"),
        (EventCriteria { text, ..day.clone() }, "events_organization_id_at_sequence"),
    ] {
        let behind = Cursor::for_event(&criteria, noon() - TimeDelta::days(2), 15_000);
        for after in [None, Some(behind)] {
            let scans = scans(cast.organization, &criteria, &ScanBounds { after, limit: 51 });
            let seen = plan(&tx, &scans[0]).await;
            assert!(!has_table_scan(&seen), "{criteria:?} behind {after:?}: {seen:#?}");
            // A request has so few events that PostgreSQL can choose to sort them.
            assert!(!has_sort(&seen) || criteria.request.is_some(), "{criteria:?} behind {after:?}: {seen:#?}");
            if tx.get_database_backend() == DatabaseBackend::Sqlite {
                assert!(seen[0].contains(&format!("USING INDEX {index} ")), "{criteria:?} behind {after:?}: {seen:#?}");
            }
        }
    }
}

#[tokio::test]
async fn events_of_a_persons_pipelines_are_read_in_page_order() {
    let (world, cast) = world_with_large_log().await;
    let member = cast.ana.member;
    world
        .execute_sql("INSERT INTO related_events SELECT actor_id, sequence, at, organization_id FROM events WHERE sequence > 1000")
        .await;
    world.execute_sql("ANALYZE").await;
    let tx = world.system.store.read().await.unwrap();
    for from in [None, Some(noon() - TimeDelta::days(9))] {
        let criteria = EventCriteria { actor: Some(member), from, ..EventCriteria::default() };
        let seen = plan(&tx, &scans(cast.organization, &criteria, &ScanBounds { after: None, limit: 51 })[1]).await;
        assert!(!has_table_scan(&seen) && !has_sort(&seen), "{criteria:?}: {seen:#?}");
    }
}

#[tokio::test]
async fn combined_filters_avoid_a_table_scan() {
    let (world, cast) = world_with_large_log().await;
    let tx = world.system.store.read().await.unwrap();
    let kinds = vec![EventKind::RequestApproved, EventKind::RequestCommented, EventKind::TeamCreated];
    let targets = vec![[Place::Project(cast.api)].into()];
    let several = EventCriteria { kinds, ..EventCriteria::default() };
    for criteria in [
        several.clone(),
        EventCriteria { prominent: true, ..several.clone() },
        EventCriteria { actor: Some(cast.ana.member), ..several.clone() },
        EventCriteria { targets: targets.clone(), ..several.clone() },
        EventCriteria { targets: targets.clone(), actor: Some(cast.ana.member), ..EventCriteria::default() },
        EventCriteria { targets, from: Some(noon() - TimeDelta::days(3)), ..several },
    ] {
        let bounds = ScanBounds { after: None, limit: 51 };
        let listed = select_listed(cast.organization, &criteria, &bounds, &(1_001..1_200).collect());
        let mut seen = plan(&tx, &select(cast.organization, &criteria, &bounds)).await;
        seen.extend(plan(&tx, &listed).await);
        assert!(!has_table_scan(&seen), "{criteria:?}: {seen:#?}");
    }
}

#[tokio::test]
async fn export_reads_a_sequence_range_with_any_filter() {
    let (world, cast) = world_with_large_log().await;
    let tx = world.system.store.read().await.unwrap();
    let day = EventCriteria { from: Some(noon() - TimeDelta::days(3)), ..EventCriteria::default() };
    let actor = EventCriteria { actor: Some(cast.ana.member), prominent: true, ..day.clone() };
    for criteria in [EventCriteria::default(), day, actor] {
        let seen = plan(&tx, &select_within(cast.organization, &criteria, 5_000, 6_000)).await;
        assert!(!has_table_scan(&seen), "{criteria:?}: {seen:#?}");
        assert!(seen.concat().contains("events_organization_id_sequence"), "{criteria:?}: {seen:#?}");
    }
}

#[tokio::test]
async fn first_approval_query_uses_indexes() {
    let (world, cast) = world_with_large_log().await;
    let tx = world.system.store.read().await.unwrap();
    let seen = plan(&tx, &first_approval::select(cast.organization)).await;
    assert!(!has_table_scan(&seen) && !has_sort(&seen), "{seen:#?}");
    assert!(seen.concat().contains("events_request_id_sequence"), "{seen:#?}");
}
