//! Pending releases after a newer one has succeeded.

use super::{Releases, manifests, run};
use crate::organization::resource_access::body;
use chrono::TimeDelta;
use governance::StateName;
use governance::event::EventKind;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter};
use serde_json::json;
use service::page::PageRequest;
use service::requests::{self, KnownState, RequestQuery, StatusFilter};
use service::store::entities::change_summaries;
use service::{bindings, insights, notifications, policies};
use std::time::Duration;

impl Releases {
    /// Returns Bo's number of requests to decide, and of unread notifications.
    async fn badges(&self) -> (u64, usize) {
        let waiting = requests::counts(self.system(), &self.cast.bo).await.unwrap().waiting_for_me;
        let unread = notifications::list(self.system(), &self.cast.bo, true, &PageRequest::first()).await.unwrap();
        (waiting, unread.items.len())
    }

    /// Returns the numbers of El's requests, as the inbox or as REST lists them.
    async fn listed(&self, status: StatusFilter, is_inbox: bool) -> Vec<u64> {
        let filter = RequestQuery { status: Some(status), requester: Some("El".into()), ..Default::default() };
        let mut query = filter;
        query.overtaken_is_decided = is_inbox;
        let page = requests::list(self.system(), &self.cast.bo, &query, &PageRequest::first()).await.unwrap();
        page.items.iter().map(|request| request.number).collect()
    }
}

#[tokio::test]
async fn success_empties_the_badges_and_leaves_the_older_requests_pending() {
    let scene = Releases::new().await;
    let older = [scene.open("1.0").await, scene.open("1.1").await];
    let failed = scene.open("1.2").await;
    scene.approve_and_run(&failed, "failed").await;
    assert_eq!(scene.badges().await, (0, 2), "a failure replaces them, but overtakes nothing");

    let newest = scene.deploy("1.3").await;
    assert_eq!(scene.badges().await, (0, 0));
    scene.world.migrate_again_since("m0061_releases").await;
    assert_eq!(scene.badges().await, (0, 0));
    for request in &older {
        let shown = requests::show_with_context(scene.system(), &scene.cast.bo, request.id).await.unwrap();
        assert_eq!(shown.state, StateName::Pending);
        assert_eq!(shown.context.overtaken_by.unwrap().number, newest.number);
    }
    scene.open("1.4").await;
    assert_eq!(scene.badges().await, (1, 1));
}

#[tokio::test]
async fn promotion_is_overtaken_but_a_rollback_never_is() {
    let scene = Releases::new().await;
    let (system, di) = (scene.system(), &scene.cast.di);
    let actions = ["rollback.execute", "promotion.execute"];
    let policy = json!({ "name": "More", "scope": "environment", "actions": actions, "quorum": { "minApprovals": 1 } });
    policies::create(system, di, &body(policy), None).await.unwrap();
    let binding = body(json!({ "policy": "More", "environment": "api/production" }));
    bindings::bind(system, di, &binding, "", None).await.unwrap();
    let rollback = scene.open_as("rollback.execute", "production", manifests("0.9")).await;
    let promotion = scene.open_as("promotion.execute", "production", manifests("1.0")).await;
    scene.deploy("1.1").await;
    assert!(scene.context(&rollback).await.overtaken_by.is_none());
    assert!(scene.context(&promotion).await.overtaken_by.is_some());
    assert_eq!(scene.listed(StatusFilter::Pending, true).await, [rollback.number]);
}

#[tokio::test]
async fn overtaken_request_causes_no_reminder_and_cannot_be_nudged() {
    let policy = json!({ "quorum": { "minApprovals": 1 }, "reminders": { "remindAfterHours": 4 } });
    let scene = Releases::with_policy(policy).await;
    let (system, el) = (scene.system(), &scene.cast.el);
    let older = scene.open("1.0").await;
    scene.deploy("1.1").await;
    let newer = scene.open("1.2").await;
    scene.world.clock.advance(TimeDelta::hours(25));
    requests::upkeep::run(system).await.unwrap();
    for (request, is_reminded) in [(&older, false), (&newer, true)] {
        let timeline = requests::detail(system, el, request.id).await.unwrap().timeline;
        assert_eq!(timeline.iter().any(|event| event.kind == Some(EventKind::RequestReminded)), is_reminded);
        assert_eq!(requests::nudge(system, el, request.id).await.is_ok(), is_reminded);
    }
}

