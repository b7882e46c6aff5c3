//! Tests for how policy test files check expectations and report failures.

use super::*;
use crate::authoring::cases::{Difference, ReportValue};

/// Asserts that the file's only case fails on exactly one key, with these values and an explanation that contains
/// `fragment`.
#[track_caller]
fn assert_difference(text: &str, key: &str, expected: &str, actual: &str, fragment: &str) {
    let report = report(text);
    let [case] = &report.cases[..] else { panic!("{report:?}") };
    let [difference] = &case.differences[..] else { panic!("{:#?}", case.differences) };
    let reported = (difference.key.as_str(), difference.expected.to_string(), difference.came.to_string());
    assert_eq!(reported, (key, expected.to_owned(), actual.to_owned()));
    let why = difference.why.join("\n");
    assert!(why.contains(fragment), "`{fragment}` is missing in: {why}");
    assert!(!case.passed());
}

/// Returns the valid file with a different `expect` value.
fn file_expecting(expect: &str) -> String {
    file_with("{ gate: pending, state: approved }", expect)
}

#[test]
fn gate_mismatch_is_reported_with_the_reason() {
    let allowed = "{ gate: allowed }";
    assert_difference(
        &file_expecting(allowed),
        "gate",
        "allowed",
        "pending",
        "prod-gate applies: bound to api / production",
    );
    assert_difference(&file_expecting("{ gate: bypassed }"), "gate", "bypassed", "pending", "prod-gate applies");
    let by_day = file_expecting("{ gate: pending }")
        .replace("T17:00", "T12:00")
        .replace("expect: recorded", "expect: not-eligible");
    assert_difference(&by_day, "gate", "pending", "allowed", "15:00 in Europe/Istanbul is outside 18:00 to 09:00");
}

#[test]
fn state_mismatch_is_reported_with_the_missing_approvals() {
    assert_difference(&file_expecting("{ state: pending }"), "state", "pending", "approved", "prod-gate is satisfied");
    let without_reviews = file_with("- { by: bo, verdict: approve, expect: recorded }", "[]");
    assert_difference(&without_reviews, "state", "approved", "pending", "prod-gate needs 1 approval from sre");
    let by_bo = "{ minApprovals: 1 }\n    approvers: { users: [bo] }";
    let named = without_reviews.replace("{ minApprovals: 1, requiredTeamIds: [sre] }", by_bo);
    assert_difference(&named, "state", "approved", "pending", "prod-gate needs 1 approval from bo");
    assert_difference(
        &file_with("verdict: approve", "verdict: reject"),
        "state",
        "approved",
        "rejected",
        "rejected by bo",
    );
}

#[test]
fn a_blocked_request_has_no_state() {
    let blocked = file_with("      reason: fix\n", "").replace("gate: pending, ", "").replace(", expect: recorded", "");
    assert_difference(&blocked, "state", "approved", "blocked: reason-required", "prod-gate requires a reason");
    let only = blocked.replace("state: approved", "gate: blocked, unsatisfied: [prod-gate], eligible: [bo]");
    assert_eq!(report(&only).failures().count(), 0);
    let reviewed = only.replace("verdict: approve", "verdict: approve, expect: recorded");
    assert_difference(&reviewed, "reviews[0].expect", "recorded", "blocked: reason-required", "policy violations");
}

#[test]
fn policies_mismatch_is_reported_with_a_reason_per_policy() {
    assert_difference(&file_expecting("{ policies: [] }"), "policies", "none", "prod-gate", "prod-gate applies");
    let other = file_expecting("{ policies: [prod-gate] }")
        .replace("at: 2026-01-05T17", "at: 2026-01-05T12")
        .replace(", expect: recorded", "");
    assert_difference(&other, "policies", "prod-gate", "none", "is outside 18:00 to 09:00");
}

#[test]
fn unsatisfied_mismatch_is_reported_with_the_missing_approvals() {
    assert_difference(
        &file_expecting("{ unsatisfied: [prod-gate] }"),
        "unsatisfied",
        "prod-gate",
        "none",
        "prod-gate is satisfied",
    );
    let without_reviews =
        file_expecting("{ unsatisfied: [] }").replace("- { by: bo, verdict: approve, expect: recorded }", "[]");
    assert_difference(&without_reviews, "unsatisfied", "none", "prod-gate", "needs 1 approval");
}

#[test]
fn empty_unsatisfied_is_ignored_if_the_expected_state_is_pending() {
    let without_reviews =
        |expect| file_expecting(expect).replace("- { by: bo, verdict: approve, expect: recorded }", "[]");
    assert_eq!(report(&without_reviews("{ state: pending, unsatisfied: [] }")).failures().count(), 0);
    assert_difference(
        &without_reviews("{ state: approved, unsatisfied: [prod-gate] }"),
        "state",
        "approved",
        "pending",
        "needs 1 approval",
    );
}

#[test]
fn violations_mismatch_is_reported_with_their_messages() {
    let frozen = file_expecting("{ violations: [] }").replace("environment: production }\n", "environment: frozen }\n");
    let frozen = frozen.replace(", expect: recorded", "");
    assert_difference(&frozen, "violations", "none", "environment-frozen", "frozen is frozen");
    assert_difference(
        &file_expecting("{ violations: [reason-required] }"),
        "violations",
        "reason-required",
        "none",
        "",
    );
}

