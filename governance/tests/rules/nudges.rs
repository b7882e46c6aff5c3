//! Tests of nudging the members whose approval a stale request still needs.

use crate::rules::fixtures::{
    approvals, approved_by, custom_policy, deactivate, event_kinds, grant, only_approvers, open_request, org_facts,
    policy_needing,
};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::MemberId;
use governance::organization::people::summarize_names;
use governance::policy::Quorum;
use governance::request::Outcome;
use governance::samples::{ANA, BO, CY, DATA, DI, EL, facts_with, noon, policy};
use governance::wire::requests::{NudgeView, RequestView, Viewer};
use governance::{Facts, Permission, Place, Refusal, Request, Scope, StateName, Timestamp};

fn nudge(request: Request, facts: &Facts, by: MemberId, now: Timestamp) -> Result<Outcome, Refusal> {
    let recipients = request.nudge_recipients(by, &facts.roster);
    request.nudge(facts, by, recipients, now)
}

fn hours_after_noon(hours: i64) -> Timestamp {
    noon() + TimeDelta::hours(hours)
}

/// Returns facts with a policy that needs two approvals out of Ana, Bo and Cy.
fn two_of_three_facts() -> Facts {
    org_facts([custom_policy(2, |policy| policy.template.approvers = only_approvers(&[ANA, BO, CY]))])
}

fn nudged_members(outcome: &Outcome) -> (Vec<MemberId>, u64) {
    match &outcome.events()[0].detail {
        EventDetail::RequestNudged { members, count } => (members.iter().map(|member| member.id).collect(), *count),
        other => panic!("{other:?}"),
    }
}

#[test]
fn nudge_event_lists_the_members_whose_approval_is_still_needed() {
    let facts = two_of_three_facts();
    let all = nudge(open_request(&facts), &facts, EL, hours_after_noon(25)).unwrap();
    assert_eq!(event_kinds(&all), [EventKind::RequestNudged]);
    assert_eq!(nudged_members(&all), (vec![ANA, BO, CY], 3));
    assert_eq!(all.events()[0].detail.sentence(), "nudged Ana, Bo and Cy");
    assert_eq!(all.request, Request { nudged_at: Some(hours_after_noon(25)), ..open_request(&facts) });
    let open = nudge(approved_by(&facts, &[BO]), &facts, EL, hours_after_noon(25)).unwrap();
    assert_eq!(nudged_members(&open), (vec![ANA, CY], 2), "who approved already is left in peace");
}

#[test]
fn nudge_event_lists_the_first_twenty_members_and_counts_all() {
    let facts = two_of_three_facts();
    let recipients: Vec<MemberId> = (0..31).map(|number| MemberId(uuid::Uuid::from_u128(9000 + number))).collect();
    let outcome = open_request(&facts).nudge(&facts, EL, Ok(recipients.clone()), hours_after_noon(25)).unwrap();
    assert_eq!(nudged_members(&outcome), (recipients[..20].to_vec(), 31));
}

#[test]
fn long_list_of_nudged_members_is_abbreviated() {
    let names = ["Ana", "Bo", "Cy", "Di"];
    let actual = [1, 2, 3, 4, 31].map(|count| summarize_names(names.into_iter().take(count), count as u64));
    assert_eq!(actual, ["Ana", "Ana and Bo", "Ana, Bo and Cy", "Ana, Bo and 2 others", "Ana, Bo and 29 others"]);
}

#[test]
fn nudging_requires_being_the_requester_or_having_requests_manage() {
    let mut facts = two_of_three_facts();
    let by = |facts: &Facts, member| nudge(open_request(facts), facts, member, hours_after_noon(25)).map(|_| ());
    assert_eq!(by(&facts, EL), Ok(()));
    assert_eq!(by(&facts, DI), Ok(()), "an owner");
    assert_eq!(by(&facts, CY), Err(Refusal::MayNot(Permission::RequestsManage)));
    grant(&mut facts, &[CY], &[Permission::RequestsManage]);
    assert_eq!(by(&facts, CY), Ok(()));
    let request = open_request(&facts);
    deactivate(&mut facts, EL);
    let refused = nudge(request, &facts, EL, hours_after_noon(25));
    assert_eq!(refused, Err(Refusal::MayNot(Permission::RequestsManage)), "who is gone nudges nobody");
}

