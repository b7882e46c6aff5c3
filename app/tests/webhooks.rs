//! Rendering tests for webhooks and their deliveries.

use crate::html::html;
use app::AppError;
use app::components::settings::webhooks::{
    AttemptList, DeliveryTable, RequestCard, SecretCard, WebhookFields, WebhookRow, WebhookStatus,
};
use app::form::{FormHandle, FormState};
use app::moment::Moment;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::{DeliveryId, EventId, WebhookId};
use governance::samples::noon;
use governance::wire::Ref;
use leptos::prelude::*;
use messages::outgoing::{CdEventsVersion, Chat, Format};
use messages::webhooks::{
    AttemptView, DeliveredEvent, DeliveryDetail, DeliveryState, DeliveryView, LastDelivery, WebhookBody, WebhookView,
};
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::hours(3), zone: governance::timing::zone::Tz::UTC }
}

fn webhook() -> WebhookView {
    WebhookView {
        paused_until: None,
        id: WebhookId(Uuid::from_u128(1)),
        name: "Pipeline".into(),
        format: Format::Standard,
        url: "https://hooks.example.com/secret-path".into(),
        events: vec!["request.approved".into(), "break_glass.*".into()],
        cdevents: Some(CdEventsVersion::V04),
        chat: None,
        enabled: true,
        disabled_because: None,
        created_at: noon(),
        previous_secret_until: None,
        last_delivery: None,
        waiting: 0,
        dead: 0,
        projects: Vec::new(),
        clusters: Vec::new(),
    }
}

fn delivery(state: DeliveryState, attempts: u32) -> DeliveryView {
    DeliveryView {
        id: DeliveryId(Uuid::from_u128(2)),
        webhook: Ref::new(Uuid::from_u128(1), "Pipeline"),
        event: Some(DeliveredEvent {
            id: EventId(Uuid::from_u128(3)),
            sequence: 42,
            kind: Some(EventKind::RequestApproved),
            subject: "#42 release.deploy to api / production".into(),
        }),
        kind: "dev.cdevents.approval.closed.0.1.0".into(),
        state,
        attempts,
        created_at: noon(),
        next_attempt_at: (state == DeliveryState::Waiting).then(|| noon() + TimeDelta::hours(4)),
        delivered_at: None,
        last: (attempts > 0).then(failed_attempt),
    }
}

fn failed_attempt() -> AttemptView {
    AttemptView {
        at: noon() + TimeDelta::hours(1),
        status: Some(500),
        error: Some("the receiver answered 500".into()),
        took_ms: 1_234,
        response: "<h1>Oops</h1>".into(),
    }
}

#[test]
fn webhook_row_shows_host_events_and_status() {
    let last = LastDelivery {
        id: DeliveryId(Uuid::from_u128(2)),
        state: DeliveryState::Waiting,
        at: noon(),
        status: Some(500),
        error: Some("the receiver answered 500".into()),
    };
    let row = html(|| {
        let webhook = WebhookView { last_delivery: Some(last), waiting: 3, dead: 1, ..webhook() };
        view! { <WebhookRow webhook moment=moment() /> }
    });
    assert!(!row.contains("secret-path"), "{row}");
    insta::assert_snapshot!(row);
}

#[test]
fn auto_disabled_webhook_shows_the_reason_and_no_forms() {
    let webhook = WebhookView {
        enabled: false,
        disabled_because: Some("the receiver answered 410: it wants no more events".into()),
        dead: 1,
        ..webhook()
    };
    let card = html(|| view! { <WebhookStatus webhook moment=moment() /> });
    assert!(card.contains("The receiver answered 410: it wants no more events."), "{card}");
    assert!(!card.contains("<form"), "{card}");
}

#[test]
fn retry_all_is_offered_only_if_there_are_dead_deliveries() {
    let card =
        |dead| html(move || view! { <WebhookStatus webhook=WebhookView { dead, ..webhook() } moment=moment() /> });
    assert!(card(2).contains("Retry all") && card(2).contains("Send a test"));
    assert!(!card(0).contains("Retry all"));
}

