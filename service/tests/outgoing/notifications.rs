//! In-app notifications about requests.

use crate::support::{SampleOrganization, World, field_error, open_deployment, world_with_cast};
use chrono::TimeDelta;
use governance::StateName;
use governance::event::NotificationKind::{self, Commented, Decided, Expiring, Lapsed, Waiting};
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::policy::draft::QuorumBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::directory::{MemberBody, TeamBody};
use governance::wire::notifications::{NotificationPreferences, NotificationView, ReadBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{ClaimBody, ResultBody, ResultStatus, ReviewBody};
use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};
use service::directory::{members, teams};
use service::notifications::{bell, late, list, mark_read, mark_request_read, preferences, set_preferences};
use service::page::PageRequest;
use service::{Caller, Error, bindings, policies, requests};

/// Creates a world with this policy bound to production.
async fn world_with_policy(policy: PolicyBody) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &policy, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    (world, cast)
}

/// Builds a policy that requires one approval by any reviewer.
fn one_approval_policy() -> PolicyBody {
    let quorum = QuorumBody { min_approvals: 1, ..QuorumBody::default() };
    PolicyBody { name: "Light".into(), quorum, ..production_gate_body() }
}

/// Builds a policy that requires one approval from the SRE team.
fn sre_policy() -> PolicyBody {
    let quorum = QuorumBody { min_approvals: 1, required_team_ids: vec!["SRE".into()], ..QuorumBody::default() };
    let approvers = governance::policy::draft::ApproversBody { teams: vec!["SRE".into()], ..Default::default() };
    PolicyBody { name: "SRE".into(), quorum, approvers: Some(approvers), ..production_gate_body() }
}

async fn review(world: &World, caller: &Caller, id: RequestId, verdict: Verdict) {
    requests::review(&world.system, caller, id, ReviewBody::new(verdict, "")).await.unwrap();
}

async fn approve(world: &World, caller: &Caller, id: RequestId) {
    review(world, caller, id, Verdict::Approve).await;
}

async fn list_notifications(world: &World, caller: &Caller) -> Vec<NotificationView> {
    list(&world.system, caller, false, &PageRequest::first()).await.unwrap().items
}

/// Returns the caller's notifications, newest first, as (kind, sentence, is unread).
async fn notification_summaries(world: &World, caller: &Caller) -> Vec<(NotificationKind, String, bool)> {
    let told = list_notifications(world, caller).await.into_iter();
    told.map(|told| (told.kind, told.sentence, told.read_at.is_none())).collect()
}

fn unread_entry(kind: NotificationKind, sentence: &str) -> (NotificationKind, String, bool) {
    (kind, sentence.to_owned(), true)
}

fn read_entry(kind: NotificationKind, sentence: &str) -> (NotificationKind, String, bool) {
    (kind, sentence.to_owned(), false)
}

async fn run_upkeep(world: &World) {
    requests::upkeep::run(&world.system).await.unwrap();
}

#[tokio::test]
async fn approvers_are_notified_and_a_decision_resolves_the_notification() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let id = open_deployment(&world, &cast.el).await;
    for caller in [&cast.ana, &cast.bo, &cast.cy, &cast.di] {
        assert_eq!(notification_summaries(&world, caller).await, [unread_entry(Waiting, "El requested your approval")]);
    }
    assert_eq!(notification_summaries(&world, &cast.el).await, [], "the requester is not told of their own request");
    let seen = list_notifications(&world, &cast.ana).await.remove(0);
    assert_eq!((seen.request.id, seen.request.state), (id, StateName::Pending));
    assert_eq!(seen.request.url, format!("https://countersign.example/approvals/{id}"));
    assert_eq!(seen.actor.unwrap().name, "El");

    world.clock.advance(TimeDelta::minutes(5));
    approve(&world, &cast.bo, id).await;
    for caller in [&cast.ana, &cast.cy, &cast.di] {
        assert_eq!(
            notification_summaries(&world, caller).await,
            [read_entry(Waiting, "Approved by Bo. No action needed")]
        );
    }
    assert_eq!(notification_summaries(&world, &cast.bo).await, [read_entry(Waiting, "Approved by you")]);
    assert_eq!(notification_summaries(&world, &cast.el).await, [unread_entry(Decided, "Your request is approved")]);
    let seen = list_notifications(&world, &cast.ana).await.remove(0);
    assert_eq!((seen.request.state, seen.handled_at), (StateName::Approved, Some(seen.at + TimeDelta::minutes(5))));
}

