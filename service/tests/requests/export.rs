//! Listing and exporting the requests of a period.

use crate::break_glass::{BreakGlassFixture, break_glass_fixture, deployment};
use chrono::TimeDelta;
use governance::samples::noon;
use governance::wire::requests::OpenBody;
use service::page::{MAX_PAGE_SIZE, PageRequest};
use service::requests::{self, OpenedIn, RequestQuery, StatusFilter, export};
use std::collections::BTreeMap;

async fn export_rows(scene: &BreakGlassFixture, filter: RequestQuery) -> Vec<BTreeMap<String, String>> {
    let mut export = export::begin(&scene.world.system, &scene.cast.el, filter).await.unwrap();
    let mut file = Vec::new();
    while let Some(chunk) = export.next().await.unwrap() {
        file.extend(chunk);
    }
    csv::Reader::from_reader(file.as_slice()).deserialize().map(Result::unwrap).collect()
}

#[tokio::test]
async fn row_has_approvers_policies_and_text_that_is_no_formula() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let body = OpenBody { reason: "=HYPERLINK(\"x\"),\nsecond line".into(), ..deployment() };
    let approved = requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.view;
    scene.approve(&cast.ana, approved.id).await;
    scene.advance_minutes(5);
    let reviews = scene.approve(&cast.cy, approved.id).await.reviews;
    scene.deploy(&cast.bo).await;
    let session = scene.start(&cast.di).await;
    scene.deploy(&cast.di).await;

    let rows = export_rows(&scene, RequestQuery { status: Some(StatusFilter::Decided), ..Default::default() }).await;
    let [.., first, _start, bypassed] = rows.as_slice() else { panic!("{rows:?}") };
    assert_eq!(first["number"], approved.number.to_string());
    assert_eq!(first["reason"], "'=HYPERLINK(\"x\"),\nsecond line");
    assert_eq!(first["approvers"], format!("{}; {}", reviews[0].by.name, reviews[1].by.name));
    assert_eq!(first["approverEmails"], "ana@example.com; cy@example.com");
    assert_eq!((&*first["result"], &*first["lastApprovalAt"]), ("approved", "2026-01-07T12:05:00Z"));
    assert_eq!((&*first["target"], &first["digest"]), ("api / production", &approved.payload.digest.to_string()));
    assert_eq!(first["policies"], "Production Deploy Gate (version 1); Second look (version 1)");
    assert_eq!(first["skippedPolicies"], "");
    assert_eq!((&*first["basis"], &*bypassed["basis"], &*first["ranAt"]), ("approved", "break_glass", ""));
    assert_eq!((&*bypassed["approvers"], &*bypassed["policies"]), ("", ""));
    assert_eq!((&bypassed["skippedPolicies"], &bypassed["session"]), (&first["policies"], &session.id.to_string()));
}

#[tokio::test]
async fn export_continues_beyond_one_page_in_order() {
    let scene = break_glass_fixture().await;
    let mut numbers = Vec::new();
    for _ in 0..=MAX_PAGE_SIZE {
        numbers.push(scene.deploy(&scene.cast.el).await.number.to_string());
    }
    let filter = RequestQuery { requester: Some("me".into()), ..Default::default() };
    let exported: Vec<String> =
        export_rows(&scene, filter).await.into_iter().map(|row| row["number"].clone()).collect();
    assert_eq!(exported, numbers);
}

#[tokio::test]
async fn period_includes_its_start_and_excludes_its_end() {
    let scene = break_glass_fixture().await;
    let mut numbers = Vec::new();
    for _ in 0..3 {
        scene.advance_minutes(10);
        numbers.push(scene.deploy(&scene.cast.el).await.number);
    }
    let listed = async |from: Option<i64>, until: Option<i64>| {
        let at = |minutes| noon() + TimeDelta::minutes(minutes);
        let period = OpenedIn { from: from.map(at), until: until.map(at) };
        let filter = RequestQuery { requester: Some("me".into()), ..Default::default() };
        let page = requests::list(
            &scene.world.system,
            &scene.cast.el,
            &requests::RequestQuery { period, ..filter },
            &PageRequest::first(),
        )
        .await;
        page.unwrap().items.into_iter().rev().map(|request| request.number).collect::<Vec<_>>()
    };
    assert_eq!(listed(Some(20), Some(30)).await, numbers[1..2]);
    assert_eq!(listed(Some(20), None).await, numbers[1..]);
    assert_eq!(listed(None, Some(20)).await, numbers[..1]);
    assert!(listed(Some(31), None).await.is_empty());
    assert!(listed(Some(30), Some(10)).await.is_empty());
}

#[tokio::test]
async fn period_that_ends_before_it_starts_is_refused() {
    let scene = break_glass_fixture().await;
    let period = OpenedIn { from: Some(noon()), until: Some(noon() - TimeDelta::days(1)) };
    let refused =
        export::begin(&scene.world.system, &scene.cast.el, RequestQuery { period, ..RequestQuery::default() }).await;
    assert!(format!("{:?}", refused.unwrap_err()).contains("from"));
}
