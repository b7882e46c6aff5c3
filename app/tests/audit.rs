//! Rendering tests for the audit timeline.

use crate::break_glass::session;
use crate::html::html;
use app::components::audit_status::AuditStatus;
use app::moment::Moment;
use app::pages::audit::EventDays;
use chrono::TimeDelta;
use governance::audit::{Fault, FaultKind};
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::policy::Scope;
use governance::samples::{BO, noon};
use governance::wire::Ref;
use governance::wire::audit::{VerificationStatus, VerificationView};
use governance::wire::break_glass::{Debt, SessionState, SessionView};
use governance::wire::events::{EventView, SessionRef};
use governance::wire::requests::{RequestRef, ResourceRef};
use leptos::prelude::*;
use serde_json::json;
use uuid::Uuid;

fn event(sequence: i64, kind: EventKind, sentence: &str) -> EventView {
    EventView {
        id: Uuid::nil(),
        sequence,
        at: noon() + TimeDelta::minutes(sequence),
        actor: Some(Ref::new(BO.0, "Bo")),
        token: None,
        kind: Some(kind),
        subject: format!("subject {sequence}"),
        request: None,
        session: None,
        resource: None,
        sentence: sentence.to_owned(),
        text: None,
        prominent: false,
        detail: serde_json::Value::Null,
        hash: String::new(),
    }
}

fn in_session(event: EventView) -> EventView {
    let session = SessionRef { id: BreakGlassSessionId(Uuid::from_u128(7)), holder: Ref::new(BO.0, "Bo") };
    EventView { session: Some(session), prominent: true, ..event }
}

fn render_events(events: Vec<EventView>) -> String {
    let moment = Moment { now: noon() + TimeDelta::hours(2), zone: governance::timing::zone::Tz::UTC };
    let ended = session(SessionState::Revoked, Debt::Owed);
    let session = |id: u128, holder: &str| SessionView {
        id: BreakGlassSessionId(Uuid::from_u128(id)),
        holder: Ref::new(BO.0, holder),
        request: RequestId(Uuid::from_u128(id)),
        ..ended.clone()
    };
    let sessions = vec![session(7, "Bo"), session(8, "Ana")];
    html(|| view! { <EventDays events moment sessions /> })
}

#[test]
fn session_events_are_grouped_under_a_banner_and_link_to_their_subjects() {
    let request = RequestRef { id: RequestId(Uuid::from_u128(42)), number: 42 };
    let resource = ResourceRef { kind: Scope::Environment, id: Uuid::from_u128(9) };
    let bypassed = in_session(EventView {
        request: Some(request.clone()),
        resource: Some(resource),
        text: Some("Checkout is down".to_owned()),
        detail: json!({ "secondsLeft": 60 }),
        ..event(4, EventKind::BreakGlassBypassed, "skipped Production Deploy Gate (version 3)")
    });
    let started = in_session(event(3, EventKind::BreakGlassStarted, "broke the glass"));
    let created = EventView { resource: Some(resource), ..event(2, EventKind::EnvironmentCreated, "created it") };
    let html = render_events(vec![bypassed, started, created]);
    let position = |text: &str| html.find(text).unwrap_or_else(|| panic!("no `{text}` in {html}"));
    let (banner, created) = (position("class=\"hazard\""), position("created it"));
    assert_eq!(html.matches(">Break-glass</h3>").count(), 1, "{html}");
    assert_eq!(html.matches("Break-glass used").count(), 1, "{html}");
    assert_eq!(html.matches("event-prominent").count(), 1, "only what was skipped stands out: {html}");
    assert!(banner < position("skipped Production Deploy Gate") && position("broke the glass") < created, "{html}");
    let below = &html[created..];
    assert!(!below.contains("Break-glass"), "what is not part of the session stands outside: {html}");
    for (id, words) in [(7, "Session of Bo"), (7, "Same session"), (9, "Same environment")] {
        assert!(html.contains(&Uuid::from_u128(id).to_string()) && html.contains(words), "{words}: {html}");
    }
    position(&format!("href=\"/approvals/{}\"", request.id));
    position("href=\"/audit?request=42\"");
    assert!(below.contains(&format!("href=\"/resources/environment/{}\"", resource.id)), "{html}");
}

#[test]
fn prominent_event_is_labelled_and_deleted_resource_is_not_linked() {
    let refused = EventView { prominent: true, ..event(2, EventKind::ClaimRefused, "was refused the claim") };
    let resource = ResourceRef { kind: Scope::Project, id: Uuid::from_u128(9) };
    let deleted = EventView { resource: Some(resource), ..event(1, EventKind::ProjectDeleted, "deleted the project") };
    let html = render_events(vec![refused, deleted]);
    assert_eq!(html.matches("Important").count(), 1, "{html}");
    assert!(!html.contains("hazard"), "{html}");
    assert!(!html.contains("/resources/"), "{html}");
    assert!(html.contains("/audit?resource=project:"), "{html}");
}

