//! Tests for the errors and warnings that invalid policy test files produce.

use super::*;

/// Asserts that replacing `part` of the valid file causes exactly one error. The error must be on `field`, point to
/// text that starts with `at`, and contain all of `fragments`.
#[track_caller]
fn assert_error(part: &str, replacement: &str, at: &str, field: &str, fragments: &[&str]) {
    let text = file_with(part, replacement);
    let problems = problems(&text);
    let [problem] = &problems[..] else { panic!("{replacement}: {problems:#?}") };
    let text_at_error = text.lines().nth(problem.line - 1).and_then(|line| line.get(problem.column - 1..));
    assert!(
        text_at_error.is_some_and(|text_at_error| text_at_error.starts_with(at)),
        "{at} is not at: {text_at_error:?}"
    );
    assert_eq!((problem.field.as_str(), problem.document), (field, 1), "{}", problem.message);
    for fragment in fragments {
        assert!(problem.message.contains(fragment), "`{fragment}` is missing in: {}", problem.message);
    }
    assert!(!problem.message.contains(" at line "), "{}", problem.message);
}

#[test]
fn unknown_key_error_lists_the_allowed_keys() {
    assert_error(
        "organization: {",
        "organisation: {",
        "organisation: {",
        "organisation",
        &["`organisation`", "`organization`"],
    );
    assert_error("timezone: UTC", "zone: UTC", "zone: UTC", "organization.zone", &["`zone`", "`timezone`"]);
    assert_error("bo: { teams", "bo: { team", "team: [", "members.bo.team", &["`team`", "`teams`", "`orgRoles`"]);
    assert_error(
        "cluster: eu-1",
        "clusters: eu-1",
        "clusters: eu-1",
        "projects.api.environments.production.clusters",
        &["`cluster`"],
    );
    assert_error(
        "quorum: { min",
        "quorum: { min-",
        "min-Approvals",
        "policies[0].quorum.min-Approvals",
        &["`minApprovals`"],
    );
    assert_error(
        "requireReason",
        "needReason",
        "needReason",
        "policies[0].conditions.needReason",
        &["`requireReason`"],
    );
    assert_error(
        "policy: prod-gate, env",
        "policy: prod-gate, level: x, env",
        "level: x",
        "bindings[0].level",
        &["`mode`"],
    );
    assert_error("  reason: fix", "  why: fix", "why: fix", "cases[0].request.why", &["`reason`"]);
    assert_error("verdict: approve", "vote: approve", "vote: approve", "cases[0].reviews[0].vote", &["`verdict`"]);
    assert_error(
        "state: approved",
        "status: approved",
        "status: approved",
        "cases[0].expect.status",
        &["`state`", "`eligible`"],
    );
}

#[test]
fn invalid_value_error_describes_the_allowed_values() {
    assert_error("timezone: UTC", "timezone: Mars", "Mars", "organization.timezone", &["`Mars`", "Europe/Istanbul"]);
    assert_error(
        "[requests.open]",
        "[requests.opn]",
        "requests.opn",
        "members.cy.permissions[0]",
        &["`requests.open`"],
    );
    assert_error(
        "frozen: true",
        "frozen: maybe",
        "maybe",
        "projects.api.environments.frozen.frozen",
        &["a mapping with a reason"],
    );
    assert_error("minApprovals: 1", "minApprovals: many", "many", "policies[0].quorum.minApprovals", &["many"]);
    assert_error(
        "api/production }",
        "api/production, mode: off }",
        "off }",
        "bindings[0].mode",
        &["`observe`", "`enforce`"],
    );
    assert_error(
        "action: release.deploy",
        "action: release.destroy",
        "release.destroy",
        "cases[0].request.action",
        &["unknown action `release.destroy`", "Did you mean `release.deploy`?"],
    );
    assert_error("at: 2026-01-05T17:00:00Z", "at: noon", "noon", "cases[0].request.at", &["`noon`", "RFC 3339"]);
    assert_error("verdict: approve", "verdict: yes", "yes", "cases[0].reviews[0].verdict", &["`approve`", "`reject`"]);
    assert_error(
        "expect: recorded",
        "expect: noted",
        "noted",
        "cases[0].reviews[0].expect",
        &["`not-eligible`", "`closed`"],
    );
    assert_error("gate: pending", "gate: shut", "shut", "cases[0].expect.gate", &["`bypassed`", "`blocked`"]);
    assert_error("state: approved", "state: expired", "expired", "cases[0].expect.state", &["`pending`", "`rejected`"]);
}