#[tokio::test]
async fn large_approver_groups_are_notified_in_the_background() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let system = &world.system;
    for number in 0..100 {
        world.join(&cast.di, &format!("m{number}@example.com"), &["member"]).await;
    }
    let last = world.join(&cast.di, "zoe@example.com", &["member"]).await;
    let id = open_deployment(&world, &cast.el).await;
    assert_eq!(notification_summaries(&world, &last).await, []);
    // Process the new members first, so that their joining doesn't cause the notification.
    run_upkeep(&world).await;
    assert_eq!(late::run(system).await.unwrap(), 1);
    for caller in [&cast.ana, &last] {
        assert_eq!(notification_summaries(&world, caller).await, [unread_entry(Waiting, "El requested your approval")]);
    }
    assert_eq!(late::run(system).await.unwrap(), 0, "nobody is left");

    approve(&world, &cast.bo, id).await;
    assert_eq!(
        notification_summaries(&world, &cast.bo).await,
        [read_entry(Waiting, "Approved by you")],
        "who acts sees it at once"
    );
    assert_eq!(late::run(system).await.unwrap(), 1);
    assert_eq!(notification_summaries(&world, &last).await, [read_entry(Waiting, "Approved by Bo. No action needed")]);

    // A request that is decided before the background job runs doesn't notify anyone.
    let id = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.bo, id).await;
    late::run(system).await.unwrap();
    assert_eq!(notification_summaries(&world, &last).await, [read_entry(Waiting, "Approved by Bo. No action needed")]);
}

/// Counts the rows of a table that meet an SQL condition.
async fn count_rows(world: &World, table: &str, condition: &str) -> i64 {
    let tx = world.system.store.read().await.unwrap();
    let sql = format!("SELECT COUNT(*) FROM {table} WHERE {condition}");
    let row = tx.query_one_raw(Statement::from_string(tx.get_database_backend(), sql)).await.unwrap();
    row.unwrap().try_get_by_index(0).unwrap()
}

#[tokio::test]
async fn batches_reach_every_approver_and_follow_a_decision_between_them() {
    const APPROVERS: i64 = 204;
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let system = &world.system;
    for number in 4..APPROVERS {
        world.join(&cast.di, &format!("m{number}@example.com"), &["member"]).await;
    }
    let waiting =
        async |condition| count_rows(&world, "notifications", &format!("kind = 'waiting' AND {condition}")).await;
    let id = open_deployment(&world, &cast.el).await;
    // Two processes can work on the same request.
    let (first, second) = tokio::join!(late::run(system), late::run(system));
    assert!(first.unwrap() + second.unwrap() > 0);
    assert_eq!(waiting("read_at IS NULL").await, APPROVERS);

    world.clock.advance(TimeDelta::days(2));
    mark_request_read(system, &cast.ana, id).await.unwrap();
    requests::nudge(system, &cast.el, id).await.unwrap();
    late::run(system).await.unwrap();
    assert_eq!(waiting("read_at IS NULL AND at > (SELECT MAX(opened_at) FROM requests)").await, APPROVERS);

    approve(&world, &cast.bo, id).await;
    late::run(system).await.unwrap();
    assert_eq!(waiting("handled_at IS NOT NULL").await, APPROVERS);

    let id = open_deployment(&world, &cast.el).await;
    let decide_after_a_batch = async {
        while waiting("handled_at IS NULL").await == 0 {}
        approve(&world, &cast.bo, id).await;
    };
    tokio::join!(late::run(system), decide_after_a_batch).0.unwrap();
    late::run(system).await.unwrap();
    assert_eq!(waiting("handled_at IS NULL").await, 0);
    assert_eq!(count_rows(&world, "late_notifications", "TRUE").await, 0);
}

