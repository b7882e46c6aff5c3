//! Full disks and database outages: acknowledged writes are never lost, and the server recovers without a restart. If a
//! failover does lose data, the caches drop it too.

use crate::audit::chain::helpers::{run_sql, tampering_connection};
use crate::database::live::{another_process, bind_production_policy, deploy};
use crate::support::database::Database;
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::wire::directory::TeamBody;
use governance::wire::policies::BindBody;
use sea_orm::ConnectionTrait;
use service::live::sequence;
use service::search::search;
use service::store::{Outage, Store};
use service::{Error, bindings, directory, policies, requests, restores};
use std::time::{Duration, Instant};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

async fn add_team(world: &World, cast: &SampleOrganization, name: &str) -> Result<(), Error> {
    let body = TeamBody { name: name.into(), members: Vec::new() };
    directory::teams::create(&world.system, &cast.di, body, None).await.map(drop)
}

/// Limits the SQLite database to `pages` pages. The limit is per connection, so this sets it on all of them.
async fn set_page_limit(store: &Store, pages: u32) {
    let mut all = Vec::new();
    for _ in 0..16 {
        all.push(store.read().await.unwrap());
    }
    for connection in &all {
        connection.execute_unprepared(&format!("PRAGMA max_page_count = {pages}")).await.unwrap();
    }
    store.write().await.unwrap().execute_unprepared(&format!("PRAGMA max_page_count = {pages}")).await.unwrap();
}

const UNLIMITED_PAGES: u32 = 1 << 30;

fn insert_blob_sql(id: &str, size: u32) -> String {
    let row = format!("'{id}', zeroblob({size}), '1970-01-01', '1970-01-01'");
    format!("INSERT INTO web_sessions (id, data, created_at, expires_at) VALUES ({row})")
}

/// Fills the free space in the database's existing pages.
async fn fill_free_space(store: &Store, round: usize) {
    let mut number = 0;
    for size in [100_000, 10_000, 1_000] {
        loop {
            number += 1;
            let row = insert_blob_sql(&format!("filler-{round}-{number}"), size);
            let tx = store.write().await.unwrap();
            if tx.execute_unprepared(&row).await.is_err() || tx.commit().await.is_err() {
                break;
            }
        }
        set_page_limit(store, 1).await;
    }
}

#[tokio::test]
async fn writes_acknowledged_during_and_after_a_full_disk_are_durable() {
    let (world, cast) = world_with_cast().await;
    // Only SQLite can roll back a transaction without the driver noticing.
    if !world.database.url.starts_with("sqlite") {
        return;
    }
    let store = &world.system.store;
    let mut kept = Vec::new();
    for round in 0..3 {
        // SQLite raises a limit of 1 to the current size, so the database can't grow.
        set_page_limit(store, 1).await;
        fill_free_space(store, round).await;
        let mut refused = 0;
        for number in 0..500 {
            let name = format!("full {round} {number}");
            match add_team(&world, &cast, &name).await {
                Ok(()) => kept.push(name),
                Err(Error::Unavailable(Outage::Full)) => refused += 1,
                Err(other) => panic!("{other:?}"),
            }
            if refused == 3 {
                break;
            }
            // A read in between must not end up in an abandoned transaction.
            directory::teams::list(&world.system, &cast.di).await.unwrap();
            if refused > 0 {
                set_page_limit(store, 1).await;
            }
        }
        assert_eq!(refused, 3, "the disk is full");
        set_page_limit(store, 1).await;
        assert!(!store.has_room().await.unwrap());

        set_page_limit(store, UNLIMITED_PAGES).await;
        assert!(store.has_room().await.unwrap(), "it heals without a restart");
        for number in 0..20 {
            let name = format!("free {round} {number}");
            add_team(&world, &cast, &name).await.unwrap();
            kept.push(name);
        }
    }
    // Check durability through a separate connection pool.
    let other = Store::connect(&world.database.url).await.unwrap();
    let seen = other.read().await.unwrap();
    for name in &kept {
        let sql = format!("SELECT 1 FROM teams WHERE name = '{name}'");
        let rows = seen.query_all_raw(sea_orm::Statement::from_string(seen.get_database_backend(), sql)).await.unwrap();
        assert_eq!(rows.len(), 1, "{name} was acknowledged");
    }
}

#[tokio::test]
async fn full_disk_fails_every_writer_of_a_group_commit_with_an_outage() {
    let database = Database::create().await;
    if !database.url.starts_with("sqlite") {
        return;
    }
    let store = Store::connect(&database.url).await.unwrap();
    let small = store.write().await.unwrap();
    // SQLite raises a limit of 1 to the current size, so the database can't grow.
    small.execute_unprepared("PRAGMA max_page_count = 1").await.unwrap();
    small.execute_unprepared(&insert_blob_sql("small", 100)).await.unwrap();
    // Both writers share a transaction, and a full disk rolls back all of it.
    let large = async {
        let tx = store.write().await.unwrap();
        tx.execute_unprepared(&insert_blob_sql("large", 1_000_000)).await.map_err(Error::from).map(drop)
    };
    let (small, large) = tokio::join!(small.commit(), large);
    assert!(matches!(large, Err(Error::Unavailable(Outage::Full))), "{large:?}");
    // The reported kind of outage is the last one that the process saw, so it can vary.
    assert!(matches!(small, Err(Error::Unavailable(_))), "{small:?}");
}