#[test]
fn missing_or_duplicate_entries_are_errors() {
    assert_error(
        "      requester: ana\n",
        "",
        "action: release.deploy",
        "cases[0].request",
        &["missing field `requester`"],
    );
    assert_error("  bo: {", "  ana: {", "ana: {", "members.ana", &["`ana` appears twice"]);
    assert_error(
        "      reason: fix",
        "      reason: fix\n      reason: fix",
        "reason: fix",
        "cases[0].request.reason",
        &["`reason` appears twice"],
    );
    let second = "    scope: environment\n  - name: prod-gate\n    scope: environment\n    quorum: {}\n  - name: other\n    scope: environment";
    assert_error(
        "    scope: environment",
        second,
        "prod-gate",
        "policies[1].name",
        &["`prod-gate` is the name of another policy"],
    );
    let double = "production: { cluster: eu-1 }, Production: {}";
    assert_error(
        "production: { cluster: eu-1 }",
        double,
        "{}, frozen",
        "projects.api.environments.Production",
        &["Names aren't case-sensitive"],
    );
}

#[test]
fn undefined_name_error_lists_the_defined_names() {
    assert_error(
        "cluster: eu-1",
        "cluster: eu-2",
        "eu-2",
        "projects.api.environments.production.cluster",
        &["`eu-2`", "has eu-1"],
    );
    assert_error(
        "minApprovals: 1,",
        "requiredUserIds: [zed],",
        "zed]",
        "policies[0].quorum.requiredUserIds",
        &["member `zed`"],
    );
    assert_error(
        "policy: prod-gate",
        "policy: prod",
        "prod, env",
        "bindings[0].policy",
        &["policy `prod`", "has prod-gate"],
    );
    assert_error(
        "environment: api/production }",
        "environment: production }",
        "production }",
        "bindings[0].environment",
        &["environment `production`", "api/production", "Write it as project/environment"],
    );
    assert_error(
        "requester: ana",
        "requester: zed",
        "zed",
        "cases[0].request.requester",
        &["member `zed`", "has ana, bo, cy"],
    );
    assert_error(
        "project: api, env",
        "project: app, env",
        "app,",
        "cases[0].request.target.project",
        &["project `app`", "has api"],
    );
    assert_error(
        "environment: production }\n",
        "environment: prod }\n",
        "prod }",
        "cases[0].request.target.environment",
        &["`prod`", "has production, frozen"],
    );
    assert_error(
        "target: { project: api, e",
        "target: { e",
        "production }",
        "cases[0].request.target.environment",
        &["needs a project"],
    );
    let on = "project: api, cluster: us, environment: production";
    assert_error(
        "project: api, environment: production",
        on,
        "us, env",
        "cases[0].request.target.cluster",
        &["cluster `us`"],
    );
    assert_error("by: bo", "by: zed", "zed,", "cases[0].reviews[0].by", &["member `zed`"]);
    assert_error("gate: pending", "policies: [x]", "x]", "cases[0].expect.policies", &["policy `x`"]);
    assert_error("gate: pending", "unsatisfied: [x]", "x]", "cases[0].expect.unsatisfied", &["policy `x`"]);
    assert_error("gate: pending", "eligible: [x]", "x]", "cases[0].expect.eligible", &["member `x`"]);
}

