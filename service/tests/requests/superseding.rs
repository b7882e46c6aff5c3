//! Superseding older requests for the same action and target, and nudging approvers.

use crate::support::{SampleOrganization, World, error_text, world_with_cast};
use chrono::TimeDelta;
use futures::future::join_all;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::wire::directory::OrganizationBody;
use governance::wire::policies::BindBody;
use governance::wire::requests::{
    ClaimBody, ClaimView, OpenBody, RequestView, ResultBody, ResultStatus, ReviewBody, TargetBody,
};
use governance::{Digest, Refusal, Superseding, Violation};
use sea_orm::{ConnectionTrait, Database};
use service::directory::organization;
use service::page::PageRequest;
use service::requests::{self, RequestQuery};
use service::{Caller, Error, bindings, policies};

/// Creates a world in which production needs one approval by anyone.
async fn world_with_policy() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let mut body = production_gate_body();
    body.quorum = Default::default();
    body.quorum.min_approvals = 1;
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    (world, cast)
}

async fn open_deployment(world: &World, caller: &Caller) -> RequestView {
    open_deployment_to(world, caller, "production").await
}

async fn open_deployment_to(world: &World, caller: &Caller, environment: &str) -> RequestView {
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.view
}

pub(super) async fn enable_auto_cancel(world: &World, cast: &SampleOrganization) {
    let body = OrganizationBody {
        name: "Acme".into(),
        timezone: "UTC".into(),
        request_ttl_hours: 168,
        approval_ttl_hours: 24,
        superseding: Some(Superseding::Cancel),
        ..OrganizationBody::default()
    };
    organization::update(&world.system, &cast.di, body, "").await.unwrap();
}

async fn approve(
    world: &World,
    caller: &Caller,
    id: RequestId,
    superseded_by: Option<u64>,
) -> Result<RequestView, Error> {
    let body = ReviewBody { superseded_by, ..ReviewBody::new(Verdict::Approve, "") };
    requests::review(&world.system, caller, id, body).await
}

async fn superseding_number(world: &World, cast: &SampleOrganization, id: RequestId) -> Option<u64> {
    let shown = requests::show(&world.system, &cast.di, id).await.unwrap().superseded_by.map(|newer| newer.number);
    let list = requests::list(&world.system, &cast.di, &RequestQuery::default(), &PageRequest::first()).await.unwrap();
    let listed = list.items.into_iter().find(|request| request.id == id).unwrap();
    assert_eq!(listed.superseded_by.map(|newer| newer.number), shown, "lists tell the same");
    shown
}

async fn count_events(world: &World, cast: &SampleOrganization, id: RequestId, kind: EventKind) -> usize {
    let detail = requests::detail(&world.system, &cast.di, id).await.unwrap();
    detail.timeline.iter().filter(|event| event.kind == Some(kind)).count()
}

#[tokio::test]
async fn newest_open_request_supersedes_older_ones() {
    let (world, cast) = world_with_policy().await;
    let (first, second, third) = (
        open_deployment(&world, &cast.el).await,
        open_deployment(&world, &cast.bo).await,
        open_deployment(&world, &cast.el).await,
    );
    assert_eq!(superseding_number(&world, &cast, first.id).await, Some(third.number));
    assert_eq!(superseding_number(&world, &cast, second.id).await, Some(third.number));
    assert_eq!(superseding_number(&world, &cast, third.id).await, None);
    let told = count_events(&world, &cast, first.id, EventKind::RequestSuperseded).await;
    assert_eq!(told, 1, "what was superseded before is not told again");
    assert_eq!(count_events(&world, &cast, second.id, EventKind::RequestSuperseded).await, 1);

    requests::cancel(&world.system, &cast.el, third.id, "").await.unwrap();
    assert_eq!(superseding_number(&world, &cast, first.id).await, Some(second.number), "of those that stand");
    let reject = ReviewBody::new(Verdict::Reject, "");
    requests::review(&world.system, &cast.ana, second.id, reject).await.unwrap();
    assert_eq!(superseding_number(&world, &cast, first.id).await, None);
    assert_eq!(approve(&world, &cast.ana, first.id, None).await.unwrap().state, StateName::Approved);
}

