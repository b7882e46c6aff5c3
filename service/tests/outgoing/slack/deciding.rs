//! Clicks that decide, and clicks that must not.

use super::{assert_refused, deployment, workspace};
use chrono::TimeDelta;
use governance::payloads::payload::{BoundFile, BoundInputs, Digest};
use governance::request::{ReviewChannel, StateName, Verdict};
use governance::wire::delegations::DelegationBody;
use governance::wire::directory::MessageSettings;
use governance::wire::requests::OpenBody;
use serde_json::{Value, json};
use service::directory::message_settings;
use service::slack::{self, ClickOutcome};
use service::{delegations, requests};

fn two_approvals() -> Value {
    json!({ "quorum": { "minApprovals": 2 } })
}

fn dropped_tables(count: usize) -> Value {
    json!({ "mediaType": "application/sql", "text": (0..count).map(|n| format!("DROP TABLE t{n};\n")).collect::<String>() })
}

#[tokio::test]
async fn of_two_clicks_at_once_one_approves_and_the_log_names_slack() {
    let mut slack = workspace(json!({})).await;
    let id = slack.request(Value::Null).await;
    let (ana, bo) = (slack.click("ana"), slack.click("bo"));
    let outcomes = tokio::join!(slack.approve("ana", &ana), slack.approve("bo", &bo));
    let mut outcomes = [outcomes.0, outcomes.1].map(|outcome| format!("{outcome:?}"));
    outcomes.sort();
    assert_eq!(
        outcomes,
        [
            r#"Recorded("You approved #2. Yours was the last approval.")"#,
            r#"Refused("Your review wasn't needed. #2 is approved.")"#
        ]
    );
    let reviews = requests::show(slack.system(), &slack.cast.el, id).await.unwrap().reviews;
    assert_eq!(reviews.iter().map(|review| review.via).collect::<Vec<_>>(), [Some(ReviewChannel::Slack)]);
    assert!(slack.world.audit_lines(&slack.cast.di).await.iter().any(|line| line.contains("approved in Slack")));
}

#[tokio::test]
async fn redelivered_or_late_click_does_not_restore_a_retracted_approval() {
    let mut slack = workspace(two_approvals()).await;
    let id = slack.request(Value::Null).await;
    let (earlier, click, late) = (slack.click("ana"), slack.click("ana"), slack.click("ana"));
    assert!(matches!(slack.approve("ana", &click).await, ClickOutcome::Recorded(_)));
    requests::retract(slack.system(), &slack.cast.ana, id).await.unwrap();
    assert_eq!(slack.approve("ana", &click).await, ClickOutcome::Repeated);
    assert_eq!(slack.approve("ana", &earlier).await, ClickOutcome::Repeated);
    slack.world.clock.advance(TimeDelta::minutes(6));
    assert_refused(slack.approve("ana", &late).await, "five minutes late");
    assert_eq!(slack.progress(id).await, (StateName::Pending, 0));
}

#[tokio::test]
async fn only_the_linked_active_recipient_decides_and_only_for_that_payload() {
    let mut slack = workspace(json!({})).await;
    let id = slack.request(Value::Null).await;
    let (ana, bo) = (slack.click("ana"), slack.click("bo"));
    assert_refused(slack.approve("stranger", &ana).await, "Link your Slack account");
    assert_refused(slack.approve("bo", &ana).await, "someone else");
    let mut forged = ana.clone();
    forged.target.digest = format!("sha256:{}", "1".repeat(64)).parse().unwrap();
    assert_refused(slack.approve("ana", &forged).await, "out of date");
    let other = slack.world.other_owner().await.organization;
    assert_refused(slack::decide(slack.system(), other, "Ubo", &bo, Verdict::Approve, "").await.unwrap(), "Link your");

    slack.world.deactivate(&slack.cast.di, slack.cast.bo.member).await;
    assert_refused(slack.approve("bo", &bo).await, "deactivated");
    slack::unlink(slack.system(), &slack.cast.di, slack.cast.ana.member).await.unwrap();
    assert_refused(slack.approve("ana", &slack.click("ana")).await, "Link your Slack account");
    assert_eq!(slack.progress(id).await, (StateName::Pending, 0));
}

#[tokio::test]
async fn rejection_needs_no_reason() {
    let mut slack = workspace(json!({})).await;
    let id = slack.request(Value::Null).await;
    slack.decide("ana", &slack.click("ana"), Verdict::Reject, " \n").await;
    assert_eq!(slack.progress(id).await, (StateName::Rejected, 1));
}

#[tokio::test]
async fn rejection_keeps_its_reason_however_long_it_takes() {
    let mut slack = workspace(json!({})).await;
    let id = slack.request(Value::Null).await;
    let click = slack.click("ana");
    slack.world.clock.advance(TimeDelta::minutes(20));
    assert_eq!(
        slack.decide("ana", &click, Verdict::Reject, "Not today").await,
        ClickOutcome::Recorded("You rejected #2.".into())
    );
    assert_eq!(slack.progress(id).await, (StateName::Rejected, 1));
    slack.deliver().await;
    let text = slack.newest_to("bo").text();
    assert!(text.contains("Ana rejected this request.") && text.contains("Not today"), "{text}");
}

#[tokio::test]
async fn policy_that_forbids_slack_or_needs_a_step_up_gives_a_link() {
    let cases = [
        (json!({ "allowChatApproval": false }), vec![], "doesn't allow deciding in Slack"),
        (json!({ "requireStepUp": true }), vec!["reject"], "passkey or a code"),
    ];
    for (policy, actions, why) in cases {
        let mut slack = workspace(policy).await;
        let id = slack.request(Value::Null).await;
        let message = slack.newest_to("ana");
        assert_eq!(message.actions(), actions);
        assert!(
            message.text().contains(why) && message.text().contains(&format!("/approvals/{id}|Decide")),
            "{}",
            message.text()
        );
    }
}