#[test]
fn invalid_policy_value_is_reported_at_its_field() {
    assert_error(
        "scope: environment",
        "scope: galaxy",
        "galaxy",
        "policies[0].scope",
        &["organization, project, cluster"],
    );
    assert_error(
        "[release.deploy]",
        "[deploy]",
        "deploy]",
        "policies[0].actions",
        &["unknown action `deploy`", "release.deploy"],
    );
    assert_error(
        "Europe/Istanbul",
        "Istanbul",
        "Istanbul",
        "policies[0].conditions.timezone",
        &["`Istanbul`", "Did you mean Europe/Istanbul?"],
    );
    assert_error("endHour: 9", "endHour: 25", "25", "policies[0].conditions.endHour", &["0 to 24"]);
    // A missing key has no position, so the error points to the enclosing mapping.
    assert_error("startHour: 18, ", "", "{ endHour", "policies[0].conditions.startHour", &["required"]);
    assert_error(
        "timezone: Europe/Istanbul",
        "weekdays: [frday]",
        "frday]",
        "policies[0].conditions.weekdays",
        &["`frday`"],
    );
    assert_error(
        "timezone: Europe/Istanbul",
        "timeMatch: some",
        "some",
        "policies[0].conditions.timeMatch",
        &["all or any"],
    );
    assert_error("minApprovals: 1", "minApprovals: -1", "-1", "policies[0].quorum.minApprovals", &["0 to 1000"]);
}

#[test]
fn a_binding_must_name_one_resource_at_the_scope_of_its_policy() {
    assert_error(
        "environment: api/production }",
        "project: api }",
        "api }",
        "bindings[0].project",
        &["scope environment"],
    );
    assert_error(
        "environment: api/production }",
        "organization: true }",
        "true }",
        "bindings[0].organization",
        &["only with `environment`"],
    );
    assert_error(
        "environment: api/production }",
        "organization: false }",
        "false }",
        "bindings[0].organization",
        &["must be true"],
    );
    assert_error(
        "environment: api/production }",
        "cluster: eu-9 }",
        "eu-9",
        "bindings[0].cluster",
        &["cluster `eu-9`"],
    );
    let both = "environment: api/production, cluster: eu-1 }";
    assert_error("environment: api/production }", both, "{ policy", "bindings[0]", &["exactly one of"]);
    assert_error(", environment: api/production }", " }", "{ policy", "bindings[0]", &["exactly one of"]);
}

/// Returns a `breakGlass` section with one session, followed by the `cases:` key.
fn session(entry: &str) -> String {
    format!("breakGlass:\n  - {entry}\ncases:\n")
}

#[test]
fn session_holder_scope_and_times_are_validated() {
    let good = "{ holder: bo, actions: [release.deploy], scope: { environments: [api/production] }, \
                from: 2026-01-05T16:00:00Z, until: 2026-01-05T17:00:00Z, revokedAt: null }";
    assert_eq!(problems(&file_with("cases:\n", &session(good))), []);
    let assert_invalid = |part: &str, other: &str, at: &str, path: &str, fragments: &[&str]| {
        assert_error("cases:\n", &session(&good.replace(part, other)), at, path, fragments);
    };
    assert_invalid("holder: bo", "holder: zed", "zed", "breakGlass[0].holder", &["member `zed`", "ana"]);
    assert_invalid(
        "api/production",
        "api/moon",
        "api/moon",
        "breakGlass[0].scope.environments[0]",
        &["project/environment"],
    );
    assert_invalid("until: 2026-01-05T17:00:00Z", "until: tonight", "tonight", "breakGlass[0].until", &["RFC 3339"]);
    assert_invalid("revokedAt: null", "endedAt: null", "endedAt", "breakGlass[0].endedAt", &["unknown field"]);
}

#[test]
fn invalid_custom_action_is_reported_at_its_field() {
    let actions_section = |entry: &str| format!("actions:\n  - {entry}\npolicies:\n");
    let good = "{ key: terraform.apply, targets: [cluster], blockedByFreeze: no, payloadSchema: { required: [plan] } }";
    assert_eq!(problems(&file_with("policies:\n", &actions_section(good))), []);
    let assert_invalid = |part: &str, other: &str, at: &str, path: &str, fragments: &[&str]| {
        assert_error("policies:\n", &actions_section(&good.replace(part, other)), at, path, fragments);
    };
    assert_invalid("terraform.apply", "release.deploy", "release.deploy,", "actions[0].key", &["is built in"]);
    assert_invalid("terraform.apply", "Terraform Apply", "Terraform Apply", "actions[0].key", &["lower-case letters"]);
    assert_invalid("key: terraform.apply, ", "", "{ targets", "actions[0].key", &["enter a key"]);
    assert_invalid("[cluster]", "[planet]", "[planet]", "actions[0].targets", &["organization, project, cluster"]);
    assert_invalid(
        "blockedByFreeze",
        "blockedByFreezes",
        "blockedByFreezes",
        "actions[0].blockedByFreezes",
        &["unknown field"],
    );
    assert_invalid("{ required: [plan] }", "plan", "plan }", "actions[0].payloadSchema", &["a JSON Schema"]);
    let twice = format!("{good}\n  - {{ key: Terraform.Apply }}");
    assert_error(
        "policies:\n",
        &actions_section(&twice),
        "Terraform.Apply",
        "actions[1].key",
        &["`terraform.apply`", "Keys must differ"],
    );
}