#[test]
fn only_a_stale_request_can_be_nudged_and_only_every_four_hours() {
    let facts = two_of_three_facts();
    let early = nudge(open_request(&facts), &facts, EL, hours_after_noon(21)).unwrap_err();
    assert_eq!(early, Refusal::NotStale(TimeDelta::hours(3)));
    assert_eq!(early.to_string(), "you can nudge approvers in 3 hours, once the request has waited for a day");
    let once = nudge(open_request(&facts), &facts, EL, hours_after_noon(25)).unwrap().request;
    let again = nudge(once.clone(), &facts, DI, hours_after_noon(25) + TimeDelta::minutes(40)).unwrap_err();
    assert_eq!(again, Refusal::TooSoon(TimeDelta::minutes(200)), "whoever asks");
    assert_eq!(again.to_string(), "approvers were nudged recently. You can nudge them again in 3 hours 20 minutes");
    assert!(nudge(once.clone(), &facts, EL, hours_after_noon(29) - TimeDelta::nanoseconds(1)).is_err());
    assert!(nudge(once, &facts, EL, hours_after_noon(29)).is_ok());
}

#[test]
fn only_a_pending_request_can_be_nudged() {
    let facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    assert_eq!(nudge(approved, &facts, EL, noon()), Err(Refusal::Closed(StateName::Approved)));
    let expired = nudge(open_request(&facts), &facts, EL, hours_after_noon(7 * 24));
    assert_eq!(expired, Err(Refusal::Closed(StateName::Expired)));
    let cancelled = open_request(&facts).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    assert_eq!(nudge(cancelled, &facts, EL, hours_after_noon(25)), Err(Refusal::RequestNotFound));
}

#[test]
fn nudge_is_refused_with_a_reason_if_no_one_can_complete_the_quorum() {
    let quorum = Quorum { required_team_ids: [DATA].into(), ..approvals(1) };
    let facts = facts_with([(policy(1, "Gate", Scope::Organization, quorum), Place::Organization)]);
    let refused = nudge(open_request(&facts), &facts, EL, hours_after_noon(25)).unwrap_err();
    assert_eq!(refused.to_string(), "no one to nudge: Gate needs 1 more member of data");
    let seen = nudge_view(&open_request(&facts), &facts, EL, hours_after_noon(25)).unwrap();
    assert_eq!((seen.can, seen.reason), (false, Some(refused.to_string())));
}

fn nudge_view(request: &Request, facts: &Facts, member: MemberId, now: Timestamp) -> Option<NudgeView> {
    let viewer = Viewer { member, token: false };
    RequestView::new(request, None, facts, viewer, "", now).with_finish(request, member, &facts.roster).nudge
}

#[test]
fn request_view_shows_whether_the_viewer_can_nudge_and_the_recipients() {
    let facts = two_of_three_facts();
    let whom = Some("Ana, Bo and Cy".to_owned());
    let early = nudge_view(&open_request(&facts), &facts, EL, hours_after_noon(21)).unwrap();
    assert_eq!((early.can, early.whom), (false, whom.clone()));
    assert!(early.reason.unwrap().contains("in 3 hours,"));
    let due = nudge_view(&open_request(&facts), &facts, EL, hours_after_noon(25)).unwrap();
    assert_eq!(due, NudgeView { can: true, reason: None, whom, last: None });
    let once = nudge(open_request(&facts), &facts, EL, hours_after_noon(25)).unwrap().request;
    let lately = nudge_view(&once, &facts, EL, hours_after_noon(26)).unwrap();
    assert_eq!((lately.can, lately.last), (false, Some(hours_after_noon(25))));
    assert_eq!(nudge_view(&open_request(&facts), &facts, ANA, hours_after_noon(25)), None, "it is not up to her");
    let token = Viewer { member: EL, token: true };
    assert_eq!(RequestView::new(&open_request(&facts), None, &facts, token, "", hours_after_noon(25)).nudge, None);
}