#[tokio::test]
async fn expired_request_supersedes_nothing_even_before_upkeep_runs() {
    let (world, cast) = world_with_policy().await;
    let older = open_deployment(&world, &cast.el).await;
    let newer = open_deployment(&world, &cast.bo).await;
    approve(&world, &cast.ana, newer.id, None).await.unwrap();
    assert_eq!(superseding_number(&world, &cast, older.id).await, Some(newer.number), "an approved one stands");
    world.clock.advance(TimeDelta::hours(24));
    assert_eq!(superseding_number(&world, &cast, older.id).await, None);
}

#[tokio::test]
async fn decided_requests_and_other_targets_are_not_superseded() {
    let (world, cast) = world_with_policy().await;
    let staging = open_deployment_to(&world, &cast.el, "staging").await;
    let decided = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.ana, decided.id, None).await.unwrap();
    open_deployment(&world, &cast.bo).await;
    for id in [staging.id, decided.id] {
        assert_eq!(superseding_number(&world, &cast, id).await, None);
        assert_eq!(count_events(&world, &cast, id, EventKind::RequestSuperseded).await, 0);
    }
}

#[tokio::test]
async fn approving_a_superseded_request_must_acknowledge_the_newest() {
    let (world, cast) = world_with_policy().await;
    let older = open_deployment(&world, &cast.el).await;
    let middle = open_deployment(&world, &cast.el).await;
    let newer = open_deployment(&world, &cast.el).await;
    for named in [None, Some(middle.number)] {
        let refused = approve(&world, &cast.ana, older.id, named).await.unwrap_err();
        assert!(matches!(refused, Error::Refused(Refusal::Superseded { by, .. }) if by == newer.number), "{refused:?}");
    }
    let approved = approve(&world, &cast.ana, older.id, Some(newer.number)).await.unwrap();
    assert_eq!((approved.state, approved.superseded_by), (StateName::Approved, None));
}

async fn claim(world: &World, caller: &Caller, id: RequestId, allow_older: bool) -> Result<ClaimView, Error> {
    let body = ClaimBody { allow_older, ..ClaimBody::new(Digest::compute("")) };
    requests::claim(&world.system, caller, id, requests::ClaimCall::new(body, None), None).await
}

async fn report_result(world: &World, caller: &Caller, id: RequestId, status: ResultStatus) {
    let claim_id = requests::show(&world.system, caller, id).await.unwrap().claim.unwrap().claim_id;
    let body = ResultBody { claim_id, status, detail: String::new() };
    requests::report(&world.system, caller, id, body).await.unwrap();
}

