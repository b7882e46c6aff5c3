//! Tests of which members are notified about a request's events.

use crate::rules::fixtures::{
    approvals, approve, approved_by, change_member, custom_policy, deactivate, leave_team, only_approvers,
    open_request, org_facts, policy_needing, timestamp,
};
use chrono::TimeDelta;
use governance::delivery::audience::{
    Audience, audience, expiry_warning_period, expiry_warning_recipients, why_notified,
};
use governance::event::{Actor, AttributedEvent, EventDetail, EventKind, Notice, NotificationKind};
use governance::ids::{ClaimId, MemberId};
use governance::payloads::payload;
use governance::policy::Quorum;
use governance::request::ReviewInput;
use governance::request::{Basis, Outcome, Unasked, Verdict};
use governance::samples::{ANA, BO, CY, DI, EL, SRE, facts, noon, request_input};
use governance::{Digest, Facts, Request};
use std::collections::BTreeSet;
use uuid::Uuid;

type Members = BTreeSet<MemberId>;

fn member_set(members: &[MemberId]) -> Members {
    members.iter().copied().collect()
}

/// Returns the audience of an outcome, treating the actors of its events as the acting members.
fn audience_of(before: Option<&Request>, outcome: &Outcome, facts: &Facts) -> Audience {
    let acting = outcome.events().iter().filter_map(|event| event.actor.member_id()).collect();
    audience(before, outcome, &acting, &Members::new(), &facts.roster)
}

/// Returns the members whose approval is awaited. Panics if the outcome didn't change them.
fn awaited_members(notified: &Audience) -> &Members {
    &notified.waiting.as_ref().unwrap().on
}

/// Returns each notification as its kind, its event's kind and its recipients.
fn notifications(notified: &Audience, outcome: &Outcome) -> Vec<(NotificationKind, EventKind, Members)> {
    let items = notified.news.iter();
    items.map(|news| (news.kind, outcome.events()[news.event].detail.kind(), news.to.clone())).collect()
}

fn claim_as_requester(request: Request, facts: &Facts) -> Outcome {
    let digest = payload::digest(None);
    request.claim(facts, Actor::member(EL), ClaimId(Uuid::nil()), digest, noon()).unwrap().outcome
}

#[test]
fn new_request_waits_for_all_useful_approvers_but_not_its_requester() {
    let facts = org_facts([policy_needing(1)]);
    let outcome = Request::open(request_input(), &facts, noon()).unwrap();
    let heard = audience_of(None, &outcome, &facts);
    assert_eq!(awaited_members(&heard), &member_set(&[ANA, BO, CY, DI]));
    assert_eq!(heard.news, []);
}

#[test]
fn request_needs_exactly_the_members_it_waits_for() {
    let facts = org_facts([custom_policy(2, |policy| policy.template.quorum.required_team_ids = [SRE].into())]);
    let after: [&[MemberId]; 4] = [&[], &[ANA], &[BO], &[CY]];
    for approvals in after {
        let request = approved_by(&facts, approvals);
        let waits_for = request.awaited_approvers(&facts.roster);
        for member in [ANA, BO, CY, DI, EL] {
            assert_eq!(
                request.needs_member(member, &facts.roster),
                waits_for.contains(&member),
                "{member} {approvals:?}"
            );
        }
    }
    let by_sre = approved_by(&org_facts([policy_needing(1)]), &[ANA]);
    assert!(!by_sre.needs_member(BO, &facts.roster), "it is approved");
}

#[test]
fn request_waits_for_its_requester_if_they_can_self_approve() {
    let facts = org_facts([custom_policy(1, |policy| policy.template.requester_can_approve = true)]);
    assert!(open_request(&facts).awaited_approvers(&facts.roster).contains(&EL));
    let facts = org_facts([custom_policy(1, |policy| {
        policy.template.requester_can_approve = true;
        policy.template.approvers = only_approvers(&[ANA]);
    })]);
    assert_eq!(
        open_request(&facts).awaited_approvers(&facts.roster),
        member_set(&[ANA]),
        "it is not among the approvers"
    );
}

#[test]
fn request_waits_only_for_members_who_meet_an_unmet_quorum_requirement() {
    // The quorum needs two teams, including SRE and a tech lead. That means Ana plus one other member.
    let facts = facts();
    assert_eq!(open_request(&facts).awaited_approvers(&facts.roster), member_set(&[ANA, BO, CY, DI]));
    let request = approved_by(&facts, &[BO]);
    assert_eq!(request.awaited_approvers(&facts.roster), member_set(&[ANA]), "Cy and Di would not finish it any more");
}

