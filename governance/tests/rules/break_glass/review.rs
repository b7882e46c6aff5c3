//! Tests of reviewing an ended break-glass session, and of the review's follow-ups.

use super::{SESSION, deploy_session, one_second, session_end};
use crate::rules::fixtures::{deactivate, grant, org_facts, timestamp};
use governance::break_glass::{FollowUp, SessionReviewReport};
use governance::event::{Actor, EventDetail, MemberRef};
use governance::ids::FollowUpId;
use governance::samples::{ANA, BO, CY, DI, EL, noon};
use governance::timing::zone::Tz;
use governance::{Facts, Permission, Refusal};
use uuid::Uuid;

/// Returns facts in which Bo and El, the holder, have the permission to review sessions.
fn facts() -> Facts {
    let mut facts = org_facts([]);
    grant(&mut facts, &[BO, EL], &[Permission::BreakGlassReview]);
    facts
}

fn follow_up() -> FollowUp {
    FollowUp {
        id: FollowUpId(Uuid::from_u128(501)),
        what: "Write a runbook".into(),
        owner: ANA,
        due: "2026-01-14".parse().unwrap(),
        done: None,
    }
}

fn review_input(justified: bool) -> SessionReviewReport {
    SessionReviewReport { account: "The database was full".into(), justified, follow_ups: vec![follow_up()] }
}

#[test]
fn another_member_with_the_permission_can_review_an_ended_session() {
    let facts = facts();
    let step = deploy_session().review(BO, &review_input(false), false, &facts.roster, session_end()).unwrap();
    let [event, follow_up_event] = step.events() else { panic!() };
    let owner = MemberRef { id: ANA, name: "Ana".into() };
    let due = follow_up().due;
    assert_eq!(follow_up_event.detail, EventDetail::FollowUpAsked { what: "Write a runbook".into(), owner, due });
    assert_eq!((event.concerns, follow_up_event.concerns), (Some(EL), Some(ANA)), "the holder, and who has to do it");
    assert_eq!(
        event.detail,
        EventDetail::BreakGlassReviewed {
            account: "The database was full".into(),
            justified: false,
            follow_ups: vec!["Write a runbook".into()],
        }
    );
    assert_eq!((event.actor, event.session, event.at), (Actor::member(BO), Some(SESSION), session_end()));
    assert!(event.prominent());
    assert_eq!(event.detail.text(), Some("The database was full"));
}

#[test]
fn holder_cannot_review_their_own_session_with_any_role() {
    let mut facts = facts();
    let own = |facts: &Facts, when| deploy_session().check_can_review(EL, false, &facts.roster, when);
    assert_eq!(own(&facts, session_end()), Err(Refusal::OwnSession));
    assert_eq!(own(&facts, noon()), Err(Refusal::OwnSession));
    grant(&mut facts, &[EL], Permission::ALL);
    assert_eq!(own(&facts, session_end()), Err(Refusal::OwnSession));
    assert_eq!(Refusal::OwnSession.to_string(), "you can't review your own break-glass session");
}

#[test]
fn review_requires_the_review_permission() {
    let mut facts = facts();
    let missing = Err(Refusal::MayNot(Permission::BreakGlassReview));
    assert_eq!(deploy_session().check_can_review(CY, false, &facts.roster, session_end()), missing);
    assert_eq!(deploy_session().check_can_review(DI, false, &facts.roster, session_end()), Ok(()), "an owner");
    deactivate(&mut facts, BO);
    assert_eq!(deploy_session().check_can_review(BO, false, &facts.roster, session_end()), missing);
}

#[test]
fn active_session_cannot_be_reviewed() {
    let facts = facts();
    let at = |when| deploy_session().check_can_review(BO, false, &facts.roster, when);
    assert_eq!(at(noon()), Err(Refusal::SessionRuns));
    assert_eq!(at(session_end() - one_second()), Err(Refusal::SessionRuns));
    assert_eq!(at(session_end()), Ok(()));
    let revoked = deploy_session().revoke(EL, "", &facts, noon()).unwrap().session;
    assert_eq!(revoked.check_can_review(BO, false, &facts.roster, noon()), Ok(()));
}

