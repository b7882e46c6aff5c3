//! Tests of direct messages: their recipients, content, updates and retries.

use super::{confirm_link, workspace};
use crate::break_glass::one_hour_session;
use crate::requests::releases::{manifests, run};
use chrono::TimeDelta;
use governance::event::NotificationKind;
use governance::request::Verdict;
use governance::wire::notifications::{NotificationPreferences, QuietHoursBody};
use governance::wire::requests::{ClaimBody, ReviewBody};
use messages::slack_app::{SlackError, Unreachable};
use serde_json::{Value, json};
use service::outbox::SlackRecipient;
use service::slack::{self, Reach};
use service::{break_glass, notifications, requests};

fn approval() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "")
}

#[tokio::test]
async fn message_says_what_who_why_and_what_is_dangerous_but_no_secret() {
    let mut slack = workspace(json!({})).await;
    let secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: hunter2hunter2\n";
    slack.request(json!({ "mediaType": "application/yaml", "text": secret })).await;
    let message = slack.newest_to("ana");
    for part in [
        "#2 needs your approval: Deploy",
        "Requested by: El",
        "Fix checkout",
        "You can approve this: Deploys needs",
        "[secret]",
    ] {
        assert!(message.text().contains(part), "{part} in {}", message.text());
    }
    assert!(!format!("{:?}", slack.posted).contains("hunter2"));
}

#[tokio::test]
async fn every_copy_is_updated_and_the_requester_hears_the_decision_once() {
    let mut slack = workspace(json!({})).await;
    slack.world.verify_email("el@example.com").await;
    let id = slack.request(Value::Null).await;
    slack.world.clock.advance(TimeDelta::hours(25));
    requests::nudge(slack.system(), &slack.cast.el, id).await.unwrap();
    slack.deliver().await;
    let request = requests::review(slack.system(), &slack.cast.cy, id, approval()).await.unwrap();
    slack.deliver().await;
    let copies = [slack.messages_to("ana"), slack.messages_to("bo")].concat();
    assert_eq!(copies.len(), 4);
    assert!(copies.iter().all(|copy| copy.actions().is_empty() && copy.text().contains("Approved by: Cy")));
    assert!(slack.newest_to("el").text().contains("#2 is approved"));

    let pipeline = slack.world.token(&slack.cast.di, &["requests.claim"]).await;
    requests::claim(
        slack.system(),
        &pipeline,
        id,
        requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
        None,
    )
    .await
    .unwrap();
    assert_eq!(slack.deliver().await, 1, "only the requester's message changes");
    assert!(slack.messages_to("el").len() == 1 && slack.newest_to("el").text().contains("#2 is running"));
}

#[tokio::test]
async fn requester_who_links_again_still_hears_about_a_failure() {
    for name in ["el", "other"] {
        let mut slack = workspace(json!({})).await;
        let el = slack.cast.el.clone();
        let secret = slack.ask_for_link(&el, "el@slack.example").await;
        confirm_link(slack.system(), &el, &secret).await.unwrap();
        let id = slack.request(Value::Null).await;
        let request = requests::review(slack.system(), &slack.cast.cy, id, approval()).await.unwrap();
        slack.deliver().await;
        slack::unlink(slack.system(), &el, el.member).await.unwrap();
        slack.world.clock.advance(TimeDelta::minutes(1));
        let secret = slack.ask_for_link(&el, &format!("{name}@slack.example")).await;
        confirm_link(slack.system(), &el, &secret).await.unwrap();

        let pipeline = slack.world.token(&slack.cast.di, &["requests.claim"]).await;
        let claim = ClaimBody::new(request.payload.digest);
        let claim =
            requests::claim(slack.system(), &pipeline, id, requests::ClaimCall::new(claim, None), None).await.unwrap();
        let result = serde_json::from_value(json!({ "claimId": claim.claim_id, "status": "failed" })).unwrap();
        requests::report(slack.system(), &pipeline, id, result).await.unwrap();
        slack.deliver().await;
        assert!(slack.newest_to(name).text().contains("#2 has failed"), "{name}");
    }
}

#[tokio::test]
async fn copy_changes_when_a_pending_request_no_longer_needs_its_reader() {
    let mut slack = workspace(json!({ "quorum": { "minApprovals": 2 } })).await;
    let id = slack.request(Value::Null).await;
    requests::comment(slack.system(), &slack.cast.el, id, "Soon, please", None).await.unwrap();
    assert_eq!(slack.deliver().await, 0, "an unchanged message isn't sent again");
    requests::review(slack.system(), &slack.cast.ana, id, approval()).await.unwrap();
    slack.deliver().await;
    assert!(
        slack.newest_to("ana").text().contains("#2 no longer needs you") && slack.newest_to("ana").actions().is_empty()
    );
    assert_eq!(slack.newest_to("bo").actions(), ["approve", "reject"]);

    requests::upkeep::run(slack.system()).await.unwrap();
    slack.world.deactivate(&slack.cast.di, slack.cast.bo.member).await;
    requests::upkeep::run(slack.system()).await.unwrap();
    slack.deliver().await;
    assert!(slack.newest_to("bo").actions().is_empty() && !slack.newest_to("bo").text().contains("Fix checkout"));
}