#[test]
fn approval_stops_the_wait_for_redundant_approvers_without_notifying() {
    let facts = facts();
    let before = open_request(&facts);
    let outcome = approve(before.clone(), &facts, BO).unwrap();
    let heard = audience_of(Some(&before), &outcome, &facts);
    assert_eq!(awaited_members(&heard), &member_set(&[ANA]));
    assert_eq!(heard.news, [], "it is not decided");
}

#[test]
fn request_with_an_unreachable_quorum_waits_for_no_one() {
    let facts = org_facts([policy_needing(5)]);
    assert_eq!(open_request(&facts).awaited_approvers(&facts.roster), Members::new());
}

#[test]
fn deactivated_members_are_not_notified() {
    let mut facts = org_facts([custom_policy(2, |policy| policy.template.approvers = only_approvers(&[ANA, BO, CY]))]);
    let before = approved_by(&facts, &[ANA]);
    deactivate(&mut facts, ANA);
    deactivate(&mut facts, EL);
    assert_eq!(before.awaited_approvers(&facts.roster), member_set(&[BO, CY]));
    let outcome = before.clone().review(ReviewInput::new(BO, Verdict::Reject), &facts, noon()).unwrap();
    assert_eq!(audience_of(Some(&before), &outcome, &facts).news, [], "its requester and its reviewer are gone");
}

#[test]
fn decision_notifies_requester_and_reviewers_but_not_the_decider() {
    let facts = org_facts([custom_policy(2, |policy| policy.template.approvers = only_approvers(&[ANA, BO, CY]))]);
    let before = approved_by(&facts, &[ANA]);
    let outcome = approve(before.clone(), &facts, BO).unwrap();
    let notified = audience_of(Some(&before), &outcome, &facts);
    let decided = NotificationKind::Decided;
    assert_eq!(notifications(&notified, &outcome), [(decided, EventKind::RequestApproved, member_set(&[ANA, EL]))]);
    assert_eq!(awaited_members(&notified), &Members::new(), "nor does it wait for Cy");

    let outcome = before.clone().review(ReviewInput::new(BO, Verdict::Reject), &facts, noon()).unwrap();
    let notified = audience_of(Some(&before), &outcome, &facts);
    assert_eq!(notifications(&notified, &outcome), [(decided, EventKind::RequestRejected, member_set(&[ANA, EL]))]);

    let outcome = before.clone().cancel(&facts, Actor::member(EL), "", noon()).unwrap();
    let notified = audience_of(Some(&before), &outcome, &facts);
    assert_eq!(notifications(&notified, &outcome), [(decided, EventKind::RequestCancelled, member_set(&[ANA]))]);
}

#[test]
fn execution_notifies_participants_other_than_the_claimant() {
    let facts = org_facts([policy_needing(1)]);
    let before = approved_by(&facts, &[ANA]);
    let claim = claim_as_requester(before.clone(), &facts);
    let notified = audience_of(Some(&before), &claim, &facts);
    assert_eq!(
        notifications(&notified, &claim),
        [(NotificationKind::Decided, EventKind::RequestClaimed, member_set(&[ANA]))]
    );
    let (running, id) = (claim.request, ClaimId(Uuid::nil()));
    let failed = running.clone().report(&facts, Actor::member(EL), id, Err("no".into()), noon()).unwrap();
    let notified = audience_of(Some(&running), &failed, &facts);
    assert_eq!(
        notifications(&notified, &failed),
        [(NotificationKind::Decided, EventKind::RequestFailed, member_set(&[ANA]))]
    );
}

#[test]
fn automatic_claim_does_not_notify_the_approver_who_triggered_it() {
    let facts = org_facts([policy_needing(1)]);
    let before = approved_by(&facts, &[ANA]);
    let claim =
        before.clone().claim(&facts, Actor::System, ClaimId(Uuid::nil()), payload::digest(None), noon()).unwrap();
    // Ana's approval completes the quorum, and Countersign runs the request immediately.
    let notified = audience(Some(&before), &claim.outcome, &member_set(&[ANA]), &Members::new(), &facts.roster);
    assert_eq!(
        notifications(&notified, &claim.outcome),
        [(NotificationKind::Decided, EventKind::RequestClaimed, member_set(&[EL]))]
    );
}

