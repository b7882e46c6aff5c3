//! Tests of delegations, and of approvals that delegates give for other members.

use crate::cast::{approve, deactivate, everywhere, kinds, needs_with, only, opened};
use chrono::TimeDelta;
use governance::event::{Actor, Event, EventKind, Happening, MemberRef, concerned};
use governance::fields::FieldErrors;
use governance::ids::{DelegationId, MemberId};
use governance::people::Delegation;
use governance::policy::{Approval, Policy};
use governance::request::{Outcome, Verdict};
use governance::samples::{ANA, BO, CY, DI, EL, PLATFORM, SRE, TECH_LEAD, noon, roster};
use governance::wire::delegations::Absence;
use governance::wire::requests::{RequestView, Viewer};
use governance::zone::Tz;
use governance::{Facts, Refusal, Request, StateName};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Returns a delegation from Wednesday, the day of [`noon`], through Friday.
pub fn delegation(from: MemberId, to: MemberId) -> Delegation {
    Delegation {
        id: DelegationId(Uuid::from_u128(90)),
        from,
        to,
        first: "2026-01-07".parse().unwrap(),
        last: "2026-01-09".parse().unwrap(),
        note: String::new(),
    }
}

/// Returns facts with a policy that accepts delegates, and with these active `(delegator, delegate)` pairs.
pub fn delegated(change: impl FnOnce(&mut Policy), delegations: &[(MemberId, MemberId)]) -> Facts {
    let policy = needs_with(1, |policy| {
        policy.template.allow_delegates = true;
        change(policy);
    });
    away(everywhere([policy]), delegations)
}

pub fn away(mut facts: Facts, delegations: &[(MemberId, MemberId)]) -> Facts {
    facts.roster = facts.roster.with_delegations(delegations.iter().map(|(from, to)| delegation(*from, *to)));
    facts
}

fn decide(request: Request, facts: &Facts, by: MemberId, of: MemberId, verdict: Verdict) -> Result<Outcome, Refusal> {
    request.review_knowing(facts, Approval { of, by }, verdict, "", None, None, noon())
}

pub fn approve_for(request: Request, facts: &Facts, by: MemberId, of: MemberId) -> Result<Outcome, Refusal> {
    decide(request, facts, by, of, Verdict::Approve)
}