#[tokio::test]
async fn decision_during_a_post_updates_that_message_afterwards() {
    let mut slack = workspace(json!({})).await;
    let id = slack.open(Value::Null).await;
    let in_flight = slack.lease().await;
    requests::review(slack.system(), &slack.cast.cy, id, approval()).await.unwrap();
    assert!(slack.lease().await.is_empty(), "a leased message isn't sent twice");
    for message in &in_flight {
        slack.accept(message).await;
    }
    slack.deliver().await;
    assert!(slack.posted.len() == 2 && slack.posted.iter().all(|message| message.text().contains("#2 is approved")));
}

#[tokio::test]
async fn only_verified_addresses_are_looked_up_and_unlinked_members_get_a_link() {
    let mut slack = workspace(json!({})).await;
    for email in ["cy@example.com", "di@example.com"] {
        slack.world.verify_email(email).await;
    }
    slack.open(Value::Null).await;
    for message in slack.lease().await {
        if message.recipient == SlackRecipient::Email("di@example.com".into()) {
            slack.fail(&message, Unreachable::Guest.into()).await;
        } else {
            slack.accept(&message).await;
        }
    }
    assert!(slack.newest_to("cy").actions().is_empty() && slack.newest_to("cy").text().contains("/account#slack"));
    let members = slack::overview(slack.system(), &slack.cast.di).await.unwrap().unwrap().members;
    let reach: Vec<_> = members.into_iter().skip(2).map(|member| member.reach).collect();
    assert_eq!(reach, [Reach::Found, Reach::Unreachable(Unreachable::Guest), Reach::Unverified]);

    slack.open(Value::Null).await;
    assert!(
        slack.lease().await.iter().all(|message| matches!(message.recipient, SlackRecipient::Channel(_))),
        "lookups are cached"
    );
}

#[tokio::test]
async fn settings_and_quiet_hours_apply_except_to_alerts() {
    let mut slack = workspace(json!({})).await;
    let (di, system) = (slack.cast.di.clone(), slack.system().clone());
    let secret = slack.ask_for_link(&di, "di@slack.example").await;
    confirm_link(&system, &di, &secret).await.unwrap();
    slack.posted.clear();
    let quiet_hours = Some(QuietHoursBody { from: 12, to: 14, timezone: "UTC".into() });
    notifications::set_preferences(&system, &di, &NotificationPreferences { quiet_hours, ..Default::default() })
        .await
        .unwrap();
    let muted = NotificationPreferences { kinds: vec![NotificationKind::Decided], ..Default::default() };
    notifications::set_preferences(&system, &slack.cast.ana, &muted).await.unwrap();
    slack::set_kinds(&system, &slack.cast.bo, &[NotificationKind::Decided]).await.unwrap();
    slack.request(Value::Null).await;
    assert!(slack.posted.is_empty());

    break_glass::start(&system, &di, &one_hour_session(), None).await.unwrap();
    slack.deliver().await;
    assert!(slack.posted.len() == 1 && slack.newest_to("di").text().contains("BREAK-GLASS"));
    slack.world.clock.advance(TimeDelta::hours(2));
    slack.deliver().await;
    assert!(slack.posted.len() == 2 && slack.newest_to("di").text().contains("#2 needs your approval"));
}

#[tokio::test]
async fn failed_message_waits_as_long_as_slack_asks_and_is_dropped_once_it_is_moot() {
    let mut slack = workspace(json!({})).await;
    let id = slack.open(Value::Null).await;
    let due = slack.lease().await;
    slack.fail(&due[0], SlackError::Limited(TimeDelta::seconds(90))).await;
    slack.fail(&due[1], SlackError::Refused("token_revoked".into())).await;
    let overview = slack::overview(slack.system(), &slack.cast.di).await.unwrap().unwrap();
    assert_eq!(
        (overview.waiting, overview.last_failure.unwrap().1.as_str()),
        (2, "Slack returned the error token_revoked")
    );
    slack.world.clock.advance(TimeDelta::seconds(89));
    assert_eq!(slack.deliver().await, 1);
    requests::review(slack.system(), &slack.cast.cy, id, approval()).await.unwrap();
    slack.world.clock.advance(TimeDelta::seconds(1));
    slack.deliver().await;
    assert_eq!(slack.posted.len(), 1);
}