#[tokio::test]
async fn review_during_a_reminder_does_not_repeat_it() {
    let quorum = QuorumBody { min_approvals: 2, ..QuorumBody::default() };
    let (world, cast) = world_with_policy(PolicyBody { quorum, ..one_approval_policy() }).await;
    for number in 0..100 {
        world.join(&cast.di, &format!("m{number}@example.com"), &["member"]).await;
    }
    let id = open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::days(2));
    requests::nudge(&world.system, &cast.el, id).await.unwrap();
    // The worker reaches Ana, and stops before it removes the update.
    world.execute_sql("CREATE TABLE unfinished AS SELECT * FROM late_notifications").await;
    late::run(&world.system).await.unwrap();
    world.execute_sql("INSERT INTO late_notifications SELECT * FROM unfinished").await;
    mark_request_read(&world.system, &cast.ana, id).await.unwrap();

    world.clock.advance(TimeDelta::seconds(1));
    approve(&world, &cast.bo, id).await;
    assert_eq!(late::run(&world.system).await.unwrap(), 1);
    assert_eq!(bell(&world.system, &cast.ana).await.unwrap().unread, 0);
}

#[tokio::test]
async fn background_job_resolves_notifications_after_an_immediate_claim() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let system = &world.system;
    for number in 0..101 {
        world.join(&cast.di, &format!("m{number}@example.com"), &["member"]).await;
    }
    let id = open_deployment(&world, &cast.el).await;
    late::run(system).await.unwrap();
    world.clock.advance(TimeDelta::days(6) + TimeDelta::minutes(1));
    run_upkeep(&world).await;
    let expires = "Your request expires soon and isn't decided yet";
    assert_eq!(notification_summaries(&world, &cast.el).await, [unread_entry(Expiring, expires)]);
    requests::nudge(system, &cast.el, id).await.unwrap();
    assert_eq!(
        notification_summaries(&world, &cast.el).await,
        [unread_entry(Expiring, expires)],
        "a nudge decides nothing"
    );
    late::run(system).await.unwrap();

    approve(&world, &cast.bo, id).await;
    let digest = requests::show(system, &cast.di, id).await.unwrap().payload.digest;
    requests::claim(system, &cast.di, id, requests::ClaimCall::new(ClaimBody::new(digest), None), None).await.unwrap();
    late::run(system).await.unwrap();
    let of_ana = notification_summaries(&world, &cast.ana).await;
    assert_eq!(of_ana.len(), 2, "{of_ana:?}");
    for kind in [Waiting, Expiring] {
        assert!(of_ana.contains(&read_entry(kind, "Approved by Bo. No action needed")), "{of_ana:?}");
    }
}

#[tokio::test]
async fn notification_is_resolved_when_an_approval_is_no_longer_needed() {
    let (world, cast) = world_with_policy(production_gate_body()).await;
    let id = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.bo, id).await;
    let useless = "Approved by Bo. Your approval isn't needed";
    for caller in [&cast.cy, &cast.di] {
        assert_eq!(notification_summaries(&world, caller).await, [read_entry(Waiting, useless)]);
    }
    assert_eq!(notification_summaries(&world, &cast.ana).await, [unread_entry(Waiting, "El requested your approval")]);
    requests::retract(&world.system, &cast.bo, id).await.unwrap();
    let again = "Needs your approval again: an approval was withdrawn";
    assert_eq!(notification_summaries(&world, &cast.cy).await, [unread_entry(Waiting, again)]);
    assert_eq!(
        notification_summaries(&world, &cast.bo).await,
        [read_entry(Waiting, again)],
        "Bo knows: it was his own act"
    );
    assert_eq!(
        notification_summaries(&world, &cast.ana).await,
        [unread_entry(Waiting, "El requested your approval")],
        "it waited all along"
    );
}

#[tokio::test]
async fn newer_notification_replaces_one_of_the_same_kind_and_request() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let (system, id) = (&world.system, open_deployment(&world, &cast.el).await);
    approve(&world, &cast.ana, id).await;
    let digest = requests::show(system, &cast.el, id).await.unwrap().payload.digest;
    let claim = requests::claim(system, &cast.di, id, requests::ClaimCall::new(ClaimBody::new(digest), None), None)
        .await
        .unwrap();
    assert_eq!(
        notification_summaries(&world, &cast.el).await,
        [read_entry(Decided, "Your request is being run by Di")]
    );
    mark_request_read(system, &cast.el, id).await.unwrap();
    assert_eq!(bell(system, &cast.el).await.unwrap().unread, 0);
    let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Failed, detail: "timeout".into() };
    requests::report(system, &cast.di, id, result).await.unwrap();
    assert_eq!(
        notification_summaries(&world, &cast.el).await,
        [unread_entry(Decided, "Your request failed while running")]
    );
    let of_ana = notification_summaries(&world, &cast.ana).await;
    assert!(of_ana.contains(&unread_entry(Decided, "A request you reviewed failed while running")), "{of_ana:?}");
    assert_eq!(
        notification_summaries(&world, &cast.di).await,
        [read_entry(Waiting, "Approved by Ana. No action needed")],
        "Di carried it out"
    );
}

