//! Insights: wait times are aggregated from events, and each request counts exactly once.

use crate::requests::inbox_plans::{has_sort_step, has_table_scan, query_plan};
use crate::support::{SampleOrganization, World, error_text, field_error, open_deployment, world_with_cast};
use chrono::{Days, TimeDelta};
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::policy::draft::QuorumBody;
use governance::reporting::insights::{Age, Period};
use governance::request::Verdict;
use governance::samples::{noon, production_gate_body};
use governance::wire::insights::InsightsView;
use governance::wire::policies::BindBody;
use governance::wire::requests::ReviewBody;
use sea_orm::{ConnectionTrait, DatabaseBackend, EntityTrait, QueryTrait, Set};
use service::insights::{self, NamedSegment, RequestFilter, RequestSegment, upkeep};
use service::page::PageRequest;
use service::store::entities::insight_requests;
use service::store::requests::insights::{MetricCursor, MetricRequestFilter, select_requests};
use service::{Caller, bindings, policies, requests};
use uuid::Uuid;

/// Creates a world in which production needs one approval.
async fn world_with_policy() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let quorum = QuorumBody { min_approvals: 1, ..QuorumBody::default() };
    let light = PolicyBody { name: "Light".into(), quorum, ..production_gate_body() };
    let policy = policies::create(&world.system, &cast.di, &light, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    (world, cast)
}

/// Opens a request and reviews it `minutes` later.
async fn open_and_review(world: &World, requester: &Caller, reviewer: &Caller, verdict: Verdict, minutes: i64) {
    let id = open_deployment(world, requester).await;
    world.clock.advance(TimeDelta::minutes(minutes));
    let body = ReviewBody::new(verdict, "");
    requests::review(&world.system, reviewer, id, body).await.unwrap();
}

pub async fn monthly_insights(world: &World, caller: &Caller) -> InsightsView {
    insights::show(&world.system, caller, Period::Month, None).await.unwrap()
}

fn is_close_to_minutes(seconds: u64, minutes: u64) -> bool {
    seconds.abs_diff(minutes * 60) * 30 <= minutes * 60
}

#[tokio::test]
async fn wait_times_are_grouped_by_day_policy_team_and_project_with_drill_down() {
    let (world, cast) = world_with_policy().await;
    open_and_review(&world, &cast.el, &cast.ana, Verdict::Approve, 30).await;
    open_and_review(&world, &cast.el, &cast.bo, Verdict::Reject, 120).await;
    open_deployment(&world, &cast.el).await;
    assert!(upkeep::run(&world.system).await.unwrap());

    let view = monthly_insights(&world, &cast.di).await;
    assert!(!view.counting);
    assert_eq!((view.ended.approved, view.ended.rejected, view.waits.decided), (1, 1, 2));
    let decision = view.waits.decision.unwrap();
    assert!(
        is_close_to_minutes(decision.median_seconds, 75) && is_close_to_minutes(decision.p90_seconds, 120),
        "{decision:?}"
    );
    assert_eq!(view.steps.iter().map(|step| step.waits.decided).collect::<Vec<_>>(), [0, 0, 0, 2]);
    let named = |groups: &[governance::wire::insights::GroupView]| {
        groups.iter().map(|group| (group.of.name.clone(), group.waits.decided)).collect::<Vec<_>>()
    };
    assert_eq!(named(&view.policies), [("Light".to_owned(), 2)]);
    assert_eq!(named(&view.projects), [("api".to_owned(), 2)]);
    assert_eq!(named(&view.teams), [("SRE".to_owned(), 2), ("platform".to_owned(), 1)]);
    assert_eq!(view.pending.iter().map(|age| age.count).collect::<Vec<_>>(), [1, 0, 0, 0, 0]);

    let count = async |filter: RequestFilter| {
        insights::requests(&world.system, &cast.di, &filter, &PageRequest::first()).await.unwrap().items.len()
    };
    assert_eq!(count(RequestFilter::default()).await, 2);
    assert_eq!(count(RequestFilter { at_least: Some(3_600), ..RequestFilter::default() }).await, 1);
    let platform = RequestFilter { part: Some(RequestSegment::Team(cast.platform)), ..RequestFilter::default() };
    assert_eq!(count(platform).await, 1);
    let earlier = noon().date_naive().checked_sub_days(Days::new(1));
    assert_eq!(count(RequestFilter { until: earlier, ..RequestFilter::default() }).await, 0);
}

#[tokio::test]
async fn drill_down_list_names_its_subject_even_if_deleted() {
    let (world, cast) = world_with_policy().await;
    let light = TemplateId(monthly_insights(&world, &cast.di).await.unused_policies[0].id);
    let pair = RequestSegment::Pair { requester: cast.ana.member, approver: cast.bo.member };
    for (part, expected) in [
        (RequestSegment::Policy(light), NamedSegment::Policy("Light".into())),
        (RequestSegment::Policy(TemplateId(Uuid::nil())), NamedSegment::Policy("a former policy".into())),
        (RequestSegment::Team(cast.platform), NamedSegment::Team("platform".into())),
        (RequestSegment::Project(cast.api), NamedSegment::Project("api".into())),
        (pair, NamedSegment::Pair { requester: "Ana".into(), approver: "Bo".into() }),
    ] {
        assert_eq!(insights::resolve_segment_names(&world.system, &cast.di, part).await.unwrap(), expected);
    }
    let refused = insights::resolve_segment_names(&world.system, &cast.el, pair).await;
    assert_eq!(error_text(refused), "you need the permission audit.read for that");
}

