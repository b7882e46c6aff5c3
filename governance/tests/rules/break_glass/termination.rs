//! Tests of ending a break-glass session, by expiry or by revocation.

use super::{SESSION, deploy_session, grant_only_to, one_second, session_end};
use crate::rules::fixtures::{change_member, deactivate, grant, org_facts};
use chrono::TimeDelta;
use governance::break_glass::{Session, Sessions};
use governance::event::{Actor, EventDetail};
use governance::samples::{ANA, BO, DI, EL, noon};
use governance::{Facts, Permission, Refusal};

fn facts() -> Facts {
    org_facts([])
}

#[test]
fn holder_can_end_their_session_without_any_permission() {
    let step = deploy_session().revoke(EL, "  Fixed \n", &facts(), noon() + TimeDelta::minutes(10)).unwrap();
    let ended = step.session.end.clone().unwrap();
    assert_eq!((ended.at, ended.revoked), (noon() + TimeDelta::minutes(10), Some((EL, "Fixed".to_owned()))));
    let [event] = step.events() else { panic!() };
    assert_eq!(event.detail, EventDetail::BreakGlassRevoked { because: "Fixed".into(), seconds: 600 });
    assert_eq!((event.actor, event.session, event.request), (Actor::member(EL), Some(SESSION), None));
    assert_eq!(event.subject, "break-glass session of El");
    assert!(event.prominent());
    assert_eq!(event.detail.sentence(), "ended the session after 10 minutes");
    assert_eq!(event.detail.text(), Some("Fixed"));
}

#[test]
fn another_member_needs_the_revoke_permission_to_end_a_session() {
    let mut facts = facts();
    let by = |member, facts: &Facts| deploy_session().revoke(member, "", facts, noon()).map(|step| step.session.end);
    let missing = Err(Refusal::MayNot(Permission::BreakGlassRevoke));
    assert_eq!(by(BO, &facts), missing);
    grant(&mut facts, &[BO], &[Permission::BreakGlassRevoke]);
    assert_eq!(by(BO, &facts).unwrap().unwrap().revoked, Some((BO, String::new())));
    assert!(by(DI, &facts).is_ok(), "an owner");
    assert_eq!(by(ANA, &facts), missing);
    deactivate(&mut facts, BO);
    assert_eq!(by(BO, &facts), missing);
    deactivate(&mut facts, EL);
    assert_eq!(by(EL, &facts), missing, "an inactive holder");
}

#[test]
fn ended_session_cannot_be_revoked() {
    let facts = facts();
    let at = |when| deploy_session().check_can_revoke(EL, &facts.roster, when);
    assert_eq!(at(session_end() - one_second()), Ok(()));
    assert_eq!(at(session_end()), Err(Refusal::SessionOver));
    let ended = deploy_session().revoke(EL, "", &facts, noon()).unwrap().session;
    assert_eq!(ended.revoke(DI, "", &facts, noon()), Err(Refusal::SessionOver));
    let refused = deploy_session().check_can_revoke(BO, &facts.roster, session_end());
    assert_eq!(refused, Err(Refusal::MayNot(Permission::BreakGlassRevoke)), "who may not end it learns nothing");
}

#[test]
fn session_expires_at_its_end_time_even_if_recorded_later() {
    let facts = facts();
    assert_eq!(deploy_session().expire(&facts, session_end() - one_second()), None);
    for late in [session_end(), session_end() + TimeDelta::days(3)] {
        let step = deploy_session().expire(&facts, late).unwrap();
        let [event] = step.events() else { panic!() };
        assert_eq!(event.detail, EventDetail::BreakGlassExpired { seconds: 3600 });
        assert_eq!((event.at, event.actor, event.session), (late, Actor::System, Some(SESSION)));
        assert_eq!(event.detail.sentence(), "ended the expired session after 1 hour");
        assert_eq!((step.session.end_time(), step.session.end.clone().unwrap().revoked), (session_end(), None));
        assert_eq!(step.session.expire(&facts, late), None, "once");
    }
    let revoked = deploy_session().revoke(EL, "", &facts, noon() + one_second()).unwrap().session;
    assert_eq!(revoked.expire(&facts, session_end()), None, "it ended before");
}

#[test]
fn session_ends_with_a_reason_when_its_holder_loses_access() {
    let mut facts = facts();
    grant_only_to(&mut facts, &[EL], Permission::BreakGlassInitiate);
    let lost = |facts: &Facts, when| deploy_session().revoke_if_holder_lost_access(Actor::member(DI), facts, when);
    assert_eq!(lost(&facts, noon()), None, "El may hold it");
    let mut gone = facts.clone();
    deactivate(&mut gone, EL);
    change_member(&mut facts, EL, |member| member.roles.retain(|role| role.0.as_u128() != 39));
    for (facts, because) in [(&gone, "El was deactivated"), (&facts, "El lost the permission break_glass.initiate")] {
        let step = lost(facts, noon() + TimeDelta::minutes(10)).unwrap();
        let end = step.session.end.clone().unwrap();
        assert_eq!((end.at, end.revoked), (noon() + TimeDelta::minutes(10), Some((DI, because.to_owned()))));
        let [event] = step.events() else { panic!() };
        assert_eq!(event.detail, EventDetail::BreakGlassRevoked { because: because.into(), seconds: 600 });
        assert_eq!((event.actor, event.session), (Actor::member(DI), Some(SESSION)));
        assert!(event.prominent());
        assert_eq!(lost(facts, super::session_end()), None, "over by its time");
        assert_eq!(
            step.session.revoke_if_holder_lost_access(Actor::member(DI), facts, noon() + one_second()),
            None,
            "once"
        );
    }
}

#[test]
fn sessions_are_looked_up_by_holder_and_time() {
    let of_bo = Session { holder: BO, ..deploy_session() };
    let sessions = Sessions::new([deploy_session(), of_bo.clone()], None);
    assert_eq!(sessions.for_holder(EL, noon()), Some(&deploy_session()));
    assert_eq!(sessions.for_holder(BO, noon()), Some(&of_bo));
    assert_eq!(sessions.for_holder(DI, noon()), None);
    assert_eq!((sessions.active(noon()).count(), sessions.ended(noon()).count()), (2, 0));
    assert_eq!(sessions.for_holder(EL, session_end()), None);
    assert_eq!((sessions.active(session_end()).count(), sessions.ended(session_end()).count()), (0, 2));
}

#[test]
fn session_is_in_force_only_while_its_holder_has_the_permission() {
    let mut facts = facts();
    let sessions = Sessions::new([deploy_session()], None);
    let in_force = |facts: &Facts, when| sessions.find_usable(SESSION, &facts.roster, when).is_some();
    assert!(!in_force(&facts, noon()), "El may not break the glass");
    grant_only_to(&mut facts, &[EL], Permission::BreakGlassInitiate);
    assert!(in_force(&facts, noon()));
    assert!(!in_force(&facts, noon() - one_second()) && !in_force(&facts, session_end()));
    let unknown = governance::ids::BreakGlassSessionId(uuid::Uuid::nil());
    assert!(sessions.find_usable(unknown, &facts.roster, noon()).is_none());
}

#[test]
fn restore_ends_only_the_running_sessions_from_before_it() {
    let later = noon() + TimeDelta::minutes(10);
    let is_ended = |restored_at, at| deploy_session().end_after_restore(restored_at, &facts(), at).is_some();
    assert!(is_ended(noon() + one_second(), later));
    assert!(is_ended(noon(), later), "a session from the same moment");
    assert!(!is_ended(noon() - one_second(), later), "a session that started after the restore");
    assert!(!is_ended(later, session_end()), "a session that has expired");
}