#[test]
fn expiry_notifies_the_requester_and_the_reviewers() {
    let facts = org_facts([custom_policy(2, |policy| policy.template.approvers = only_approvers(&[ANA, BO, CY]))]);
    let before = approved_by(&facts, &[ANA]);
    let outcome = before.clone().expire(&facts, noon() + TimeDelta::days(8)).unwrap();
    let heard = audience_of(Some(&before), &outcome, &facts);
    assert_eq!(
        notifications(&heard, &outcome),
        [(NotificationKind::Lapsed, EventKind::RequestExpired, member_set(&[ANA, EL]))]
    );
    assert_eq!(awaited_members(&heard), &Members::new());
}

#[test]
fn lost_approval_notifies_and_makes_the_request_wait_again() {
    let mut facts = org_facts([custom_policy(1, |policy| {
        policy.template.quorum = Quorum { required_team_ids: [SRE].into(), ..approvals(1) };
    })]);
    let before = approved_by(&facts, &[BO]);
    leave_team(&mut facts, BO, SRE);
    let outcome = claim_as_requester(before.clone(), &facts);
    let heard = audience_of(Some(&before), &outcome, &facts);
    assert_eq!(
        notifications(&heard, &outcome),
        [(NotificationKind::Lapsed, EventKind::RequestReopened, member_set(&[BO]))]
    );
    let waiting = heard.waiting.unwrap();
    assert_eq!(waiting.on, member_set(&[ANA]));
    assert!(waiting.again);
    assert_eq!(outcome.events()[waiting.event].detail.kind(), EventKind::RequestReopened);
}

#[test]
fn refused_claim_notifies_only_if_it_was_for_an_executor() {
    let facts = org_facts([policy_needing(1)]);
    let before = approved_by(&facts, &[ANA]);
    let other = Digest::compute("other");
    let id = ClaimId(Uuid::nil());
    let refused =
        before.clone().claim_for_executor(&facts, "project api (deploy.example.com)", id, other, noon()).unwrap();
    let notified = audience_of(Some(&before), &refused.outcome, &facts);
    let decided = NotificationKind::Decided;
    assert_eq!(
        notifications(&notified, &refused.outcome),
        [(decided, EventKind::ClaimRefused, member_set(&[ANA, EL]))]
    );
    let deed = Some(AttributedEvent { actor: "Countersign", detail: &refused.outcome.events()[0].detail });
    let notice = Notice { kind: decided, own: true, pending: false, deed, handled: None, superseded_by: None };
    let expected = "Your request is approved, but couldn't be sent to the executor of project api (deploy.example.com): \
                the payload isn't the one that was approved";
    assert_eq!((notice.sentence().as_str(), notice.outcome_phrase()), (expected, Some("couldn't run")));

    let by_el = before.clone().claim(&facts, Actor::member(EL), id, other, noon()).unwrap();
    assert_eq!(audience_of(Some(&before), &by_el.outcome, &facts).news, [], "El sees it");
}

#[test]
fn comment_notifies_participants_and_keeps_the_awaited_approvers() {
    let facts = org_facts([custom_policy(2, |policy| policy.template.approvers = only_approvers(&[ANA, BO]))]);
    let before = approved_by(&facts, &[ANA]);
    let outcome = before.clone().comment(DI, "Why now?", noon()).unwrap();
    let commenters = member_set(&[ANA, CY, DI]);
    let notified = audience(Some(&before), &outcome, &member_set(&[DI]), &commenters, &facts.roster);
    let commented = (NotificationKind::Commented, EventKind::RequestCommented, member_set(&[ANA, CY, EL]));
    assert_eq!(notifications(&notified, &outcome), [commented]);
    assert_eq!(notified.waiting, None);
}

#[test]
fn retracted_approval_makes_the_request_wait_for_more_approvers() {
    let facts = facts();
    let before = approved_by(&facts, &[BO]);
    let outcome = before.clone().retract(BO, noon()).unwrap();
    assert_eq!(awaited_members(&audience_of(Some(&before), &outcome, &facts)), &member_set(&[ANA, BO, CY, DI]));
}

#[test]
fn expiry_warning_period_is_a_quarter_of_the_ttl_and_at_most_a_day() {
    for (ttl, expected) in [(4, 1), (40, 10), (96, 24), (7 * 24, 24)] {
        assert_eq!(expiry_warning_period(TimeDelta::hours(ttl)), TimeDelta::hours(expected), "{ttl} hours");
    }
}

