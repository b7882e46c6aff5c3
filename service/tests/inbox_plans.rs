//! Query plans of the inbox: loading a page never scans a whole table, however many requests there are.

use crate::history::History;
use crate::support::{Cast, World, world_with_cast};
use chrono::TimeDelta;
use governance::policy::{Matched, Mode, Policy};
use governance::request::{STALE_AFTER, StateName};
use governance::samples::{noon, production_gate_body};
use governance::{ActionType, Target};
use sea_orm::{ConnectionTrait, DatabaseBackend, QueryOrder, QueryTrait, Statement};
use service::directory::members;
use service::policies;
use service::store::cache::open_requests::Approvable;
use service::store::cache::search_index;
use service::store::entities::requests::Column;
use service::store::requests::{select_approved_by_some, select_belonging, select_due};
use service::store::search::{self, Criteria, Order, Part, States, Text};
use service::store::superseding::select_older;
use service::store::{Store, Tx, facts, insights};
use uuid::Uuid;

/// Creates 10,000 requests, of which 500 are pending.
async fn busy() -> (World, Cast, Policy) {
    let (world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap().id;
    let facts = facts::load(&world.system.store.read().await.unwrap(), cast.organization).await.unwrap();
    let frozen = facts.policies.policy(policy).unwrap().clone();
    let staging = Target { project: Some(cast.api), environment: Some(cast.staging), ..Target::default() };
    History {
        organization: cast.organization,
        requesters: &[cast.el.member, cast.ana.member, cast.bo.member, cast.cy.member],
        targets: &[Target { environment: Some(cast.production), ..staging }, staging, Target::default()],
        matched: &[Matched { policy: frozen.clone(), bindings: Vec::new(), mode: Mode::Enforce }],
        count: 10_000,
        pending: |newer| newer < 1_000 && newer % 2 == 0,
        until: noon(),
    }
    .write(&world.system.store)
    .await;
    let tx = world.system.store.write().await.unwrap();
    if tx.get_database_backend() == DatabaseBackend::Postgres {
        tx.execute_unprepared("ANALYZE").await.unwrap();
    }
    tx.commit().await.unwrap();
    (world, cast, frozen)
}

/// Returns the lines of a statement's query plan.
pub async fn plan(tx: &Tx, statement: Statement) -> Vec<String> {
    let (explain, column) = match tx.get_database_backend() {
        DatabaseBackend::Postgres => ("EXPLAIN", 0),
        _ => ("EXPLAIN QUERY PLAN", 3),
    };
    let sql = format!("{explain} {}", statement.sql);
    let values = statement.values.unwrap();
    let statement = Statement::from_sql_and_values(tx.get_database_backend(), sql, values.0);
    let rows = tx.query_all_raw(statement).await.unwrap();
    rows.into_iter().map(|row| row.try_get_by_index(column).unwrap()).collect()
}

pub fn scans(plan: &[String]) -> bool {
    plan.iter().any(|line| line.starts_with("SCAN ") || line.contains("Seq Scan on"))
}

pub fn sorts(plan: &[String]) -> bool {
    plan.iter().any(|line| line.contains("TEMP B-TREE FOR ORDER BY") || line.contains("Sort Key"))
}

#[tokio::test]
async fn no_page_of_the_inbox_scans_a_table_and_no_tab_sorts() {
    let (world, cast, policy) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    let roster = facts::roster(&tx, cast.organization).await.unwrap();
    let approvable = Approvable::by(&tx, cast.organization, cast.ana.member, &roster).await.unwrap();
    assert_eq!((approvable.others.len(), approvable.own.len()), (1, 0));

    let pending = Criteria { states: States::Pending, ..Criteria::default() };
    let decided = Criteria { states: States::Decided, ..Criteria::default() };
    let waiting = Criteria { can_approve: Some((true, approvable)), ..pending.clone() };
    let mine = Criteria { requester: Some(cast.ana.member), ..Criteria::default() };
    let (api, production) = (vec![cast.api.0], vec![cast.production.0]);
    let text = Text { part: "part 13 of".into(), ..Text::default() };
    for criteria in [
        waiting.clone(),
        pending.clone(),
        decided.clone(),
        Criteria::default(),
        mine.clone(),
        Criteria { stale_before: Some(noon() - STALE_AFTER), ..pending.clone() },
        Criteria { places: vec![api.clone()], text: Some(text.clone()), ..pending.clone() },
        Criteria { kind: Some(ActionType::Release), ..waiting.clone() },
        Criteria { places: vec![production.clone(), api.clone()], ..decided.clone() },
        Criteria { policy: Some(policy.id), ..decided.clone() },
        Criteria { policy: Some(policy.id), ..pending.clone() },
        Criteria { kind: Some(ActionType::Security), ..decided.clone() },
        Criteria { states: States::Only(StateName::Approved), ..Criteria::default() },
        Criteria { states: States::Only(StateName::Expired), ..mine.clone() },
        Criteria { text: Some(text), ..decided.clone() },
    ] {
        for order in Order::ALL {
            let part = Part { order, after: None, limit: 51 };
            let select = |part: &Part| search::select(cast.organization, &criteria, part, noon());
            let backend = tx.get_database_backend();
            let seen = plan(&tx, backend.build(&select(&part))).await;
            assert!(!scans(&seen), "{criteria:?} by {}: {seen:#?}", order.word());
            let tab = [&waiting, &pending, &decided].contains(&&criteria);
            assert!(!tab || !sorts(&seen), "{criteria:?} by {}: {seen:#?}", order.word());
            let after = Some(order.cursor(5_000, governance::Risk::High));
            let seen = plan(&tx, backend.build(&select(&Part { after, ..part }))).await;
            assert!(!scans(&seen), "the next page of {criteria:?} by {}: {seen:#?}", order.word());
        }
        // The query for break-glass requests, which are listed first.
        let few = search::select_few(cast.organization, &criteria, &[Uuid::now_v7(), Uuid::now_v7()], noon());
        let seen = plan(&tx, few.build(tx.get_database_backend())).await;
        assert!(
            seen.iter().any(|line| line.contains("requests_pkey") || line.contains("autoindex_requests")),
            "{seen:#?}"
        );
    }
}

#[tokio::test]
async fn expired_requests_are_read_along_their_state() {
    let (world, cast, _) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    let asked = Criteria { states: States::Only(StateName::Expired), ..Criteria::default() };
    let decade = TimeDelta::days(3_650);
    let all_due = search::narrowed(&tx, &asked, noon() + decade).await.unwrap();
    assert_eq!(*all_due, asked, "requests that are due count as expired, too");
    let expired = search::narrowed(&tx, &asked, noon() - decade).await.unwrap();
    assert_eq!(expired.states, States::RecordedExpired, "none is due");
    let select =
        search::select(cast.organization, &expired, &Part { order: Order::Newest, after: None, limit: 51 }, noon());
    let seen = plan(&tx, tx.get_database_backend().build(&select)).await;
    // PostgreSQL picks the index from its statistics.
    let by_state =
        seen.iter().any(|line| line.contains("state=?")) || tx.get_database_backend() == DatabaseBackend::Postgres;
    assert!(by_state && !scans(&seen), "{seen:#?}");
}

#[tokio::test]
async fn a_deactivation_that_blocks_nothing_reads_no_request() {
    let (world, cast, _) = busy().await;
    let impact = || members::impact_of_deactivation(&world.system, &cast.di, cast.el.member);
    assert!(impact().await.unwrap().is_empty());
    let before = world.system.store.statements();
    assert!(impact().await.unwrap().is_empty());
    assert_eq!(world.system.store.statements() - before, 1, "only the organization's row");
}

#[tokio::test]
async fn upkeep_looks_at_what_is_pending_alone() {
    let (world, _, _) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let reviewed = [StateName::Pending, StateName::Approved].map(|state| select_approved_by_some(state).build(backend));
    for statement in reviewed.into_iter().chain([select_due(noon(), 200).build(backend)]) {
        let seen = plan(&tx, statement).await;
        assert!(!scans(&seen), "{seen:#?}");
    }
}

#[tokio::test]
async fn a_search_reads_only_the_requests_that_it_does_not_know() {
    let (world, cast, _) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    // Request numbers start at 1,000.
    let newer = search_index::select(cast.organization, 10_900).build(tx.get_database_backend());
    let seen = plan(&tx, newer).await;
    assert!(!scans(&seen), "{seen:#?}");
}

#[tokio::test]
async fn a_rare_text_finds_what_the_database_would_on_every_page() {
    let (world, cast, _) = busy().await;
    // Request numbers run from 1,000 to 10,999. With the second counter, those up to 10,130 are too old for the
    // in-memory index.
    for counter in [10_999, 110_130] {
        let tx = world.system.store.write().await.unwrap();
        tx.execute_unprepared(&format!("UPDATE organizations SET request_sequence = {counter}")).await.unwrap();
        let long = format!("{} rare", "x".repeat(400));
        for (reason, which) in [("A RARE one", "number % 101 = 0"), (&long, "number % 997 = 0")] {
            tx.execute_unprepared(&format!("UPDATE requests SET reason = '{reason}' WHERE {which}")).await.unwrap();
        }
        tx.commit().await.unwrap();
        // Simulate another process, whose search index is still empty.
        let store = Store::connect(&world.database.url).await.unwrap();
        let tx = store.read().await.unwrap();
        let text = Some(Text { part: "rare".into(), number: Some(10_501), ..Text::default() });
        for states in [States::All, States::Pending, States::Decided] {
            let criteria = Criteria { states, text: text.clone(), ..Criteria::default() };
            for order in Order::ALL {
                let all =
                    search::select(cast.organization, &criteria, &Part { order, after: None, limit: 500 }, noon());
                let all = tx.query_all(&all).await.unwrap();
                let expected: Vec<i64> = all.iter().map(|row| row.try_get_by("number").unwrap()).collect();
                assert!(expected.len() > 4);
                let (mut found, mut part) = (Vec::new(), Part { order, after: None, limit: 4 });
                loop {
                    let page = search::find(&tx, cast.organization, &criteria, &part, noon()).await.unwrap();
                    let Some(last) = page.last() else { break };
                    part.after = Some(order.cursor(last.number, last.definition.risk));
                    found.extend(page.iter().map(|request| i64::try_from(request.number).unwrap()));
                }
                assert_eq!(found, expected, "{criteria:?} by {} with {counter}", order.word());
            }
        }
    }
}

#[tokio::test]
async fn a_rare_text_is_looked_up_in_memory_which_follows_the_database() {
    let (world, cast, _) = busy().await;
    let store = &world.system.store;
    let change = async |statements: &[&str]| {
        let tx = store.write().await.unwrap();
        for statement in statements {
            tx.execute_unprepared(statement).await.unwrap();
        }
        tx.commit().await.unwrap();
    };
    let found = async |tx: &Tx| {
        let criteria = Criteria { text: Some(Text { part: "rare".into(), ..Text::default() }), ..Criteria::default() };
        let part = Part { order: Order::Oldest, after: None, limit: 51 };
        let found = search::find(tx, cast.organization, &criteria, &part, noon()).await.unwrap();
        found.into_iter().map(|request| request.number).collect::<Vec<_>>()
    };
    let rare = |number| format!("UPDATE requests SET reason = 'Rare' WHERE number = {number}");
    change(&[&rare(10_999), "UPDATE organizations SET request_sequence = 10999"]).await;
    assert_eq!(found(&store.read().await.unwrap()).await, [10_999]);

    // Only an erasure changes a reason. Without one, the index keeps the old text of request 5,000 and doesn't find it.
    change(&[&rare(5_000)]).await;
    let before_erasure = store.read().await.unwrap();
    assert_eq!(found(&before_erasure).await, [10_999]);

    change(&[&rare(6_000), "UPDATE organizations SET erased_people = 1"]).await;
    assert_eq!(found(&store.read().await.unwrap()).await, [5_000, 6_000, 10_999]);
    assert_eq!(found(&before_erasure).await, [5_000, 10_999]);
    assert_eq!(found(&store.read().await.unwrap()).await, [5_000, 6_000, 10_999]);
}

#[tokio::test]
async fn a_policy_that_never_applied_is_found_without_the_history() {
    let (world, cast, _) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    let seen = plan(&tx, insights::select_never_applied(cast.organization).build(tx.get_database_backend())).await;
    let reads_all = |line: &String| line.contains("request_policies") && scans(std::slice::from_ref(line));
    assert!(!seen.iter().any(reads_all), "{seen:#?}");
}

#[tokio::test]
async fn requests_that_belong_together_are_found_without_the_history() {
    let (world, Cast { organization, .. }, _) = busy().await;
    let tx = world.system.store.write().await.unwrap();
    // Simulate a target with many finished requests and no pending ones.
    tx.execute_unprepared("UPDATE requests SET aim = 'release.deploy' WHERE deadline IS NULL").await.unwrap();
    if tx.get_database_backend() == DatabaseBackend::Postgres {
        tx.execute_unprepared("ANALYZE requests").await.unwrap();
    }
    let older = select_older(organization, "release.deploy".to_owned(), 20_000, noon()).order_by_desc(Column::Number);
    for (query, index) in [
        (select_belonging(organization, Column::ResubmissionOf, Uuid::now_v7()), "requests_resubmitted"),
        (select_belonging(organization, Column::SessionId, Uuid::now_v7()), "requests_bypassed"),
        (older, "requests_waiting_for_same"),
    ] {
        let seen = plan(&tx, query.build(tx.get_database_backend())).await;
        assert!(seen.iter().any(|line| line.contains(index)), "{seen:#?}");
    }
}
