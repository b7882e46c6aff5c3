//! Reminders and escalations for requests that stay pending.

use crate::support::{SampleOrganization, World, open_deployment, world_with_cast};
use chrono::TimeDelta;
use governance::StateName;
use governance::event::EventKind;
use governance::event::NotificationKind::{self, Escalated, Waiting};
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::policy::draft::{ApproversBody, QuorumBody};
use governance::policy::reminders::RemindersBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::directory::{MemberBody, TeamBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{ClaimBody, RequestView, ReviewBody};
use sea_orm::{ConnectionTrait, DatabaseBackend, QueryTrait, Statement};
use service::directory::{members, teams};
use service::notifications::list;
use service::page::PageRequest;
use service::store::Store;
use service::store::requests::reminders;
use service::{Caller, Error, System, bindings, policies, requests};
use std::sync::Arc;

/// Builds a policy that needs one SRE approval, reminds after 4 hours, and escalates to security after 24.
fn sre_policy() -> PolicyBody {
    let reminders = RemindersBody {
        remind_after_hours: Some(4),
        escalate_after_hours: Some(24),
        escalate_to: Some("security".into()),
    };
    PolicyBody {
        name: "SRE".into(),
        quorum: QuorumBody { min_approvals: 1, ..QuorumBody::default() },
        approvers: Some(ApproversBody { teams: vec!["SRE".into()], ..ApproversBody::default() }),
        reminders: Some(reminders),
        ..production_gate_body()
    }
}

async fn world_with_policies(bodies: &[PolicyBody]) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    for policy in bodies {
        let policy = policies::create(&world.system, &cast.di, policy, None).await.unwrap();
        let environment = Some("api/production".into());
        let body = BindBody { policy: policy.id.to_string(), environment, ..BindBody::default() };
        bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    }
    (world, cast)
}

async fn approve(world: &World, caller: &Caller, id: RequestId) -> RequestView {
    let body = ReviewBody::new(Verdict::Approve, "");
    requests::review(&world.system, caller, id, body).await.unwrap()
}

async fn advance_and_run_upkeep(world: &World, hours: i64) {
    world.clock.advance(TimeDelta::hours(hours));
    requests::upkeep::run(&world.system).await.unwrap();
}

/// Returns the number of (reminder, escalation) events of a request.
async fn reminder_and_escalation_counts(world: &World, cast: &SampleOrganization, id: RequestId) -> (usize, usize) {
    let timeline = requests::detail(&world.system, &cast.di, id).await.unwrap().timeline;
    let count = |kind| timeline.iter().filter(|event| event.kind == Some(kind)).count();
    (count(EventKind::RequestReminded), count(EventKind::RequestEscalated))
}

/// Returns the caller's notifications, newest first, as (kind, sentence, is unread).
async fn notification_summaries(world: &World, caller: &Caller) -> Vec<(NotificationKind, String, bool)> {
    let told = list(&world.system, caller, false, &PageRequest::first()).await.unwrap().items.into_iter();
    told.map(|told| (told.kind, told.sentence, told.read_at.is_none())).collect()
}

fn unread_entry(kind: NotificationKind, sentence: &str) -> (NotificationKind, String, bool) {
    (kind, sentence.to_owned(), true)
}

const REMINDER_SENTENCE: &str = "Reminder: still needs your approval";

#[tokio::test]
async fn pending_request_reminds_approvers_then_escalates_until_decided() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    let id = open_deployment(&world, &cast.el).await;
    let next = requests::show(&world.system, &cast.el, id).await.unwrap().upcoming.unwrap();
    assert_eq!((next.at, next.team), (governance::samples::noon() + TimeDelta::hours(4), None));
    advance_and_run_upkeep(&world, 3).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (0, 0));
    advance_and_run_upkeep(&world, 1).await;
    for caller in [&cast.ana, &cast.bo] {
        assert_eq!(notification_summaries(&world, caller).await, [unread_entry(Waiting, REMINDER_SENTENCE)]);
    }
    assert_eq!(notification_summaries(&world, &cast.di).await, [], "Di cannot finish it");
    let next = requests::show(&world.system, &cast.el, id).await.unwrap().upcoming.unwrap();
    assert_eq!(next.team.unwrap().name, "security");
    advance_and_run_upkeep(&world, 20).await;
    assert_eq!(
        notification_summaries(&world, &cast.di).await,
        [unread_entry(Escalated, "Escalated to security: still not approved")]
    );
    advance_and_run_upkeep(&world, 30).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (1, 1), "once each");
    let last = world.audit_lines(&cast.di).await;
    assert!(last.iter().any(|told| told.starts_with("Countersign escalated the request to security: ")), "{last:?}");
    assert_eq!(approve(&world, &cast.ana, id).await.upcoming, None);
    assert_eq!(
        notification_summaries(&world, &cast.di).await,
        [(Escalated, "Approved by Ana. No action needed".to_owned(), false)]
    );
    assert!(
        matches!(
            requests::review(&world.system, &cast.di, id, ReviewBody::new(Verdict::Approve, "")).await,
            Err(Error::Refused(_))
        ),
        "who is told may not approve for that"
    );
}

#[tokio::test]
async fn overdue_reminder_and_escalation_are_sent_once() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    let id = open_deployment(&world, &cast.el).await;
    for _ in 0..3 {
        advance_and_run_upkeep(&world, 30).await;
    }
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (1, 1));
    let late = open_deployment(&world, &cast.el).await;
    advance_and_run_upkeep(&world, 24 * 8).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, late).await, (0, 0), "it expired meanwhile");
}

