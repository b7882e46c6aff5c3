//! Tests of comparing a resubmitted request with the original.

use governance::policy::Mode;
use governance::request::{MatchedPolicyDiff, RequestInput, ResubmissionChanges};
use governance::samples::{facts, noon, production_gate, request_input};
use governance::{Action, Digest, Facts, Request, Target};

fn open(input: RequestInput, facts: &Facts) -> Request {
    Request::open(input, facts, noon()).unwrap().request
}

#[test]
fn identical_resubmission_has_no_differences() {
    let (first, again) =
        (open(request_input(), &facts()), open(RequestInput { number: 45, ..request_input() }, &facts()));
    assert_eq!(again.changes_since(&first), ResubmissionChanges::default());
    assert!(!again.changes_since(&first).has_changes());
}

#[test]
fn each_changed_part_is_reported() {
    let first = open(request_input(), &facts());
    let changed = [
        (
            RequestInput { reason: "Other".into(), ..request_input() },
            ResubmissionChanges { reason: true, ..ResubmissionChanges::default() },
        ),
        (
            RequestInput { digest: Digest::compute("other"), ..request_input() },
            ResubmissionChanges { payload: true, ..ResubmissionChanges::default() },
        ),
        (
            RequestInput { action: Action::RollbackExecute, ..request_input() },
            ResubmissionChanges { action: true, ..ResubmissionChanges::default() },
        ),
    ];
    for (input, expected) in changed {
        let again = open(input, &facts());
        let since = ResubmissionChanges { policies: Vec::new(), ..again.changes_since(&first) };
        assert_eq!(since, expected);
        assert!(since.has_changes());
    }
    let elsewhere = open(
        RequestInput { target: Target { environment: None, ..request_input().target }, ..request_input() },
        &facts(),
    );
    assert!(elsewhere.changes_since(&first).target);
}

#[test]
fn added_removed_and_changed_policies_are_reported_with_version_and_mode() {
    let gate = production_gate();
    let policy_change =
        |was, is| vec![MatchedPolicyDiff { policy: gate.id, name: gate.template.name.clone(), was, is }];
    let first = open(request_input(), &facts());
    let mut newer = facts();
    newer.policies.policies[0].version += 1;
    let version = gate.version;
    let enforced = |version| Some((version, Mode::Enforce));
    assert_eq!(
        open(request_input(), &newer).changes_since(&first).policies,
        policy_change(enforced(version), enforced(version + 1))
    );

    let mut unbound = facts();
    unbound.policies.bindings.clear();
    assert_eq!(open(request_input(), &unbound).changes_since(&first).policies, policy_change(enforced(version), None));
    assert_eq!(first.changes_since(&open(request_input(), &unbound)).policies, policy_change(None, enforced(version)));

    let mut observed = facts();
    observed.policies.bindings[0].mode = Mode::Observe;
    assert_eq!(
        open(request_input(), &observed).changes_since(&first).policies,
        policy_change(enforced(version), Some((version, Mode::Observe)))
    );
}
