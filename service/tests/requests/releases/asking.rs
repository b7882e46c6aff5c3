//! Asking one chosen approver.

use super::Releases;
use crate::support::error_text;
use chrono::TimeDelta;
use governance::Refusal;
use governance::wire::notifications::ReadBody;
use serde_json::json;
use service::page::PageRequest;
use service::{Caller, Error, notifications, requests};

async fn unread(scene: &Releases, member: &Caller) -> usize {
    notifications::list(scene.system(), member, true, &PageRequest::first()).await.unwrap().items.len()
}

#[tokio::test]
async fn only_the_chosen_approver_is_notified_at_once() {
    let scene = Releases::new().await;
    let (system, cast) = (scene.system(), &scene.cast);
    let request = scene.open("1.0").await;
    for member in [&cast.ana, &cast.bo] {
        notifications::mark_read(system, member, &ReadBody { all: true, ..ReadBody::default() }).await.unwrap();
    }
    requests::ask(system, &cast.el, request.id, &cast.bo.member.to_string()).await.unwrap();
    assert_eq!((unread(&scene, &cast.bo).await, unread(&scene, &cast.ana).await), (1, 0));
    assert!(scene.world.audit_lines(&cast.di).await.last().unwrap().starts_with("El nudged Bo ["));
}

#[tokio::test]
async fn each_approver_is_asked_once_in_four_hours_and_three_in_all() {
    let scene = Releases::new().await;
    let (system, cast) = (scene.system(), &scene.cast);
    let request = scene.open("1.0").await;
    let ask = async |member: &Caller| requests::ask(system, &cast.el, request.id, &member.member.to_string()).await;
    let is_too_soon =
        |result| matches!(result, Err(Error::Refused(Refusal::TooSoon(wait))) if wait == TimeDelta::hours(4));
    ask(&cast.ana).await.unwrap();
    assert!(is_too_soon(ask(&cast.ana).await));
    ask(&cast.bo).await.unwrap();
    ask(&cast.cy).await.unwrap();
    assert!(is_too_soon(ask(&cast.di).await));
    scene.world.clock.advance(TimeDelta::hours(4));
    ask(&cast.ana).await.unwrap();
}

#[tokio::test]
async fn only_the_requester_asks_and_only_someone_who_can_help() {
    let scene = Releases::with_policy(json!({ "quorum": { "minApprovals": 1, "requiredTeamIds": ["SRE"] } })).await;
    let (system, cast) = (scene.system(), &scene.cast);
    let request = scene.open("1.0").await;
    let askable = requests::overview(system, &cast.el, request.id).await.unwrap().askable;
    assert_eq!(Vec::from_iter(askable.iter().map(|member| member.name.as_str())), ["Ana", "Bo"]);
    assert!(
        error_text(requests::ask(system, &cast.el, request.id, &cast.cy.member.to_string()).await)
            .contains("isn't needed")
    );
    let by_another = requests::ask(system, &cast.cy, request.id, &cast.bo.member.to_string()).await;
    assert!(matches!(by_another, Err(Error::Refused(Refusal::MayNot(_)) | Error::Forbidden(_))), "{by_another:?}");
}
