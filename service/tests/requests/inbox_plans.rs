//! Query plans of the inbox: loading a page never scans a whole table, however many requests there are.

use crate::history::History;
use crate::support::{SampleOrganization, World, WorldTemplate, world_with_cast};
use chrono::TimeDelta;
use governance::policy::{Mode, Policy, PolicyMatch};
use governance::request::{STALE_AFTER, StateName};
use governance::samples::{noon, production_gate_body};
use governance::support::search_terms::SearchTerms;
use governance::{ActionType, Target};
use sea_orm::sea_query::{PostgresQueryBuilder, SqliteQueryBuilder};
use sea_orm::{ConnectionTrait, DatabaseBackend, QueryOrder, QueryTrait, Statement};
use service::directory::members;
use service::policies;
use service::store::database::cache::open_requests::ApprovablePolicies;
use service::store::database::cache::search_index;
use service::store::entities::requests::Column;
use service::store::organization::facts;
use service::store::requests::search::{self, Order, RequestCriteria, RequestPageSpec, RequestStateFilter, TextQuery};
use service::store::requests::superseding::select_pending;
use service::store::requests::{insights, select_due, select_referring_to, select_with_probes, select_with_reviews};
use service::store::{Store, Tx};
use uuid::Uuid;

async fn world_with_many_requests() -> (World, SampleOrganization, Policy) {
    static TEMPLATE: WorldTemplate<(SampleOrganization, Policy)> = WorldTemplate::new();
    let (world, (cast, policy)) = TEMPLATE.copy(create_many_requests()).await;
    (world, cast, policy)
}

