//! Query plans of policy replays, which read only events of a few kinds from the start of their period.

use crate::audit::plans::plan;
use crate::history::History;
use crate::support::world_with_cast;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::TemplateId;
use governance::organization::resources::Target;
use governance::policy::{Mode, PolicyMatch};
use governance::samples::{noon, production_gate_body};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, IntoActiveModel, QueryFilter,
    QueryOrder, QuerySelect, QueryTrait,
};
use service::policies;
use service::store::entities::events;
use service::store::organization::facts;
use service::store::policies::replay::{ReplayPeriod, ReplayReader, decision_pace};
use uuid::Uuid;

#[tokio::test]
async fn sqlite_reads_events_by_kind_and_sorts_nothing() {
    let (world, cast) = world_with_cast().await;
    let tx = world.system.store.read().await.unwrap();
    // SQLite has no statistics, so its plan is the same for a short log as for a long one.
    if tx.get_database_backend() != DatabaseBackend::Sqlite {
        return;
    }
    let period = ReplayPeriod::find(&tx, cast.organization, noon() - TimeDelta::days(30)).await.unwrap();
    let by_kind = "events_organization_id_kind_sequence (organization_id=? AND kind=? AND sequence>?)";
    for query in [
        ReplayReader::new(period, None).select_batch().into_query(),
        ReplayReader::new(period, Some(TemplateId(Uuid::nil()))).select_batch().into_query(),
        period.select_decisions(EventKind::RequestApproved).into_query(),
    ] {
        let steps = plan(&tx, &query).await.join("\n");
        assert!(steps.contains(by_kind), "{steps}");
        assert!(!steps.contains("SCAN") && !steps.contains("TEMP B-TREE"), "{steps}");
    }
}

#[tokio::test]
async fn wait_times_use_latest_approvals_and_rejections_despite_a_clock_jump() {
    let (world, cast) = world_with_cast().await;
    let store = &world.system.store;
    let id = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap().id;
    let tx = store.read().await.unwrap();
    let policy = facts::load(&tx, cast.organization).await.unwrap().policies.policy(id).unwrap().clone();
    drop(tx);
    History {
        organization: cast.organization,
        requesters: &[cast.el.member],
        targets: &[Target { project: Some(cast.api), ..Target::ORGANIZATION }],
        matched: &[PolicyMatch { policy, bindings: Vec::new(), mode: Mode::Enforce, is_guard: false }],
        count: 1_200,
        is_pending: |_| false,
        until: noon(),
    }
    .write(store)
    .await;
    let since = noon() - TimeDelta::days(7);

    // Each of the 600 approvals is followed by a rejection. The last event has the earliest time.
    let tx = store.write().await.unwrap();
    let approvals = events::Entity::find()
        .filter(events::Column::OrganizationId.eq(cast.organization.0))
        .order_by_desc(events::Column::Sequence)
        .limit(600)
        .all(&*tx)
        .await
        .unwrap();
    let after = |event: &events::Model, step: i64, kind: EventKind, at| {
        let (id, sequence, kind) = (Uuid::now_v7(), event.sequence + step, kind.key().to_owned());
        events::Model { id, sequence, kind, at, ..event.clone() }.into_active_model().reset_all()
    };
    let rejection = |event: &events::Model| after(event, 1, EventKind::RequestRejected, event.at + TimeDelta::hours(1));
    let mut rows: Vec<events::ActiveModel> = approvals.iter().map(rejection).collect();
    rows.push(after(&approvals[0], 2, EventKind::RequestCommented, since));
    events::Entity::insert_many(rows).exec_without_returning(&*tx).await.unwrap();
    tx.commit().await.unwrap();

    let tx = store.read().await.unwrap();
    let period = ReplayPeriod::find(&tx, cast.organization, since).await.unwrap();
    let found = decision_pace(&tx, period).await.unwrap().unwrap();
    // The latest 1,000 decisions belong to 500 requests, and only the first decision of each request counts.
    assert_eq!((found.decisions, found.p90), (500, TimeDelta::hours(1)));
    let empty = ReplayPeriod::find(&tx, cast.organization, noon() + TimeDelta::days(1)).await.unwrap();
    assert_eq!(decision_pace(&tx, empty).await.unwrap(), None);
}
