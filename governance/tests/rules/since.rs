//! Tests of comparing a resubmitted request with the original.

use governance::policy::Mode;
use governance::request::{PolicySince, RequestInput, Since};
use governance::samples::{facts, noon, production_gate, request_input};
use governance::{Action, Digest, Facts, Request, Target};

fn open(input: RequestInput, facts: &Facts) -> Request {
    Request::open(input, facts, noon()).unwrap().request
}

#[test]
fn a_request_that_asks_for_the_same_under_the_same_policies_changed_nothing() {
    let (first, again) =
        (open(request_input(), &facts()), open(RequestInput { number: 45, ..request_input() }, &facts()));
    assert_eq!(again.since(&first), Since::default());
    assert!(!again.since(&first).any());
}

#[test]
fn each_part_that_differs_is_told() {
    let first = open(request_input(), &facts());
    let changed = [
        (RequestInput { reason: "Other".into(), ..request_input() }, Since { reason: true, ..Since::default() }),
        (RequestInput { digest: Digest::of("other"), ..request_input() }, Since { payload: true, ..Since::default() }),
        (
            RequestInput { action: Action::RollbackExecute, ..request_input() },
            Since { action: true, ..Since::default() },
        ),
    ];
    for (input, wanted) in changed {
        let again = open(input, &facts());
        let since = Since { policies: Vec::new(), ..again.since(&first) };
        assert_eq!(since, wanted);
        assert!(since.any());
    }
    let elsewhere = open(
        RequestInput { target: Target { environment: None, ..request_input().target }, ..request_input() },
        &facts(),
    );
    assert!(elsewhere.since(&first).target);
}

#[test]
fn policies_that_came_went_or_apply_otherwise_are_told_by_version_and_mode() {
    let gate = production_gate();
    let told = |was, is| vec![PolicySince { policy: gate.id, name: gate.template.name.clone(), was, is }];
    let first = open(request_input(), &facts());
    let mut newer = facts();
    newer.policies.policies[0].version += 1;
    let version = gate.version;
    let enforced = |version| Some((version, Mode::Enforce));
    assert_eq!(open(request_input(), &newer).since(&first).policies, told(enforced(version), enforced(version + 1)));

    let mut none = facts();
    none.policies.bindings.clear();
    assert_eq!(open(request_input(), &none).since(&first).policies, told(enforced(version), None));
    assert_eq!(first.since(&open(request_input(), &none)).policies, told(None, enforced(version)));

    let mut watched = facts();
    watched.policies.bindings[0].mode = Mode::Observe;
    assert_eq!(
        open(request_input(), &watched).since(&first).policies,
        told(enforced(version), Some((version, Mode::Observe)))
    );
}