/// Creates 10,000 requests, of which 500 are pending.
async fn create_many_requests() -> (World, (SampleOrganization, Policy)) {
    let (world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap().id;
    let facts = facts::load(&world.system.store.read().await.unwrap(), cast.organization).await.unwrap();
    let frozen = facts.policies.policy(policy).unwrap().clone();
    let staging = Target { project: Some(cast.api), environment: Some(cast.staging), ..Target::default() };
    History {
        organization: cast.organization,
        requesters: &[cast.el.member, cast.ana.member, cast.bo.member, cast.cy.member],
        targets: &[Target { environment: Some(cast.production), ..staging }, staging, Target::default()],
        matched: &[PolicyMatch { policy: frozen.clone(), bindings: Vec::new(), mode: Mode::Enforce, is_guard: false }],
        count: 10_000,
        is_pending: |newer| newer < 1_000 && newer % 2 == 0,
        until: noon(),
    }
    .write(&world.system.store)
    .await;
    let tx = world.system.store.write().await.unwrap();
    if tx.get_database_backend() == DatabaseBackend::Postgres {
        // PostgreSQL scans an empty table, whatever its indexes are.
        let reruns = "INSERT INTO co_requesters (request_id, organization_id, member_id) \
            SELECT id, organization_id, requester_id FROM requests WHERE number % 5 = 0";
        tx.execute_unprepared(reruns).await.unwrap();
        tx.execute_unprepared("ANALYZE").await.unwrap();
    }
    tx.commit().await.unwrap();
    (world, (cast, frozen))
}

pub async fn query_plan(tx: &Tx, statement: Statement) -> Vec<String> {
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

pub fn has_table_scan(plan: &[String]) -> bool {
    plan.iter().any(|line| line.starts_with("SCAN ") || line.contains("Seq Scan on"))
}

pub fn has_sort_step(plan: &[String]) -> bool {
    plan.iter().any(|line| line.contains("TEMP B-TREE FOR ORDER BY") || line.contains("Sort Key"))
}

#[tokio::test]
async fn no_page_of_the_inbox_scans_a_table_and_no_tab_sorts() {
    let (world, cast, policy) = world_with_many_requests().await;
    let tx = world.system.store.read().await.unwrap();
    let roster = facts::roster(&tx, cast.organization).await.unwrap();
    let approvable = ApprovablePolicies::for_member(&tx, cast.organization, cast.ana.member, &roster).await.unwrap();
    assert_eq!((approvable.for_others_requests.len(), approvable.for_own_requests.len()), (1, 0));

    let pending = RequestCriteria { states: RequestStateFilter::Pending, ..RequestCriteria::default() };
    let decided = RequestCriteria { states: RequestStateFilter::Decided, ..RequestCriteria::default() };
    let waiting = RequestCriteria { can_approve: Some((true, approvable)), ..pending.clone() };
    let mine = RequestCriteria { requester: Some(cast.ana.member), ..RequestCriteria::default() };
    let (api, production) = (vec![cast.api.0], vec![cast.production.0]);
    let text = TextQuery { terms: SearchTerms::parse("part 13 of"), ..TextQuery::default() };
    for criteria in [
        waiting.clone(),
        pending.clone(),
        decided.clone(),
        RequestCriteria::default(),
        mine.clone(),
        RequestCriteria { stale_before: Some(noon() - STALE_AFTER), ..pending.clone() },
        RequestCriteria { resource_groups: vec![api.clone()], text: Some(text.clone()), ..pending.clone() },
        RequestCriteria { kind: Some(ActionType::Release), ..waiting.clone() },
        RequestCriteria { resource_groups: vec![production.clone(), api.clone()], ..decided.clone() },
        RequestCriteria { policy: Some(policy.id), ..decided.clone() },
        RequestCriteria { policy: Some(policy.id), ..pending.clone() },
        RequestCriteria { kind: Some(ActionType::Security), ..decided.clone() },
        RequestCriteria { states: RequestStateFilter::Only(StateName::Approved), ..RequestCriteria::default() },
        RequestCriteria { states: RequestStateFilter::Only(StateName::Expired), ..mine.clone() },
        RequestCriteria { text: Some(text), ..decided.clone() },
    ] {
        for order in Order::ALL {
            let part = RequestPageSpec { order, after: None, limit: 51 };
            let select = |part: &RequestPageSpec| search::select(cast.organization, &criteria, part, noon());
            let backend = tx.get_database_backend();
            let seen = query_plan(&tx, backend.build(&select(&part))).await;
            assert!(!has_table_scan(&seen), "{criteria:?} by {}: {seen:#?}", order.into_str());
            let tab = [&waiting, &pending, &decided].contains(&&criteria);
            assert!(!tab || !has_sort_step(&seen), "{criteria:?} by {}: {seen:#?}", order.into_str());
            let after = Some(order.cursor(5_000, governance::Risk::High));
            let seen = query_plan(&tx, backend.build(&select(&RequestPageSpec { after, ..part }))).await;
            assert!(!has_table_scan(&seen), "the next page of {criteria:?} by {}: {seen:#?}", order.into_str());
        }
        // The query for break-glass requests, which are listed first.
        let few = search::select_by_ids(cast.organization, &criteria, &[Uuid::now_v7(), Uuid::now_v7()], noon());
        let seen = query_plan(&tx, few.build(tx.get_database_backend())).await;
        assert!(
            seen.iter().any(|line| line.contains("requests_pkey") || line.contains("autoindex_requests")),
            "{seen:#?}"
        );
    }
}

#[tokio::test]
async fn reading_a_request_scans_no_other_requests() {
    let (world, cast, _) = world_with_many_requests().await;
    let tx = world.system.store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let sql = match backend {
        DatabaseBackend::Postgres => select_with_probes().to_string(PostgresQueryBuilder),
        _ => select_with_probes().to_string(SqliteQueryBuilder),
    };
    let values = [Uuid::now_v7().into(), cast.organization.0.into(), noon().into()];
    let mut seen = query_plan(&tx, Statement::from_sql_and_values(backend, sql, values)).await;
    // The other tables are nearly empty here.
    seen.retain(|line| line.contains(" other") || line.contains(" rival"));
    assert!(!seen.is_empty() && !has_table_scan(&seen), "{seen:#?}");
}

#[tokio::test]
async fn expired_requests_are_loaded_through_the_state_index() {
    let (world, cast, _) = world_with_many_requests().await;
    let tx = world.system.store.read().await.unwrap();
    let asked = RequestCriteria { states: RequestStateFilter::Only(StateName::Expired), ..RequestCriteria::default() };
    let decade = TimeDelta::days(3_650);
    let all_due = search::narrow_expired_filter(&tx, &asked, noon() + decade).await.unwrap();
    assert_eq!(*all_due, asked, "requests that are due count as expired, too");
    let expired = search::narrow_expired_filter(&tx, &asked, noon() - decade).await.unwrap();
    assert_eq!(expired.states, RequestStateFilter::RecordedExpired, "none is due");
    let select = search::select(
        cast.organization,
        &expired,
        &RequestPageSpec { order: Order::Newest, after: None, limit: 51 },
        noon(),
    );
    let seen = query_plan(&tx, tx.get_database_backend().build(&select)).await;
    // PostgreSQL picks the index from its statistics.
    let by_state =
        seen.iter().any(|line| line.contains("state=?")) || tx.get_database_backend() == DatabaseBackend::Postgres;
    assert!(by_state && !has_table_scan(&seen), "{seen:#?}");
}

#[tokio::test]
async fn previewing_a_harmless_deactivation_loads_no_requests() {
    let (world, cast, _) = world_with_many_requests().await;
    let impact = || members::impact_of_deactivation(&world.system, &cast.di, cast.el.member);
    assert!(impact().await.unwrap().is_empty());
    let before = world.system.store.statement_count();
    assert!(impact().await.unwrap().is_empty());
    assert_eq!(world.system.store.statement_count() - before, 1, "only the organization's row");
}

#[tokio::test]
async fn upkeep_queries_do_not_scan_finished_requests() {
    let (world, _, _) = world_with_many_requests().await;
    let tx = world.system.store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let reviewed = [StateName::Pending, StateName::Approved].map(|state| select_with_reviews(state).build(backend));
    for statement in reviewed.into_iter().chain([select_due(noon(), 200).build(backend)]) {
        let seen = query_plan(&tx, statement).await;
        assert!(!has_table_scan(&seen), "{seen:#?}");
    }
}

#[tokio::test]
async fn search_index_loads_only_new_requests() {
    let (world, cast, _) = world_with_many_requests().await;
    let tx = world.system.store.read().await.unwrap();
    // Request numbers start at 1,000.
    let newer = search_index::select(cast.organization, 10_900).build(tx.get_database_backend());
    let seen = query_plan(&tx, newer).await;
    assert!(!has_table_scan(&seen), "{seen:#?}");
}

#[tokio::test]
async fn search_for_rare_text_matches_the_sql_query_on_every_page() {
    let (world, cast, _) = world_with_many_requests().await;
    // Request numbers run from 1,000 to 10,999. The in-memory index holds only the latest 100,000 numbers, so the
    // second `counter` value pushes those up to 10,130 out of it.
    for counter in [10_999, 110_130] {
        let tx = world.system.store.write().await.unwrap();
        tx.execute_unprepared(&format!("UPDATE organizations SET request_sequence = {counter}")).await.unwrap();
        let long = format!("{} rare, see #10501", "x".repeat(400));
        let reasons =
            [("A RARE one, see #10501", "number % 101 = 0"), (&long, "number % 997 = 0"), ("Rare", "number = 10501")];
        for (reason, which) in reasons {
            tx.execute_unprepared(&format!("UPDATE requests SET reason = '{reason}' WHERE {which}")).await.unwrap();
        }
        tx.commit().await.unwrap();
        // Simulate another process, whose search index is still empty.
        let store = Store::connect(&world.database.url).await.unwrap();
        let tx = store.read().await.unwrap();
        let text =
            Some(TextQuery { terms: SearchTerms::parse("rare #10501"), number: Some(10_501), ..TextQuery::default() });
        for states in [RequestStateFilter::All, RequestStateFilter::Pending, RequestStateFilter::Decided] {
            let criteria = RequestCriteria { states, text: text.clone(), ..RequestCriteria::default() };
            for order in Order::ALL {
                let all = search::select(
                    cast.organization,
                    &criteria,
                    &RequestPageSpec { order, after: None, limit: 500 },
                    noon(),
                );
                let all = tx.query_all(&all).await.unwrap();
                let expected: Vec<i64> = all.iter().map(|row| row.try_get_by("number").unwrap()).collect();
                assert!(expected.len() > 4);
                let (mut found, mut part) = (Vec::new(), RequestPageSpec { order, after: None, limit: 4 });
                loop {
                    let page =
                        search::find(&tx, service::store::Reader::system(cast.organization), &criteria, &part, noon())
                            .await
                            .unwrap();
                    let Some(last) = page.last() else { break };
                    part.after = Some(order.cursor(last.number, last.definition.risk));
                    found.extend(page.iter().map(|request| i64::try_from(request.number).unwrap()));
                }
                assert_eq!(found, expected, "{criteria:?} by {} with {counter}", order.into_str());
            }
        }
    }
}

#[tokio::test]
async fn in_memory_search_index_is_reloaded_after_an_erasure() {
    let (world, cast, _) = world_with_many_requests().await;
    let store = &world.system.store;
    let change = async |statements: &[&str]| {
        let tx = store.write().await.unwrap();
        for statement in statements {
            tx.execute_unprepared(statement).await.unwrap();
        }
        tx.commit().await.unwrap();
    };
    let found = async |tx: &Tx| {
        let criteria = RequestCriteria {
            text: Some(TextQuery { terms: SearchTerms::parse("rare"), ..TextQuery::default() }),
            ..RequestCriteria::default()
        };
        let part = RequestPageSpec { order: Order::Oldest, after: None, limit: 51 };
        let found = search::find(tx, service::store::Reader::system(cast.organization), &criteria, &part, noon())
            .await
            .unwrap();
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
async fn unused_policies_are_found_without_a_table_scan() {
    let (world, cast, _) = world_with_many_requests().await;
    let tx = world.system.store.read().await.unwrap();
    let seen =
        query_plan(&tx, insights::select_never_applied(cast.organization).build(tx.get_database_backend())).await;
    let reads_all = |line: &String| line.contains("request_policies") && has_table_scan(std::slice::from_ref(line));
    assert!(!seen.iter().any(reads_all), "{seen:#?}");
}

#[tokio::test]
async fn related_requests_are_found_through_indexes() {
    let (world, SampleOrganization { organization, .. }, _) = world_with_many_requests().await;
    let tx = world.system.store.write().await.unwrap();
    // Simulate a target with many finished requests and no pending ones.
    tx.execute_unprepared("UPDATE requests SET aim = 'release.deploy' WHERE deadline IS NULL").await.unwrap();
    if tx.get_database_backend() == DatabaseBackend::Postgres {
        tx.execute_unprepared("ANALYZE requests").await.unwrap();
    }
    let older = select_pending(organization, "release.deploy".to_owned(), noon()).order_by_desc(Column::Number);
    for (query, index) in [
        (select_referring_to(organization, Column::ResubmissionOf, Uuid::now_v7()), "requests_resubmitted"),
        (select_referring_to(organization, Column::SessionId, Uuid::now_v7()), "requests_bypassed"),
        (older, "requests_waiting_for_same"),
    ] {
        let seen = query_plan(&tx, query.build(tx.get_database_backend())).await;
        assert!(seen.iter().any(|line| line.contains(index)), "{seen:#?}");
    }
}
