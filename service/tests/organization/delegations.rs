//! Creating, using and ending delegations.

use crate::support::{SampleOrganization, World, field_error, open_deployment, world_with_cast};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::policy::draft::{ApproversBody, QuorumBody};
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::delegations::DelegationBody;
use governance::wire::policies::BindBody;
use governance::wire::requests::{RequestView, ReviewBody};
use governance::wire::service_accounts::ServiceAccountBody;
use governance::{Permission, Refusal, StateName};
use service::page::PageRequest;
use service::{Caller, Error, bindings, delegations, notifications, policies, requests, service_accounts};

/// Creates a world in which production requires approval from one of these members or a delegate.
async fn world_with_approvers(approvers: &[&str]) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let users = approvers.iter().map(|name| (*name).to_owned()).collect();
    let policy = PolicyBody {
        quorum: QuorumBody::default(),
        approvers: Some(ApproversBody { users, ..ApproversBody::default() }),
        allow_delegates: true,
        allow_chat_approval: false,
        ..production_gate_body()
    };
    let policy = policies::create(&world.system, &cast.di, &policy, None).await.unwrap();
    let body =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &body, "", None).await.unwrap();
    (world, cast)
}

pub fn delegation_body(delegate: &str, first: &str, last: &str) -> DelegationBody {
    let (first_day, last_day) = (first.parse().unwrap(), last.parse().unwrap());
    DelegationBody { delegate: delegate.into(), first_day, last_day, note: "Skiing".into() }
}

async fn approve(
    world: &World,
    caller: &Caller,
    id: RequestId,
    on_behalf_of: Option<&str>,
) -> Result<RequestView, Error> {
    let body = ReviewBody { on_behalf_of: on_behalf_of.map(str::to_owned), ..ReviewBody::new(Verdict::Approve, "") };
    requests::review(&world.system, caller, id, body).await
}

async fn alert_kinds(world: &World, caller: &Caller) -> Vec<EventKind> {
    let all = notifications::list_alerts(&world.system, caller, false, &PageRequest::first()).await.unwrap().items;
    all.into_iter().filter_map(|alert| alert.event.kind).collect()
}

#[tokio::test]
async fn delegate_is_notified_and_approves_on_behalf_of_the_delegator() {
    let (world, cast) = world_with_approvers(&["Ana"]).await;
    let id = open_deployment(&world, &cast.el).await;
    assert!(matches!(approve(&world, &cast.cy, id, None).await, Err(Error::Refused(Refusal::NotEligible))));
    let made =
        delegations::create(&world.system, &cast.ana, delegation_body("Cy", "2026-01-07", "2026-01-09"), None).await;
    assert!(made.unwrap().active);
    for caller in [&cast.ana, &cast.cy] {
        assert_eq!(alert_kinds(&world, caller).await, [EventKind::DelegationCreated], "{}", caller.name);
    }
    assert_eq!(alert_kinds(&world, &cast.bo).await, []);

    requests::upkeep::run(&world.system).await.unwrap();
    let told = notifications::list(&world.system, &cast.cy, true, &PageRequest::first()).await.unwrap().items;
    assert_eq!(told[0].request.id, id);
    assert_eq!(requests::counts(&world.system, &cast.cy).await.unwrap().waiting_for_me, 1);
    let away = requests::show(&world.system, &cast.el, id).await.unwrap().policies[0].away[0].describe();
    assert_eq!(away, "Ana is away until 9 January 2026. Cy can approve for Ana.");

    let seen = approve(&world, &cast.cy, id, None).await.unwrap();
    assert_eq!((seen.state, seen.reviews[0].reviewer_label().as_str()), (StateName::Approved, "Cy for Ana"));
    let again = requests::show(&world.system, &cast.el, id).await.unwrap();
    assert_eq!(again.reviews, seen.reviews, "as it was recorded");
    let log = world.audit_lines(&cast.di).await;
    assert!(log.contains(&"Cy approved for Ana [#2 release.deploy to api / production]".to_owned()), "{log:?}");
    let made = "Ana made Cy their delegate from 7 January 2026 to 9 January 2026 [delegation from Ana to Cy]";
    assert!(log.contains(&made.to_owned()), "{log:?}");
}

#[tokio::test]
async fn delegate_who_is_also_an_approver_chooses_on_whose_behalf_to_approve() {
    let (world, cast) = world_with_approvers(&["Ana", "Bo"]).await;
    delegations::create(&world.system, &cast.ana, delegation_body("Bo", "2026-01-07", "2026-01-07"), None)
        .await
        .unwrap();
    for (name, who) in [(None, "Bo"), (Some("Ana"), "Bo for Ana"), (Some("bo@example.com"), "Bo")] {
        let id = open_deployment(&world, &cast.el).await;
        assert_eq!(approve(&world, &cast.bo, id, name).await.unwrap().reviews[0].reviewer_label(), who);
    }
    let id = open_deployment(&world, &cast.el).await;
    let says = field_error(approve(&world, &cast.cy, id, Some("Ana")).await, "onBehalfOf");
    assert_eq!(says, "you aren't a delegate of Ana now");
    assert_eq!(field_error(approve(&world, &cast.bo, id, Some("Zed")).await, "onBehalfOf"), "member `Zed` not found");
}

