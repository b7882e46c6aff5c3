//! Tests of the `changes` condition.

use governance::authoring::analysis::{Change, PolicyFlaw, compare, findings};
use governance::payloads::danger::Danger::{Destroy, Exposure, Privilege};
use governance::payloads::danger::{Assessment, Danger, Dangers, Doubt};
use governance::policy::{PolicyBody, Quorum};
use governance::request::RequestInput;
use governance::samples::{PRODUCTION, facts_with, noon, policy, request_input, roster};
use governance::timing::zone::Tz;
use governance::{Place, Policy, Request, Scope};

const PLACE: Place = Place::Environment(PRODUCTION);

fn policy_for(number: u128, dangers: &[Danger]) -> Policy {
    let mut policy =
        policy(number, &format!("P{number}"), Scope::Environment, Quorum { min_approvals: 1, ..Quorum::default() });
    policy.template.conditions.changes = dangers.iter().copied().collect();
    policy
}

fn bound(policies: &[Policy]) -> governance::Facts {
    facts_with(policies.iter().map(|policy| (policy.clone(), PLACE)))
}

#[test]
fn the_condition_fails_closed_and_says_why() {
    let explain = |condition: Danger, dangers: &[Danger], doubt| {
        let finding = Assessment::new(dangers.iter().copied().collect(), doubt).check(condition.into()).unwrap();
        (finding.holds, finding.description)
    };
    let no_before = Some(Doubt::NoBefore);
    assert_eq!(explain(Destroy, &[Destroy, Exposure], no_before), (true, "the change destroys something".into()));
    assert_eq!(explain(Destroy, &[Exposure], None), (false, "nothing in the change destroys something".into()));
    assert_eq!(
        explain(Destroy, &[], no_before),
        (true, "the current version is missing, so removals can't be ruled out".into())
    );
    assert!(!explain(Privilege, &[], no_before).0);
    for doubt in [Doubt::NoPayload, Doubt::NotRead, Doubt::Unreadable] {
        assert!(Danger::ALL.into_iter().all(|danger| explain(danger, &[], Some(doubt)).0));
    }
}

#[test]
fn a_claim_uses_the_dangers_that_were_kept_with_the_request() {
    let later = bound(&[policy_for(1, &[Destroy])]);
    let violations = |dangers: Dangers| {
        let opened = Request::open(
            RequestInput { assessment: Some(Assessment::certain(dangers)), ..request_input() },
            &bound(&[]),
            noon(),
        );
        opened.unwrap().request.claim_violations(&later, noon()).len()
    };
    assert_eq!(
        [violations(Dangers::NONE), violations(Destroy.into())],
        [0, 1],
        "the policy was added after the approval"
    );
}

#[test]
fn fewer_kinds_of_change_make_a_policy_weaker() {
    let compared = |old: &[Danger], new: &[Danger]| {
        compare(&policy_for(1, old).template, &policy_for(1, new).template, &[PLACE], &bound(&[]), noon())
    };
    assert_eq!(compared(&[], &Danger::ALL).change(), Change::Weaker, "a routine change no longer needs approval");
    assert_eq!(compared(&[Destroy], &[]).change(), Change::Stronger);
    assert_eq!(compared(&[Destroy], &[Destroy, Privilege]).change(), Change::Stronger);
    assert_eq!(compared(&[Destroy], &[Privilege]).change(), Change::Both);
    let example = compared(&[Destroy, Privilege], &[Destroy]).weaker.unwrap();
    assert_eq!(example.dangers, Some(Privilege.into()));
    assert!(example.description.contains("(the change affects privileges)"), "{}", example.description);
}

#[test]
fn a_policy_for_dangers_shadows_no_policy_for_other_changes() {
    let shadowed = |first: &[Danger], second: &[Danger]| {
        let all = findings(&bound(&[policy_for(1, first), policy_for(2, second)]), noon()).into_iter();
        all.filter(|finding| finding.code == PolicyFlaw::Shadowed)
            .map(|finding| finding.policy.name)
            .collect::<Vec<_>>()
    };
    assert_eq!(shadowed(&[Destroy], &[]), ["P1"]);
    assert_eq!(shadowed(&[Destroy], &[Privilege]), [""; 0]);
}

#[test]
fn the_condition_is_validated_described_and_written_back() {
    let (template, roster, actions) = (policy_for(1, &[Privilege, Destroy]).template, roster(), Default::default());
    let sentence = template.sentence(&roster, &actions, Tz::UTC);
    assert!(sentence.contains("1 approval, if the change destroys something or affects privileges;"), "{sentence}");
    let mut body = PolicyBody::from_template(&template, &roster);
    assert_eq!(body.conditions.changes, ["destroy", "privilege"]);
    assert_eq!(body.check(&roster, &actions).unwrap(), template);
    body.conditions.changes.push("delete".into());
    let error = &body.check(&roster, &actions).unwrap_err().0[0];
    assert_eq!(error.field, "conditions.changes");
    assert_eq!(error.message, "“delete” isn't a kind of change. Use destroy, privilege, exposure or secret");
}
