//! Tests of who receives break-glass alerts, which members can't turn off.

use super::{deploy_session, grant_only_to, session_end};
use crate::rules::fixtures::{deactivate, org_facts};
use governance::event::{Actor, Alert, EventKind, affected_members, alert_recipients};
use governance::ids::MemberId;
use governance::samples::{ANA, BO, CY, DI, EL};
use governance::{Facts, Permission};
use std::collections::BTreeSet;

fn break_glass_event_kinds() -> impl Iterator<Item = EventKind> {
    EventKind::ALL.iter().copied().filter(|kind| kind.key().starts_with("break_glass."))
}

/// Returns facts in which Ana and El have `security.alerts`, Bo and El can review sessions, and Di is just an owner.
fn facts() -> Facts {
    let mut facts = org_facts([]);
    grant_only_to(&mut facts, &[], Permission::SecurityAlerts);
    grant_only_to(&mut facts, &[], Permission::BreakGlassReview);
    let give = |facts: &mut Facts, members: &[MemberId], number: u128, permission: Permission| {
        let role = governance::OrgRole {
            id: governance::ids::OrgRoleId(uuid::Uuid::from_u128(number)),
            name: permission.key().to_owned(),
            permissions: BTreeSet::from([permission]),
            built_in: false,
        };
        for member in members {
            crate::rules::fixtures::change_member(facts, *member, |member| {
                member.roles.insert(role.id);
            });
        }
        let roles = facts.roster.roles().cloned().chain([role]).collect::<Vec<_>>();
        facts.roster = governance::Roster::new(
            facts.roster.members().cloned().collect::<Vec<_>>(),
            facts.roster.teams().cloned().collect::<Vec<_>>(),
            roles,
        );
    };
    give(&mut facts, &[ANA, EL], 91, Permission::SecurityAlerts);
    give(&mut facts, &[BO, EL], 92, Permission::BreakGlassReview);
    facts
}

#[test]
fn each_event_kind_alerts_the_expected_members() {
    let facts = facts();
    let security: &[MemberId] = &[ANA, EL];
    let both: &[MemberId] = &[ANA, BO, EL];
    for kind in break_glass_event_kinds() {
        let expected: &[MemberId] = match kind {
            EventKind::BreakGlassStarted | EventKind::BreakGlassBypassed | EventKind::BreakGlassReviewed => security,
            EventKind::BreakGlassRevoked | EventKind::BreakGlassExpired | EventKind::BreakGlassReviewOverdue => both,
            EventKind::BreakGlassReviewDue => &[BO, EL],
            EventKind::BreakGlassFrequent => &[ANA, DI, EL],
            EventKind::FollowUpOverdue => &[BO, EL],
            // The review already raised an alert. Only a follow-up's owner is notified of the follow-up.
            EventKind::FollowUpAsked | EventKind::FollowUpDone => &[],
            other => panic!("{} has no expected recipients", other.key()),
        };
        assert_eq!(alert_recipients(kind, &facts.roster), expected.iter().copied().collect(), "{}", kind.key());
    }
}

#[test]
fn security_alerts_permission_covers_start_bypass_end_and_overdue_review() {
    let mut facts = org_facts([]);
    let mandatory = [
        EventKind::BreakGlassStarted,
        EventKind::BreakGlassBypassed,
        EventKind::BreakGlassRevoked,
        EventKind::BreakGlassExpired,
        EventKind::BreakGlassReviewOverdue,
    ];
    grant_only_to(&mut facts, &[ANA, EL], Permission::SecurityAlerts);
    for kind in mandatory {
        let recipients = alert_recipients(kind, &facts.roster);
        assert!(recipients.contains(&ANA), "{}", kind.key());
        assert!(recipients.contains(&EL), "{}: El holds the session, and is told like anyone", kind.key());
        assert!(!recipients.contains(&CY), "{}", kind.key());
    }
}

#[test]
fn only_active_members_are_alerted() {
    let mut facts = facts();
    for member in [ANA, BO, DI, EL] {
        deactivate(&mut facts, member);
    }
    for kind in break_glass_event_kinds() {
        assert_eq!(alert_recipients(kind, &facts.roster), BTreeSet::new(), "{}", kind.key());
    }
}

#[test]
fn only_break_glass_and_broken_audit_events_raise_alerts() {
    let facts = org_facts([]);
    let alerts = |kind: &EventKind| kind.key().starts_with("break_glass.") || *kind == EventKind::AuditBroken;
    for kind in EventKind::ALL.iter().copied().filter(|kind| !alerts(kind)) {
        assert_eq!(Alert::for_kind(kind), None, "{}", kind.key());
        assert_eq!(alert_recipients(kind, &facts.roster), BTreeSet::new());
    }
    assert_eq!(break_glass_event_kinds().count(), 11);
}

#[test]
fn holder_is_notified_of_the_session_end_unless_they_ended_it() {
    let mut facts = facts();
    let recipients = |by: MemberId, facts: &Facts| {
        let step = deploy_session().revoke(by, "", facts, governance::samples::noon()).unwrap();
        affected_members(&step.events()[0], &facts.roster)
    };
    assert_eq!(recipients(DI, &facts), BTreeSet::from([EL]), "the holder, whose session an owner ends");
    assert_eq!(recipients(EL, &facts), BTreeSet::new(), "who ends their own knows it");
    let step = deploy_session().expire(&facts, session_end()).unwrap();
    assert_eq!(step.events()[0].actor, Actor::System);
    assert_eq!(affected_members(&step.events()[0], &facts.roster), BTreeSet::from([EL]));
    deactivate(&mut facts, EL);
    assert_eq!(recipients(DI, &facts), BTreeSet::new(), "who is no member any more is told nothing");
}