#[test]
fn action_event_links_to_the_action() {
    let defined = EventView {
        subject: "action terraform.apply".to_owned(),
        ..event(1, EventKind::ActionCreated, "defined the action")
    };
    let html = render_events(vec![defined]);
    assert!(html.contains(r#"href="/settings/actions/terraform.apply""#), "{html}");
}

#[test]
fn unreadable_event_is_shown_as_an_error_with_its_number() {
    let sentence = EventView::UNREADABLE;
    let unreadable = EventView { kind: None, prominent: true, ..event(7, EventKind::TeamCreated, sentence) };
    let html = render_events(vec![unreadable, event(6, EventKind::TeamCreated, "created the team")]);
    for words in ["Event #7", "this event can't be read", "Can't be read", "tone-danger", "subject 7"] {
        assert!(html.contains(words), "{words}: {html}");
    }
    assert!(html.contains("created the team"), "{html}");
}

#[test]
fn unsigned_log_shows_the_reason_for_every_verification_status() {
    let fault = Fault { sequence: 7, kind: FaultKind::Edited, description: "#7 is not what was recorded".to_owned() };
    for (status, fault) in [
        (VerificationStatus::Unverified, None),
        (VerificationStatus::Intact, None),
        (VerificationStatus::Broken, Some(fault)),
    ] {
        let known = |unsigned: Option<&str>| VerificationView {
            status,
            count: 9,
            verified: 6,
            checked_at: Some(noon()),
            swept: 0,
            swept_at: None,
            checkpoint: None,
            key: None,
            unsigned: unsigned.map(str::to_owned),
            fault: fault.clone(),
            found_at: None,
            advice: None,
        };
        let moment = Moment { now: noon(), zone: governance::timing::zone::Tz::UTC };
        let without_key = known(Some("its key file can't be used"));
        let render = |known: VerificationView| html(|| view! { <AuditStatus verification=known moment /> });
        let rendered = render(without_key);
        assert!(rendered.contains("Nothing is signed: its key file can't be used"), "{rendered}");
        assert!(!rendered.contains("/audit-events/key"), "there is no key to show: {rendered}");
        assert!(!render(known(None)).contains("Nothing is signed"));
    }
}

fn in_other_session(event: EventView) -> EventView {
    let other = SessionRef { id: BreakGlassSessionId(Uuid::from_u128(8)), holder: Ref::new(BO.0, "Ana") };
    EventView { session: Some(other), ..in_session(event) }
}

#[test]
fn interleaved_sessions_each_get_one_summary_banner_per_day() {
    let bypassed = |sequence| event(sequence, EventKind::BreakGlassBypassed, "bypassed");
    let review = json!({ "account": "Checkout was down.", "justified": true, "followUps": [] });
    let html = render_events(vec![
        in_session(bypassed(5)),
        in_other_session(EventView { detail: review, ..event(4, EventKind::BreakGlassReviewed, "reviewed") }),
        in_session(bypassed(3)),
        event(2, EventKind::TeamCreated, "created the team"),
        in_session(event(1, EventKind::BreakGlassStarted, "broke the glass")),
    ]);
    assert_eq!(html.matches(">Break-glass</h3>").count(), 2, "{html}");
    let position = |text: &str| html.find(text).unwrap_or_else(|| panic!("no `{text}` in {html}"));
    let (bo, ana, team) = (position("Session of Bo"), position("Session of Ana"), position("created the team"));
    assert!(
        bo < position("event-1\"") && position("event-1\"") < ana && ana < team,
        "each at its newest event: {html}"
    );
    let facts = "7 Jan 2026, 11:50, for 10 minutes, used 2 times, ended early, review due";
    assert!(html[bo..ana].contains(facts) && html[ana..].contains(facts), "each from its session: {html}");
    assert_eq!(html.matches("hazard-after").count(), 1, "a review is told more quietly than a bypass: {html}");
}

#[test]
fn gap_between_session_events_links_to_the_events_in_between() {
    let bypassed = |sequence| in_session(event(sequence, EventKind::BreakGlassBypassed, "bypassed"));
    let team = |sequence| event(sequence, EventKind::TeamCreated, "created the team");
    let html = render_events(vec![bypassed(6), team(5), team(4), bypassed(3), team(2), bypassed(1)]);
    assert!(html.contains("href=\"#event-5\"") && html.contains("2 other events in between"), "{html}");
    assert!(html.contains("href=\"#event-2\"") && html.contains("1 other event in between"), "{html}");
    assert_eq!(html.matches("in between").count(), 2, "{html}");
    assert_eq!(html.matches("id=\"event-").count(), 6, "{html}");
}

#[test]
fn event_shows_seconds_id_and_hash_for_comparison_with_an_export() {
    let hash = "ab".repeat(32);
    let created = EventView {
        id: Uuid::from_u128(77),
        hash: hash.clone(),
        at: noon() + TimeDelta::seconds(7),
        ..event(12, EventKind::TeamCreated, "created the team")
    };
    let html = render_events(vec![created]);
    for words in [
        ">12:00:07",
        "title=\"7 Jan 2026, 12:00:07 UTC\"",
        "Event 12",
        "2026-01-07T12:00:07.000000Z",
        "team.created",
        hash.as_str(),
        &Uuid::from_u128(77).to_string(),
    ] {
        assert!(html.contains(words), "{words}: {html}");
    }
}

#[test]
fn broken_log_shows_a_warning_a_link_to_the_fault_and_advice() {
    let fault = Fault { sequence: 7, kind: FaultKind::Edited, description: "#7 is not what was recorded".to_owned() };
    let known = VerificationView {
        status: VerificationStatus::Broken,
        count: 9,
        verified: 6,
        checked_at: Some(noon()),
        swept: 0,
        swept_at: None,
        checkpoint: None,
        key: Some("56475aa75463474c".to_owned()),
        unsigned: None,
        advice: Some(fault.kind.advice().to_owned()),
        fault: Some(fault),
        found_at: Some(noon()),
    };
    let html = html(
        || view! { <AuditStatus verification=known moment=Moment { now: noon(), zone: governance::timing::zone::Tz::UTC } /> },
    );
    for words in [
        "Not intact: the audit log was changed from #7 on",
        "href=\"/audit?after=8#event-7\"",
        "Events up to #6 are verified",
        "What to do",
        FaultKind::Edited.advice(),
        "href=\"/api/v1/audit-events/key.pem\"",
    ] {
        assert!(html.contains(words), "{words}: {html}");
    }
}
