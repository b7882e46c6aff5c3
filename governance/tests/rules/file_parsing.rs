//! Tests of parsing policy files: unambiguous input is accepted, and anything else gets an error with a suggested fix.
#![cfg(feature = "cases")]

use governance::authoring::policy_file::PolicyFile;
use governance::organization::action::Actions;
use governance::policy::PolicyBody;
use governance::samples::{production_gate_body, roster};
use governance::support::yaml::Positions;
use governance::support::yaml::Problem;
use governance::{Action, FieldError, Scope};

/// Returns a file with one policy that ends with `lines`, which must be indented like the policy's keys.
fn policy_yaml(lines: &str) -> String {
    format!("policies:\n- name: Gate\n  scope: environment\n{lines}bindings: []\n")
}

fn parse_policy(lines: &str) -> PolicyBody {
    PolicyFile::read(&policy_yaml(lines)).unwrap_or_else(|problem| panic!("{lines}{problem}")).policies.remove(0)
}

#[test]
fn unambiguous_loose_values_are_accepted() {
    let conditions =
        parse_policy("  conditions: { startHour: 08, endHour: \"9\", environments: [1.10, 007, NO, 1e3] }\n")
            .conditions;
    assert_eq!((conditions.start_hour, conditions.end_hour), (Some(8), Some(9)));
    assert_eq!(conditions.environments, ["1.10", "007", "NO", "1e3"], "names stay as they were written");
    assert_eq!(parse_policy("  quorum: { minApprovals: 2.0, minDistinctTeams: '02' }\n").quorum.min_approvals, 2);
    for yes in ["yes", "Yes", "on", "TRUE", "\"true\""] {
        assert!(parse_policy(&format!("  requesterCanApprove: {yes}\n")).requester_can_approve, "{yes}");
    }
    let approvers =
        parse_policy("  approvers: { users: 'ana@example.com, bo@example.com', teams: Site Reliability }\n").approvers;
    let approvers = approvers.unwrap();
    assert_eq!(approvers.users, ["ana@example.com", "bo@example.com"]);
    assert_eq!(approvers.teams, ["Site Reliability"]);
    assert_eq!(parse_policy("  actions: release.deploy, cluster.sync\n").actions, ["release.deploy", "cluster.sync"]);
    assert_eq!(parse_policy("  quorum:\n  approvers: {}\n").quorum.min_approvals, 1);
    let labels =
        parse_policy("  conditions: { labels: { region: [eu, NO], tier: critical, version: 1.10 } }\n").conditions;
    let labels: Vec<_> = labels.labels.iter().map(|(key, values)| format!("{key}={}", values.0.join("|"))).collect();
    assert_eq!(labels, ["region=eu|NO", "tier=critical", "version=1.10"]);
}

#[test]
fn scope_and_action_keys_are_case_insensitive() {
    let mut body = production_gate_body();
    (body.scope, body.actions) = ("Environment".into(), vec!["Release.Deploy".into()]);
    let template = body.check_for_save(&roster(), &Actions::default()).unwrap();
    assert_eq!((template.scope, template.actions), (Scope::Environment, [Action::ReleaseDeploy].into()));
}

#[test]
fn byte_order_mark_and_crlf_line_endings_are_accepted() {
    let text = policy_yaml("  quorum: { minApprovals: 3 }\n");
    let saved = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    assert_eq!(PolicyFile::read(&saved), PolicyFile::read(&text));
    let error = FieldError { field: "policies[0].scope".into(), message: "no".into() };
    let problem = Problem::from_field_error(&Positions::read(&saved), &error);
    assert_eq!((problem.line, problem.column), (3, 10));
}

#[test]
fn yaml_merge_keys_fill_in_missing_fields() {
    let text = "\
policies:
- &gate
  name: One
  scope: environment
  quorum: { minApprovals: 2 }
- <<: *gate
  name: Two
- <<: [{ requesterCanApprove: yes }, *gate]
  name: Three
bindings: []
";
    let policies = PolicyFile::read(text).unwrap().policies;
    let actual: Vec<_> =
        policies.iter().map(|it| (it.name.as_str(), it.quorum.min_approvals, it.requester_can_approve)).collect();
    assert_eq!(actual, [("One", 2, false), ("Two", 2, false), ("Three", 2, true)]);
    let error = FieldError { field: "policies[2].quorum.minApprovals".into(), message: "no".into() };
    assert_eq!(Problem::from_field_error(&Positions::read(text), &error).line, 5, "where it was written");
    let wrong = text.replace("<<: *gate", "<<: gate");
    assert!(
        PolicyFile::read(&wrong).unwrap_err().to_string().starts_with("6:3: document 1: policies[1].<<: unknown field")
    );
}

