//! Listing, filtering and exporting break-glass sessions.

use crate::break_glass::{Scene, active, hour, scene};
use chrono::TimeDelta;
use governance::ids::BreakGlassSessionId;
use governance::samples::noon;
use governance::wire::break_glass::{ReviewBody, ScopeBody, StartBody};
use service::break_glass::{self, Filter, SessionFilter, export};
use service::page::Seek;
use service::store::break_glass::select_skips;
use uuid::Uuid;

/// Creates two sessions. Ana's covers the organization, skipped two policies and a freeze, and was reviewed as
/// unjustified. Bo's starts a day later, covers staging, skipped nothing, and isn't reviewed.
async fn two_sessions() -> (Scene, [BreakGlassSessionId; 2]) {
    let scene = scene().await;
    let (system, ana, bo) = (&scene.world.system, &scene.cast.ana, &scene.cast.bo);
    service::requests::gated::freeze(system, &scene.cast.di, scene.cast.production, "Quarter end").await.unwrap();
    let anas = scene.start(ana).await.id;
    scene.wait(1);
    scene.deploy(ana).await;
    scene.wait(1);
    scene.deploy(ana).await;
    scene.revoke(ana, anas).await.unwrap();
    let body = ReviewBody { account: "=A rollback was enough".into(), justified: false, follow_ups: Vec::new() };
    break_glass::review(system, &scene.cast.cy, anas, &body).await.unwrap();
    scene.wait(24 * 60);
    let scope = ScopeBody { environments: vec!["api/staging".into()], ..ScopeBody::default() };
    let body = StartBody { reason: "Nodes hang".into(), scope, ..hour() };
    let bos = active(break_glass::start(system, bo, &body, None).await.unwrap()).id;
    scene.wait(120);
    (scene, [anas, bos])
}

#[tokio::test]
async fn a_session_is_found_by_whatever_its_line_shows() {
    let (scene, [anas, bos]) = two_sessions().await;
    let find = async |filter: Filter| {
        let page = break_glass::find(&scene.world.system, &scene.cast.el, &filter, &Seek::first()).await.unwrap();
        page.items.into_iter().map(|session| session.id).collect::<Vec<_>>()
    };
    let given = |text: &str| Some(text.to_owned());
    let of = |sessions| Filter { sessions, ..Filter::default() };
    let text = |text| Filter { text: given(text), ..Filter::default() };
    let day = Some(noon() + TimeDelta::days(1));
    for (filter, expected) in [
        (Filter::default(), vec![bos, anas]),
        (of(SessionFilter::Unjustified), vec![anas]),
        (of(SessionFilter::Justified), vec![]),
        (of(SessionFilter::Owing), vec![bos]),
        (of(SessionFilter::Overdue), vec![]),
        (Filter { holder: given("ana@example.com"), ..Filter::default() }, vec![anas]),
        (Filter { holder: given("me"), ..Filter::default() }, vec![]),
        (Filter { holder: given("nobody"), ..Filter::default() }, vec![]),
        (Filter { from: day, ..Filter::default() }, vec![bos]),
        (Filter { until: day, ..Filter::default() }, vec![anas]),
        (Filter { environment: given("api/production"), ..Filter::default() }, vec![anas]),
        (Filter { environment: given("api/staging"), ..Filter::default() }, vec![bos, anas]),
        (Filter { cluster: given("eu-1"), ..Filter::default() }, vec![anas]),
        (Filter { project: given("api"), ..Filter::default() }, vec![bos, anas]),
        (Filter { project: given("api"), until: day, ..Filter::default() }, vec![anas]),
        (text("second LOOK"), vec![anas]),
        (text("quarter end"), vec![anas]),
        (text("nodes  hang"), vec![bos]),
        (text("staging"), vec![bos]),
        (text("Bo"), vec![bos]),
        (text("nothing like it"), vec![]),
    ] {
        assert_eq!(find(filter.clone()).await, expected, "{filter:?}");
    }
    scene.wait(8 * 24 * 60);
    assert_eq!(find(of(SessionFilter::Overdue)).await, [bos]);
}

#[tokio::test]
async fn a_list_tells_what_each_session_skipped_once() {
    let (scene, _) = two_sessions().await;
    let all = scene.world.system.clone();
    let found = break_glass::list(&all, &scene.cast.el, SessionFilter::All, &Seek::first()).await.unwrap().items;
    assert!(found[0].skipped.is_empty());
    let skipped: Vec<&str> = found[1].skipped.policies.iter().map(|policy| policy.name.as_str()).collect();
    assert_eq!((found[1].bypassed, skipped), (2, vec!["Production Deploy Gate", "Second look"]));
    assert_eq!(found[1].skipped.freezes, ["production is frozen: Quarter end"]);
}

#[tokio::test]
async fn what_a_session_skipped_alike_for_many_requests_is_read_once() {
    let (scene, [anas, _]) = two_sessions().await;
    let tx = scene.world.system.store.read().await.unwrap();
    let skips = select_skips(scene.cast.organization, [anas]).into_tuple::<(Option<Uuid>, String)>();
    assert_eq!(skips.all(&*tx).await.unwrap().len(), 1);
}

#[tokio::test]
async fn pages_follow_each_other_with_and_without_a_text() {
    let (scene, [anas, bos]) = two_sessions().await;
    for text in [None, Some("o".to_owned())] {
        let filter = Filter { text, ..Filter::default() };
        let (mut found, mut after) = (Vec::new(), None);
        for _ in 0..3 {
            let seek = Seek { after: after.take(), limit: Some(1) };
            let page = break_glass::find(&scene.world.system, &scene.cast.el, &filter, &seek).await.unwrap();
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
async fn an_export_is_a_table_of_what_fits() {
    let (scene, _) = two_sessions().await;
    let filter = Filter { holder: Some("Ana".into()), ..Filter::default() };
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
