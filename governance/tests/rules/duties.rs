//! Tests of separation of duties with pipelines, service accounts and delegates (docs/reference/rules.md, section 5).

use crate::rules::delegation::{add_delegations, approve_for, delegation, facts_with_delegates};
use crate::rules::fixtures::{change_member, open_request, org_facts, policy_needing};
use crate::rules::pipelines::{DEPLOYMENTS, job_input, with_service_account};
use governance::policy::Approval;
use governance::reporting::erasure::Person;
use governance::samples::{ANA, BO, CY, EL, noon};
use governance::support::fields::FieldErrors;
use governance::timing::zone::Tz;
use governance::{Refusal, Request};
use std::collections::BTreeSet;

#[test]
fn delegation_does_not_let_the_job_starter_or_token_owner_approve() {
    // Columns: token owner, job starter (if known), delegator, delegate, and whether the approval counts.
    let table = [
        (EL, Some(CY), ANA, CY, false),
        (EL, Some(CY), CY, ANA, false),
        (EL, Some(CY), ANA, EL, false),
        (EL, Some(CY), EL, ANA, false),
        (EL, Some(CY), CY, EL, false),
        (EL, Some(CY), EL, CY, false),
        (EL, Some(CY), ANA, BO, true),
        (EL, Some(EL), EL, ANA, false),
        (EL, Some(EL), CY, ANA, true),
        (EL, None, ANA, EL, false),
        (EL, None, EL, ANA, false),
        (EL, None, CY, ANA, true),
        (DEPLOYMENTS, Some(CY), ANA, CY, false),
        (DEPLOYMENTS, Some(CY), CY, ANA, false),
        (DEPLOYMENTS, Some(CY), EL, ANA, true),
    ];
    for (owner, started_by, from, to, counts) in table {
        for requester_can_approve in [false, true] {
            let mut facts =
                facts_with_delegates(|policy| policy.template.requester_can_approve = requester_can_approve, &[]);
            facts.roster = with_service_account(facts.roster, true);
            let facts = add_delegations(facts, &[(from, to)]);
            let request = Request::open(job_input(owner, started_by), &facts, noon()).unwrap().request;
            let case = format!("{to} for {from}, token of {owner}, started by {started_by:?}, {requester_can_approve}");
            let counts = counts || requester_can_approve;
            assert_eq!(
                request.review_options(to, &facts.roster).contains(&Approval { of: from, by: to }),
                counts,
                "{case}"
            );
            match approve_for(request, &facts, to, from) {
                Ok(outcome) => assert!(counts && outcome.request.quorum_holds(&facts.roster), "{case}"),
                Err(refusal) => assert_eq!((refusal, counts), (Refusal::NotEligible, false), "{case}"),
            }
        }
    }
}

#[test]
fn service_account_cannot_delegate_or_be_a_delegate() {
    let mut facts = org_facts([policy_needing(1)]);
    facts.roster = with_service_account(facts.roster, true);
    for (from, to) in [(DEPLOYMENTS, ANA), (ANA, DEPLOYMENTS), (DEPLOYMENTS, DEPLOYMENTS)] {
        let message = "Deployments is a service account. Only people can approve";
        let checked = delegation(from, to).check(&[], &facts.roster, Tz::UTC, noon());
        assert_eq!(checked, Err(FieldErrors::one("delegate", message)));
        let facts = add_delegations(facts.clone(), &[(from, to)]);
        assert!(facts.roster.delegations().is_empty(), "{from} {to}");
        assert_eq!(approve_for(open_request(&facts), &facts, to, from), Err(Refusal::NotEligible), "{from} {to}");
    }
}

#[test]
fn erased_person_cannot_delegate_or_be_a_delegate() {
    let person = |member| Person {
        member,
        number: 1,
        names: Vec::new(),
        emails: Vec::new(),
        accounts: BTreeSet::new(),
        others: Vec::new(),
        texts: false,
    };
    for (from, to, gone) in [(ANA, BO, ANA), (ANA, BO, BO)] {
        let facts = facts_with_delegates(|_| {}, &[(from, to)]);
        let request = approve_for(open_request(&facts), &facts, to, from).unwrap().request;
        assert!(request.quorum_holds(&facts.roster));
        let mut later = facts.clone();
        change_member(&mut later, gone, |member| {
            (member.active, member.name, member.email) = (false, person(gone).alias(), person(gone).alias_email());
        });
        assert!(!request.quorum_holds(&later.roster), "what was given counts no longer");
        // A leftover delegation has no effect either.
        let later = add_delegations(later, &[(from, to)]);
        assert!(later.roster.delegations().is_empty());
        assert_eq!(approve_for(open_request(&later), &later, to, from), Err(Refusal::NotEligible), "{gone}");
    }
}