#[tokio::test]
async fn free_space_check_does_not_roll_back_a_concurrent_write() {
    let database = Database::create().await;
    if !database.url.starts_with("sqlite") {
        return;
    }
    let store = Store::connect(&database.url).await.unwrap();
    set_page_limit(&store, 1).await;
    let tx = store.write().await.unwrap();
    let full: Error = tx.execute_unprepared(&insert_blob_sql("large", 1_000_000)).await.unwrap_err().into();
    assert!(matches!(full, Error::Unavailable(Outage::Full)), "{full:?}");
    drop(tx);
    set_page_limit(&store, 1).await;
    let small = store.write().await.unwrap();
    small.execute_unprepared(&insert_blob_sql("small", 100)).await.unwrap();
    let (kept, room) = tokio::join!(small.commit(), store.has_room());
    kept.unwrap();
    room.unwrap();
}

/// A TCP proxy that forwards connections to the database until it's dropped.
struct DatabaseProxy {
    url: String,
    tasks: JoinSet<()>,
}

impl DatabaseProxy {
    async fn start(database: &Database) -> Self {
        let (before, rest) = database.url.split_once('@').unwrap();
        let (address, name) = rest.split_once('/').unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("{before}@{}/{name}", listener.local_addr().unwrap());
        let mut passing = JoinSet::new();
        let address = address.to_owned();
        passing.spawn(async move {
            let mut open = JoinSet::new();
            loop {
                let (mut client, _) = listener.accept().await.unwrap();
                let mut server = TcpStream::connect(&address).await.unwrap();
                open.spawn(async move {
                    let _ = tokio::io::copy_bidirectional(&mut client, &mut server).await;
                });
            }
        });
        Self { url, tasks: passing }
    }
}

#[tokio::test]
async fn unreachable_postgresql_is_reported_within_seconds() {
    let (world, _) = world_with_cast().await;
    if world.database.url.starts_with("sqlite") {
        return;
    }
    let mut wire = DatabaseProxy::start(&world.database).await;
    let store = Store::connect(&wire.url).await.unwrap();
    store.read().await.unwrap();
    wire.tasks.shutdown().await;
    let started = Instant::now();
    let away = store.read().await.unwrap_err();
    assert!(matches!(away, Error::Unavailable(Outage::Unreachable)), "{away:?}");
    assert!(started.elapsed() < Duration::from_secs(10), "{:?}", started.elapsed());
}

#[tokio::test]
async fn connections_terminated_by_the_database_are_replaced() {
    let (world, cast) = world_with_cast().await;
    if world.database.url.starts_with("sqlite") {
        return;
    }
    let other = sea_orm::Database::connect(&world.database.url).await.unwrap();
    for round in 0..5 {
        let end = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                   WHERE datname = current_database() AND pid <> pg_backend_pid()";
        other.execute_unprepared(end).await.unwrap();
        add_team(&world, &cast, &format!("team {round}")).await.unwrap();
    }
}

#[tokio::test]
async fn requests_that_a_failover_lost_are_not_counted_or_found_any_more() {
    let (world, cast) = world_with_cast().await;
    bind_production_policy(&world, &cast).await;
    let intruder = tampering_connection(&world).await;
    let kept = deploy(&world.system, &cast.el).await.number;
    let events = sequence(&world.system, &cast.el).await.unwrap();
    let lose = [
        format!("DELETE FROM events WHERE organization_id = ACME AND sequence > {events}"),
        format!("DELETE FROM requests WHERE organization_id = ACME AND number > {kept}"),
        "DELETE FROM pending_policies WHERE request_id NOT IN (SELECT id FROM requests)".to_owned(),
        format!(
            "UPDATE organizations SET event_sequence = {events}, request_sequence = {kept}, \
             event_at = (SELECT max(at) FROM events WHERE organization_id = organizations.id) WHERE name = 'Acme'"
        ),
    ];
    let lose_all = async || {
        run_sql(&intruder, &lose.each_ref().map(String::as_str)).await;
        world.clock.advance(chrono::TimeDelta::minutes(1));
    };
    // Another process opens fewer, as many or more requests than were lost. The new requests reuse the lost numbers.
    for opened in 0..3 {
        deploy(&world.system, &cast.el).await;
        assert_eq!(requests::counts(&world.system, &cast.el).await.unwrap().mine, 2);
        assert_eq!(search(&world.system, &cast.el, "fix").await.unwrap().requests.len(), 2);
        lose_all().await;
        let other = another_process(&world).await;
        for _ in 0..opened {
            deploy(&other, &cast.cy).await;
        }
        let counts = requests::counts(&other, &cast.el).await.unwrap();
        assert_eq!((counts.mine, counts.pending), (1, 1 + opened));
        assert_eq!(requests::counts(&world.system, &cast.el).await.unwrap(), counts, "{opened}");
        let found = search(&other, &cast.el, "fix").await.unwrap();
        assert_eq!(search(&world.system, &cast.el, "fix").await.unwrap(), found, "{opened}");
        lose_all().await;
    }
}

