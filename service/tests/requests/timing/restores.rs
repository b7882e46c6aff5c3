//! After a restore, nothing from before it runs by itself.

use super::{approve, artifact, create_executor, deploy, policy, protect, run, violations};
use crate::break_glass::{expect_active, one_hour_session};
use crate::cluster_gates::{capture, protected_gate};
use crate::support::{SampleOrganization, World, error_text, world_with_cast};
use chrono::TimeDelta;
use governance::reporting::report::Selection;
use governance::wire::break_glass::LetThroughBody;
use governance::wire::requests::ResultStatus::Succeeded;
use governance::{Refusal, StateName};
use sea_orm::ConnectionTrait;
use serde_json::json;
use service::accounts::sessions::{self, Record};
use service::outbox::{Executions, Outbox};
use service::{Error, audit, break_glass, requests, restores};

async fn restore(world: &World) {
    restores::record(&world.system).await.unwrap();
    world.clock.advance(TimeDelta::seconds(1));
}

async fn protected_world(approvals: u32) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({ "quorum": { "minApprovals": approvals } }))], &[]).await;
    (world, cast)
}

fn held() -> [(String, Option<governance::Timestamp>); 1] {
    [("restored".to_owned(), None)]
}

#[tokio::test]
async fn approval_is_held_until_an_admin_confirms_it_in_person() {
    let (world, cast) = protected_world(1).await;
    let system = &world.system;
    let request = approve(&world, &cast.ana, deploy(&world, &cast.el, artifact("v1")).await.id).await;
    restore(&world).await;
    assert_eq!(violations(run(&world, &cast.el, &request, Succeeded).await), held());
    assert_eq!(restores::show(system, &cast.el).await.unwrap().unwrap().held[0].id, request.id);
    let listed =
        requests::list(system, &cast.el, &Default::default(), &service::page::PageRequest::first()).await.unwrap();
    assert!(listed.items[0].blocked_by[0].is_restored());
    for by in [&cast.el, &cast.ana, &world.token(&cast.di, &["requests.claim"]).await, &world.other_owner().await] {
        assert!(restores::confirm(system, by, request.id).await.is_err(), "{}", by.name);
    }
    restores::confirm(system, &cast.di, request.id).await.unwrap();
    assert!(error_text(restores::confirm(system, &cast.di, request.id).await).contains("isn't held"));
    restore(&world).await;
    assert!(!world.can_run(&cast.el, request.id).await, "each restore needs its own confirmation");
    restores::confirm(system, &cast.di, request.id).await.unwrap();
    run(&world, &cast.el, &request, Succeeded).await.unwrap();

    assert!(world.audit_lines(&cast.di).await.join("\n").contains("recorded a restore"));
    assert!(audit::report(system, &cast.di, Selection::default()).await.unwrap().report.is_ok());
}

#[tokio::test]
async fn admin_cannot_renew_the_approval_of_their_own_request() {
    let (world, cast) = protected_world(1).await;
    let id = approve(&world, &cast.ana, deploy(&world, &cast.di, artifact("v1")).await.id).await.id;
    restore(&world).await;
    assert!(matches!(restores::confirm(&world.system, &cast.di, id).await, Err(Error::Refused(Refusal::NotEligible))));
}

#[tokio::test]
async fn pending_request_is_held_only_if_it_counts_an_earlier_approval() {
    for is_approved_before in [true, false] {
        let (world, cast) = protected_world(2).await;
        let id = deploy(&world, &cast.el, artifact("v1")).await.id;
        if is_approved_before {
            approve(&world, &cast.ana, id).await;
        }
        restore(&world).await;
        if !is_approved_before {
            approve(&world, &cast.ana, id).await;
        }
        assert_eq!(approve(&world, &cast.bo, id).await.state, StateName::Approved);
        assert_eq!(world.can_run(&cast.el, id).await, !is_approved_before);
    }
}

#[tokio::test]
async fn executor_gets_nothing_by_itself_and_nothing_again() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    create_executor(&world, &cast).await;
    let sent = deploy(&world, &cast.el, artifact("v1")).await.id;
    assert_eq!(Executions.lease_due(system, &[]).await.unwrap().len(), 1);
    let queued = deploy(&world, &cast.el, artifact("v2")).await.id;
    restore(&world).await;
    world.clock.advance(TimeDelta::minutes(2));
    requests::upkeep::run(system).await.unwrap();
    assert!(Executions.lease_due(system, &[]).await.unwrap().is_empty());
    let sent = requests::show(system, &cast.el, sent).await.unwrap();
    assert!(sent.state == StateName::Failed && sent.claim.unwrap().detail.contains("might have run"));

    requests::resume(system, &cast.el, queued).await.unwrap();
    assert!(Executions.lease_due(system, &[]).await.unwrap().is_empty(), "a retry confirms nothing");
    restores::confirm(system, &cast.di, queued).await.unwrap();
    let leased = Executions.lease_due(system, &[]).await.unwrap();
    assert!(leased.len() == 1 && leased[0].body.contains("v2"));
}

