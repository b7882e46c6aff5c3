//! Staging first, stages and tickets.

use super::{approve, artifact, deploy, january, open_in, policy, protect, run, show_at, violations};
use crate::support::{World, world_with_cast};
use governance::StateName;
use governance::timing::options::OptionsBody;
use governance::wire::requests::ResultStatus::{self, Failed, Succeeded};
use serde_json::json;
use service::page::PageRequest;
use service::{Caller, notifications, requests};

async fn run_in_staging(world: &World, by: &Caller, name: &str, time: &str, status: ResultStatus) {
    world.clock.set(january(time));
    run(world, by, &open_in(world, by, "release.deploy", "staging", artifact(name)).await.unwrap(), status)
        .await
        .unwrap();
}

#[tokio::test]
async fn artifact_must_succeed_and_soak_in_staging_and_can_be_rolled_back_to() {
    let (world, cast) = world_with_cast().await;
    let rule = json!({ "quorum": { "minApprovals": 0 }, "requireSuccessIn": { "environments": ["staging"], "soakMinutes": 60 } });
    protect(&world, &cast, &[policy("Staging first", rule)], &[]).await;
    let request = deploy(&world, &cast.el, artifact("api:2")).await;
    let until = async |time| {
        show_at(&world, &cast, request.id, time).await.start.map(|start| (start.reasons[0].message.clone(), start.at))
    };
    run_in_staging(&world, &cast.el, "api:1", "07T12:10", Succeeded).await;
    let (message, end) = until("07T12:11").await.unwrap();
    assert!(message.contains("api:1") && message.contains("api:2") && end.is_none(), "{message}");
    run_in_staging(&world, &cast.el, "api:2", "07T12:20", Failed).await;
    assert_eq!(until("07T12:21").await.unwrap().1, None);
    run_in_staging(&world, &cast.el, "api:2", "07T13:00", Succeeded).await;
    assert_eq!(until("07T13:01").await.unwrap().1, Some(january("07T14:00")));
    run_in_staging(&world, &cast.el, "api:3", "07T13:30", Succeeded).await;
    assert_eq!(until("07T15:00").await.unwrap().1, None, "another artifact has cut the soak short");
    run_in_staging(&world, &cast.el, "api:2", "07T15:00", Succeeded).await;
    run_in_staging(&world, &cast.el, "api:3", "07T16:00", Succeeded).await;
    assert_eq!(until("07T16:01").await, None, "a finished soak stays valid");
    run(&world, &cast.el, &request, Succeeded).await.unwrap();

    let back_to =
        async |name| open_in(&world, &cast.el, "rollback.execute", "production", artifact(name)).await.unwrap();
    assert_eq!(
        violations(run(&world, &cast.el, &back_to("api:0").await, Succeeded).await),
        [("not-promoted".to_owned(), None)]
    );
    run(&world, &cast.el, &back_to("api:2").await, Succeeded).await.unwrap();
}

#[tokio::test]
async fn later_stage_is_asked_when_the_earlier_one_is_satisfied() {
    let (world, cast) = world_with_cast().await;
    let stage = |stage: u32, team: &str| policy(team, json!({ "stage": stage, "approvers": { "teams": [team] } }));
    protect(&world, &cast, &[stage(1, "SRE"), stage(2, "security")], &[]).await;
    let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
    let asked = async |member| {
        let unread = notifications::list(&world.system, member, true, &PageRequest::first()).await.unwrap().items.len();
        (requests::show(&world.system, member, id).await.unwrap().can_approve.eligible, unread)
    };
    assert_eq!((asked(&cast.ana).await, asked(&cast.di).await), ((true, 1), (false, 0)));
    approve(&world, &cast.ana, id).await;
    assert_eq!(asked(&cast.di).await, (true, 1));
    assert_eq!(approve(&world, &cast.di, id).await.state, StateName::Approved);
}

#[tokio::test]
async fn ticket_is_required_and_becomes_a_link() {
    let (world, cast) = world_with_cast().await;
    let rule = json!({ "prefixes": ["CHG-"], "link": "https://tracker.example/{ticket}" });
    protect(&world, &cast, &[policy("Gate", json!({ "conditions": { "requireTicket": rule } }))], &[]).await;
    let refused = open_in(&world, &cast.el, "release.deploy", "production", OptionsBody::default()).await;
    assert_eq!(violations(refused), [("ticket-required".to_owned(), None)]);
    let request =
        deploy(&world, &cast.el, OptionsBody { ticket: Some("ops-1, chg-1234".into()), ..OptionsBody::default() })
            .await;
    let tickets: Vec<_> =
        request.tickets.iter().map(|ticket| (ticket.reference.as_str(), ticket.url.as_deref())).collect();
    assert_eq!(tickets, [("OPS-1", None), ("CHG-1234", Some("https://tracker.example/CHG-1234"))]);
}

#[tokio::test]
async fn request_without_artifact_or_payload_is_blocked_for_good() {
    let (world, cast) = world_with_cast().await;
    let rule = json!({ "quorum": { "minApprovals": 0 }, "requireSuccessIn": { "environments": ["staging"] } });
    protect(&world, &cast, &[policy("Staging first", rule)], &[]).await;
    let body = json!({ "action": "release.deploy", "target": { "project": "api", "environment": "production" } });
    let opened =
        requests::open(&world.system, &cast.el, requests::Submission::new(serde_json::from_value(body).unwrap()), None)
            .await
            .unwrap();
    let blocked = &opened.request.blocked_by[0];
    assert_eq!((blocked.code.as_str(), blocked.is_temporary()), ("artifact-required", false));
}
