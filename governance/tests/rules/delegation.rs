//! Tests of delegations, and of approvals that delegates give for other members.

use crate::rules::fixtures::{
    approve, custom_policy, deactivate, event_kinds, only_approvers, open_request, org_facts,
};
use chrono::TimeDelta;
use governance::event::{Actor, Event, EventDetail, EventKind, MemberRef, affected_members};
use governance::ids::{DelegationId, MemberId};
use governance::organization::people::Delegation;
use governance::policy::{Approval, Policy};
use governance::request::ReviewInput;
use governance::request::{Outcome, Verdict};
use governance::samples::{ANA, BO, CY, DI, EL, PLATFORM, SRE, TECH_LEAD, noon, roster};
use governance::support::fields::FieldErrors;
use governance::timing::zone::Tz;
use governance::wire::delegations::Absence;
use governance::wire::requests::{RequestView, Viewer};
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
pub fn facts_with_delegates(change: impl FnOnce(&mut Policy), delegations: &[(MemberId, MemberId)]) -> Facts {
    let policy = custom_policy(1, |policy| {
        policy.template.allow_delegates = true;
        change(policy);
    });
    add_delegations(org_facts([policy]), delegations)
}

pub fn add_delegations(mut facts: Facts, delegations: &[(MemberId, MemberId)]) -> Facts {
    facts.roster = facts.roster.with_delegations(delegations.iter().map(|(from, to)| delegation(*from, *to)));
    facts
}

fn review_for(
    request: Request,
    facts: &Facts,
    delegate: MemberId,
    delegator: MemberId,
    verdict: Verdict,
) -> Result<Outcome, Refusal> {
    request.review(ReviewInput::new(Approval { of: delegator, by: delegate }, verdict), facts, noon())
}

pub fn approve_for(
    request: Request,
    facts: &Facts,
    delegate: MemberId,
    delegator: MemberId,
) -> Result<Outcome, Refusal> {
    review_for(request, facts, delegate, delegator, Verdict::Approve)
}

