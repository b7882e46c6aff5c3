//! Rendering tests for notifications.

use crate::html::html;
use app::components::notifications::{Bell, NotificationLine, NotificationPreferencesCard};
use app::moment::Moment;
use chrono::TimeDelta;
use governance::event::NotificationKind;
use governance::ids::{NotificationId, RequestId};
use governance::samples::noon;
use governance::wire::notifications::{NotificationPreferences, NotificationView, NotifiedRequest, QuietHoursBody};
use governance::{Action, StateName};
use leptos::prelude::*;
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::minutes(12), zone: governance::timing::zone::Tz::UTC }
}

fn notification_view(kind: NotificationKind, sentence: &str) -> NotificationView {
    NotificationView {
        id: NotificationId(Uuid::from_u128(7)),
        kind,
        at: noon(),
        sentence: sentence.into(),
        text: None,
        actor: None,
        request: NotifiedRequest {
            id: RequestId(Uuid::from_u128(301)),
            number: 42,
            action: Action::ReleaseDeploy,
            verb: "Deploy".into(),
            target: "api / production".into(),
            state: StateName::Pending,
            expires_at: Some(noon() + TimeDelta::hours(3)),
            url: String::new(),
        },
        read_at: None,
        handled_at: None,
    }
}

fn render_line(notification: NotificationView) -> String {
    html(|| view! { <NotificationLine notification moment=moment() return_to="/notifications" /> })
}

#[test]
fn unread_notification_is_labelled_and_can_be_marked_as_read() {
    insta::assert_snapshot!(render_line(notification_view(NotificationKind::Waiting, "El requested your approval")));
}

#[test]
fn read_notification_has_no_label_or_form() {
    let read = NotificationView {
        read_at: Some(noon()),
        handled_at: Some(noon()),
        ..notification_view(NotificationKind::Waiting, "Approved by Bo. No action needed")
    };
    let line = render_line(read);
    assert!(!line.contains("Unread") && !line.contains("<form"), "{line}");
}

#[test]
fn notification_shows_expiry_and_reveals_invisible_characters() {
    assert!(render_line(notification_view(NotificationKind::Expiring, "Expires soon")).contains("in 2 hours"));
    let commented = NotificationView {
        text: Some("\u{202e}<b>".into()),
        ..notification_view(NotificationKind::Commented, "Bo commented")
    };
    assert!(render_line(commented).contains("⟨U+202E⟩&lt;b&gt;"));
}

#[test]
fn bell_is_a_single_element_with_the_unread_count() {
    let bell = |unread, latest| html(|| view! { <Bell unread latest moment=moment() /> });
    let full = bell(3, vec![notification_view(NotificationKind::Waiting, "El requested your approval")]);
    assert!(full.starts_with(r#"<div id="bell" data-live="" class="bell">"#), "{full}");
    assert!(full.contains("Notifications, 3 unread") && full.contains("El requested your approval"), "{full}");
    assert!(bell(99, Vec::new()).contains("Notifications, 99 unread"));
    let many = bell(100, Vec::new());
    assert!(many.contains("Notifications, more than 99 unread") && many.contains("99+"), "{many}");
    let empty = bell(0, Vec::new());
    assert!(!full.contains("hidden class=\"bell-count") && empty.contains("hidden class=\"bell-count"), "{empty}");
    assert!(empty.contains("No notifications yet"), "{empty}");
}

#[test]
fn preferences_card_checks_the_saved_choices() {
    let quiet_hours = QuietHoursBody { from: 20, to: 8, timezone: "Europe/Berlin".into() };
    let email = vec![NotificationKind::Decided];
    let kinds = vec![NotificationKind::Decided, NotificationKind::Waiting];
    let wanted = NotificationPreferences { kinds, email, quiet_hours: Some(quiet_hours) };
    let card = |mail| {
        let wanted = wanted.clone();
        html(
            move || view! { <NotificationPreferencesCard preferences=wanted can_send_mail=mail zone="UTC".to_owned() /> },
        )
    };
    let plain = card(false);
    assert_eq!(plain.matches(" checked").count(), 2, "{plain}");
    assert!(plain.contains(r#"action="/forms/notifications/preferences""#) && plain.contains(r#"name="kinds[]""#));
    assert!(!plain.contains("mail"), "no mail is offered where there is none: {plain}");
    let mailed = card(true);
    assert_eq!(mailed.matches(" checked").count(), 3, "{mailed}");
    assert!(mailed.contains(r#"name="email[]" value="decided" checked"#), "{mailed}");
    assert!(mailed.contains("(A request needs my approval)"), "each says of which it is: {mailed}");
    assert!(mailed.contains(r#"name="email[]""#) && mailed.contains(r#"value="Europe/Berlin""#), "{mailed}");
    assert_eq!(mailed.matches(" selected").count(), 2, "{mailed}");
}
