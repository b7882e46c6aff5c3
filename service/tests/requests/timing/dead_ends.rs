//! Requests that can't go on say so, and approvers can stop those that wait.

use super::{approve, deploy, january, open_in, policy, protect, run, show_at, violations, weekend_freeze};
use crate::break_glass::one_hour_session;
use crate::support::{World, world_with_cast};
use governance::authoring::policy_file::PolicyFile;
use governance::request::Verdict;
use governance::timing::options::OptionsBody;
use governance::wire::requests::ResultStatus::Succeeded;
use governance::wire::requests::ReviewBody;
use governance::{Gate, Refusal, StateName};
use serde_json::json;
use service::page::PageRequest;
use service::policies::files::{self, ApplyOptions};
use service::{Caller, Error, break_glass, delegations, notifications, requests};

async fn unread(world: &World, member: &Caller) -> String {
    format!("{:?}", notifications::list(&world.system, member, true, &PageRequest::first()).await.unwrap().items)
}

#[tokio::test]
async fn request_waits_out_the_hours_of_a_policy_whether_they_begin_before_or_after_its_approval() {
    for approved_at in ["09T17:55", "09T18:05"] {
        let (world, cast) = world_with_cast().await;
        let policies =
            [policy("Gate", json!({})), policy("Weekends", json!({ "conditions": { "during": "Weekend freeze" } }))];
        let bindings = ["Gate", "Weekends"].map(|name| json!({ "policy": name, "environment": "api/production" }));
        let file = json!({ "policies": policies, "schedules": [weekend_freeze()], "bindings": bindings });
        let file: PolicyFile = serde_json::from_value(file).unwrap();
        files::apply(&world.system, &cast.di, &file, &ApplyOptions::default(), None).await.unwrap();
        world.clock.set(january("09T17:50"));
        let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
        world.clock.set(january(approved_at));
        let request = approve(&world, &cast.ana, id).await;
        let waiting = show_at(&world, &cast, id, "09T18:06").await;
        assert_eq!(waiting.start.and_then(|start| start.at), Some(january("12T08:00")), "{approved_at}");
        show_at(&world, &cast, id, "12T08:00").await;
        run(&world, &cast.el, &request, Succeeded).await.unwrap();
    }
}

#[tokio::test]
async fn next_window_is_now_under_break_glass() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    world.clock.set(january("10T12:00"));
    break_glass::start(&world.system, &cast.di, &one_hour_session(), None).await.unwrap();
    let next_window = OptionsBody { not_before: Some("next-window".into()), ..OptionsBody::default() };
    let request = deploy(&world, &cast.di, next_window.clone()).await;
    assert_eq!((request.gate, request.not_before), (Gate::Bypassed, None));
    assert_eq!(deploy(&world, &cast.el, next_window).await.not_before, Some(january("12T08:00")));
}

#[tokio::test]
async fn approvers_can_stop_a_request_during_a_freeze() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({ "approvers": { "teams": ["SRE"] } }))], &[weekend_freeze()]).await;
    world.clock.set(january("09T17:50"));
    let id = approve(&world, &cast.ana, deploy(&world, &cast.el, OptionsBody::default()).await.id).await.id;
    world.clock.set(january("10T12:00"));
    assert!(requests::cancel(&world.system, &cast.cy, id, "").await.is_err(), "Cy can't approve it");
    assert!(requests::show(&world.system, &cast.bo, id).await.unwrap().can_cancel);
    assert_eq!(requests::cancel(&world.system, &cast.bo, id, "Bad release").await.unwrap().state, StateName::Cancelled);
}