#[tokio::test]
async fn comments_notify_all_participants() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let (system, id) = (&world.system, open_deployment(&world, &cast.el).await);
    let comment = async |caller: &Caller, text: &str| {
        requests::comment(system, caller, id, text, None).await.unwrap();
    };
    comment(&cast.cy, "Why now?").await;
    let seen = list_notifications(&world, &cast.el).await;
    assert_eq!(notification_summaries(&world, &cast.el).await, [unread_entry(Commented, "Cy commented")]);
    assert_eq!(seen[0].text.as_deref(), Some("Why now?"));
    comment(&cast.el, "Checkout is down").await;
    assert_eq!(notification_summaries(&world, &cast.cy).await[0], unread_entry(Commented, "El commented"));
    assert!(
        notification_summaries(&world, &cast.ana).await.iter().all(|told| told.0 == Waiting),
        "Ana takes no part yet"
    );
    let seen = requests::request_changes(system, &cast.ana, id, "Two replicas, please.", None).await.unwrap();
    assert!(seen.can_approve.eligible, "Ana can still decide");
    assert_eq!(notification_summaries(&world, &cast.el).await, [unread_entry(Commented, "Ana requested changes")]);
}

#[tokio::test]
async fn lost_approval_notifies_the_reviewer_and_the_remaining_approvers() {
    let (world, cast) = world_with_policy(sre_policy()).await;
    let (system, id) = (&world.system, open_deployment(&world, &cast.el).await);
    assert_eq!(notification_summaries(&world, &cast.cy).await, []);
    approve(&world, &cast.bo, id).await;
    assert_eq!(
        notification_summaries(&world, &cast.ana).await,
        [read_entry(Waiting, "Approved by Bo. No action needed")]
    );
    let body = MemberBody { teams: Some(vec!["platform".into()]), ..MemberBody::default() };
    // This needs confirmation: Ana would be the only SRE, and no one could approve her own requests.
    let impact = match members::update(system, &cast.di, cast.bo.member, body.clone(), None).await {
        Err(Error::Unconfirmed(impact)) => impact,
        other => panic!("expected a confirmation prompt, got {other:?}"),
    };
    members::update(system, &cast.di, cast.bo.member, body, Some(impact.digest())).await.unwrap();
    let digest = requests::show(system, &cast.el, id).await.unwrap().payload.digest;
    requests::claim(system, &cast.el, id, requests::ClaimCall::new(ClaimBody::new(digest), None), None)
        .await
        .unwrap_err();
    let again = "Needs your approval again: it's no longer approved";
    assert_eq!(notification_summaries(&world, &cast.ana).await, [unread_entry(Waiting, again)]);
    let lapsed = unread_entry(Lapsed, "A request you reviewed needs approval again");
    assert!(notification_summaries(&world, &cast.bo).await.contains(&lapsed));
}

#[tokio::test]
async fn expiry_notifies_the_requester_and_resolves_approver_notifications() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::days(8));
    run_upkeep(&world).await;
    assert_eq!(
        notification_summaries(&world, &cast.ana).await,
        [read_entry(Waiting, "Expired without a decision. No action needed")]
    );
    assert_eq!(
        notification_summaries(&world, &cast.el).await,
        [unread_entry(Lapsed, "Your request expired without a decision")]
    );
}

#[tokio::test]
async fn expiry_warning_is_sent_once() {
    let (world, cast) = world_with_policy(production_gate_body()).await;
    let id = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.bo, id).await;
    world.clock.advance(TimeDelta::days(6));
    run_upkeep(&world).await;
    assert_eq!(notification_summaries(&world, &cast.el).await, [], "a day is left");
    world.clock.advance(TimeDelta::minutes(1));
    run_upkeep(&world).await;
    assert_eq!(
        notification_summaries(&world, &cast.el).await,
        [unread_entry(Expiring, "Your request expires soon and isn't decided yet")]
    );
    assert_eq!(
        notification_summaries(&world, &cast.ana).await[0],
        unread_entry(Expiring, "Expires soon and needs your approval")
    );
    assert_eq!(notification_summaries(&world, &cast.cy).await.len(), 1, "Cy cannot finish it");
    mark_request_read(&world.system, &cast.el, id).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    run_upkeep(&world).await;
    assert_eq!(bell(&world.system, &cast.el).await.unwrap().unread, 0, "once");
    approve(&world, &cast.ana, id).await;
    assert!(
        notification_summaries(&world, &cast.el)
            .await
            .contains(&read_entry(Expiring, "Approved by Ana. No action needed"))
    );
}

