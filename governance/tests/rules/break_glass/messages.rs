//! Tests of the text and serialization of break-glass events and refusals.

use super::{deploy_session, session_end};
use chrono::NaiveDate;
use governance::break_glass::Grant;
use governance::event::{EventDetail, MemberRef, PolicyRef};
use governance::ids::{BreakGlassSessionId, TemplateId};
use governance::request::Basis;
use governance::samples::{ANA, API, EU_1, PRODUCTION, resources};
use governance::{Action, Place, Refusal};
use std::collections::BTreeSet;
use uuid::Uuid;

fn started_event(actions: &[Action], scope: &str) -> EventDetail {
    EventDetail::BreakGlassStarted {
        reason: "Checkout is down".into(),
        actions: actions.iter().copied().collect(),
        scope: scope.into(),
        tokens: 0,
        until: session_end(),
        number: 7,
    }
}

fn bypassed_event(policies: &[(&str, u32)], freezes: &[&str]) -> EventDetail {
    let id = TemplateId(Uuid::nil());
    EventDetail::BreakGlassBypassed {
        session: BreakGlassSessionId(Uuid::nil()),
        justification: "Checkout is down".into(),
        action: Action::ReleaseDeploy,
        target: "api / production".into(),
        policies: policies
            .iter()
            .map(|(name, version)| PolicyRef { id, name: (*name).into(), version: *version })
            .collect(),
        freezes: freezes.iter().map(|freeze| (*freeze).to_owned()).collect(),
        seconds_left: 60,
    }
}

fn ana() -> MemberRef {
    MemberRef { id: ANA, name: "Ana".into() }
}

fn due_date() -> NaiveDate {
    "2026-01-14".parse().unwrap()
}

#[test]
fn follow_up_done_event_deserializes_without_an_owner() {
    let done = serde_json::json!({ "kind": "break_glass.follow_up_done", "detail": { "what": "Add disks" } });
    let read: EventDetail = serde_json::from_value(done).unwrap();
    assert_eq!(read, EventDetail::FollowUpDone { what: "Add disks".into(), owner: None, due: None });
}

#[test]
fn every_break_glass_event_renders_as_a_sentence() {
    let reviewed = |justified| EventDetail::BreakGlassReviewed { account: "ok".into(), justified, follow_ups: vec![] };
    let done = |owner, due| EventDetail::FollowUpDone { what: "Write a runbook".into(), owner, due };
    for (detail, sentence) in [
        (
            started_event(&[Action::ReleaseDeploy, Action::ClusterSync], "api / production"),
            "started break-glass for Deploy, Cluster Sync at api / production",
        ),
        (
            started_event(&[Action::ReleaseDeploy], "the organization"),
            "started break-glass for Deploy at the organization",
        ),
        (bypassed_event(&[("Gate", 3)], &[]), "skipped Gate (version 3)"),
        (
            bypassed_event(&[("Gate", 3), ("Second", 1)], &["production is frozen"]),
            "skipped Gate (version 3), Second (version 1), the freeze of production",
        ),
        (
            EventDetail::BreakGlassRevoked { because: "Fixed".into(), seconds: 5400 },
            "ended the session after 1 hour 30 minutes",
        ),
        (
            EventDetail::BreakGlassRevoked { because: String::new(), seconds: 252 },
            "ended the session after 4 minutes 12 seconds",
        ),
        (EventDetail::BreakGlassExpired { seconds: 3600 }, "ended the expired session after 1 hour"),
        (
            EventDetail::BreakGlassFrequent { count: 4, limit: 3 },
            "warned the owners: session 4 of the same person this month, more than the usual 3",
        ),
        (EventDetail::BreakGlassReviewDue { due: session_end() }, "reminded the reviewers to review this session"),
        (EventDetail::BreakGlassReviewOverdue { due: session_end() }, "marked the review of this session as overdue"),
        (reviewed(true), "reviewed the session: it was justified"),
        (reviewed(false), "reviewed the session: it was not justified"),
        (
            EventDetail::FollowUpAsked { what: "Write a runbook".into(), owner: ana(), due: due_date() },
            "asked Ana for a follow-up by 14 January 2026",
        ),
        (
            EventDetail::FollowUpOverdue { what: "Write a runbook".into(), owner: ana(), due: due_date() },
            "marked a follow-up of Ana as overdue since 14 January 2026",
        ),
        (done(Some(ana()), Some(due_date())), "marked the follow-up of Ana, due by 14 January 2026, as done"),
        (done(None, None), "marked a follow-up as done"),
        (
            EventDetail::RequestApproved { basis: Basis::BreakGlass },
            "marked the request as approved through break-glass",
        ),
    ] {
        assert_eq!(detail.sentence(), sentence);
    }
}

#[test]
fn events_expose_their_free_text_separately() {
    assert_eq!(started_event(&[], "").text(), Some("Checkout is down"));
    assert_eq!(bypassed_event(&[], &[]).text(), Some("Checkout is down"));
    assert_eq!(EventDetail::BreakGlassRevoked { because: String::new(), seconds: 0 }.text(), None);
    let done = EventDetail::FollowUpDone { what: "Write a runbook".into(), owner: None, due: None };
    assert_eq!(done.text(), Some("Write a runbook"));
}

#[test]
fn events_round_trip_through_json() {
    for detail in
        [started_event(&[Action::ReleaseDeploy], "eu-1"), bypassed_event(&[("Gate", 3)], &["production is frozen"])]
    {
        let stored = serde_json::to_value(&detail).unwrap();
        assert_eq!(serde_json::from_value::<EventDetail>(stored).unwrap(), detail);
    }
}

#[test]
fn scope_is_described_with_current_resource_names() {
    let describe = |scope: &[Place]| {
        let scope: BTreeSet<Place> = scope.iter().copied().collect();
        Grant { scope, ..deploy_session().grant }.describe_scope(&resources())
    };
    assert_eq!(describe(&[Place::Organization]), "the organization");
    assert_eq!(
        describe(&[Place::Project(API), Place::Environment(PRODUCTION), Place::Cluster(EU_1)]).split(", ").count(),
        3
    );
    assert_eq!(describe(&[Place::Environment(PRODUCTION)]), "api / production");
}

#[test]
fn every_refusal_has_a_message_and_a_code() {
    for (refusal, code, message) in [
        (Refusal::SessionOver, "break-glass-over", "this break-glass session has already ended"),
        (
            Refusal::SessionRuns,
            "break-glass-not-over",
            "this break-glass session is still active. You can review it after it ends",
        ),
        (Refusal::OwnSession, "break-glass-own-session", "you can't review your own break-glass session"),
        (Refusal::FollowUpDone, "follow-up-done", "this follow-up is already done"),
    ] {
        assert_eq!((refusal.code(), refusal.to_string().as_str()), (code, message));
    }
}