#[test]
fn delegate_approval_counts_as_the_delegators_approval() {
    // Cy is in the platform team, and shares no team or special role with Ana.
    type Case = (&'static str, fn(&mut Policy), Result<StateName, Refusal>);
    let cases: [Case; 8] = [
        ("by name", |policy| policy.template.quorum.required_user_ids = [ANA].into(), Ok(StateName::Approved)),
        ("by team", |policy| policy.template.quorum.required_team_ids = [SRE].into(), Ok(StateName::Approved)),
        ("by role", |policy| policy.template.quorum.required_org_roles = [TECH_LEAD].into(), Ok(StateName::Approved)),
        ("as approver", |policy| policy.template.approvers = only_approvers(&[ANA]), Ok(StateName::Approved)),
        ("not also as the delegate", |policy| policy.template.quorum.min_approvals = 2, Ok(StateName::Pending)),
        (
            "not by the delegate's team",
            |policy| policy.template.quorum.required_team_ids = [PLATFORM].into(),
            Ok(StateName::Pending),
        ),
        (
            "nor beyond the delegator's rights",
            |policy| policy.template.approvers = only_approvers(&[CY]),
            Err(Refusal::NotEligible),
        ),
        (
            "nor where the policy forbids it",
            |policy| policy.template.allow_delegates = false,
            Err(Refusal::NotEligible),
        ),
    ];
    for (case, change, expected) in cases {
        let facts = facts_with_delegates(change, &[(ANA, CY)]);
        let actual = approve_for(open_request(&facts), &facts, CY, ANA).map(|outcome| outcome.request.state.name());
        assert_eq!(actual, expected, "{case}");
    }
}

#[test]
fn each_policy_decides_for_itself_whether_delegates_count() {
    let accepting = custom_policy(1, |policy| policy.template.allow_delegates = true);
    let other =
        governance::samples::policy(2, "Strict", governance::Scope::Organization, crate::rules::fixtures::approvals(1));
    let facts = add_delegations(org_facts([accepting, other]), &[(ANA, CY)]);
    let request = approve_for(open_request(&facts), &facts, CY, ANA).unwrap().request;
    let satisfied: Vec<bool> = request.verdicts(&facts.roster).iter().map(|verdict| verdict.satisfied).collect();
    assert_eq!((satisfied.as_slice(), request.state.name()), (&[true, false][..], StateName::Pending));
    let view = RequestView::new(&request, None, &facts, Viewer { member: BO, token: false }, "", noon());
    let uncounted = &view.policies[1].uncounted[0];
    assert_eq!(format!("{} {}", uncounted.by.name, uncounted.reason), "Cy acted for Ana, who must approve in person");
    // Ana can still give that approval herself.
    assert!(request.needs_member(ANA, &facts.roster) && !request.needs_member(CY, &facts.roster));
    assert_eq!(approve(request, &facts, ANA).unwrap().request.state.name(), StateName::Approved);
}

#[test]
fn each_member_reviews_at_most_once_in_person_or_through_a_delegate() {
    let facts = facts_with_delegates(|policy| policy.template.quorum.min_approvals = 3, &[(ANA, BO), (DI, BO)]);
    let own = approve(open_request(&facts), &facts, BO).unwrap().request;
    assert_eq!(approve_for(own, &facts, BO, ANA).unwrap_err(), Refusal::AlreadyReviewed);
    let for_ana = approve_for(open_request(&facts), &facts, BO, ANA).unwrap().request;
    assert_eq!(approve(for_ana.clone(), &facts, BO).unwrap_err(), Refusal::AlreadyReviewed);
    assert_eq!(approve_for(for_ana.clone(), &facts, BO, DI).unwrap_err(), Refusal::AlreadyReviewed);
    let both = approve(for_ana.clone(), &facts, ANA).unwrap().request;
    assert_eq!(both.verdicts(&facts.roster)[0].counted, [ANA], "once, whoever gave it");
    let ana = approve(open_request(&facts), &facts, ANA).unwrap().request;
    assert_eq!(approve_for(ana, &facts, BO, ANA).unwrap_err(), Refusal::AlreadyReviewed);
    // Only the delegate who gave the approval can retract it, and can then review again.
    assert_eq!(for_ana.clone().retract(ANA, noon()).unwrap_err(), Refusal::NothingToRetract);
    assert!(approve(for_ana.retract(BO, noon()).unwrap().request, &facts, BO).is_ok());
}

#[test]
fn delegation_to_or_from_the_requester_cannot_bypass_separation_of_duties() {
    // El is the requester.
    for (from, to) in [(ANA, EL), (EL, ANA)] {
        let facts = facts_with_delegates(|_| {}, &[(from, to)]);
        assert_eq!(
            approve_for(open_request(&facts), &facts, to, from).unwrap_err(),
            Refusal::NotEligible,
            "{from} {to}"
        );
        let facts = facts_with_delegates(|policy| policy.template.requester_can_approve = true, &[(from, to)]);
        assert!(approve_for(open_request(&facts), &facts, to, from).is_ok());
    }
}

#[test]
fn delegation_is_not_transitive_and_ends_if_either_member_is_deactivated() {
    let facts = facts_with_delegates(|_| {}, &[(ANA, BO), (BO, CY)]);
    assert_eq!(approve_for(open_request(&facts), &facts, CY, ANA).unwrap_err(), Refusal::NotEligible);
    assert!(approve_for(open_request(&facts), &facts, CY, BO).is_ok());
    assert_eq!(approve_for(open_request(&facts), &facts, DI, ANA).unwrap_err(), Refusal::NotEligible, "no delegate");
    let name = Approval { of: ANA, by: BO };
    let late = noon() + TimeDelta::days(3);
    let over = open_request(&facts).review(ReviewInput::new(name, Verdict::Approve), &facts, late);
    assert_eq!(over.unwrap_err(), Refusal::NotEligible, "no one has written down yet that it is over");
    let request = approve_for(open_request(&facts), &facts, BO, ANA).unwrap().request;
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
fn delegate_approves_as_themselves_unless_only_the_delegator_counts() {
    let names = |facts: &Facts, request: &Request| {
        request.review_options(BO, &facts.roster).iter().map(|name| name.of).collect::<Vec<_>>()
    };
    let open = facts_with_delegates(|_| {}, &[(ANA, BO)]);
    assert_eq!(names(&open, &open_request(&open)), [BO, ANA]);
    let lead =
        facts_with_delegates(|policy| policy.template.quorum.required_org_roles = [TECH_LEAD].into(), &[(ANA, BO)]);
    assert_eq!(names(&lead, &open_request(&lead)), [ANA, BO], "the lead's approval is all that is missing");
    let ana = facts_with_delegates(|policy| policy.template.approvers = only_approvers(&[ANA]), &[(ANA, BO)]);
    assert_eq!(names(&ana, &open_request(&ana)), [ANA]);
    let view = |facts: &Facts| {
        let viewer = Viewer { member: BO, token: false };
        let can = RequestView::new(&open_request(facts), None, facts, viewer, "", noon()).can_approve;
        (can.eligible, can.names.into_iter().map(|name| name.name).collect::<Vec<_>>())
    };
    assert_eq!(view(&ana), (true, vec!["Ana".to_owned()]));
    assert_eq!(view(&org_facts([custom_policy(1, |_| {})])), (true, Vec::new()), "nothing to choose");
}

#[test]
fn a_request_waits_for_delegates_as_well() {
    let facts = facts_with_delegates(|policy| policy.template.approvers = only_approvers(&[ANA]), &[(ANA, CY)]);
    let request = open_request(&facts);
    assert_eq!(request.awaited_approvers(&facts.roster), BTreeSet::from([ANA, CY]));
    assert!(request.needs_member(CY, &facts.roster) && !request.needs_member(BO, &facts.roster));
    assert!(request.clone().request_changes(&facts, CY, "Smaller steps", noon()).is_ok());
    let done = approve_for(request, &facts, CY, ANA).unwrap();
    assert_eq!(event_kinds(&done), [EventKind::RequestReviewed, EventKind::RequestApproved]);
    assert_eq!(done.events()[0].detail.sentence(), "approved for Ana");
    assert_eq!(done.events()[0].actor, Actor::member(CY));
}

#[test]
fn delegate_cannot_supply_both_approvals_of_a_two_person_quorum() {
    // Only Ana and Bo can approve, and Ana is away.
    let facts = facts_with_delegates(
        |policy| {
            policy.template.quorum.min_approvals = 2;
            policy.template.approvers = only_approvers(&[ANA, BO]);
        },
        &[(ANA, BO)],
    );
    let request = approve_for(open_request(&facts), &facts, BO, ANA).unwrap().request;
    assert_eq!(request.state.name(), StateName::Pending);
    assert!(request.awaited_approvers(&facts.roster).is_empty());
    let refused = request.nudge_recipients(EL, &facts.roster).unwrap_err();
    assert_eq!(refused.to_string(), "no one to nudge: everyone who can approve it has already decided");
}

#[test]
fn absence_message_names_the_absent_approver_and_their_delegate() {
    let message = |change: fn(&mut Policy), to| {
        let facts = facts_with_delegates(change, &[(ANA, to)]);
        let away = Absence::for_policy(&facts.policies.policies[0], Some(EL), &[], &facts.roster);
        away.iter().map(Absence::describe).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(message(|_| {}, BO), "Ana is away until 9 January 2026. Bo can approve for Ana.");
    assert_eq!(message(|_| {}, EL), "Ana is away until 9 January 2026.", "El requests it");
    assert_eq!(message(|policy| policy.template.allow_delegates = false, BO), "Ana is away until 9 January 2026.");
    assert_eq!(message(|policy| policy.template.approvers = only_approvers(&[CY]), BO), "");
}

#[test]
fn delegation_is_active_on_its_days_in_the_organization_time_zone() {
    let it = delegation(ANA, BO);
    let zone = Tz::Europe__Istanbul;
    for (at, holds, over) in [
        ("2026-01-06T20:59:59Z", false, false),
        ("2026-01-06T21:00:00Z", true, false),
        ("2026-01-09T20:59:59Z", true, false),
        ("2026-01-09T21:00:00Z", false, true),
    ] {
        let at = at.parse().unwrap();
        assert_eq!((it.is_active_at(zone, at), it.is_over(zone, at)), (holds, over), "{at}");
    }
}

#[test]
fn invalid_delegation_gets_field_errors() {
    let day = |text: &str| text.parse().unwrap();
    let mut gone = org_facts([]);
    deactivate(&mut gone, DI);
    let others = [delegation(CY, EL)];
    let check = |change: fn(&mut Delegation)| {
        let mut new = delegation(ANA, BO);
        change(&mut new);
        new.check(&others, &gone.roster, Tz::UTC, noon())
    };
    assert_eq!(check(|_| {}), Ok(()));
    type Case = (fn(&mut Delegation), &'static str, &'static str);
    let cases: [Case; 9] = [
        (|it| it.to = ANA, "delegate", "must be someone else"),
        (|it| it.to = DI, "delegate", "Di is deactivated. Choose someone else"),
        (|it| it.to = CY, "delegate", "Cy is away until 9 January 2026. Choose someone else, or other days"),
        (|it| it.from = CY, "firstDay", "El already approves for you until 9 January 2026. End that delegation first"),
        (|it| it.from = EL, "firstDay", "El approves for Cy until 9 January 2026. That delegation must end first"),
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
fn delegation_events_notify_the_members_involved() {
    let name = |id, name: &str| MemberRef { id, name: name.to_owned() };
    let delegation = governance::event::DelegationRef {
        delegator: name(ANA, "Ana"),
        delegate: name(BO, "Bo"),
        first_day: "2026-01-07".parse().unwrap(),
        last_day: "2026-01-09".parse().unwrap(),
        note: "Skiing".to_owned(),
    };
    let describe = |detail: EventDetail| {
        let sentence = detail.sentence();
        let event = Event {
            at: noon(),
            actor: Actor::member(ANA),
            request: None,
            session: None,
            target: None,
            subject: String::new(),
            concerns: None,
            detail,
        };
        (sentence, affected_members(&event, &roster()).into_iter().collect::<Vec<_>>())
    };
    let reference = || delegation.clone();
    let days = "made Bo their delegate from 7 January 2026 to 9 January 2026";
    assert_eq!(describe(EventDetail::DelegationCreated { delegation: reference() }), (days.to_owned(), vec![ANA, BO]));
    let started = "started the delegation: Bo can approve for Ana until 9 January 2026";
    assert_eq!(describe(EventDetail::DelegationStarted { delegation: reference() }), (started.to_owned(), vec![BO]));
    let ended = "ended the delegation: Bo no longer approves for Ana".to_owned();
    assert_eq!(
        describe(EventDetail::DelegationEnded { delegation: reference(), early: true }),
        (ended.clone(), vec![ANA, BO])
    );
    assert_eq!(describe(EventDetail::DelegationEnded { delegation: reference(), early: false }), (ended, vec![]));
}
