//! Live updates, within one server process and across processes.

use crate::break_glass::one_hour_session;
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::event::EventKind;
use governance::request::Verdict;
use governance::wire::live::LiveUpdate;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, RequestView, ReviewBody, TargetBody};
use service::clock::ManualClock;
use service::live::{LiveSubscription, load_update, sequence};
use service::store::Store;
use service::{Caller, Error, System, bindings, break_glass, live, policies, requests};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// Long enough for any pushed update to arrive.
const UPDATE_TIMEOUT: Duration = Duration::from_secs(5);

pub async fn bind_production_policy(world: &World, cast: &SampleOrganization) {
    let body = governance::samples::production_gate_body();
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

pub async fn deploy(system: &System, caller: &Caller) -> RequestView {
    let target =
        TargetBody { project: Some("api".into()), environment: Some("production".into()), ..TargetBody::default() };
    let body = OpenBody { action: "release.deploy".into(), target, reason: "Fix".into(), ..OpenBody::default() };
    requests::open(system, caller, requests::Submission::new(body), None).await.unwrap().request.view
}

fn approval_body() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "")
}

async fn next_update(subscription: &mut LiveSubscription) -> LiveUpdate {
    timeout(UPDATE_TIMEOUT, async {
        loop {
            if let Some(news) = subscription.next(UPDATE_TIMEOUT * 2).await.unwrap() {
                return news;
            }
        }
    })
    .await
    .expect("timed out waiting for a live update")
}

fn event_kinds(news: &LiveUpdate) -> Vec<EventKind> {
    news.events.iter().map(|event| event.kind).collect()
}

#[tokio::test]
async fn subscriber_receives_events_and_pending_counts() {
    let (world, cast) = world_with_cast().await;
    bind_production_policy(&world, &cast).await;
    let mut follow = LiveSubscription::since(world.system.clone(), cast.ana.clone(), None).await.unwrap();
    assert_eq!(next_update(&mut follow).await.counts.waiting, 0, "the numbers come at once");
    let request = deploy(&world.system, &cast.el).await;
    let opened = next_update(&mut follow).await;
    assert_eq!(event_kinds(&opened), [EventKind::RequestOpened]);
    assert_eq!(opened.events[0].request.id, request.id);
    assert!(opened.events[0].description.starts_with("El requested approval"), "{}", opened.events[0].description);
    assert_eq!(opened.counts.waiting, 1);
    requests::review(&world.system, &cast.bo, request.id, approval_body()).await.unwrap();
    assert_eq!(next_update(&mut follow).await.events[0].description, "Bo approved");
}

#[tokio::test]
async fn subscriber_resumes_from_its_last_sequence_number() {
    let (world, cast) = world_with_cast().await;
    bind_production_policy(&world, &cast).await;
    let was = sequence(&world.system, &cast.ana).await.unwrap();
    let request = deploy(&world.system, &cast.el).await;
    requests::review(&world.system, &cast.bo, request.id, approval_body()).await.unwrap();
    let mut follow = LiveSubscription::since(world.system.clone(), cast.ana.clone(), Some(was)).await.unwrap();
    let missed = next_update(&mut follow).await;
    assert_eq!(event_kinds(&missed), [EventKind::RequestOpened, EventKind::RequestReviewed]);
    let again = load_update(&world.system, &cast.ana, missed.last).await.unwrap();
    assert_eq!((again.events, again.last), (vec![], missed.last));
}

#[tokio::test]
async fn break_glass_session_changes_reach_every_subscriber() {
    let (world, cast) = world_with_cast().await;
    let was = sequence(&world.system, &cast.cy).await.unwrap();
    let mut follow = LiveSubscription::since(world.system.clone(), cast.cy.clone(), None).await.unwrap();
    assert!(!next_update(&mut follow).await.sessions);
    break_glass::start(&world.system, &cast.di, &one_hour_session(), None).await.unwrap();
    let started = next_update(&mut follow).await;
    assert!(started.running && started.sessions);
    assert!(!load_update(&world.system, &cast.cy, started.last).await.unwrap().sessions, "it is told once");
    assert!(load_update(&world.system, &cast.cy, was).await.unwrap().sessions, "who was away is told as well");
}