#[tokio::test]
async fn request_that_would_expire_before_its_start_is_refused_or_warned() {
    let (world, cast) = world_with_cast().await;
    let window = json!({ "kind": "deny", "start": "2026-01-09T00:00", "end": "2026-02-16T00:00" });
    let long_freeze = json!({ "name": "Audit", "timezone": "UTC", "windows": [window] });
    protect(&world, &cast, &[policy("Gate", json!({ "waitMinutes": 1440 }))], &[long_freeze]).await;
    let soon = OptionsBody { not_after: Some("2026-01-07T16:00Z".into()), ..OptionsBody::default() };
    let refused = open_in(&world, &cast.el, "release.deploy", "production", soon).await;
    assert_eq!(violations(refused), [("expires-first".to_owned(), None)]);

    let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
    let pending = show_at(&world, &cast, id, "09T12:00").await;
    assert_eq!(pending.start.unwrap().reasons.last().unwrap().code, "expires-first");
    let warning = approve(&world, &cast.ana, id).await.blocked_by.pop().unwrap();
    assert_eq!((warning.code.as_str(), warning.is_temporary()), ("expires-first", false));
    assert!(unread(&world, &cast.el).await.contains(&warning.message));
}

#[tokio::test]
async fn delegate_who_blocks_their_own_stage_is_warned_and_the_request_says_that_it_is_stuck() {
    let (world, cast) = world_with_cast().await;
    let stage = |stage: u32, name: &str| {
        policy(name, json!({ "stage": stage, "allowDelegates": true, "approvers": { "users": [name] } }))
    };
    protect(&world, &cast, &[stage(1, "Ana"), stage(2, "Bo")], &[]).await;
    let absence = json!({ "delegate": "Bo", "firstDay": "2026-01-07", "lastDay": "2026-01-09" });
    delegations::create(&world.system, &cast.ana, serde_json::from_value(absence).unwrap(), None).await.unwrap();
    let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
    let warnings = requests::show_with_context(&world.system, &cast.bo, id).await.unwrap().context.warnings;
    assert_eq!(warnings, ["If you approve for Ana, you can't approve again, and Bo can't be satisfied without you."]);
    let stuck = approve(&world, &cast.bo, id).await;
    let reasons: Vec<_> = stuck.policies.iter().flat_map(|policy| policy.infeasible.clone()).collect();
    assert!(reasons.len() == 1 && reasons[0].contains("Bo approved for Ana"), "{reasons:?}");
    assert_eq!(stuck.finish, None);
}

#[tokio::test]
async fn policy_without_approvals_adds_no_reviewers() {
    let (world, cast) = world_with_cast().await;
    let ticket =
        json!({ "quorum": { "minApprovals": 0 }, "conditions": { "requireTicket": { "prefixes": ["OPS-"] } } });
    protect(
        &world,
        &cast,
        &[policy("Gate", json!({ "approvers": { "teams": ["SRE"] } })), policy("Ticket", ticket)],
        &[],
    )
    .await;
    let id = deploy(&world, &cast.el, OptionsBody { ticket: Some("OPS-1".into()), ..OptionsBody::default() }).await.id;
    let rejected = requests::review(&world.system, &cast.cy, id, ReviewBody::new(Verdict::Reject, "No")).await;
    assert!(matches!(rejected, Err(Error::Refused(Refusal::NotEligible))), "{rejected:?}");
}

#[tokio::test]
async fn those_who_can_stop_a_cool_off_without_approvals_are_notified() {
    let (world, cast) = world_with_cast().await;
    let cool_off = json!({ "quorum": { "minApprovals": 0 }, "waitMinutes": 30, "approvers": { "users": ["Cy"] } });
    protect(&world, &cast, &[policy("Cool-off", cool_off)], &[]).await;
    let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
    assert!(unread(&world, &cast.cy).await.contains("You can cancel"));
    assert_eq!(unread(&world, &cast.bo).await, "[]");
    requests::cancel(&world.system, &cast.cy, id, "").await.unwrap();
}

#[tokio::test]
async fn approvers_are_warned_once_the_planned_start_has_passed() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[]).await;
    let id =
        deploy(&world, &cast.el, OptionsBody { not_before: Some("2026-01-08T02:00".into()), ..OptionsBody::default() })
            .await
            .id;
    assert!(requests::show_with_context(&world.system, &cast.ana, id).await.unwrap().context.warnings.is_empty());
    world.clock.set(january("09T11:00"));
    let warnings = requests::show_with_context(&world.system, &cast.ana, id).await.unwrap().context.warnings;
    assert!(warnings[0].contains("02:00") && warnings[0].contains("has passed"), "{warnings:?}");
}