#[test]
fn invalid_values_are_rejected_with_their_position_and_a_fix() {
    for (lines, position, expected) in [
        ("  conditions:\n    startHour: 010\n", (5, 16), "Write 10 or 8"),
        ("  conditions:\n    startHour: 22:00\n", (5, 16), "must be a whole hour from 0 to 23, not `22:00`. Write 22"),
        ("  conditions:\n    startHour: 9h\n", (5, 16), "must be a whole hour from 0 to 23, not `9h`. Write 9"),
        ("  conditions:\n    endHour: 7.5\n", (5, 14), "must be a whole hour from 0 to 24, not `7.5`"),
        ("  quorum: { minApprovals: two }\n", (4, 27), "must be a whole number, not `two`"),
        ("  quorum: 2\n", (4, 11), "must be a mapping with keys such as `minApprovals`"),
        ("  requesterCanApprove: maybe\n", (4, 24), "must be true or false, not `maybe`"),
        ("  actions:\n  - release.deploy\n  -\n", (6, 4), "is an empty item"),
        ("  approvers: { teams: 'SRE, platform' }\n", (4, 23), "Write [SRE, platform], or [\"SRE, platform\"]"),
        ("  approvers: { teams: { SRE: } }\n", (4, 23), "must be a list"),
        ("  description: [a]\n", (4, 16), "must be text, not a list"),
        ("  scope: project\n", (4, 3), "`scope` appears twice"),
        ("  quorum:\n\tminApprovals: 2\n", (5, 1), "a tab can't indent"),
        ("  description: @ops\n", (4, 16), "can't start with @. Put it in quotes"),
        ("  description:\u{a0}Careful\n", (4, 15), "a no-break space follows `description:`"),
        ("  description: note: this\n", (4, 20), "quote text that contains `: `"),
    ] {
        let problem = PolicyFile::read(&policy_yaml(lines)).unwrap_err();
        assert!(problem.message.contains(expected), "{lines}{problem}");
        assert_eq!((problem.line, problem.column), position, "{lines}{problem}");
        let parser_jargon = ["invalid type", "expected ", "i64", "sequence"];
        assert!(parser_jargon.iter().all(|word| !problem.message.contains(word)), "{problem}");
    }
}

#[test]
fn empty_approvers_key_is_refused() {
    for lines in ["  approvers:\n  # - SRE\n", "  approvers: null\n", "  approvers: ~\n"] {
        let problem = PolicyFile::read(&policy_yaml(lines)).unwrap_err();
        assert_eq!((problem.line, problem.field.as_str()), (4, "policies[0].approvers"), "{lines}");
    }
    assert!(PolicyFile::read(&policy_yaml("  approvers: { users: [ana@example.com] }\n")).is_ok());
}

#[test]
fn email_client_address_list_is_parsed_and_match_labels_gets_a_hint() {
    let lines = "  approvers:\n    users: '\"Doe, Ana\" <ana@example.com>; \"Lee, Bo\" <bo@example.com>'\n";
    let users = parse_policy(lines).approvers.unwrap().users;
    assert!(users.len() == 2 && users[0].contains("ana@example.com"), "{users:?}");
    let problem =
        PolicyFile::read(&policy_yaml("  conditions: { labels: { matchLabels: { tier: critical } } }\n")).unwrap_err();
    assert!(problem.message.contains("without `matchLabels`"), "{problem}");
}

#[test]
fn deep_nesting_and_alias_expansion_bombs_are_rejected() {
    for level in ["[", r#"["]","#, "{a: '}', b: "] {
        let problem = PolicyFile::read(&level.repeat(200_000)).unwrap_err();
        assert!(problem.message.contains("more than 1000 brackets are open"), "{problem}");
    }
    let aliases = format!("a: &a {}\nb: [{}]\n", "x".repeat(500_000), "*a,".repeat(1_000));
    let problem = PolicyFile::read(&aliases).unwrap_err();
    assert!(problem.message.contains("too large once its aliases"), "{problem}");
}
