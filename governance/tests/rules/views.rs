//! Tests of `RequestView`, the representation of a request that all interfaces show.

use crate::rules::fixtures::{
    approvals, approve, approved_by, bind, deactivate, leave_team, open_request, org_facts, policy_needing,
};
use chrono::TimeDelta;
use governance::event::Actor;
use governance::ids::{MemberId, TeamId};
use governance::policy::{Approvers, Quorum};
use governance::samples::{ANA, BO, CY, DI, EL, SECURITY, SRE, TECH_LEAD, facts, noon, policy, roster};
use governance::wire::requests::{RequestView, Viewer};
use governance::{Facts, Mode, Place, Policy, Request, Scope, StateName, Timestamp};
use std::collections::BTreeSet;

fn view_at(request: &Request, facts: &Facts, member: MemberId, now: Timestamp) -> RequestView {
    RequestView::new(request, None, facts, Viewer { member, token: false }, "http://here", now)
}

fn view_for(request: &Request, facts: &Facts, member: MemberId) -> RequestView {
    view_at(request, facts, member, noon())
}

#[test]
fn progress_shows_given_and_missing_approvals_and_eligible_members() {
    let facts = facts();
    let view = view_for(&approved_by(&facts, &[CY]), &facts, ANA);
    let [gate] = view.policies.as_slice() else { panic!("{:?}", view.policies) };
    assert_eq!((gate.approvals, gate.required, gate.satisfied), (1, 2, false));
    assert_eq!(gate.missing, ["approval from SRE and a tech-lead"]);
    let eligible: Vec<_> = gate.eligible.iter().map(|member| member.name.as_str()).collect();
    assert_eq!(eligible, ["Ana", "Bo", "Di"], "neither the requester nor who reviewed already");
    assert_eq!(gate.bindings[0].name, "api / production");
    assert!(gate.infeasible.is_empty());
    assert_eq!(view.url, format!("http://here/approvals/{}", view.id));
}

#[test]
fn a_count_of_approvers_leaves_out_the_requester_and_reviewers() {
    let facts = facts();
    for approvers in [vec![], vec![CY], vec![CY, ANA]] {
        let request = approved_by(&facts, &approvers);
        let named = view_for(&request, &facts, ANA).policies.remove(0);
        let viewer = Viewer { member: ANA, token: false };
        let counted = RequestView::with_counts(&request, None, &facts, viewer, "", noon()).policies.remove(0);
        assert_eq!((counted.eligible.len(), counted.eligible_count), (0, Some(named.eligible.len())));
    }
}

/// Returns a policy that only members of `team` can approve.
fn team_policy(number: u128, name: &str, team: TeamId) -> Policy {
    let mut policy = policy(number, name, Scope::Organization, approvals(1));
    policy.template.approvers = Some(Approvers { teams: [team].into(), ..Approvers::default() });
    policy
}

#[test]
fn only_unsatisfied_policies_list_missing_approvals() {
    let facts = org_facts([team_policy(1, "SRE only", SRE), team_policy(2, "Security only", SECURITY)]);
    let view = view_for(&approved_by(&facts, &[ANA]), &facts, BO);
    let missing: Vec<_> = view.policies.iter().flat_map(|policy| &policy.missing).collect();
    assert_eq!(missing, ["1 approval from security"]);
}

#[test]
fn approver_summary_abbreviates_long_lists() {
    let roster = roster();
    let summary = |users: &[MemberId], teams: &[TeamId]| {
        let mut template = policy_needing(1).template;
        let (users, teams) = (users.iter().copied().collect(), teams.iter().copied().collect());
        template.approvers = Some(Approvers { users, teams, ..Approvers::default() });
        template.describe_approvers(&roster)
    };
    assert_eq!(policy_needing(1).template.describe_approvers(&roster), None);
    assert_eq!(summary(&[], &[]), None);
    assert_eq!(summary(&[ANA], &[SRE]).unwrap(), "SRE or Ana");
    assert_eq!(summary(&[ANA, BO], &[SRE]).unwrap(), "SRE, Ana or Bo");
    assert_eq!(summary(&[ANA, BO, CY], &[SRE]).unwrap(), "SRE, Ana or 2 others");
}

#[test]
fn approval_that_no_longer_counts_is_shown_with_the_reason() {
    let mut facts = org_facts([team_policy(2, "SRE only", SRE), policy_needing(4)]);
    let request = approved_by(&facts, &[ANA, BO]);
    deactivate(&mut facts, ANA);
    leave_team(&mut facts, BO, SRE);
    let view = view_for(&request, &facts, CY);
    let uncounted_for = |name: &str| {
        let policy = view.policies.iter().find(|policy| policy.name == name).unwrap();
        let uncounted = policy.uncounted.iter().map(|approval| format!("{} {}", approval.by.name, approval.reason));
        uncounted.collect::<Vec<_>>()
    };
    assert_eq!(uncounted_for("SRE only"), ["Ana is deactivated", "Bo isn't among its approvers: SRE"]);
    assert_eq!(uncounted_for("Gate"), ["Ana is deactivated"]);
}

