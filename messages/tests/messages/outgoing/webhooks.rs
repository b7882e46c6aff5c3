//! Tests of webhook input validation, and of the audit events for webhook changes.

use governance::FieldErrors;
use governance::event::{Actor, Alert, Event, EventDetail, EventKind};
use governance::samples::{DI, noon};
use messages::outgoing::{AllowedNetwork, CdEventsVersion, WebhookSettings};
use messages::webhooks::{DeliveryState, RotateBody, WebhookBody};
use serde_json::json;

fn parse_webhook(body: &str) -> Result<WebhookSettings, FieldErrors> {
    serde_json::from_str::<WebhookBody>(body).unwrap().validate(&[])
}

#[test]
fn webhook_is_enabled_by_default() {
    let webhook = parse_webhook(
        r#"{"name": " CI ", "url": "https://ci.example.com/hook", "events": ["team.*", "request.opened"]}"#,
    );
    let webhook = webhook.unwrap();
    assert_eq!((webhook.name.as_str(), webhook.endpoint.as_str()), ("CI", "https://ci.example.com/hook"));
    assert_eq!(webhook.events.patterns(), ["request.opened", "team.*"]);
    assert!(webhook.enabled);
    let off =
        parse_webhook(r#"{"name": "CI", "url": "https://ci.example.com", "events": ["*"], "enabled": false}"#).unwrap();
    assert!(!off.enabled);
}

#[test]
fn all_invalid_fields_are_reported_together() {
    let errors =
        parse_webhook(r#"{"name": "", "url": "https://10.0.0.1/", "events": ["nope", "request.*", "team.nope"]}"#);
    let fields: Vec<_> = errors.unwrap_err().0.into_iter().map(|error| error.field).collect();
    assert_eq!(fields, ["name", "url", "events", "events"]);
    let name = format!(r#"{{"name": "{}", "url": "https://a.example", "events": ["*"]}}"#, "a".repeat(101));
    assert_eq!(parse_webhook(&name).unwrap_err().message_for("name"), Some("must be at most 100 characters"));
    let none = parse_webhook(r#"{"name": "CI", "url": "https://a.example", "events": []}"#).unwrap_err();
    assert_eq!(none.message_for("events"), Some("needs at least one event. Use `*` for all events"));
}

#[test]
fn allowlisted_network_is_accepted_in_the_url() {
    let body = |url: &str| WebhookBody {
        name: "CI".into(),
        format: None,
        url: url.into(),
        events: vec!["*".into()],
        enabled: true,
        cdevents: None,
        chat: None,
        projects: None,
        clusters: None,
    };
    let allow: [AllowedNetwork; 1] = ["10.0.0.0/8".parse().unwrap()];
    assert!(body("http://10.0.0.1/").validate(&allow).is_ok());
    assert!(body("http://10.0.0.1/").validate(&[]).is_err());
}

#[test]
fn setting_of_another_format_is_refused() {
    let standard = r#"{"name": "CI", "url": "https://a.example", "events": ["*"], "cdevents": "0.6.0-draft"}"#;
    assert_eq!(parse_webhook(standard).unwrap().cdevents, Some(CdEventsVersion::V06));
    let slack = standard.replace("{", r#"{"format": "slack", "chat": "rocketchat", "#);
    assert_eq!(parse_webhook(&slack).unwrap_err().message_for("cdevents"), Some("applies only to the standard format"));
    let chat = standard.replace(r#""cdevents": "0.6.0-draft""#, r#""chat": "rocketchat""#);
    assert_eq!(parse_webhook(&chat).unwrap_err().message_for("chat"), Some("applies only to the slack format"));
}

#[test]
fn body_with_an_unknown_field_is_refused() {
    let body = json!({ "name": "CI", "url": "https://a.example", "events": ["*"], "event": "x" });
    assert!(serde_json::from_value::<WebhookBody>(body).is_err());
    assert!(serde_json::from_str::<RotateBody>(r#"{"keep_previous_hours": 1}"#).is_err());
}

#[test]
fn previous_secret_lasts_a_day_by_default_and_at_most_a_week() {
    let hours = |body: &str| serde_json::from_str::<RotateBody>(body).unwrap().validate();
    assert_eq!(hours("{}"), Ok(24));
    assert_eq!(hours(r#"{"keepPreviousHours": 0}"#), Ok(0));
    assert_eq!(hours(r#"{"keepPreviousHours": 168}"#), Ok(168));
    let errors = hours(r#"{"keepPreviousHours": 169}"#).unwrap_err();
    assert_eq!(errors.message_for("keepPreviousHours"), Some("must be from 0 to 168"));
}

#[test]
fn delivery_state_has_the_same_key_in_json_and_text() {
    for state in DeliveryState::ALL {
        assert_eq!(json!(state), state.into_str());
        assert_eq!(state.into_str().parse(), Ok(state));
    }
    assert_eq!("lost".parse::<DeliveryState>().ok(), None);
}

fn webhook_events() -> [EventDetail; 6] {
    [
        EventDetail::WebhookCreated {
            host: "ci.example.com".into(),
            events: vec!["request.*".into(), "team.*".into()],
        },
        EventDetail::WebhookChanged { change: "sends to hooks.example.com".into() },
        EventDetail::WebhookSecretRotated { previous_hours: 24 },
        EventDetail::WebhookSecretRotated { previous_hours: 0 },
        EventDetail::WebhookDisabled { description: "the receiver answered 410: it wants no more events".into() },
        EventDetail::WebhookDeleted,
    ]
}

#[test]
fn each_webhook_event_has_a_sentence() {
    assert_eq!(
        webhook_events().map(|detail| detail.sentence()),
        [
            "created the webhook that sends request.*, team.* to ci.example.com",
            "sends to hooks.example.com",
            "rotated the webhook's secret, and the previous one works for another 1 day",
            "rotated the webhook's secret, and the previous one stopped working at once",
            "disabled the webhook: the receiver answered 410: it wants no more events",
            "deleted the webhook",
        ]
    );
}

#[test]
fn webhook_events_round_trip_through_json() {
    for detail in webhook_events() {
        let stored = serde_json::to_value(&detail).unwrap();
        assert!(stored["kind"].as_str().unwrap().starts_with("webhook."), "{stored}");
        assert_eq!(serde_json::from_value::<EventDetail>(stored).unwrap(), detail);
    }
    let rotated = json!({ "kind": "webhook.secret_rotated", "detail": { "previousHours": 24 } });
    assert_eq!(serde_json::to_value(EventDetail::WebhookSecretRotated { previous_hours: 24 }).unwrap(), rotated);
}

#[test]
fn webhook_disabled_event_is_prominent_but_sends_no_alert() {
    let prominent = |detail: EventDetail| {
        let event = Event {
            at: noon(),
            actor: Actor::member(DI),
            request: None,
            session: None,
            target: None,
            subject: "webhook CI".into(),
            concerns: None,
            detail,
        };
        event.prominent()
    };
    assert!(prominent(EventDetail::WebhookDisabled { description: "it is gone".into() }));
    assert!(!prominent(EventDetail::WebhookDeleted));
    assert_eq!(Alert::for_kind(EventKind::WebhookDisabled), None);
}