#[tokio::test]
async fn eligibility_changes_create_and_resolve_notifications() {
    let (world, cast) = world_with_policy(sre_policy()).await;
    let system = &world.system;
    open_deployment(&world, &cast.el).await;
    run_upkeep(&world).await;
    assert_eq!(notification_summaries(&world, &cast.cy).await, []);
    let ids = |callers: &[&Caller]| callers.iter().map(|caller| caller.member.to_string()).collect();
    let body = TeamBody { name: "SRE".into(), members: ids(&[&cast.ana, &cast.cy]) };
    teams::update(system, &cast.di, cast.sre, body, None).await.unwrap();
    run_upkeep(&world).await;
    assert_eq!(
        notification_summaries(&world, &cast.cy).await,
        [unread_entry(Waiting, "Needs your approval: you can approve it now")]
    );
    assert_eq!(
        notification_summaries(&world, &cast.bo).await,
        [read_entry(Waiting, "Your approval isn't needed anymore")]
    );
    assert_eq!(notification_summaries(&world, &cast.ana).await, [unread_entry(Waiting, "El requested your approval")]);

    world.deactivate(&cast.di, cast.cy.member).await;
    run_upkeep(&world).await;
    let body = MemberBody { active: Some(true), ..MemberBody::default() };
    members::update(system, &cast.di, cast.cy.member, body, None).await.unwrap();
    assert_eq!(
        notification_summaries(&world, &cast.cy).await,
        [read_entry(Waiting, "Your approval isn't needed anymore")]
    );
}

#[tokio::test]
async fn upkeep_notifies_about_many_requests_over_several_rounds() {
    let (world, cast) = world_with_policy(sre_policy()).await;
    for _ in 0..60 {
        open_deployment(&world, &cast.el).await;
    }
    run_upkeep(&world).await;
    let ids = [&cast.ana, &cast.bo, &cast.cy].map(|caller| caller.member.to_string());
    let body = TeamBody { name: "SRE".into(), members: ids.to_vec() };
    teams::update(&world.system, &cast.di, cast.sre, body, None).await.unwrap();
    // The background job that updates notifications after the members joined can still be running.
    for _ in 0..5 {
        run_upkeep(&world).await;
    }
    assert_eq!(bell(&world.system, &cast.cy).await.unwrap().unread, 60);
}

#[tokio::test]
async fn muted_kind_creates_no_notification() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let system = &world.system;
    assert_eq!(preferences(system, &cast.ana).await.unwrap().kinds, NotificationKind::ALL);
    let wanted = NotificationPreferences { kinds: vec![Decided, Commented], ..Default::default() };
    let mailed = NotificationPreferences { email: vec![Decided, Commented], ..wanted.clone() };
    assert_eq!(
        set_preferences(system, &cast.ana, &wanted).await.unwrap(),
        mailed,
        "nothing is mailed that is not told"
    );
    let none = NotificationPreferences { kinds: Vec::new(), ..Default::default() };
    let silent = NotificationPreferences { email: Vec::new(), ..none.clone() };
    assert_eq!(set_preferences(system, &cast.el, &none).await.unwrap(), silent);
    let id = open_deployment(&world, &cast.el).await;
    run_upkeep(&world).await;
    assert_eq!(notification_summaries(&world, &cast.ana).await, []);
    assert_eq!(notification_summaries(&world, &cast.bo).await.len(), 1);
    approve(&world, &cast.bo, id).await;
    world.clock.advance(TimeDelta::days(2));
    run_upkeep(&world).await;
    assert_eq!(notification_summaries(&world, &cast.el).await, []);
    assert_eq!(notification_summaries(&world, &cast.bo).await.len(), 2, "that the approval lapsed, besides");
}

