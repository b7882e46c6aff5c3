//! Query plans of the break-glass session lists: loading a page uses an index, without a full scan or sort.

use crate::inbox_plans::{plan, scans, sorts};
use crate::support::{Cast, World, world_with_cast};
use crate::timeline::Timeline;
use chrono::TimeDelta;
use governance::ids::BreakGlassSessionId;
use governance::resources::Target;
use governance::samples::noon;
use governance::wire::requests::{OpenBody, TargetBody};
use sea_orm::{ConnectionTrait, DatabaseBackend, EntityTrait, QueryTrait, Set};
use service::requests;
use service::store::break_glass::{Criteria, Which, select, select_skips};
use service::store::entities::break_glass_sessions as sessions;
use uuid::Uuid;

const COUNT: usize = 10_000;

/// One in this many sessions is unreviewed, and another one is unjustified.
const RARE: usize = 500;

/// Rows per `INSERT`. PostgreSQL allows 65,535 parameters in a statement.
const CHUNK: usize = 1_000;

/// Creates 10,000 sessions, an hour apart, and an audit log in which some of them bypassed approvals.
async fn busy() -> (World, Cast) {
    let (world, cast) = world_with_cast().await;
    let target = TargetBody { project: Some("api".into()), environment: Some("staging".into()), cluster: None };
    let body = OpenBody { action: "release.deploy".into(), target, reason: "Fix".into(), ..OpenBody::default() };
    let request = requests::open(&world.system, &cast.el, body, None).await.unwrap().request.id;
    let holders = [cast.ana.member, cast.bo.member, cast.cy.member, cast.di.member];
    let row = |newer: usize| {
        let started = noon() - TimeDelta::hours(i64::try_from(newer).unwrap() + 1);
        let ended = started + TimeDelta::minutes(30);
        let reviewed = !newer.is_multiple_of(RARE);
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
            justified: Set(reviewed.then_some(newer % RARE != 1)),
        }
    };
    let tx = world.system.store.write().await.unwrap();
    for chunk in (0..COUNT).collect::<Vec<_>>().chunks(CHUNK) {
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
async fn each_list_is_walked_along_an_index_in_its_order() {
    let (world, cast) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    let backend = tx.get_database_backend();
    let all = "break_glass_sessions_organization_id_started_at_id";
    let of_holder = "break_glass_sessions_organization_id_holder_id_started_at_id";
    let unreviewed = "break_glass_sessions_unreviewed";
    let which = |which| Criteria { which, ..Criteria::default() };
    let holder = Some(cast.ana.member);
    let month = Criteria {
        from: Some(noon() - TimeDelta::days(60)),
        until: Some(noon() - TimeDelta::days(30)),
        ..which(Which::All)
    };
    for (criteria, index) in [
        (Criteria::default(), all),
        (month, all),
        (which(Which::Over(noon())), all),
        (which(Which::Reviewed), all),
        (which(Which::Found { justified: true }), all),
        (which(Which::Found { justified: false }), "break_glass_sessions_unjustified"),
        (which(Which::Owing(noon())), unreviewed),
        (which(Which::Overdue { at: noon(), within: TimeDelta::days(7) }), unreviewed),
        (Criteria { holder, ..Criteria::default() }, of_holder),
        // One month of all holders' sessions is small too, so the general index is enough.
        (Criteria { holder, ..month }, all),
    ] {
        let behind = (noon() - TimeDelta::days(45), BreakGlassSessionId(Uuid::from_u128(7)));
        for after in [None, Some(behind)] {
            let page = select(cast.organization, &criteria, after, 51).build(backend);
            let seen = plan(&tx, page).await;
            assert!(!scans(&seen), "{criteria:?} behind {after:?}: {seen:#?}");
            if backend == DatabaseBackend::Sqlite {
                assert!(!sorts(&seen), "{criteria:?} behind {after:?}: {seen:#?}");
                assert!(seen[0].contains(&format!("USING INDEX {index} ")), "{criteria:?} behind {after:?}: {seen:#?}");
            }
        }
    }
}

#[tokio::test]
async fn what_sessions_skipped_is_found_among_their_own_events() {
    let (world, cast) = busy().await;
    let tx = world.system.store.read().await.unwrap();
    let ids = (0..10).filter_map(|session| Timeline::session(session * 2_000)).map(BreakGlassSessionId);
    let seen = plan(&tx, select_skips(cast.organization, ids).build(tx.get_database_backend())).await;
    assert!(!scans(&seen), "{seen:#?}");
    assert!(seen.concat().contains("events_session"), "{seen:#?}");
}
