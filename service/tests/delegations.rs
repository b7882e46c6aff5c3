//! Creating, using and ending delegations.

use crate::support::{Cast, World, field, world_with_cast};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::policy::draft::{ApproversBody, QuorumBody};
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::delegations::DelegationBody;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, RequestView, ReviewBody, TargetBody};
use governance::wire::service_accounts::ServiceAccountBody;
use governance::{Permission, Refusal, StateName};
use service::page::Seek;
use service::{Caller, Error, bindings, delegations, notifications, policies, requests, service_accounts};

/// Creates a world in which production requires approval from one of these members or a delegate.
async fn gated(approvers: &[&str]) -> (World, Cast) {
    let (world, cast) = world_with_cast().await;
    let users = approvers.iter().map(|name| (*name).to_owned()).collect();
    let policy = PolicyBody {
        quorum: QuorumBody::default(),
        approvers: Some(ApproversBody { users, ..ApproversBody::default() }),
        allow_delegates: true,
        ..production_gate_body()
    };
    let policy = policies::create(&world.system, &cast.di, &policy, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    (world, cast)
}

async fn open(world: &World, caller: &Caller) -> RequestId {
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, body, None).await.unwrap().request.id
}

fn body(delegate: &str, first: &str, last: &str) -> DelegationBody {
    let (first_day, last_day) = (first.parse().unwrap(), last.parse().unwrap());
    DelegationBody { delegate: delegate.into(), first_day, last_day, note: "Skiing".into() }
}

async fn approve(world: &World, caller: &Caller, id: RequestId, name: Option<&str>) -> Result<RequestView, Error> {
    let body = ReviewBody { on_behalf_of: name.map(str::to_owned), ..ReviewBody::new(Verdict::Approve, "") };
    requests::review(&world.system, caller, id, body).await
}

async fn alerts(world: &World, caller: &Caller) -> Vec<EventKind> {
    let all = notifications::list_alerts(&world.system, caller, false, &Seek::first()).await.unwrap().items;
    all.into_iter().filter_map(|alert| alert.event.kind).collect()
}

#[tokio::test]
async fn a_delegate_is_told_of_what_waits_and_approves_in_the_name_of_the_delegator() {
    let (world, cast) = gated(&["Ana"]).await;
    let id = open(&world, &cast.el).await;
    assert!(matches!(approve(&world, &cast.cy, id, None).await, Err(Error::Refused(Refusal::NotEligible))));
    let made = delegations::create(&world.system, &cast.ana, body("Cy", "2026-01-07", "2026-01-09"), None).await;
    assert!(made.unwrap().active);
    for caller in [&cast.ana, &cast.cy] {
        assert_eq!(alerts(&world, caller).await, [EventKind::DelegationCreated], "{}", caller.name);
    }
    assert_eq!(alerts(&world, &cast.bo).await, []);

    requests::upkeep::run(&world.system).await.unwrap();
    let told = notifications::list(&world.system, &cast.cy, true, &Seek::first()).await.unwrap().items;
    assert_eq!(told[0].request.id, id);
    assert_eq!(requests::counts(&world.system, &cast.cy).await.unwrap().waiting_for_me, 1);
    let away = requests::show(&world.system, &cast.el, id).await.unwrap().policies[0].away[0].says();
    assert_eq!(away, "Ana is away until 9 January 2026. Cy can approve for Ana.");

    let seen = approve(&world, &cast.cy, id, None).await.unwrap();
    assert_eq!((seen.state, seen.reviews[0].who().as_str()), (StateName::Approved, "Cy for Ana"));
    let again = requests::show(&world.system, &cast.el, id).await.unwrap();
    assert_eq!(again.reviews, seen.reviews, "as it was recorded");
    let log = world.told(&cast.di).await;
    assert!(log.contains(&"Cy approved for Ana [#2 release.deploy to api / production]".to_owned()), "{log:?}");
    let made = "Ana made Cy their delegate from 7 January 2026 to 9 January 2026 [delegation from Ana to Cy]";
    assert!(log.contains(&made.to_owned()), "{log:?}");
}

#[tokio::test]
async fn a_delegate_who_can_approve_as_well_chooses_the_name() {
    let (world, cast) = gated(&["Ana", "Bo"]).await;
    delegations::create(&world.system, &cast.ana, body("Bo", "2026-01-07", "2026-01-07"), None).await.unwrap();
    for (name, who) in [(None, "Bo"), (Some("Ana"), "Bo for Ana"), (Some("bo@example.com"), "Bo")] {
        let id = open(&world, &cast.el).await;
        assert_eq!(approve(&world, &cast.bo, id, name).await.unwrap().reviews[0].who(), who);
    }
    let id = open(&world, &cast.el).await;
    let says = field(approve(&world, &cast.cy, id, Some("Ana")).await, "onBehalfOf");
    assert_eq!(says, "you aren't a delegate of Ana now");
    assert_eq!(field(approve(&world, &cast.bo, id, Some("Zed")).await, "onBehalfOf"), "member `Zed` not found");
}