#[tokio::test]
async fn subscriber_receives_only_request_events_of_its_organization() {
    let (world, cast) = world_with_cast().await;
    bind_production_policy(&world, &cast).await;
    let zoe = world.other_owner().await;
    let was = sequence(&world.system, &zoe).await.unwrap();
    let mut follow = LiveSubscription::since(world.system.clone(), zoe, None).await.unwrap();
    next_update(&mut follow).await;
    let ours = sequence(&world.system, &cast.di).await.unwrap();
    deploy(&world.system, &cast.el).await;
    world.create_team(&cast.di, "data", &[]).await;
    let other = follow.next(Duration::from_millis(300)).await.unwrap();
    assert_eq!(other, None, "another organization hears nothing");
    assert!(was > 0);
    let seen = load_update(&world.system, &cast.cy, ours).await.unwrap();
    assert_eq!(event_kinds(&seen), [EventKind::RequestOpened], "the new team is for those who read the audit log");
}

#[tokio::test]
async fn deactivated_members_and_tokens_receive_no_updates() {
    let (world, cast) = world_with_cast().await;
    let mut follow = LiveSubscription::since(world.system.clone(), cast.cy.clone(), None).await.unwrap();
    next_update(&mut follow).await;
    world.deactivate(&cast.di, cast.cy.member).await;
    assert!(matches!(follow.next(UPDATE_TIMEOUT).await, Err(Error::Unauthenticated)));
    let token = world.token(&cast.di, &["requests.read"]).await;
    assert!(matches!(load_update(&world.system, &token, 0).await, Err(Error::TokenForbidden(_))));
}

#[tokio::test]
async fn periodic_poll_finds_events_that_were_not_pushed() {
    let (world, cast) = world_with_cast().await;
    bind_production_policy(&world, &cast).await;
    let other = another_process(&world).await;
    let mut follow = LiveSubscription::since(world.system.clone(), cast.ana.clone(), None).await.unwrap();
    next_update(&mut follow).await;
    deploy(&other, &cast.el).await;
    // No task relays events between the processes, so only the poll after the timeout finds the event.
    let found = follow.next(Duration::from_millis(100)).await.unwrap().expect("the poll should find the event");
    assert_eq!(event_kinds(&found), [EventKind::RequestOpened]);
}

#[tokio::test]
async fn postgresql_relays_events_from_other_processes_immediately() {
    if std::env::var("TEST_DATABASE_URL").is_err() {
        // Only one process serves a SQLite database, so the relay has nothing to do.
        let (world, _) = world_with_cast().await;
        assert!(timeout(Duration::from_millis(50), live::relay(&world.system)).await.is_err());
        return;
    }
    let (world, cast) = world_with_cast().await;
    bind_production_policy(&world, &cast).await;
    let other = another_process(&world).await;
    let relays =
        [world.system.clone(), other.clone()].map(|system| tokio::spawn(async move { live::relay(&system).await }));
    let mut follow = LiveSubscription::since(world.system.clone(), cast.ana.clone(), None).await.unwrap();
    next_update(&mut follow).await;
    // Wait until both relays listen. Otherwise only the poll would find the event, too late for this test.
    world.database.wait_for_sessions(2, "state = 'idle' AND query LIKE 'LISTEN%'").await;
    deploy(&other, &cast.el).await;
    assert_eq!(event_kinds(&next_update(&mut follow).await), [EventKind::RequestOpened]);
    for relay in relays {
        relay.abort();
    }
}

/// Creates a second `System` on the same database, as another server process would.
pub async fn another_process(world: &World) -> System {
    let store = Store::connect(&world.database.url).await.unwrap();
    System::new(store, Arc::new(ManualClock::at(world.system.now())), "https://countersign.example/")
}