/// A writer holds the request and then updates its messages, so a worker that waited for the request would deadlock.
#[tokio::test]
async fn worker_does_not_wait_for_a_locked_request() {
    let mut slack = workspace(json!({ "quorum": { "minApprovals": 3 } })).await;
    if !slack.world.database.url.starts_with("postgres") {
        return;
    }
    let id = slack.request(Value::Null).await;
    requests::comment(slack.system(), &slack.cast.el, id, "Changes no message", None).await.unwrap();
    for expected_calls in [0, 2] {
        let tx = slack.system().store.write().await.unwrap();
        service::store::requests::load_for_update(
            &tx,
            service::store::Reader::system(slack.cast.organization),
            id,
            slack.system().now(),
        )
        .await
        .unwrap();
        let calls = tokio::time::timeout(std::time::Duration::from_secs(60), slack.deliver()).await;
        assert_eq!(calls, Ok(expected_calls));
        drop(tx);
        let reviewer = if expected_calls == 0 { &slack.cast.cy } else { &slack.cast.di };
        requests::review(slack.system(), reviewer, id, approval()).await.unwrap();
    }
}

#[tokio::test]
async fn message_says_what_holds_the_request_before_and_after_its_approval() {
    let mut slack = workspace(json!({ "waitMinutes": 30, "requireSuccessIn": { "environments": ["staging"] } })).await;
    slack.world.verify_email("el@example.com").await;
    let id = slack.request(json!({ "text": "image: api:2" })).await;
    let asking = slack.newest_to("ana").text();
    assert!(
        ["Earliest start: not known yet", "hasn't succeeded in staging", "cool-off of 30 minutes"]
            .iter()
            .all(|part| asking.contains(part)),
        "{asking}"
    );
    requests::review(slack.system(), &slack.cast.cy, id, approval()).await.unwrap();
    slack.deliver().await;
    let approved = slack.newest_to("el").text();
    assert!(approved.contains("#2 is approved, and waits") && approved.contains("Waits because"), "{approved}");
}

#[tokio::test]
async fn conversation_that_is_gone_is_opened_again() {
    let mut slack = workspace(json!({})).await;
    slack.open(Value::Null).await;
    for message in slack.lease().await {
        slack.fail(&message, SlackError::Refused("channel_not_found".into())).await;
    }
    let retries = slack.lease().await;
    assert!(
        retries.len() == 2 && retries.iter().all(|retry| matches!(retry.recipient, SlackRecipient::User(_))),
        "{retries:?}"
    );
    slack.accept(&retries[0]).await;
    assert!(slack.posted[0].text().contains("#2 needs your approval"));
}

#[tokio::test]
async fn rotating_token_is_refused_as_such() {
    let slack = workspace(json!({})).await;
    let refused =
        super::connect(slack.system(), &slack.cast.di, "xoxe.xoxb-1-bot", super::SlackTransport::Socket).await;
    assert!(crate::support::field_error(refused, "botSecret").contains("rotation"));
}

#[tokio::test]
async fn message_is_withdrawn_when_its_request_becomes_private() {
    let mut slack = workspace(json!({})).await;
    slack.request(Value::Null).await;
    slack.open(Value::Null).await;
    let access = crate::organization::private_requests::private_to(&["platform"]);
    crate::organization::resource_access::set(slack.system(), &slack.cast.di, slack.cast.api, access).await;
    requests::upkeep::run(slack.system()).await.unwrap();
    slack.deliver().await;
    let texts =
        |name| Vec::from_iter(slack.messages_to(name).iter().map(|message| message.text().contains("Fix checkout")));
    assert_eq!((texts("ana"), texts("bo")), (vec![false], vec![true, true]));
}

#[tokio::test]
async fn message_has_the_comparison_and_still_lists_every_danger() {
    let mut slack = workspace(json!({})).await;
    let base = slack.request(manifests("1.0")).await;
    requests::review(slack.system(), &slack.cast.cy, base, approval()).await.unwrap();
    run(slack.system(), &slack.cast.el, base, "succeeded").await;
    slack.request(manifests("1.1")).await;
    let text = slack.newest_to("ana").text();
    for part in ["Since #2, the last deployment:", "image 1.0 → 1.1", "[exposure]", "(unchanged)"] {
        assert!(text.contains(part), "{part} in {text}");
    }

    let rollback = json!({ "action": "rollback.execute", "target": { "project": "api", "environment": "production" } });
    let rollback = serde_json::from_value(rollback).unwrap();
    let rollback = requests::open(slack.system(), &slack.cast.el, requests::Submission::new(rollback), None)
        .await
        .unwrap()
        .request
        .view;
    run(slack.system(), &slack.cast.el, rollback.id, "succeeded").await;
    slack.deliver().await;
    let text = slack.newest_to("ana").text();
    assert!(text.contains("Another release, #4, ran and can't be compared."), "{text}");
}