#[tokio::test]
async fn policy_version_lost_in_a_restore_is_evicted_from_the_cache() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let body = serde_json::json!({ "name": "Gate", "scope": "organization", "actions": ["release.deploy"],
        "approvers": { "users": ["Ana"] } });
    let policy = policies::create(system, &cast.di, &serde_json::from_value(body).unwrap(), None).await.unwrap().id;
    let binding = BindBody { policy: policy.to_string(), organization: Some(true), ..BindBody::default() };
    bindings::bind(system, &cast.di, &binding, "", None).await.unwrap();
    let events = sequence(system, &cast.el).await.unwrap();
    let lost = deploy(system, &cast.el).await.number;
    assert_eq!(requests::counts(system, &cast.ana).await.unwrap().waiting_for_me, 1);

    // After the restore, the same version of the policy is saved with another approver.
    let (ana, bo) = (cast.ana.member, cast.bo.member);
    let restore = [
        format!("DELETE FROM events WHERE organization_id = ACME AND sequence > {events}"),
        format!("DELETE FROM requests WHERE organization_id = ACME AND number = {lost}"),
        "DELETE FROM pending_policies".to_owned(),
        format!("UPDATE policy_versions SET template = replace(template, '{ana}', '{bo}')"),
        format!(
            "UPDATE organizations SET event_sequence = {events}, request_sequence = {lost} - 1, \
             facts_version = id, policies_version = id, \
             event_at = (SELECT max(at) FROM events WHERE organization_id = organizations.id) WHERE name = 'Acme'"
        ),
    ];
    run_sql(&tampering_connection(&world).await, &restore.each_ref().map(String::as_str)).await;
    world.clock.advance(chrono::TimeDelta::minutes(1));
    deploy(&another_process(&world).await, &cast.el).await;
    for (who, waiting) in [(&cast.ana, 0), (&cast.bo, 1)] {
        assert_eq!(requests::counts(system, who).await.unwrap().waiting_for_me, waiting);
    }
}

#[tokio::test]
async fn process_that_sees_its_log_go_back_records_a_restore_before_any_write() {
    let (world, cast) = world_with_cast().await;
    if world.database.url.starts_with("sqlite") {
        return;
    }
    let (system, other) = (&world.system, &another_process(&world).await);
    let events = sequence(system, &cast.el).await.unwrap();
    assert!(!restores::record_if_log_went_back(system).await.unwrap());
    add_team(&world, &cast, "lost").await.unwrap();
    assert!(!restores::record_if_log_went_back(other).await.unwrap());

    world.clock.advance(chrono::TimeDelta::minutes(1));
    let fail_over = [
        &format!("DELETE FROM events WHERE organization_id = ACME AND sequence > {events}"),
        &format!("UPDATE organizations SET event_sequence = {events} WHERE name = 'Acme'"),
        "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity \
         WHERE datname = current_database() AND state = 'idle' AND pid <> pg_backend_pid()",
    ];
    run_sql(&tampering_connection(&world).await, &fail_over).await;
    assert!(matches!(add_team(&world, &cast, "too early").await, Err(Error::Unavailable(_))));
    assert!(restores::record_if_log_went_back(system).await.unwrap());
    assert!(!restores::record_if_log_went_back(other).await.unwrap(), "one restore is enough");
    assert!(restores::unchecked_since(system, &cast.di).await.unwrap().is_some());
    add_team(&world, &cast, "afterwards").await.unwrap();
}

#[tokio::test]
async fn small_pool_serves_many_readers_and_closes_its_spare_connections() {
    let (world, _) = world_with_cast().await;
    if world.database.url.starts_with("sqlite") {
        return;
    }
    let separator = if world.database.url.contains('?') { '&' } else { '?' };
    let store = Store::connect_with_limit(&format!("{}{separator}application_name=small", world.database.url), 9)
        .await
        .unwrap();
    let count_connections = async || {
        let sql =
            "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'small'";
        let tx = world.system.store.read().await.unwrap();
        let row = tx.query_one_raw(sea_orm::Statement::from_string(tx.get_database_backend(), sql)).await.unwrap();
        row.unwrap().try_get_by_index::<i64>(0).unwrap()
    };
    let read = async |_| store.read().await.unwrap().execute_unprepared("SELECT pg_sleep(0.05)").await.unwrap();
    futures::future::join_all((0..24).map(read)).await;
    assert!((3..=8).contains(&count_connections().await));
    let settle = async {
        while count_connections().await > 2 {
            store.close_spare_connections().await.unwrap();
        }
    };
    tokio::time::timeout(Duration::from_secs(30), settle).await.unwrap();
}