#[tokio::test]
async fn unread_badge_stops_at_100_but_the_api_counts_all() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    for _ in 0..102 {
        open_deployment(&world, &cast.el).await;
    }
    let bell = bell(&world.system, &cast.ana).await.unwrap();
    assert_eq!(bell.unread, 100);
    let one = ReadBody { ids: vec![bell.latest[0].id], ..ReadBody::default() };
    assert_eq!(mark_read(&world.system, &cast.ana, &one).await.unwrap().unread, 101);
}

#[tokio::test]
async fn notifications_are_marked_read_by_id_or_up_to_a_time() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let system = &world.system;
    let mut ids = Vec::new();
    for _ in 0..5 {
        ids.push(open_deployment(&world, &cast.el).await);
        world.clock.advance(TimeDelta::seconds(1));
    }
    let bell = bell(system, &cast.ana).await.unwrap();
    assert_eq!((bell.unread, bell.latest.len()), (5, 5));
    assert_eq!(bell.latest[0].request.id, ids[4], "the newest first");
    let one = ReadBody { ids: vec![bell.latest[4].id], ..ReadBody::default() };
    assert_eq!(mark_read(system, &cast.ana, &one).await.unwrap().unread, 4);
    let until = ReadBody { all: true, until: Some(bell.latest[2].at), ..ReadBody::default() };
    assert_eq!(mark_read(system, &cast.ana, &until).await.unwrap().unread, 2);
    mark_request_read(system, &cast.ana, ids[4]).await.unwrap();
    let left = list(system, &cast.ana, true, &PageRequest::default()).await.unwrap().items;
    assert_eq!(left.iter().map(|told| told.request.id).collect::<Vec<_>>(), [ids[3]]);
    let everything = ReadBody { all: true, ..ReadBody::default() };
    assert_eq!(mark_read(system, &cast.ana, &everything).await.unwrap().unread, 0);
    assert_eq!(service::notifications::bell(system, &cast.bo).await.unwrap().unread, 5, "others read for themselves");

    assert!(!field_error(mark_read(system, &cast.ana, &ReadBody::default()).await, "ids").is_empty());
    let both = ReadBody { all: true, ..one };
    assert!(!field_error(mark_read(system, &cast.ana, &both).await, "ids").is_empty());
}

#[tokio::test]
async fn pagination_handles_notifications_with_equal_timestamps() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let system = &world.system;
    for _ in 0..5 {
        open_deployment(&world, &cast.el).await;
    }
    let mut seen = Vec::new();
    let mut after = None;
    loop {
        let seek = PageRequest { after, limit: Some(2) };
        let page = list(system, &cast.ana, true, &seek).await.unwrap();
        seen.extend(page.items.iter().map(|told| told.request.number));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    seen.sort_unstable();
    assert_eq!(seen, [2, 3, 4, 5, 6]);
    let wrong = PageRequest { after: Some("x".into()), limit: None };
    assert!(!field_error(list(system, &cast.ana, false, &wrong).await, "after").is_empty());
}

#[tokio::test]
async fn notifications_are_private_to_their_member_and_closed_to_tokens() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let (system, zoe) = (&world.system, world.other_owner().await);
    let id = open_deployment(&world, &cast.el).await;
    assert_eq!(notification_summaries(&world, &zoe).await, []);
    mark_request_read(system, &zoe, id).await.unwrap();
    let ids = list_notifications(&world, &cast.ana).await.iter().map(|told| told.id).collect();
    let body = ReadBody { ids, ..ReadBody::default() };
    mark_read(system, &zoe, &body).await.unwrap();
    mark_read(system, &cast.bo, &body).await.unwrap();
    assert_eq!(bell(system, &cast.ana).await.unwrap().unread, 1, "nobody reads what is told to others");

    let token = world.token(&cast.di, &["requests.read"]).await;
    let refused = |error: Error| assert!(matches!(error, Error::TokenForbidden(_)), "{error:?}");
    refused(list(system, &token, false, &PageRequest::default()).await.unwrap_err());
    refused(mark_read(system, &token, &body).await.unwrap_err());
    refused(preferences(system, &token).await.unwrap_err());
    refused(mark_request_read(system, &token, id).await.unwrap_err());
}

#[tokio::test]
async fn refused_review_notifies_no_one() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let id = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.ana, id).await;
    let before = notification_summaries(&world, &cast.el).await;
    let again = ReviewBody::new(Verdict::Reject, "");
    requests::review(&world.system, &cast.bo, id, again).await.unwrap_err();
    assert_eq!(notification_summaries(&world, &cast.el).await, before);
}

