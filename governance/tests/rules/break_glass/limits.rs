//! Tests of validating a new break-glass session, and of the organization's limits on starting one.

use super::{SESSION, deploy_session, facts_with_session, one_second, session_end};
use crate::rules::fixtures::timestamp;
use chrono::TimeDelta;
use governance::FieldErrors;
use governance::Refusal;
use governance::break_glass::{
    Grant, Limits, NewSession, OwedReview, ReviewUrgency, Session, SessionHistory, SessionTransition, Sessions,
};
use governance::event::{Actor, EventDetail};
use governance::ids::{BreakGlassSessionId, MemberId, RequestId, TokenId};
use governance::samples::{BO, EL, EU_1, PRODUCTION, noon, resources};
use governance::timing::zone::Tz;
use governance::{Action, Place};
use std::collections::BTreeSet;
use uuid::Uuid;

fn new_session(minutes: i64) -> NewSession {
    NewSession { grant: deploy_session().grant, length: TimeDelta::minutes(minutes) }
}

fn validation_errors(new_session: &NewSession, limits: &Limits) -> Vec<String> {
    let FieldErrors(errors) = new_session.check(limits).unwrap_err();
    errors.into_iter().map(|error| format!("{}: {}", error.field, error.message)).collect()
}

#[test]
fn session_length_must_be_within_the_organization_limits() {
    let limits = Limits::default();
    for allowed in [30, 31, 240] {
        assert_eq!(new_session(allowed).check(&limits), Ok(()), "{allowed}");
    }
    for invalid in [i64::from(i32::MIN), 0, 29, 241] {
        assert_eq!(
            validation_errors(&new_session(invalid), &limits),
            ["minutes: must be from 30 to 240 minutes"],
            "{invalid}"
        );
    }
    let tight = Limits { shortest: TimeDelta::minutes(5), longest: TimeDelta::minutes(5), ..limits };
    assert_eq!(new_session(5).check(&tight), Ok(()));
    assert_eq!(validation_errors(&new_session(30), &tight), ["minutes: must be from 5 to 5 minutes"]);
}

#[test]
fn all_validation_errors_are_reported_at_once() {
    let nothing = NewSession { grant: Grant::default(), length: TimeDelta::zero() };
    assert_eq!(
        validation_errors(&nothing, &Limits::default()),
        [
            "actions: choose at least one action",
            "scope: choose the organization, or at least one project, environment or cluster",
            "minutes: must be from 30 to 240 minutes",
        ]
    );
}

#[test]
fn session_cannot_cover_starting_another_session() {
    let mut renewal = new_session(30);
    renewal.grant.actions.insert(Action::BreakGlassInitiate);
    assert_eq!(
        validation_errors(&renewal, &Limits::default()),
        ["actions: can't include break_glass.initiate, because sessions can't be extended"]
    );
}

fn start_session(this_month: u32) -> SessionTransition {
    let past = SessionHistory { this_month, ..SessionHistory::default() };
    let grant = Grant {
        scope: BTreeSet::from([Place::Environment(PRODUCTION), Place::Cluster(EU_1)]),
        tokens: BTreeSet::from([TokenId(Uuid::from_u128(71)), TokenId(Uuid::from_u128(72))]),
        ..deploy_session().grant
    };
    let new_session = NewSession { grant, length: TimeDelta::hours(1) };
    let request = (RequestId(Uuid::from_u128(300)), 7);
    new_session.start(
        SESSION,
        (EL, "El"),
        request,
        "Checkout is down",
        (&past, &Limits::default()),
        &resources(),
        noon(),
    )
}

#[test]
fn session_starts_on_activation_and_its_event_records_the_grant() {
    let step = start_session(0);
    assert_eq!(
        (step.session.started_at, step.session.ends_at, step.session.end_time()),
        (noon(), session_end(), session_end())
    );
    assert_eq!((step.session.holder, step.session.end.clone()), (EL, None));
    assert_eq!(step.session.length(), TimeDelta::hours(1));
    let [event] = step.events() else { panic!() };
    assert_eq!(
        event.detail,
        EventDetail::BreakGlassStarted {
            reason: "Checkout is down".into(),
            actions: BTreeSet::from([Action::ReleaseDeploy]),
            scope: "eu-1, api / production".into(),
            tokens: 2,
            until: session_end(),
            number: 7,
        }
    );
    assert_eq!((event.actor, event.session, event.request), (Actor::member(EL), Some(SESSION), None));
    assert_eq!(event.subject, "break-glass session of El");
    assert!(event.prominent());
}

#[test]
fn each_session_over_the_monthly_limit_raises_a_warning() {
    let warning = |before| start_session(before).events().iter().map(|event| event.detail.clone()).nth(1);
    assert_eq!(warning(2), None);
    for before in [3, 4] {
        assert_eq!(warning(before), Some(EventDetail::BreakGlassFrequent { count: before + 1, limit: 3 }));
    }
    assert_eq!(start_session(3).events()[1].actor, Actor::System);
}

