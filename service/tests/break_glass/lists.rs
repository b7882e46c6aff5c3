//! Listing, filtering and exporting break-glass sessions.

use crate::break_glass::{BreakGlassFixture, break_glass_fixture, expect_active, one_hour_session};
use chrono::TimeDelta;
use governance::ids::BreakGlassSessionId;
use governance::samples::noon;
use governance::wire::break_glass::{ReviewBody, ScopeBody, StartBody};
use service::break_glass::{self, BreakGlassFilter, SessionFilter, export};
use service::page::PageRequest;
use service::store::break_glass::select_bypass_events;
use uuid::Uuid;

/// Creates two sessions. Ana's covers the organization, skipped two policies and a freeze, and was reviewed as
/// unjustified. Bo's starts a day later, covers staging, skipped nothing, and isn't reviewed.
async fn two_sessions() -> (BreakGlassFixture, [BreakGlassSessionId; 2]) {
    let scene = break_glass_fixture().await;
    let (system, ana, bo) = (&scene.world.system, &scene.cast.ana, &scene.cast.bo);
    service::requests::gated::freeze(system, &scene.cast.di, scene.cast.production, "Quarter end").await.unwrap();
    let anas = scene.start(ana).await.id;
    scene.advance_minutes(1);
    scene.deploy(ana).await;
    scene.advance_minutes(1);
    scene.deploy(ana).await;
    scene.revoke(ana, anas).await.unwrap();
    let body = ReviewBody { account: "=A rollback was enough".into(), justified: false, follow_ups: Vec::new() };
    break_glass::review(system, &scene.cast.cy, anas, &body).await.unwrap();
    scene.advance_minutes(24 * 60);
    let scope = ScopeBody { environments: vec!["api/staging".into()], ..ScopeBody::default() };
    let body = StartBody { reason: "Nodes hang".into(), scope, ..one_hour_session() };
    let bos = expect_active(break_glass::start(system, bo, &body, None).await.unwrap()).id;
    scene.advance_minutes(120);
    (scene, [anas, bos])
}

#[tokio::test]
async fn sessions_can_be_filtered_by_every_listed_attribute() {
    let (scene, [anas, bos]) = two_sessions().await;
    let find = async |filter: BreakGlassFilter| {
        let page =
            break_glass::list(&scene.world.system, &scene.cast.el, &filter, &PageRequest::first()).await.unwrap();
        page.items.into_iter().map(|session| session.id).collect::<Vec<_>>()
    };
    let given = |text: &str| Some(text.to_owned());
    let of = |sessions| BreakGlassFilter { sessions, ..BreakGlassFilter::default() };
    let text = |text| BreakGlassFilter { text: given(text), ..BreakGlassFilter::default() };
    let day = Some(noon() + TimeDelta::days(1));
    for (filter, expected) in [
        (BreakGlassFilter::default(), vec![bos, anas]),
        (of(SessionFilter::Unjustified), vec![anas]),
        (of(SessionFilter::Justified), vec![]),
        (of(SessionFilter::Owing), vec![bos]),
        (of(SessionFilter::Overdue), vec![]),
        (BreakGlassFilter { holder: given("ana@example.com"), ..BreakGlassFilter::default() }, vec![anas]),
        (BreakGlassFilter { holder: given("me"), ..BreakGlassFilter::default() }, vec![]),
        (BreakGlassFilter { holder: given("nobody"), ..BreakGlassFilter::default() }, vec![]),
        (BreakGlassFilter { from: day, ..BreakGlassFilter::default() }, vec![bos]),
        (BreakGlassFilter { until: day, ..BreakGlassFilter::default() }, vec![anas]),
        (BreakGlassFilter { environment: given("api/production"), ..BreakGlassFilter::default() }, vec![anas]),
        (BreakGlassFilter { environment: given("api/staging"), ..BreakGlassFilter::default() }, vec![bos, anas]),
        (BreakGlassFilter { cluster: given("eu-1"), ..BreakGlassFilter::default() }, vec![anas]),
        (BreakGlassFilter { project: given("api"), ..BreakGlassFilter::default() }, vec![bos, anas]),
        (BreakGlassFilter { project: given("api"), until: day, ..BreakGlassFilter::default() }, vec![anas]),
        (text("second LOOK"), vec![anas]),
        (text("quarter end"), vec![anas]),
        (text("nodes  hang"), vec![bos]),
        (text("staging"), vec![bos]),
        (text("Bo"), vec![bos]),
        (text("nothing like it"), vec![]),
    ] {
        assert_eq!(find(filter.clone()).await, expected, "{filter:?}");
    }
    scene.advance_minutes(8 * 24 * 60);
    assert_eq!(find(of(SessionFilter::Overdue)).await, [bos]);
}

#[tokio::test]
async fn list_shows_each_skipped_policy_and_freeze_once_per_session() {
    let (scene, _) = two_sessions().await;
    let all = scene.world.system.clone();
    let found =
        break_glass::list(&all, &scene.cast.el, &Default::default(), &PageRequest::first()).await.unwrap().items;
    assert!(found[0].skipped.is_empty());
    let skipped: Vec<&str> = found[1].skipped.policies.iter().map(|policy| policy.name.as_str()).collect();
    assert_eq!((found[1].bypassed, skipped), (2, vec!["Production Deploy Gate", "Second look"]));
    assert_eq!(found[1].skipped.freezes, ["production is frozen: Quarter end"]);
}

#[tokio::test]
async fn query_returns_one_row_for_identical_bypasses() {
    let (scene, [anas, _]) = two_sessions().await;
    let tx = scene.world.system.store.read().await.unwrap();
    let skips = select_bypass_events(scene.cast.organization, [anas]).into_tuple::<(Option<Uuid>, String)>();
    assert_eq!(skips.all(&*tx).await.unwrap().len(), 1);
}

#[tokio::test]
async fn pagination_works_with_and_without_text_search() {
    let (scene, [anas, bos]) = two_sessions().await;
    for text in [None, Some("o".to_owned())] {
        let filter = BreakGlassFilter { text, ..BreakGlassFilter::default() };
        let (mut found, mut after) = (Vec::new(), None);
        for _ in 0..3 {
            let seek = PageRequest { after: after.take(), limit: Some(1) };
            let page = break_glass::list(&scene.world.system, &scene.cast.el, &filter, &seek).await.unwrap();
            found.extend(page.items.into_iter().map(|session| session.id));
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        assert_eq!(found, [bos, anas], "{filter:?}");
    }
}

#[tokio::test]
async fn export_is_a_csv_of_the_matching_sessions() {
    let (scene, _) = two_sessions().await;
    let filter = BreakGlassFilter { holder: Some("Ana".into()), ..BreakGlassFilter::default() };
    let mut export = export::begin(&scene.world.system, &scene.cast.el, filter).await.unwrap();
    assert_eq!(export.file_name, "countersign-break-glass-acme-2026-01-08.csv");
    let mut table = Vec::new();
    while let Some(bytes) = export.next().await.unwrap() {
        table.extend(bytes);
    }
    let table = String::from_utf8(table).unwrap();
    assert_eq!(table.matches("\r\n").count(), 2, "{table}");
    for cell in [
        "startedAt,endedAt,seconds,holder,holderEmail",
        "2026-01-07T12:00:00Z,2026-01-07T12:02:00Z,120,Ana,ana@example.com,revoked,the organization,release.deploy,",
        ",2,Production Deploy Gate (version 1); Second look (version 1),production is frozen: Quarter end,",
        ",Cy,false,'=A rollback was enough,0,",
    ] {
        assert!(table.contains(cell), "{cell}: {table}");
    }
}
