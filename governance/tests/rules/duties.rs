//! Tests of separation of duties with pipelines, service accounts and delegates (docs/rules.md, section 5).

use crate::cast::{change_member, everywhere, needs, opened};
use crate::delegation::{approve_for, away, delegated, delegation};
use crate::pipelines::{DEPLOYMENTS, job, with_account};
use governance::erasure::Person;
use governance::fields::FieldErrors;
use governance::policy::Approval;
use governance::samples::{ANA, BO, CY, EL, noon};
use governance::zone::Tz;
use governance::{Refusal, Request};
use std::collections::BTreeSet;

#[test]
fn no_delegate_gets_around_who_started_a_pipeline_or_owns_its_token() {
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
            let mut facts = delegated(|policy| policy.template.requester_can_approve = requester_can_approve, &[]);
            facts.roster = with_account(facts.roster, true);
            let facts = away(facts, &[(from, to)]);
            let request = Request::open(job(owner, started_by), &facts, noon()).unwrap().request;
            let case = format!("{to} for {from}, token of {owner}, started by {started_by:?}, {requester_can_approve}");
            let counts = counts || requester_can_approve;
            assert_eq!(request.names(to, &facts.roster).contains(&Approval { of: from, by: to }), counts, "{case}");
            match approve_for(request, &facts, to, from) {
                Ok(outcome) => assert!(counts && outcome.request.quorum_holds(&facts.roster), "{case}"),
                Err(refusal) => assert_eq!((refusal, counts), (Refusal::NotEligible, false), "{case}"),
            }
        }
    }
}

#[test]
fn a_service_account_neither_delegates_nor_is_a_delegate() {
    let mut facts = everywhere([needs(1)]);
    facts.roster = with_account(facts.roster, true);
    for (from, to) in [(DEPLOYMENTS, ANA), (ANA, DEPLOYMENTS), (DEPLOYMENTS, DEPLOYMENTS)] {
        let says = "Deployments is a service account. Only people can approve";
        let checked = delegation(from, to).check(&[], &facts.roster, Tz::UTC, noon());
        assert_eq!(checked, Err(FieldErrors::one("delegate", says)));
        let facts = away(facts.clone(), &[(from, to)]);
        assert!(facts.roster.delegations().is_empty(), "{from} {to}");
        assert_eq!(approve_for(opened(&facts), &facts, to, from), Err(Refusal::NotEligible), "{from} {to}");
    }
}

#[test]
fn an_erased_person_neither_delegates_nor_is_a_delegate() {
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
        let facts = delegated(|_| {}, &[(from, to)]);
        let request = approve_for(opened(&facts), &facts, to, from).unwrap().request;
        assert!(request.quorum_holds(&facts.roster));
        let mut later = facts.clone();
        change_member(&mut later, gone, |member| {
            (member.active, member.name, member.email) = (false, person(gone).alias(), person(gone).address());
        });
        assert!(!request.quorum_holds(&later.roster), "what was given counts no longer");
        // A leftover delegation has no effect either.
        let later = away(later, &[(from, to)]);
        assert!(later.roster.delegations().is_empty());
        assert_eq!(approve_for(opened(&later), &later, to, from), Err(Refusal::NotEligible), "{gone}");
    }
}