#[test]
fn month_begins_at_midnight_in_the_organization_time_zone() {
    for (zone, instant, start) in [
        (Tz::UTC, "2026-01-31T23:59:59Z", "2026-01-01T00:00:00Z"),
        (Tz::UTC, "2026-02-01T00:00:00Z", "2026-02-01T00:00:00Z"),
        // Kiritimati is fourteen hours ahead, Honolulu ten behind.
        (Tz::Pacific__Kiritimati, "2026-01-31T09:59:59Z", "2025-12-31T10:00:00Z"),
        (Tz::Pacific__Kiritimati, "2026-01-31T10:00:00Z", "2026-01-31T10:00:00Z"),
        (Tz::Pacific__Honolulu, "2026-02-01T09:59:59Z", "2026-01-01T10:00:00Z"),
        (Tz::Pacific__Honolulu, "2026-02-01T10:00:00Z", "2026-02-01T10:00:00Z"),
        // The UTC offset changes during the month. The month's start uses the earlier offset.
        (Tz::Europe__Berlin, "2026-03-31T21:59:59Z", "2026-02-28T23:00:00Z"),
        (Tz::Europe__Berlin, "2026-03-31T22:00:00Z", "2026-03-31T22:00:00Z"),
        (Tz::Europe__Berlin, "2026-10-31T22:59:59Z", "2026-09-30T22:00:00Z"),
        // Midnight occurs twice on the first day. The month starts at the first occurrence.
        (Tz::America__Havana, "2020-11-01T04:00:00Z", "2020-11-01T04:00:00Z"),
        (Tz::America__Havana, "2020-11-01T05:30:00Z", "2020-11-01T04:00:00Z"),
        (Tz::America__Havana, "2020-11-01T03:59:59Z", "2020-10-01T04:00:00Z"),
        // Midnight is skipped on the first day. The month starts at the first valid hour.
        (Tz::America__Asuncion, "2023-10-15T12:00:00Z", "2023-10-01T04:00:00Z"),
        (Tz::America__Asuncion, "2023-10-01T04:00:00Z", "2023-10-01T04:00:00Z"),
        (Tz::America__Asuncion, "2023-10-01T03:59:59Z", "2023-09-01T04:00:00Z"),
    ] {
        assert_eq!(Limits::start_of_month(timestamp(instant), zone), timestamp(start), "{instant} in {zone}");
    }
}

fn check_limits(limits: &Limits, sessions: &Sessions, past: &SessionHistory) -> Result<(), Refusal> {
    limits.check(EL, sessions, past, noon())
}

#[test]
fn a_member_has_one_active_session_at_most() {
    let limits = Limits::default();
    let active = Sessions::new([deploy_session()], None);
    let refusal = check_limits(&limits, &active, &SessionHistory::default()).unwrap_err();
    assert_eq!(refusal, Refusal::SessionActive(TimeDelta::hours(1)));
    assert_eq!(refusal.to_string(), "you already have an active break-glass session. It ends in 1 hour");
    assert_eq!(limits.check(EL, &active, &SessionHistory::default(), session_end()), Ok(()), "over by its time");
    let of_bo = Sessions::new([Session { holder: BO, ..deploy_session() }], None);
    assert_eq!(check_limits(&limits, &of_bo, &SessionHistory::default()), Ok(()));
}

#[test]
fn new_session_is_refused_during_the_pause_after_the_last_one() {
    let limits = Limits { pause: TimeDelta::minutes(90), ..Limits::default() };
    let after = |ago: TimeDelta| {
        let past = SessionHistory { last_end: Some(noon() - ago), ..SessionHistory::default() };
        check_limits(&limits, &Sessions::default(), &past)
    };
    let refusal = after(TimeDelta::minutes(30)).unwrap_err();
    assert_eq!(refusal, Refusal::SessionPause(TimeDelta::hours(1)));
    assert_eq!(
        refusal.to_string(),
        "your last break-glass session ended recently. You can start another one in 1 hour"
    );
    assert_eq!(after(TimeDelta::minutes(90) - one_second()), Err(Refusal::SessionPause(one_second())));
    assert_eq!(after(TimeDelta::minutes(90)), Ok(()), "to the second");
    let past = SessionHistory { last_end: Some(noon()), ..SessionHistory::default() };
    assert_eq!(check_limits(&Limits::default(), &Sessions::default(), &past), Ok(()), "there is none by default");
}

#[test]
fn pause_between_sessions_uses_the_newest_event_if_the_clock_is_behind() {
    let limits = Limits { pause: TimeDelta::minutes(90), ..Limits::default() };
    let past = SessionHistory { last_end: Some(noon()), ..SessionHistory::default() };
    let later = Sessions::new([], Some(noon() + TimeDelta::minutes(90)));
    assert_eq!(check_limits(&limits, &later, &past), Ok(()));
}

fn owed_review(ended_ago: TimeDelta) -> OwedReview {
    let ended_at = noon() - ended_ago;
    let due = ended_at + Limits::default().review_due;
    OwedReview { session: BreakGlassSessionId(Uuid::nil()), holder: MemberId(EL.0), ended_at, due }
}

