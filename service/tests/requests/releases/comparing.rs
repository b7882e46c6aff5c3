//! The comparison of a release with its target's last deployment.

use super::{Releases, manifests, request_body, run};
use crate::organization::resource_access::{body, restricted_to, set};
use crate::support::mails::lease_mails;
use chrono::TimeDelta;
use governance::wire::privacy::Retention;
use serde_json::{Value, json};
use service::page::PageRequest;
use service::requests::{self, RequestQuery, Submission};
use service::{Caller, retention};

#[tokio::test]
async fn release_is_compared_with_the_last_success_and_released_fields_stay_cautious() {
    let scene = Releases::new().await;
    let first = scene.deploy("1.0").await;
    assert_eq!(scene.gist(&first).await, None);
    let failed = scene.open("1.1").await;
    scene.approve_and_run(&failed, "failed").await;
    let running = scene.open("1.2").await;
    scene.approve_and_run(&running, "running").await;

    let next = scene.open("1.3").await;
    let context = scene.context(&next).await;
    let comparison = context.comparison.unwrap();
    assert_eq!((comparison.base.number, comparison.base.approved_by_others), (first.number, true));
    assert_eq!(comparison.gist(), "image queue:1.0 → queue:1.3");
    let later = Vec::from_iter(context.later_runs.iter().map(|run| (run.number, run.state.into_str())));
    assert_eq!(later, [(running.number, "executing"), (failed.number, "failed")]);
    assert_eq!((next.payload.dangers, &next.payload.summary), (first.payload.dangers, &first.payload.summary));
    assert_eq!(next.payload.dangers.words(), ["exposure"]);
}

#[tokio::test]
async fn pending_request_follows_a_new_base_and_a_finished_one_keeps_its_own() {
    let scene = Releases::new().await;
    scene.deploy("1.0").await;
    let second = scene.open("1.1").await;
    crate::organization::resource_access::approve(scene.system(), &scene.cast.ana, second.id).await.unwrap();
    let third = scene.open("1.2").await;
    assert_eq!(scene.gist(&third).await.unwrap(), "image queue:1.0 → queue:1.2");

    run(scene.system(), &scene.cast.el, second.id, "succeeded").await;
    requests::upkeep::run(scene.system()).await.unwrap();
    let on_page = Caller { on_page: true, ..scene.cast.ana.clone() };
    let query = RequestQuery::default();
    let rows = requests::list_with_context(scene.system(), &on_page, &query, &PageRequest::first()).await.unwrap();
    assert_eq!(rows.items[0].context.comparison.as_ref().unwrap().gist(), "image queue:1.1 → queue:1.2");

    scene.approve_and_run(&third, "succeeded").await;
    assert_eq!(scene.gist(&second).await.unwrap(), "image queue:1.0 → queue:1.1");
    assert_eq!(scene.gist(&third).await.unwrap(), "image queue:1.1 → queue:1.2");
}

#[tokio::test]
async fn other_actions_other_targets_and_payloads_with_a_before_are_not_compared() {
    let scene = Releases::new().await;
    scene.deploy("1.0").await;
    let mut with_before = manifests("1.1");
    with_before["before"] = manifests("0.9")["text"].clone();
    for (action, environment, payload) in [
        ("cluster.scale", "production", manifests("1.1")),
        ("release.deploy", "staging", manifests("1.1")),
        ("release.deploy", "production", with_before),
        ("release.deploy", "production", Value::Null),
    ] {
        assert_eq!(
            scene.gist(&scene.open_as(action, environment, payload).await).await,
            None,
            "{action} {environment}"
        );
    }
    let rollback = scene.open_as("rollback.execute", "production", manifests("0.9")).await;
    assert_eq!(scene.gist(&rollback).await.unwrap(), "image queue:1.0 → queue:0.9");
}

#[tokio::test]
async fn base_that_needed_no_approval_is_marked() {
    let scene = Releases::new().await;
    let base = scene.open_as("rollback.execute", "production", manifests("1.0")).await;
    run(scene.system(), &scene.cast.el, base.id, "succeeded").await;
    let comparison = scene.context(&scene.open("1.1").await).await.comparison.unwrap();
    assert!(!comparison.base.approved_by_others);
    assert_eq!(comparison.shown_summary().dangers.words(), ["exposure"]);
}

#[tokio::test]
async fn policy_judges_the_whole_payload_and_says_so() {
    let policy = json!({ "quorum": { "minApprovals": 1 }, "conditions": { "changes": ["exposure"] } });
    let scene = Releases::with_policy(policy).await;
    let base = scene.deploy("1.0").await;
    let next = scene.open("1.1").await;
    assert_eq!(next.state.into_str(), "pending");
    let context = scene.context(&next).await;
    let says = context.policy_notes[0].applies_to_whole_payload.clone().unwrap();
    assert!(says.starts_with("Gate applies because") && says.ends_with(&format!("#{}.", base.number)), "{says}");
    assert!(!context.unclear, "the danger is certain");
}

#[tokio::test]
async fn request_is_unclear_only_if_the_doubt_made_a_policy_apply() {
    let scene = Releases::new().await;
    assert!(!scene.context(&scene.open("1.0").await).await.unclear);
    let policy = json!({ "quorum": { "minApprovals": 1 }, "conditions": { "changes": ["destroy"] } });
    let scene = Releases::with_policy(policy).await;
    assert!(scene.context(&scene.open("1.0").await).await.unclear);
}