#[tokio::test]
async fn member_is_not_notified_of_the_immediate_result_of_their_action() {
    let (world, cast) = world_with_cast().await;
    requests::gated::freeze(&world.system, &cast.di, cast.staging, "Quarter-end close").await.unwrap();
    assert_eq!(notification_summaries(&world, &cast.di).await, [], "Countersign froze it at once, on Di's request");
}

#[tokio::test]
async fn token_owner_is_notified_only_of_decisions_and_results() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let token = world.token(&cast.di, &["requests.open", "requests.claim"]).await;
    let first = open_deployment(&world, &token).await;
    assert_eq!(notification_summaries(&world, &cast.di).await, [], "Di cannot approve what her token asks for");
    requests::cancel(&world.system, &token, first, "").await.unwrap();
    assert_eq!(notification_summaries(&world, &cast.di).await, []);
    let second = open_deployment(&world, &token).await;
    approve(&world, &cast.bo, second).await;
    assert_eq!(notification_summaries(&world, &cast.di).await, [unread_entry(Decided, "Your request is approved")]);
    let digest = requests::show(&world.system, &cast.di, second).await.unwrap().payload.digest;
    let body = ClaimBody::new(digest);
    let claim =
        requests::claim(&world.system, &token, second, requests::ClaimCall::new(body, None), None).await.unwrap();
    assert_eq!(notification_summaries(&world, &cast.di).await, [unread_entry(Decided, "Your request is approved")]);
    let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Failed, detail: String::new() };
    requests::report(&world.system, &token, second, result).await.unwrap();
    assert_eq!(
        notification_summaries(&world, &cast.di).await,
        [unread_entry(Decided, "Your request failed while running")]
    );
}

#[tokio::test]
async fn token_owner_is_notified_if_the_request_needs_their_own_approval() {
    let (world, cast) = world_with_policy(PolicyBody { requester_can_approve: true, ..one_approval_policy() }).await;
    let token = world.token(&cast.di, &["requests.open"]).await;
    open_deployment(&world, &token).await;
    let says = "Your request also needs your own approval";
    assert_eq!(notification_summaries(&world, &cast.di).await, [unread_entry(Waiting, says)]);
    assert_eq!(notification_summaries(&world, &cast.ana).await, [unread_entry(Waiting, "Di requested your approval")]);
    world.clock.advance(TimeDelta::seconds(1));
    open_deployment(&world, &cast.ana).await;
    assert_eq!(notification_summaries(&world, &cast.ana).await[0], read_entry(Waiting, says), "Ana asks in person");
}

#[tokio::test]
async fn notifications_of_long_finished_requests_are_purged() {
    let (world, cast) = world_with_policy(one_approval_policy()).await;
    let ended = open_deployment(&world, &cast.el).await;
    review(&world, &cast.ana, ended, Verdict::Reject).await;
    world.clock.advance(TimeDelta::days(89));
    let running = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.ana, running).await;
    let digest = requests::show(&world.system, &cast.el, running).await.unwrap().payload.digest;
    requests::claim(&world.system, &cast.el, running, requests::ClaimCall::new(ClaimBody::new(digest), None), None)
        .await
        .unwrap();
    run_upkeep(&world).await;
    assert_eq!(list_notifications(&world, &cast.bo).await.len(), 2);
    world.clock.advance(TimeDelta::days(95));
    run_upkeep(&world).await;
    let left: Vec<_> = list_notifications(&world, &cast.bo).await.into_iter().map(|told| told.request.id).collect();
    assert_eq!(left, [running], "it is still being carried out");
}

#[tokio::test]
async fn unread_count_uses_an_index() {
    let (world, cast) = world_with_cast().await;
    let tx = world.system.store.read().await.unwrap();
    if tx.get_database_backend() != DatabaseBackend::Sqlite {
        return;
    }
    let count = format!(
        "EXPLAIN QUERY PLAN SELECT COUNT(*) FROM notifications WHERE member_id = x'{}' AND organization_id = x'{}' AND read_at IS NULL",
        cast.ana.member.0.simple(),
        cast.organization.0.simple()
    );
    let row = tx.query_one_raw(Statement::from_string(DatabaseBackend::Sqlite, count)).await.unwrap().unwrap();
    let plan: String = row.try_get("", "detail").unwrap();
    assert!(plan.contains("notifications_unread"), "{plan}");
}