#[test]
fn expiry_warning_goes_to_the_requester_and_the_awaited_approvers() {
    let mut facts = facts();
    let request = approved_by(&facts, &[BO]);
    let recipients =
        |now: &str, facts: &Facts| expiry_warning_recipients(&request, &facts.settings, &facts.roster, timestamp(now));
    // The request is pending until noon on 14 January.
    assert_eq!(recipients("2026-01-13T12:00:00Z", &facts), None, "a day is left");
    assert_eq!(recipients("2026-01-13T12:00:01Z", &facts), Some(member_set(&[ANA, EL])));
    assert_eq!(recipients("2026-01-14T12:00:00Z", &facts), None, "it is expired");
    change_member(&mut facts, EL, |el| el.active = false);
    assert_eq!(recipients("2026-01-13T13:00:00Z", &facts), Some(member_set(&[ANA])));
    let decided = approve(request.clone(), &facts, ANA).unwrap().request;
    assert_eq!(
        expiry_warning_recipients(&decided, &facts.settings, &facts.roster, timestamp("2026-01-08T11:00:00Z")),
        None
    );
}

#[test]
fn notifications_render_as_sentences() {
    use NotificationKind::{Commented, Decided, Expiring, Lapsed, Waiting};
    let approved = EventDetail::RequestReviewed {
        verdict: Verdict::Approve,
        comment: String::new(),
        on_behalf_of: None,
        confirmed: None,
        via: None,
    };
    let rejected = EventDetail::RequestRejected;
    let expired = EventDetail::RequestExpired { approved: true, session_over: false };
    let commented = EventDetail::RequestCommented { comment: "Why now?".into(), changes_requested: false };
    let retracted = EventDetail::ReviewRetracted;
    let deed = |actor, detail| Some(AttributedEvent { actor, detail });
    let render = |kind, own, pending, deed, handled| {
        Notice { kind, own, pending, deed, handled, superseded_by: None }.sentence()
    };
    let cases = [
        (render(Waiting, false, true, None, None), "Needs your approval: you can approve it now"),
        (
            render(Waiting, false, true, deed("Bo", &retracted), None),
            "Needs your approval again: an approval was withdrawn",
        ),
        (render(Waiting, false, false, None, Some(deed("Bo", &approved))), "Approved by Bo. No action needed"),
        (render(Waiting, false, false, None, Some(deed("you", &approved))), "Approved by you"),
        (render(Waiting, false, true, None, Some(deed("Bo", &approved))), "Approved by Bo. Your approval isn't needed"),
        (render(Waiting, false, true, None, Some(None)), "Your approval isn't needed anymore"),
        (render(Decided, true, false, deed("Bo", &rejected), None), "Your request was rejected by Bo"),
        (render(Decided, false, false, deed("Bo", &rejected), None), "A request you reviewed was rejected by Bo"),
        (
            render(Lapsed, true, false, deed("Countersign", &expired), None),
            "Your request expired: it wasn't run in time",
        ),
        (render(Expiring, true, true, None, None), "Your request expires soon and isn't decided yet"),
        (render(Expiring, false, true, None, None), "Expires soon and needs your approval"),
        (render(Commented, true, true, deed("Bo", &commented), None), "Bo commented"),
    ];
    for (actual, expected) in cases {
        assert_eq!(actual, expected);
    }
    let bare = Notice { kind: Commented, own: true, pending: true, deed: None, handled: None, superseded_by: None };
    let notice = Notice { deed: deed("Bo", &commented), ..bare };
    assert_eq!(notice.text(), Some("Why now?"));
    let rejection = EventDetail::RequestReviewed {
        verdict: Verdict::Reject,
        comment: "Not on a Friday".into(),
        on_behalf_of: None,
        confirmed: None,
        via: None,
    };
    let handled = Some(deed("Bo", &rejection));
    let notice = Notice { kind: Waiting, pending: false, deed: deed("El", &commented), handled, ..bare };
    assert_eq!(
        (notice.sentence().as_str(), notice.text()),
        ("Rejected by Bo. No action needed", Some("Not on a Friday"))
    );
    let notice = Notice { superseded_by: Some(60), ..notice };
    assert_eq!(notice.sentence(), "Rejected by Bo. No action needed", "it does not matter any more");
    let notice = Notice { kind: Waiting, superseded_by: Some(60), ..bare };
    assert_eq!(notice.sentence(), "Needs your approval: you can approve it now. Superseded by #60");
}