#[tokio::test]
async fn long_poll_ends_when_the_request_is_overtaken() {
    let scene = Releases::new().await;
    let older = scene.open("1.0").await;
    let (known, limit) = (KnownState::default(), Duration::from_secs(60));
    let poll = requests::wait(scene.system(), &scene.cast.el, older.id, known, limit, std::future::pending());
    let both = async { tokio::join!(poll, scene.deploy("1.1")) };
    let (polled, newer) = tokio::time::timeout(limit / 2, both).await.unwrap();
    assert_eq!(polled.unwrap().context.overtaken_by.unwrap().number, newer.number);
}

#[tokio::test]
async fn overtaken_request_counts_as_decided_except_in_rest() {
    let scene = Releases::new().await;
    let system = scene.system();
    let older = scene.open("1.0").await.number;
    let newer = scene.deploy("1.1").await.number;
    assert_eq!(scene.listed(StatusFilter::Pending, true).await, [0; 0]);
    assert_eq!(scene.listed(StatusFilter::Decided, true).await, [newer, older]);
    assert_eq!(scene.listed(StatusFilter::Pending, false).await, [older]);
    assert_eq!(scene.listed(StatusFilter::Decided, false).await, [newer]);
    assert_eq!(requests::counts(system, &scene.cast.el).await.unwrap(), requests::InboxCounts::default());
    let pending = insights::show(system, &scene.cast.di, governance::reporting::insights::Period::Week, None)
        .await
        .unwrap()
        .pending;
    assert!(pending.iter().all(|age| age.count == 0), "{pending:?}");
}

#[tokio::test]
async fn replaced_requests_leave_the_badge_until_their_replacement_ends() {
    let scene = Releases::new().await;
    let system = scene.system();
    let mut opened = Vec::new();
    for version in ["1.0", "1.1", "1.2"] {
        opened.push(scene.open(version).await);
        assert_eq!(scene.badges().await.0, 1);
    }
    assert_eq!(requests::counts(system, &scene.cast.bo).await.unwrap().others, 0);
    assert_eq!(scene.context(&opened[2]).await.unfinished, []);
    while let Some(newest) = opened.pop() {
        requests::cancel(system, &scene.cast.el, newest.id, "").await.unwrap();
        assert_eq!(scene.badges().await.0, u64::from(!opened.is_empty()));
    }
}

#[tokio::test]
async fn overtaken_request_gets_its_new_base_only_when_it_is_needed() {
    let scene = Releases::new().await;
    let system = scene.system();
    let read = scene.open("1.0").await;
    let approved = scene.open("1.1").await;
    let cancelled = scene.open("1.2").await;
    let first = scene.deploy("1.3").await;
    requests::upkeep::run(system).await.unwrap();

    let second = scene.deploy("1.4").await;
    let due = change_summaries::Entity::find().filter(change_summaries::Column::CompareAt.is_not_null());
    assert_eq!(due.all(&*system.store.read().await.unwrap()).await.unwrap(), []);
    let base_of = async |request| scene.context(request).await.comparison.unwrap().base.number;
    assert_eq!(base_of(&read).await, second.number);
    let review = body(json!({ "verdict": "approve", "supersededBy": second.number }));
    requests::review(system, &scene.cast.bo, approved.id, review).await.unwrap();
    assert_eq!(base_of(&approved).await, second.number);
    requests::cancel(system, &scene.cast.el, cancelled.id, "").await.unwrap();

    let third = scene.deploy("1.5").await;
    assert_eq!(base_of(&read).await, third.number);
    assert_eq!(base_of(&approved).await, third.number);
    assert_eq!(base_of(&cancelled).await, first.number, "a request keeps the last base that it showed");
}

#[tokio::test]
async fn releases_from_before_an_upgrade_are_bases_in_the_order_of_their_successes() {
    let scene = Releases::new().await;
    let rollback = scene.open_as("rollback.execute", "production", manifests("0.9")).await;
    scene.deploy("1.0").await;
    run(scene.system(), &scene.cast.el, rollback.id, "succeeded").await;
    scene.world.migrate_again_since("m0081_deployed_releases").await;
    let next = scene.open("1.1").await;
    assert_eq!(scene.context(&next).await.comparison.unwrap().base.number, rollback.number);
}