#[test]
fn delivery_row_shows_the_result_and_the_next_retry() {
    let deliveries = vec![
        delivery(DeliveryState::Waiting, 2),
        DeliveryView { event: None, ..delivery(DeliveryState::Delivered, 0) },
    ];
    insta::assert_snapshot!(html(|| view! { <DeliveryTable deliveries moment=moment() /> }));
}

#[test]
fn attempt_list_escapes_responses_and_shows_unfinished_attempts() {
    let list = html(|| {
        view! { <AttemptList delivery=delivery(DeliveryState::Waiting, 2) attempts=vec![failed_attempt()] moment=moment() /> }
    });
    assert!(list.contains("&lt;h1&gt;Oops&lt;/h1&gt;"), "{list}");
    insta::assert_snapshot!(list);
}

#[test]
fn delivery_body_is_pretty_printed_with_its_values_unchanged() {
    let detail = DeliveryDetail {
        delivery: delivery(DeliveryState::Delivered, 1),
        body: r#"{"a":1.50,"b":["x"]}"#.into(),
        attempts: Vec::new(),
    };
    let card = html(|| view! { <RequestCard detail /> });
    assert!(card.contains("{\n  \"a\": 1.50,\n  \"b\": [\n    \"x\"\n  ]\n}"), "{card}");
}

#[test]
fn secret_card_warns_while_the_previous_secret_is_still_valid() {
    let card = |until| {
        html(move || {
            let webhook = WebhookView { previous_secret_until: until, ..webhook() };
            view! { <SecretCard webhook moment=moment() /> }
        })
    };
    let both = card(Some(noon() + TimeDelta::hours(27)));
    assert!(both.contains("in 1 day") && both.contains("stops working now"), "{both}");
    assert!(!card(None).contains("stops working now"));
}

#[test]
fn each_format_shows_its_own_setting_with_the_saved_value() {
    let fields = |format, cdevents, chat| {
        let stored = WebhookBody {
            name: "Pipeline".into(),
            format: Some(format),
            url: String::new(),
            events: vec!["*".into()],
            enabled: true,
            cdevents,
            chat,
            projects: None,
            clusters: None,
        };
        html(move || view! { <WebhookFields form=FormHandle::new(FormState::default()) stored /> })
    };
    let standard = fields(Format::Standard, Some(CdEventsVersion::V04), None);
    assert!(standard.contains(r#"name="cdevents""#) && !standard.contains(r#"name="chat""#), "{standard}");
    assert!(standard.contains(r#"<option value="0.4.1" selected"#), "{standard}");
    let slack = fields(Format::Slack, None, Some(Chat::RocketChat));
    assert!(slack.contains(r#"name="chat""#) && !slack.contains(r#"name="cdevents""#), "{slack}");
    assert!(slack.contains(r#"<option value="rocketchat" selected"#), "{slack}");
}

#[test]
fn webhook_form_expands_selected_events_and_keeps_refused_input() {
    let stored = WebhookBody {
        name: "Pipeline".into(),
        format: None,
        url: String::new(),
        events: webhook().events,
        enabled: true,
        cdevents: None,
        chat: None,
        projects: None,
        clusters: None,
    };
    let fields = html(|| view! { <WebhookFields form=FormHandle::new(FormState::default()) stored=stored.clone() /> });
    assert!(fields.contains(r#"id="events" name="events[]" value="*""#), "{fields}");
    assert_eq!(fields.matches("<details").count(), messages::outgoing::event_categories().len());
    assert_eq!(
        fields.matches(r#"<details open class="disclosure disclosure-small">"#).count(),
        1,
        "that of requests: {fields}"
    );

    let refused = FormState {
        values: vec![("name".into(), "Mine".into()), ("events[]".into(), "team.created".into())],
        refused: Some(AppError::invalid().field("url", "Is required.")),
    };
    let fields = html(|| view! { <WebhookFields form=FormHandle::new(refused) stored /> });
    assert!(fields.contains("Enter a URL.") && fields.contains(r#"value="Mine""#), "{fields}");
    assert!(fields.contains(r#"value="team.created" checked"#), "{fields}");
    assert!(!fields.contains(r#"value="true" checked"#), "what was switched off stays so: {fields}");
}