#[tokio::test]
async fn older_release_runs_after_a_newer_one_only_if_explicitly_allowed() {
    let (world, cast) = world_with_policy().await;
    let (system, el) = (&world.system, &cast.el);
    let mut approved = Vec::new();
    for _ in 0..4 {
        let id = open_deployment(&world, el).await.id;
        approved.push(approve(&world, &cast.ana, id, None).await.unwrap());
        world.clock.advance(TimeDelta::minutes(1));
    }
    let [first, second, third, newest] = &approved[..] else { panic!() };
    assert!(world.can_run(el, first.id).await, "nothing newer has run");

    claim(&world, el, newest.id, false).await.unwrap();
    assert!(!world.can_run(el, first.id).await, "it runs");
    report_result(&world, el, newest.id, ResultStatus::Failed).await;
    assert!(world.can_run(el, first.id).await, "what failed is not out");

    claim(&world, el, third.id, false).await.unwrap();
    report_result(&world, el, third.id, ResultStatus::Succeeded).await;
    assert!(!world.can_run(el, first.id).await);
    let refused = claim(&world, el, first.id, false).await.unwrap_err();
    let newer = Violation::newer_released(third.number);
    assert!(matches!(&refused, Error::Refused(Refusal::Violations(all)) if *all == [newer.clone()]), "{refused:?}");
    assert_eq!(requests::show(system, el, first.id).await.unwrap().blocked_by, [newer]);

    claim(&world, el, first.id, true).await.unwrap();
    assert_eq!(count_events(&world, &cast, first.id, EventKind::OlderAllowed).await, 1);
    requests::allow_older(system, el, second.id).await.unwrap();
    claim(&world, el, second.id, false).await.unwrap();
    assert!(error_text(requests::allow_older(system, el, third.id).await).contains("no newer request"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_claims_never_run_an_older_release_after_a_newer_one() {
    let (world, cast) = world_with_policy().await;
    for _ in 0..6 {
        let (older, newer) = (open_deployment(&world, &cast.el).await, open_deployment(&world, &cast.el).await);
        approve(&world, &cast.ana, newer.id, None).await.unwrap();
        approve(&world, &cast.ana, older.id, Some(newer.number)).await.unwrap();
        let (first, second) =
            tokio::join!(claim(&world, &cast.el, older.id, false), claim(&world, &cast.el, newer.id, false));
        second.unwrap();
        let told = world.audit_lines(&cast.di).await;
        let claimed = |number: u64| {
            let says = format!("started running the request [#{number} ");
            told.iter().position(|line| line.contains(&says))
        };
        let in_order = claimed(older.number).is_some_and(|at| Some(at) < claimed(newer.number));
        assert_eq!(first.is_ok(), in_order, "{first:?}: {told:?}");
    }
}

#[tokio::test]
async fn approval_that_acknowledges_the_newer_release_can_be_claimed() {
    let (world, cast) = world_with_policy().await;
    let older = open_deployment(&world, &cast.el).await;
    let newer = open_deployment(&world, &cast.el).await;
    approve(&world, &cast.ana, newer.id, None).await.unwrap();
    claim(&world, &cast.el, newer.id, false).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    approve(&world, &cast.ana, older.id, Some(newer.number)).await.unwrap();
    claim(&world, &cast.el, older.id, false).await.unwrap();
}

#[tokio::test]
async fn older_requests_are_cancelled_if_the_organization_enables_it() {
    let (world, cast) = world_with_policy().await;
    enable_auto_cancel(&world, &cast).await;
    let older = open_deployment(&world, &cast.el).await;
    let newer = open_deployment(&world, &cast.bo).await;
    let seen = requests::show(&world.system, &cast.di, older.id).await.unwrap();
    assert_eq!((seen.state, seen.superseded_by), (StateName::Cancelled, None));
    let told = world.audit_lines(&cast.di).await;
    let number = newer.number;
    assert_eq!(
        told[told.len() - 2..],
        [
            format!(
                "Bo opened #{number}, which supersedes this request [#{} release.deploy to api / production]",
                older.number
            ),
            format!("Countersign cancelled the request [#{} release.deploy to api / production]", older.number),
        ]
    );
}

#[tokio::test]
async fn freeze_requests_supersede_and_invalid_requests_do_not() {
    let (world, cast) = world_with_policy().await;
    let mut guard = production_gate_body();
    guard.name = "Freezes".into();
    guard.actions = vec!["environment.freeze".into()];
    let policy = policies::create(&world.system, &cast.di, &guard, None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    let freeze = async || {
        let gated = requests::gated::freeze(&world.system, &cast.di, cast.production, "Incident").await;
        gated.unwrap().request().unwrap()
    };
    let (first, second) = (freeze().await, freeze().await);
    let number = requests::show(&world.system, &cast.di, second).await.unwrap().number;
    assert_eq!(superseding_number(&world, &cast, first).await, Some(number));

    let older = open_deployment(&world, &cast.el).await;
    let body = OpenBody { action: "release.deploy".into(), reason: "x".into(), ..OpenBody::default() };
    assert!(requests::open(&world.system, &cast.bo, requests::Submission::new(body), None).await.is_err());
    assert_eq!(superseding_number(&world, &cast, older.id).await, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_requests_leave_only_the_newest_pending() {
    let (world, cast) = world_with_policy().await;
    enable_auto_cancel(&world, &cast).await;
    let opened = join_all((0..8).map(|_| open_deployment(&world, &cast.el))).await;
    let mut states = Vec::new();
    for request in &opened {
        states.push((request.number, requests::show(&world.system, &cast.di, request.id).await.unwrap().state));
    }
    states.sort_unstable();
    let last = states.pop().unwrap();
    assert_eq!(last.1, StateName::Pending);
    assert!(states.iter().all(|(_, state)| *state == StateName::Cancelled), "{states:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_superseding_and_approval_have_one_winner() {
    let (world, cast) = world_with_policy().await;
    enable_auto_cancel(&world, &cast).await;
    for _ in 0..6 {
        let older = open_deployment(&world, &cast.el).await;
        let (reviewed, by_another, newer) = tokio::join!(
            approve(&world, &cast.ana, older.id, None),
            approve(&world, &cast.bo, older.id, None),
            open_deployment(&world, &cast.el),
        );
        let state = requests::show(&world.system, &cast.di, older.id).await.unwrap().state;
        let marked = count_events(&world, &cast, older.id, EventKind::RequestSuperseded).await;
        match [reviewed, by_another].iter().filter(|result| result.is_ok()).count() {
            0 => assert_eq!((state, marked), (StateName::Cancelled, 1)),
            _ => assert_eq!((state, marked), (StateName::Approved, 0)),
        }
        requests::cancel(&world.system, &cast.el, newer.id, "").await.unwrap();
    }
}

#[tokio::test]
async fn requests_from_before_the_migration_can_be_superseded() {
    let (world, cast) = world_with_policy().await;
    let older = open_deployment(&world, &cast.el).await;
    let newer = open_deployment(&world, &cast.el).await;
    requests::gated::freeze(&world.system, &cast.di, cast.production, "Incident").await.unwrap();
    let aims = async || {
        let database = Database::connect(&world.database.url).await.unwrap();
        let rows = database
            .query_all_raw(sea_orm::Statement::from_string(
                database.get_database_backend(),
                "SELECT aim FROM requests ORDER BY number",
            ))
            .await
            .unwrap();
        rows.iter().map(|row| row.try_get::<Option<String>>("", "aim").unwrap()).collect::<Vec<_>>()
    };
    let as_opened = aims().await;
    world.migrate_again_since("m0009_superseding").await;
    assert_eq!(aims().await, as_opened);
    assert_eq!(as_opened.iter().flatten().count(), 3, "all but the binding: {as_opened:?}");
    assert_eq!(superseding_number(&world, &cast, older.id).await, Some(newer.number));
}

#[tokio::test]
async fn nudge_is_allowed_after_a_day_and_then_every_four_hours() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let request = open_deployment(&world, &cast.el).await;
    assert!(
        error_text(requests::nudge(system, &cast.el, request.id).await)
            .contains("once the request has waited for a day")
    );
    world.clock.advance(TimeDelta::hours(25));
    let nudged = requests::nudge(system, &cast.el, request.id).await.unwrap();
    assert_eq!(nudged.nudge.unwrap().last, Some(system.now()));
    assert_eq!(
        *world.audit_lines(&cast.di).await.last().unwrap(),
        format!("El nudged Ana, Bo and 2 others [#{} release.deploy to api / production]", request.number)
    );
    assert!(matches!(
        requests::nudge(system, &cast.di, request.id).await,
        Err(Error::Refused(Refusal::TooSoon(wait))) if wait == TimeDelta::hours(4)
    ));
    world.clock.advance(TimeDelta::hours(4));
    requests::nudge(system, &cast.di, request.id).await.unwrap();
    assert_eq!(count_events(&world, &cast, request.id, EventKind::RequestNudged).await, 2);
}

#[tokio::test]
async fn other_members_tokens_and_other_organizations_cannot_nudge() {
    let (world, cast) = world_with_policy().await;
    let request = open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::hours(25));
    let nudge = async |caller: &Caller| error_text(requests::nudge(&world.system, caller, request.id).await);
    assert_eq!(nudge(&cast.ana).await, "you need the permission requests.manage for that");
    let token = world.token(&cast.di, &["requests.open", "requests.read"]).await;
    assert_eq!(nudge(&token).await, "API tokens can't nudge people");
    assert_eq!(nudge(&world.other_owner().await).await, "request not found");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn only_one_of_several_concurrent_nudges_succeeds() {
    let (world, cast) = world_with_policy().await;
    let request = open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::hours(25));
    let results = join_all((0..6).map(|_| requests::nudge(&world.system, &cast.el, request.id))).await;
    assert_eq!(results.iter().filter(|result| result.is_ok()).count(), 1, "{results:?}");
    assert_eq!(count_events(&world, &cast, request.id, EventKind::RequestNudged).await, 1);
}
