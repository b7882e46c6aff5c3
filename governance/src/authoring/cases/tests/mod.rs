//! Tests for running policy test files, with shared fixtures.

mod errors;
mod expectations;

use super::{Problem, Report, run};

/// A valid file that passes. Tests change one part of it at a time.
const VALID_FILE: &str = "\
organization: { timezone: UTC }
members:
  ana: { teams: [sre], orgRoles: [tech-lead] }
  bo: { teams: [sre, platform] }
  cy: { permissions: [requests.open] }
projects:
  api: { environments: { production: { cluster: eu-1 }, frozen: { frozen: true } } }
clusters: { eu-1: { environment: production } }
policies:
  - name: prod-gate
    scope: environment
    actions: [release.deploy]
    quorum: { minApprovals: 1, requiredTeamIds: [sre] }
    conditions: { startHour: 18, endHour: 9, timezone: Europe/Istanbul, requireReason: true }
bindings:
  - { policy: prod-gate, environment: api/production }
cases:
  - name: first
    request:
      requester: ana
      action: release.deploy
      target: { project: api, environment: production }
      reason: fix
      at: 2026-01-05T17:00:00Z
    reviews:
      - { by: bo, verdict: approve, expect: recorded }
    expect: { gate: pending, state: approved }
";

/// Returns [`VALID_FILE`] with `part` replaced. `part` must occur exactly once.
fn file_with(part: &str, replacement: &str) -> String {
    assert_eq!(VALID_FILE.matches(part).count(), 1, "`{part}` must stand once in the file");
    VALID_FILE.replace(part, replacement)
}

fn report(text: &str) -> Report {
    run(text).unwrap_or_else(|problems| panic!("{problems:?}"))
}

fn problems(text: &str) -> Vec<Problem> {
    run(text).err().unwrap_or_default()
}

#[test]
fn reminders_are_parsed_and_do_not_affect_the_decision() {
    let reminders = "conditions: { startHour: 18";
    let text = file_with(
        reminders,
        "reminders: { remindAfterHours: 4, escalateAfterHours: 24, escalateTo: managers }\n    conditions: { startHour: 18",
    );
    let report = report(&text);
    assert_eq!(report.failures().count(), 0, "{report:?}");
    let misspelled = text.replace("remindAfterHours", "remindAfter");
    assert!(format!("{:?}", problems(&misspelled)).contains("remindAfter"), "an unknown key stays an error");
}

#[test]
fn file_with_bom_and_crlf_is_accepted() {
    let report = report(&format!("\u{feff}{}", VALID_FILE.replace('\n', "\r\n")));
    assert_eq!(report.failures().count(), 0, "{report:?}");
}

#[test]
fn empty_approvers_key_is_refused() {
    let text = file_with("    actions: [release.deploy]\n", "    actions: [release.deploy]\n    approvers:\n");
    let [problem] = &problems(&text)[..] else { panic!("expected one problem") };
    assert_eq!((problem.line, problem.field.as_str()), (13, "policies[0].approvers"));
    assert!(problem.message.contains("everyone who can review"), "{problem}");
}

#[test]
fn valid_file_passes() {
    let report = report(VALID_FILE);
    assert_eq!(report.cases.len(), 1);
    assert_eq!(report.failures().count(), 0, "{report:?}");
    assert!(report.warnings.is_empty());
}