#[tokio::test]
async fn reader_who_cannot_see_the_secrets_of_the_base_gets_no_comparison() {
    let scene = Releases::new().await;
    let (system, cast) = (scene.system(), &scene.cast);
    let payload = |replicas| json!({ "mediaType": "application/yaml", "text": format!("password: made-up-1\nreplicas: {replicas}") });
    let base = scene.open_as("release.deploy", "production", payload(1)).await;
    scene.approve_and_run(&base, "succeeded").await;
    let next = scene.open_as("release.deploy", "production", payload(2)).await;
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;

    let outsider = requests::overview(system, &cast.cy, next.id).await.unwrap();
    assert!(outsider.context.comparison.is_none() && outsider.base_payload.is_none());
    let insider = requests::overview(system, &cast.ana, next.id).await.unwrap();
    assert!(insider.context.comparison.is_some() && insider.base_payload.is_some());
}

#[tokio::test]
async fn token_that_cannot_read_payloads_gets_no_comparison() {
    let scene = Releases::new().await;
    let system = scene.system();
    scene.deploy("1.0").await;
    for (scopes, is_compared) in [(&["requests.open"][..], false), (&["requests.open", "requests.read"], true)] {
        let token = scene.world.token(&scene.cast.di, scopes).await;
        let submission = Submission::new(request_body("release.deploy", "production", manifests("1.1")));
        let opened = requests::open(system, &token, submission, None).await.unwrap().request;
        let shown = requests::show_with_context(system, &token, opened.id).await.unwrap();
        assert_eq!([opened, shown].map(|request| request.context.comparison.is_some()), [is_compared; 2]);
    }
}

#[tokio::test]
async fn retention_removes_the_comparisons_with_a_removed_payload() {
    let scene = Releases::new().await;
    let system = scene.system();
    scene.deploy("1.0").await;
    scene.world.clock.advance(TimeDelta::days(40));
    let next = scene.open("1.1").await;
    assert!(scene.gist(&next).await.is_some());
    retention::change(system, &scene.cast.di, Retention { payload_months: 1 }).await.unwrap();
    retention::remove(system, &retention::next_expired_batch(system).await.unwrap().unwrap()).await.unwrap();
    assert_eq!(scene.gist(&next).await, None);
    assert_eq!(scene.gist(&scene.open("1.2").await).await, None);
}

#[tokio::test]
async fn retention_reaches_a_chat_message_that_is_still_unsent() {
    use service::outbox::{Outbox, Webhooks};
    let scene = Releases::new().await;
    let system = scene.system();
    scene.deploy("1.0").await;
    let hook =
        json!({ "name": "Chat", "url": "https://chat.example.com/hook", "format": "slack", "events": ["request.*"] });
    service::webhooks::create(system, &scene.cast.di, body(hook), None).await.unwrap();
    scene.deploy("7.7").await;
    let first = Webhooks.lease_due(system, &[]).await.unwrap().remove(0);
    assert!(first.body.contains("7.7"), "{}", first.body);
    scene.world.clock.advance(TimeDelta::days(40));
    retention::change(system, &scene.cast.di, Retention { payload_months: 1 }).await.unwrap();
    retention::remove(system, &retention::next_expired_batch(system).await.unwrap().unwrap()).await.unwrap();
    let again = Webhooks.lease_due(system, &[]).await.unwrap().remove(0);
    assert!(again.id == first.id && !again.body.contains("7.7"), "{}", again.body);
}

#[tokio::test]
async fn mail_has_the_comparison_and_an_earlier_rejection() {
    let mut scene = Releases::new().await;
    let base = scene.deploy("1.0").await;
    let rejected = scene.open("1.1").await;
    let rejection = body(json!({ "verdict": "reject", "comment": "Not before the sale" }));
    requests::review(scene.system(), &scene.cast.bo, rejected.id, rejection).await.unwrap();
    scene.world.system = scene.world.system.with_mail("Countersign <countersign@example.com>");

    let again = scene.open("1.1").await;
    let found = scene.context(&again).await.earlier_rejection.unwrap();
    assert_eq!((found.request.number, found.review.comment.as_str()), (rejected.number, "Not before the sale"));
    scene.world.clock.advance(TimeDelta::seconds(30));
    let text = lease_mails(scene.system()).await.unwrap().remove(0).letter.text;
    let (since, rejected) =
        (format!("Since #{}", base.number), format!("Bo rejected the same payload in #{}", rejected.number));
    assert!([&since, &rejected, "image 1.0 → 1.1"].iter().all(|part| text.contains(part)), "{text}");
    assert!(!text.contains("LoadBalancer"), "{text}");
    assert_eq!(scene.context(&scene.open("1.2").await).await.earlier_rejection, None);
    scene.deploy("1.1").await;
    assert_eq!(scene.context(&scene.open("1.1").await).await.earlier_rejection, None, "an approver has overruled it");
}

#[tokio::test]
async fn upgrade_compares_the_open_releases() {
    let scene = Releases::new().await;
    scene.deploy("1.0").await;
    let next = scene.open("1.1").await;
    scene.world.migrate_again_since("m0061_releases").await;
    assert_eq!(scene.gist(&next).await.unwrap(), "image queue:1.0 → queue:1.1");
}