#[test]
fn notification_describes_the_request_outcome_from_its_event() {
    use NotificationKind::{Commented, Decided, Lapsed, Waiting};
    let approve = EventDetail::RequestReviewed {
        verdict: Verdict::Approve,
        comment: String::new(),
        on_behalf_of: None,
        confirmed: None,
        via: None,
    };
    let reject = EventDetail::RequestReviewed {
        verdict: Verdict::Reject,
        comment: String::new(),
        on_behalf_of: None,
        confirmed: None,
        via: None,
    };
    let approved = EventDetail::RequestApproved { basis: Basis::Quorum };
    let bypassed = EventDetail::RequestApproved { basis: Basis::BreakGlass };
    let expired = EventDetail::RequestExpired { approved: false, session_over: false };
    let failed = EventDetail::RequestFailed { detail: "exit 1".into(), executor: None, given_up: None };
    let reopened = EventDetail::RequestReopened { violations: Vec::new() };
    let fate = |kind, pending, detail, handled: bool| {
        let deed = Some(AttributedEvent { actor: "Bo", detail });
        let handled = handled.then_some(deed);
        Notice { kind, own: false, pending, deed, handled, superseded_by: None }.outcome_phrase()
    };
    for (kind, pending, detail, handled, expected) in [
        (Waiting, false, &approve, true, Some("was approved")),
        (Waiting, false, &reject, true, Some("was rejected")),
        (Waiting, false, &expired, true, Some("has expired")),
        (Waiting, true, &approve, true, None),
        (Waiting, true, &approve, false, None),
        (Decided, false, &approved, false, Some("was approved")),
        (Decided, false, &bypassed, false, Some("was approved through break-glass")),
        (Decided, false, &failed, false, Some("has failed")),
        (Lapsed, true, &reopened, false, Some("is pending again")),
        (Commented, false, &failed, false, None),
    ] {
        assert_eq!(fate(kind, pending, detail, handled), expected, "{kind:?} {detail:?}");
    }
}

#[test]
fn notification_kind_round_trips_through_its_key() {
    for kind in NotificationKind::ALL {
        assert_eq!(kind.into_str().parse(), Ok(kind));
        assert_eq!(serde_json::to_value(kind).unwrap(), kind.into_str());
    }
    assert_eq!("all".parse::<NotificationKind>().ok(), None);
}

#[test]
fn notification_explains_why_the_member_received_it() {
    use NotificationKind as K;
    let facts = facts();
    let why = |request: &Request, member, kind, handled| {
        why_notified(request, member, kind, handled, &facts.roster, noon()).unwrap_or_default()
    };
    let open = open_request(&facts);
    assert_eq!(why(&open, BO, K::Waiting, false), "You can approve this: Production Deploy Gate needs 1 more from SRE");
    assert_eq!(
        why(&open, CY, K::Expiring, false),
        "You can approve this: Production Deploy Gate needs 2 more approvals"
    );
    assert_eq!(why(&open, CY, K::Waiting, true), "Your approval was requested");
    assert_eq!(why(&open, CY, K::Commented, false), "You commented on this earlier");
    assert_eq!(why(&open, EL, K::Commented, false), "You requested this");
    assert_eq!(why(&open, EL, K::Escalated, false), "You requested this", "they can't approve it");
    assert_eq!(why(&open, EL, K::Decided, false), "", "the notification says so itself");
    let by_bo = approved_by(&facts, &[BO]);
    assert_eq!(why(&by_bo, BO, K::Decided, false), "You approved this earlier");
    assert_eq!(
        why(&by_bo, ANA, K::Waiting, false),
        "You can approve this: Production Deploy Gate needs 1 more from a tech-lead"
    );
}

#[test]
fn escalation_tells_non_approvers_that_their_team_was_notified() {
    let named = |policy: &mut governance::Policy| policy.template.approvers = only_approvers(&[ANA]);
    let facts = org_facts([custom_policy(1, named)]);
    let why = |member| {
        why_notified(&open_request(&facts), member, NotificationKind::Escalated, false, &facts.roster, noon()).unwrap()
    };
    assert_eq!(why(ANA), "You can approve this: Gate needs your approval");
    assert_eq!(why(BO), "Your team is notified of requests that wait too long");
}

#[test]
fn requester_is_notified_why_no_one_was_asked() {
    let facts = org_facts([policy_needing(1)]);
    let request = open_request(&facts);
    let explain = |asked: &[MemberId], muted: &[MemberId]| {
        let why = request.why_unasked(&member_set(asked), &member_set(muted), &facts, noon());
        why.map(Unasked::sentence)
    };
    assert_eq!(explain(&[ANA, BO], &[ANA]), None);
    assert!(explain(&[ANA], &[ANA]).unwrap().contains("turned notifications off"));
    assert!(explain(&[], &[]).unwrap().contains("too few people"));
}
