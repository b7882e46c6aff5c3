//! Query plans of the break-glass session lists: loading a page uses an index, without a full scan or sort.

use crate::requests::inbox_plans::{has_sort_step, has_table_scan, query_plan};
use crate::support::{SampleOrganization, World, WorldTemplate, world_with_cast};
use crate::timeline::Timeline;
use chrono::TimeDelta;
use governance::ids::BreakGlassSessionId;
use governance::organization::resources::Target;
use governance::samples::noon;
use governance::wire::requests::{OpenBody, TargetBody};
use sea_orm::{ConnectionTrait, DatabaseBackend, EntityTrait, QueryTrait, Set};
use service::requests;
use service::store::break_glass::{SessionCriteria, SessionStateFilter, select, select_bypass_events};
use service::store::entities::break_glass_sessions as sessions;
use uuid::Uuid;

const SESSION_COUNT: usize = 10_000;

/// One in this many sessions is unreviewed, and the same share is reviewed as unjustified.
const RARE_SESSION_PERIOD: usize = 500;

/// Rows per `INSERT`. PostgreSQL allows 65,535 parameters in a statement.
const INSERT_BATCH_SIZE: usize = 1_000;

async fn world_with_many_sessions() -> (World, SampleOrganization) {
    static TEMPLATE: WorldTemplate<SampleOrganization> = WorldTemplate::new();
    TEMPLATE.copy(create_many_sessions()).await
}

/// Creates 10,000 sessions, an hour apart, and an audit log in which some of them bypassed approvals.
async fn create_many_sessions() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let target = TargetBody { project: Some("api".into()), environment: Some("staging".into()), cluster: None };
    let body = OpenBody { action: "release.deploy".into(), target, reason: "Fix".into(), ..OpenBody::default() };
    let request =
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.id;
    let holders = [cast.ana.member, cast.bo.member, cast.cy.member, cast.di.member];
    let row = |newer: usize| {
        let started = noon() - TimeDelta::hours(i64::try_from(newer).unwrap() + 1);
        let ended = started + TimeDelta::minutes(30);
        let reviewed = !newer.is_multiple_of(RARE_SESSION_PERIOD);
        sessions::ActiveModel {
            id: Set(Uuid::now_v7()),
            organization_id: Set(cast.organization.0),
            holder_id: Set(holders[newer % holders.len()].0),
            request_id: Set(request.0),
            actions: Set(r#"["release.deploy"]"#.into()),
            scope: Set(r#"[{"level":"organization"}]"#.into()),
            tokens: Set("[]".into()),
            reason: Set("Checkout is down".into()),
            started_at: Set(started),
            ends_at: Set(ended),
            ended_at: Set(Some(ended)),
            review_due_at: Set(Some(ended + TimeDelta::days(7))),
            revoked_by: Set(None),
            revoked_because: Set(String::new()),
            reminded_at: Set(None),
            overdue_at: Set(None),
            reviewed_at: Set(reviewed.then_some(ended)),
            reviewed_by: Set(reviewed.then_some(cast.el.member.0)),
            account: Set(String::new()),
            justified: Set(reviewed.then_some(newer % RARE_SESSION_PERIOD != 1)),
            stated_from: Set(None),
            stated_until: Set(None),
        }
    };
    let tx = world.system.store.write().await.unwrap();
    for chunk in (0..SESSION_COUNT).collect::<Vec<_>>().chunks(INSERT_BATCH_SIZE) {
        let rows = chunk.iter().map(|newer| row(*newer));
        sessions::Entity::insert_many(rows).exec_without_returning(&*tx).await.unwrap();
    }
    tx.commit().await.unwrap();
    Timeline {
        organization: cast.organization,
        actors: &[cast.el.member, cast.ana.member, cast.bo.member],
        places: &[Target::ORGANIZATION],
        count: 20_000,
        until: noon(),
    }
    // Writing the timeline also updates PostgreSQL's planner statistics.
    .write(&world.system.store)
    .await;
    (world, cast)
}

#[tokio::test]
async fn each_session_list_uses_an_index_without_sorting() {
    let (world, cast) = world_with_many_sessions().await;
    let tx = world.system.store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let all = "break_glass_sessions_organization_id_started_at_id";
    let of_holder = "break_glass_sessions_organization_id_holder_id_started_at_id";
    let unreviewed = "break_glass_sessions_unreviewed";
    let which = |which| SessionCriteria { state: which, ..SessionCriteria::default() };
    let holder = Some(cast.ana.member);
    let month = SessionCriteria {
        from: Some(noon() - TimeDelta::days(60)),
        until: Some(noon() - TimeDelta::days(30)),
        ..which(SessionStateFilter::All)
    };
    for (criteria, index) in [
        (SessionCriteria::default(), all),
        (month, all),
        (which(SessionStateFilter::Ended(noon())), all),
        (which(SessionStateFilter::Reviewed), all),
        (which(SessionStateFilter::WithVerdict { justified: true }), all),
        (which(SessionStateFilter::WithVerdict { justified: false }), "break_glass_sessions_unjustified"),
        (which(SessionStateFilter::AwaitingReview(noon())), unreviewed),
        (which(SessionStateFilter::Overdue { at: noon(), review_period: TimeDelta::days(7) }), unreviewed),
        (SessionCriteria { holder, ..SessionCriteria::default() }, of_holder),
        // A month has few sessions, even for all holders together, so the index without the holder is enough.
        (SessionCriteria { holder, ..month }, all),
    ] {
        let behind = (noon() - TimeDelta::days(45), BreakGlassSessionId(Uuid::from_u128(7)));
        for after in [None, Some(behind)] {
            let page = select(cast.organization, &criteria, after, 51).build(backend);
            let seen = query_plan(&tx, page).await;
            assert!(!has_table_scan(&seen), "{criteria:?} behind {after:?}: {seen:#?}");
            if backend == DatabaseBackend::Sqlite {
                assert!(!has_sort_step(&seen), "{criteria:?} behind {after:?}: {seen:#?}");
                assert!(seen[0].contains(&format!("USING INDEX {index} ")), "{criteria:?} behind {after:?}: {seen:#?}");
            }
        }
    }
}

#[tokio::test]
async fn bypass_events_are_loaded_through_the_session_index() {
    let (world, cast) = world_with_many_sessions().await;
    let tx = world.system.store.read().await.unwrap();
    let ids = (0..10).filter_map(|session| Timeline::session_id(session * 2_000)).map(BreakGlassSessionId);
    let seen = query_plan(&tx, select_bypass_events(cast.organization, ids).build(tx.get_database_backend())).await;
    assert!(!has_table_scan(&seen), "{seen:#?}");
    assert!(seen.concat().contains("events_session"), "{seen:#?}");
}