#[tokio::test]
async fn a_long_list_is_read_page_by_page() {
    let (world, cast) = world_with_policy().await;
    for _ in 0..3 {
        open_and_review(&world, &cast.el, &cast.ana, Verdict::Reject, 5).await;
    }
    upkeep::run(&world.system).await.unwrap();
    let (mut after, mut seen) = (None, Vec::new());
    loop {
        let seek = PageRequest { after, limit: Some(2) };
        let page = insights::requests(&world.system, &cast.di, &RequestFilter::default(), &seek).await.unwrap();
        seen.extend(page.items.iter().map(|request| request.number));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(seen.len(), 3);
    assert!(seen.is_sorted_by(|newer, older| newer > older), "{seen:?}");
    let long_ago = PageRequest { after: Some(format!("-9999-01-01_{}", Uuid::nil())), limit: None };
    let refused = insights::requests(&world.system, &cast.di, &RequestFilter::default(), &long_ago).await;
    assert_eq!(field_error(refused, "after"), "isn't the `next` of a page");
}

#[tokio::test]
async fn request_counts_once_despite_concurrent_upkeep_or_an_upgrade() {
    let (world, cast) = world_with_policy().await;
    for _ in 0..4 {
        open_and_review(&world, &cast.el, &cast.ana, Verdict::Reject, 10).await;
    }
    let both = tokio::join!(upkeep::run(&world.system), upkeep::run(&world.system));
    both.0.unwrap();
    both.1.unwrap();
    upkeep::run(&world.system).await.unwrap();
    let before = monthly_insights(&world, &cast.di).await;
    assert_eq!(before.waits.decided, 4);
    world.migrate_again_since("m0030_insights").await;
    assert_eq!(monthly_insights(&world, &cast.di).await.waits.decided, 0);
    upkeep::run(&world.system).await.unwrap();
    assert_eq!(monthly_insights(&world, &cast.di).await, before);
}

#[tokio::test]
async fn insights_find_quick_approvers_and_pairs_and_list_quick_approvals() {
    let (world, cast) = world_with_policy().await;
    for _ in 0..3 {
        open_and_review(&world, &cast.ana, &cast.bo, Verdict::Approve, 0).await;
        open_and_review(&world, &cast.bo, &cast.ana, Verdict::Approve, 10).await;
    }
    upkeep::run(&world.system).await.unwrap();
    let view = monthly_insights(&world, &cast.di).await;
    assert_eq!(view.quick.iter().map(|one| one.member.name.as_str()).collect::<Vec<_>>(), ["Bo"]);
    assert_eq!(view.pairs.len(), 1);
    let part = Some(RequestSegment::QuickApprover(cast.bo.member));
    let filter = RequestFilter { part, ..RequestFilter::default() };
    let found = insights::requests(&world.system, &cast.di, &filter, &PageRequest::first()).await.unwrap();
    assert_eq!(found.items.len(), 3);
}

#[tokio::test]
async fn expired_requests_and_requester_approver_pairs_are_listed() {
    let (world, cast) = world_with_policy().await;
    let (ana, bo) = (cast.ana.member, cast.bo.member);
    let expired = open_deployment(&world, &cast.el).await;
    open_and_review(&world, &cast.ana, &cast.bo, Verdict::Approve, 1).await;
    world.clock.advance(TimeDelta::days(60));
    requests::upkeep::run(&world.system).await.unwrap();
    open_and_review(&world, &cast.ana, &cast.bo, Verdict::Approve, 1).await;
    open_and_review(&world, &cast.ana, &cast.bo, Verdict::Reject, 1).await;
    open_and_review(&world, &cast.el, &cast.bo, Verdict::Approve, 1).await;
    upkeep::run(&world.system).await.unwrap();

    let listed = async |part: RequestSegment, from: Option<chrono::NaiveDate>, until: Option<chrono::NaiveDate>| {
        let filter = RequestFilter { from, until, part: Some(part), at_least: None };
        let page = insights::requests(&world.system, &cast.di, &filter, &PageRequest::first()).await.unwrap();
        page.items.iter().map(|request| request.id).collect::<Vec<_>>()
    };
    let (first, pair) = (Some(noon().date_naive()), RequestSegment::Pair { requester: ana, approver: bo });
    assert_eq!(listed(RequestSegment::Expired, first, None).await, [expired], "approvals that expire were decided");
    assert!(listed(RequestSegment::Expired, first, first).await.is_empty());
    assert_eq!((listed(pair, None, None).await.len(), listed(pair, first, None).await.len()), (1, 2));
    assert!(listed(RequestSegment::Pair { requester: bo, approver: ana }, first, None).await.is_empty());
}

#[tokio::test]
async fn each_age_bucket_lists_exactly_the_requests_that_it_counts() {
    let (world, cast) = world_with_policy().await;
    // The requests end up exactly 4 hours, exactly 1 hour, and 59 minutes old.
    let mut ids = Vec::new();
    for minutes in [180, 1, 59] {
        ids.push(open_deployment(&world, &cast.el).await);
        world.clock.advance(TimeDelta::minutes(minutes));
    }
    let counts: Vec<u64> = monthly_insights(&world, &cast.di).await.pending.iter().map(|age| age.count).collect();
    assert_eq!(counts, [1, 1, 1, 0, 0]);
    let expected = [&ids[2..], &ids[1..2], &ids[..1], &[], &[]];
    for (age, ids) in Age::ALL.into_iter().zip(expected) {
        let filter = requests::RequestQuery {
            status: Some(requests::StatusFilter::Pending),
            age: Some(age),
            ..requests::RequestQuery::default()
        };
        let page = requests::list(&world.system, &cast.di, &filter, &PageRequest::first()).await.unwrap();
        assert_eq!(page.items.iter().map(|request| request.id).collect::<Vec<_>>(), ids, "{age:?}");
    }
}

#[tokio::test]
async fn csv_export_has_a_row_for_each_figure() {
    let (world, cast) = world_with_policy().await;
    open_and_review(&world, &cast.el, &cast.ana, Verdict::Approve, 0).await;
    upkeep::run(&world.system).await.unwrap();
    let table = insights::export_csv(&world.system, &cast.di, Period::Week, None).await.unwrap();
    assert_eq!(table.file_name, "countersign-insights-acme-2026-01-07.csv");
    let text = String::from_utf8(table.bytes).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    assert!(lines[0].starts_with("by,id,name,from,until,decided,firstReviewMedianSeconds"), "{text}");
    assert_eq!(lines[1], "all,,,2026-01-01,2026-01-07,1,0,0,0,0");
    assert_eq!(lines.len(), 1 + 1 + 7 + 3, "{text}");
}

#[tokio::test]
async fn first_request_marks_the_policy_as_used_and_appears_in_the_gauges() {
    let (world, cast) = world_with_policy().await;
    let names = |view: &InsightsView| view.unused_policies.iter().map(|policy| policy.name.clone()).collect::<Vec<_>>();
    assert_eq!(names(&monthly_insights(&world, &cast.di).await), ["Light"]);
    open_deployment(&world, &cast.el).await;
    assert!(names(&monthly_insights(&world, &cast.di).await).is_empty());
    let gauges = insights::gauges(&world.system).await.unwrap();
    assert_eq!(gauges.len(), 1);
    assert_eq!((gauges[0].organization.as_str(), gauges[0].week.pending[0].count), ("acme", 1));
}

#[tokio::test]
async fn insights_need_audit_read_and_reject_future_dates() {
    let (world, cast) = world_with_policy().await;
    let refused = insights::show(&world.system, &cast.el, Period::Month, None).await;
    assert_eq!(error_text(refused), "you need the permission audit.read for that");
    let tomorrow = noon().date_naive().succ_opt();
    let ahead = insights::show(&world.system, &cast.di, Period::Month, tomorrow).await;
    assert_eq!(field_error(ahead, "until"), "must not be after today");
}

#[tokio::test]
async fn drill_down_query_uses_an_index_without_sorting() {
    let (world, cast) = world_with_cast().await;
    let today = noon().date_naive();
    let row = |number: u64| insight_requests::ActiveModel {
        organization_id: Set(cast.organization.0),
        part_id: Set(if number.is_multiple_of(2) { cast.api.0 } else { cast.sre.0 }),
        day: Set(today - Days::new(number % 90)),
        request_id: Set(Uuid::now_v7()),
        review_seconds: Set(None),
        decision_seconds: Set(60),
    };
    let rows: Vec<_> = (0..5_000).map(row).collect();
    let tx = world.system.store.write().await.unwrap();
    for rows in rows.chunks(1_000) {
        insight_requests::Entity::insert_many(rows.to_vec()).exec_without_returning(&*tx).await.unwrap();
    }
    let backend = tx.get_database_backend();
    if backend == DatabaseBackend::Postgres {
        tx.execute_unprepared("ANALYZE").await.unwrap();
    }
    tx.commit().await.unwrap();
    let tx = world.system.store.read().await.unwrap();
    let span = Period::Quarter.until(today);
    for at_least in [None, Some(30)] {
        for after in [None, Some(MetricCursor { day: today - Days::new(9), request: Uuid::now_v7().into() })] {
            let which = MetricRequestFilter { metric_id: cast.api.0, span, min_decision_seconds: at_least };
            let seen = query_plan(&tx, select_requests(cast.organization, &which, after, 51).build(backend)).await;
            assert!(!has_table_scan(&seen) && !has_sort_step(&seen), "{which:?} after {after:?}: {seen:#?}");
        }
    }
}
