//! Tests of `countersign policy test`, run as a process.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

const PASSING_YAML: &str = "\
members: { ana: {}, bo: {} }
policies: [{ name: gate, scope: organization }]
bindings: [{ policy: gate, organization: true }]
cases:
  - name: a colleague is enough
    request: { requester: ana, action: release.deploy, at: 2026-01-07T12:00:00Z }
    reviews: [{ by: bo, verdict: approve }]
    expect: { state: approved }
";

fn failing_yaml() -> String {
    PASSING_YAML.replace("state: approved", "state: rejected, eligible: [ana]")
}

fn invalid_yaml() -> String {
    PASSING_YAML.replace("expect:", "expects:")
}

fn write_file(folder: &Path, name: &str, text: &str) -> PathBuf {
    let path = folder.join(name);
    fs::write(&path, text).unwrap();
    path
}

fn policy_test_command() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_countersign"));
    command.args(["policy", "test"]);
    command
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn stderr_text(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

#[test]
fn passing_file_exits_with_0_and_prints_the_counts() {
    let folder = tempfile::tempdir().unwrap();
    let output = policy_test_command().arg(write_file(folder.path(), "gate.yaml", PASSING_YAML)).output().unwrap();
    assert_eq!(
        (output.status.code(), stdout_text(&output).as_str(), stderr_text(&output).as_str()),
        (Some(0), "1 passed, 0 failed\n", "")
    );
}

#[test]
fn failing_case_exits_with_1_and_prints_expected_and_actual() {
    let folder = tempfile::tempdir().unwrap();
    let path = write_file(folder.path(), "gate.yaml", &failing_yaml());
    let output = policy_test_command().arg(&path).output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    let expected = format!(
        "\
FAILED a colleague is enough ({}:5, document 1)
  state     expected rejected, got approved
            gate is satisfied
  eligible  expected ana, got bo
            ana can't approve for gate: opened the request
            bo can approve for gate: can review requests

0 passed, 1 failed
",
        path.display()
    );
    assert_eq!(stdout_text(&output), expected);
}

#[test]
fn unreadable_file_exits_with_2_and_the_other_files_still_run() {
    let folder = tempfile::tempdir().unwrap();
    let [good, bad] =
        [write_file(folder.path(), "good.yaml", PASSING_YAML), write_file(folder.path(), "bad.yaml", &invalid_yaml())];
    let absent = folder.path().join("absent.yaml");
    let output = policy_test_command().args([&bad, &absent, &good]).output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(stdout_text(&output), "1 passed, 0 failed, 2 files unreadable\n");
    let stderr = stderr_text(&output);
    let expected = format!("error: {}:8:5: document 1: cases[0].expects: unknown field `expects`", bad.display());
    assert!(stderr.starts_with(&expected), "{stderr}");
    assert!(stderr.contains("expected one of `name`, `request`, `reviews`, `expect`"), "{stderr}");
    assert!(stderr.contains(&format!("error: {}: No such file", absent.display())), "{stderr}");
}

#[test]
fn unreadable_file_takes_precedence_over_a_failing_case() {
    let folder = tempfile::tempdir().unwrap();
    let files =
        [write_file(folder.path(), "a.yaml", &failing_yaml()), write_file(folder.path(), "b.yaml", &invalid_yaml())];
    assert_eq!(policy_test_command().args(files).output().unwrap().status.code(), Some(2));
}

#[test]
fn dash_reads_from_standard_input() {
    let mut command = policy_test_command();
    command.arg("-").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    child.stdin.take().unwrap().write_all(invalid_yaml().as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(
        stderr_text(&output).starts_with("error: standard input:8:5: document 1: cases[0].expects"),
        "{}",
        stderr_text(&output)
    );
}

#[test]
fn json_output_is_a_single_complete_document() {
    let folder = tempfile::tempdir().unwrap();
    let two = format!("{PASSING_YAML}---\n{}", failing_yaml());
    let files = [write_file(folder.path(), "two.yaml", &two), write_file(folder.path(), "bad.yaml", &invalid_yaml())];
    let output = policy_test_command().args(["--output", "json"]).args(files).output().unwrap();
    assert_eq!((output.status.code(), stderr_text(&output).as_str()), (Some(2), ""));
    let json: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((&json["passed"], &json["failed"], &json["unreadable"]), (&1.into(), &1.into(), &1.into()));
    let cases = &json["files"][0]["cases"];
    assert_eq!((&cases[0]["passed"], &cases[1]["passed"]), (&true.into(), &false.into()));
    assert_eq!((&cases[1]["document"], &cases[1]["line"]), (&2.into(), &14.into()));
    assert_eq!(cases[1]["differences"][0]["key"], "state");
    assert_eq!(cases[1]["differences"][1]["came"], serde_json::json!(["bo"]));
    let problem = &json["files"][1]["problems"][0];
    assert_eq!((&problem["line"], &problem["field"]), (&8.into(), &"cases[0].expects".into()));
}

#[test]
fn empty_quorum_prints_a_warning() {
    let folder = tempfile::tempdir().unwrap();
    let text = PASSING_YAML.replace("scope: organization }", "scope: organization, quorum: { minApprovals: 0 } }");
    let output = policy_test_command().arg(write_file(folder.path(), "gate.yaml", &text)).output().unwrap();
    assert_eq!(output.status.code(), Some(0));
    assert!(
        stderr_text(&output).starts_with("warning: ") && stderr_text(&output).contains("requires nothing"),
        "{}",
        stderr_text(&output)
    );
}

#[test]
fn example_in_the_help_passes() {
    let output = policy_test_command().arg("--help").output().unwrap();
    assert_eq!(output.status.code(), Some(0));
    let help = stdout_text(&output);
    let (_, example) = help.split_once("that you apply:\n").unwrap();
    let (policies, rest) = example.split_once("  and cases.yaml:\n").unwrap();
    let (cases, _) = rest.split_once("Exit status:").unwrap();
    assert_eq!(test_files(&[policies, cases]), (Some(0), "1 passed, 0 failed\n".to_owned(), String::new()));
}

#[test]
fn invalid_usage_exits_with_2() {
    assert_eq!(policy_test_command().output().unwrap().status.code(), Some(2));
    assert_eq!(policy_test_command().args(["--output", "xml", "-"]).output().unwrap().status.code(), Some(2));
}

const POLICY_FILE: &str = "\
policies:
- name: Gate
  scope: environment
  actions: [release.deploy]
  quorum: { minApprovals: 1, requiredUserIds: [cy@acme.example] }
bindings:
- { policy: Gate, environment: api/production }
";

const CASES_FILE: &str = "\
members: { ana: {}, bo: {} }
projects: { api: { environments: { staging: {} } } }
cases:
- name: production needs Cy
  request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2026-01-07T12:00:00Z }
  reviews: [{ by: cy@acme.example, verdict: approve }]
  expect: { gate: pending, state: approved, policies: [Gate] }
- name: staging is open
  request: { requester: ana, action: release.deploy, target: { project: api, environment: staging }, at: 2026-01-07T12:00:00Z }
  expect: { gate: allowed }
";

/// Runs the command on files named `0.yaml`, `1.yaml` and so on. Returns its status, stdout and stderr.
fn test_files(texts: &[&str]) -> (Option<i32>, String, String) {
    let folder = tempfile::tempdir().unwrap();
    let mut command = policy_test_command();
    for (number, text) in texts.iter().enumerate() {
        write_file(folder.path(), &format!("{number}.yaml"), text);
        command.arg(format!("{number}.yaml"));
    }
    let output = command.current_dir(folder.path()).output().unwrap();
    (output.status.code(), stdout_text(&output), stderr_text(&output))
}

#[test]
fn cases_test_the_policy_file_beside_them_in_any_order() {
    let passed = (Some(0), "2 passed, 0 failed\n".to_owned(), String::new());
    assert_eq!(test_files(&[POLICY_FILE, CASES_FILE]), passed);
    assert_eq!(test_files(&[CASES_FILE, POLICY_FILE]), passed);

    let (status, stdout, _) = test_files(&[&POLICY_FILE.replace("release.deploy", "rollback.execute"), CASES_FILE]);
    assert_eq!(status, Some(1));
    assert!(stdout.contains("FAILED production needs Cy (1.yaml:4"), "{stdout}");
}

#[test]
fn document_with_its_own_policies_stays_independent() {
    assert_eq!(test_files(&[POLICY_FILE, PASSING_YAML, CASES_FILE]).1, "3 passed, 0 failed\n");
}

#[test]
fn policy_file_that_no_case_tests_is_an_error() {
    for texts in [&[POLICY_FILE][..], &[POLICY_FILE, PASSING_YAML]] {
        let (status, _, stderr) = test_files(texts);
        assert_eq!(status, Some(2));
        assert!(stderr.contains("0.yaml:1:1") && stderr.contains("no case tests this policy file"), "{stderr}");
    }
}

#[test]
fn fault_in_a_policy_file_is_reported_once_with_that_file_and_line() {
    let second = POLICY_FILE.replace("Gate", "Other").replace("minApprovals: 1", "minApprovals: -1");
    let (status, stdout, stderr) = test_files(&[POLICY_FILE, &second, &format!("{CASES_FILE}---\n{CASES_FILE}")]);
    assert_eq!(status, Some(2));
    assert!(stdout.starts_with("0 passed, 0 failed"), "{stdout}");
    assert_eq!(stderr.lines().count(), 1, "{stderr}");
    assert!(stderr.contains("1.yaml:5:") && stderr.contains("policies[0].quorum.minApprovals"), "{stderr}");

    let (status, stdout, stderr) = test_files(&[&POLICY_FILE.replace("quorum", "quorom"), CASES_FILE]);
    assert_eq!(status, Some(2));
    assert!(stdout.starts_with("0 passed, 0 failed") && stderr.contains("0.yaml:5:"), "{stdout} {stderr}");
}

#[test]
fn cases_cannot_supply_a_binding_that_the_policy_file_lacks() {
    let (policies, bindings) = POLICY_FILE.split_once("bindings:").unwrap();
    let (status, _, stderr) =
        test_files(&[&format!("{policies}bindings: []"), &format!("{CASES_FILE}bindings:{bindings}")]);
    assert_eq!(status, Some(2));
    assert!(stderr.contains("move this binding to the policy file"), "{stderr}");
}

#[test]
fn schedule_of_the_policy_file_needs_its_binding_there_and_a_time_zone() {
    let schedule =
        "schedules:\n- { name: Holidays, windows: [{ kind: deny, start: 2020-12-24T00:00, end: 2020-12-27T00:00 }] }\n";
    let policy_file = format!("{schedule}{POLICY_FILE}");
    let bound_in_cases = format!("bindings: [{{ schedule: Holidays, organization: true }}]\n{CASES_FILE}");
    assert!(test_files(&[&policy_file, &bound_in_cases]).2.contains("move this binding to the policy file"));
    assert_eq!(test_files(&[POLICY_FILE, &format!("{schedule}{bound_in_cases}")]).0, Some(0));
    assert!(test_files(&[&policy_file, CASES_FILE]).2.contains("tested in UTC"));
}

#[test]
fn missing_time_zone_or_policy_file_gets_a_warning() {
    let on_weekdays = POLICY_FILE.replace("  quorum:", "  conditions: { weekdays: [wed] }\n  quorum:");
    assert!(test_files(&[&on_weekdays, CASES_FILE]).2.contains("tested in UTC"));
    assert_eq!(test_files(&[&on_weekdays, &format!("organization: {{ timezone: UTC }}\n{CASES_FILE}")]).2, "");

    let (cases, _) = CASES_FILE.split_once("- name: production").unwrap();
    let case = "- { name: asks, request: { requester: ana, action: token.issue, at: 2026-01-07T12:00:00Z }, expect: { gate: pending } }";
    assert!(test_files(&[&format!("{cases}{case}")]).2.contains("pass that file, too"));
}
