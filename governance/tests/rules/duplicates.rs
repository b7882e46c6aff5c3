//! Tests that member accounts of the same person count only once (docs/reference/rules.md, section 5).

use crate::rules::delegation::facts_with_delegates;
use crate::rules::fixtures::{
    approve, approved_by, custom_policy, deactivate, only_approvers, open_request, org_facts, policy_needing, state,
};
use governance::evaluation::feasibility;
use governance::ids::MemberId;
use governance::organization::people::Identifiers;
use governance::policy::Approval;
use governance::policy::approvers::IneligibilityReason;
use governance::samples::{ANA, BO, CY, EL};
use governance::{Facts, Refusal, StateName};
use uuid::Uuid;

fn with_duplicate(facts: &Facts, duplicate: MemberId, primary: MemberId) -> Facts {
    Facts { roster: facts.roster.clone().with_duplicates([(duplicate, primary)]), ..facts.clone() }
}

#[test]
fn two_approvals_by_the_same_person_count_once() {
    let apart = org_facts([policy_needing(2)]);
    let (request, facts) = (approved_by(&apart, &[ANA, BO]), with_duplicate(&apart, BO, ANA));
    assert!(request.quorum_holds(&apart.roster) && !request.quorum_holds(&facts.roster));

    let request = approved_by(&facts, &[ANA]);
    assert_eq!(request.eligibility(BO, &facts.roster), Err(IneligibilityReason::Duplicate));
    assert!(!request.awaited_approvers(&facts.roster).contains(&BO) && !request.needs_member(BO, &facts.roster));
    assert_eq!(approve(request.clone(), &facts, BO), Err(Refusal::NotEligible));
    assert_eq!(state(&approve(request, &facts, CY).unwrap().request), StateName::Approved);
}

#[test]
fn primary_account_cannot_approve_the_request_of_its_duplicate() {
    let policy = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]));
    let facts = with_duplicate(&org_facts([policy.clone()]), EL, ANA);
    let request = open_request(&facts);
    assert_eq!((request.requester, request.eligibility(ANA, &facts.roster)), (EL, Err(IneligibilityReason::Requester)));
    assert!(!request.needs_member(ANA, &facts.roster) && request.awaited_approvers(&facts.roster).is_empty());
    assert!(feasibility(&policy, None, &facts.roster).feasible && !feasibility(&policy, EL, &facts.roster).feasible);
}

#[test]
fn policy_that_requires_a_duplicate_says_why_it_cannot_be_met() {
    let policy = custom_policy(1, |policy| policy.template.quorum.required_user_ids = [BO].into());
    let facts = with_duplicate(&org_facts([policy.clone()]), BO, ANA);
    assert_eq!(
        feasibility(&policy, None, &facts.roster).reasons,
        ["needs Bo, who is the same person as another member"]
    );
}

#[test]
fn duplicate_cannot_approve_as_a_delegate_or_for_an_inactive_primary() {
    let facts = with_duplicate(&facts_with_delegates(|_| (), &[(CY, BO)]), BO, ANA);
    assert_eq!(
        open_request(&facts).eligibility(Approval { of: CY, by: BO }, &facts.roster),
        Err(IneligibilityReason::Duplicate)
    );

    let mut facts = org_facts([policy_needing(1)]);
    deactivate(&mut facts, ANA);
    let facts = with_duplicate(&facts, BO, ANA);
    assert_eq!(open_request(&facts).eligibility(BO, &facts.roster), Err(IneligibilityReason::Duplicate));
}

#[test]
fn shared_email_means_same_person_unless_provider_ids_differ() {
    let identifiers = |address: &str, subject: Option<&str>, user: Option<u128>| Identifiers {
        addresses: [address.to_owned()].into(),
        scim_addresses: user.map(|_| address.to_owned()).into_iter().collect(),
        subjects: subject.map(|subject| ("okta".to_owned(), subject.to_owned())).into_iter().collect(),
        scim_users: user.map(|user| (Uuid::nil(), Uuid::from_u128(user))).into_iter().collect(),
    };
    for (one, other, is_same) in [
        (identifiers("a", Some("1"), None), identifiers("a", None, None), true),
        (identifiers("a", Some("1"), None), identifiers("b", None, None), false),
        (identifiers("a", Some("1"), None), identifiers("a", Some("2"), None), false),
        (identifiers("a", Some("1"), Some(1)), identifiers("a", Some("2"), None), true),
        (identifiers("a", None, Some(1)), identifiers("a", None, Some(2)), false),
    ] {
        assert_eq!([one.is_same_person(&other), other.is_same_person(&one)], [is_same; 2], "{one:?} {other:?}");
    }
}
