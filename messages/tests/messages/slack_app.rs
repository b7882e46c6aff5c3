//! Tests of the Slack app's messages, and of how it reads Slack's requests and answers.

use crate::outgoing::slack::{organization, request_brief};
use chrono::TimeDelta;
use governance::request::StateName;
use governance::samples::noon;
use governance::timing::options::RequestOptions;
use governance::timing::zone::Tz;
use governance::{Risk, Timestamp};
use messages::brief::TimingBrief;
use messages::brief::{PayloadBrief, RequestBrief};
use messages::slack_app::JobBrief;
use messages::slack_app::{
    ButtonTarget, Decision, DirectMessage, Interaction, RequestMessage, RequestNews, SlackError, SlackUser,
    Unreachable, read_response, rejection_modal, verify_signature,
};
use proptest::prelude::*;
use serde_json::{Value, json};

fn ask(request: &RequestBrief, why: &str) -> DirectMessage {
    let digest = format!("sha256:{}", "0".repeat(64)).parse().unwrap();
    let target = ButtonTarget { message: request.id.0, request: request.id, number: request.number, digest };
    let decision = Decision { target, is_linked: true, obstacle: None, can_reject: true };
    let news = RequestNews::Needed { why: Some(why.to_owned()), decision };
    let (artifact, tickets) = (Some("shop/api:1.5.1".into()), vec!["CHG-1".into()]);
    let options = RequestOptions { not_before: Some(noon()), not_after: None, artifact, tickets };
    RequestMessage {
        request,
        options: &options,
        bound_files: 0,
        news,
        organization: &organization(),
        zone: Tz::UTC,
        public_url: "https://cs.example.com",
    }
    .render(&TimingBrief::default(), &JobBrief::default())
}

fn buttons(message: &DirectMessage) -> Vec<Value> {
    message.blocks.iter().find(|block| block["type"] == "actions").unwrap()["elements"].as_array().unwrap().clone()
}

/// Returns each text object's type and text.
fn texts(value: &Value) -> Vec<(String, String)> {
    match (value, value["type"].as_str(), value["text"].as_str()) {
        (_, Some(kind), Some(text)) => vec![(kind.to_owned(), text.to_owned())],
        (Value::Array(items), ..) => items.iter().flat_map(texts).collect(),
        (Value::Object(fields), ..) => fields.values().flat_map(texts).collect(),
        _ => Vec::new(),
    }
}

#[test]
fn message_has_the_artifact_the_planned_start_and_the_ticket() {
    let text = json!(ask(&request_brief("", StateName::Pending), "").blocks).to_string();
    for field in ["Artifact: shop/api:1.5.1", "Planned start: 7 January 2026, 12:00 UTC", "Ticket: CHG-1"] {
        assert!(text.contains(field), "{text}");
    }
}

#[test]
fn critical_action_asks_once_more() {
    let request = request_brief("", StateName::Pending);
    assert_eq!(buttons(&ask(&request, ""))[0].get("confirm"), None);
    let critical = ask(&RequestBrief { risk: Risk::Critical, ..request }, "");
    assert_eq!(buttons(&critical)[0]["confirm"]["confirm"]["text"], "Approve #42");
}

#[test]
fn rejection_carries_its_click_through_the_modal() {
    let mut action = buttons(&ask(&request_brief("", StateName::Pending), "")).remove(1);
    action["action_ts"] = "1767787200.000216".into();
    let (user, container) = (json!({ "id": "U1", "team_id": "TOTHER" }), json!({ "channel_id": "D1" }));
    let payload = json!({ "type": "block_actions", "user": user, "container": container, "trigger_id": "t", "actions": [action] });
    let Some((origin, Interaction::AskForReason { click, .. })) = Interaction::read(&payload) else { panic!() };
    assert_eq!(click.at, noon() + TimeDelta::microseconds(216));
    let mut view = rejection_modal(&click);
    view["state"] =
        json!({ "values": { "reason": { "reason": { "type": "plain_text_input", "value": "Not today" } } } });
    let submitted = Interaction::read(&json!({ "type": "view_submission", "user": user, "view": view }));
    assert_eq!(submitted, Some((origin, Interaction::Reject { click, reason: "Not today".into() })));
    for broken in [
        json!(null),
        json!([]),
        json!({ "type": "block_actions", "user": user, "container": container, "actions": [] }),
    ] {
        assert_eq!(Interaction::read(&broken), None);
    }
}