#[tokio::test]
async fn a_planned_delegation_begins_and_ends_by_itself() {
    let (world, cast) = gated(&["Ana"]).await;
    let id = open(&world, &cast.el).await;
    let made = delegations::create(&world.system, &cast.ana, body("Cy", "2026-01-08", "2026-01-08"), None).await;
    assert!(!made.unwrap().active);
    requests::upkeep::run(&world.system).await.unwrap();
    assert!(approve(&world, &cast.cy, id, Some("Ana")).await.is_err());

    world.clock.advance(TimeDelta::hours(13));
    requests::upkeep::run(&world.system).await.unwrap();
    assert!(delegations::list(&world.system, &cast.cy).await.unwrap()[0].active);
    assert_eq!(alerts(&world, &cast.cy).await, [EventKind::DelegationStarted, EventKind::DelegationCreated]);
    assert_eq!(alerts(&world, &cast.ana).await, [EventKind::DelegationCreated]);

    world.clock.advance(TimeDelta::days(1));
    let late = approve(&world, &cast.cy, id, Some("Ana")).await;
    assert!(matches!(late, Err(Error::Refused(Refusal::NotEligible))), "written down or not");
    requests::upkeep::run(&world.system).await.unwrap();
    assert_eq!(delegations::list(&world.system, &cast.di).await.unwrap(), []);
    assert_eq!(requests::counts(&world.system, &cast.cy).await.unwrap().waiting_for_me, 0);
    let count = world.told(&cast.di).await.len();
    requests::upkeep::run(&world.system).await.unwrap();
    assert_eq!(world.told(&cast.di).await.len(), count, "each once");
}

#[tokio::test]
async fn both_people_and_who_manages_members_can_end_one() {
    let (world, cast) = gated(&["Ana"]).await;
    let id = open(&world, &cast.el).await;
    for caller in [&cast.ana, &cast.cy, &cast.di] {
        let made = delegations::create(&world.system, &cast.ana, body("Cy", "2026-01-07", "2026-01-09"), None).await;
        let made = made.unwrap().id;
        let refused = delegations::end(&world.system, &cast.bo, made).await;
        assert!(matches!(refused, Err(Error::Forbidden(Permission::MembersManage))), "{refused:?}");
        assert_eq!(delegations::list(&world.system, &cast.bo).await.unwrap(), []);
        assert_eq!(delegations::list(&world.system, &cast.di).await.unwrap().len(), 1);
        delegations::end(&world.system, caller, made).await.unwrap();
        assert!(matches!(delegations::end(&world.system, caller, made).await, Err(Error::NotFound(_))));
        assert!(approve(&world, &cast.cy, id, None).await.is_err(), "{}", caller.name);
    }
    assert_eq!(alerts(&world, &cast.ana).await.len(), 6);
}

#[tokio::test]
async fn deactivating_either_ends_it_for_good() {
    for gone in ["Ana", "Cy"] {
        let (world, cast) = gated(&["Ana", "Bo"]).await;
        delegations::create(&world.system, &cast.ana, body("Cy", "2026-01-07", "2026-01-09"), None).await.unwrap();
        let id = open(&world, &cast.el).await;
        approve(&world, &cast.cy, id, None).await.unwrap();
        let member = if gone == "Ana" { cast.ana.member } else { cast.cy.member };
        world.deactivate(&cast.di, member).await;
        assert_eq!(delegations::list(&world.system, &cast.di).await.unwrap(), []);
        requests::upkeep::run(&world.system).await.unwrap();
        let seen = requests::show(&world.system, &cast.el, id).await.unwrap();
        assert_eq!(seen.state, StateName::Pending, "the approval counts no longer without {gone}");
    }
}

#[tokio::test]
async fn what_cannot_be_a_delegation_is_refused_by_field() {
    let (world, cast) = gated(&["Ana"]).await;
    let create = async |body| delegations::create(&world.system, &cast.ana, body, None).await;
    assert_eq!(field(create(body("", "2026-01-07", "2026-01-09")).await, "delegate"), "is required");
    assert_eq!(field(create(body("Zed", "2026-01-07", "2026-01-09")).await, "delegate"), "member `Zed` not found");
    let account = ServiceAccountBody {
        name: "Robot".into(),
        scopes: vec!["requests.open".into()],
        ..ServiceAccountBody::default()
    };
    service_accounts::create(&world.system, &cast.di, account, None).await.unwrap();
    assert_eq!(field(create(body("Robot", "2026-01-07", "2026-01-09")).await, "delegate"), "member `Robot` not found");
    assert_eq!(field(create(body("Ana", "2026-01-07", "2026-01-09")).await, "delegate"), "must be someone else");
    let long = DelegationBody { note: "x".repeat(201), ..body("Cy", "2026-01-07", "2026-01-09") };
    assert_eq!(field(create(long).await, "note"), "must be at most 200 characters");
    create(body("Cy", "2026-01-07", "2026-01-09")).await.unwrap();
    let twice = field(create(body("Bo", "2026-01-09", "2026-01-12")).await, "firstDay");
    assert!(twice.starts_with("Cy already approves for you until 9 January 2026"), "{twice}");
    let token = world.token(&cast.di, &["requests.read"]).await;
    let refused = delegations::create(&world.system, &token, body("Cy", "2026-01-07", "2026-01-09"), None).await;
    assert!(matches!(refused, Err(Error::TokenForbidden(_))), "{refused:?}");
    let own = delegations::own(&world.system, &cast.cy).await.unwrap();
    assert_eq!((own.delegations.len(), own.policies.len()), (1, 1));
    assert_eq!(own.people.iter().map(|person| person.name.as_str()).collect::<Vec<_>>(), ["Ana", "Bo", "Di", "El"]);
}
