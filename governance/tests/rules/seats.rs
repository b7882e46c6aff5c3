//! Tests of the seats that name a request's approvals.

use crate::rules::fixtures::{approvals, approve, approved_by, only_approvers, open_request, org_facts};
use governance::ids::{MemberId, TeamId};
use governance::policy::{Approvers, Quorum};
use governance::request::StateName;
use governance::samples::{ANA, BO, CY, DI, EL, PLATFORM, SECURITY, SRE, TECH_LEAD, policy};
use governance::wire::requests::{RequestProgress, Seat};
use governance::{Facts, Policy, Request, Scope};
use proptest::prelude::*;
use proptest::sample::subsequence;

const APPROVERS: [MemberId; 4] = [ANA, BO, CY, DI];

fn needing(count: u32, teams: &[TeamId]) -> Policy {
    let quorum = Quorum { required_team_ids: teams.iter().copied().collect(), ..approvals(count) };
    policy(1, "Gate", Scope::Organization, quorum)
}

/// Returns "Cy ✓ | You:SRE | security", with "…" in place of seats that can't be named.
fn seats(gate: Policy, approvers: &[MemberId], viewer: Option<MemberId>) -> String {
    let facts = org_facts([gate]);
    let seats = RequestProgress::new(&approved_by(&facts, approvers), viewer, &facts.roster).unwrap().seats;
    let mut texts = Vec::from_iter(seats.taken.iter().map(|name| format!("{name} ✓")));
    texts.extend(seats.yours.map(|seat| format!("You:{}", seat.names.join("+"))));
    let name = |seat: &Seat| if seat.names.is_empty() { "any".to_owned() } else { seat.names.join("+") };
    texts.extend(seats.open.map_or(vec!["…".to_owned()], |open| open.iter().map(name).collect()));
    texts.join(" | ")
}

#[test]
fn a_seat_says_whom_it_takes() {
    assert_eq!(seats(needing(2, &[SRE]), &[], None), "SRE | any");
    assert_eq!(seats(needing(2, &[SRE]), &[CY], Some(ANA)), "Cy ✓ | You:SRE");
    assert_eq!(seats(needing(2, &[SRE]), &[], Some(CY)), "You: | SRE");
    assert_eq!(seats(needing(1, &[SRE, SECURITY]), &[], Some(ANA)), "You:SRE | security");
    let mut named = needing(2, &[]);
    named.template.approvers = only_approvers(&[ANA, BO, CY]);
    assert_eq!(seats(named, &[], Some(ANA)), "You: | Ana, Bo or Cy");
}

#[test]
fn one_approval_for_two_teams_is_one_seat() {
    assert_eq!(seats(needing(1, &[SRE, PLATFORM]), &[], None), "SRE+platform");
    assert_eq!(seats(needing(2, &[SRE, PLATFORM]), &[], Some(BO)), "You:SRE+platform | any");
    // Ana isn't in platform, so her approval would add a seat.
    assert_eq!(seats(needing(1, &[SRE, PLATFORM]), &[], Some(ANA)), "You:SRE | …");
}

#[test]
fn different_teams_have_no_name() {
    let mut gate = needing(2, &[]);
    gate.template.quorum.min_distinct_teams = 2;
    assert_eq!(seats(gate, &[], None), "…");
}

fn any_policy(number: u128) -> impl Strategy<Value = Policy> {
    let teams = || subsequence(vec![SRE, PLATFORM, SECURITY], 0..=2);
    let distinct_teams = prop_oneof![4 => Just(0_u32), 1 => Just(2)];
    let people = subsequence(vec![ANA, CY], 0..=1);
    let parts = (1..=3_u32, distinct_teams, teams(), subsequence(vec![TECH_LEAD], 0..=1), people, teams());
    parts.prop_map(move |(count, min_distinct_teams, teams, roles, people, approvers)| {
        let quorum = Quorum {
            min_approvals: count,
            min_distinct_teams,
            required_team_ids: teams.into_iter().collect(),
            required_org_roles: roles.into_iter().collect(),
            required_user_ids: people.into_iter().collect(),
        };
        let mut policy = policy(number, &format!("Gate {number}"), Scope::Organization, quorum);
        policy.template.approvers =
            (!approvers.is_empty()).then(|| Approvers { teams: approvers.into_iter().collect(), ..Default::default() });
        policy
    })
}

fn check_seats(request: &Request, viewer: MemberId, facts: &Facts) -> Result<(), TestCaseError> {
    let progress = RequestProgress::new(request, Some(viewer), &facts.roster).unwrap();
    let seats = &progress.seats;
    prop_assert_eq!(seats.yours.is_some(), request.needs_member(viewer, &facts.roster));
    let Some(open) = &seats.open else { return Ok(()) };
    prop_assert_eq!(seats.taken.len(), progress.received);
    prop_assert_eq!(seats.taken.len() + seats.yours.iter().len() + open.len(), progress.required);
    if seats.yours.is_some() {
        let after = approve(request.clone(), facts, viewer).unwrap().request;
        prop_assert_eq!(after.state.name() == StateName::Approved, open.is_empty());
        prop_assert_eq!(RequestProgress::new(&after, None, &facts.roster).unwrap().received, progress.received + 1);
    }
    Ok(())
}

proptest! {
    #[test]
    fn seats_agree_with_the_progress(
        policies in (any_policy(1), proptest::option::of(any_policy(2))),
        order in Just(APPROVERS.to_vec()).prop_shuffle(),
    ) {
        let facts = org_facts([policies.0].into_iter().chain(policies.1));
        let mut request = open_request(&facts);
        for approver in order {
            if request.state.name() != StateName::Pending {
                break;
            }
            for viewer in APPROVERS.into_iter().chain([EL]) {
                check_seats(&request, viewer, &facts)?;
            }
            request = approve(request.clone(), &facts, approver).map_or(request, |outcome| outcome.request);
        }
    }
}