#[test]
fn duplicate_account_of_the_holder_cannot_review_the_session() {
    let roster = facts().roster.with_duplicates([(BO, EL)]);
    assert_eq!(deploy_session().check_can_review(BO, false, &roster, session_end()), Err(Refusal::OwnSession));
}

#[test]
fn session_can_be_reviewed_only_once() {
    let facts = facts();
    let again = deploy_session().review(BO, &review_input(true), true, &facts.roster, session_end());
    assert_eq!(again, Err(Refusal::AlreadyReviewed));
    let own = deploy_session().review(EL, &review_input(true), true, &facts.roster, session_end());
    assert_eq!(own, Err(Refusal::OwnSession), "who could not review it learns nothing");
}

#[test]
fn follow_up_is_completed_once_by_its_owner_or_a_reviewer() {
    let mut facts = facts();
    let by = |member, facts: &Facts| follow_up().check_can_complete(member, &facts.roster);
    assert_eq!(by(ANA, &facts), Ok(()), "its owner");
    assert_eq!(by(BO, &facts), Ok(()), "a reviewer");
    assert_eq!(by(EL, &facts), Ok(()), "the holder who may review others'");
    let missing = Err(Refusal::MayNot(Permission::BreakGlassReview));
    assert_eq!(by(CY, &facts), missing);
    let mut task = follow_up();
    let step = deploy_session().follow_up_done(&mut task, ANA, &facts.roster, session_end()).unwrap();
    assert_eq!(task.done, Some((session_end(), ANA)));
    let [event] = step.events() else { panic!() };
    let done = "marked the follow-up of Ana, due by 14 January 2026, as done";
    assert_eq!((event.detail.sentence().as_str(), event.detail.text()), (done, Some("Write a runbook")));
    assert_eq!((event.actor, event.session), (Actor::member(ANA), Some(SESSION)));
    let again = deploy_session().follow_up_done(&mut task, BO, &facts.roster, session_end());
    assert_eq!(again, Err(Refusal::FollowUpDone));
    deactivate(&mut facts, ANA);
    assert_eq!(by(ANA, &facts), missing, "an inactive owner");
}

#[test]
fn open_follow_up_is_overdue_after_its_due_date() {
    let facts = facts();
    let overdue_step = |task: &FollowUp, today: &str| {
        deploy_session().follow_up_overdue(task, &facts.roster, today.parse().unwrap(), session_end())
    };
    assert_eq!(overdue_step(&follow_up(), "2026-01-14"), None, "its day is not over");
    let step = overdue_step(&follow_up(), "2026-01-15").unwrap();
    let [event] = step.events() else { panic!() };
    let owner = MemberRef { id: ANA, name: "Ana".into() };
    let due = follow_up().due;
    assert_eq!(event.detail, EventDetail::FollowUpOverdue { what: "Write a runbook".into(), owner, due });
    assert_eq!((event.actor, event.concerns), (Actor::System, Some(ANA)));
    let done = FollowUp { done: Some((session_end(), ANA)), ..follow_up() };
    assert_eq!(overdue_step(&done, "2026-01-15"), None);
}

#[test]
fn follow_up_due_date_cannot_be_past_in_the_organization_time_zone() {
    let due = |day: &str, zone, at| FollowUp::validate_due_date(day.parse().unwrap(), zone, at);
    let late = timestamp("2026-01-07T23:30:00Z");
    assert_eq!(due("2026-01-07", Tz::UTC, late), Ok(()), "today");
    assert_eq!(due("2026-01-08", Tz::UTC, late), Ok(()));
    let past = Err("must be today, 2026-01-08, or later".to_owned());
    assert_eq!(due("2026-01-07", Tz::Europe__Zurich, late), past, "where it is past midnight");
    assert_eq!(due("2026-01-07", Tz::America__New_York, late), Ok(()));
    assert!(due("2026-01-06", Tz::UTC, late).is_err());
}

#[test]
fn review_reminder_is_recorded_as_a_system_event() {
    let facts = facts();
    let due = EventDetail::BreakGlassReviewDue { due: session_end() };
    let step = deploy_session().remind(due.clone(), &facts.roster, session_end());
    let [event] = step.events() else { panic!() };
    assert_eq!((&event.detail, event.actor, event.session), (&due, Actor::System, Some(SESSION)));
    assert_eq!(step.session, deploy_session());
}