#[tokio::test]
async fn scheduled_delegation_starts_and_ends_automatically() {
    let (world, cast) = world_with_approvers(&["Ana"]).await;
    let id = open_deployment(&world, &cast.el).await;
    let made =
        delegations::create(&world.system, &cast.ana, delegation_body("Cy", "2026-01-08", "2026-01-08"), None).await;
    assert!(!made.unwrap().active);
    requests::upkeep::run(&world.system).await.unwrap();
    assert!(approve(&world, &cast.cy, id, Some("Ana")).await.is_err());

    world.clock.advance(TimeDelta::hours(13));
    requests::upkeep::run(&world.system).await.unwrap();
    assert!(delegations::list(&world.system, &cast.cy).await.unwrap()[0].active);
    assert_eq!(alert_kinds(&world, &cast.cy).await, [EventKind::DelegationStarted, EventKind::DelegationCreated]);
    assert_eq!(alert_kinds(&world, &cast.ana).await, [EventKind::DelegationCreated]);

    world.clock.advance(TimeDelta::days(1));
    let late = approve(&world, &cast.cy, id, Some("Ana")).await;
    assert!(matches!(late, Err(Error::Refused(Refusal::NotEligible))), "written down or not");
    requests::upkeep::run(&world.system).await.unwrap();
    assert_eq!(delegations::list(&world.system, &cast.di).await.unwrap(), []);
    assert_eq!(requests::counts(&world.system, &cast.cy).await.unwrap().waiting_for_me, 0);
    let count = world.audit_lines(&cast.di).await.len();
    requests::upkeep::run(&world.system).await.unwrap();
    assert_eq!(world.audit_lines(&cast.di).await.len(), count, "each once");
}

#[tokio::test]
async fn delegator_delegate_and_member_managers_can_end_a_delegation() {
    let (world, cast) = world_with_approvers(&["Ana"]).await;
    let id = open_deployment(&world, &cast.el).await;
    for caller in [&cast.ana, &cast.cy, &cast.di] {
        let made =
            delegations::create(&world.system, &cast.ana, delegation_body("Cy", "2026-01-07", "2026-01-09"), None)
                .await;
        let made = made.unwrap().id;
        let refused = delegations::end(&world.system, &cast.bo, made).await;
        assert!(matches!(refused, Err(Error::Forbidden(Permission::MembersManage))), "{refused:?}");
        assert_eq!(delegations::list(&world.system, &cast.bo).await.unwrap(), []);
        assert_eq!(delegations::list(&world.system, &cast.di).await.unwrap().len(), 1);
        delegations::end(&world.system, caller, made).await.unwrap();
        assert!(matches!(delegations::end(&world.system, caller, made).await, Err(Error::NotFound(_))));
        assert!(approve(&world, &cast.cy, id, None).await.is_err(), "{}", caller.name);
    }
    assert_eq!(alert_kinds(&world, &cast.ana).await.len(), 6);
}

#[tokio::test]
async fn deactivating_delegator_or_delegate_ends_the_delegation() {
    for gone in ["Ana", "Cy"] {
        let (world, cast) = world_with_approvers(&["Ana", "Bo"]).await;
        delegations::create(&world.system, &cast.ana, delegation_body("Cy", "2026-01-07", "2026-01-09"), None)
            .await
            .unwrap();
        let id = open_deployment(&world, &cast.el).await;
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
async fn invalid_delegation_is_rejected_with_field_errors() {
    let (world, cast) = world_with_approvers(&["Ana"]).await;
    let create = async |body| delegations::create(&world.system, &cast.ana, body, None).await;
    assert_eq!(field_error(create(delegation_body("", "2026-01-07", "2026-01-09")).await, "delegate"), "is required");
    assert_eq!(
        field_error(create(delegation_body("Zed", "2026-01-07", "2026-01-09")).await, "delegate"),
        "member `Zed` not found"
    );
    let account = ServiceAccountBody {
        name: "Robot".into(),
        scopes: vec!["requests.open".into()],
        ..ServiceAccountBody::default()
    };
    service_accounts::create(&world.system, &cast.di, account, &[], None).await.unwrap();
    assert_eq!(
        field_error(create(delegation_body("Robot", "2026-01-07", "2026-01-09")).await, "delegate"),
        "member `Robot` not found"
    );
    assert_eq!(
        field_error(create(delegation_body("Ana", "2026-01-07", "2026-01-09")).await, "delegate"),
        "must be someone else"
    );
    let long = DelegationBody { note: "x".repeat(201), ..delegation_body("Cy", "2026-01-07", "2026-01-09") };
    assert_eq!(field_error(create(long).await, "note"), "must be at most 200 characters");
    create(delegation_body("Cy", "2026-01-07", "2026-01-09")).await.unwrap();
    let twice = field_error(create(delegation_body("Bo", "2026-01-09", "2026-01-12")).await, "firstDay");
    assert!(twice.starts_with("Cy already approves for you until 9 January 2026"), "{twice}");
    let token = world.token(&cast.di, &["requests.read"]).await;
    let refused =
        delegations::create(&world.system, &token, delegation_body("Cy", "2026-01-07", "2026-01-09"), None).await;
    assert!(matches!(refused, Err(Error::TokenForbidden(_))), "{refused:?}");
    let own = delegations::list_own(&world.system, &cast.cy).await.unwrap();
    assert_eq!((own.delegations.len(), own.policies.len()), (1, 1));
    let people = ["Ana (ana@example.com)", "Bo (bo@example.com)", "Di (di@example.com)", "El (el@example.com)"];
    assert_eq!(own.people.iter().map(|person| person.name.as_str()).collect::<Vec<_>>(), people);
}