#[test]
fn policy_that_requires_only_an_org_role_needs_one_approval() {
    let quorum = Quorum { required_org_roles: BTreeSet::from([TECH_LEAD]), ..approvals(0) };
    let facts = org_facts([policy(1, "Gate", Scope::Organization, quorum)]);
    assert_eq!(view_for(&open_request(&facts), &facts, ANA).policies[0].required, 1);
}

#[test]
fn view_explains_why_the_viewer_cannot_approve() {
    let facts = org_facts([policy_needing(2)]);
    let request = approved_by(&facts, &[ANA]);
    let reason_for = |member| view_for(&request, &facts, member).can_approve.reason;
    assert_eq!(reason_for(BO), None);
    assert_eq!(reason_for(ANA).as_deref(), Some("You already approved this request."));
    assert_eq!(reason_for(EL).as_deref(), Some("You can't approve your own request."));
    let token = Viewer { member: BO, token: true };
    let view = RequestView::new(&request, None, &facts, token, "", noon());
    assert_eq!(view.can_approve.reason.as_deref(), Some("API tokens can't review requests."));
    let approved = approve(request.clone(), &facts, BO).unwrap().request;
    let view = view_for(&approved, &facts, CY);
    assert_eq!(view.can_approve.reason.as_deref(), Some("This request is approved and needs no review."));
}

#[test]
fn can_approve_is_true_exactly_when_an_approval_would_succeed() {
    let facts = facts();
    let requests = [open_request(&facts), approved_by(&facts, &[CY]), approved_by(&facts, &[CY, ANA])];
    for request in requests {
        for member in [ANA, BO, CY, DI, EL] {
            let can_approve = view_for(&request, &facts, member).can_approve.eligible;
            assert_eq!(can_approve, approve(request.clone(), &facts, member).is_ok(), "{member:?}");
        }
    }
}

#[test]
fn approver_can_cancel_in_person_once_the_request_is_approved() {
    let facts = facts();
    let can_cancel = |request: Request, by: Actor| request.cancel(&facts, by, "", noon()).is_ok();
    let approved = approved_by(&facts, &[CY, ANA]);
    let with_token = Actor::Member { id: ANA, token: Some(governance::ids::TokenId(ANA.0)) };

    assert!(can_cancel(approved.clone(), Actor::member(ANA)));
    assert!(can_cancel(approved.clone(), Actor::member(BO)), "Bo could have approved");
    assert!(!can_cancel(approved, with_token));
    assert!(!can_cancel(open_request(&facts), Actor::member(ANA)), "a pending request is rejected instead");
}

#[test]
fn can_cancel_is_true_exactly_when_a_cancellation_would_succeed() {
    let facts = facts();
    let cancelled = open_request(&facts).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    for request in [open_request(&facts), approved_by(&facts, &[CY, ANA]), cancelled] {
        for member in [ANA, DI, EL] {
            let can_cancel = view_for(&request, &facts, member).can_cancel;
            assert_eq!(
                can_cancel,
                request.clone().cancel(&facts, Actor::member(member), "", noon()).is_ok(),
                "{member:?}"
            );
        }
    }
}

#[test]
fn view_shows_expiry_before_it_is_recorded() {
    let facts = org_facts([policy_needing(1)]);
    let deadline = noon() + TimeDelta::days(7);
    let view = view_at(&open_request(&facts), &facts, ANA, deadline + TimeDelta::hours(1));
    assert_eq!((view.state, view.stale, view.can_cancel), (StateName::Expired, false, false));
    assert_eq!((view.since, view.expires_at), (deadline, None));
    let view = view_at(&open_request(&facts), &facts, ANA, noon() + TimeDelta::days(2));
    assert_eq!((view.state, view.stale), (StateName::Pending, true));
    assert_eq!((view.since, view.expires_at), (noon(), Some(deadline)));
}

#[test]
fn observed_policies_are_listed_separately() {
    let mut facts = org_facts([policy_needing(1)]);
    let observed = policy(2, "Trial", Scope::Organization, approvals(2));
    bind(&mut facts, 9, &observed, Place::Organization, Mode::Observe);
    let view = view_for(&open_request(&facts), &facts, ANA);
    let names = |all: &[governance::wire::requests::PolicyProgress]| {
        all.iter().map(|policy| policy.name.clone()).collect::<Vec<_>>()
    };
    assert_eq!(names(&view.policies), ["Gate"]);
    assert_eq!(names(&view.observed), ["Trial"]);
}

#[test]
fn remaining_approvers_are_shown_only_while_the_request_is_pending() {
    let facts = org_facts([policy_needing(2)]);
    let finish =
        |request: &Request, now| view_at(request, &facts, ANA, now).with_finish(request, ANA, &facts.roster).finish;
    let found = finish(&approved_by(&facts, &[CY]), noon()).unwrap();
    assert_eq!((found.description.as_str(), found.members.len(), found.proven), ("one of Ana, Bo or Di", 1, true));
    assert_eq!(finish(&approved_by(&facts, &[CY, ANA]), noon()), None, "it is approved");
    assert_eq!(finish(&open_request(&facts), noon() + TimeDelta::days(8)), None, "it has expired");
    assert_eq!(view_for(&open_request(&facts), &facts, ANA).finish, None, "lists leave it out");
}