#[test]
fn an_action_that_the_document_does_not_define_is_unknown() {
    let session = "{ holder: bo, actions: [terraform.apply], scope: { organization: true }, \
                   from: 2026-01-05T16:00:00Z, until: 2026-01-05T17:00:00Z }";
    let unknown = &["unknown action `terraform.apply`"];
    assert_error("cases:\n", &self::session(session), "terraform.apply", "breakGlass[0].actions", unknown);
    assert_error("[release.deploy]", "[terraform.apply]", "terraform.apply", "policies[0].actions", unknown);
    assert_error(
        "action: release",
        "action: terraform",
        "terraform.deploy",
        "cases[0].request.action",
        &["Use one of"],
    );
}

#[test]
fn session_that_covers_nothing_causes_a_warning() {
    let times = "from: 2026-01-05T16:00:00Z, until: 2026-01-05T18:00:00Z }";
    for (entry, fragment) in [
        ("{ holder: bo, actions: [], scope: { organization: true }, ", "no action"),
        ("{ holder: bo, actions: [release.deploy], scope: {}, ", "no target"),
    ] {
        let report = run(&file_with("cases:\n", &session(&format!("{entry}{times}")))).unwrap();
        assert_eq!(report.failures().count(), 0);
        let [warning] = report.warnings.as_slice() else { panic!("{:?}", report.warnings) };
        assert!(warning.message.contains(fragment), "{warning:?}");
    }
}

#[test]
fn all_invalid_values_are_reported_with_their_document_number() {
    let other = file_with("by: bo", "by: zed").replace("requester: ana", "requester: yan");
    let text = format!("{VALID_FILE}---\n{other}---\n{other}");
    let positions: Vec<_> = problems(&text).iter().map(|problem| (problem.document, problem.line)).collect();
    assert_eq!(positions, [(2, 48), (2, 54), (3, 76), (3, 82)]);
    assert_eq!(
        problems(&text)[0].to_string(),
        "48:18: document 2: cases[0].request.requester: member `yan` not found: this document has ana, bo, cy"
    );
}

#[test]
fn syntax_error_is_reported_with_its_line() {
    let [problem] = &problems(&format!("{VALID_FILE}---\nmembers: [\n"))[..] else { panic!() };
    assert_eq!(problem.document, 2);
    assert!(problem.line >= 29, "{problem}");
    let [problem] = &problems("members: {a: b: c}")[..] else { panic!() };
    assert_eq!(problem.line, 1, "{problem}");
}

#[test]
fn file_without_cases_is_rejected() {
    for text in ["", "# nothing\n", "---\n---\n"] {
        let [problem] = &problems(text)[..] else { panic!("{text}") };
        assert!(problem.message.contains("empty"), "{problem}");
    }
    let [problem] = &problems("members: { ana: {} }")[..] else { panic!() };
    assert!(problem.message.contains("missing field `cases`"), "{problem}");
    let [problem] = &problems("cases: []")[..] else { panic!() };
    assert_eq!(problem.to_string(), "1:8: document 1: cases: must have at least one case");
}

#[test]
fn empty_quorum_is_satisfied_and_causes_a_warning() {
    let report = report(
        &file_with("{ minApprovals: 1, requiredTeamIds: [sre] }", "{ minApprovals: 0 }")
            .replace("reviews:\n      - { by: bo, verdict: approve, expect: recorded }", "reviews: []"),
    );
    assert_eq!(report.failures().count(), 0, "{report:?}");
    let [warning] = &report.warnings[..] else { panic!("{report:?}") };
    assert_eq!((warning.line, warning.field.as_str()), (13, "policies[0].quorum"));
}
