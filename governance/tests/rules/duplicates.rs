//! Tests that member accounts of the same person count only once (docs/rules.md, section 5).

use crate::cast::{approve, approved_by, deactivate, everywhere, needs, needs_with, only, opened, state};
use crate::delegation::delegated;
use governance::evaluation::feasibility;
use governance::ids::MemberId;
use governance::people::Identifiers;
use governance::policy::Approval;
use governance::policy::approvers::Bar;
use governance::samples::{ANA, BO, CY, EL};
use governance::{Facts, Refusal, StateName};
use uuid::Uuid;

fn with_duplicate(facts: &Facts, duplicate: MemberId, counted: MemberId) -> Facts {
    Facts { roster: facts.roster.clone().with_duplicates([(duplicate, counted)]), ..facts.clone() }
}

#[test]
fn two_approvals_by_one_person_are_one() {
    let apart = everywhere([needs(2)]);
    let (request, facts) = (approved_by(&apart, &[ANA, BO]), with_duplicate(&apart, BO, ANA));
    assert!(request.quorum_holds(&apart.roster) && !request.quorum_holds(&facts.roster));

    let request = approved_by(&facts, &[ANA]);
    assert_eq!(request.eligibility(BO, &facts.roster), Err(Bar::Duplicate));
    assert!(!request.waits_for(&facts.roster).contains(&BO) && !request.needs(BO, &facts.roster));
    assert_eq!(approve(request.clone(), &facts, BO), Err(Refusal::NotEligible));
    assert_eq!(state(&approve(request, &facts, CY).unwrap().request), StateName::Approved);
}

#[test]
fn the_request_of_a_duplicate_is_the_own_of_the_member_who_counts() {
    let policy = needs_with(1, |policy| policy.template.approvers = only(&[ANA]));
    let facts = with_duplicate(&everywhere([policy.clone()]), EL, ANA);
    let request = opened(&facts);
    assert_eq!((request.requester, request.eligibility(ANA, &facts.roster)), (EL, Err(Bar::Requester)));
    assert!(!request.needs(ANA, &facts.roster) && request.waits_for(&facts.roster).is_empty());
    assert!(feasibility(&policy, None, &facts.roster).feasible && !feasibility(&policy, EL, &facts.roster).feasible);
}

#[test]
fn a_duplicate_takes_no_ones_place() {
    let facts = with_duplicate(&delegated(|_| (), &[(CY, BO)]), BO, ANA);
    assert_eq!(opened(&facts).eligibility(Approval { of: CY, by: BO }, &facts.roster), Err(Bar::Duplicate));

    let mut facts = everywhere([needs(1)]);
    deactivate(&mut facts, ANA);
    let facts = with_duplicate(&facts, BO, ANA);
    assert_eq!(opened(&facts).eligibility(BO, &facts.roster), Err(Bar::Duplicate));
}

#[test]
fn a_shared_address_makes_one_person_unless_the_provider_tells_them_apart() {
    let known = |address: &str, subject: Option<&str>, user: Option<u128>| Identifiers {
        addresses: [address.to_owned()].into(),
        scim_addresses: user.map(|_| address.to_owned()).into_iter().collect(),
        subjects: subject.map(|subject| ("okta".to_owned(), subject.to_owned())).into_iter().collect(),
        scim_users: user.map(|user| (Uuid::nil(), Uuid::from_u128(user))).into_iter().collect(),
    };
    for (one, other, is_same) in [
        (known("a", Some("1"), None), known("a", None, None), true),
        (known("a", Some("1"), None), known("b", None, None), false),
        (known("a", Some("1"), None), known("a", Some("2"), None), false),
        (known("a", Some("1"), Some(1)), known("a", Some("2"), None), true),
        (known("a", None, Some(1)), known("a", None, Some(2)), false),
    ] {
        assert_eq!([one.is_same_person(&other), other.is_same_person(&one)], [is_same; 2], "{one:?} {other:?}");
    }
}