#[test]
fn signature_covers_the_time_and_the_body_and_expires() {
    // Computed by `SignatureVerifier` of Slack's Python SDK.
    let signature = "v0=dae472ce147229ba42bd90415d378d7f37dc795635a514b0684e60998b4035ff";
    let check =
        |secret: &str, time: &str, body: &[u8], now: Timestamp| verify_signature(secret, time, signature, body, now);
    let minutes = TimeDelta::minutes;
    assert!(check("secret", "1767787200", b"payload=1", noon() + minutes(5)));
    assert!(!check("secret", "1767787200", b"payload=1", noon() + minutes(6)));
    assert!(!check("secret", "1767787200", b"payload=1", noon() - minutes(6)));
    assert!(!check("secret", "1767787201", b"payload=1", noon()));
    assert!(!check("secret", "1767787200", b"payload=2", noon()));
    assert!(!check("other", "1767787200", b"payload=1", noon()));
    assert!(!verify_signature("secret", "1767787200", "v0=", b"payload=1", noon()));
}

#[test]
fn errors_are_retried_unless_they_are_final() {
    let error =
        |status, retry_after, body: &str| read_response(status, retry_after, body.as_bytes(), noon()).unwrap_err();
    let refusal = |code: &str| error(200, None, &json!({ "ok": false, "error": code }).to_string());
    assert_eq!(error(429, Some("90"), "").retry_at(1, noon(), 0), Some(noon() + TimeDelta::seconds(90)));
    assert_eq!(refusal("users_not_found"), SlackError::Unreachable(Unreachable::Missing));
    for passing in [error(503, None, "<html>"), error(200, None, "a proxy's page"), refusal("token_revoked")] {
        assert!(passing.retry_at(1, noon(), 0).is_some() && passing.retry_at(300, noon(), 0).is_none(), "{passing}");
    }
    assert_eq!(refusal("message_not_found").retry_at(1, noon(), 0), None);
}

#[test]
fn guests_and_strangers_are_unreachable() {
    for flag in ["is_restricted", "is_ultra_restricted", "is_stranger", "is_bot"] {
        assert_eq!(SlackUser::from_json(&json!({ "id": "U1", flag: true })), Err(Unreachable::Guest));
    }
    assert_eq!(SlackUser::from_json(&json!({ "id": "U1", "deleted": true })), Err(Unreachable::Deactivated));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn peoples_text_stays_plain_and_the_message_fits(piece in "(<!channel>|<@U1>|<https://evil\\|ok>|\\PC|\n| ){0,8}", times in 0..400_usize) {
        let text = format!("EVIL{piece}").repeat(times);
        let mut request = request_brief(&text, StateName::Pending);
        request.payload = Some(PayloadBrief::Changes(vec![text.clone(); 20]));
        (request.target, request.requester, request.approved_by) = (text.clone(), text.clone(), vec![text.clone()]);
        let message = ask(&request, &text);
        let texts = texts(&json!(message.blocks));
        for (kind, text) in &texts {
            prop_assert!((1..=3_000).contains(&text.chars().count()));
            prop_assert!(!text.contains("<!") && !text.contains("<@") && (kind == "plain_text" || !text.contains("EVIL")), "{}", text);
        }
        prop_assert!(texts.iter().map(|(_, text)| text.chars().count()).sum::<usize>() < 10_000);
        prop_assert_eq!(message.text.matches('<').count(), 1);
    }
}

#[test]
fn reason_that_is_cut_after_its_first_lines_says_so() {
    for bullet in ["", "*"] {
        let brief =
            request_brief(&format!("{}Causes downtime", format!("{bullet}step\n").repeat(13)), StateName::Pending);
        let event = crate::outgoing::slack::event(&governance::event::EventDetail::RequestReady, None);
        let channel = messages::outgoing::EventMessage::new(&event, Some(&brief), None, &organization(), Tz::UTC, "")
            .for_slack(messages::outgoing::Chat::Slack);
        for message in [json!(ask(&brief, "").blocks), channel] {
            assert!(
                texts(&message["blocks"])
                    .iter()
                    .chain(&texts(&message))
                    .any(|(_, text)| text.contains("step") && text.ends_with('…')),
                "{message}"
            );
        }
    }
}