#[tokio::test]
async fn gate_lets_no_earlier_approval_pass() {
    let (gate, review) = (protected_gate().await, capture("apply-create.try1-denied"));
    let id = gate.get_approved(&review).await.id;
    restore(&gate.world).await;
    gate.send(&review).await.expect_denied("restored from a backup");
    restores::confirm(gate.system(), &gate.cast.di, id).await.unwrap();
    gate.send(&review).await.expect_allowed();
    restore(&gate.world).await;
    assert!(!gate.send(&review).await.allowed, "its permit has ended, too");
}

#[tokio::test]
async fn logins_and_break_glass_sessions_end_and_admins_are_asked_to_check() {
    let (world, cast) = protected_world(1).await;
    let (system, now) = (&world.system, world.system.now());
    let login = Record {
        key: sessions::key("id"),
        login: None,
        data: Vec::new(),
        created_at: now,
        expires_at: now + TimeDelta::days(1),
    };
    sessions::create(system, &login).await.unwrap();
    expect_active(break_glass::start(system, &cast.di, &one_hour_session(), None).await.unwrap());
    let bypassed = deploy(&world, &cast.di, artifact("v1")).await;
    restore(&world).await;
    assert_eq!(sessions::load(system, "id").await.unwrap(), None);
    assert_eq!(violations(run(&world, &cast.di, &bypassed, Succeeded).await)[0].0, "break-glass-over");
    assert_eq!(deploy(&world, &cast.di, artifact("v2")).await.state, StateName::Pending);

    assert!(restores::mark_checked(system, &cast.el).await.is_err());
    assert_eq!(restores::unchecked_since(system, &cast.di).await.unwrap(), Some(now));
    restores::mark_checked(system, &cast.di).await.unwrap();
    assert_eq!(restores::unchecked_since(system, &cast.di).await.unwrap(), None);
}

#[tokio::test]
async fn new_break_glass_session_lets_a_held_request_through_and_the_log_says_so() {
    let (world, cast) = protected_world(1).await;
    create_executor(&world, &cast).await;
    let request = approve(&world, &cast.ana, deploy(&world, &cast.el, artifact("v1")).await.id).await;
    restore(&world).await;
    assert!(Executions.lease_due(&world.system, &[]).await.unwrap().is_empty());
    let (body, start) = (LetThroughBody::default(), one_hour_session());
    break_glass::let_through(&world.system, &cast.di, request.id, body, Some(&start)).await.unwrap();
    assert_eq!(Executions.lease_due(&world.system, &[]).await.unwrap().len(), 1);
    assert!(world.audit_lines(&cast.di).await.join("\n").contains("the confirmation after a restore"));
}

#[tokio::test]
async fn marked_file_is_recorded_once_and_holds_only_what_came_before_the_mark() {
    let (world, cast) = world_with_cast().await;
    if !world.database.url.starts_with("sqlite") {
        return;
    }
    let before = deploy(&world, &cast.el, artifact("v1")).await.id;
    restores::mark_file(&world.system.store, world.system.now()).await.unwrap();
    // An earlier release ignores the mark, and runs until the next upgrade.
    world.clock.advance(TimeDelta::minutes(5));
    let after = deploy(&world, &cast.el, artifact("v2")).await.id;
    for expected in [true, false] {
        assert_eq!(restores::record_if_restored(&world.system).await.unwrap(), expected);
    }
    assert_eq!((world.can_run(&cast.el, before).await, world.can_run(&cast.el, after).await), (false, true));
}

/// `script/try-upgrade` runs the real `pg_restore`.
#[tokio::test]
async fn postgres_dump_is_noticed_once_and_a_rewritten_table_is_not() {
    let (world, cast) = protected_world(1).await;
    if !world.database.url.starts_with("postgres") {
        return;
    }
    let (system, connection) = (&world.system, sea_orm::Database::connect(&world.database.url).await.unwrap());
    let request = approve(&world, &cast.ana, deploy(&world, &cast.el, artifact("v1")).await.id).await;
    world.clock.advance(TimeDelta::seconds(1));
    assert!(!restores::record_if_restored(system).await.unwrap());
    connection.execute_unprepared("VACUUM FULL events").await.unwrap();
    assert!(!restores::record_if_restored(system).await.unwrap());
    assert!(world.can_run(&cast.el, request.id).await);

    connection.execute_unprepared("UPDATE database_identities SET identity = identity || '0'").await.unwrap();
    let (one, other) = tokio::join!(restores::record_if_restored(system), restores::record_if_restored(system));
    assert_ne!(one.unwrap(), other.unwrap());
    assert_eq!(violations(run(&world, &cast.el, &request, Succeeded).await), held());
}
