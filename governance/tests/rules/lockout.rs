//! Tests of detecting policies that would lock out the member who enforces them.

use crate::cast::{approvals, at, deactivate, everywhere, needs_with};
use governance::impact::{Reader, lockout};
use governance::policy::{Hours, PolicySet, WAYS_OUT};
use governance::samples::{ANA, BO, CY, EL, noon, policy};
use governance::{Action, Facts, Mode, Policy, Scope, Timestamp};

/// Returns facts in which Di is the only active member, and these policies are bound to the organization.
fn alone(policies: impl IntoIterator<Item = Policy>) -> Facts {
    let mut facts = everywhere(policies);
    [ANA, BO, CY, EL].into_iter().for_each(|id| deactivate(&mut facts, id));
    facts
}

fn bound(policies: impl IntoIterator<Item = Policy>) -> PolicySet {
    PolicySet::clone(&everywhere(policies).policies)
}

fn off_hours() -> Policy {
    needs_with(1, |policy| policy.template.conditions.hours = Hours::new(18, 9).ok())
}

fn only(number: u128, action: Action) -> Policy {
    let mut only = policy(number, "Only", Scope::Organization, approvals(1));
    only.template.actions = [action].into();
    only
}

/// Returns the lockout warnings that a lone member with no policies gets for adding these policies.
fn told(policies: impl IntoIterator<Item = Policy>, now: Timestamp) -> Vec<String> {
    let found = lockout(&alone([]), &bound(policies), Reader::Person, now);
    found.policies.into_iter().flat_map(|policy| policy.reasons).collect()
}

#[test]
fn an_owner_alone_is_told_what_would_be_stuck_and_until_when() {
    let evening = at("2026-01-07T20:00:00Z");
    let missing = "needs 1 approver, but no one can approve";
    assert_eq!(
        told([off_hours()], evening),
        [
            "no one could change or remove this policy, or start break-glass, until Thu 8 Jan 09:00 (UTC), and again \
             whenever it applies",
            missing
        ]
    );
    assert!(told([off_hours()], noon())[0].contains("from Wed 7 Jan 18:00 until Thu 8 Jan 09:00"));
    let start = told([only(1, Action::BreakGlassInitiate)], noon());
    assert_eq!(start, ["no one could start break-glass until more people can approve", missing]);
}

#[test]
fn nothing_is_told_of_what_leaves_the_ways_out_open() {
    let with = |change: fn(&mut Policy)| {
        let mut policy = off_hours();
        change(&mut policy);
        told([policy], noon())
    };
    assert!(with(|policy| policy.template.except_actions = WAYS_OUT.into()).is_empty());
    assert!(with(|policy| policy.template.requester_can_approve = true).is_empty());
    assert!(with(|policy| policy.template.actions = [Action::ReleaseDeploy].into()).is_empty());
    let mut observed = bound([off_hours()]);
    observed.bindings.iter_mut().for_each(|binding| binding.mode = Mode::Observe);
    assert!(lockout(&alone([]), &observed, Reader::Person, noon()).is_empty());
    let staffed = everywhere([]);
    assert!(lockout(&staffed, &bound([off_hours()]), Reader::Person, noon()).is_empty(), "others can approve");
}

#[test]
fn a_program_is_told_only_where_no_way_out_is_left() {
    let (changes, starts) = (only(1, Action::EnvironmentPolicyUpdate), only(2, Action::BreakGlassInitiate));
    let program = |before: &[&Policy], after: &[&Policy]| {
        let [before, after] = [before, after].map(|all| all.iter().map(|policy| (*policy).clone()).collect::<Vec<_>>());
        !lockout(&alone(before), &bound(after), Reader::Program, noon()).is_empty()
    };
    assert!(!program(&[], &[&changes]), "break-glass gets around it");
    assert!(!program(&[], &[&starts]), "it can be unbound");
    assert!(program(&[&changes], &[&changes, &starts]), "together they leave nothing");
    assert!(program(&[], &[&off_hours()]));
}

#[test]
fn a_version_that_holds_up_no_more_than_before_is_saved_without_a_question() {
    let always = needs_with(1, |_| {});
    let ask = |before: &Policy, after: &Policy| {
        let found = lockout(&alone([before.clone()]), &bound([after.clone()]), Reader::Person, noon());
        !found.is_empty()
    };
    assert!(!ask(&always, &off_hours()));
    assert!(ask(&off_hours(), &always));
}
