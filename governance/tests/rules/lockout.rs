//! Tests of detecting policies that would lock out the member who enforces them.

use crate::rules::fixtures::{approvals, custom_policy, deactivate, org_facts, timestamp};
use governance::authoring::impact::{LockoutAudience, lockout};
use governance::policy::{Hours, PolicySet, RECOVERY_ACTIONS};
use governance::samples::{ANA, BO, CY, EL, noon, policy};
use governance::{Action, Facts, Mode, Policy, Scope, Timestamp};

/// Returns facts in which Di is the only active member, and these policies are bound to the organization.
fn single_member_facts(policies: impl IntoIterator<Item = Policy>) -> Facts {
    let mut facts = org_facts(policies);
    [ANA, BO, CY, EL].into_iter().for_each(|id| deactivate(&mut facts, id));
    facts
}

fn bound_policy_set(policies: impl IntoIterator<Item = Policy>) -> PolicySet {
    PolicySet::clone(&org_facts(policies).policies)
}

fn off_hours_policy() -> Policy {
    custom_policy(1, |policy| policy.template.conditions.hours = Hours::new(18, 9).ok())
}

fn single_action_policy(number: u128, action: Action) -> Policy {
    let mut only = policy(number, "Only", Scope::Organization, approvals(1));
    only.template.actions = [action].into();
    only
}

/// Returns the lockout warnings that a lone member with no policies gets for adding these policies.
fn lockout_warnings(policies: impl IntoIterator<Item = Policy>, now: Timestamp) -> Vec<String> {
    let found = lockout(&single_member_facts([]), &bound_policy_set(policies), LockoutAudience::Person, now);
    found.policies.into_iter().flat_map(|policy| policy.reasons).collect()
}

#[test]
fn lone_owner_is_warned_which_actions_would_be_blocked_and_until_when() {
    let evening = timestamp("2026-01-07T20:00:00Z");
    let missing = "needs 1 approver, but no one can approve";
    assert_eq!(
        lockout_warnings([off_hours_policy()], evening),
        [
            "no one could change or remove this policy, or start break-glass, until Thu 8 Jan 09:00 (UTC), and again \
             whenever it applies",
            missing
        ]
    );
    assert!(lockout_warnings([off_hours_policy()], noon())[0].contains("from Wed 7 Jan 18:00 until Thu 8 Jan 09:00"));
    let start = lockout_warnings([single_action_policy(1, Action::BreakGlassInitiate)], noon());
    assert_eq!(start, ["no one could start break-glass until more people can approve", missing]);
}

#[test]
fn no_warning_if_policy_changes_and_break_glass_stay_possible() {
    let warnings_with = |change: fn(&mut Policy)| {
        let mut policy = off_hours_policy();
        change(&mut policy);
        lockout_warnings([policy], noon())
    };
    assert!(warnings_with(|policy| policy.template.except_actions = RECOVERY_ACTIONS.into()).is_empty());
    assert!(warnings_with(|policy| policy.template.requester_can_approve = true).is_empty());
    assert!(warnings_with(|policy| policy.template.actions = [Action::ReleaseDeploy].into()).is_empty());
    let mut observed = bound_policy_set([off_hours_policy()]);
    observed.bindings.iter_mut().for_each(|binding| binding.mode = Mode::Observe);
    assert!(lockout(&single_member_facts([]), &observed, LockoutAudience::Person, noon()).is_empty());
    let staffed = org_facts([]);
    assert!(
        lockout(&staffed, &bound_policy_set([off_hours_policy()]), LockoutAudience::Person, noon()).is_empty(),
        "others can approve"
    );
}

#[test]
fn automated_client_is_warned_only_if_policy_changes_and_break_glass_are_blocked() {
    let (changes, starts) =
        (single_action_policy(1, Action::EnvironmentPolicyUpdate), single_action_policy(2, Action::BreakGlassInitiate));
    let warns_program = |before: &[&Policy], after: &[&Policy]| {
        let [before, after] = [before, after].map(|all| all.iter().map(|policy| (*policy).clone()).collect::<Vec<_>>());
        !lockout(&single_member_facts(before), &bound_policy_set(after), LockoutAudience::Program, noon()).is_empty()
    };
    assert!(!warns_program(&[], &[&changes]), "break-glass gets around it");
    assert!(!warns_program(&[], &[&starts]), "it can be unbound");
    assert!(warns_program(&[&changes], &[&changes, &starts]), "together they leave nothing");
    assert!(warns_program(&[], &[&off_hours_policy()]));
}

#[test]
fn version_that_blocks_no_more_than_before_gets_no_warning() {
    let always = custom_policy(1, |_| {});
    let warns = |before: &Policy, after: &Policy| {
        let found = lockout(
            &single_member_facts([before.clone()]),
            &bound_policy_set([after.clone()]),
            LockoutAudience::Person,
            noon(),
        );
        !found.is_empty()
    };
    assert!(!warns(&always, &off_hours_policy()));
    assert!(warns(&off_hours_policy(), &always));
}