#[tokio::test]
async fn replaced_request_and_requested_changes_take_the_button_away_and_refuse_an_old_one() {
    let mut slack = workspace(json!({})).await;
    let older = slack.request(Value::Null).await;
    let click = slack.click("ana");
    let newer = slack.request(Value::Null).await;
    assert_eq!(slack.messages_to("ana").iter().map(|message| message.actions().len()).collect::<Vec<_>>(), [1, 2]);
    assert_refused(slack.approve("ana", &click).await, "#3 has superseded");

    let click = slack.click("ana");
    requests::request_changes(slack.system(), &slack.cast.cy, newer, "Wrong image", None).await.unwrap();
    assert_refused(slack.approve("ana", &click).await, "It has an objection");
    assert_eq!([slack.progress(older).await, slack.progress(newer).await], [(StateName::Pending, 0); 2]);
}

#[tokio::test]
async fn button_needs_every_danger_in_the_message() {
    let mut slack = workspace(json!({})).await;
    slack.request(dropped_tables(8)).await;
    assert_eq!(slack.newest_to("ana").actions(), ["approve", "reject"]);
    assert_eq!(slack.newest_to("ana").text().matches("[destroy] DROP TABLE").count(), 8);
    for payload in [dropped_tables(9), json!({ "text": "rm -rf /srv" })] {
        slack.request(payload).await;
        assert_eq!(slack.newest_to("ana").actions(), ["reject"]);
        assert_refused(slack.approve("ana", &slack.click("ana")).await, "can't show every danger");
    }
    message_settings::change(slack.system(), &slack.cast.di, MessageSettings { show_changes: false }).await.unwrap();
    slack.request(dropped_tables(1)).await;
    assert_eq!(slack.newest_to("ana").actions(), ["reject"]);
    assert!(!slack.newest_to("ana").text().contains("DROP"));
}

#[tokio::test]
async fn bound_files_are_counted_and_a_command_that_could_hold_a_secret_gives_a_link() {
    let mut slack = workspace(json!({})).await;
    let files = vec![BoundFile { path: "plan".into(), digest: Digest::compute("plan"), file_count: None }];
    for (command, actions) in
        [(vec![], vec!["approve", "reject"]), (vec!["deploy".into(), "hunter2".into()], vec!["reject"])]
    {
        let bound = BoundInputs { files: files.clone(), command };
        requests::open(
            slack.system(),
            &slack.cast.el,
            requests::Submission::new(OpenBody { bound, ..deployment(dropped_tables(1)) }),
            None,
        )
        .await
        .unwrap();
        slack.deliver().await;
        let message = slack.newest_to("ana");
        assert_eq!(message.actions(), actions);
        assert!(message.text().contains("Also covers: 1 file or folder") && !message.text().contains("hunter2"));
    }
    assert_refused(slack.approve("ana", &slack.click("ana")).await, "covers a command");
}

#[tokio::test]
async fn harmless_command_is_shown_and_can_be_approved() {
    let mut slack = workspace(json!({})).await;
    let mut submission = requests::Submission::new(deployment(dropped_tables(1)));
    submission.body.bound.command = vec!["./deploy.sh".into(), "release.yaml".into()];
    let id = requests::open(slack.system(), &slack.cast.el, submission, None).await.unwrap().request.id;
    slack.deliver().await;
    assert!(slack.newest_to("ana").text().contains("Command: ./deploy.sh release.yaml"));
    slack.approve("ana", &slack.click("ana")).await;
    assert_eq!(requests::show(slack.system(), &slack.cast.el, id).await.unwrap().reviews.len(), 1);
}

#[tokio::test]
async fn second_click_says_that_the_first_counted() {
    for policy in [json!({}), two_approvals()] {
        let mut slack = workspace(policy).await;
        slack.request(Value::Null).await;
        assert!(slack.newest_to("ana").text().contains("No details were attached."));
        slack.approve("ana", &slack.click("ana")).await;
        assert_refused(slack.approve("ana", &slack.click("ana")).await, "You have already reviewed #2.");
    }
}

#[tokio::test]
async fn delegate_gets_a_link() {
    let mut slack = workspace(json!({ "allowDelegates": true, "approvers": { "users": ["cy@example.com"] } })).await;
    let today = slack.system().now().date_naive();
    let body = DelegationBody { delegate: "Bo".into(), first_day: today, last_day: today, note: String::new() };
    delegations::create(slack.system(), &slack.cast.cy, body, None).await.unwrap();
    slack.request(Value::Null).await;
    let message = slack.newest_to("bo");
    assert!(message.actions().is_empty() && message.text().contains("as a delegate"), "{}", message.text());
}

#[tokio::test]
async fn button_returns_when_the_newer_request_is_cancelled() {
    let mut slack = workspace(json!({})).await;
    slack.request(Value::Null).await;
    let newer = slack.request(Value::Null).await;
    requests::cancel(slack.system(), &slack.cast.el, newer, "").await.unwrap();
    slack.deliver().await;
    assert_eq!(slack.messages_to("ana").iter().map(|message| message.actions().len()).collect::<Vec<_>>(), [2, 0]);
}

#[tokio::test]
async fn modal_from_before_an_approval_is_refused_in_words() {
    let mut slack = workspace(two_approvals()).await;
    slack.request(Value::Null).await;
    let (modal, approval) = (slack.click("ana"), slack.click("ana"));
    slack.approve("ana", &approval).await;
    assert_refused(slack.decide("ana", &modal, Verdict::Reject, "No").await, "pressed another button");
}
