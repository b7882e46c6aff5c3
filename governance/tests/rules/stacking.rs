//! Tests of several policies on one request, which never override or merge, and of observe mode (docs/reference/rules.md, section
//! 3).

use crate::rules::fixtures::{
    approvals, approve, approved_by, bind, event_kinds, only_approvers, open_request, org_facts, policy_needing, state,
};
use governance::event::{EventDetail, EventKind};
use governance::gate::Gate;
use governance::ids::MemberId;
use governance::request::ReviewInput;
use governance::request::{Basis, State, Verdict};
use governance::samples::{ANA, API, BO, CY, DI, PRODUCTION, SRE, facts_with, noon, policy};
use governance::{Mode, Place, Refusal, Request, Scope, StateName};

#[test]
fn every_matched_policy_must_be_satisfied() {
    // The organization needs 1 approval. The project needs 2, including 1 from SRE.
    let mut sre = approvals(2);
    sre.required_team_ids.insert(SRE);
    let facts = facts_with([
        (policy(1, "Organization", Scope::Organization, approvals(1)), Place::Organization),
        (policy(2, "Project", Scope::Project, sre), Place::Project(API)),
    ]);
    assert_eq!(state(&approved_by(&facts, &[CY])), StateName::Pending);
    assert_eq!(state(&approved_by(&facts, &[CY, DI])), StateName::Pending);
    assert_eq!(state(&approved_by(&facts, &[CY, ANA])), StateName::Approved);
}

#[test]
fn laxer_policy_never_weakens_a_stricter_one_at_any_level() {
    let levels = [Place::Organization, Place::Project(API), Place::Environment(PRODUCTION)];
    for lax_at in levels {
        for strict_at in levels {
            let mut lax = policy(1, "Lax", lax_at.scope(), approvals(1));
            lax.template.requester_can_approve = true;
            let strict = policy(2, "Strict", strict_at.scope(), approvals(2));
            let facts = facts_with([(lax, lax_at), (strict, strict_at)]);
            assert_eq!(state(&approved_by(&facts, &[ANA])), StateName::Pending, "{lax_at:?} {strict_at:?}");
            assert_eq!(state(&approved_by(&facts, &[ANA, BO])), StateName::Approved, "{lax_at:?} {strict_at:?}");
        }
    }
}

#[test]
fn approval_counts_for_exactly_the_policies_the_approver_is_eligible_for() {
    let mut first = policy(1, "First", Scope::Organization, approvals(1));
    first.template.approvers = only_approvers(&[ANA, BO]);
    let mut second = policy(2, "Second", Scope::Organization, approvals(1));
    second.template.approvers = only_approvers(&[BO, CY]);
    let facts = org_facts([first, second]);
    let counted = |by: &[MemberId]| {
        let verdicts = approved_by(&facts, by).verdicts(&facts.roster);
        verdicts.into_iter().map(|verdict| verdict.counted).collect::<Vec<_>>()
    };
    assert_eq!(counted(&[ANA]), [vec![ANA], vec![]]);
    assert_eq!(counted(&[CY]), [vec![], vec![CY]]);
    assert_eq!(counted(&[BO]), [vec![BO], vec![BO]]);
    assert_eq!(state(&approved_by(&facts, &[BO])), StateName::Approved, "one approval serves both");
    assert_eq!(state(&approved_by(&facts, &[ANA, CY])), StateName::Approved);
}

#[test]
fn observed_policy_is_recorded_but_does_not_require_approval() {
    let gate = policy_needing(2);
    let mut facts = org_facts([]);
    bind(&mut facts, 9, &gate, Place::Organization, Mode::Observe);
    let outcome = Request::open(governance::samples::request_input(), &facts, noon()).unwrap();
    assert_eq!(outcome.request.gate, Gate::Allowed);
    assert!(matches!(outcome.request.state, State::Approved { basis: Basis::NoPolicy, .. }));
    assert_eq!(event_kinds(&outcome), [EventKind::RequestOpened, EventKind::RequestApproved]);
    let EventDetail::RequestOpened { policies, observed, .. } = &outcome.events()[0].detail else { panic!() };
    assert!(policies.is_empty());
    assert_eq!(observed[0].name, "Gate");
    assert_eq!(outcome.request.matched[0].mode, Mode::Observe);
}

#[test]
fn observed_policy_makes_no_one_eligible_to_review() {
    let mut observed = policy(2, "Observed", Scope::Organization, approvals(1));
    observed.template.approvers = only_approvers(&[CY]);
    let mut enforced = policy(1, "Enforced", Scope::Organization, approvals(1));
    enforced.template.approvers = only_approvers(&[ANA]);
    let mut facts = org_facts([enforced]);
    bind(&mut facts, 9, &observed, Place::Organization, Mode::Observe);
    let rejected = open_request(&facts).review(ReviewInput::new(CY, Verdict::Reject), &facts, noon());
    assert_eq!(rejected, Err(Refusal::NotEligible));
    assert_eq!(state(&approve(open_request(&facts), &facts, ANA).unwrap().request), StateName::Approved);
}