#[test]
fn an_approval_by_a_delegate_counts_as_that_of_the_delegator() {
    // Cy is in the platform team, and shares no team or special role with Ana.
    type Case = (&'static str, fn(&mut Policy), Result<StateName, Refusal>);
    let cases: [Case; 8] = [
        ("by name", |it| it.template.quorum.required_user_ids = [ANA].into(), Ok(StateName::Approved)),
        ("by team", |it| it.template.quorum.required_team_ids = [SRE].into(), Ok(StateName::Approved)),
        ("by role", |it| it.template.quorum.required_org_roles = [TECH_LEAD].into(), Ok(StateName::Approved)),
        ("as approver", |it| it.template.approvers = only(&[ANA]), Ok(StateName::Approved)),
        ("not also as the delegate", |it| it.template.quorum.min_approvals = 2, Ok(StateName::Pending)),
        (
            "not by the delegate's team",
            |it| it.template.quorum.required_team_ids = [PLATFORM].into(),
            Ok(StateName::Pending),
        ),
        ("nor beyond the delegator's rights", |it| it.template.approvers = only(&[CY]), Err(Refusal::NotEligible)),
        ("nor where the policy forbids it", |it| it.template.allow_delegates = false, Err(Refusal::NotEligible)),
    ];
    for (case, change, expected) in cases {
        let facts = delegated(change, &[(ANA, CY)]);
        let came = approve_for(opened(&facts), &facts, CY, ANA).map(|outcome| outcome.request.state.name());
        assert_eq!(came, expected, "{case}");
    }
}

#[test]
fn each_policy_decides_for_itself_whether_delegates_count() {
    let accepting = needs_with(1, |policy| policy.template.allow_delegates = true);
    let other = governance::samples::policy(2, "Strict", governance::Scope::Organization, crate::cast::approvals(1));
    let facts = away(everywhere([accepting, other]), &[(ANA, CY)]);
    let request = approve_for(opened(&facts), &facts, CY, ANA).unwrap().request;
    let satisfied: Vec<bool> = request.verdicts(&facts.roster).iter().map(|verdict| verdict.satisfied).collect();
    assert_eq!((satisfied.as_slice(), request.state.name()), (&[true, false][..], StateName::Pending));
    let view = RequestView::of(&request, None, &facts, Viewer { member: BO, token: false }, "", noon());
    let uncounted = &view.policies[1].uncounted[0];
    assert_eq!(format!("{} {}", uncounted.by.name, uncounted.reason), "Cy acted for Ana, who must approve in person");
    // Ana can still give that approval herself.
    assert!(request.needs(ANA, &facts.roster) && !request.needs(CY, &facts.roster));
    assert_eq!(approve(request, &facts, ANA).unwrap().request.state.name(), StateName::Approved);
}

#[test]
fn nobody_decides_twice_and_nobody_is_decided_for_twice() {
    let facts = delegated(|policy| policy.template.quorum.min_approvals = 3, &[(ANA, BO), (DI, BO)]);
    let own = approve(opened(&facts), &facts, BO).unwrap().request;
    assert_eq!(approve_for(own, &facts, BO, ANA).unwrap_err(), Refusal::AlreadyReviewed);
    let for_ana = approve_for(opened(&facts), &facts, BO, ANA).unwrap().request;
    assert_eq!(approve(for_ana.clone(), &facts, BO).unwrap_err(), Refusal::AlreadyReviewed);
    assert_eq!(approve_for(for_ana.clone(), &facts, BO, DI).unwrap_err(), Refusal::AlreadyReviewed);
    let both = approve(for_ana.clone(), &facts, ANA).unwrap().request;
    assert_eq!(both.verdicts(&facts.roster)[0].counted, [ANA], "once, whoever gave it");
    let ana = approve(opened(&facts), &facts, ANA).unwrap().request;
    assert_eq!(approve_for(ana, &facts, BO, ANA).unwrap_err(), Refusal::AlreadyReviewed);
    // Only the delegate who gave the approval can retract it, and can then review again.
    assert_eq!(for_ana.clone().retract(ANA, noon()).unwrap_err(), Refusal::NothingToRetract);
    assert!(approve(for_ana.retract(BO, noon()).unwrap().request, &facts, BO).is_ok());
}

#[test]
fn neither_the_requester_nor_who_acts_for_them_gets_around_separation_of_duties() {
    // El is the requester.
    for (from, to) in [(ANA, EL), (EL, ANA)] {
        let facts = delegated(|_| {}, &[(from, to)]);
        assert_eq!(approve_for(opened(&facts), &facts, to, from).unwrap_err(), Refusal::NotEligible, "{from} {to}");
        let facts = delegated(|policy| policy.template.requester_can_approve = true, &[(from, to)]);
        assert!(approve_for(opened(&facts), &facts, to, from).is_ok());
    }
}

#[test]
fn a_delegation_is_not_passed_on_and_ends_with_either_membership() {
    let facts = delegated(|_| {}, &[(ANA, BO), (BO, CY)]);
    assert_eq!(approve_for(opened(&facts), &facts, CY, ANA).unwrap_err(), Refusal::NotEligible);
    assert!(approve_for(opened(&facts), &facts, CY, BO).is_ok());
    assert_eq!(approve_for(opened(&facts), &facts, DI, ANA).unwrap_err(), Refusal::NotEligible, "no delegate");
    let name = Approval { of: ANA, by: BO };
    let late = noon() + TimeDelta::days(3);
    let over = opened(&facts).review_knowing(&facts, name, Verdict::Approve, "", None, None, late);
    assert_eq!(over.unwrap_err(), Refusal::NotEligible, "no one has written down yet that it is over");
    let request = approve_for(opened(&facts), &facts, BO, ANA).unwrap().request;
    assert!(request.quorum_holds(&facts.roster));
    // The approval still counts after the delegation has ended.
    assert!(request.quorum_holds(&roster()));
    for gone in [ANA, BO] {
        let mut later = facts.clone();
        deactivate(&mut later, gone);
        assert!(!request.quorum_holds(&later.roster));
        let roster = later.roster.with_delegations([delegation(ANA, BO)]);
        assert!(roster.delegations().is_empty(), "it holds no longer");
    }
}

#[test]
fn a_delegate_decides_in_their_own_name_unless_only_the_other_would_help() {
    let names = |facts: &Facts, request: &Request| {
        request.names(BO, &facts.roster).iter().map(|name| name.of).collect::<Vec<_>>()
    };
    let open = delegated(|_| {}, &[(ANA, BO)]);
    assert_eq!(names(&open, &opened(&open)), [BO, ANA]);
    let lead = delegated(|policy| policy.template.quorum.required_org_roles = [TECH_LEAD].into(), &[(ANA, BO)]);
    assert_eq!(names(&lead, &opened(&lead)), [ANA, BO], "the lead's approval is all that is missing");
    let ana = delegated(|policy| policy.template.approvers = only(&[ANA]), &[(ANA, BO)]);
    assert_eq!(names(&ana, &opened(&ana)), [ANA]);
    let view = |facts: &Facts| {
        let viewer = Viewer { member: BO, token: false };
        let can = RequestView::of(&opened(facts), None, facts, viewer, "", noon()).can_approve;
        (can.eligible, can.names.into_iter().map(|name| name.name).collect::<Vec<_>>())
    };
    assert_eq!(view(&ana), (true, vec!["Ana".to_owned()]));
    assert_eq!(view(&everywhere([needs_with(1, |_| {})])), (true, Vec::new()), "nothing to choose");
}

#[test]
fn a_request_waits_for_delegates_as_well() {
    let facts = delegated(|policy| policy.template.approvers = only(&[ANA]), &[(ANA, CY)]);
    let request = opened(&facts);
    assert_eq!(request.waits_for(&facts.roster), BTreeSet::from([ANA, CY]));
    assert!(request.needs(CY, &facts.roster) && !request.needs(BO, &facts.roster));
    assert!(request.clone().request_changes(&facts, CY, "Smaller steps", noon()).is_ok());
    let done = approve_for(request, &facts, CY, ANA).unwrap();
    assert_eq!(kinds(&done), [EventKind::RequestReviewed, EventKind::RequestApproved]);
    assert_eq!(done.events()[0].happening.sentence(), "approved for Ana");
    assert_eq!(done.events()[0].actor, Actor::member(CY));
}

#[test]
fn two_people_are_needed_where_a_policy_needs_two() {
    // Only Ana and Bo can approve, and Ana is away.
    let facts = delegated(
        |policy| {
            policy.template.quorum.min_approvals = 2;
            policy.template.approvers = only(&[ANA, BO]);
        },
        &[(ANA, BO)],
    );
    let request = approve_for(opened(&facts), &facts, BO, ANA).unwrap().request;
    assert_eq!(request.state.name(), StateName::Pending);
    assert!(request.waits_for(&facts.roster).is_empty());
    let refused = request.nudged(EL, &facts.roster).unwrap_err();
    assert_eq!(refused.to_string(), "no one to nudge: everyone who can approve it has already decided");
}

#[test]
fn approvers_who_are_away_are_told_of_with_their_delegates() {
    let says = |change: fn(&mut Policy), to| {
        let facts = delegated(change, &[(ANA, to)]);
        let away = Absence::among(&facts.policies.policies[0], Some(EL), &[], &facts.roster);
        away.iter().map(Absence::says).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(says(|_| {}, BO), "Ana is away until 9 January 2026. Bo can approve for Ana.");
    assert_eq!(says(|_| {}, EL), "Ana is away until 9 January 2026.", "El requests it");
    assert_eq!(says(|policy| policy.template.allow_delegates = false, BO), "Ana is away until 9 January 2026.");
    assert_eq!(says(|policy| policy.template.approvers = only(&[CY]), BO), "");
}

#[test]
fn a_delegation_holds_on_its_days_in_the_organizations_zone() {
    let it = delegation(ANA, BO);
    let zone = Tz::Europe__Istanbul;
    for (at, holds, over) in [
        ("2026-01-06T20:59:59Z", false, false),
        ("2026-01-06T21:00:00Z", true, false),
        ("2026-01-09T20:59:59Z", true, false),
        ("2026-01-09T21:00:00Z", false, true),
    ] {
        let at = at.parse().unwrap();
        assert_eq!((it.holds(zone, at), it.is_over(zone, at)), (holds, over), "{at}");
    }
}

#[test]
fn what_cannot_be_set_up_is_said_by_field() {
    let day = |text: &str| text.parse().unwrap();
    let mut gone = everywhere([]);
    deactivate(&mut gone, DI);
    let others = [delegation(CY, EL), delegation(EL, ANA)];
    let check = |change: fn(&mut Delegation)| {
        let mut new = delegation(ANA, BO);
        change(&mut new);
        new.check(&others, &gone.roster, Tz::UTC, noon())
    };
    assert_eq!(check(|_| {}), Ok(()));
    type Case = (fn(&mut Delegation), &'static str, &'static str);
    let cases: [Case; 8] = [
        (|it| it.to = ANA, "delegate", "must be someone else"),
        (|it| it.to = DI, "delegate", "Di is deactivated. Choose someone else"),
        (|it| it.to = CY, "delegate", "Cy is away until 9 January 2026. Choose someone else, or other days"),
        (|it| it.from = EL, "firstDay", "Ana already approves for you until 9 January 2026. End that delegation first"),
        (|it| it.first = "2026-01-06".parse().unwrap(), "firstDay", "must be today, 2026-01-07, or later"),
        (|it| it.last = "2026-01-06".parse().unwrap(), "lastDay", "must be the first day or later"),
        (|it| it.last = "2026-04-07".parse().unwrap(), "lastDay", "must be at most 89 days after the first day"),
        (
            |it| (it.first, it.last) = ("2027-06-01".parse().unwrap(), "2027-06-01".parse().unwrap()),
            "firstDay",
            "must be at most 365 days from now",
        ),
    ];
    for (change, field, message) in cases {
        assert_eq!(check(change), Err(FieldErrors::one(field, message)));
    }
    let longest = Delegation { last: day("2026-04-06"), ..delegation(ANA, BO) };
    assert_eq!(longest.check(&others, &gone.roster, Tz::UTC, noon()), Ok(()));
    // A delegation can start on the day after another one ends.
    let after = Delegation { first: day("2026-01-10"), last: day("2026-01-10"), ..delegation(EL, CY) };
    assert_eq!(after.check(&others, &gone.roster, Tz::UTC, noon()), Ok(()));
}

#[test]
fn both_people_are_told_of_a_delegation_whoever_set_it_up() {
    let name = |id, name: &str| MemberRef { id, name: name.to_owned() };
    let delegation = governance::event::DelegationRef {
        delegator: name(ANA, "Ana"),
        delegate: name(BO, "Bo"),
        first_day: "2026-01-07".parse().unwrap(),
        last_day: "2026-01-09".parse().unwrap(),
        note: "Skiing".to_owned(),
    };
    let told = |happening: Happening| {
        let says = happening.sentence();
        let event = Event {
            at: noon(),
            actor: Actor::member(ANA),
            request: None,
            session: None,
            target: None,
            subject: String::new(),
            concerns: None,
            happening,
        };
        (says, concerned(&event, &roster()).into_iter().collect::<Vec<_>>())
    };
    let of = || delegation.clone();
    let days = "made Bo their delegate from 7 January 2026 to 9 January 2026";
    assert_eq!(told(Happening::DelegationCreated { delegation: of() }), (days.to_owned(), vec![ANA, BO]));
    let started = "started the delegation: Bo can approve for Ana until 9 January 2026";
    assert_eq!(told(Happening::DelegationStarted { delegation: of() }), (started.to_owned(), vec![BO]));
    let ended = "ended the delegation: Bo no longer approves for Ana".to_owned();
    assert_eq!(told(Happening::DelegationEnded { delegation: of(), early: true }), (ended.clone(), vec![ANA, BO]));
    assert_eq!(told(Happening::DelegationEnded { delegation: of(), early: false }), (ended, vec![]));
}