#[tokio::test]
async fn policy_sends_no_reminders_while_it_is_satisfied() {
    let other = PolicyBody {
        name: "Other".into(),
        approvers: Some(ApproversBody { users: vec!["Cy".into()], ..ApproversBody::default() }),
        reminders: None,
        ..sre_policy()
    };
    let (world, cast) = world_with_policies(&[sre_policy(), other]).await;
    let id = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.ana, id).await;
    advance_and_run_upkeep(&world, 5).await;
    advance_and_run_upkeep(&world, 25).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (0, 0));
    assert_eq!(requests::show(&world.system, &cast.el, id).await.unwrap().upcoming, None);
    world.deactivate(&cast.di, cast.ana.member).await;
    advance_and_run_upkeep(&world, 1).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (1, 1), "within an hour");
}

#[tokio::test]
async fn corrupt_request_does_not_block_other_reminders() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    let bad = open_deployment(&world, &cast.el).await;
    let good = open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::hours(5));
    let tx = world.system.store.write().await.unwrap();
    let broken = "UPDATE requests SET matched = 'nonsense' \
                  WHERE number = (SELECT MIN(number) FROM requests WHERE next_reminder_at IS NOT NULL)";
    tx.execute_unprepared(broken).await.unwrap();
    tx.commit().await.unwrap();
    // Other upkeep steps can fail on the corrupt request.
    drop(requests::upkeep::run(&world.system).await);
    assert_eq!(reminder_and_escalation_counts(&world, &cast, good).await, (1, 0));
    let tx = world.system.store.read().await.unwrap();
    let now = world.system.now();
    assert_eq!(reminders::due(&tx, now, 10).await.unwrap(), [], "it is postponed");
    let then = reminders::due(&tx, now + TimeDelta::minutes(1), 10).await.unwrap();
    assert_eq!(then, [(cast.organization, bad)]);
}

#[tokio::test]
async fn concurrent_processes_send_each_reminder_once() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    let mut ids = Vec::new();
    for _ in 0..5 {
        ids.push(open_deployment(&world, &cast.el).await);
    }
    world.clock.advance(TimeDelta::hours(30));
    let store = Store::connect(&world.database.url).await.unwrap();
    let other = System::new(store, Arc::new(world.clock.clone()), "https://countersign.example/");
    let (one, two) = tokio::join!(requests::upkeep::run(&world.system), requests::upkeep::run(&other));
    assert!(one.unwrap() + two.unwrap() >= ids.len());
    for id in ids {
        assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (1, 1));
    }
}

#[tokio::test]
async fn escalation_notifies_current_team_members_and_records_a_deleted_team() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    let system = &world.system;
    let first = open_deployment(&world, &cast.el).await;
    let body = MemberBody { teams: Some(Vec::new()), ..MemberBody::default() };
    members::update(system, &cast.di, cast.di.member, body, None).await.unwrap();
    let body =
        TeamBody { name: "security".into(), members: vec![cast.cy.member.to_string(), cast.el.member.to_string()] };
    teams::update(system, &cast.di, cast.security, body, None).await.unwrap();
    advance_and_run_upkeep(&world, 24).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, first).await, (1, 1));
    assert!(notification_summaries(&world, &cast.di).await.is_empty());
    assert!(
        notification_summaries(&world, &cast.el).await.iter().all(|told| told.0 != Escalated),
        "the requester is not told"
    );
    assert_eq!(notification_summaries(&world, &cast.cy).await.len(), 1);

    let second = open_deployment(&world, &cast.el).await;
    if let Err(Error::Unconfirmed(impact)) = teams::delete(system, &cast.di, cast.security, None).await {
        teams::delete(system, &cast.di, cast.security, Some(impact.digest())).await.unwrap();
    }
    advance_and_run_upkeep(&world, 24).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, second).await, (1, 1));
    let last = world.audit_lines(&cast.di).await;
    assert!(last.iter().any(|told| told.contains("to a deleted team, where no one could be notified")), "{last:?}");
}

#[tokio::test]
async fn reopening_a_request_restarts_the_reminder_timer() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    let (system, id) = (&world.system, open_deployment(&world, &cast.el).await);
    assert_eq!(approve(&world, &cast.ana, id).await.state, StateName::Approved);
    advance_and_run_upkeep(&world, 23).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (0, 0), "it is decided");
    world.deactivate(&cast.di, cast.ana.member).await;
    let digest = requests::show(system, &cast.el, id).await.unwrap().payload.digest;
    requests::claim(system, &cast.el, id, requests::ClaimCall::new(ClaimBody::new(digest), None), None)
        .await
        .unwrap_err();
    advance_and_run_upkeep(&world, 3).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (0, 0));
    advance_and_run_upkeep(&world, 1).await;
    assert_eq!(reminder_and_escalation_counts(&world, &cast, id).await, (1, 0));
    assert_eq!(notification_summaries(&world, &cast.bo).await[0], unread_entry(Waiting, REMINDER_SENTENCE));
}

#[tokio::test]
async fn due_reminders_query_uses_an_index() {
    let (world, cast) = world_with_policies(&[sre_policy()]).await;
    open_deployment(&world, &cast.el).await;
    let tx = world.system.store.read().await.unwrap();
    if tx.get_database_backend() != DatabaseBackend::Sqlite {
        return;
    }
    let statement = reminders::select_due(governance::samples::noon(), 100).build(DatabaseBackend::Sqlite);
    let explain = format!("EXPLAIN QUERY PLAN {}", statement.sql);
    let explain = Statement::from_sql_and_values(DatabaseBackend::Sqlite, explain, statement.values.unwrap().0);
    let row = tx.query_one_raw(explain).await.unwrap().unwrap();
    let plan: String = row.try_get("", "detail").unwrap();
    assert!(plan.contains("requests_next_reminder"), "{plan}");
}