#[test]
fn overdue_review_blocks_the_next_session_only_if_configured() {
    let blocks = Limits { review_blocks: true, ..Limits::default() };
    let past = |owed: Vec<OwedReview>| SessionHistory { owed, ..SessionHistory::default() };
    let (due, overdue) = (owed_review(TimeDelta::days(7) - one_second()), owed_review(TimeDelta::days(7)));
    let older = owed_review(TimeDelta::days(30));
    let on = |limits: &Limits, owed: Vec<OwedReview>| check_limits(limits, &Sessions::default(), &past(owed));
    assert_eq!(on(&blocks, vec![due.clone()]), Ok(()), "owed is not overdue");
    assert_eq!(on(&Limits::default(), vec![overdue.clone()]), Ok(()), "it is not set");
    let refusal = on(&blocks, vec![overdue.clone(), due.clone()]).unwrap_err();
    assert_eq!(refusal, Refusal::ReviewsOwed(vec![overdue.clone()]));
    assert_eq!(
        refusal.to_string(),
        "your break-glass session that ended on 31 December 2025 at 12:00 UTC needs review. Someone else must review it \
         first"
    );
    let refusal = on(&blocks, vec![older, overdue, due]).unwrap_err();
    assert_eq!(
        refusal.to_string(),
        "your break-glass sessions that ended on 8 December 2025 at 12:00 UTC and 31 December 2025 at 12:00 UTC need \
         review. Someone else must review them first"
    );
}

#[test]
fn refusal_shown_to_others_names_the_member() {
    let overdue = |count| Refusal::ReviewsOwed(vec![owed_review(TimeDelta::days(7)); count]);
    for (refusal, expected) in [
        (
            Refusal::SessionActive(TimeDelta::hours(1)),
            "Ana already has an active break-glass session. It ends in 1 hour",
        ),
        (
            Refusal::SessionPause(TimeDelta::minutes(30)),
            "Ana's last break-glass session ended recently. Another one can start in 30 minutes",
        ),
        (
            overdue(1),
            "Ana's break-glass session that ended on 31 December 2025 at 12:00 UTC needs review. Someone else must review \
             it first",
        ),
        (
            Refusal::MayNot(governance::Permission::BreakGlassInitiate),
            "Ana doesn't have the permission break_glass.initiate",
        ),
    ] {
        assert_eq!(refusal.message_about("Ana"), expected);
    }
    assert!(overdue(2).message_about("Ana").starts_with("Ana's break-glass sessions that ended on "));
}

#[test]
fn review_is_owed_once_the_session_ends() {
    let limits = Limits::default();
    assert_eq!(OwedReview::for_session(&deploy_session(), &limits, session_end() - one_second()), None);
    let owed = OwedReview::for_session(&deploy_session(), &limits, session_end()).unwrap();
    assert_eq!((owed.session, owed.holder, owed.ended_at), (SESSION, EL, session_end()));
    assert_eq!(owed.due, session_end() + TimeDelta::days(7));
    for (after, standing) in [
        (TimeDelta::zero(), ReviewUrgency::Owed),
        (TimeDelta::days(6) - one_second(), ReviewUrgency::Owed),
        (TimeDelta::days(6), ReviewUrgency::DueSoon),
        (TimeDelta::days(7) - one_second(), ReviewUrgency::DueSoon),
        (TimeDelta::days(7), ReviewUrgency::Overdue),
    ] {
        assert_eq!(owed.urgency(session_end() + after), standing, "{after}");
    }
    let short = Limits { review_due: TimeDelta::days(1), ..limits };
    let owed = OwedReview::for_session(&deploy_session(), &short, session_end()).unwrap();
    assert_eq!(owed.urgency(session_end() + TimeDelta::hours(18) - one_second()), ReviewUrgency::Owed);
    assert_eq!(owed.urgency(session_end() + TimeDelta::hours(18)), ReviewUrgency::DueSoon, "the last quarter");
}

#[test]
fn review_deadline_uses_the_setting_from_when_the_session_ended() {
    let mut facts = facts_with_session();
    facts.settings.break_glass.review_due = TimeDelta::days(2);
    let ended = [
        deploy_session().expire(&facts, session_end()).unwrap().session,
        deploy_session().revoke(EL, "", &facts, session_end() - one_second()).unwrap().session,
    ];
    for session in ended {
        for review_due in [TimeDelta::days(1), TimeDelta::days(90)] {
            let owed =
                OwedReview::for_session(&session, &Limits { review_due, ..Limits::default() }, session_end()).unwrap();
            assert_eq!(owed.due, session.end_time() + TimeDelta::days(2));
        }
    }
}

#[test]
fn monthly_limit_check_predicts_the_frequent_use_warning() {
    let limits = Limits::default();
    for (this_month, frequent) in [(0, false), (2, false), (3, true)] {
        let past = SessionHistory { this_month, ..SessionHistory::default() };
        assert_eq!(limits.is_frequent_use(&past), frequent);
        assert_eq!(start_session(this_month).events().len() == 2, frequent);
    }
}