#[test]
fn eligible_mismatch_is_reported_with_a_reason_per_member() {
    assert_difference(
        &file_expecting("{ eligible: [ana, bo] }"),
        "eligible",
        "ana, bo",
        "bo",
        "ana can't approve for prod-gate: opened the request",
    );
    assert_difference(
        &file_expecting("{ eligible: [bo, cy] }"),
        "eligible",
        "bo, cy",
        "bo",
        "cy can't approve for prod-gate: can't review requests",
    );
    assert_difference(
        &file_expecting("{ eligible: [] }"),
        "eligible",
        "none",
        "bo",
        "bo can approve for prod-gate: member of sre",
    );
}

#[test]
fn review_result_mismatch_is_reported_with_the_refusal() {
    let refusal = "ana: you are not an eligible approver for this request";
    let self_review = file_with("by: bo", "by: ana").replace("{ gate: pending, state: approved }", "{}");
    assert_difference(&self_review, "reviews[0].expect", "recorded", "not-eligible", refusal);
    let twice = file_with("- { by: bo,", "- { by: bo, verdict: approve }\n      - { by: bo,");
    assert_difference(&twice, "reviews[1].expect", "recorded", "already-reviewed", "already reviewed");
    let late = file_with("  cy: { permissions: [requests.open] }", "  cy: { teams: [sre] }")
        .replace("- { by: bo,", "- { by: cy, verdict: approve }\n      - { by: bo,");
    assert_difference(&late, "reviews[1].expect", "recorded", "closed", "this request is approved");
    assert_difference(&file_with("expect: recorded", "expect: closed"), "reviews[0].expect", "closed", "recorded", "");
}

#[test]
fn failed_case_reports_all_differences_and_its_first_line() {
    let report =
        report(&format!("{VALID_FILE}---\n{}", file_expecting("{ gate: blocked, state: rejected, policies: [] }")));
    let [first, second] = &report.cases[..] else { panic!("{report:?}") };
    assert!(first.passed() && first.line.is_none());
    assert_eq!((second.document, second.line), (2, Some(46)));
    let keys: Vec<&str> = second.differences.iter().map(|difference| difference.key.as_str()).collect();
    assert_eq!(keys, ["gate", "state", "policies"]);
    let Difference { expected, came, .. } = &second.differences[2];
    assert_eq!((expected, came), (&ReportValue::List(Vec::new()), &ReportValue::List(vec!["prod-gate".to_owned()])));
}

#[test]
fn requester_permissions_are_not_checked() {
    for (permissions, action) in [("[]", "release.deploy"), ("[]", "project.delete"), ("[]", "break_glass.initiate")] {
        let text = file_with("  ana: {", &format!("  ana: {{ active: false, permissions: {permissions},"))
            .replace("      action: release.deploy", &format!("      action: {action}"))
            .replace("    actions: [release.deploy]\n", "    exceptActions: []\n");
        assert_eq!(report(&text).failures().count(), 0, "{action}: {:?}", report(&text));
    }
}

#[test]
fn opening_a_request_does_not_make_the_requester_eligible() {
    let own = file_with("  ana: {", "  ana: { permissions: [],")
        .replace("requiredTeamIds: [sre] }", "minDistinctTeams: 0 }\n    requesterCanApprove: true")
        .replace("by: bo, verdict: approve, expect: recorded", "by: ana, verdict: approve, expect: not-eligible")
        .replace("state: approved", "state: pending, eligible: [bo]");
    assert_eq!(report(&own).failures().count(), 0, "{:?}", report(&own));
}

#[test]
fn json_is_read_like_yaml() {
    let text = r#"{"members": {"ana": {}}, "cases": [{"name": "free", "request": {"requester": "ana",
        "action": "cluster.sync", "at": "2026-01-07T12:00:00Z"}, "expect": {"gate": "allowed"}}]}"#;
    assert_eq!(report(text).failures().count(), 0);
}

#[test]
fn policy_names_differing_in_case_warn_and_need_exact_spelling() {
    let twin = "policies:\n  - { name: Prod-Gate, scope: environment, quorum: { minApprovals: 5 } }\n";
    let text = file_with("policies:\n", twin);
    let report = report(&text);
    assert_eq!(report.failures().count(), 0, "{report:?}");
    let [warning] = &report.warnings[..] else { panic!("{report:?}") };
    assert_eq!(warning.field, "policies[1].name");
    assert!(warning.message.contains("`prod-gate` and `Prod-Gate` count as the same name"), "{warning}");
    let [problem] = &problems(&text.replace("policy: prod-gate", "policy: PROD-GATE"))[..] else {
        panic!("one problem")
    };
    assert!(problem.message.contains("the name of more than one policy: Prod-Gate, prod-gate"), "{problem}");
}

#[test]
fn names_match_regardless_of_case_and_unicode_form() {
    let text = VALID_FILE
        .replace("  - name: prod-gate", "  - name: Größere Änderungen")
        .replace("  ana:", "  Ana:")
        .replace(
            "policy: prod-gate, environment: api/production",
            "policy: GRÖSSERE A\u{308}NDERUNGEN, environment: API/Production",
        )
        .replace("by: bo", "by: BO")
        .replace("cluster: eu-1", "cluster: EU-1")
        .replace(
            "{ gate: pending, state: approved }",
            "{ gate: pending, policies: [Gro\u{308}ßere änderungen], eligible: [Bo], state: approved }",
        );
    let report = report(&text);
    assert_eq!(report.failures().count(), 0, "{report:?}");
}
